// SPDX-License-Identifier: MIT
#include "probe/checks/journey_values.h"

#include "probe/net/url.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/date_text.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/slot.h"
#include "proto/base/utf8.h"
#include "proto/monitor/journey.h"
#include "proto/percent.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void journey_values_set(struct journey_values *values, const char *name, char *take, bool bare)
{
	size_t i = 0;
	while (i < values->n && strcmp(values->item[i].name, name) != 0)
		i++;
	ensure(i < JOURNEY_VALUES_MAX); /* the schema has counted them */
	if (i < values->n)
		mem_free_secret(values->item[i].text);
	else
		values->n++;
	values->item[i] = (struct journey_value){.text = take, .bare = bare};
	snprintf(values->item[i].name, sizeof(values->item[i].name), "%s", name);
}

void journey_values_clear(struct journey_values *values)
{
	while (values->n > 0)
		mem_free_secret(values->item[--values->n].text);
}

/* NULL: there is none with this name. */
static const struct journey_value *find(const struct journey_values *values, const char *name)
{
	for (size_t i = 0; i < values->n; i++)
		if (strcmp(values->item[i].name, name) == 0)
			return &values->item[i];
	return NULL;
}

/* ---- texts */

/* The replacement for SLOT: a saved value or a date. NULL: the slot is plain text. */
static char *text_of(const struct journey_values *values, const struct slot *slot)
{
	const struct journey_value *value = find(values, slot->name);
	if (value != NULL)
		return mem_strdup(value->text);
	if (!journey_is_date(slot->name))
		return NULL;
	char *date = mem_printf("{{%s}}", slot->name);
	char *filled = date_text_fill(date, clock_wall_ms());
	free(date);
	return filled;
}

/* Returns TEXT escaped for a URL, and frees TEXT. */
static char *escape(char *text)
{
	char *out = percent_encode(text);
	mem_free_secret(text);
	return out;
}

/* The same for a regular expression. It is one group, so that a quantifier applies to all of it. */
static char *escape_regex(char *text)
{
	char *out = mem_alloc(2 * strlen(text) + sizeof("(?:)")), *end = stpcpy(out, "(?:");
	for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++) {
		if (*c < 0x80 && !isalnum(*c))
			*end++ = '\\';
		*end++ = (char)*c;
	}
	*end = ')';
	mem_free_secret(text);
	return out;
}

/* The same for a JSON Pointer (RFC 6901, section 3). */
static char *escape_pointer(char *text)
{
	char *out = mem_alloc(2 * strlen(text) + 1), *end = out;
	for (const char *c = text; *c != '\0'; c++) {
		if (*c == '~' || *c == '/')
			end = stpcpy(end, *c == '~' ? "~0" : "~1");
		else
			*end++ = *c;
	}
	mem_free_secret(text);
	return out;
}

/* ESCAPE_FN is applied to each value, unless it is NULL. A URL may begin with a value that is an
 * address. */
static char *fill(const struct journey_values *values, const char *text, char *(*escape_fn)(char *))
{
	const char *from = text;
	struct slot slot;
	struct buf out;
	int rc = 0;
	buf_init(&out, JOURNEY_FILLED_MAX_BYTES);
	while (rc == 0 && slot_next(from, &slot)) {
		char *value = text_of(values, &slot);
		if (value == NULL)
			value = mem_strndup(slot.from, (size_t)(slot.to - slot.from));
		else if (escape_fn != NULL && (escape_fn != escape || slot.from > text))
			value = escape_fn(value);
		rc = buf_add(&out, from, (size_t)(slot.from - from));
		if (rc == 0)
			rc = buf_add(&out, value, strlen(value));
		mem_free_secret(value);
		from = slot.to;
	}
	if (rc == 0 && buf_add(&out, from, strlen(from)) == 0)
		return buf_take(&out);
	buf_clear(&out);
	return NULL;
}

char *journey_fill(const struct journey_values *values, const char *text)
{
	return fill(values, text, NULL);
}

char *journey_fill_url(const struct journey_values *values, const char *url)
{
	return fill(values, url, escape);
}

/* ---- forms */

static int add_field(const struct journey_values *values, const struct pair *field, struct buf *out)
{
	char *value = field->secret != NULL ? mem_strdup(field->value)
					    : journey_fill(values, field->value);
	if (value == NULL)
		return -1;
	char *name = escape(mem_strdup(field->name));
	value = escape(value);
	int rc = buf_printf(out, "%s%s=%s", out->size_bytes > 0 ? "&" : "", name, value);
	free(name);
	mem_free_secret(value);
	return rc;
}

char *journey_fill_form(const struct journey_values *values, const struct pairs *form)
{
	struct buf out;
	buf_init(&out, JOURNEY_FILLED_MAX_BYTES);
	for (size_t i = 0; i < form->n; i++) {
		if (add_field(values, &form->item[i], &out) == 0)
			continue;
		buf_clear(&out);
		return NULL;
	}
	return buf_take(&out);
}

/* ---- JSON */

struct json_filling {
	const struct journey_values *values;
	const struct pairs *secrets;
	bool too_long;
};

static json_t *json_text(const char *text)
{
	json_t *out = json_string(text);
	if (out != NULL)
		return out;
	/* A header may have any bytes. */
	char *clean = utf8_clean(text, strlen(text), strlen(text));
	out = json_string(clean);
	free(clean);
	return out;
}

static json_t *fill_string(struct json_filling *f, const char *text)
{
	char *filled = journey_fill(f->values, text);
	f->too_long |= filled == NULL;
	json_t *out = json_text(filled != NULL ? filled : "");
	if (filled != NULL)
		mem_free_secret(filled);
	return out;
}

static json_t *fill_text(struct json_filling *f, const char *text)
{
	struct slot slot;
	const struct journey_value *value =
		slot_is_all(text) && slot_next(text, &slot) ? find(f->values, slot.name) : NULL;
	json_t *bare = value != NULL && value->bare ? json_loads(value->text, JSON_DECODE_ANY, NULL)
						    : NULL;
	return bare != NULL ? bare : fill_string(f, text);
}

static json_t *secret_value(const struct json_filling *f, const char *name)
{
	for (size_t i = 0; i < f->secrets->n; i++)
		if (strcmp(f->secrets->item[i].name, name) == 0 &&
			f->secrets->item[i].value != NULL)
			return json_text(f->secrets->item[i].value);
	/* cannot happen: a journey begins when all its secrets have their values */
	return json_null();
}

/* Returns VALUE with everything filled in, a new reference. Its depth was limited when it was
 * read. */
static json_t *fill_value(struct json_filling *f, json_t *value)
{
	const char *name = journey_secret_of(value);
	json_t *inner, *out;
	size_t i;
	if (name != NULL)
		return secret_value(f, name);
	if (json_is_string(value))
		return fill_text(f, json_string_value(value));
	if (!json_is_object(value) && !json_is_array(value))
		return json_incref(value);
	out = json_is_object(value) ? json_object() : json_array();
	json_array_foreach (value, i, inner)
		json_array_append_new(out, fill_value(f, inner));
	json_object_foreach (value, name, inner) {
		json_t *key = fill_string(f, name);
		json_object_set_new(out, json_string_value(key), fill_value(f, inner));
		json_decref(key);
	}
	return out;
}

char *journey_fill_json(
	const struct journey_values *values, const char *text, const struct pairs *secrets)
{
	struct json_filling f = {.values = values, .secrets = secrets};
	json_t *body = json_loads(text, JSON_DECODE_ANY, NULL);
	json_t *filled = fill_value(&f, body);
	char *out = f.too_long ? NULL : dump_json(filled, JSON_COMPACT | JSON_ENCODE_ANY);
	json_decref(filled);
	json_decref(body);
	if (out == NULL || strlen(out) <= JOURNEY_FILLED_MAX_BYTES)
		return out;
	mem_free_secret(out);
	return NULL;
}

/* ---- expectations */

/*
 * A value from a page or a header has no type, and one API may have an id as a number here and as a
 * string there. So a string that is nothing but a number or a boolean becomes a list of both
 * spellings.
 */
static char *fill_scalar(const struct journey_values *values, const char *text)
{
	struct json_filling f = {.values = values};
	json_t *given = json_loads(text, JSON_DECODE_ANY, NULL);
	const char *string = json_string_value(given);
	json_t *filled = string != NULL ? fill_string(&f, string) : json_incref(given);
	json_t *bare = string != NULL && slot_is_all(string)
			       ? json_loads(json_string_value(filled), JSON_DECODE_ANY, NULL)
			       : NULL;
	if (json_is_number(bare) || json_is_boolean(bare))
		filled = json_pack("[Oo]", bare, filled);
	char *out = f.too_long ? NULL : dump_json(filled, JSON_COMPACT | JSON_ENCODE_ANY);
	json_decref(bare);
	json_decref(filled);
	json_decref(given);
	return out;
}

char *journey_fill_as(
	const struct journey_values *values, const char *text, enum journey_syntax syntax)
{
	if (syntax == SYNTAX_SCALAR)
		return fill_scalar(values, text);
	return fill(values, text,
		syntax == SYNTAX_REGEX     ? escape_regex
		: syntax == SYNTAX_POINTER ? escape_pointer
					   : NULL);
}

bool journey_values_suffice(
	const struct journey_values *values, const struct monitor *m, const char *text)
{
	for (struct slot slot; slot_next(text, &slot); text = slot.to)
		if (find(values, slot.name) == NULL && journey_saver(m, slot.name) < m->steps.n)
			return false;
	return true;
}
