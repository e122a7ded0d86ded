// SPDX-License-Identifier: MIT
/*
 * Templates in a subset of Mustache: {{name}}, {{#section}} … {{/section}}, {{^inverted}} …
 * {{/inverted}} and {{! comments}}, as the specification has them. There are no partials, no
 * lambdas, no other delimiters, and no way around the escaping of values. Pure: a template reads
 * nothing but the values that it is given.
 */
#ifndef QUORATE_TEMPLATE_MUSTACHE_H
#define QUORATE_TEMPLATE_MUSTACHE_H

#include "proto/base/buf.h"

#include <jansson.h>

#define MUSTACHE_MAX_BYTES 65536 /* of a template, and of its output */
#define MUSTACHE_DEPTH_MAX 16    /* of nested sections */

/* The position of an error in a template (line and character, from 1), and its description. */
struct mustache_fault {
	int line, column;
	char why[160];
};

struct mustache;
/* Parses TEXT. Returns NULL, with the first error in FAULT, if it is invalid. */
struct mustache *mustache_new(const char *text, struct mustache_fault *fault);
void mustache_free(struct mustache *t);

/* Calls FN with the name of each value and section in T, and with the enclosing sections,
 * outermost first. FN rejects a name by setting FAULT->why and returning false. This function
 * then returns false, with the position in FAULT. */
typedef bool (*mustache_name_fn)(void *arg, const char *name, const char *const *around, int depth,
	struct mustache_fault *fault);
bool mustache_each_name(
	const struct mustache *t, mustache_name_fn fn, void *arg, struct mustache_fault *fault);

/* Appends VALUE to OUT, escaped for the output format. Returns -1 when OUT is full. */
typedef int (*mustache_put_fn)(struct buf *out, const char *value);
/* Renders T with VALUES, a JSON object; the caller frees the result. NULL: it would have more than
 * MUSTACHE_MAX_BYTES, or take too long. */
char *mustache_render(const struct mustache *t, const json_t *values, mustache_put_fn put);

#endif
