// SPDX-License-Identifier: MIT
/*
 * Slows confirmations down, so that they never cause or prolong an outage. Scheduled checks are
 * spread over the interval, but the checks of a burst reach the target together, and a target with
 * a rate limit or one worker then serves only one of them. Pure.
 *
 * - Status 429 in a check that was not scheduled does not vote. Such checks are those of rounds,
 *   second opinions, and the first of each voter and revision. Neither does a 429 in a scheduled
 *   check that began while a burst was checking.
 * - A burst may speed up a decision, but not veto it for ever. When the scheduled checks alone have
 *   contradicted the confirmed state for two intervals, they decide: down if no seat says that the
 *   target works, and up by the quorum.
 * - A 429 in a round or a first check, and a recovery that scheduled checks see but bursts do not,
 *   show that the target needs a slower pace. Simultaneous bursts become staggered, and staggered
 *   ones stop, but not before one has had as many 429s as there are voters.
 *   The slower pace lasts for PACE_LASTS_MS.
 *
 * A staggered burst fits between two scheduled checks. Where that leaves less than a second between
 * two checks, there is no burst.
 */
#ifndef QUORATE_CORE_CONFIRM_PACE_H
#define QUORATE_CORE_CONFIRM_PACE_H

#include "coordinator/core/watch.h"

/* One day. Each return to the fast pace may hit the limit again; the slow pace delays alerts. */
#define PACE_LASTS_MS 86400000

/* The time to leave between the unscheduled checks of two voters; 0: they may check together. */
int64_t confirm_pace_stagger_ms(const struct watch *w);
/* Whether the rule and the target allow extra checks. */
bool confirm_pace_allows_bursts(const struct watch *w);

#endif
