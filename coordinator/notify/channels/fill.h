// SPDX-License-Identifier: MIT
/*
 * Templates that operators write for their receivers, in which {{name}} is a placeholder for a
 * value of the message. Values are escaped for their context, so they cannot break out of the
 * surrounding syntax.
 */
#ifndef QUORATE_NOTIFY_FILL_H
#define QUORATE_NOTIFY_FILL_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stddef.h>

/* The valid placeholder names, besides "label.NAME"; NULL-terminated. */
extern const char *const fill_names[];
/* Those that only a pager has; NULL-terminated. */
extern const char *const fill_page_names[];

/* The placeholder values of one message. */
struct facts;
/* ID is that of MESSAGE. Both are borrowed. */
struct facts *facts_new(const char *id, json_t *message);
struct notification;
/* The same for a pager. PAGE has a string for each of fill_page_names. All are borrowed. */
struct facts *facts_new_for_page(
	const char *id, const struct notification *notification, const json_t *page);
void facts_free(struct facts *facts);

enum fill_place {
	FILL_TEXT,   /* plain text: nothing is escaped */
	FILL_HEADER, /* a header of HTTP: line breaks and other control characters become blanks */
	FILL_FORM,   /* application/x-www-form-urlencoded */
	FILL_MARKUP  /* XML and HTML */
};
/*
 * Expands the placeholders of TEMPLATE; the caller frees the result. The values inserted from FACTS
 * are limited to FILL_MAX_BYTES in total, and the excess is omitted.
 */
#define FILL_MAX_BYTES (1u << 20)
char *fill_text(const char *template, struct facts *facts, enum fill_place place);
/*
 * Copies the JSON value TEMPLATE and expands the placeholders in its strings; returns a new
 * reference. A string that is exactly "{{message}}" becomes the whole message, as an object.
 */
json_t *fill_json(const json_t *template, struct facts *facts);

#define FILL_WHY_SIZE 200
/* Validates TEMPLATE. -1 and WHY: it has an unknown placeholder. */
MUST_CHECK int fill_check(const char *template, bool is_pager, char why[FILL_WHY_SIZE]);
/* Whether TEMPLATE has the placeholder NAME. */
bool fill_uses(const char *template, const char *name);

#endif
