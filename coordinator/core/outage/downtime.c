// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/downtime.h"

#include "quorate/minmax.h"

/* The part of MINUTE that is between FROM_MS and TO_MS. */
static int64_t overlap_ms(int64_t minute, int64_t from_ms, int64_t to_ms)
{
	int64_t start_ms = minute * MINUTE_MS, end_ms = start_ms + MINUTE_MS;
	int64_t ms = min_i64(to_ms, end_ms) - max_i64(from_ms, start_ms);

	return max_i64(ms, 0);
}

static int64_t oldest_minute(const struct downtime *d)
{
	return d->newest_minute < DOWNTIME_MINUTES ? 0 : d->newest_minute - DOWNTIME_MINUTES + 1;
}

void downtime_add(struct downtime *d, int64_t from_ms, int64_t to_ms)
{
	int64_t known_minute = d->newest_minute;

	if (to_ms / MINUTE_MS > known_minute)
		d->newest_minute = to_ms / MINUTE_MS;
	for (int64_t minute = oldest_minute(d); minute <= d->newest_minute; minute++) {
		uint16_t *ms = &d->ms[minute % DOWNTIME_MINUTES];
		*ms = (uint16_t)((minute > known_minute ? 0 : *ms) +
				 overlap_ms(minute, from_ms, to_ms));
	}
}

int64_t downtime_recent_ms(const struct downtime *d, int64_t now_ms)
{
	int64_t sum_ms = 0;

	for (int64_t minute = oldest_minute(d); minute <= d->newest_minute; minute++) {
		int64_t ms = d->ms[minute % DOWNTIME_MINUTES];
		int64_t within_ms = overlap_ms(minute, now_ms - DOWNTIME_WINDOW_MS, now_ms);
		sum_ms += min_i64(ms, within_ms);
	}
	return sum_ms;
}
