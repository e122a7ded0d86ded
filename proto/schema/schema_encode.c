// SPDX-License-Identifier: MIT
/* Encodes a struct as JSON by a table of fields. Values that are not set are left out, and without
 * SCHEMA_FULL also those at their default. */
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/schema/schema.h"
#include "proto/schema/schema_internal.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"
#include "quorate/id.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static json_t *encode_object(
	const struct schema *schema, unsigned flags, struct scope scope, const void *in);

/* Encodes any text. Bytes that are not UTF-8 become '?'. */
static json_t *encode_text(const char *text, bool hide)
{
	json_t *out = json_string(hide ? "[redacted]" : text);

	if (out == NULL) {
		char *clean = utf8_clean(text, strlen(text), strlen(text));

		out = json_string(clean);
		free(clean);
	}
	ensure(out != NULL);
	return out;
}

static json_t *encode_duration(int64_t ms)
{
	char text[DURATION_TEXT_SIZE];

	return json_string(duration_format(ms, text));
}

static json_t *encode_time(int64_t wall_ms)
{
	char text[TIME_TEXT_SIZE];

	return json_string(time_format(wall_ms, text));
}

static json_t *encode_id(const struct id *id)
{
	char text[ID_TEXT_SIZE];

	return json_string(id_format(id, text));
}

/* The shortest text that is read back as the same number. */
static json_t *encode_percent(double value)
{
	char text[40];

	for (int digits = 1; digits <= 17; digits++) {
		snprintf(text, sizeof(text), "%.*g", digits, value);
		if (strtod(text, NULL) == value)
			break;
	}
	if (strpbrk(text, "e-") != NULL) /* people do not write percentages like 1e-05 */
		return json_real(value);
	strcat(text, "%");
	return json_string(text);
}

static json_t *encode_enum(const struct field *f, int value)
{
	for (int v = 0; f->names[v] != NULL; v++)
		if (v == value)
			return json_string(f->names[v]);
	ensure(value < 0);
	return NULL;
}

static json_t *encode_strings(const struct strings *in, bool hide)
{
	json_t *out = json_array();

	for (size_t i = 0; i < in->n; i++)
		json_array_append_new(out, encode_text(in->item[i], hide));
	return out;
}

static json_t *encode_pairs(const struct pairs *in, bool hide)
{
	json_t *out = json_object();

	for (size_t i = 0; i < in->n; i++)
		json_object_set_new(out, in->item[i].name, encode_text(in->item[i].value, hide));
	return out;
}

/* Returns NULL when the value is not set. */
static json_t *encode_credential(unsigned flags, const struct credential *c)
{
	const struct scope all = {.mask = UINT32_MAX};

	if (c->secret != NULL)
		return encode_object(&credential_schema, flags, all, c);
	return c->value == NULL ? NULL : encode_text(c->value, (flags & SCHEMA_REDACT) != 0);
}

static json_t *encode_credentials(unsigned flags, const struct pairs *in)
{
	json_t *out = json_object();

	for (size_t i = 0; i < in->n; i++) {
		const struct credential c = {
			.value = in->item[i].value, .secret = in->item[i].secret};

		json_object_set_new(out, in->item[i].name, encode_credential(flags, &c));
	}
	return out;
}

static json_t *encode_list(
	const struct field *f, unsigned flags, const struct scope *scope, const struct list *in)
{
	json_t *out = json_array();

	for (size_t i = 0; i < in->n; i++)
		json_array_append_new(
			out, encode_object(f->sub, flags, *scope,
				     (const char *)in->item + i * f->sub->size_bytes));
	return out;
}

static json_t *encode_custom(const struct field *f, const void *in, bool hide)
{
	json_t *value = f->custom->encode(in);

	if (value == NULL || !hide)
		return value;
	json_decref(value);
	return encode_text("", true);
}

/* Returns NULL when the value is not set. */
static json_t *encode_value(
	const struct field *f, unsigned flags, const struct scope *scope, const void *in)
{
	bool hide = field_is_secret(f) && (flags & SCHEMA_REDACT) != 0;
	bool always = (f->flags & FIELD_REQUIRED) != 0; /* in some required fields -1 is a value */

	switch (f->type) {
	case FIELD_BOOL:
		return json_boolean(*(const bool *)in);
	case FIELD_INT:
		return *(const int64_t *)in == -1 && !always ? NULL
							     : json_integer(*(const int64_t *)in);
	case FIELD_NUMBER:
		return *(const double *)in == -1 && !always ? NULL : json_real(*(const double *)in);
	case FIELD_DURATION:
		return *(const int64_t *)in < 0 ? NULL : encode_duration(*(const int64_t *)in);
	case FIELD_PERCENT:
		return *(const double *)in < 0 ? NULL : encode_percent(*(const double *)in);
	case FIELD_TIME:
		return *(const int64_t *)in == -1 ? NULL : encode_time(*(const int64_t *)in);
	case FIELD_STRING:
		return *(char *const *)in == NULL ? NULL : encode_text(*(char *const *)in, hide);
	case FIELD_ENUM:
		return encode_enum(f, *(const int *)in);
	case FIELD_ID:
		return id_is_zero(in) ? NULL : encode_id(in);
	case FIELD_STRINGS:
		return encode_strings(in, hide);
	case FIELD_PAIRS:
		return encode_pairs(in, hide);
	case FIELD_CREDENTIAL:
		return encode_credential(flags, in);
	case FIELD_CREDENTIALS:
		return encode_credentials(flags, in);
	case FIELD_LIST:
		return encode_list(f, flags, scope, in);
	case FIELD_OBJECT:
		return encode_object(f->sub, flags, *scope, in);
	case FIELD_CUSTOM:
		return encode_custom(f, in, hide);
	}
	return NULL;
}

json_t *schema_encode_value(const struct field *f, unsigned flags, const void *in)
{
	const struct scope all = {.mask = UINT32_MAX};

	return encode_value(f, flags, &all, in);
}

static bool same_duration(const json_t *a, const json_t *b)
{
	int64_t x, y;

	return json_is_string(a) && json_is_string(b) &&
	       duration_parse(json_string_value(a), &x) == 0 &&
	       duration_parse(json_string_value(b), &y) == 0 && x == y;
}

static bool is_empty(const json_t *value)
{
	return (json_is_object(value) && json_object_size(value) == 0) ||
	       (json_is_array(value) && json_array_size(value) == 0) || json_is_false(value);
}

/* Whether the decoder would set the same value if the field were missing. */
static bool is_default(const struct field *f, const json_t *value)
{
	json_t *fallback;
	bool same;

	if ((f->flags & FIELD_REQUIRED) != 0)
		return false;
	if (f->fallback == NULL) /* a custom field decides itself when it is left out */
		return f->type != FIELD_CUSTOM && is_empty(value);
	fallback = field_fallback(f);
	same = json_equal(value, fallback) ||
	       (f->type == FIELD_DURATION && same_duration(value, fallback));
	json_decref(fallback);
	return same;
}

/* Adds F, which is not set, to OUT if it is FIELD_ALWAYS. Returns whether it is. */
static bool add_filler(json_t *out, const struct field *f)
{
	if ((f->flags & FIELD_ALWAYS) == 0)
		return false;
	json_object_set_new_nocheck(
		out, f->name, f->type == FIELD_BOOL ? json_false() : json_null());
	return true;
}

static void select_encoded(const struct schema *schema, const void *in, struct scope *scope)
{
	const struct field *f;
	int value;

	if (schema->selector == NULL)
		return;
	f = field_find(schema, schema->selector);
	ensure(f != NULL && f->type == FIELD_ENUM);
	value = *(const int *)field_in(f, in);
	*scope = (struct scope){.mask = value < 0 ? UINT32_MAX : UINT32_C(1) << value};
}

static json_t *encode_object(
	const struct schema *schema, unsigned flags, struct scope scope, const void *in)
{
	const struct schema_form *form = form_at(schema, in);
	json_t *out = json_object(), *more;
	size_t fillers = 0; /* members that are there only because of FIELD_ALWAYS */

	ensure(out != NULL);
	select_encoded(schema, in, &scope);
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		json_t *value;

		if (!field_exists(f, &scope) ||
			((f->flags & FIELD_WIRE) != 0 && (flags & SCHEMA_WIRE) == 0))
			continue;
		bool full = (flags & SCHEMA_FULL) != 0 && (f->flags & FIELD_SPARSE) == 0 &&
			    (f->sparse_variants & scope.mask) == 0;
		value = encode_value(f, flags, &scope, field_in(f, in));
		if (value != NULL && (f->flags & FIELD_OTHERS) != 0) {
			ensure(json_object_update_new(out, value) == 0);
		} else if (value != NULL && (full || !is_default(f, value))) {
			ensure(json_object_set_new_nocheck(out, f->name, value) == 0);
		} else {
			json_decref(value);
			fillers += add_filler(out, f);
		}
	}
	if (fillers == json_object_size(out))
		json_object_clear(out);
	if (form != NULL && form->schema != NULL) {
		more = encode_object(form->schema, flags, scope, form->object);
		ensure(json_object_update(out, more) == 0);
		json_decref(more);
	}
	return out;
}

json_t *schema_encode(const struct schema *schema, unsigned flags, const void *in)
{
	const struct scope all = {.mask = UINT32_MAX};

	return encode_object(schema, flags, all, in);
}

/* ---- fields with certain flags */

struct marked_search {
	unsigned flags;
	void (*fn)(void *arg, const struct field_place *at);
	void *arg;
};

/* The fields that lead to a value. Most searches find nothing, so no path is written on the way. */
struct trail {
	const struct trail *outer;
	const struct field *field;
};

static void describe_trail(const struct trail *t, char path[PATH_SIZE], bool *is_in_whole)
{
	char outer[PATH_SIZE] = "";

	if (t->outer != NULL) {
		describe_trail(t->outer, outer, is_in_whole);
		*is_in_whole |= t->outer->field->sub->whole;
	}
	schema_join_path(path, outer, t->field->name);
}

static void report_marked(const struct marked_search *s, const struct trail *t,
	const struct scope *scope, const void *in)
{
	char path[PATH_SIZE];
	struct field_place at = {.field = t->field, .path = path};

	if (in != NULL)
		at.value = encode_value(t->field, SCHEMA_REDACT, scope, in);
	if (in == NULL || (at.value != NULL && !is_default(t->field, at.value))) {
		describe_trail(t, path, &at.is_in_whole);
		s->fn(s->arg, &at);
	}
	json_decref(at.value);
}

static void find_marked(const struct marked_search *s, const struct schema *schema,
	const struct trail *outer, struct scope scope, const void *object)
{
	if (object != NULL)
		select_encoded(schema, object, &scope);
	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++) {
		bool is_marked = (f->flags | (f->since != SINCE_ANY ? FIELD_NEW : 0)) & s->flags;

		if ((!is_marked && f->sub == NULL) || !field_exists(f, &scope))
			continue;
		const struct trail here = {outer, f};
		const void *in = object != NULL ? field_in(f, object) : NULL;
		const struct list *list = f->type == FIELD_LIST ? in : NULL;

		if (is_marked)
			report_marked(s, &here, &scope, in);
		else if (list == NULL)
			find_marked(s, f->sub, &here, scope, in);
		for (size_t i = 0; !is_marked && list != NULL && i < list->n; i++)
			find_marked(s, f->sub, &here, scope,
				(const char *)list->item + i * f->sub->size_bytes);
	}
}

void schema_each_marked(const struct schema *schema, const void *object, unsigned flags,
	void (*fn)(void *arg, const struct field_place *at), void *arg)
{
	find_marked(&(struct marked_search){flags, fn, arg}, schema, NULL,
		(struct scope){.mask = UINT32_MAX}, object);
}

static void add_value(void *values, const struct field_place *at)
{
	json_object_set(values, at->path, at->value);
}

json_t *schema_marked_values(const struct schema *schema, const void *object, unsigned flags)
{
	json_t *values = json_object();

	schema_each_marked(schema, object, flags, add_value, values);
	return values;
}

/* ---- comparing without encoding */

static bool are_identical(
	const struct schema *schema, struct scope scope, const void *a, const void *b);

static bool is_identical(
	const struct field *f, const struct scope *scope, const void *a, const void *b)
{
	switch (f->type) {
	case FIELD_BOOL:
		return *(const bool *)a == *(const bool *)b;
	case FIELD_ENUM:
		return *(const int *)a == *(const int *)b;
	case FIELD_INT:
	case FIELD_DURATION:
	case FIELD_TIME:
		return *(const int64_t *)a == *(const int64_t *)b;
	case FIELD_STRING: {
		const char *x = *(char *const *)a, *y = *(char *const *)b;
		return x == y || (x != NULL && y != NULL && strcmp(x, y) == 0);
	}
	case FIELD_OBJECT:
		return are_identical(f->sub, *scope, a, b);
	default:
		break;
	}
	json_t *x = encode_value(f, SCHEMA_WIRE | SCHEMA_FULL, scope, a);
	json_t *y = encode_value(f, SCHEMA_WIRE | SCHEMA_FULL, scope, b);
	bool same = x == y || json_equal(x, y);

	json_decref(x);
	json_decref(y);
	return same;
}

/* The selector is a field of all variants, so objects of two variants differ in it. */
static bool are_identical(
	const struct schema *schema, struct scope scope, const void *a, const void *b)
{
	ensure(schema->form == NULL);
	select_encoded(schema, a, &scope);
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];

		if (field_exists(f, &scope) &&
			!is_identical(f, &scope, field_in(f, a), field_in(f, b)))
			return false;
	}
	return true;
}

bool schema_identical(const struct schema *schema, const void *a, const void *b)
{
	return are_identical(schema, (struct scope){.mask = UINT32_MAX}, a, b);
}
