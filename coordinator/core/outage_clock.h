// SPDX-License-Identifier: MIT
/*
 * Measures how long a monitor has failed. Pure. The clock reads only checks, so no change of an alert, edit or stall resets it.
 * The waits of a dispute, of a critical `undetermined` alert and of wake_after all read it.
 *
 *   gauge     fills while, of the seats that vote now            drains otherwise   is full after
 *   --------  -------------------------------------------------  -----------------  -------------
 *   failing   q fail, or all, or by default more than half       as fast            4 x the wait
 *   certain   the same, and none disputes it (see is_certain())  4 times slower     the wait
 *   partial   q fail some of their checks (see partial.h)        as fast            4 x the wait
 *
 * A wait is over when one gauge is full. The gauges do not add up: a brief outage next to two broken paths stays brief. Until its
 * recovery is confirmed, an outage also goes on without any vote, and while one seat sees an error that no path can cause.
 * A clock that has been full is emptied when its outage is over, but not while the wake-up for it is still owed. The end of a mute
 * removes the outages that have ended before it.
 */
#ifndef QUORATE_CORE_OUTAGE_CLOCK_H
#define QUORATE_CORE_OUTAGE_CLOCK_H

#include "quorate/duration.h"

#include <stdbool.h>
#include <stdint.h>

/* Two broken paths often overlap for some minutes, so a disputed outage waits longer. */
#define DISPUTED_WAKE_TIMES   4
#define DISPUTED_EXTRA_MAX_MS (10 * MINUTE_MS)

/* A gauge drains so many times slower than it fills. */
#define FAILING_DRAIN 1
#define CERTAIN_DRAIN 4

struct outage_gauge {
	int64_t from_ms;            /* since when it fills; 0: it drains */
	int64_t until_ms, level_ms; /* the end of the previous filling, and the level then */
};

/* It is kept in the notes of a watch. An instant of 0 means none. */
struct outage_clock {
	struct outage_gauge failing, certain, partial;
	int64_t failed_at_ms, reached_at_ms; /* starts of the newest failed and successful check */
	int64_t series_from_ms, series_until_ms; /* of failed votes without a long pause */
	bool was_full;
	bool was_unsteady;          /* when it became full */
	bool is_muted, owes_waking; /* see outage_clock_attend() */
};

/* For each gauge that fills, when an unbroken outage would have begun to reach its level; otherwise 0. */
struct outage_reading {
	int64_t failing_at_ms, certain_at_ms;
	int64_t total_at_ms; /* since when every check and sample has failed; a ban does not count */
};

struct evaluation;
struct watch;

struct outage_reading outage_clock_read(const struct watch *w);
/* When the wait WAIT_MS is over if the votes stay as they are; INT64_MAX: never. */
int64_t outage_clock_full_at(struct outage_reading reading, int64_t wait_ms);
/* The start of the newest successful check or sample, or 0. partial_resume() counts as one. */
int64_t outage_clock_worked_at(const struct watch *w);
bool outage_clock_is_empty(const struct watch *w, int64_t now_ms);
/* For how long the monitor had worked before the present failure; 0: it had not failed before; 1: too briefly for a vote. */
int64_t outage_clock_break_ms(const struct watch *w);
/* Whether failures that are BREAK_MS apart are one unsteady failure, such as a crash loop. */
bool outage_clock_is_unsteady(int64_t break_ms, int64_t wait_ms);
/* Precedes an evaluation. OWES_WAKING: a wake-up is planned for the outage, but no attempt has begun. W must have notes. */
void outage_clock_attend(struct watch *w, bool is_muted, bool owes_waking);

/* ---- for the core */

/* The wait of W itself: wake_after, or alert.after if that is longer. */
int64_t outage_clock_wait_ms(const struct watch *w);
/* Whether an alert may report the outage of W: its wait has ended at AT_MS (see recheck_await()), or it joins a wake-up. */
bool outage_clock_await(struct watch *w, int64_t at_ms, int64_t now_ms);
/* The level at which the gauges `failing` and `partial` are full. */
int64_t outage_clock_long_wait_ms(int64_t wait_ms);
/* The reading of the gauge `partial`, even if the failures are too few for an outage. */
int64_t outage_clock_partial_at(const struct watch *w);
void outage_clock_follow_partial(struct watch *w, bool fills, int64_t now_ms);
/* In each evaluation, after outage_times_follow(). */
void outage_clock_follow(struct watch *w, const struct evaluation *s);
/* After an alert may have closed. */
void outage_clock_settle(struct watch *w, int64_t now_ms);
/* When the outage of a flapping monitor that works is over; INT64_MAX: when its alert closes. */
int64_t outage_clock_over_at(const struct watch *w);

#endif
