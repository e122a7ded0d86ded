// SPDX-License-Identifier: MIT
/*
 * A partial outage: the target fails some of its requests. Pure. It applies with wake_after and without expect.failures.
 *
 * The evidence is *runs*, the unbroken series of failed checks of one voter. A broken path or a whole outage is one run, however long
 * it lasts, so neither looks partial. Bans are left out. Two measures have to agree:
 *
 * - Where and for how long: a voter is *unsteady* while it has had two runs, and its result has changed within about an interval. The
 *   gauge `partial` of the outage clock fills while the unsteady seats are a quorum. Errors that a path can cause need most of at
 *   least three seats, which must not be a shared fault.
 * - How much: a cumulative sum (CUSUM) gains 7 for a run and loses 1 for a success, so it grows if more than a seventh of the checks fail.
 *   Rounds do not count here, since they reach the target together and may overload it.
 *
 *   phase      begins                                                                effect
 *   ---------  --------------------------------------------------------------------  ---------------------------------
 *   SUSPECTED  with an error that no path can cause, or with runs of two seats       samples, once failures recur (sampling.h)
 *   LIKELY     when both measures are at 3/8                                         the `failures` alert informs
 *              or when the outage has become total (partial_total_due_at())
 *   OUTAGE     when both are full, and a check that began since then has failed      it is an outage (outage.h)
 *              (a likely one also joins a wake-up for its host)
 *   NONE       after wake_after and 30 successes in a row; a suspicion ends earlier;
 *              also after PARTIAL_UNBROKEN_MS of a confirmed outage with steady results
 */
#ifndef QUORATE_CORE_PARTIAL_H
#define QUORATE_CORE_PARTIAL_H

#include <stdbool.h>
#include <stdint.h>

#define PARTIAL_OVER_CHECKS 30
#define PARTIAL_UNBROKEN_MS 600000

/* The values are stored. */
enum partial_phase { PARTIAL_NONE, PARTIAL_SUSPECTED, PARTIAL_LIKELY, PARTIAL_OUTAGE };

/* It is kept in the notes of a watch. */
struct partial {
	int64_t phase;    /* enum partial_phase */
	int64_t since_ms; /* when the suspicion began; in the phase NONE, when the last one ended */
	int64_t failed_at_ms;  /* the start of the newest failed check */
	int64_t worked_at_ms;  /* the same for a success */
	int64_t resumed_at_ms; /* when it was restored; 0: it began in this run */
	int16_t sum;
	int16_t successes; /* in a row */
	int16_t by_chance; /* so many further failures in a row would not show that the outage is total */
	bool has_recurred; /* a suspicion rests on more than one run, and deserves samples */
	bool is_assumed;   /* it became total, and has not shown since that it is partial again */

	/* For the words of the alert. */
	int16_t checks, failed;
	uint32_t seats; /* a bit for each that has failed */
	uint8_t reason;
};

struct evaluation;
struct vote;
struct watch;
struct watch_voter;

const struct partial *partial_of(const struct watch *w);
/* Whether the target fails some requests, or did too recently to call it recovered, even if that is no outage yet. */
bool partial_goes_on(const struct watch *w);
/* Whether the `failures` alert has become critical for a partial outage. */
bool partial_has_alert(const struct watch *w);
/* That alert yields to a total outage, but stays open to take the episode back: between two alerts, a restart would end it. */
bool partial_is_carrier(const struct watch *w);
/* Whether it has counted enough checks to state a share. */
bool partial_has_figures(const struct watch *w);
/* The time after which equal results are no chance: wake_after, but at least about an interval. */
int64_t partial_steady_ms(const struct watch *w);
/* When the outage will have been total for that long; INT64_MAX: it is not total. */
int64_t partial_total_due_at(const struct watch *w);
/* Follows the restoring of the phase and the clock. The runs and the sum are not stored. */
void partial_resume(struct watch *w, int64_t now_ms);

/* ---- for the core */

/* Counts a check of V. The watch may have no notes. */
void partial_take(struct watch *w, struct watch_voter *v, const struct vote *vote, bool is_round);
/* Takes back the runs that have led to a confirmed outage, so that a crash loop is no partial one. */
void partial_take_back(struct watch *w);
/* Whether further checks would tell more. They do not while the failures are steady. */
bool partial_is_in_doubt(const struct watch *w, const struct evaluation *s);
/* Whether a run that began after AFTER_MS looks like a broken path, but could be a dead back end whose turn always meets one voter. */
bool partial_may_keep_step(const struct watch *w, const struct evaluation *s, int64_t after_ms);
/* In each evaluation, after `down` may have changed. */
void partial_follow(struct watch *w, struct evaluation *s);
void partial_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

#endif
