// SPDX-License-Identifier: MIT
/*
 * The retention clock decides what is old enough to be deleted, and nothing else: keys, sessions
 * and links expire by the wall clock. This module is pure; store_clock.h runs it.
 *
 * A wrong wall clock can delete data in two ways, and the clock guards against each:
 *
 * 1. While it is ahead, everything looks old. So the retention clock advances with running time,
 *    and adopts another wall clock only after that has held for ADOPT_MS of running. Time while the
 *    coordinator was stopped counts as such a difference.
 * 2. While it is behind, new data gets old timestamps. So the clock remembers each stretch of
 *    running time with the wall clock that it had, and no cutoff passes the timestamps of a doubted
 *    stretch until they have reached their age in running time. A stretch is doubted if the wall
 *    clock went back to it, or leaps ahead by more than PAUSE_MS within ADOPT_MS after it.
 *
 * The second guard holds back all deletion, so two things that recur must not set it off:
 *
 * - A step ahead of up to PAUSE_MS counts as a night or a weekend in which the machine was off. If
 *   the clock had stood still instead, data of that stretch expires earlier by the step.
 * - A lapse is a stretch of up to LAPSE_MS in which the clock is behind, as at a boot before NTP
 *   has set it. After LAPSES_KEPT of them the machine is taken to do this at each boot, and the
 *   data of further lapses expires by its wrong timestamps.
 *
 * An offset is the wall clock minus the running time.
 */
#ifndef QUORATE_STORE_RETENTION_CLOCK_H
#define QUORATE_STORE_RETENTION_CLOCK_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdint.h>

#define RETENTION_ADOPT_MS    (24 * INT64_C(3600000))
#define RETENTION_STEP_MS     INT64_C(60000) /* a larger change of the offset begins a stretch */
#define RETENTION_PAUSE_MS    (96 * INT64_C(3600000))
#define RETENTION_LAPSE_MS    INT64_C(3600000)
#define RETENTION_LAPSES_KEPT 2
/* beyond it, similar ones are merged, which only delays deletion */
#define RETENTION_STRETCHES_MAX 32

struct retention_stretch {
	int64_t from_ms, until_ms; /* in running time */
	int64_t offset_ms;         /* the lowest offset read during it */
	bool doubted;              /* the wall clock may have been behind */
};

/* A zeroed clock is not set: it lets nothing expire until it has adopted a wall clock. */
struct retention_clock {
	int64_t running_ms; /* of all runs on this store */
	int64_t offset_ms;  /* of the adopted wall clock */
	int lapses;         /* how many lapses were kept as stretches */
	int n;
	struct retention_stretch stretch[RETENTION_STRETCHES_MAX]; /* the last one is the present */
};

/* Lets ELAPSED_MS of running time pass, at the end of which the wall clock shows WALL_MS. Returns
 * whether a stretch has begun. */
bool retention_clock_advance(struct retention_clock *c, int64_t elapsed_ms, int64_t wall_ms);
/* Data with an earlier timestamp is older than AGE_MS. The result is at least 0. */
int64_t retention_clock_cutoff(const struct retention_clock *c, int64_t age_ms);

struct retention_status {
	bool is_set;
	/* Of the wall clock; negative if it is behind, 0 if it differs by less than a step. */
	int64_t ahead_ms;
	/* running time until the clock moves next; 0: there is nothing to adopt */
	int64_t adopt_in_ms;
};
struct retention_status retention_clock_status(const struct retention_clock *c);

/* The stored form; a new reference. */
json_t *retention_clock_encode(const struct retention_clock *c);
/* Returns -1 and a zeroed clock if DOCUMENT is not such a form. */
MUST_CHECK int retention_clock_decode(struct retention_clock *c, const json_t *document);

#endif
