// SPDX-License-Identifier: MIT
/*
 * The results that the coordinator has not stored yet. They are in memory, with a limit, and the
 * oldest one is dropped first. This file decides what is sent next, but not when. An entry waits to
 * be sent, is in flight (in the report under way), or was seen: its vote counted, but the
 * coordinator could not store it, so it is sent again with the same sequence number.
 *
 * With a spool, results that are not stored within BACKLOG_SPOOL_MS are also written to disk, and
 * memory holds only the newest of them. The others, and those from an earlier run, are read from
 * the disk for one flight ("lent").
 *
 * The newest result of each monitor is kept in any case, because a new session begins with them.
 */
#ifndef QUORATE_PROBE_BACKLOG_H
#define QUORATE_PROBE_BACKLOG_H

#include "probe/link/spool.h"
#include "quorate/result.h"

/* Results up to this age can still be votes. The coordinator's limit is min(interval / 2, 10 s). */
#define BACKLOG_LATE_MS 10000

/* When the oldest result that is not stored has this age, all results that are not on disk are
 * written. The agent allows more for those that it holds back (report_delay.h). */
#define BACKLOG_SPOOL_MS 800

struct backlog_entry {
	struct result *result; /* owned; NULL: packed, because only its monitor still needs it */
	uint32_t *packed;      /* the packed result while `result` is NULL */
	int64_t duration_ms;
	/* Monotonic. For a lent entry it is computed with the wall clock, and always too old for a
	 * vote. */
	int64_t ended_at_ms;
	int refs; /* one for the list, one for `newest` */
	bool listed, again, fresh, lent;
	struct spool_place place;
	struct backlog_entry *prev, *next;
	struct backlog_entry *older, *newer; /* neighbours in `fresh` */
};

struct backlog_newest;

struct backlog {
	/* Limit for entries that wait or were seen; those of a report are not counted. */
	int64_t max;
	int64_t n, n_again; /* entries in the lists; those that are waiting and go first */
	int64_t n_waiting, n_seen, n_flying, n_lent;
	int64_t dropped;     /* number since the start of the probe */
	struct spool *spool; /* borrowed; NULL: none */
	struct id boot;
	int64_t spool_after_ms; /* not before this instant, because the disk has failed */
	int64_t last_sequence;
	/* These lists are sorted, the highest sequence number first. */
	struct backlog_entry *waiting;
	struct backlog_entry *flight;
	struct backlog_entry *seen;
	struct backlog_entry *lent;    /* entries from the disk in flight; not counted in n */
	struct backlog_entry *fresh;   /* neither stored nor on disk, the oldest first */
	struct backlog_newest *newest; /* the newest result of each monitor */
};

void backlog_init(struct backlog *b, int64_t max);
void backlog_clear(struct backlog *b);
/* From now on results are also kept in SPOOL. BOOT is the run of the probe that they belong to. */
void backlog_use_spool(struct backlog *b, struct spool *spool, const struct id *boot);
void backlog_set_max(struct backlog *b, int64_t max);

/* Adds a result, whose content now belongs to B, and gives it the next sequence number. */
void backlog_add(struct backlog *b, struct result *take, int64_t ended_at_ms);
/* The newest result of MONITOR, borrowed until B changes; NULL: there is none. */
const struct backlog_entry *backlog_newest(struct backlog *b, const struct id *monitor);
/* Whether something is waiting that should be sent at once: a failure or confirmation that can
 * still be a vote, or a result that a new session begins with. */
bool backlog_urgent(const struct backlog *b, int64_t now_ms);

/* When to call backlog_spool() next: there is something to write, or a failed disk should be tried
 * again. INT64_MAX: not needed. */
int64_t backlog_spool_at_ms(const struct backlog *b);
/* Writes some of the results to the spool, the oldest first. The time for this is limited, so the
 * caller has to come again. */
void backlog_spool(struct backlog *b, int64_t now_ms);
/* Writes all results to the spool, when the program exits. */
void backlog_spool_all(struct backlog *b, int64_t now_ms);
/* The number of waiting results in memory and on disk, without those in flight. */
int64_t backlog_count(const struct backlog *b);
int64_t backlog_dropped(const struct backlog *b);

/*
 * Moves up to N entries into flight and returns their number. Nothing may be in flight before. OUT
 * gets the entries, borrowed, in the order of sending: in a new session first the newest result of
 * each monitor; then failures and confirmations that are not late; then the newest ones. The rest
 * is filled with up to N_HISTORY entries that were seen before or are on disk.
 */
size_t backlog_take(
	struct backlog *b, struct backlog_entry **out, size_t n, size_t n_history, int64_t now_ms);
/* These end the flight: the results were stored, were only seen, or have to be sent again. */
void backlog_flight_stored(struct backlog *b);
void backlog_flight_seen(struct backlog *b);
void backlog_flight_return(struct backlog *b);
void backlog_flight_drop(struct backlog *b); /* they are lost, and counted as dropped */

/* For a new session: nothing is in flight or seen any more, and the newest result of each monitor
 * is sent first. */
void backlog_renew(struct backlog *b);
/* The probe does not check MONITOR any more, so its newest result is not sent again. */
void backlog_forget(struct backlog *b, const struct id *monitor);
/* The monotonic clock stood still for GAP_MS, because the machine slept. Results are older by
 * that. */
void backlog_age(struct backlog *b, int64_t gap_ms);

#endif
