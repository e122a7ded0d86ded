// SPDX-License-Identifier: MIT
/* Decodes fields that are a single JSON value. All functions return 0, or -1 after adding a
 * problem. */
#include "proto/base/clock.h"
#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/schema/schema_internal.h"
#include "quorate/duration.h"
#include "quorate/id.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXACT_MAX 9007199254740992.0 /* doubles represent all integers up to this one exactly */

json_t *schema_number_or_text(const char *text)
{
	char *end;

	errno = 0;
	long long number = strtoll(text, &end, 10);
	if (*text != '\0' && *end == '\0' && errno == 0)
		return json_integer(number);
	double real = strtod(text, &end);
	bool digit = isdigit((unsigned char)text[strspn(text, "+-")]) != 0;
	return digit && *end == '\0' && isfinite(real) ? json_real(real) : json_string(text);
}

static int decode_bool(const struct decoder *d, const struct schema_place *at, bool *out)
{
	if (!json_is_boolean(at->in)) {
		schema_refuse_type(d, at);
		return -1;
	}
	*out = json_is_true(at->in);
	return 0;
}

static int check_bounds(const struct decoder *d, const struct schema_place *at, double value)
{
	bool time = at->f->type == FIELD_DURATION;

	if (!field_bounded(at->f) || (value >= (double)at->f->min && value <= (double)at->f->max))
		return 0;
	if (value < (double)at->f->min)
		schema_refuse(d, at, time ? "is too short" : "is too small");
	else
		schema_refuse(d, at, time ? "is too long" : "is too large");
	return -1;
}

static int decode_int(const struct decoder *d, const struct schema_place *at, int64_t *out)
{
	double real = json_real_value(at->in); /* spreadsheets write 5.0 for 5 */
	bool whole = json_is_real(at->in) && fabs(real) < EXACT_MAX && real == floor(real);

	if (!json_is_integer(at->in) && (!whole || (d->flags & SCHEMA_WIRE) != 0)) {
		schema_refuse_type(d, at);
		return -1;
	}
	*out = whole ? (int64_t)real : json_integer_value(at->in);
	/* Compares integers, because doubles would not be exact. */
	if (field_bounded(at->f) && (*out < at->f->min || *out > at->f->max)) {
		schema_refuse(d, at, *out < at->f->min ? "is too small" : "is too large");
		return -1;
	}
	return 0;
}

static int decode_number(const struct decoder *d, const struct schema_place *at, double *out)
{
	if (!json_is_number(at->in)) {
		schema_refuse_type(d, at);
		return -1;
	}
	*out = json_number_value(at->in);
	return check_bounds(d, at, *out);
}

static int decode_duration(const struct decoder *d, const struct schema_place *at, int64_t *out)
{
	const char *text = json_string_value(at->in);
	char found[FOUND_SIZE];

	if (json_is_integer(at->in) ||
		(text != NULL && *text != '\0' && text[strspn(text, "0123456789")] == '\0')) {
		double n = text ? strtod(text, NULL) : (double)json_integer_value(at->in);
		bool is_ms = field_bounded(at->f) && n * 1000 > (double)at->f->max &&
			     n >= (double)at->f->min && n <= (double)at->f->max;

		schema_refuse(d, at, "needs a unit, for example %s%s",
			schema_show_bare(at->in, found), is_ms ? "ms" : "s");
		return -1;
	}
	if (text == NULL) {
		schema_refuse_type(d, at);
		return -1;
	}
	if (duration_parse(text, out) == -1) {
		schema_refuse(d, at,
			"is not a duration: a number with a unit (ms, s, m, h, d), or several, "
			"such as 1m30s");
		return -1;
	}
	return check_bounds(d, at, (double)*out);
}

static int decode_percent(const struct decoder *d, const struct schema_place *at, double *out)
{
	if (json_is_number(at->in))
		*out = json_number_value(at->in);
	else if (json_is_string(at->in))
		*out = percent_parse(json_string_value(at->in));
	else {
		schema_refuse_type(d, at);
		return -1;
	}
	if (*out < 0 || *out > 100) {
		schema_refuse(d, at, "is not a percentage");
		*out = -1;
		return -1;
	}
	return 0;
}

int schema_decode_text(const struct decoder *d, const struct schema_place *at, char **out)
{
	size_t n = json_string_length(at->in);

	if (!json_is_string(at->in)) {
		schema_refuse_type(d, at);
		return -1;
	}
	if (strlen(json_string_value(at->in)) != n) {
		schema_refuse(d, at, "contains a NUL character");
		return -1;
	}
	if (n > field_max(at->f) || (at->f->min > 0 && n < (size_t)at->f->min)) {
		if (n == 0)
			schema_refuse(d, at, "is empty");
		else
			schema_refuse(d, at, "is %zu bytes long", n);
		return -1;
	}
	*out = mem_strndup(json_string_value(at->in), n);
	return 0;
}

static int decode_enum(const struct decoder *d, const struct schema_place *at, int *out)
{
	const char *text = json_string_value(at->in), *near;
	char number[32];
	size_t n = 0;

	if (json_is_number(at->in)) { /* YAML reads a name like 1.1 as a number */
		snprintf(number, sizeof(number), "%g", json_number_value(at->in));
		text = number;
	}

	if (text == NULL) {
		schema_refuse_type(d, at);
		return -1;
	}
	for (; at->f->names[n] != NULL; n++)
		if (strcmp(at->f->names[n], text) == 0) {
			*out = (int)n;
			return 0;
		}
	near = nearest_name(text, at->f->names, n);
	if (near != NULL)
		schema_refuse(d, at, "is unknown, did you mean '%s'?", near);
	else
		schema_refuse(d, at, "is unknown");
	return -1;
}

static int decode_id(const struct decoder *d, const struct schema_place *at, struct id *out)
{
	if (!json_is_string(at->in)) {
		schema_refuse_type(d, at);
		return -1;
	}
	if (id_parse(json_string_value(at->in), out) == -1) {
		memset(out, 0, sizeof(*out));
		schema_refuse(d, at, "is not an id");
		return -1;
	}
	return 0;
}

static int decode_time(const struct decoder *d, const struct schema_place *at, int64_t *out)
{
	if (!json_is_string(at->in)) {
		schema_refuse_type(d, at);
		return -1;
	}
	if (time_parse(json_string_value(at->in), out) == -1) {
		*out = -1;
		schema_refuse(d, at, "is not a timestamp");
		return -1;
	}
	return 0;
}

int schema_decode_scalar(const struct decoder *d, const struct schema_place *at, void *out)
{
	switch (at->f->type) {
	case FIELD_BOOL:
		return decode_bool(d, at, out);
	case FIELD_INT:
		return decode_int(d, at, out);
	case FIELD_NUMBER:
		return decode_number(d, at, out);
	case FIELD_DURATION:
		return decode_duration(d, at, out);
	case FIELD_PERCENT:
		return decode_percent(d, at, out);
	case FIELD_ENUM:
		return decode_enum(d, at, out);
	case FIELD_ID:
		return decode_id(d, at, out);
	case FIELD_TIME:
		return decode_time(d, at, out);
	default:
		return schema_decode_text(d, at, out);
	}
}
