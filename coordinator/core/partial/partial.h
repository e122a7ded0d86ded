// SPDX-License-Identifier: MIT
/*
 * Detects a partial outage, in which the target fails only some of its requests. Pure. It applies
 * without expect.failures.
 *
 * PROBLEM. A site with one dead back end passes most confirmations, so it is rarely down for long
 * enough to page. A broken network path, a restart or a few stray errors must still page nobody.
 *
 * METHOD. The evidence is *runs*: series of consecutive failed checks of one voter. A broken path
 * or a total outage is one run, however long it lasts, so neither looks partial. Bans are ignored.
 * Extra checks, called samples, supply enough results (sampling.h). Two measures have to agree:
 *
 * - How many requests fail: a cumulative sum (CUSUM) gains 7 for a run and loses 1 for a success,
 *   so it grows if more than a seventh of the checks fail. It is full at 56. Confirmation rounds do
 *   not count here, since they reach the target together and may overload it.
 * - Where and for how long: a leaky bucket, the gauge `partial` of outage_clock.h, fills while a
 *   quorum of seats is *unsteady*. It is full after four times the wait, but at most the wait plus
 *   10 minutes; the wait is the longer of wake_after and alert.after. A voter is unsteady while it
 *   has had two recent runs, and its result has changed within about an interval. Path errors
 *   (dispute.h) count only if the monitor has at least three seats, more than half of them are
 *   unsteady, and the fault is not shared (shared_fault.h).
 *
 * EXAMPLE. Three seats check once a minute, and wake_after is 2 minutes. Every second request of
 * each seat times out, and no confirmation finds the monitor down.
 *
 *    0:00  A second seat has a timeout: SUSPECTED, with a sum of 7. Samples begin, about 18
 *          a minute. Each failure and success together add 6, so nine such pairs fill the sum.
 *    0:30  Two seats have begun their second run. The gauge starts to fill.
 *    3:30  The gauge is at 3 minutes. The next failure makes the phase LIKELY: a warning opens.
 *    8:30  The gauge is full. The next failure makes the phase OUTAGE: the alert becomes
 *          critical, and pages after a recheck (recheck.h).
 *   20:00  The last check fails. The next 30 checks succeed, in less than 2 minutes.
 *   22:00  wake_after has passed too: NONE. The alert closes, and the incident ends.
 *
 * The page comes earlier if votes fail in a row by chance, and fill another gauge of the clock.
 *
 *   phase      begins                                          effect
 *   ---------  ----------------------------------------------  -----------------------------
 *   SUSPECTED  with a target error, or with runs of two of     samples, once failures recur
 *              at least three seats
 *   LIKELY     when both measures are at 3/8; after OUTAGE,    the `failures` alert informs
 *              when the outage has become total
 *   OUTAGE     when both measures are full, and a later check  the alert becomes critical,
 *              fails while samples are not paused; or early,   and pages (trends.c, outage.h)
 *              if a LIKELY one joins a page for its host
 *   NONE       after 30 consecutive successes and wake_after   the alert closes if it was
 *              without a failure (a suspicion ends sooner);    critical
 *              or after PARTIAL_STEADY_DOWN_MS of a confirmed
 *              outage with steady results
 *
 * An outage that became total ends without the 30 successes if no check fails after its recovery.
 * Before OUTAGE, maintenance or a parent that is down discards the evidence.
 */
#ifndef QUORATE_CORE_PARTIAL_H
#define QUORATE_CORE_PARTIAL_H

#include <stdint.h>

/*
 * Consecutive successes that end a partial outage. If a quarter of the requests still fail, 30
 * given checks all succeed with a probability of 0.02 %. More would delay the recovery.
 */
#define PARTIAL_RECOVERY_CHECKS 30
/*
 * After this time, a confirmed outage is no longer expected to become partial again. A shorter time
 * would split more incidents; a longer one keeps an outdated `failures` alert open.
 */
#define PARTIAL_STEADY_DOWN_MS 600000

/* These values are stored, so they must not change. */
enum partial_phase { PARTIAL_NONE, PARTIAL_SUSPECTED, PARTIAL_LIKELY, PARTIAL_OUTAGE };

/* The state of the detection. It is part of struct watch_notes. */
struct partial {
	int64_t phase;    /* enum partial_phase */
	int64_t since_ms; /* when the suspicion began; in the phase NONE, when the last one ended */
	int64_t failed_at_ms;  /* the start of the newest failed check */
	int64_t worked_at_ms;  /* the start of the newest successful check */
	int64_t resumed_at_ms; /* when a restart restored this state; 0: none did */
	/* The CUSUM. */
	int16_t sum;
	int16_t successes; /* consecutive, of all voters */
	/*
	 * The number of further consecutive failures that chance could explain. The outage can
	 * count as total only when this is 0.
	 */
	int16_t chance_failures_left;
	/* The suspicion justifies samples, usually because it rests on more than one run. */
	bool has_recurred;
	/* The outage became total, and the results have not yet shown that it is partial again. */
	bool became_total;

	/* The measured share of failures, and other details for the text of the alert. */
	int16_t checks, failed;
	uint32_t seats; /* a bit for each seat that has failed */
	uint8_t reason;
};

struct evaluation;
struct vote;
struct watch;
struct watch_voter;

const struct partial *partial_of(const struct watch *w);
/*
 * Whether the target fails some requests, or did too recently to count as recovered. This can be
 * true before the phase OUTAGE.
 */
bool partial_is_ongoing(const struct watch *w);
/* Whether the `failures` alert has become critical for a partial outage. */
bool partial_has_critical_alert(const struct watch *w);
/*
 * Whether the `failures` alert carries the outage (outage.h). During a total outage the down alert
 * does. The `failures` alert stays open meanwhile to take the episode back, because a restart would
 * end an episode that has no open alert.
 */
bool partial_is_carrier(const struct watch *w);
/* Whether enough checks were counted to report the share of failures. */
bool partial_has_measured_share(const struct watch *w);
/*
 * How long results must stay the same to count as steady: wake_after, but at least about an
 * interval, and at most PARTIAL_STEADY_DOWN_MS.
 */
int64_t partial_steady_ms(const struct watch *w);
/* When the outage will have been total for partial_steady_ms(); INT64_MAX: it is not total. */
int64_t partial_total_due_at(const struct watch *w);
/*
 * Call after restoring the phase and the outage clock. Sets defaults for the evidence, because the
 * runs and the sum are not stored.
 */
void partial_resume(struct watch *w, int64_t now_ms);

/* ---- for the core */

/* Counts a check or sample of V. W need not have notes. */
void partial_count_check(
	struct watch *w, struct watch_voter *v, const struct vote *vote, bool is_round);
/*
 * Subtracts the runs that led to a confirmed outage from the sum, so that a crash loop does not
 * count as a partial outage.
 */
void partial_discount_outage(struct watch *w);
/* Whether samples would add evidence. They do not while the failures are steady. */
bool partial_needs_samples(const struct watch *w, const struct evaluation *s);
/*
 * Whether a run that began after AFTER_MS looks like a broken path, but could come from a
 * round-robin balancer that always sends the same voter to its dead back end.
 */
bool partial_may_be_round_robin(
	const struct watch *w, const struct evaluation *s, int64_t after_ms);
/* Updates the phase. Call in each evaluation, after w->down may have changed. */
void partial_update_phase(struct watch *w, struct evaluation *s);
void partial_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

#endif
