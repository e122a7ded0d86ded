// SPDX-License-Identifier: MIT
/*
 * An open alert must not hide a worse failure than the one for which it was routed or acknowledged. Pure. With wake_after, the
 * alert gets a CHANGE when this has lasted for that time:
 *
 *   alert         was about                    and now
 *   ------------  ---------------------------  -------------------------------------------------
 *   down          a ban                        most failing seats have another error
 *   down          a disputed outage            the outage is certain; once per alert
 *   flapping      brief outages                the target is down; its recovery is a CHANGE too
 *   undetermined  some silent seats            no seat votes
 *
 * The rows of down also apply to a critical undetermined alert, and to a flapping one that has announced the outage.
 */
#ifndef QUORATE_CORE_WORSENING_H
#define QUORATE_CORE_WORSENING_H

#include <stdbool.h>
#include <stdint.h>

/* It is kept in the notes of a watch. An instant of 0 means none. */
struct worsening {
	int64_t severe_since_ms;  /* since when the outage is worse than its alert says */
	int64_t recovered_at_ms;  /* the end of an announced outage, while the clock stays full */
	int reason;               /* enum reason, with which the outage began or a ban ended */
	bool is_blocked;          /* the target refuses all seats that vote */
	bool is_ban, is_disputed; /* what the alert of the outage is about */
	bool is_announced;        /* the flapping alert has announced the present outage */
	bool had_votes;           /* while the undetermined alert was open */
};

struct evaluation;
struct watch;

/* Follows the other decisions of an evaluation. */
void worsening_apply(struct watch *w, struct evaluation *s);
/* When the down or flapping alert of W, which is down, gets that CHANGE if the votes stay as they are; INT64_MAX: never.
 * *SINCE_MS is the start of the worse failure, or 0 if it is no worse. */
int64_t worsening_due_at(const struct watch *w, int64_t *since_ms);

#endif
