// SPDX-License-Identifier: MIT
/* The JSON text of a result in half the bytes, since the newest one of each voter stays in memory. It is never stored or sent. */
#ifndef QUORATE_VERDICTS_SHORTHAND_H
#define QUORATE_VERDICTS_SHORTHAND_H

#include <jansson.h>

/* Replaces *PLACE, which may be NULL, by the shorthand of JSON. That is a text without control characters, as result_text()
 * writes it. The caller frees *PLACE. */
void shorthand_set(char **place, const char *json);
/* A new reference; NULL: it was not valid JSON. */
json_t *shorthand_load(const char *shorthand);

#endif
