// SPDX-License-Identifier: MIT
/*
 * Decides when an incident ends. Pure. An *episode* is what the manual calls an incident: it lasts
 * from a page until the paged recipients are notified that the failure is over. W is wake_after.
 *
 * PROBLEM. A service that crashes every minute opens and closes many alerts, but should page once.
 * Yet an open incident must not hide a new, worse outage.
 *
 * METHOD. Hysteresis with a hold-down timer. The episode ends when the monitor has worked
 * without interruption for a time that depends on the failure. Until then, a failure that resumes
 * pages none of these recipients again. Afterwards, the next failure is a new incident.
 *
 *   the page was for            the episode ends
 *   --------------------------  -----------------------------------------------
 *   a single outage             at the recovery
 *   failures less than W apart  when the monitor has worked for W
 *   a critical threshold        when the value has been below it for 2 W, and
 *                               damping (damping.h) has let the severity fall
 *   a partial outage            when it is over (partial.h): after W and,
 *                               as a rule, 30 successes in a row
 *
 * EXAMPLE. W is 2 minutes. This continues the example of outage_clock.h.
 *
 *   2:50  The second of two outages pages. They were 40 s apart, so the hold-down time is W.
 *   3:00  The monitor recovers. The episode would end at 5:00.
 *   4:00  It fails again, which cancels the timer. Nobody is paged again.
 *   4:30  It recovers.
 *   6:30  It has worked for W. The episode ends, and the paged recipients get the recovery.
 *
 * Two failures count as worse, and page again within an episode:
 *
 * - a total outage that begins after the last page and acknowledgement and lasts for about W (see
 *   partial_steady_ms()). After a page for a total outage, this applies again only when the
 *   outage has been partial in between;
 * - a failure that resumes and lasts for EPISODE_STEADY_MS, unless the outage is partial.
 *
 * An episode belongs to the outage and not to an alert, so it passes to the alert that carries the
 * outage next. alerts/episodes.h does that, and lists the cases in which an episode ends early.
 */
#ifndef QUORATE_CORE_EPISODE_H
#define QUORATE_CORE_EPISODE_H

#include "quorate/duration.h"

#include <stdint.h>

/*
 * A shorter time would page for each long relapse of a crash loop. A longer one would exceed the 12
 * minutes of guarantee 1 in docs/waking.md.
 */
#define EPISODE_STEADY_MS (10 * MINUTE_MS)

/* All zero before the first page. A time of 0 means none. */
struct episode {
	bool is_open;
	bool is_unknown; /* a version without episodes has stored the alert */
	/* It has paged for a total outage, and the outage has not been partial since. */
	bool was_total;
	int64_t woken_wall_ms; /* the first page; kept after the episode ends */
	int64_t known_wall_ms; /* the last page for a new failure, or the last acknowledgement */
	/*
	 * The hold-down time: 0, W or 2 W, by the first three rows of the table above. A partial
	 * outage and damping instead keep the episode open through STAYS_OPEN of episode_update().
	 */
	int64_t calm_ms;
	int64_t works_wall_ms; /* when the monitor recovered; 0: it is failing */
	/* When the failure resumed; 0 once that has paged, was acknowledged, or has ended. */
	int64_t resumed_wall_ms;
};

struct outage;
struct planner_alert;

/* Whether ALERT reports a failure for which a page begins an episode. */
bool episode_applies(const struct planner_alert *alert);
/* Returns the episode that a page for ALERT begins at WALL_MS. WAIT_MS is its wake_after. */
struct episode episode_begin(const struct planner_alert *alert, int64_t wait_ms, int64_t wall_ms);
/* Whether E, the episode of the outage O, can be expected to pass to another alert. */
bool episode_may_outlast_alert(const struct episode *e, const struct outage *o);
/*
 * Records whether the monitor of the open episode E fails, and returns whether E ends now.
 * STAYS_OPEN keeps it open even after the hold-down time.
 */
bool episode_update(struct episode *e, bool fails, bool stays_open, int64_t wall_ms);
/*
 * When the outage O counts as worse and pages again; INT64_MAX: never. AHEAD_MS is the wall clock
 * minus the monotonic clock of O.
 */
int64_t episode_worse_wall_ms(const struct episode *e, const struct outage *o, int64_t ahead_ms);

#endif
