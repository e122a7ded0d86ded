// SPDX-License-Identifier: MIT
#include "cli/import/target_list.h"

#include "cli/import/import_internal.h"
#include "proto/base/buf.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum form {
	HTTP,
	WEBSOCKET,
	TYPED,
	PORT,
	IP,
	HOST,
	/* The headings of the column of targets, by priority. */
	URL_HEADING,
	TARGET_HEADING,
	HOST_HEADING,
	ADDRESS_HEADING,
	NAME_HEADING,
	FORM_COUNT
};

#define OF_HOST "[^/\\s\u00a0\u3000]"

/* clang-format off */
static const char *const expressions[FORM_COUNT] = {
	[HTTP] = "(?i)^https?://" OF_HOST,
	[WEBSOCKET] = "(?i)^wss?://" OF_HOST,
	[TYPED] = "(?i)^(tcp|tls|udp|grpcs?|ntp|dns|ping)://" OF_HOST "+/?$",
	[PORT] = "(?i)^(\\[[0-9a-f:]+\\]|[a-z0-9_.-]+):\\d{1,5}$",
	[IP] = "(?i)^(\\d{1,3}\\.){3}\\d{1,3}$|^[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*$",
	[HOST] = "(?i)^(?=[^/]*[a-z])([a-z0-9_-]+\\.)+[a-z0-9-]{2,}(/|$)",
	[URL_HEADING] = "(?i)(^|[^a-z])urls?$",
	[TARGET_HEADING] = "(?i)^(uri|target|endpoint|link|web ?site|監視対象|対象)$",
	[HOST_HEADING] = "(?i)^(host ?(name)?|domain|ホスト名?|ドメイン名?)$",
	[ADDRESS_HEADING] = "(?i)^(ip|(ip ?)?(address|アドレス))$",
	[NAME_HEADING] = "(?i)^((monitor|site|display) )?name$|^(monitor|title|名前|名称|モニター名|サイト名)$",
};
/* clang-format on */

/* If no separator gives a row a target, the problem with the highest value is reported. */
enum row_error { NONE, NO_TARGET, SEVERAL_TARGETS, SEPARATOR };

static const char *const messages[] = {
	[NO_TARGET] = "no URL or host; accepted: https://example.com/, example.com, HOST:PORT, an "
		      "IP address, or TYPE://HOST",
	[SEVERAL_TARGETS] = "several URLs or hosts; accepted: one, or a header row such as "
			    "'Name,URL' that selects the column",
	[SEPARATOR] = "a comma or semicolon may belong to the URL; accepted: the URL in double "
		      "quotes, tabs between the cells, or a header row with all columns",
};

#define NO_COLUMN SIZE_MAX

struct cell {
	char *text;
	const char *following; /* the text after an unquoted cell and its separator, else NULL */
};

struct row {
	char by;
	struct cell *cell;
	size_t n;
	const char *end;
	enum row_error problem;
	size_t target, name; /* columns */
	bool is_guess;       /* the line has separators, and is taken for one URL */
};

struct reader {
	struct pattern *form[FORM_COUNT];
	struct row header; /* `by` is 0 without one */
	bool is_one_line, has_target, has_columns;
	json_t *items;
	json_t *guesses; /* those of the items that are wrong if other rows have columns */
};

static bool is(const struct reader *r, enum form form, const char *text)
{
	int64_t left_us = PATTERN_BUDGET_US;

	return pattern_find(r->form[form], text, strlen(text), &left_us, NULL, 0) == PATTERN_FOUND;
}

/* ---- targets */

static json_t *typed_target(const char *text)
{
	char *type = mem_strndup(text, strcspn(text, ":"));
	const char *host = url_after_scheme(text);

	for (char *c = type; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	bool tls = strcmp(type, "grpcs") == 0;
	json_t *target = json_pack("{s:s, s:s%, s:o*}", "type", tls ? "grpc" : type, "target", host,
		strcspn(host, "/"), "tls", tls ? json_true() : NULL);
	free(type);
	return target;
}

/* Returns {"type", "target", "tls"}, or NULL if TEXT is no target. */
static json_t *target_of(const struct reader *r, const char *text)
{
	static const struct {
		enum form form;
		const char *type;
	} unchanged[] = {{HTTP, "http"}, {WEBSOCKET, "websocket"}, {PORT, "tcp"}, {IP, "ping"}};

	if (!strpbrk(text, ".:"))
		return NULL;
	for (size_t i = 0; i < ARRAY_LEN(unchanged); i++)
		if (is(r, unchanged[i].form, text))
			return json_pack("{s:s, s:s}", "type", unchanged[i].type, "target", text);
	if (is(r, TYPED, text))
		return typed_target(text);
	if (!is(r, HOST, text))
		return NULL;
	char *url = mem_printf("https://%s%s", text, strchr(text, '/') ? "" : "/");
	json_t *target = json_pack("{s:s, s:s}", "type", "http", "target", url);

	free(url);
	return target;
}

static bool is_target(const struct reader *r, const char *text)
{
	json_t *target = target_of(r, text);
	bool found = target != NULL;

	json_decref(target);
	return found;
}

static json_t *default_name(const char *target)
{
	const char *name = url_after_scheme(target);
	size_t n = strlen(name);

	return json_stringn(name, n - (n > 0 && name[n - 1] == '/'));
}

/* ---- cells */

/* The length of the white space character that begins, or with AT_END ends, the N bytes at TEXT. */
static size_t padding(const char *text, size_t n, bool at_end)
{
	static const char *const blanks[] = {" ", "\t", "\n", "\xc2\xa0", "\xe3\x80\x80"};

	for (size_t i = 0; i < ARRAY_LEN(blanks); i++) {
		size_t length = strlen(blanks[i]);

		if (length <= n &&
			memcmp(at_end ? text + n - length : text, blanks[i], length) == 0)
			return length;
	}
	return 0;
}

static char *trimmed(const char *text, size_t n)
{
	for (size_t k; (k = padding(text, n, false)) > 0; n -= k)
		text += k;
	for (size_t k; (k = padding(text, n, true)) > 0;)
		n -= k;
	return mem_copy(text, n);
}

/* A name is one line, so tabs and line breaks in quotes become spaces. */
static char *unquoted(const char *text, size_t n)
{
	char *copy = trimmed(text, n), *to = copy;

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
	*out = (struct cell){trimmed(at, (size_t)(end - at)), *end == by ? end + 1 : NULL};
	for (char *tab = out->text; (tab = strchr(tab, '\t'));)
		*tab = ' ';
	return end;
}

static struct row split(const char *at, char by)
{
	struct row row = {.by = by, .name = NO_COLUMN};

	for (size_t room = 0;; at++) {
		if (row.n == room) {
			room = room ? 2 * room : 4;
			row.cell = mem_resize(row.cell, room, sizeof(*row.cell));
		}
		at = read_cell(at, by, &row.cell[row.n++]);
		if (*at != by)
			break;
	}
	row.end = at + (*at == '\n');
	return row;
}

static void row_clear(struct row *row)
{
	for (size_t i = 0; i < row->n; i++)
		free(row->cell[i].text);
	free(row->cell);
}

static const char *text_in(const struct row *row, size_t column)
{
	return column < row->n ? row->cell[column].text : "";
}

/* The first column with text, beginning at FROM and other than EXCEPT. */
static size_t filled_column(const struct row *row, size_t from, size_t except)
{
	for (size_t i = from; i < row->n; i++)
		if (i != except && row->cell[i].text[0])
			return i;
	return NO_COLUMN;
}

static size_t column_like(const struct reader *r, const struct row *row, enum form form)
{
	for (size_t i = 0; i < row->n; i++)
		if (row->cell[i].text[0] && is(r, form, row->cell[i].text))
			return i;
	return NO_COLUMN;
}

static bool has_url(const struct row *row)
{
	for (size_t i = 0; i < row->n; i++)
		if (url_has_scheme(row->cell[i].text))
			return true;
	return false;
}

/* ---- rows */

/* Whether the comma or semicolon after CELL could be a part of its URL. */
static bool may_continue(const struct cell *cell)
{
	if (!cell->following || cell->following[0] == ' ')
		return false;
	if (strpbrk(cell->text, "?#"))
		return true;
	const char *at = cell->following + strspn(cell->following, ",;");
	const char *slash = strrchr(url_after_scheme(cell->text), '/');
	char *next = trimmed(at, strcspn(at, ",;\n"));
	bool may = next[0] && next[0] != '"' && !strchr(next, ' ') && !url_has_scheme(next) &&
		   ((slash && slash[1]) || (strchr(cell->text, '/') && strpbrk(next, "=/@")));

	free(next);
	return may;
}

/* Finds the columns of a row without a header. A URL takes precedence over a cell that only looks
 * like a host, such as ASP.NET. */
static enum row_error find_columns(const struct reader *r, struct row *row)
{
	bool only_urls = has_url(row), several = false;

	row->target = NO_COLUMN;
	for (size_t i = 0; i < row->n && !several; i++) {
		const char *text = row->cell[i].text;

		if (only_urls ? !url_has_scheme(text) : !is_target(r, text))
			continue;
		if (row->target == NO_COLUMN)
			row->target = i;
		several = strcmp(text, text_in(row, row->target)) != 0;
	}
	if (row->target == NO_COLUMN || !is_target(r, text_in(row, row->target)))
		return NO_TARGET;
	if (row->by != '\t' && may_continue(&row->cell[row->target]))
		return SEPARATOR;
	row->name = filled_column(row, 0, row->target);
	return several ? SEVERAL_TARGETS : NONE;
}

/* A single cell is a target, whichever column the header names. */
static enum row_error use_header(const struct reader *r, struct row *row)
{
	if (row->n == 1)
		return find_columns(r, row);
	if (row->by != '\t' && filled_column(row, r->header.n, NO_COLUMN) != NO_COLUMN)
		return SEPARATOR;
	row->target = r->header.target;
	row->name = r->header.name;
	return is_target(r, text_in(row, row->target)) ? NONE : NO_TARGET;
}

/* ROW has no target. Returns whether it is the header. */
static bool take_header(struct reader *r, const struct row *row)
{
	size_t target = NO_COLUMN, name = column_like(r, row, NAME_HEADING);

	for (enum form f = URL_HEADING; f < NAME_HEADING && target == NO_COLUMN; f++)
		target = column_like(r, row, f);
	if (target == NO_COLUMN || has_url(row))
		return false;
	r->header = (struct row){.by = row->by,
		.n = row->n,
		.end = row->end,
		.target = target,
		.name = name != NO_COLUMN ? name : filled_column(row, 0, target)};
	return true;
}

/* Returns the one of the N WAYS to split a line that gives a target. If a separator may belong to a
 * URL, the WHOLE line is that URL where this is plausible. */
static struct row *choose(const struct reader *r, struct row *whole, struct row **ways, size_t n)
{
	const char *line = whole->cell[0].text;
	struct row *valid = NULL, *worst = ways[0];
	size_t n_valid = 0;

	for (size_t i = 0; i < n; i++) {
		ways[i]->problem = find_columns(r, ways[i]);
		if (ways[i]->problem == NONE) {
			valid = ways[i];
			n_valid++;
		}
		if (ways[i]->problem > worst->problem)
			worst = ways[i];
	}
	if (n_valid == 1)
		return valid;
	if (n_valid == 0 && worst->problem != SEPARATOR)
		return worst;
	whole->is_guess = n_valid == 0 && is_target(r, line) && !strchr(line, ' ') &&
			  (r->is_one_line || strcspn(line, "?#") < strcspn(line, ",;"));
	whole->problem = whole->is_guess ? NONE : SEPARATOR;
	return whole;
}

static json_t *error_item(json_int_t line, enum row_error problem)
{
	return json_pack("{s:I, s:s}", "line", line, "error", messages[problem]);
}

static void add_item(struct reader *r, const struct row *row, json_int_t line)
{
	if (row->problem != NONE) {
		if (filled_column(row, 0, NO_COLUMN) != NO_COLUMN)
			json_array_append_new(r->items, error_item(line, row->problem));
		return;
	}
	json_t *item = target_of(r, text_in(row, row->target));
	const char *name = text_in(row, row->name);

	json_object_set_new(item, "line", json_integer(line));
	json_object_set_new(item, "name",
		name[0] ? json_string(name) : default_name(value_text(item, "target", "")));
	if (row->is_guess)
		json_array_append(r->guesses, item);
	json_array_append_new(r->items, item);
	r->has_target = true;
	r->has_columns |= row->n > 1;
}

/* Each of these two reads the row that begins AT, and returns its end. */
static const char *read_below_header(struct reader *r, const char *at, json_int_t line)
{
	struct row row = split(at, r->header.by);

	row.problem = use_header(r, &row);
	add_item(r, &row, line);
	at = row.end;
	row_clear(&row);
	return at;
}

static const char *read_without_header(struct reader *r, const char *at, json_int_t line)
{
	struct row all[] = {split(at, '\t'), split(at, ';'), split(at, ',')}, *ways[2] = {all};
	size_t n = 0;

	for (size_t i = 1; i < ARRAY_LEN(all); i++)
		if (all[0].n == 1 && all[i].n > 1) /* A tab is always the separator. */
			ways[n++] = &all[i];
	n += n == 0;
	const struct row *row = choose(r, all, ways, n);
	bool is_header = false;

	for (size_t i = 0; i < n && !is_header && !r->has_target && row->problem == NO_TARGET; i++)
		is_header = take_header(r, ways[i]);
	if (!is_header)
		add_item(r, row, line);
	at = is_header ? r->header.end : row->end;
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		row_clear(&all[i]);
	return at;
}

/* ---- lists */

static void withdraw_guesses(struct reader *r)
{
	json_t *item;
	size_t i;

	json_array_foreach (r->guesses, i, item) {
		json_t *error = error_item(value_int(item, "line", 0), SEPARATOR);

		json_object_clear(item);
		json_object_update_new(item, error);
	}
}

static json_t *read_list(const char *text)
{
	struct reader r = {.items = json_array(), .guesses = json_array()};
	char why[PATTERN_WHY_SIZE], *content = trimmed(text, strlen(text));
	json_int_t line = 1;

	r.is_one_line = !strchr(content, '\n');
	free(content);
	for (int i = 0; i < FORM_COUNT; i++) {
		r.form[i] = pattern_new(expressions[i], why);
		ensure(r.form[i] != NULL);
	}
	while (*text) {
		const char *end =
			(r.header.by ? read_below_header : read_without_header)(&r, text, line);

		for (; text < end; text++)
			line += *text == '\n';
	}
	if (r.has_columns)
		withdraw_guesses(&r);
	for (int i = 0; i < FORM_COUNT; i++)
		pattern_free(r.form[i]);
	json_decref(r.guesses);
	return r.items;
}

/* Converts the line ends of the N bytes at TEXT to "\n". Returns false if they are not UTF-8 text. */
static bool normalize(char *text, size_t n)
{
	char *to = text;

	for (size_t i = 0, length; i < n; i += length)
		if (text[i] == '\0' || (length = utf8_length(text + i, n - i)) == 0)
			return false;
	for (const char *at = text; *at; at++)
		if (at[0] != '\r' || at[1] != '\n')
			*to++ = (char)(*at == '\r' ? '\n' : *at);
	*to = '\0';
	return true;
}

json_t *target_list_parse(const char *bytes, size_t size_bytes, const char **why)
{
	size_t n;
	char *text = input_decode(bytes, size_bytes, &n, why);
	json_t *items = NULL;

	if (text && normalize(text, n))
		items = read_list(text);
	else if (text)
		*why = "not text in UTF-8 or UTF-16; in a spreadsheet, save it as 'CSV UTF-8'";
	free(text);
	return items;
}

json_t *target_list_load(const char *path, const char **name, FILE *err)
{
	json_t *items = NULL;
	const char *why;
	struct buf bytes;

	if (import_read_bytes(path, name, &bytes, err) == 0) {
		items = target_list_parse(buf_text(&bytes), bytes.size_bytes, &why);
		if (!items)
			text_printf(err, "%s: %s\n", *name, why);
	}
	buf_clear(&bytes);
	return items;
}
