// SPDX-License-Identifier: MIT
/* The requests of a journey. Their JSON bodies contain placeholders, and refer to credentials by
 * name. */
#ifndef QUORATE_PROTO_JOURNEY_H
#define QUORATE_PROTO_JOURNEY_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"

#include <jansson.h>

extern const struct schema journey_step_schema;

/* The name in {"secret": NAME}, borrowed; NULL: VALUE is something else. */
const char *journey_secret_of(const json_t *value);
/* Returns the method of STEP (enum http_method), or the default if the monitor omits it. */
int journey_method(const struct journey_step *step);

/* How a value must be escaped in a string. A SCALAR is encoded as JSON. */
enum journey_syntax { SYNTAX_TEXT, SYNTAX_REGEX, SYNTAX_POINTER, SYNTAX_SCALAR };
/* FIELD names the string in messages. The function may replace *TEXT if it owns the step. */
typedef void (*journey_text_fn)(
	void *arg, const char *field, char **text, enum journey_syntax syntax);
/* Calls FN for each string of the expectations of STEP and of its `save`, and for the names in its
 * form. */
void journey_each_text(const struct journey_step *step, journey_text_fn fn, void *arg);
/* The index of the first step of M that saves NAME, or the number of its steps if none does. */
size_t journey_saver(const struct monitor *m, const char *name);
/* Whether {{NAME}} is a date. */
bool journey_is_date(const char *name);
/* Rejects saved values in places where they cannot be known. Only for user input. */
void journey_check_slots(const struct monitor *m, const char *path, struct problems *problems);
/* Warns of each {{NAME}} that stays plain text, in a monitor of any type. */
void journey_warn_of_slots(const struct monitor *m, const char *path, struct problems *warnings);

#endif
