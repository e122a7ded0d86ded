// SPDX-License-Identifier: MIT
/* Updates the critical phase of a threshold (critical_phase.h) in one run of the planner. */
#include "coordinator/core/planner/planner_pass.h"

void planner_update_critical_phase(struct planner_pass *r)
{
	const struct planner_alert *alert = r->alert;
	struct critical_phase *p = &r->history->critical;

	if (!waking_is_threshold_alert(alert))
		return;
	critical_phase_count(
		p, alert->severity == SEVERITY_CRITICAL, r->now_wall_ms - alert->began_wall_ms);
	if (!p->is_open || alert->outage.unconfirmed)
		return;
	r->phase_ended = critical_phase_update(p, is_beyond_critical(alert), r->now_wall_ms);
	if (p->below_wall_ms != 0)
		next_at(r, p->below_wall_ms + p->calm_ms);
}

/* The wake_after that would begin the episode: the shortest of a paging route, or the default. */
static int64_t first_wait_ms(const struct planner_pass *r)
{
	const struct planner_history *h = r->history;
	int64_t first_ms = INT64_MAX;

	for (size_t i = 0; i < h->n_clocks; i++) {
		int64_t wait_ms = waking_after_ms(
			r->alert, r->routing, planner_find_route(r->routing, h->clocks[i].route));
		if (h->clocks[i].can_wake && wait_ms < first_ms)
			first_ms = wait_ms;
	}
	return first_ms != INT64_MAX ? first_ms : waking_after_ms(r->alert, r->routing, NULL);
}

void planner_begin_critical_phase(struct planner_pass *r)
{
	struct planner_history *h = r->history;
	/* An older version may have left a warning that is acknowledged as critical. */
	bool is_needed = r->alert->severity == SEVERITY_CRITICAL ||
			 (h->acknowledged.severity == SEVERITY_CRITICAL && !h->episode.is_open);

	if (h->critical.is_open || !is_needed || !waking_is_threshold_alert(r->alert))
		return;
	h->critical.is_open = true;
	h->critical.calm_ms = 2 * first_wait_ms(r);
	if (!is_beyond_critical(r->alert))
		next_at(r, r->now_wall_ms + 1); /* the next run starts the hold-down time */
}
