// SPDX-License-Identifier: MIT
/*
 * An episode lasts from a wake-up until the woken recipients are notified that the failure is over. Pure. Within it, a failure that
 * resumes wakes none of them again. After it, the next failure is a new one. There are episodes only with wake_after (W).
 *
 *   the wake-up was for                           the episode ends when the monitor has worked for
 *   --------------------------------------------  ------------------------------------------------
 *   a single outage                               no time
 *   failures less than W apart                    W
 *   a critical threshold                          2 W, below critical
 *   a partial outage                              W, and 30 checks (partial.h)
 *
 * A total outage that begins after the last wake-up and acknowledgement is a change for the worse when it has lasted W, unless the
 * episode has woken for such an outage. Any failure that resumes is one after EPISODE_STEADY_MS. An episode belongs to the outage and not
 * to an alert, so it passes to the alert that carries the outage next (alerts/episodes.h).
 */
#ifndef QUORATE_CORE_EPISODE_H
#define QUORATE_CORE_EPISODE_H

#include "quorate/duration.h"

#include <stdbool.h>
#include <stdint.h>

#define EPISODE_STEADY_MS (10 * MINUTE_MS)

/* All zero before the first wake-up. A time of 0 means none. */
struct episode {
	bool is_open;
	bool is_unknown;         /* a version without episodes has stored the alert */
	bool was_total;          /* it has woken for an outage that had been total for W */
	int64_t woken_wall_ms;   /* its first wake-up; it stays after the end */
	int64_t known_wall_ms;   /* its last wake-up for a new failure, or acknowledgement */
	int64_t calm_ms;         /* from the table */
	int64_t works_wall_ms;   /* since when the monitor works */
	int64_t resumed_wall_ms; /* since when it fails again, until that wakes or is acknowledged */
};

struct outage;
struct planner_alert;

/* Whether ALERT reports a failure for which a wake-up begins an episode. */
bool episode_applies(const struct planner_alert *alert);
/* The episode of a wake-up for ALERT, to which the wait WAIT_MS has applied. */
struct episode episode_begin(const struct planner_alert *alert, int64_t wait_ms, int64_t wall_ms);
/* Whether E, the episode of the outage O, can be expected to pass to another alert. */
bool episode_may_outlast(const struct episode *e, const struct outage *o);
/* Notes whether the monitor of the open episode E fails. Returns whether that ends it. With STAYS_OPEN, only its times change. */
bool episode_follow(struct episode *e, bool fails, bool stays_open, int64_t wall_ms);
/* Since when the outage O has been a change for the worse, or will be; INT64_MAX: it is none. AHEAD_MS converts its times. */
int64_t episode_worse_wall_ms(const struct episode *e, const struct outage *o, int64_t ahead_ms);

#endif
