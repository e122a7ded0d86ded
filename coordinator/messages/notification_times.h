// SPDX-License-Identifier: MIT
/* Instants in the language and the time zone of a notification. */
#ifndef QUORATE_NOTIFICATION_TIMES_H
#define QUORATE_NOTIFICATION_TIMES_H

#include "coordinator/calendar/recurrence.h"
#include "coordinator/explain/time_words.h"
#include "coordinator/messages/notification.h"

struct wall_time notification_times_local(const struct notification *n, int64_t wall_ms);
/* "3 January", with the year if it is far from the time of N. */
char *notification_times_date(
	char out[TIME_WORDS_SIZE], const struct notification *n, int64_t wall_ms);
/* "10:02", with the date if it is long ago, and with the name of the time zone if ZONE is true. */
char *notification_times_clock(
	char out[TIME_WORDS_SIZE], const struct notification *n, int64_t wall_ms, bool zone);

#endif
