// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_times.h"

#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define YEAR_BEYOND_MS (180 * DAY_MS) /* a nearer date is clear without its year */
#define DATE_BEYOND_MS (12 * HOUR_MS) /* and a nearer time without its date */

struct wall_time notification_times_local(const struct notification *n, int64_t wall_ms)
{
	time_t seconds = (time_t)(wall_ms / 1000);
	struct tm tm;

	if (n->time_zone || !localtime_r(&seconds, &tm))
		return wall_time(n->time_zone ? n->time_zone : "UTC", wall_ms);
	struct wall_time t = {
		tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, ""};
	if (strftime(t.zone, sizeof(t.zone), "%Z", &tm) == 0)
		t.zone[0] = '\0';
	return t;
}

char *notification_times_date(
	char out[TIME_WORDS_SIZE], const struct notification *n, int64_t wall_ms)
{
	const struct wall_time t = notification_times_local(n, wall_ms);

	return time_words_day(out, n->language,
		llabs(wall_ms - n->wall_ms) > YEAR_BEYOND_MS ? t.year : 0, t.month, t.day);
}

char *notification_times_clock(
	char out[TIME_WORDS_SIZE], const struct notification *n, int64_t wall_ms, bool zone)
{
	const struct wall_time t = notification_times_local(n, wall_ms);
	char date[TIME_WORDS_SIZE] = "";

	if (n->worded_wall_ms - wall_ms > DATE_BEYOND_MS)
		notification_times_date(date, n, wall_ms);
	snprintf(out, TIME_WORDS_SIZE, "%.32s%s%02d:%02d%s%s", date, *date ? " " : "", t.hour,
		t.minute, zone ? " " : "", zone ? t.zone : "");
	return out;
}
