// SPDX-License-Identifier: MIT
/*
 * Runs the planner (core/planner/planner.h) for one alert: at each event, and when review.c
 * requests it. This file collects the inputs and applies the result. The rules are in the core:
 * core/planner/waking.h says when an alert pages, and core/planner/episode.h when its incident
 * ends. episodes.h handles an incident that outlasts its alert.
 *
 * A partial outage arrives here as a `failures` alert (verdicts/partial/samples.h). The alert only
 * informs while it is a warning, and pages when core/partial/partial.h has made it critical.
 */
#ifndef QUORATE_ALERTS_PLAN_H
#define QUORATE_ALERTS_PLAN_H

#include "coordinator/alerts/internal.h"

struct plan_inputs {
	struct planner_alert alert; /* without services and labels */
	const struct planner_routing *routing;
	const struct monitor *monitor; /* NULL: the subject is not a monitor, or was removed */
	bool muted_by_customer;
	int64_t muted_until_wall_ms; /* 0: not muted */
	uint64_t routing_number;     /* changes when the routing is rebuilt */
	struct id root;              /* the parent that is down, or else the subject */
	size_t n_abandoned;          /* of its incidents (shared_incidents.h) */
	size_t n_spared;             /* pagers that get another alert instead (stand_ins.h) */
};

struct plan_inputs plan_gather_inputs(
	struct alerts *a, const struct open_alert *alert, int64_t wall_ms);
/* A hash of the inputs that can change without an event of the alert. */
uint64_t plan_fingerprint(const struct plan_inputs *in);
/*
 * Updates the document and the history of ALERT, but commits nothing. The result needs
 * alert_plan_clear().
 */
struct alert_plan plan_run(
	struct alerts *a, struct open_alert *alert, struct plan_inputs *in, int64_t wall_ms);

#endif
