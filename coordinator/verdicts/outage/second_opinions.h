// SPDX-License-Identifier: MIT
/*
 * Requests second opinions (core/outage/second_opinion.h) from probes without a seat.
 *
 * Such a probe is assigned a copy of the monitor under a new id, checks it at once, and loses the
 * assignment with its first result. This works with probes of any version. The result cannot become
 * a vote or enter the history, because no registered monitor has that id.
 */
#ifndef QUORATE_VERDICTS_SECOND_OPINIONS_H
#define QUORATE_VERDICTS_SECOND_OPINIONS_H

#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/verdicts/internal.h"

/* Frees the opinion state of WD if its changed monitor no longer allows second opinions. */
void second_opinions_free_if_disabled(struct watched_monitor *wd, const struct registered *entry);
/*
 * Few monitors need opinion state at any time. The first function allocates it for a burst that
 * confirms an outage, and the second frees it once the opinions are obsolete.
 */
void second_opinions_prepare(struct watched_monitor *wd);
void second_opinions_free_if_obsolete(struct watched_monitor *wd);
/* Withdraws the requests of WD from the probes. */
void second_opinions_withdraw(struct watched_monitor *wd);
/* Frees the opinion state without calling the fleet, which may be closed already. */
void second_opinions_free(struct watched_monitor *wd);
/* Requests the opinions that the watch lists from index FIRST on. */
void second_opinions_ask(struct watched_monitor *wd, int first);
/*
 * Returns the field "second_opinion" for the vote of the voter KEY, as a new reference. NULL: there
 * is no opinion on that vote in the current outage or dispute.
 */
json_t *second_opinions_of_vote(const struct watched_monitor *wd, uint32_t key, int64_t now_ms);
/*
 * Lists the regions in which no probe can give a second opinion: {"applies", "without": [regions],
 * "words"}, a new reference. For monitors with quorum.second_opinion.
 */
json_t *second_opinions_explain(const struct watched_monitor *wd);

#endif
