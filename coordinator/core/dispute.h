// SPDX-License-Identifier: MIT
/*
 * A disputed outage needs more evidence than a unanimous one. Pure.
 *
 * An outage is disputed while q seats say down, another seat says that the target works, and the
 * failures are doubtful: a path or a ban can cause them. The newest votes of the burst count. A
 * failure that is not doubtful, such as a 5xx or wrong content, is never overruled or delayed.
 *
 * From the start of the last round on, the watch wants a second opinion about each doubtful seat
 * (second_opinion.h), once per burst. A seat then
 *
 *   is overruled  if its second opinion succeeds;
 *   stands        with OPINIONS_DECIDE, if its second opinion fails too;
 *   waits         otherwise, because the probes of a region share most of their path. It stands in a
 *                 burst whose last round begins at least rule.dispute_ms after the dispute did, and
 *                 such a burst is ordered at that time.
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

/* Whether a path or a ban can be the cause of VOTE, which says down. */
bool dispute_is_doubtful(const struct vote *vote);

/* The instant from which the waits of a dispute count. It is read from the outage clock. */
int64_t dispute_since(const struct watch *w);

/* When the dispute of W gets its next burst; 0: it has none to come. */
int64_t dispute_due_at(const struct watch *w);

/* Sets the members of RULE that concern disputes from POLICY, whose `rounds` RULE has already. */
void dispute_resolve(const struct quorum_policy *policy, struct watch_rule *rule);

#endif
