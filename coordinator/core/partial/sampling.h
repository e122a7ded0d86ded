// SPDX-License-Identifier: MIT
/*
 * Orders extra checks, called samples, that measure a possible partial outage (partial.h). Pure. A
 * sample does not vote, and is not stored.
 *
 * - The voters take turns, each about six times per interval and at most every 10 s. Turns are
 *   skipped at random, since a fixed order could synchronize with a round-robin balancer.
 * - A sample is ordered as a burst of one round, which probes of all versions support. A probe
 *   keeps only the newest order for a monitor, so no sample is ordered until the last round of
 *   another order has begun.
 * - Samples avoid the times of scheduled checks. They stop for an hour when the target begins to
 *   reject a voter, and a status 429 that they may have caused does not vote.
 * - A rate limit that responds with 503 looks like a failure, and samples would keep it exceeded.
 *   So samples pause before a partial outage pages, and periodically during it, until a scheduled
 *   check fails without them. Such a pause is called a *rest*. Path errors (dispute.h) start none.
 */
#ifndef QUORATE_CORE_SAMPLING_H
#define QUORATE_CORE_SAMPLING_H

#include <stdint.h>

/*
 * Round numbers from this one on identify a sample, even if its result arrives after a restart.
 * Other round numbers start from the wall clock, and stay far below.
 */
#define SAMPLE_ROUND_MIN (INT64_C(1) << 52)

/* The latest pause. Both times only increase, so monitors of one address can merge their pauses. */
struct sampling_rest {
	int64_t from_ms, ended_at_ms;
};

/* Part of struct watch_notes. A time of 0 means none. */
struct sampling {
	int64_t due_at_ms, ordered_at_ms;
	int64_t sampled_at_ms; /* the end of the newest sample that has a result */
	int64_t paused_until_ms;
	struct sampling_rest rest;
	int voter; /* the index of the voter that had the last turn */
};

struct evaluation;
struct vote;
struct watch;
struct watch_voter;

static inline bool round_is_sample(int64_t round)
{
	return round >= SAMPLE_ROUND_MIN;
}

/* The mean time between two samples of one voter. */
int64_t sampling_period_ms(const struct watch *w);
bool sampling_is_resting(const struct sampling_rest *rest, int64_t now_ms);
/* Merges the pause of W with SHARED, that of all monitors of its address. Updates both. */
void sampling_share_rest(struct watch *w, struct sampling_rest *shared);

/* ---- for the core */

/* Whether the target has rejected the probe, which says nothing about the target's health. */
bool sampling_is_rejected(const struct vote *vote);
/*
 * Call for each result of V before it becomes a vote. Starts or ends pauses, and returns false if
 * the result must be discarded.
 */
bool sampling_filter_vote(
	struct watch *w, const struct watch_voter *v, int64_t round, const struct vote *vote);
/* Orders a sample if one is due. Call in each evaluation, after other checks were ordered. */
void sampling_order_if_due(struct watch *w, struct evaluation *s);

#endif
