// SPDX-License-Identifier: MIT
/*
 * Extra checks while a partial outage is in doubt (partial.h). Pure. A sample is no vote, and is not stored.
 *
 * - The voters take turns, each about six times per interval and at most every 10 s. Turns are skipped at random, since a fixed order
 *   would keep step with a round-robin balancer.
 * - A sample is ordered as a burst of one round, which every probe knows. A probe keeps only the newest order for a monitor, so no
 *   sample is ordered until the last round of another order has begun.
 * - Samples keep away from the scheduled checks. They stop for an hour when the target begins to reject a voter, and a status 429
 *   that they may have caused is no vote.
 * - A rate limit that responds with 503 looks like a failure, which samples would keep up. So they *rest* before a partial outage
 *   wakes, and now and then during it, until a scheduled check fails without them.
 */
#ifndef QUORATE_CORE_SAMPLING_H
#define QUORATE_CORE_SAMPLING_H

#include <stdbool.h>
#include <stdint.h>

/* The number of its round marks a sample, even if its result arrives after a restart. Other rounds count from the wall clock. */
#define SAMPLE_ROUND_MIN (INT64_C(1) << 52)

/* The newest rest. Both instants only grow, so the monitors of an address can share it. */
struct sampling_rest {
	int64_t from_ms, ended_at_ms;
};

/* It is kept in the notes of a watch. An instant of 0 means none. */
struct sampling {
	int64_t due_at_ms, ordered_at_ms;
	int64_t taken_at_ms; /* when the newest result arrived */
	int64_t paused_until_ms;
	struct sampling_rest rest;
	int voter; /* the index of the one that had the last turn */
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
bool sampling_rests(const struct sampling_rest *rest, int64_t now_ms);
/* Brings the rest of W and that of its address up to date with each other. */
void sampling_share_rest(struct watch *w, struct sampling_rest *shared);

/* ---- for the core */

/* Whether the target has turned the probe away, which says nothing about its state. */
bool sampling_is_rejected(const struct vote *vote);
/* Sees each result of V before it becomes a vote, and returns whether it is to be taken. */
bool sampling_admits(
	struct watch *w, const struct watch_voter *v, int64_t round, const struct vote *vote);
/* Orders a sample if one is due. In each evaluation, after other checks may have been ordered. */
void sampling_follow(struct watch *w, struct evaluation *s);

#endif
