// SPDX-License-Identifier: MIT
/*
 * Date placeholders in a user's text, for example in the URL of a report:
 * "…?from={{month_start}}&to={{today}}". All of them are UTC dates. Pure.
 */
#ifndef QUORATE_BASE_DATE_TEXT_H
#define QUORATE_BASE_DATE_TEXT_H

#include <stdint.h>

/* The names that are valid between {{ and }}, for messages. */
#define DATE_TEXT_NAMES "today, yesterday, tomorrow, month, month_start, next_month_start, now"

/* Whether TEXT has a date to be filled in. */
bool date_text_has(const char *text);
/* What is wrong with the dates in TEXT, as the end of a sentence about it; NULL: nothing. */
const char *date_text_problem(const char *text);
/* Returns TEXT with its placeholders filled in for WALL_MS; the caller frees it. Unknown
 * placeholders stay as they are. */
char *date_text_fill(const char *text, int64_t wall_ms);

#endif
