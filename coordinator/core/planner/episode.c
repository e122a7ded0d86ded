// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/episode.h"

#include "coordinator/core/planner/waking.h"
#include "quorate/minmax.h"

bool episode_applies(const struct planner_alert *alert)
{
	bool fails = alert->outage.is_failing || alert->outage.is_partial;

	if (fails && outage_is_carried_by(&alert->outage, alert->kind, alert->severity))
		return true;
	return waking_is_threshold_alert(alert) && alert->severity == SEVERITY_CRITICAL;
}

struct episode episode_begin(const struct planner_alert *alert, int64_t wait_ms, int64_t wall_ms)
{
	struct episode e = {.is_open = true, .woken_wall_ms = wall_ms, .known_wall_ms = wall_ms};
	int64_t total_at_ms = alert->outage.clock.total_at_ms;

	e.was_total = total_at_ms != 0 && total_at_ms + alert->wall_ahead_ms + wait_ms <= wall_ms;
	if (waking_is_threshold_alert(alert))
		e.calm_ms = 2 * wait_ms;
	else if (outage_clock_is_unsteady(alert->outage.break_ms, wait_ms))
		e.calm_ms = wait_ms;
	return e;
}

bool episode_update(struct episode *e, bool fails, bool stays_open, int64_t wall_ms)
{
	if (fails) {
		if (e->works_wall_ms != 0 || e->resumed_wall_ms > wall_ms)
			e->resumed_wall_ms = wall_ms;
		e->works_wall_ms = 0;
		return false;
	}
	if (e->works_wall_ms == 0 || e->works_wall_ms > wall_ms) /* the clock may be set back */
		e->works_wall_ms = wall_ms;
	e->resumed_wall_ms = 0;
	e->is_open = stays_open || wall_ms < e->works_wall_ms + e->calm_ms;
	return !e->is_open;
}

bool episode_may_outlast_alert(const struct episode *e, const struct outage *o)
{
	return e->is_open && (e->calm_ms > 0 || o->flapping || o->suspected_at_ms != 0);
}

/* Whether O became total after a success, and after the last page and acknowledgement of E. */
static bool is_new_total_outage(const struct episode *e, const struct outage *o, int64_t ahead_ms)
{
	bool had_worked = e->resumed_wall_ms != 0 || o->follows_success;

	return o->clock.total_at_ms != 0 && had_worked &&
	       o->clock.total_at_ms + ahead_ms > e->known_wall_ms;
}

int64_t episode_worse_wall_ms(const struct episode *e, const struct outage *o, int64_t ahead_ms)
{
	bool has_resumed = e->resumed_wall_ms != 0;
	int64_t wall_ms =
		has_resumed && !o->is_partial ? e->resumed_wall_ms + EPISODE_STEADY_MS : INT64_MAX;

	if (!e->was_total && is_new_total_outage(e, o, ahead_ms))
		wall_ms = min_i64(wall_ms, o->total_due_at_ms + ahead_ms);
	return e->is_open ? wall_ms : INT64_MAX;
}
