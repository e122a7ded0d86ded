// SPDX-License-Identifier: MIT
/* What the table of fields itself says: names, bounds as text, values that mean "not set", and what
 * has to be freed. Also the list of problems. */
#include "proto/schema/schema.h"
#include "proto/base/i18n.h"
#include "proto/base/lists.h"
#include "proto/base/login.h"
#include "proto/base/mem.h"
#include "proto/schema/schema_internal.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"
#include "quorate/id.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <pthread.h>
#include <string.h>

void problems_add(struct problems *p, const char *path, const char *format, ...)
{
	struct problem *kept = &p->item[p->n];
	va_list args;

	p->total++;
	if (p->n == PROBLEMS_MAX)
		return;
	p->n++;
	kept->kind = PROBLEM_OTHER;
	char *shown = login_hide(path); /* an unknown key may contain anything, even a login */
	snprintf(kept->path, sizeof(kept->path), "%s", shown);
	utf8_trim(kept->path);
	free(shown);
	va_start(args, format);
	tr_vformat(kept->message, sizeof(kept->message), format, args);
	va_end(args);
}

void problems_set_kind(struct problems *p, size_t n_before, enum problem_kind kind)
{
	for (size_t i = n_before; i < p->n; i++)
		p->item[i].kind = kind;
}

void problems_add_at(
	struct problems *p, const char *path, const char *name, const char *format, ...)
{
	char at[sizeof(p->item[0].path)], text[sizeof(p->item[0].message)];
	bool dot = *path != '\0' && *name != '\0';
	va_list args;

	if (snprintf(at, sizeof(at), "%s%s%s", path, dot ? "." : "", name) >= (int)sizeof(at))
		utf8_trim(at);
	va_start(args, format);
	tr_vformat(text, sizeof(text), format, args);
	va_end(args);
	problems_add(p, at, "%s", text);
}

bool field_exists(const struct field *f, const struct scope *scope)
{
	return f->variants == 0 || (f->variants & scope->mask) != 0;
}

const struct field *field_find(const struct schema *schema, const char *name)
{
	for (size_t i = 0; i < schema->n_fields; i++)
		if (strcmp(schema->fields[i].name, name) == 0)
			return &schema->fields[i];
	return NULL;
}

size_t field_max(const struct field *f)
{
	if (f->max > 0)
		return (size_t)f->max;
	return f->type == FIELD_STRING || f->type == FIELD_CREDENTIAL ? STRING_MAX_BYTES
								      : ITEMS_MAX;
}

bool field_is_secret(const struct field *f)
{
	return (f->flags & FIELD_SECRET) != 0 || f->type == FIELD_CREDENTIAL ||
	       f->type == FIELD_CREDENTIALS;
}

bool field_bounded(const struct field *f)
{
	return f->min != 0 || f->max != 0;
}

double percent_parse(const char *text)
{
	size_t n = strspn(text, "0123456789.");
	char *end;
	double value;

	if (n == 0 || n > 24 || text[0] == '.')
		return -1;
	value = strtod(text, &end);
	if (end != text + n || value > 100)
		return -1;
	end += strspn(end, " ");
	return *end == '\0' || strcmp(end, "%") == 0 ? value : -1;
}

/* Nearly all defaults are booleans, whole numbers or strings without escapes, and the parser is
 * slow to start. NULL: TEXT needs the parser. */
static json_t *plain_fallback(const char *text)
{
	size_t n = strlen(text);

	if (strcmp(text, "true") == 0 || strcmp(text, "false") == 0)
		return json_boolean(*text == 't');
	if (n >= 2 && *text == '"' && text[n - 1] == '"' && strcspn(text + 1, "\"\\") == n - 2)
		return json_stringn(text + 1, n - 2);
	if (n >= 1 && n <= 18 && strspn(text, "0123456789") == n)
		return json_integer(strtoll(text, NULL, 10));
	return NULL;
}

json_t *field_fallback(const struct field *f)
{
	json_t *value;

	if (f->fallback == NULL)
		return NULL;
	value = plain_fallback(f->fallback);
	if (value == NULL)
		value = json_loads(f->fallback, JSON_DECODE_ANY, NULL);
	ensure(value != NULL); /* otherwise the table has a mistake */
	return value;
}

void join_names(const char *const *names, size_t n, char *out, size_t size)
{
	size_t used = 0;

	out[0] = '\0';
	for (size_t i = 0; i < n && used < size; i++)
		used += (size_t)snprintf(out + used, size - used, "%s%s",
			i == 0 ? "" : (i + 1 == n ? tr(" or ") : ", "), names[i]);
	utf8_trim(out);
}

static void join_fields(const struct schema *schema, char *out, size_t size)
{
	size_t n = (size_t)snprintf(out, size, "%s", tr("an object with "));

	for (size_t i = 0; i < schema->n_fields && n < size; i++)
		n += (size_t)snprintf(
			out + n, size - n, "%s%s", i == 0 ? "" : ", ", schema->fields[i].name);
}

static void accepts_number(const struct field *f, char *out, size_t size)
{
	char low[DURATION_TEXT_SIZE], high[DURATION_TEXT_SIZE];

	if (f->type == FIELD_DURATION && field_bounded(f))
		tr_format(out, size, "a duration from %s to %s", duration_format(f->min, low),
			duration_format(f->max, high));
	else if (f->type == FIELD_DURATION)
		tr_format(out, size, "a duration, for example 60s");
	else if (field_bounded(f))
		tr_format(out, size,
			f->type == FIELD_INT ? "an integer from %" PRId64 " to %" PRId64
					     : "a number from %" PRId64 " to %" PRId64,
			f->min, f->max);
	else
		tr_format(out, size, f->type == FIELD_INT ? "an integer" : "a number");
}

/* Forms count characters, so their wording also shows how many Japanese ones fit. */
static void accepts_text(const struct field *f, char *out, size_t size)
{
	char wide[24];

	snprintf(wide, sizeof(wide), "%zu", field_max(f) / strlen("あ"));
	if (f->min > 0)
		tr_format(out, size, "a string of %" PRId64 " to %zu bytes%.0s", f->min,
			field_max(f), wide);
	else
		tr_format(out, size, "a string of at most %zu bytes%.0s", field_max(f), wide);
}

void field_accepts(const struct field *f, char out[ACCEPTS_SIZE])
{
	const size_t size = ACCEPTS_SIZE;
	size_t n;
	static const char *const fixed[] = {
		[FIELD_BOOL] = "true or false",
		[FIELD_PERCENT] = "a percentage from 0% to 100%",
		[FIELD_ID] = "a UUID, for example 0193e9b4-5f3c-7a52-8d61-2f6f0f6d1c11",
		[FIELD_TIME] = "a time like 2026-11-21T18:30:49Z",
	};

	if (f->accepts != NULL) {
		tr_format(out, size, "%s", tr(f->accepts));
		return;
	}
	switch (f->type) {
	case FIELD_INT:
	case FIELD_NUMBER:
	case FIELD_DURATION:
		accepts_number(f, out, size);
		return;
	case FIELD_STRING:
		accepts_text(f, out, size);
		return;
	case FIELD_ENUM:
		for (n = 0; f->names[n] != NULL; n++)
			;
		join_names(f->names, n, out, size);
		return;
	case FIELD_STRINGS:
		tr_format(out, size, "a list of at most %zu strings", field_max(f));
		return;
	case FIELD_PAIRS:
		tr_format(out, size, "an object of at most %zu strings", field_max(f));
		return;
	case FIELD_CREDENTIAL:
		accepts_text(f, out, size);
		tr_format(out + strlen(out), size - strlen(out), ", or {secret: NAME}");
		return;
	case FIELD_CREDENTIALS:
		tr_format(out, size, "an object of at most %zu strings, each may be {secret: NAME}",
			field_max(f));
		return;
	case FIELD_OBJECT:
		join_fields(f->sub, out, size);
		return;
	case FIELD_LIST:
		tr_format(out, size, "a list of at most %zu objects", field_max(f));
		return;
	case FIELD_BOOL:
	case FIELD_PERCENT:
	case FIELD_ID:
	case FIELD_TIME:
		tr_format(out, size, "%s", tr(fixed[f->type]));
		return;
	case FIELD_CUSTOM:
		tr_format(out, size, "see the manual");
		return;
	}
}

static void unset_fields(const struct schema *schema, void *object)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];

		if (f->behind && f->type == FIELD_OBJECT)
			*(void **)((char *)object + f->behind) = mem_alloc(f->sub->size_bytes);
		field_unset(f, field_at(f, object));
	}
}

void field_unset(const struct field *f, void *value)
{
	switch (f->type) {
	case FIELD_BOOL:
		*(bool *)value = false;
		return;
	case FIELD_INT:
	case FIELD_DURATION:
	case FIELD_TIME:
		*(int64_t *)value = -1;
		return;
	case FIELD_NUMBER:
	case FIELD_PERCENT:
		*(double *)value = -1;
		return;
	case FIELD_STRING:
		*(char **)value = NULL;
		return;
	case FIELD_ENUM:
		*(int *)value = -1;
		return;
	case FIELD_ID:
		memset(value, 0, sizeof(struct id));
		return;
	case FIELD_STRINGS:
		memset(value, 0, sizeof(struct strings));
		return;
	case FIELD_PAIRS:
	case FIELD_CREDENTIALS:
		memset(value, 0, sizeof(struct pairs));
		return;
	case FIELD_CREDENTIAL:
		memset(value, 0, sizeof(struct credential));
		return;
	case FIELD_LIST:
		memset(value, 0, sizeof(struct list));
		return;
	case FIELD_OBJECT:
		unset_fields(f->sub, value);
		return;
	case FIELD_CUSTOM:
		f->custom->unset(value);
		return;
	}
}

static void clear_fields(const struct schema *schema, void *object)
{
	const struct schema_form *form = form_at(schema, object);

	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		void *apart = f->behind ? *(void **)((char *)object + f->behind) : NULL;

		if (!f->behind) {
			field_clear(f, field_at(f, object));
		} else if (f->type == FIELD_OBJECT && apart != NULL) {
			clear_fields(f->sub, apart);
			free(apart);
		}
	}
	if (form == NULL || form->schema == NULL)
		return;
	clear_fields(form->schema, form->object);
	free(form->object);
}

static void clear_list(const struct schema *sub, struct list *list)
{
	for (size_t i = 0; i < list->n; i++)
		clear_fields(sub, (char *)list->item + i * sub->size_bytes);
	free(list->item);
}

/* Frees a value. Afterwards it must be set to "not set", or its memory to zero. */
void field_clear(const struct field *f, void *value)
{
	switch (f->type) {
	case FIELD_STRING:
		if (field_is_secret(f))
			mem_free_secret(*(char **)value);
		else
			free(*(char **)value);
		return;
	case FIELD_STRINGS:
		strings_clear(value);
		return;
	case FIELD_PAIRS:
	case FIELD_CREDENTIALS:
		pairs_clear(value);
		return;
	case FIELD_CREDENTIAL:
		mem_free_secret(((struct credential *)value)->value);
		free(((struct credential *)value)->secret);
		return;
	case FIELD_LIST:
		clear_list(f->sub, value);
		return;
	case FIELD_OBJECT:
		clear_fields(f->sub, value);
		return;
	case FIELD_CUSTOM:
		if (f->custom->clear != NULL)
			f->custom->clear(value);
		return;
	default:
		return;
	}
}

static bool owns_memory(const struct field *f)
{
	switch (f->type) {
	case FIELD_STRING:
	case FIELD_STRINGS:
	case FIELD_PAIRS:
	case FIELD_CREDENTIALS:
	case FIELD_CREDENTIAL:
	case FIELD_LIST:
		return true;
	case FIELD_CUSTOM:
		return f->custom->clear != NULL;
	default:
		return false;
	}
}

static void find_owned(const struct schema *schema, size_t offset, struct schema_owned *out)
{
	ensure(schema->form == NULL);
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		ensure(!f->behind);
		if (f->type == FIELD_OBJECT)
			find_owned(f->sub, offset + f->offset, out);
		if (!owns_memory(f))
			continue;
		ensure(out->n < SCHEMA_OWNED_MAX && out->n_texts < SCHEMA_OWNED_MAX);
		if (f->type == FIELD_STRING && !field_is_secret(f)) {
			out->text[out->n_texts++] = (uint32_t)(offset + f->offset);
			continue;
		}
		out->item[out->n].field = f;
		out->item[out->n++].offset = offset + f->offset;
	}
}

static const struct schema_owned *owned_of(const struct schema *schema)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	struct schema_owned *owned = schema->owned;
	if (__atomic_load_n(&owned->known, __ATOMIC_ACQUIRE))
		return owned;
	pthread_mutex_lock(&lock);
	if (!owned->known) {
		find_owned(schema, 0, owned);
		__atomic_store_n(&owned->known, true, __ATOMIC_RELEASE);
	}
	pthread_mutex_unlock(&lock);
	return owned;
}

static char *text_at(const void *object, size_t offset)
{
	return *(char *const *)((const char *)object + offset);
}

static void free_two(char *a, char *b)
{
	if (a == NULL && b == NULL)
		return;
	free(a);
	free(b);
}

static void clear_owned(const struct schema *schema, void *object)
{
	const struct schema_owned *owned = owned_of(schema);
	size_t n = owned->n_texts;
	/* Most texts are NULL. Looking at two of them at once takes two thirds of the instructions. */
	for (size_t i = 0; i + 1 < n; i += 2)
		free_two(text_at(object, owned->text[i]), text_at(object, owned->text[i + 1]));
	if (n % 2 == 1)
		free(text_at(object, owned->text[n - 1]));
	for (size_t i = 0; i < owned->n; i++) {
		void *value = (char *)object + owned->item[i].offset;
		/* Except for custom ones, all these values begin with a pointer. */
		if (*(void **)value != NULL || owned->item[i].field->type == FIELD_CUSTOM)
			field_clear(owned->item[i].field, value);
	}
}

void schema_release(const struct schema *schema, void *object)
{
	if (schema->owned != NULL)
		clear_owned(schema, object);
	else
		clear_fields(schema, object);
}

void schema_clear(const struct schema *schema, void *object)
{
	schema_release(schema, object);
	memset(object, 0, schema->size_bytes);
}
