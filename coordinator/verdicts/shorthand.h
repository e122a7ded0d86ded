// SPDX-License-Identifier: MIT
/* The JSON text of a result in half the bytes, since the newest one of each voter stays in memory. It is never stored or sent. */
#ifndef QUORATE_VERDICTS_SHORTHAND_H
#define QUORATE_VERDICTS_SHORTHAND_H

#include "proto/schema/wire.h"
#include "quorate/result.h"

#include <jansson.h>

/* Replaces *PLACE, which may be NULL, by the shorthand of JSON. That is a text without control characters, as result_text()
 * writes it. The id of its MONITOR is left out, so reading needs it again. The caller frees *PLACE. */
void shorthand_set(char **place, const struct id *monitor, const char *json);
/* A new reference; NULL: it was not valid JSON. */
json_t *shorthand_load(const char *shorthand, const struct id *monitor);

struct shorthand_result {
	struct result result;
	struct wire_memory memory; /* empty: `result` owns what it points to */
};
/* Reads what the check found: the verdict and the members after it. Those that are missing or not valid are unset in OUT. */
void shorthand_read(const char *shorthand, const struct id *monitor, struct shorthand_result *out);
void shorthand_result_clear(struct shorthand_result *r);

#endif
