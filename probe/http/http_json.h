// SPDX-License-Identifier: MIT
/*
 * Finds values in a JSON text (RFC 8259) by their pointers (RFC 6901). No tree is built, so a body
 * needs a single pass and no memory. The whole text is checked, also after the value. If several
 * members have the same name, the last one counts.
 */
#ifndef QUORATE_PROBE_HTTP_JSON_H
#define QUORATE_PROBE_HTTP_JSON_H

#include "quorate/limits.h"

#include <jansson.h>
#include <stddef.h>

#define HTTP_JSON_POINTERS_MAX  (RULES_MAX + 1) /* and expect.value */
#define HTTP_JSON_DEPTH_MAX     512
#define HTTP_JSON_TOO_DEEP_TEXT "the JSON body is nested deeper than the limit of 512 levels"

enum http_json { HTTP_JSON_FOUND, HTTP_JSON_ABSENT, HTTP_JSON_INVALID, HTTP_JSON_TOO_DEEP };

struct http_json_value {
	const char *text; /* points into the body; NULL: there is none */
	size_t size_bytes;
};

/* Skips a byte order mark. *VALUE is set only with HTTP_JSON_FOUND. */
enum http_json http_json_find(
	const char *text, size_t size_bytes, const char *pointer, struct http_json_value *value);
/* Like http_json_find(), for N pointers in one pass. Returns HTTP_JSON_FOUND for any valid text,
 * and then VALUES has a text for each pointer that exists. */
enum http_json http_json_find_all(const char *text, size_t size_bytes, const char *const *pointers,
	size_t n, struct http_json_value *values);
/* Returns a scalar as a new reference. NULL: it is an object or list, or a number that jansson
 * cannot represent (a signed integer of more than 64 bits). */
json_t *http_json_scalar(const struct http_json_value *value);

#endif
