// SPDX-License-Identifier: MIT
/*
 * The `failures` alert of a monitor that does not state expect.failures. Pure. packet_loss.h and,
 * partial.h can open it too.
 *
 * If a sustained share of the scheduled checks fails with target errors (dispute.h), an alert opens
 * that only informs. A total outage, a restart and the steady failure of one seat do not count.
 *
 * - Failures are pooled over the seats, since no path can cause them (dispute_is_path_error()).
 *   Confirmation rounds would bias the share: they follow failures, and behind a round-robin
 *   balancer they alternate.
 * - A failure counts when its voter reaches the target again, in a round or not. It never counts if
 *   it is one of SHARE_STEADY_CHECKS in a row, which the regional alert reports, or part of a
 *   confirmed outage.
 * - The window is 15 intervals, and longer if that makes fewer than 45 checks or 150 s. The alert
 *   opens when a tenth of the checks that are due in a window have failed, and the failures have
 *   gone on for four intervals and 30 s.
 * - It closes when at most a tenth of that number has been in the window for another window, and
 *   for 15 minutes.
 * - An outage that has an alert and lasts for three intervals voids the failures before it.
 * - These failures suppress a regional alert only if they move from seat to seat: see
 *   failure_share_explains().
 */
#ifndef QUORATE_CORE_FAILURE_SHARE_H
#define QUORATE_CORE_FAILURE_SHARE_H

#include "coordinator/core/alert.h"
#include "coordinator/core/partial/failures.h"

/*
 * This many consecutive failures of a voter are a regional fault. A higher number would delay the
 * regional alert; a lower one would often be reached by chance.
 */
#define SHARE_STEADY_CHECKS 4

/* A series of failures with no gap as long as the window. It is part of struct watch_notes. */
struct failure_share {
	struct failure_ring ring;  /* counts time from first_ms */
	int64_t first_ms, last_ms; /* starts of the first and last failed check; 0: there is none */
	uint32_t seats;            /* a bit for each seat that has seen a failure */
	uint16_t status;           /* the newest unexpected HTTP status; the caller sets it */
	uint8_t reason;            /* enum reason of the newest failure */
	bool has_alert; /* the current or last `failures` alert is not from expect.failures */
};

struct evaluation;
struct vote;
struct watch;
struct watch_voter;

bool failure_share_applies(const struct watch *w);
/* Whether VOTE is a failure of the kind that this rule counts. */
bool failure_share_counts(const struct vote *vote);
const struct failure_share *failure_share_of(const struct watch *w);
/*
 * The counted checks of the last *PERIOD_MS, which is the window, or less if the failures have
 * begun within it.
 */
struct failure_sum failure_share_sum(const struct watch *w, int64_t now_ms, int64_t *period_ms);
/*
 * Whether intermittent failures explain the down votes: all of them are target errors, no voter
 * fails steadily, and earlier failures were counted.
 */
bool failure_share_explains(const struct watch *w, int64_t now_ms);

/* ---- for the core */

/* Records the new vote of V. Only V is changed, because W need not have notes. */
void failure_share_record_vote(const struct watch *w, struct watch_voter *v, bool is_scheduled);
/* Adds the results that the voters have recorded to the share. Call first in an evaluation. */
void failure_share_update(struct watch *w, const struct evaluation *s);
/*
 * Discards the failures that the voters have not added to the share yet. With ALL, also resets the
 * share and the packet loss.
 */
void failure_share_forget(struct watch *w, bool all);
struct alert_signal failure_share_signal(const struct watch *w, const struct evaluation *s);
bool failure_share_needs_notes(const struct watch *w, int64_t now_ms);
void failure_share_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

#endif
