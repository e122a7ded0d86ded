// SPDX-License-Identifier: MIT
/*
 * Detects that the coordinator has lost its Internet connection: all probes that still report are
 * discarding their results, because their own network has failed. Such probes are on its host or in
 * its LAN. Only the latest loss is kept, and only in memory.
 */
#ifndef QUORATE_VERDICTS_OFFLINE_H
#define QUORATE_VERDICTS_OFFLINE_H

#include <stdint.h>

struct verdicts;
struct vote;

/* A period in which a probe or the coordinator had no network. All zero if there was none. */
struct offline_period {
	int64_t worked_at_ms; /* the last valid check before the period */
	int64_t from_at_ms;   /* the first check that was discarded */
	int64_t to_at_ms;     /* 0: still offline */
};

/*
 * Updates the offline period of the probe KEY from a scheduled VOTE. BEFORE is its previous vote on
 * the same monitor.
 */
void offline_record_vote(
	struct verdicts *v, uint32_t key, const struct vote *before, const struct vote *vote);
/*
 * Updates the coordinator's offline state, and reports a change to the outbox. Call once a second,
 * after the probes are evaluated.
 */
void offline_tick(struct verdicts *v, int64_t now_ms);
/*
 * If the latest offline period may overlap the given range, returns its end, or INT64_MAX while it
 * continues. Otherwise returns UNSET.
 */
int64_t offline_until_wall_ms(const struct verdicts *v, int64_t from_wall_ms, int64_t to_wall_ms);

#endif
