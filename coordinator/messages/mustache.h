// SPDX-License-Identifier: MIT
/*
 * Templates in a subset of Mustache: {{name}}, {{#section}} … {{/section}}, {{^inverted}} … {{/inverted}} and {{! comments}}, as
 * the specification has them. There are no partials, no lambdas, no other delimiters, and no way around the escaping of values.
 * Pure: a template reads nothing but the values that it is given.
 */
#ifndef QUORATE_TEMPLATE_MUSTACHE_H
#define QUORATE_TEMPLATE_MUSTACHE_H

#include "proto/base/buf.h"

#include <jansson.h>
#include <stdbool.h>

#define MUSTACHE_MAX_BYTES 65536 /* of a template, and of what becomes of it */
#define MUSTACHE_DEPTH_MAX 16    /* sections inside of each other */

/* Where a template is wrong, counted in lines and characters from 1, and why. */
struct mustache_fault {
	int line, column;
	char why[160];
};

struct mustache;
/* Reads TEXT. NULL: FAULT has its first mistake. */
struct mustache *mustache_new(const char *text, struct mustache_fault *fault);
void mustache_free(struct mustache *t);

/* Calls FN with each name in T that a value or a section has, and with the sections around it, the outermost first. FN returns
 * false for a mistake, after it has set FAULT->why. Returns false then, with the place in FAULT. */
typedef bool (*mustache_name_fn)(void *arg, const char *name, const char *const *around, int depth,
	struct mustache_fault *fault);
bool mustache_each_name(
	const struct mustache *t, mustache_name_fn fn, void *arg, struct mustache_fault *fault);

/* Adds VALUE to OUT so that it stays a text there. Returns -1 when OUT is full. */
typedef int (*mustache_put_fn)(struct buf *out, const char *value);
/* The text that T makes of VALUES, a JSON object; the caller frees it. NULL: it would have more than MUSTACHE_MAX_BYTES, or take
 * too long. */
char *mustache_render(const struct mustache *t, const json_t *values, mustache_put_fn put);

#endif
