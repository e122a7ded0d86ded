// SPDX-License-Identifier: MIT
/* Splits the rows of a list into cells. */
#include "coordinator/lists/list_internal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

/* Zero-width characters and marks of direction, which come along when text is copied from a
 * page. */
static bool is_invisible(uint32_t c)
{
	return (c >= 0x200b && c <= 0x200f) || (c >= 0x202a && c <= 0x202e) || c == 0x2060 ||
	       c == 0xfeff;
}

static bool is_padding(uint32_t c)
{
	return c == ' ' || c == '\t' || c == '\n' || c == 0xa0 || c == 0x3000 || is_invisible(c);
}

char *cell_trimmed(const char *text, size_t n)
{
	const char *from = NULL, *to = text;

	for (const char *at = text; at < text + n;) {
		uint32_t c;
		size_t length = utf8_decode(at, &c);

		if (!is_padding(c)) {
			from = from ? from : at;
			to = at + length;
		}
		at += length;
	}
	return from ? mem_copy(from, (size_t)(to - from)) : mem_strdup("");
}

bool cell_has_invisible(const char *text)
{
	uint32_t c = 0;

	while (*text && !is_invisible(c))
		text += utf8_decode(text, &c);
	return is_invisible(c);
}

char *cell_narrowed(const char *text, size_t n)
{
	char *copy = mem_copy(text, n), *to = copy;

	for (const char *at = copy; *at; to++) {
		uint32_t c;
		size_t length = utf8_decode(at, &c);
		bool is_wide = c == 0xff0e || (c >= 0xff10 && c <= 0xff1a);

		*to = (char)(is_wide ? c - 0xfee0 : (unsigned char)*at);
		at += is_wide ? length : 1;
	}
	*to = '\0';
	return copy;
}

/* A name is one line, so tabs and line breaks in quotes become spaces. */
static char *unquoted(const char *text, size_t n)
{
	char *copy = cell_trimmed(text, n), *to = copy;

	for (const char *at = copy; *at; at += *at == '"' ? 2 : 1)
		*to++ = (char)(*at == '\t' || *at == '\n' ? ' ' : *at);
	*to = '\0';
	return copy;
}

/* The quote that closes the one at OPEN, or NULL. */
static const char *closing_quote(const char *open)
{
	const char *at = strchr(open + 1, '"');

	while (at && at[1] == '"')
		at = strchr(at + 2, '"');
	return at;
}

/* Returns the place of the separator or the line end after the cell. Quotes that do not enclose the
 * whole cell are text. */
static const char *read_cell(const char *at, char by, struct cell *out)
{
	const char ends[] = {by, '\n', '\0'}, *open = at + strspn(at, " ");
	const char *close = *open == '"' ? closing_quote(open) : NULL;
	const char *end = close ? close + 1 + strspn(close + 1, " ") : NULL;

	if (end && (*end == '\0' || strchr(ends, *end))) {
		*out = (struct cell){unquoted(open + 1, (size_t)(close - open - 1)), NULL};
		return end;
	}
	end = at + strcspn(at, ends);
	*out = (struct cell){
		cell_trimmed(at, (size_t)(end - at)), *end == by && by != '\n' ? end + 1 : NULL};
	for (char *tab = out->text; (tab = strchr(tab, '\t'));)
		*tab = ' ';
	return end;
}

struct row row_split(const char *at, char by)
{
	struct row row = {.by = by};

	for (size_t room = 0;; at++) {
		if (row.n == room) {
			room = room ? 2 * room : 4;
			row.cell = mem_resize(row.cell, room, sizeof(*row.cell));
		}
		while (row.n == ROW_COLUMNS_MAX && *at == by)
			at++;
		at = read_cell(at, row.n == ROW_COLUMNS_MAX ? '\n' : by, &row.cell[row.n]);
		row.n++;
		if (*at != by)
			break;
	}
	row.end = at + (*at == '\n');
	return row;
}

void row_clear(struct row *row)
{
	for (size_t i = 0; i < row->n; i++)
		free(row->cell[i].text);
	free(row->cell);
}

const char *row_text(const struct row *row, size_t column)
{
	return column < row->n ? row->cell[column].text : "";
}

size_t row_filled(const struct row *row, size_t from, size_t except)
{
	for (size_t i = from; i < row->n; i++)
		if (i != except && row->cell[i].text[0])
			return i;
	return NO_COLUMN;
}

bool row_is_single(const struct row *row)
{
	return row_filled(row, 0, row_filled(row, 0, NO_COLUMN)) == NO_COLUMN;
}

bool row_has_url(const struct row *row)
{
	for (size_t i = 0; i < row->n; i++)
		if (url_has_scheme(row->cell[i].text))
			return true;
	return false;
}

bool cell_may_continue(const struct cell *cell)
{
	if (!cell->following || cell->following[0] == ' ')
		return false;
	if (strpbrk(cell->text, "?#"))
		return true;
	const char *at = cell->following + strspn(cell->following, ",;");
	const char *slash = strrchr(url_after_scheme(cell->text), '/');
	char *next = cell_trimmed(at, strcspn(at, ",;\n"));
	bool may = next[0] && next[0] != '"' && !strchr(next, ' ') && !url_has_scheme(next) &&
		   ((slash && slash[1]) || (strchr(cell->text, '/') && strpbrk(next, "=/@")));

	free(next);
	return may;
}
