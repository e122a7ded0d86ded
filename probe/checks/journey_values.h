// SPDX-License-Identifier: MIT
/*
 * The values that a journey has saved so far, and texts in which they stand for {{NAME}}. Each function escapes them
 * as their place needs it. Dates such as {{today}} are filled in, too.
 */
#ifndef QUORATE_PROBE_JOURNEY_VALUES_H
#define QUORATE_PROBE_JOURNEY_VALUES_H

#include "proto/monitor/journey.h"
#include "quorate/limits.h"
#include "quorate/list.h"

#include <stdbool.h>

#define JOURNEY_FILLED_MAX_BYTES 262144 /* of a text with its values */

struct journey_value {
	char name[JOURNEY_NAME_MAX_BYTES + 1];
	char *text;
	bool bare; /* JSON that is no text: a number, true, an object */
};

/* Embedded in the state of a check, and zeroed before its use. */
struct journey_values {
	struct journey_value item[JOURNEY_VALUES_MAX];
	size_t n;
};

/* Saves TAKE, which is taken, in place of an older value with this NAME. */
void journey_values_set(struct journey_values *values, const char *name, char *take, bool bare);
void journey_values_clear(struct journey_values *values);

/* All return a new text, which the caller frees, or NULL if it would be too long. */
char *journey_fill(const struct journey_values *values, const char *text);
/* A value at the beginning is an address, or the beginning of one, and stays as it is; others are escaped, so that
 * each is one part of a path or one value of a query. */
char *journey_fill_url(const struct journey_values *values, const char *url);
/* The fields as application/x-www-form-urlencoded. */
char *journey_fill_form(const struct journey_values *values, const struct pairs *form);
/* TEXT is JSON. Where a text is nothing but {{NAME}}, a value that was a number in its JSON answer is one again.
 * {"secret": NAME} becomes the value that it has in SECRETS. */
char *journey_fill_json(
	const struct journey_values *values, const char *text, const struct pairs *secrets);
/* TEXT is an expectation. A scalar may become a list of its accepted spellings. */
char *journey_fill_as(
	const struct journey_values *values, const char *text, enum journey_syntax syntax);

/* Whether each value of the journey M that TEXT uses has been saved by now. */
bool journey_values_suffice(
	const struct journey_values *values, const struct monitor *m, const char *text);

#endif
