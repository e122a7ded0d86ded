// SPDX-License-Identifier: MIT
/*
 * The values that a journey has saved so far, and their substitution for {{NAME}}. Each function
 * escapes them as their context requires. Dates such as {{today}} are filled in, too.
 */
#ifndef QUORATE_PROBE_JOURNEY_VALUES_H
#define QUORATE_PROBE_JOURNEY_VALUES_H

#include "proto/monitor/journey.h"
#include "quorate/limits.h"
#include "quorate/list.h"

#define JOURNEY_FILLED_MAX_BYTES 262144 /* of a text with its values */

struct journey_value {
	char name[JOURNEY_NAME_MAX_BYTES + 1];
	char *text;
	bool bare; /* a JSON value other than a string: a number, true, an object */
};

/* Embedded in the state of a check, and zeroed before its use. */
struct journey_values {
	struct journey_value item[JOURNEY_VALUES_MAX];
	size_t n;
};

/* Saves TAKE, and takes ownership of it. It replaces an older value with this NAME. */
void journey_values_set(struct journey_values *values, const char *name, char *take, bool bare);
void journey_values_clear(struct journey_values *values);

/* All return a new text, which the caller frees, or NULL if it would be too long. */
char *journey_fill(const struct journey_values *values, const char *text);
/* A value at the beginning is a URL, or the beginning of one, and is not escaped. Other values
 * are, so that each is one path segment or one query value. */
char *journey_fill_url(const struct journey_values *values, const char *url);
/* The fields as application/x-www-form-urlencoded. */
char *journey_fill_form(const struct journey_values *values, const struct pairs *form);
/* TEXT is JSON. If a string consists only of {{NAME}}, a value that was a number in its JSON
 * response becomes a number again. {"secret": NAME} is replaced by its value in SECRETS. */
char *journey_fill_json(
	const struct journey_values *values, const char *text, const struct pairs *secrets);
/* TEXT is an expectation. A scalar may become a list of its accepted spellings. */
char *journey_fill_as(
	const struct journey_values *values, const char *text, enum journey_syntax syntax);

/* Whether each value of the journey M that TEXT uses has been saved by now. */
bool journey_values_suffice(
	const struct journey_values *values, const struct monitor *m, const char *text);

#endif
