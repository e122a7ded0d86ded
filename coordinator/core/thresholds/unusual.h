// SPDX-License-Identifier: MIT
/*
 * Slower than usual (alert.unusual): compares the response times of one voter with a limit that was
 * learned from the history of its region, and makes its votes cross the threshold `slow`. The
 * quorum and the alert are those of a fixed threshold. Pure.
 *
 * - The usual time of a region and an hour of the day comes from the roll-ups (store/history.h). It
 *   is learned once a day.
 * - The limit is `factor` times the usual time, and at least UNUSUAL_MARGIN_US more.
 * - A scheduled check above the limit begins a window, which lasts while the median of its checks
 *   is above the limit: while more than half of them are. The voter becomes slow with such a check
 *   when the window has lasted for `for`, and has UNUSUAL_CHECKS of them at least. It recovers in
 *   the same way, with checks within the limit.
 * - Until the slow alert is open, a slow voter warns only if its newest check was above the limit.
 *   So a slowdown which has ended, for example with a maintenance, opens nothing afterwards.
 * - A new voter begins as slow if the alert is open. So neither a restart nor a change of seats
 *   closes the alert.
 *
 * There is deliberately no model of trends or weekdays: each alert can be explained in one
 * sentence.
 */
#ifndef QUORATE_CORE_UNUSUAL_H
#define QUORATE_CORE_UNUSUAL_H

#include "coordinator/core/watch.h"

/* The history that is used: each weekday twice. More would adapt to a change more slowly. */
#define UNUSUAL_DAYS 14
/* Keeps the jitter of a very fast target from counting. More would hide real slowdowns. */
#define UNUSUAL_MARGIN_US 20000
/* Keeps one or two outliers from deciding when the interval is long. */
#define UNUSUAL_CHECKS 3

/* Special values in place of a limit. */
#define UNUSUAL_NONE    (-1) /* the history is too short, so no response is unusual */
#define UNUSUAL_PENDING (-2) /* the history has not been read, so the voter stays as it is */

/*
 * The part of the history from which the usual times of one day are learned, and when they are
 * replaced.
 */
struct unusual_span {
	int64_t from_wall_s, to_wall_s;
	int64_t valid_until_wall_ms;
};
/*
 * The span for checks of M at WALL_MS. It leaves out the results of an earlier target, and may
 * therefore be empty.
 */
struct unusual_span unusual_span_at(const struct monitor *m, int64_t wall_ms);
/* The index of WALL_MS in a list of usual times: its hour in UTC. */
int unusual_hour_of(int64_t wall_ms);

bool unusual_is_on(const struct unusual_policy *policy);
/* The limit for USUAL_US. UNUSUAL_NONE and UNUSUAL_PENDING are returned as they are. */
int64_t unusual_limit_us(const struct unusual_policy *policy, int64_t usual_us);

/* The response time of a check, and what it is compared with. */
struct unusual_sample {
	int64_t response_us; /* negative: the check has none */
	int64_t limit_us;
	int64_t for_ms; /* 0: alert.unusual is off */
};

/* The state of one voter. It is zeroed initially, and only unusual_evaluate() changes it. */
struct unusual_voter {
	bool known; /* the state has been initialized by a check */
	bool slow;
	bool was_above; /* the newest check that was counted exceeded its limit */
	/*
	 * The window: its checks that contradict `slow` (0: no window), those that agree, and its
	 * start.
	 */
	int contradicting, agreeing;
	int64_t window_at_ms;
	int64_t since_ms;       /* start of the window that last changed `slow` */
	int64_t last_at_ms;     /* start of the newest check that was counted */
	int64_t first_limit_us; /* the first limit since it became slow; 0: none yet */
};

enum unusual_change {
	UNUSUAL_SAME,
	UNUSUAL_BEGAN,
	UNUSUAL_RECOVERED,
	/* The voter is no longer slow only because its limit has risen, or is gone. */
	UNUSUAL_LIMIT_RAISED
};

/*
 * Updates VOTER from SAMPLE, the response time of VOTE, and adds a warning to VOTE while VOTER is
 * slow. Call before W gets VOTE. A check that is not SCHEDULED gets the warning too, but does not
 * update VOTER, because the rounds of a burst are only seconds apart.
 */
enum unusual_change unusual_evaluate(struct unusual_voter *voter, const struct watch *w,
	const struct unusual_sample *sample, bool scheduled, struct vote *vote);

#endif
