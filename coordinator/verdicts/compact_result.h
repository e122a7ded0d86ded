// SPDX-License-Identifier: MIT
/* The JSON text of a result in half the bytes, since the newest one of each voter stays in memory. It is never stored or sent. */
#ifndef QUORATE_VERDICTS_COMPACT_RESULT_H
#define QUORATE_VERDICTS_COMPACT_RESULT_H

#include "proto/schema/wire.h"
#include "quorate/result.h"

#include <jansson.h>

/* Replaces *PLACE, which may be NULL, by the compact form of JSON. That is a text without control characters, as result_text()
 * writes it. The id of its MONITOR is left out, so reading needs it again. The caller frees *PLACE. */
void compact_result_set(char **place, const struct id *monitor, const char *json);
/* A new reference; NULL: it was not valid JSON. */
json_t *compact_result_load(const char *compact, const struct id *monitor);
/* The JSON text of the members with the N NAMES, in that order and without braces; NULL: there are none. The caller frees it. */
char *compact_result_pick(
	const char *compact, const struct id *monitor, const char *const *names, size_t n);

struct expanded_result {
	struct result result;
	struct wire_memory memory; /* empty: `result` owns what it points to */
};
/* Reads what the check found: the verdict and the members after it. Those that are missing or not valid are unset in OUT. */
void compact_result_read(
	const char *compact, const struct id *monitor, struct expanded_result *out);
void expanded_result_clear(struct expanded_result *r);

#endif
