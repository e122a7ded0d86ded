// SPDX-License-Identifier: MIT
/*
 * When an outage began and ended, according to the checks. Pure. These times do not depend on when
 * the change was confirmed, or when an alert followed. All are starts of checks.
 *
 * BEGINNING. The instant from which a quorum of q seats has failed without a break. A voter's
 * checks have a break where one succeeded, or where the results of more than an interval are
 * missing.
 *
 * END. The first vote of the confirmed recovery. A seat that worked while q others still failed is
 * not part of the recovery.
 *
 * Results that arrive too late to vote, such as those buffered during a restart, count for both.
 */
#ifndef QUORATE_CORE_OUTAGE_TIMES_H
#define QUORATE_CORE_OUTAGE_TIMES_H

#include "coordinator/core/watch.h"

/* The verdict of VOTE, which may be too old to count in the quorum; NONE: it is unusable. */
enum verdict outage_times_verdict(const struct watch *w, const struct vote *vote, int64_t now_ms);
/*
 * Records a result of probe KEY that is too old to vote. Pass such results sorted by time, in
 * either direction.
 */
void outage_times_record_late(
	struct watch *w, uint32_t key, const struct vote *vote, int64_t now_ms);
/*
 * Excludes failures before AT_MS from outages, because of a maintenance or a pause. No alert starts
 * earlier.
 */
void outage_times_exclude_before(struct watch *w, int64_t at_ms);

/* ---- after a restart */

/*
 * Restores a change to DOWN (false: to up) that began at SINCE_MS and was confirmed before the
 * restart. Returns false, and ignores the change, if newer checks contradict it.
 */
bool outage_times_restore(struct watch *w, bool down, int64_t since_ms);
/*
 * Lets rule.after_ms and rule.recovered_after_ms count from a change before STARTED_AT_MS, the
 * start of the coordinator. Call after watch_tick(). Returns whether another tick is needed.
 */
bool outage_times_resume_delay(struct watch *w, int64_t started_at_ms, int64_t now_ms);

#endif
