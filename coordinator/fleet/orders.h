// SPDX-License-Identifier: MIT
/*
 * What one probe has to be told: its assignments as a log of changes. Each change has a revision;
 * the probe says which revision it has, and gets what came after, oldest first, as much as fits
 * into one message. No part numbers are needed: what changes meanwhile simply stands further down
 * the log.
 */
#ifndef QUORATE_ORDERS_H
#define QUORATE_ORDERS_H

#include "coordinator/registry/registry.h"
#include "proto/messages.h"

/* There is one for each seat of each monitor, so its size matters. */
struct order {
	struct id monitor;
	int64_t revision;
	int32_t early_in_ms; /* see struct assignment */
	uint8_t seat, n_seats;
	bool dropped, is_trial;
	UT_hash_handle hh;
	/* Only a trial has room for this one entry: what is to be checked, at once, since the registry does not know it. Borrowed
	 * until it is dropped. */
	struct monitor *trial[];
};

struct order_log {
	struct order *by_monitor; /* its list is the log, in the order of the revisions */
	int64_t revision;         /* of the newest change */
	int n_assigned;
	int64_t forgotten; /* no order up to this revision is dropped */
	/* Where the last search for a revision ended, since the next one is usually near. NULL: before the oldest order. */
	struct order *cursor;
	int64_t n_visits; /* the orders that searches have passed; tests bound it */
};

void order_log_clear(struct order_log *log);
/* A change of seat, or of the monitor itself: always a new revision. */
void order_log_assign(struct order_log *log, const struct id *monitor, int seat, int n_seats);
/* Sets the delay of the early check in the assignment that was just made. */
void order_log_delay_early(struct order_log *log, const struct id *monitor, int64_t in_ms);
/* Like order_log_assign(), for a monitor that is not registered. */
void order_log_try(struct order_log *log, struct monitor *m);
void order_log_drop(struct order_log *log, const struct id *monitor);
/* The same assignment once more, when MONITOR is assigned now: false, it is not. */
bool order_log_again(struct order_log *log, const struct id *monitor);
/* The same for all assignments. */
void order_log_all_again(struct order_log *log);
/* Whether MONITOR is assigned now, and its revision. */
bool order_log_has(const struct order_log *log, const struct id *monitor, int64_t *revision);
/* Forgets dropped orders up to REVISION: the probe has heard of them (or, with a new session, never
 * will have to). */
void order_log_forget(struct order_log *log, int64_t revision);
/* Whether order_log_encode() has a change to send after SINCE. Comparing SINCE with log->revision does not show that,
 * because the newest change may be a drop that was forgotten. */
bool order_log_has_after(const struct order_log *log, int64_t since);

/*
 * The changes after SINCE as an encoded orders message (malloc()ed), at most MESSAGE_MAX_BYTES.
 * SNAPSHOT: the session's first contents are not complete yet; *SNAPSHOT turns false with the
 * message that completes them. Of ALONG reset, bursts and pins are sent as they are.
 */
char *order_log_encode(struct order_log *log, struct registry *registry, int64_t since,
	const struct orders *along, bool *snapshot, int64_t wall_ms, size_t *size_bytes);

#endif
