// SPDX-License-Identifier: MIT
/* Reads an object from text. Anything unusual, a single value or the whole object, is left to
 * jansson and schema_decode(), so that only one place defines what is accepted. */
#include "proto/schema/wire.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/schema/schema_field.h"
#include "proto/schema/schema_internal.h"
#include "quorate/id.h"

#include <stdlib.h>
#include <string.h>

#define FIELDS_MAX  64 /* of one table */
#define DIGITS_MAX  18 /* of a number that surely fits */
#define QUOTED_MAX  40 /* of an id or time */
#define FIRST_ITEMS 16
#define GROWTH      32

struct reader {
	const char *at, *end;
	struct wire_memory *memory;
	struct problems problems; /* only their number is of interest */
};

static int read_object(struct reader *r, const struct schema *schema, void *out);

/* ---- memory */

static void adopt(struct wire_memory *memory, void *block)
{
	size_t n = memory->n_others;

	if (block == NULL)
		return;
	if ((n & (n - 1)) == 0) /* the array is full */
		memory->others = mem_resize(memory->others, n == 0 ? 1 : 2 * n, sizeof(void *));
	memory->others[memory->n_others++] = block;
}

/* Whether adopt_value() can take over a value of F. */
static bool is_adoptable(const struct field *f)
{
	switch (f->type) {
	case FIELD_PAIRS:
	case FIELD_CREDENTIAL:
	case FIELD_CREDENTIALS:
		return false;
	case FIELD_CUSTOM:
		return f->custom->clear == NULL;
	default:
		return !field_is_secret(f); /* it would have to be wiped */
	}
}

static void adopt_value(struct wire_memory *memory, const struct field *f, void *value)
{
	const struct strings *strings = value;

	if (f->type == FIELD_STRING)
		adopt(memory, *(char **)value);
	if (f->type != FIELD_STRINGS)
		return;
	for (size_t i = 0; i < strings->n; i++)
		adopt(memory, strings->item[i]);
	adopt(memory, strings->item);
}

void wire_memory_clear(struct wire_memory *memory)
{
	for (size_t i = 0; i < memory->n_others; i++)
		free(memory->others[i]);
	free(memory->others);
	if (memory->texts != NULL)
		explicit_bzero(memory->texts, memory->used_bytes); /* one may be a secret */
	free(memory->texts);
	*memory = (struct wire_memory){0};
}

/* ---- reading */

/* The next character that is not white space; NUL at the end. */
static char peek(struct reader *r)
{
	while (r->at < r->end &&
		(*r->at == ' ' || *r->at == '\n' || *r->at == '\t' || *r->at == '\r'))
		r->at++;
	return r->at < r->end ? *r->at : '\0';
}

static bool consume_char(struct reader *r, char c)
{
	if (peek(r) != c)
		return false;
	r->at++;
	return true;
}

/* Consumes an ASCII string without escapes, and returns its first character. Otherwise returns
 * NULL, and consumes nothing. */
static const char *consume_plain_string(struct reader *r, size_t *size_bytes)
{
	const char *begin, *at;

	if (peek(r) != '"')
		return NULL;
	begin = r->at + 1;
	for (at = begin; at < r->end && *at != '"'; at++)
		if (!wire_is_plain(*at))
			return NULL;
	if (at == r->end)
		return NULL;
	*size_bytes = (size_t)(at - begin);
	r->at = at + 1;
	return begin;
}

/* Any value, by way of jansson. */
static int read_tree(struct reader *r, const struct field *f, void *out)
{
	const size_t flags = JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_REJECT_DUPLICATES;
	json_error_t error;
	json_t *value = json_loadb(r->at, (size_t)(r->end - r->at), flags, &error);
	int rc = -1;

	if (value != NULL && !json_is_null(value) && is_adoptable(f)) {
		rc = schema_decode_value(f, SCHEMA_WIRE, value, out, &r->problems);
		adopt_value(r->memory, f, out);
	}
	json_decref(value);
	r->at += rc == 0 ? error.position : 0;
	return rc;
}

static int read_int(struct reader *r, const struct field *f, int64_t *out)
{
	const char *at = r->at;
	bool negative = *at == '-';
	int64_t value = 0;
	int n = 0;

	for (at += negative; at < r->end && *at >= '0' && *at <= '9' && n < DIGITS_MAX; at++, n++)
		value = value * 10 + (*at - '0');
	if (n == 0 || at == r->end || (*at >= '0' && *at <= '9') || *at == '.' || *at == 'e' ||
		*at == 'E' || (n > 1 && at[-n] == '0'))
		return -1;
	*out = negative ? -value : value;
	if (field_bounded(f) && (*out < f->min || *out > f->max))
		return -1;
	r->at = at;
	return 0;
}

static int read_text(struct reader *r, const struct field *f, char **out)
{
	size_t n;
	const char *text = consume_plain_string(r, &n);

	if (text == NULL)
		return read_tree(r, f, out);
	if (n > field_max(f) || (f->min > 0 && n < (size_t)f->min))
		return -1;
	*out = memcpy(r->memory->texts + r->memory->used_bytes, text, n);
	(*out)[n] = '\0';
	r->memory->used_bytes += n + 1;
	return 0;
}

/* Copies a short text to QUOTED, with a NUL at its end. */
static int read_short_string(struct reader *r, char quoted[QUOTED_MAX + 1])
{
	size_t n;
	const char *text = consume_plain_string(r, &n);

	if (text == NULL || n > QUOTED_MAX)
		return -1;
	memcpy(quoted, text, n);
	quoted[n] = '\0';
	return 0;
}

static int read_enum(struct reader *r, const struct field *f, int *out)
{
	char name[QUOTED_MAX + 1];

	if (read_short_string(r, name) == -1)
		return -1;
	for (int v = 0; f->names[v] != NULL; v++) {
		if (strcmp(f->names[v], name) == 0) {
			*out = v;
			return 0;
		}
	}
	return -1;
}

/* Items begin as copies of BLANK, an object in which nothing is set. */
static int read_items(struct reader *r, const struct field *f, const void *blank, struct list *out)
{
	size_t size_bytes = f->sub->size_bytes, room = 0;

	do {
		if (out->n == field_max(f))
			return -1;
		if (out->n == room) {
			/* Grows in few steps: a large block is slow to allocate when the heap is
			 * fragmented. */
			room = room == 0 ? FIRST_ITEMS : GROWTH * room;
			room = room < field_max(f) ? room : field_max(f);
			out->item = mem_resize(out->item, room, size_bytes);
		}
		void *item = (char *)out->item + out->n++ * size_bytes;
		memcpy(item, blank, size_bytes);
		if (read_object(r, f->sub, item) == -1)
			return -1;
	} while (consume_char(r, ','));
	return consume_char(r, ']') ? 0 : -1;
}

/* Whether the defaults of an object can be copied, because no memory belongs to them. */
static bool defaults_are_flat(const struct schema *schema)
{
	bool flat = true;

	for (size_t i = 0; flat && i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		if (f->type == FIELD_OBJECT)
			flat = defaults_are_flat(f->sub);
		else if (f->fallback != NULL)
			flat = f->type == FIELD_INT || f->type == FIELD_ENUM ||
			       (f->type == FIELD_CUSTOM && f->custom->clear == NULL);
	}
	return flat;
}

static int read_list(struct reader *r, const struct field *f, struct list *out)
{
	void *blank;
	int rc;

	if (!consume_char(r, '['))
		return -1;
	if (consume_char(r, ']'))
		return 0;
	ensure(defaults_are_flat(f->sub));
	blank = mem_alloc(f->sub->size_bytes);
	schema_defaults(f->sub, blank);
	rc = read_items(r, f, blank, out);
	adopt(r->memory, out->item);
	free(blank);
	return rc;
}

static int read_value(struct reader *r, const struct field *f, void *out)
{
	char quoted[QUOTED_MAX + 1];

	switch (f->type) {
	case FIELD_INT:
		return peek(r) == '\0' ? -1 : read_int(r, f, out);
	case FIELD_STRING:
		return read_text(r, f, out);
	case FIELD_ENUM:
		return read_enum(r, f, out);
	case FIELD_ID:
		return read_short_string(r, quoted) == 0 ? id_parse(quoted, out) : -1;
	case FIELD_TIME:
		return read_short_string(r, quoted) == 0 ? time_parse(quoted, out) : -1;
	case FIELD_LIST:
		return read_list(r, f, out);
	case FIELD_OBJECT:
		return read_object(r, f->sub, out);
	default:
		return read_tree(r, f, out);
	}
}

/* Members mostly come in the order of the table, so the search continues after the last one.
 * Returns the index in the table; -1: there is no such member. */
static int read_member_name(struct reader *r, const struct schema *schema, int last)
{
	int n = consume_char(r, '"') ? (int)schema->n_fields : 0;

	for (int k = 1; k <= n; k++) {
		int i = last + k < n ? last + k : last + k - n;
		const char *known = schema->fields[i].name, *at = r->at;
		for (; *known != '\0' && at < r->end && *at == *known; at++)
			known++;
		if (*known == '\0' && at < r->end && *at == '"') {
			r->at = at + 1;
			return i;
		}
	}
	return -1;
}

static int read_member(struct reader *r, const struct schema *schema, void *out, int i)
{
	const struct field *f = &schema->fields[i];
	const char *why;

	if (!consume_char(r, ':') || read_value(r, f, field_at(f, out)) == -1)
		return -1;
	return f->check == NULL ? 0 : f->check(field_at(f, out), &why);
}

/* Reads members up to the closing brace. All fields of OUT have their defaults before. */
static int read_members(struct reader *r, const struct schema *schema, void *out)
{
	uint64_t seen = 0;
	int i = -1;

	ensure(schema->selector == NULL && schema->form == NULL && schema->n_fields <= FIELDS_MAX);
	if (peek(r) != '}') {
		do {
			i = read_member_name(r, schema, i);
			if (i == -1 || (seen >> i & 1) != 0 || read_member(r, schema, out, i) == -1)
				return -1;
			seen |= UINT64_C(1) << i;
		} while (consume_char(r, ','));
	}
	for (size_t k = 0; k < schema->n_fields; k++)
		if ((schema->fields[k].flags & FIELD_REQUIRED) != 0 && (seen >> k & 1) == 0)
			return -1;
	if (schema->check != NULL)
		schema->check(out, "", &r->problems);
	return consume_char(r, '}') && r->problems.total == 0 ? 0 : -1;
}

static int read_object(struct reader *r, const struct schema *schema, void *out)
{
	return consume_char(r, '{') ? read_members(r, schema, out) : -1;
}

int wire_read_over(const struct schema *schema, const char *text, size_t size_bytes, void *out,
	struct wire_memory *memory)
{
	struct reader r; /* its problems are large, so it is not zeroed */

	/* With its NUL a text is shorter than with its quotes. */
	*memory = (struct wire_memory){.texts = mem_resize(NULL, size_bytes, 1)};
	r.memory = memory;
	r.at = text;
	r.end = text + size_bytes;
	r.problems.n = r.problems.total = 0;
	if (read_members(&r, schema, out) == 0 && peek(&r) == '\0' && r.at == r.end)
		return 0;
	wire_memory_clear(memory);
	return -1;
}

int wire_read(const struct schema *schema, const char *text, size_t size_bytes, void *out,
	struct wire_memory *memory)
{
	ensure(defaults_are_flat(schema));
	schema_defaults(schema, out);
	return wire_read_over(schema, text, size_bytes, out, memory);
}
