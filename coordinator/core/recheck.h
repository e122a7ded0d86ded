// SPDX-License-Identifier: MIT
/*
 * A wait ends only with checks that began when it was over, since older votes may describe an outage that has ended. Pure.
 *
 * An instant is *rechecked* when the votes that support an alert are all from then or later. A burst is ordered if they are not.
 * A burst from then or later also suffices once it has timed out, so silent probes hide no outage. A target that tolerates no
 * bursts waits for its scheduled checks. With rounds = 0, the last votes decide.
 */
#ifndef QUORATE_CORE_RECHECK_H
#define QUORATE_CORE_RECHECK_H

#include <stdbool.h>
#include <stdint.h>

/* It is kept in the notes of a watch. An instant of 0 means none. */
struct recheck {
	int64_t done_at_ms;      /* the latest instant that is rechecked */
	int64_t needed_at_ms;    /* the earliest one for which the last evaluation has waited */
	int64_t requested_at_ms; /* the one for which the caller waits */
};

struct evaluation;
struct watch;

/* The latest instant that is rechecked; INT64_MIN: none is. */
int64_t recheck_done_at(const struct watch *w);
/* Whether that rests on a burst to which no probe has responded. */
bool recheck_has_timed_out(const struct watch *w);
/* Asks for a recheck of AT_MS. W must have notes, and the caller has to call watch_tick(). */
void recheck_request(struct watch *w, int64_t at_ms);

/* ---- for the core */

/* Whether AT_MS, which may be INT64_MAX, has passed and is rechecked. If not, W is evaluated again when that changes. */
bool recheck_await(struct watch *w, int64_t at_ms, int64_t now_ms);
void recheck_follow(struct watch *w, const struct evaluation *s);
/* When a burst has to begin; INT64_MAX: none is needed. */
int64_t recheck_burst_at(const struct watch *w);
void recheck_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

#endif
