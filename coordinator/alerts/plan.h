// SPDX-License-Identifier: MIT
/* Runs the planner (core/planner/planner.h) for one alert in memory: at each event, and when review.c asks for it. */
#ifndef QUORATE_ALERTS_PLAN_H
#define QUORATE_ALERTS_PLAN_H

#include "coordinator/alerts/internal.h"

struct plan_inputs {
	struct planner_alert alert; /* without services and labels */
	const struct planner_routing *routing;
	const struct monitor *monitor; /* NULL: the alert is about something else, or it is gone */
	bool muted_by_customer;
	int64_t muted_until_wall_ms; /* 0: it is not muted */
	uint64_t routing_number;
	struct id root;
	size_t n_spared; /* channels on which another alert stands in for this one */
};

struct plan_inputs plan_gather(struct alerts *a, const struct open_alert *alert, int64_t wall_ms);
/* Covers all that can change without an event of the alert. */
uint64_t plan_fingerprint(const struct plan_inputs *in);
/* Updates the document and the history of ALERT, but commits nothing. The result needs alert_plan_clear(). */
struct alert_plan plan_run(
	struct alerts *a, struct open_alert *alert, struct plan_inputs *in, int64_t wall_ms);

#endif
