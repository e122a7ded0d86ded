// SPDX-License-Identifier: MIT
/*
 * Measures how long a monitor has failed. Pure.
 *
 * PROBLEM. An outage pages when it has lasted for wake_after. A plain timer would start again at
 * each brief recovery, so a crash loop would never page. A timer that belongs to an alert would
 * also be reset by a change of the alert, an edit or a stall.
 *
 * METHOD. Three leaky buckets, called gauges, depend only on the checks. Each gains a second per
 * second while its condition holds, and drains otherwise. A wait is over when one gauge is full.
 * The waits of wake_after, of a dispute and of a critical `undetermined` alert all use this clock.
 *
 *   gauge    fills while                                        drains          is full after
 *   -------  -------------------------------------------------  --------------  -------------
 *   failing  enough seats vote down                             as fast         4 x the wait
 *   certain  the same, and none disputes it (see is_certain())  4 times slower  the wait
 *   partial  a quorum fails some of its checks (see partial.h)  as fast         4 x the wait
 *
 * A quorum is always enough. If some seats are silent, all of the voting seats are enough too, and
 * under a majority policy (the default) so are more than half of them.
 *
 * EXAMPLE. wake_after is 2 minutes. The times are those at which the votes change.
 *
 *         failing  certain
 *   0:00      0 s      0 s  All seats fail.
 *   1:00     60 s     60 s  The target recovers.
 *   1:40     20 s     50 s  All seats fail again. The gauges have lost 40 s and 10 s.
 *   2:50     90 s    120 s  `certain` is full. The outage pages after a recheck (recheck.h).
 *
 * If two seats time out from 0:00 on while the third reaches the target, only `failing` fills, and
 * the outage pages at 8:00.
 *
 * The longer wait exceeds the wait by at most DISPUTED_EXTRA_MAX_MS. The gauges are not added
 * together, so a brief outage next to two broken paths stays brief. Until its recovery is
 * confirmed, an outage also continues while no seat votes, and while one seat sees a target error
 * (dispute.h). A clock that has been full is emptied when its outage is over, unless the page for
 * it is still pending. The end of a mute discards the outages that ended before it.
 */
#ifndef QUORATE_CORE_OUTAGE_CLOCK_H
#define QUORATE_CORE_OUTAGE_CLOCK_H

#include "quorate/duration.h"

#include <stdint.h>

/*
 * Two broken paths often overlap for some minutes, so a disputed outage waits four times as long,
 * but at most ten minutes longer. A longer wait would avoid more false pages, and delay true ones:
 * guarantee 2 in docs/waking.md allows 10 minutes, of which this takes 8.
 */
#define DISPUTED_WAKE_TIMES   4
#define DISPUTED_EXTRA_MAX_MS (10 * MINUTE_MS)

/*
 * A gauge drains this many times slower than it fills. So disputed failures add up if they take
 * more than half of the time, and certain ones if they take more than a fifth. A slower drain would
 * also add up unrelated restarts.
 */
#define FAILING_DRAIN 1
#define CERTAIN_DRAIN 4

struct outage_gauge {
	int64_t from_ms;            /* when the gauge began to fill; 0: it is draining */
	int64_t until_ms, level_ms; /* when it last stopped filling, and its level then */
};

/* Part of struct watch_notes. A time of 0 means none. */
struct outage_clock {
	struct outage_gauge failing, certain, partial;
	int64_t failed_at_ms, reached_at_ms; /* starts of the newest failed and successful check */
	/* The newest series of down votes without a gap longer than PARTIAL_STEADY_DOWN_MS. */
	int64_t series_from_ms, series_until_ms;
	/* A wait has ended during this outage, and a recheck has confirmed it. */
	bool was_full;
	/* outage_clock_is_unsteady() applied when the clock became full. */
	bool was_unsteady;
	bool is_muted, has_pending_page; /* see outage_clock_set_paging_state() */
};

/* The effective start of each gauge that is filling, which is now minus its level; otherwise 0. */
struct outage_reading {
	int64_t failing_at_ms, certain_at_ms;
	/* Since when every check and sample has failed; a ban does not count. */
	int64_t total_at_ms;
};

struct evaluation;
struct watch;

struct outage_reading outage_clock_read(const struct watch *w);
/* When the wait WAIT_MS is over if the votes stay as they are; INT64_MAX: never. */
int64_t outage_clock_full_at(struct outage_reading reading, int64_t wait_ms);
/* The start of the newest successful check or sample; 0: none is known. */
int64_t outage_clock_last_success_at(const struct watch *w);
bool outage_clock_is_empty(const struct watch *w, int64_t now_ms);
/*
 * How long the monitor had worked before the current failure. 0: it had not failed before. 1: only
 * a sample saw it work.
 */
int64_t outage_clock_break_ms(const struct watch *w);
/* Whether failures that are BREAK_MS apart are one unsteady failure, such as a crash loop. */
bool outage_clock_is_unsteady(int64_t break_ms, int64_t wait_ms);
/*
 * Passes the state of the notifications to the clock. Call before an evaluation. HAS_PENDING_PAGE:
 * a page is planned for the outage, but no delivery has begun. W must have notes.
 */
void outage_clock_set_paging_state(struct watch *w, bool is_muted, bool has_pending_page);

/* ---- for the core */

/* The monitor's wait, regardless of routes: wake_after, or alert.after if that is longer. */
int64_t outage_clock_wait_ms(const struct watch *w);
/*
 * Whether an alert may report the outage of W now. It may if the wait has ended at AT_MS and is
 * rechecked, or if alert.after is over and another monitor of its host is paging. Otherwise this
 * schedules the recheck.
 */
bool outage_clock_confirm_due(struct watch *w, int64_t at_ms, int64_t now_ms);
/* The level at which the gauges `failing` and `partial` are full. */
int64_t outage_clock_long_wait_ms(int64_t wait_ms);
/* The effective start of the gauge `partial`, whatever the phase is; 0: it is not filling. */
int64_t outage_clock_partial_at(const struct watch *w);
void outage_clock_update_partial(struct watch *w, bool fills, int64_t now_ms);
/* Updates `failing` and `certain`. Call in each evaluation, after outage_times_update(). */
void outage_clock_update(struct watch *w, const struct evaluation *s);
/* Empties or limits the gauges if the outage is over. Call after an alert may have closed. */
void outage_clock_reset_if_over(struct watch *w, int64_t now_ms);
/* When the outage of a flapping monitor that is up again ends; INT64_MAX: when its alert closes. */
int64_t outage_clock_over_at(const struct watch *w);

#endif
