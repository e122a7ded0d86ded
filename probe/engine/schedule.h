// SPDX-License-Identifier: MIT
/*
 * Decides when each assigned monitor is checked, by the coordinator's orders. It calls a function
 * at each start and knows nothing about checks: a check that still runs does not prevent the next
 * start.
 */
#ifndef QUORATE_PROBE_SCHEDULE_H
#define QUORATE_PROBE_SCHEDULE_H

#include "probe/engine/check.h"
#include "proto/base/loop.h"
#include "proto/messages.h"

/* The scheduled starts of one monitor: ANCHOR + k × INTERVAL for k = 0, 1, …. Each start is delayed
 * by a random jitter, which does not add up. */
struct cadence {
	int64_t anchor_at_ms, interval_ms;
};
/* The first start after NOW_MS, without jitter. Missed starts are not made up for. */
int64_t cadence_next(const struct cadence *c, int64_t now_ms);
/* The jitter of one start, up to 2 % of the interval and 1.2 s. RANDOM is any number. */
int64_t cadence_jitter(const struct cadence *c, uint64_t random);

struct schedule;

/* Called at each start of JOB, which is borrowed: take a reference to keep it. ROUND is the
 * number of a confirmation round, or 0 for a scheduled check. */
typedef void (*schedule_run_fn)(void *arg, struct job *job, int64_t round);
/* Called when MONITOR is no longer assigned to this probe. */
typedef void (*schedule_drop_fn)(void *arg, const struct id *monitor);

struct schedule *schedule_new(struct loop *loop, int64_t min_interval_ms, schedule_run_fn run,
	schedule_drop_fn drop, void *arg);
void schedule_free(struct schedule *s); /* the function for dropped monitors is not called */
void schedule_apply(struct schedule *s, const struct orders *orders);
/* Sets the shortest interval. It applies from the next start of each monitor on. */
void schedule_set_min_interval(struct schedule *s, int64_t min_interval_ms);
int64_t schedule_count(const struct schedule *s);

#endif
