// SPDX-License-Identifier: MIT
/*
 * Groups the alerts of one cause into one page (law 12 in core/planner/planner.h). The alert that
 * pages first is the *leader*, and the alerts that join its page are its *companions*. Outages of
 * another organization join only on a shared channel, which is the operator's or the provider's.
 */
#ifndef QUORATE_ALERTS_COMPANIONS_H
#define QUORATE_ALERTS_COMPANIONS_H

#include "coordinator/alerts/internal.h"

struct companions {
	struct companion *item;
	size_t n;
};

/*
 * Runs the planner for the companions that are waiting to page a channel which the last run of
 * ALERT pages. Those channels are held briefly, so that one digest has all the messages. IS_EVENT
 * says whether that run was for an event.
 */
struct companions companions_gather(struct alerts *a, struct open_alert *alert, bool is_event);
/* Commits the notifications of C, and frees it. Call after committing the leader. */
void companions_commit(struct alerts *a, struct companions *c);
/*
 * Requests rechecks of the companions shortly before ALERT pages, so that none joins on stale
 * votes. The page does not wait for the results. Call at each review.
 */
void companions_recheck(struct alerts *a, struct open_alert *alert, int64_t wall_ms);

#endif
