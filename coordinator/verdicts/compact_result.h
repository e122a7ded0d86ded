// SPDX-License-Identifier: MIT
/*
 * Compresses the JSON text of a result to about half its size, because the newest result of each
 * voter stays in memory. The compact form is never stored or sent.
 */
#ifndef QUORATE_VERDICTS_COMPACT_RESULT_H
#define QUORATE_VERDICTS_COMPACT_RESULT_H

#include "proto/schema/wire.h"
#include "quorate/result.h"

#include <jansson.h>

/*
 * Replaces *COMPACT, which may be NULL, with the compact form of JSON. JSON must have no control
 * characters, as is true of result_text(). The id of MONITOR is omitted, so the readers below need
 * it again. The caller frees *COMPACT.
 */
void compact_result_set(char **compact, const struct id *monitor, const char *json);
/* Parses COMPACT, and returns a new reference, or NULL if it is not valid JSON. */
json_t *compact_result_load(const char *compact, const struct id *monitor);
/*
 * Returns the JSON text of the fields with the N NAMES, in that order and without braces, or NULL
 * if there are none. The caller frees it.
 */
char *compact_result_pick(
	const char *compact, const struct id *monitor, const char *const *names, size_t n);

struct expanded_result {
	struct result result;
	struct wire_memory memory; /* empty: `result` owns what it points to */
};
/*
 * Decodes the findings of the check: the verdict and the fields after it. Missing or invalid fields
 * are unset in OUT.
 */
void compact_result_read(
	const char *compact, const struct id *monitor, struct expanded_result *out);
void expanded_result_clear(struct expanded_result *r);

#endif
