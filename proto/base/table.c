// SPDX-License-Identifier: MIT
#include "proto/base/table.h"

#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define GAP  2
#define WIDE 20 /* a column of sentences, URLs or IDs */

struct cell {
	char *text;
	enum style style;
	bool repeats; /* the text only refers to another cell */
};

struct table {
	const char *const *headers;
	size_t columns;
	struct cell *cells; /* stored row by row */
	size_t n, room;
};

enum style style_of(const char *word)
{
	static const struct {
		const char *word;
		enum style style;
	} styles[] = {
		{"up", STYLE_GOOD},
		{"voting", STYLE_GOOD},
		{"closed", STYLE_GOOD},
		{"ok", STYLE_GOOD},
		{"warning", STYLE_WARNING},
		{"degraded", STYLE_WARNING},
		{"undetermined", STYLE_WARNING},
		{"unknown", STYLE_WARNING},
		{"acknowledged", STYLE_WARNING},
		{"excluded", STYLE_WARNING},
		{"down", STYLE_BAD},
		{"critical", STYLE_BAD},
		{"lost", STYLE_BAD},
		{"twins", STYLE_BAD},
		{"revoked", STYLE_BAD},
		{"open", STYLE_BAD},
		{"stale", STYLE_FAINT},
		{"absent", STYLE_FAINT},
		{"outdated", STYLE_FAINT},
		{"pending", STYLE_FAINT},
		{"paused", STYLE_FAINT},
		{"never-seen", STYLE_FAINT},
	};
	for (size_t i = 0; word && i < ARRAY_LEN(styles); i++)
		if (strcmp(styles[i].word, word) == 0)
			return styles[i].style;
	return STYLE_PLAIN;
}

bool style_has_color(FILE *out)
{
	const char *no = getenv("NO_COLOR");

	return isatty(fileno(terminal_raw(out))) && !(no && *no);
}

void style_print(FILE *out, bool color, enum style style, const char *text)
{
	static const char *const begin[] = {
		"", "\033[32m", "\033[33m", "\033[31m", "\033[2m", "\033[1m"};

	color = color && style != STYLE_PLAIN;
	if (color)
		fputs(begin[style], out);
	text_print(out, text);
	if (color)
		fputs("\033[0m", out);
}

struct table *table_new(const char *const *headers)
{
	struct table *t = mem_alloc(sizeof(*t));

	t->headers = headers;
	while (headers[t->columns])
		t->columns++;
	return t;
}

void table_add_styled(struct table *t, enum style style, const char *text)
{
	if (t->n == t->room) {
		t->room = t->room ? t->room * 2 : 64;
		t->cells = mem_resize(t->cells, t->room, sizeof(*t->cells));
	}
	t->cells[t->n++] = (struct cell){mem_strdup(text && *text ? text : "-"), style, false};
}

void table_add(struct table *t, const char *text)
{
	table_add_styled(t, STYLE_PLAIN, text);
}

void table_add_ago(struct table *t, const char *rfc3339)
{
	char text[TEXT_SIZE];

	table_add(t, text_ago(text, rfc3339));
}

void table_add_local(struct table *t, const char *rfc3339)
{
	char text[TEXT_SIZE];

	table_add(t, text_local(text, rfc3339));
}

void table_printf(struct table *t, const char *format, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, format);
	vsnprintf(text, sizeof(text), format, ap);
	va_end(ap);
	table_add(t, text);
}

static bool is_right(const struct table *t, size_t column)
{
	return t->headers[column][0] == '>';
}

static const char *header(const struct table *t, size_t column)
{
	return t->headers[column] + is_right(t, column);
}

/* ---- the layout */

/* The width of the cells of COLUMN that take at most LIMIT columns. */
static int column_width(const struct table *t, size_t column, int limit)
{
	int width = text_width(header(t, column));

	for (size_t i = column; i < t->n; i += t->columns) {
		int w = text_width(t->cells[i].text);
		width = w > width && w <= limit ? w : width;
	}
	return width;
}

static bool says_nothing(const struct cell *cell)
{
	return cell->repeats || strcmp(cell->text, "-") == 0;
}

/* Lets each row have a URL only once. */
static void drop_repeats(struct table *t)
{
	for (size_t i = 0; i < t->n; i++)
		for (size_t c = 0; c < i % t->columns; c++) {
			const char *earlier = t->cells[i - i % t->columns + c].text;
			struct cell *cell = &t->cells[i];

			terminal_drop_url(cell->text, earlier);
			if (text_repeats_url(earlier, cell->text)) {
				free(cell->text);
				*cell = (struct cell){
					mem_printf("= %s", header(t, c)), STYLE_FAINT, true};
			}
		}
}

/* The number of cells of COLUMN that say something, in at most LIMIT columns. */
static size_t count_cells(const struct table *t, size_t column, int limit)
{
	size_t n = 0;

	for (size_t i = column; i < t->n; i += t->columns)
		n += !says_nothing(&t->cells[i]) && text_width(t->cells[i].text) <= limit;
	return n;
}

static int total_width(const struct table *t, const int *width)
{
	int total = -GAP;

	for (size_t c = 0; c < t->columns; c++)
		total += width[c] ? width[c] + GAP : 0;
	return total;
}

/* The column that leaves the grid next: the widest of those that are wide, else the last one. */
static size_t next_to_move(const struct table *t, const int *width)
{
	size_t widest = 0, last = 0;

	for (size_t c = 1; c < t->columns; c++) {
		if (width[c] >= WIDE && (!widest || width[c] >= width[widest]))
			widest = c;
		last = width[c] ? c : last;
	}
	return widest ? widest : last;
}

/* Narrows the columns in which at least half of the cells take at most LIMIT, until the grid fits. */
static void narrow(const struct table *t, int *width, int room, int limit)
{
	for (size_t c = t->columns - 1; c > 0 && total_width(t, width) > room; c--)
		if (width[c] > limit && 2 * count_cells(t, c, limit) >= count_cells(t, c, INT_MAX))
			width[c] = column_width(t, c, limit);
}

/* Reduces WIDTH until the grid fits ROOM; 0 takes a column out of it. Each step is taken only if
 * the previous ones were not enough. */
static void fit(const struct table *t, int *width, int room)
{
	for (size_t c = t->columns - 1; c > 0 && total_width(t, width) > room; c--)
		if (count_cells(t, c, INT_MAX) == 0)
			width[c] = 0;
	if (total_width(t, width) > room)
		width[0] = column_width(t, 0, room / 2);
	narrow(t, width, room, room / 2);
	narrow(t, width, room, WIDE - 1);
	for (size_t c; total_width(t, width) > room && (c = next_to_move(t, width));)
		width[c] = 0;
	/* The remaining room goes to the cells that were left out for their width. */
	for (size_t c = 0; c < t->columns; c++)
		if (width[c] && total_width(t, width) < room)
			width[c] = column_width(t, c, width[c] + room - total_width(t, width));
}

/* ---- printing */

struct grid {
	FILE *out;
	bool color;
	int indent, room;
	int *width;
};

/* Prints the cells of ROW that fit their columns. A first cell that does not fit gets a line of its own. */
static void print_in_grid(const struct table *t, const struct grid *g, const struct cell *row)
{
	int at = 0, start = g->indent;

	for (size_t c = 0; c < t->columns; c++) {
		int width = text_width(row[c].text), spare = g->width[c] - width;

		if (g->width[c] == 0)
			continue;
		if (spare >= 0 || c == 0) {
			int blanks = start - at + (is_right(t, c) && spare > 0 ? spare : 0);
			fprintf(g->out, "%*s", blanks, "");
			style_print(spare < 0 ? terminal_raw(g->out) : g->out, g->color,
				row[c].style, row[c].text);
			at += blanks + width;
		}
		if (spare < 0 && c == 0) {
			fputc('\n', g->out);
			at = 0;
		}
		start += g->width[c] + GAP;
	}
	fputc('\n', g->out);
}

/* Prints the other cells of ROW, each after the header of its column. */
static void print_below(const struct table *t, const struct grid *g, const struct cell *row)
{
	int at = 0;

	for (size_t c = 1; c < t->columns; c++) {
		int width = text_width(row[c].text);

		if (width <= g->width[c] || says_nothing(&row[c]))
			continue;
		char *label = mem_printf("%s: ", header(t, c));
		for (char *s = label; *s; s++)
			*s = (char)tolower((unsigned char)*s);
		width += GAP + text_width(label);
		if (at > 0 && at + width > g->room) {
			fputc('\n', g->out);
			at = 0;
		}
		fprintf(g->out, "%*s", GAP + (at == 0 ? g->indent : 0), "");
		terminal_hang(g->out, g->indent + GAP + text_width(label));
		style_print(g->out, g->color, STYLE_FAINT, label);
		style_print(g->out, g->color, row[c].style, row[c].text);
		at += width;
		free(label);
	}
	if (at > 0)
		fputc('\n', g->out);
}

void table_print(struct table *t, FILE *out, bool color, int indent)
{
	ensure(t->columns > 0);
	int columns = terminal_columns(out);
	struct grid g = {out, color, indent, columns - indent, mem_array(t->columns, sizeof(int))};
	struct cell *titles = mem_array(t->columns, sizeof(*titles));

	while (t->n % t->columns)
		table_add(t, NULL);
	if (columns)
		drop_repeats(t);
	for (size_t c = 0; c < t->columns; c++) {
		g.width[c] = column_width(t, c, INT_MAX);
		titles[c] = (struct cell){mem_strdup(header(t, c)), STYLE_BOLD, false};
	}
	if (columns)
		fit(t, g.width, g.room);
	if (t->n)
		print_in_grid(t, &g, titles);
	for (size_t i = 0; i < t->n; i += t->columns) {
		print_in_grid(t, &g, t->cells + i);
		print_below(t, &g, t->cells + i);
	}
	for (size_t c = 0; c < t->columns; c++)
		free(titles[c].text);
	for (size_t i = 0; i < t->n; i++)
		free(t->cells[i].text);
	free(titles);
	free(g.width);
	free(t->cells);
	free(t);
}
