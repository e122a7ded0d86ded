// SPDX-License-Identifier: MIT
/*
 * The `undetermined` alert, for monitors with too few votes for a decision. Pure. The rule counts
 * only votes, so it covers every cause of their absence.
 *
 * 1. A monitor is *unjudged* while its decision is UNDETERMINED, while fewer seats vote than the
 *    quorum q, or while most of the voting seats fail but are fewer than q. In
 *    the last two cases it can still be up, but no outage could be confirmed.
 * 2. When that has lasted for undetermined_after_ms, its `undetermined` alert opens with the
 *    severity UNKNOWN. No alert about a probe replaces it.
 * 3. The severity is CRITICAL once the outage clock is full, or its host is paged. The alert then
 *    opens early, unless the policy states a longer time. It stays critical if the failing seat
 *    falls silent, but not if its votes are excluded. It continues as the down alert, like a
 *    regional one.
 * 4. While no seat says up in an undetermined decision, no regional alert opens.
 */
#ifndef QUORATE_CORE_UNJUDGED_H
#define QUORATE_CORE_UNJUDGED_H

#include "coordinator/core/watch.h"

/* Whether a monitor with this DECISION and TALLY is unjudged (rule 1). */
bool unjudged_applies(const struct watch *w, enum decision decision, const struct tally *tally);
/*
 * Whether all seats that vote say down, or more than half of them if the policy asks for a
 * majority.
 */
bool unjudged_most_fail(const struct watch *w, const struct tally *tally);
/* When the check after the newest vote was due; 0: no vote is known. */
int64_t unjudged_silent_since(const struct watch *w);
/* Whether the decision is undetermined and no seat votes up (rule 4). */
bool unjudged_has_no_up_vote(enum decision decision, const struct tally *tally);
/*
 * Whether too few seats of W vote to confirm an outage. MARGIN is its tolerance_margin(). Voters
 * that were seated at SEATED_AT_MS count as voting until their first result is overdue.
 */
bool unjudged_lacks_quorum(const struct watch *w, int margin, int64_t seated_at_ms, int64_t now_ms);

#endif
