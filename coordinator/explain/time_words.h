// SPDX-License-Identifier: MIT
/* Dates and durations in words. Each function returns OUT. */
#ifndef QUORATE_TIME_WORDS_H
#define QUORATE_TIME_WORDS_H

#include "coordinator/explain/language.h"

#include <stdint.h>

#define TIME_WORDS_SIZE 96

/* "3 January". YEAR is omitted if it is 0. */
char *time_words_day(char out[TIME_WORDS_SIZE], enum notification_language language, int year,
	int month, int day);
/* "2 minutes", or "2 min" if ABBREVIATED. It is rounded down, so that it never overstates the
 * remaining time. */
char *time_words_span(char out[TIME_WORDS_SIZE], enum notification_language language, int64_t ms,
	bool abbreviated);

#endif
