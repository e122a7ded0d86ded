// SPDX-License-Identifier: MIT
/*
 * One cause, one wake-up (law 12 of the planner). The *companions* of an alert are the members of its cause that its wake-up selects.
 * Outages of another organization join only on a channel that both have: one of the operator or the provider.
 */
#ifndef QUORATE_ALERTS_COMPANIONS_H
#define QUORATE_ALERTS_COMPANIONS_H

#include "coordinator/alerts/internal.h"

struct companions {
	struct companion *item;
	size_t n;
};

/* Runs the planner for those that wait for a channel which the last run of ALERT wakes, and lets these channels wait for their messages.
 * IS_EVENT: that run was for an event. */
struct companions companions_gather(struct alerts *a, struct open_alert *alert, bool is_event);
/* Follows the commit of that alert, and frees C. */
void companions_commit(struct alerts *a, struct companions *c);
/* To be called at each review. Shortly before ALERT wakes, has its companions rechecked, so that none joins on old votes. Nothing waits for that. */
void companions_recheck(struct alerts *a, struct open_alert *alert, int64_t wall_ms);

#endif
