// SPDX-License-Identifier: MIT
/*
 * Checks the target again before a page, because older votes may describe an outage that has ended.
 * Pure.
 *
 * A time, such as the end of a wait, is *rechecked* when all votes that support the alert come from
 * checks that began then or later. Otherwise a burst is ordered. A burst from then or later also
 * suffices once it has timed out, so that silent probes cannot hide an outage. If the target
 * tolerates no bursts, its scheduled checks are awaited. With rounds = 0, the last votes decide.
 */
#ifndef QUORATE_CORE_RECHECK_H
#define QUORATE_CORE_RECHECK_H

#include <stdint.h>

/* Part of struct watch_notes. A time of 0 means none. */
struct recheck {
	int64_t done_at_ms;      /* the latest instant that is rechecked */
	int64_t needed_at_ms;    /* the earliest time that the last evaluation needed rechecked */
	int64_t requested_at_ms; /* the latest time passed to recheck_request() */
};

struct evaluation;
struct watch;

/* The latest instant that is rechecked; INT64_MIN: none is. */
int64_t recheck_done_at(const struct watch *w);
/* Whether the recheck counts as done only because no probe responded in time. */
bool recheck_has_timed_out(const struct watch *w);
/* Asks for a recheck of AT_MS. W must have notes, and the caller has to call watch_tick(). */
void recheck_request(struct watch *w, int64_t at_ms);

/* ---- for the core */

/*
 * Whether AT_MS, which may be INT64_MAX, has passed and is rechecked. If not, this schedules the
 * recheck and another evaluation of W.
 */
bool recheck_confirm_due(struct watch *w, int64_t at_ms, int64_t now_ms);
void recheck_update(struct watch *w, const struct evaluation *s);
/* When a burst has to begin; INT64_MAX: none is needed. */
int64_t recheck_burst_at(const struct watch *w, int64_t now_ms);
void recheck_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

#endif
