// SPDX-License-Identifier: MIT
/*
 * Sums the downtime of the last fifteen minutes in constant memory, however many outages there
 * were. Pure. The sum is kept by the minute, so downtime may count for up to a minute too long,
 * but is never forgotten early.
 */
#ifndef QUORATE_CORE_DOWNTIME_H
#define QUORATE_CORE_DOWNTIME_H

#include "quorate/duration.h"

#include <stdint.h>

#define DOWNTIME_WINDOW_MS (15 * MINUTE_MS)
/*
 * Brief outages are a crash loop if they fill a third of the window. A lower limit would alert for
 * a few restarts, which alert.after is meant to hide.
 */
#define DOWNTIME_CRASH_LOOP_MS (5 * MINUTE_MS)
#define DOWNTIME_MINUTES       (DOWNTIME_WINDOW_MS / MINUTE_MS + 1)

/* All zero at first. */
struct downtime {
	int64_t newest_minute;         /* monotonic time, in minutes */
	uint16_t ms[DOWNTIME_MINUTES]; /* a ring, indexed by the minute */
};

/* Adds an outage that is over. It must not begin before the end of an earlier one. */
void downtime_add(struct downtime *d, int64_t from_ms, int64_t to_ms);
int64_t downtime_recent_ms(const struct downtime *d, int64_t now_ms);

#endif
