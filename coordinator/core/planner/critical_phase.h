// SPDX-License-Identifier: MIT
/*
 * Measures for how long the alert of a threshold has been critical. Pure.
 *
 * PROBLEM. Such an alert can be a warning for days. That time must not count for the wait of a
 * page, or any spike would page at once. Yet if each dip restarted the wait, a value that wavers
 * around its critical threshold would never page.
 *
 * METHOD. A *phase* begins when the alert becomes critical. It ends as an episode does (episode.h),
 * whether or not it has paged: when the value has been below the threshold for twice wake_after,
 * and damping has let the severity fall. Within a phase, the critical times add up.
 *
 * EXAMPLE. wake_after is 2 minutes, and the alert has long been a warning.
 *
 *   0:00  It becomes critical, and a phase begins.
 *   1:30  It is a warning again. The phase would end at 5:30.
 *   3:00  It is critical again, and 90 s of the wait are over.
 *   3:30  It pages.
 */
#ifndef QUORATE_CORE_CRITICAL_PHASE_H
#define QUORATE_CORE_CRITICAL_PHASE_H

#include <stdint.h>

/*
 * All zero for other alerts, and for one that an older version has stored. The wait is kept
 * relative to the start of the alert's cause, so that it follows a step of the wall clock.
 */
struct critical_phase {
	bool is_open;
	bool is_paused;        /* the alert is not critical */
	int64_t counted_ms;    /* while paused: the critical time of the open phase */
	int64_t skipped_ms;    /* otherwise: the part of the alert's age that does not count */
	int64_t calm_ms;       /* the hold-down time of the open phase */
	int64_t below_wall_ms; /* when the value fell below the threshold; 0: it is not below */
};

/* Stops or continues the count. AGE_MS is the time since the cause of the alert began. */
void critical_phase_count(struct critical_phase *p, bool is_critical, int64_t age_ms);
/*
 * Records whether the value of the open phase P is beyond the threshold, and returns whether P ends
 * now. Call critical_phase_count() first.
 */
bool critical_phase_update(struct critical_phase *p, bool is_beyond, int64_t wall_ms);

#endif
