// SPDX-License-Identifier: MIT
/*
 * An open alert must not hide a worse failure than the one for which it was routed or acknowledged.
 * Pure. The alert gets a WATCH_CHANGE when the worse failure has lasted for
 * wake_after:
 *
 *   alert         was about                    and now
 *   ------------  ---------------------------  -------------------------------------------------
 *   down          a ban                        most failing seats have another error
 *   down          a disputed outage            the outage is certain; once per alert
 *   flapping      brief outages                the target is down; its recovery is a CHANGE too
 *   undetermined  some silent seats            no seat votes
 *
 * The rows of down also apply to a critical undetermined alert, and to a flapping one that has
 * announced the outage.
 */
#ifndef QUORATE_CORE_WORSENING_H
#define QUORATE_CORE_WORSENING_H

#include "quorate/reason.h"

#include <stdint.h>

/* Part of struct watch_notes. A time of 0 means none. */
struct worsening {
	int64_t severe_since_ms; /* since when the outage is worse than its alert says */
	/* When the last announced outage ended; reset with the outage clock. */
	int64_t recovered_at_ms;
	enum reason reason;       /* at the start of the outage, or after a ban ended */
	bool is_blocked;          /* the target bans all seats that vote */
	bool is_ban, is_disputed; /* what the alert last reported about the outage */
	bool is_announced;        /* the flapping alert has announced the present outage */
	bool had_votes;           /* a seat has voted while the undetermined alert was open */
};

struct evaluation;
struct watch;

/* Reports a worse failure. Call after the other alerts of an evaluation are decided. */
void worsening_update_alerts(struct watch *w, struct evaluation *s);
/*
 * When the down or flapping alert of W, which is down, reports a worse failure if the votes stay as
 * they are; INT64_MAX: never. *SINCE_MS is the start of the worse failure, or 0 if it is no worse.
 */
int64_t worsening_due_at(const struct watch *w, int64_t *since_ms);

#endif
