// SPDX-License-Identifier: MIT
/* Walks through the members of an object of the input, so that none is forgotten. */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

bool import_is_empty(const json_t *value)
{
	return !value || json_is_null(value) ||
	       (json_is_string(value) && !*json_string_value(value)) ||
	       (json_is_array(value) && json_array_size(value) == 0) ||
	       (json_is_object(value) && json_object_size(value) == 0);
}

double import_number(const json_t *value)
{
	const char *text = json_string_value(value);
	char *end;

	if (json_is_number(value))
		return json_number_value(value);
	if (!text || !*text || text[strspn(text, "+-.0123456789")])
		return NAN;
	double number = strtod(text, &end);
	return *end || !isfinite(number) ? NAN : number;
}

int import_flag(const json_t *value)
{
	static const char *const words[] = {"false", "true", "no", "yes", "off", "on", "0", "1"};

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (strcasecmp(value_text(value, "", ""), words[i]) == 0)
			return (int)(i % 2);
	return -1;
}

void import_unquote(json_t *object, const char *name)
{
	double number = import_number(json_object_get(object, name));

	if (fabs(number) < 1e15)
		json_object_set_new(object, name,
			number == floor(number) ? json_integer(llround(number))
						: json_real(number));
}

json_t *import_duration(const json_t *value, double unit_ms)
{
	double ms = import_number(value) * unit_ms;
	char text[DURATION_TEXT_SIZE];

	if (!(ms >= 0.5) || ms > 1e15)
		return NULL;
	return json_string(duration_format((int64_t)llround(ms), text));
}

static bool is_texts(const json_t *value)
{
	const json_t *one;
	size_t i;

	json_array_foreach (value, i, one)
		if (!json_is_string(one))
			return false;
	return json_is_array(value);
}

/* Returns a new reference, or NULL if VALUE does not have the type of AS. */
static json_t *converted(const json_t *value, enum import_as as)
{
	json_t *same = (json_t *)(uintptr_t)value;

	switch (as) {
	case AS_TEXT: /* YAML reads a name such as 2024 as a number */
		return json_is_string(value)   ? json_incref(same)
		       : json_is_number(value) ? json_string(value_text(value, "", ""))
					       : NULL;
	case AS_LIST:
		return json_is_string(value) || json_is_number(value)
			       ? json_pack("[s]", value_text(value, "", ""))
			       : NULL;
	case AS_TEXTS:
		return is_texts(value) ? json_incref(same) : NULL;
	case AS_FLAG:
		return import_flag(value) != -1 ? json_boolean(import_flag(value)) : NULL;
	case AS_NUMBER:
		if (!(fabs(import_number(value)) <= 1e15))
			return NULL;
		return json_integer(llround(import_number(value)));
	case AS_MS:
		return import_duration(value, 1);
	case AS_SECONDS:
		return import_duration(value, 1000);
	case AS_MINUTES:
		return import_duration(value, 60000);
	}
	return NULL;
}

static const char *accepted(enum import_as as)
{
	return as == AS_TEXT || as == AS_LIST ? "a text"
	       : as == AS_TEXTS               ? "a list of strings"
	       : as == AS_FLAG                ? "true or false"
	       : as == AS_NUMBER              ? "a number"
					      : "a number above 0";
}

void import_ignored(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_report_field(
		im, IMPORT_MAPPED, field, NULL, "has no equivalent, and affects no check or alert");
}

void import_handled_elsewhere(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_report_field(im, IMPORT_MAPPED, field, NULL, "read together with another field");
}

static bool is_zero(const json_t *value)
{
	return import_number(value) == 0;
}

/* Cuts a text that is longer than the option may be. Returns what VALUE becomes, a new
 * reference. */
static json_t *cut(json_t *value, size_t max_bytes, bool *shorter)
{
	const char *text = json_string_value(value);

	*shorter = max_bytes > 0 && text && strlen(text) > max_bytes;
	if (!*shorter)
		return value;
	while (((unsigned char)text[max_bytes] & 0xc0) == 0x80) /* inside a UTF-8 sequence */
		max_bytes--;
	json_t *out = json_stringn(text, max_bytes);
	json_decref(value);
	return out;
}

static void map_field(
	struct import *im, const char *field, const json_t *value, const struct import_field *row)
{
	json_t *to = converted(value, row->as);
	bool shorter;

	if (!to) {
		bool unset = row->as >= AS_MS && is_zero(value);
		import_report_field(im, unset ? IMPORT_MAPPED : IMPORT_IMPOSSIBLE, field, row->to,
			unset ? "0: not set" : "invalid value; expected: %s", accepted(row->as));
		return;
	}
	to = cut(to, row->max_bytes, &shorter);
	if (!shorter) {
		import_map(im, field, row->to, to);
		return;
	}
	import_set(im, row->to, to);
	import_report_field(im, IMPORT_APPROXIMATED, field, row->to, "truncated after %zu bytes",
		row->max_bytes);
}

static void convert_field(
	struct import *im, const char *field, const json_t *value, const struct import_field *row)
{
	if (row->convert)
		row->convert(im, field, value);
	else if (row->inner)
		import_inner(im, field, value, row->inner);
	else if (row->note)
		import_report_field(im, row->fate, field, NULL, "%s", row->note);
	else if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (row->to)
		map_field(im, field, value, row);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "%s", row->why);
}

void import_fields(struct import *im, const json_t *object, const char *prefix,
	const struct import_field *table)
{
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)object, name, value) {
		const struct import_field *row = table;
		char *field = mem_printf("%s%s", prefix, name);
		size_t before = im->n_lines;
		while (row->name && strcmp(row->name, name) != 0)
			row++;
		if (row->name)
			convert_field(im, field, value, row);
		else
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"unknown field; its value was not used");
		if (im->n_lines == before && !im->refused) /* each field has its line */
			import_report_field(
				im, IMPORT_IMPOSSIBLE, field, NULL, "a value of the wrong type");
		free(field);
	}
}

void import_inner(
	struct import *im, const char *field, const json_t *value, const struct import_field *table)
{
	char *prefix = mem_printf("%s.", field);

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else
		import_fields(im, value, prefix, table);
	free(prefix);
}
