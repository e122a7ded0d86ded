// SPDX-License-Identifier: MIT
/*
 * Shows which alerts another policy would have raised: stored votes are played again through a
 * watch. Pure.
 *
 * Confirmation bursts are taken from the history. If a burst with enough rounds was really run at
 * about the time at which the watch orders one, its votes are used. Otherwise the order is
 * denied, and the scheduled votes decide, as when a budget is used up.
 */
#ifndef QUORATE_CORE_REHEARSAL_H
#define QUORATE_CORE_REHEARSAL_H

#include "coordinator/core/thresholds/unusual.h"

#include <stddef.h>

struct rehearsal_vote {
	int64_t started_at_ms, ended_at_ms; /* on one clock; a vote arrives when it ends */
	/* Number of the round in which it was really cast; 0: scheduled. */
	int64_t round;
	uint32_t key; /* number of the probe; not 0 */
	int seat;     /* its seat under the rehearsed policy */
	int verdict, reason;
	enum refusal refusal;
	uint8_t severity[THRESHOLD_COUNT];
	uint32_t certificate; /* its fingerprint; 0: none */
	struct unusual_sample sample;
};

struct rehearsal_alert {
	enum alert_kind kind;
	enum severity severity; /* the worst during its life */
	int reason;
	int64_t started_at_ms, opened_at_ms;
	int64_t closed_at_ms; /* INT64_MAX: it was open at the end */
	int rounds;           /* rounds that confirmed it; 0: scheduled votes did */
	bool promoted;        /* a regional alert that continues as a down alert */
};

typedef void (*rehearsal_fn)(void *arg, const struct rehearsal_alert *alert);

/*
 * Plays N votes, sorted by their end, until END_MS. The revision in RULE does not matter. Each seat
 * has PER_SEAT places: a new probe takes a free one, or replaces the one that has been silent for
 * longest. FN gets each alert when it closes, and the open ones at the end.
 */
void rehearsal_play(const struct watch_rule *rule, int per_seat, const struct rehearsal_vote *votes,
	size_t n, int64_t end_ms, rehearsal_fn fn, void *arg);

#endif
