// SPDX-License-Identifier: MIT
/*
 * A disputed outage needs more evidence than a unanimous one. Pure.
 *
 * A *path error* is a failure that the network path or a ban can cause, such as a timeout; a seat
 * with one is *doubtful*. Any other failure, such as a 5xx or wrong content, is a *target error*,
 * which is never overruled or delayed. An outage is *disputed* while a quorum of q seats has path
 * errors, and another seat reaches the target. The newest votes of the burst count.
 *
 * From the start of the last round on, the watch requests a second opinion about each doubtful seat
 * (second_opinion.h), once per burst. A seat then
 *
 *   is overruled  if its second opinion succeeds;
 *   stands        with OPINIONS_DECIDE, if its second opinion fails too;
 *   waits         otherwise, because the probes of a region share most of their path. It stands
 *                 in a burst whose last round begins at least rule.dispute_ms after the dispute
 *                 did, and such a burst is ordered at that time.
 *
 * The burst is confirmed as soon as q seats stand, and fails when that has become impossible. A
 * dispute ends when the monitor is confirmed as down, or the votes say that it works.
 *
 * With OPINIONS_DELAY all of this only delays: after DISPUTE_MAX_MS a burst is confirmed by its
 * rounds alone. Without bursts there are no second opinions, and scheduled checks end the wait.
 *
 * The wait for a shared fault (shared_fault.h) precedes all of this, and needs no second opinions.
 */
#ifndef QUORATE_CORE_DISPUTE_H
#define QUORATE_CORE_DISPUTE_H

#include "coordinator/core/watch.h"

/* Whether the down vote VOTE is a path error: the network path or a ban can be its cause. */
bool dispute_is_path_error(const struct vote *vote);

/* The start of the dispute: from the outage clock, or else the start of the newest burst. */
int64_t dispute_since(const struct watch *w);

/* When the dispute of W needs its next burst; 0: it needs none. */
int64_t dispute_due_at(const struct watch *w);

/* Sets the fields of RULE that concern disputes from POLICY. rule->rounds must be set already. */
void dispute_resolve_policy(const struct quorum_policy *policy, struct watch_rule *rule);

#endif
