// SPDX-License-Identifier: MIT
/*
 * A template is parsed once into a list of pieces. A section has the index of its end, so that
 * it can be skipped or repeated without parsing the text again.
 */
#include "coordinator/messages/mustache.h"

#include "proto/base/grow.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STEPS_MAX      200000 /* pieces rendered; nested sections could take exponential time */
#define NAME_MAX_BYTES 64

enum piece_kind { PIECE_TEXT, PIECE_VALUE, PIECE_SECTION, PIECE_INVERTED, PIECE_END };

struct piece {
	enum piece_kind kind;
	char *text; /* the text itself, or the name; owned */
	size_t end; /* of a section: the index of its PIECE_END */
	int line, column;
};

struct mustache {
	struct piece *piece;
	size_t n, room;
};

void mustache_free(struct mustache *t)
{
	if (!t)
		return;
	for (size_t i = 0; i < t->n; i++)
		free(t->piece[i].text);
	free(t->piece);
	free(t);
}

/* ---- parsing */

struct reader {
	const char *text, *at; /* the whole template, and what is left of it */
	struct mustache *out;
	size_t open[MUSTACHE_DEPTH_MAX]; /* the indices of the open sections */
	int depth;
	const char *counted; /* the position that `line` and `column` refer to */
	int line, column;
	struct mustache_fault *fault;
};

/* Advances the line and column to AT, which is never before the previous position. */
static void locate(struct reader *r, const char *at)
{
	uint32_t c;
	while (r->counted < at) {
		r->column++;
		if (*r->counted == '\n') {
			r->line++;
			r->column = 1;
		}
		r->counted += utf8_decode(r->counted, &c);
	}
}

/* Reports BEFORE, NAME and AFTER as one sentence. */
static bool syntax_error(
	struct reader *r, const char *at, const char *before, const char *name, const char *after)
{
	locate(r, at);
	r->fault->line = r->line;
	r->fault->column = r->column;
	snprintf(r->fault->why, sizeof(r->fault->why), "%s%.60s%s", before, name, after);
	(void)utf8_trim(r->fault->why);
	return false;
}

/* Takes ownership of TEXT. */
static void add_piece(struct reader *r, enum piece_kind kind, char *text, const char *at)
{
	struct mustache *t = r->out;
	t->piece = mem_grow(t->piece, t->n, &t->room, 16, sizeof(*t->piece));
	locate(r, at);
	t->piece[t->n++] =
		(struct piece){.kind = kind, .text = text, .line = r->line, .column = r->column};
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\t';
}

/* Whether the tag from FROM to BEHIND is alone on its line. Such a line is omitted from the
 * output: *BEGIN is set to its start, and *NEXT to the start of the next line. */
static bool is_standalone_tag(const struct reader *r, const char *from, const char *behind,
	const char **begin, const char **next)
{
	while (from > r->text && is_blank(from[-1]))
		from--;
	if (from > r->text && from[-1] != '\n')
		return false;
	while (is_blank(*behind))
		behind++;
	if (*behind == '\r' && behind[1] == '\n')
		behind++;
	if (*behind != '\0' && *behind != '\n')
		return false;
	*begin = from;
	*next = behind + (*behind == '\n');
	return true;
}

static bool is_name(const char *name)
{
	static const char safe[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
	size_t n = strlen(name);
	if (strcmp(name, ".") == 0)
		return true;
	return n > 0 && n <= NAME_MAX_BYTES && name[strspn(name, safe)] == '\0' && name[0] != '.' &&
	       name[n - 1] != '.' && !strstr(name, "..");
}

/* What is between the braces, without blanks at its ends; the caller frees it. */
static char *trimmed(const char *from, const char *to)
{
	while (from < to && strchr(" \t\r\n", *from))
		from++;
	while (to > from && strchr(" \t\r\n", to[-1]))
		to--;
	return mem_copy(from, (size_t)(to - from));
}

static bool begin_section(struct reader *r, enum piece_kind kind, char *name, const char *at)
{
	if (r->depth == MUSTACHE_DEPTH_MAX) {
		(void)syntax_error(r, at, "'", name, "' is nested too deeply; accepted: 16 levels");
		free(name);
		return false;
	}
	r->open[r->depth++] = r->out->n;
	add_piece(r, kind, name, at);
	return true;
}

static bool end_section(struct reader *r, char *name, const char *at)
{
	struct piece *section = r->depth ? &r->out->piece[r->open[r->depth - 1]] : NULL;
	if (!section || strcmp(section->text, name) != 0) {
		if (section)
			(void)syntax_error(r, at, "this closes a different section than '",
				section->text, "', which is open");
		else
			(void)syntax_error(r, at, "'", name, "' closes a section that is not open");
		free(name);
		return false;
	}
	section->end = r->out->n;
	r->depth--;
	add_piece(r, PIECE_END, name, at);
	return true;
}

/* The error for a Mustache tag that this subset lacks; NULL if SIGN begins no such tag. */
static const char *unsupported(char sign)
{
	switch (sign) {
	case '{':
	case '&':
		return "values are always escaped; write {{name}}";
	case '>':
	case '<':
	case '$':
		return "templates cannot contain other templates";
	case '=':
		return "the delimiters cannot be changed";
	default:
		return NULL;
	}
}

/* Reads the tag at FROM, whose content goes from INSIDE to TO. */
static bool read_tag(struct reader *r, const char *from, const char *inside, const char *to)
{
	char sign = *inside;
	const char *why = unsupported(sign);
	if (why)
		return syntax_error(r, from, why, "", "");
	if (sign == '!')
		return true;
	bool signed_tag = sign == '#' || sign == '^' || sign == '/';
	char *name = trimmed(inside + signed_tag, to);
	if (!is_name(name)) {
		(void)syntax_error(r, from, "'", name, "' is not a name");
		free(name);
		return false;
	}
	if (sign == '/')
		return end_section(r, name, from);
	if (signed_tag)
		return begin_section(r, sign == '#' ? PIECE_SECTION : PIECE_INVERTED, name, from);
	add_piece(r, PIECE_VALUE, name, from);
	return true;
}

static void add_text(struct reader *r, const char *to)
{
	if (to > r->at)
		add_piece(r, PIECE_TEXT, mem_copy(r->at, (size_t)(to - r->at)), r->at);
}

/* Reads the text up to the next tag, and this tag. */
static bool read_next(struct reader *r)
{
	const char *from = strstr(r->at, "{{"), *to, *begin, *next;
	if (!from) {
		add_text(r, r->at + strlen(r->at));
		r->at += strlen(r->at);
		return true;
	}
	to = strstr(from + 2, "}}");
	if (!to)
		return syntax_error(r, from, "'{{' has no closing '}}'", "", "");
	next = to + 2;
	begin = from;
	if (strchr("#^/!", from[2]) && !is_standalone_tag(r, from, to + 2, &begin, &next))
		begin = from;
	add_text(r, begin);
	if (!read_tag(r, from, from + 2, to))
		return false;
	r->at = next;
	return true;
}

struct mustache *mustache_new(const char *text, struct mustache_fault *fault)
{
	struct reader r = {
		.text = text, .at = text, .counted = text, .line = 1, .column = 1, .fault = fault};
	bool good = true;
	r.out = mem_alloc(sizeof(*r.out));
	if (strlen(text) > MUSTACHE_MAX_BYTES)
		good = syntax_error(&r, text, "the template is too long; accepted: 64 KiB", "", "");
	while (good && *r.at)
		good = read_next(&r);
	if (good && r.depth > 0) {
		const struct piece *open = &r.out->piece[r.open[r.depth - 1]];
		fault->line = open->line;
		fault->column = open->column;
		snprintf(fault->why, sizeof(fault->why), "{{%s%s}} has no {{/%s}}",
			open->kind == PIECE_SECTION ? "#" : "^", open->text, open->text);
		good = false;
	}
	if (good)
		return r.out;
	mustache_free(r.out);
	return NULL;
}

bool mustache_each_name(
	const struct mustache *t, mustache_name_fn fn, void *arg, struct mustache_fault *fault)
{
	const char *around[MUSTACHE_DEPTH_MAX];
	int depth = 0;
	for (size_t i = 0; i < t->n; i++) {
		const struct piece *piece = &t->piece[i];
		if (piece->kind == PIECE_END)
			depth--;
		if (piece->kind == PIECE_TEXT || piece->kind == PIECE_END)
			continue;
		if (!fn(arg, piece->text, around, depth, fault)) {
			fault->line = piece->line;
			fault->column = piece->column;
			return false;
		}
		if (piece->kind != PIECE_VALUE)
			around[depth++] = piece->text;
	}
	return true;
}

/* ---- rendering */

/* `scope` is the stack of values in which names are looked up, the innermost last. */
struct writer {
	const struct mustache *t;
	const json_t *scope[MUSTACHE_DEPTH_MAX + 1];
	int depth;
	int steps;
	mustache_put_fn put;
	struct buf out;
};

/* The first part of a dotted name is looked up in all scopes, innermost first, and the rest only in
 * the value found. */
static const json_t *find(const struct writer *w, const char *name)
{
	const json_t *value = NULL;
	size_t n = strcspn(name, ".");
	if (strcmp(name, ".") == 0)
		return w->scope[w->depth - 1];
	for (int i = w->depth - 1; i >= 0 && !value; i--)
		value = json_object_getn(w->scope[i], name, n);
	while (value && name[n] == '.') {
		name += n + 1;
		n = strcspn(name, ".");
		value = json_object_getn(value, name, n);
	}
	return value;
}

static bool is_true(const json_t *value)
{
	if (json_is_array(value))
		return json_array_size(value) > 0;
	if (json_is_string(value))
		return json_string_length(value) > 0;
	return value && !json_is_null(value) && !json_is_false(value) &&
	       !(json_is_integer(value) && json_integer_value(value) == 0);
}

static int put_value(struct writer *w, const json_t *value)
{
	char number[32];
	if (json_is_string(value))
		return w->put(&w->out, json_string_value(value));
	if (json_is_integer(value))
		snprintf(
			number, sizeof(number), "%" JSON_INTEGER_FORMAT, json_integer_value(value));
	else if (json_is_real(value))
		(void)text_double(number, json_real_value(value));
	else if (json_is_boolean(value))
		snprintf(number, sizeof(number), "%s", json_is_true(value) ? "true" : "false");
	else
		return 0;
	return w->put(&w->out, number);
}

static int render_pieces(struct writer *w, size_t from, size_t to);

static int render_in_scope(struct writer *w, size_t section, const json_t *value)
{
	int result = 0;
	w->scope[w->depth++] = value;
	result = render_pieces(w, section + 1, w->t->piece[section].end);
	w->depth--;
	return result;
}

static int render_section(struct writer *w, size_t section)
{
	const struct piece *piece = &w->t->piece[section];
	const json_t *value = find(w, piece->text), *one;
	size_t i;
	if (piece->kind == PIECE_INVERTED)
		return is_true(value) ? 0 : render_pieces(w, section + 1, piece->end);
	if (!is_true(value))
		return 0;
	if (!json_is_array(value))
		return render_in_scope(w, section, value);
	json_array_foreach (value, i, one)
		if (render_in_scope(w, section, one) == -1)
			return -1;
	return 0;
}

/* Recurses as deep as the sections are nested, which the parser has limited. */
static int render_pieces(struct writer *w, size_t from, size_t to)
{
	for (size_t i = from; i < to; i++) {
		const struct piece *piece = &w->t->piece[i];
		int result = 0;
		if (++w->steps > STEPS_MAX)
			return -1;
		if (piece->kind == PIECE_TEXT)
			result = buf_add(&w->out, piece->text, strlen(piece->text));
		else if (piece->kind == PIECE_VALUE)
			result = put_value(w, find(w, piece->text));
		else if (piece->kind != PIECE_END)
			result = render_section(w, i);
		if (result == -1)
			return -1;
		if (piece->kind == PIECE_SECTION || piece->kind == PIECE_INVERTED)
			i = piece->end;
	}
	return 0;
}

char *mustache_render(const struct mustache *t, const json_t *values, mustache_put_fn put)
{
	struct writer w = {.t = t, .scope = {values}, .depth = 1, .put = put};
	buf_init(&w.out, MUSTACHE_MAX_BYTES);
	if (render_pieces(&w, 0, t->n) == 0)
		return buf_take(&w.out);
	buf_clear(&w.out);
	return NULL;
}
