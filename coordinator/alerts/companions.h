// SPDX-License-Identifier: MIT
/*
 * One cause, one wake-up (law 12 of the planner). The *companions* of an alert are the active alerts with its cause (causes.h) and, if
 * it reports an outage, the other outages of its host. Above FRESH_RUNS_MAX open alerts there are none, which bounds the search.
 * Outages of another organization join only on a channel that both have: one of the operator or the provider.
 */
#ifndef QUORATE_ALERTS_COMPANIONS_H
#define QUORATE_ALERTS_COMPANIONS_H

#include "coordinator/alerts/internal.h"

#define COMPANIONS_MAX 500 /* they are committed in one turn of the loop */

struct companions {
	struct strings channels; /* that can take them along; the caller frees only `item` */
	struct open_alert *alert[COMPANIONS_MAX];
	size_t n;
};

/* Finds those that wait for a channel which the last run of ALERT wakes, and lets these channels wait for their messages. */
void companions_find(struct alerts *a, struct open_alert *alert, struct companions *out);
/* To be called at each review. Shortly before ALERT wakes, has its companions rechecked, so that none joins on old votes. Nothing waits for that. */
void companions_recheck(struct alerts *a, struct open_alert *alert, int64_t wall_ms);

#endif
