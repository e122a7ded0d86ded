// SPDX-License-Identifier: MIT
#include "coordinator/calendar/month.h"

#include "proto/base/clock.h"
#include "quorate/duration.h"

#include <stdio.h>

static bool first_instant(const char *zone, int year, int month, int64_t *out_wall_ms)
{
	char text[48];
	int64_t utc_wall_ms;

	snprintf(text, sizeof(text), "%04d-%02d-01T00:00:00Z", year, month);
	if (time_parse(text, &utc_wall_ms) == -1 || !recurrence_zone_known(zone))
		return false;
	*out_wall_ms = recurrence_instant(zone, utc_wall_ms / DAY_MS, 0);
	return true;
}

bool month_window(const char *zone, int year, int month, struct window *out)
{
	return first_instant(zone, year, month, &out->from_wall_ms) &&
	       first_instant(zone, year + month / 12, month % 12 + 1, &out->to_wall_ms);
}

/* In UTC it may be the month before or after. */
bool month_around(const char *zone, int64_t wall_ms, struct window *out)
{
	char text[TIME_TEXT_SIZE];
	int year, month;

	if (sscanf(time_format(wall_ms, text), "%4d-%2d", &year, &month) != 2 ||
		!month_window(zone, year, month, out))
		return false;
	if (wall_ms < out->from_wall_ms)
		return month_window(zone, year - (month == 1), month == 1 ? 12 : month - 1, out);
	if (wall_ms >= out->to_wall_ms)
		return month_window(zone, year + month / 12, month % 12 + 1, out);
	return true;
}
