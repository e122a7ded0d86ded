// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/heartbeats/dismissal.h"

#include "coordinator/verdicts/internal.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"

int64_t dismissal_wall_ms(const struct alerts *a, const struct id *monitor)
{
	const char *case_id = alerts_dismissed_case(a, ALERT_DOWN, monitor);

	return case_id ? alerts_get(a, case_id)->closed.wall_ms : UNSET;
}

void dismissal_end(struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);

	alerts_withdraw(v->c->alerts, ALERT_DOWN, monitor, CLOSED_BY_HAND);
	if (!wd)
		return;
	struct alert_slot *slot = &wd->w->slot[ALERT_DOWN];

	/* The outage goes on, so alert.after does not begin again. */
	*slot = (struct alert_slot){.since_ms = wd->w->down ? wd->w->down_since_ms : 0,
		.opened_at_ms = slot->opened_at_ms};
	verdicts_evaluate(wd);
}

bool dismissal_outlasts_pause(const struct verdicts *v, const struct id *monitor)
{
	const struct registered *entry = registry_monitor(v->c->registry, monitor);

	return entry && check_traits(entry->m.type)->witnessed &&
	       alerts_dismissed_case(v->c->alerts, ALERT_DOWN, monitor);
}

void dismissal_restore_after_pause(struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);

	if (!dismissal_outlasts_pause(v, monitor)) { /* it may no longer be a heartbeat */
		alerts_withdraw(v->c->alerts, ALERT_DOWN, monitor, CLOSED_MONITOR_PAUSED);
		return;
	}
	seating_acquire_notes(wd);
	watch_restore(wd->w, ALERT_DOWN, SEVERITY_CRITICAL, clock_now_ms());
	alerts_record_outage(v->c->alerts, monitor, true);
}
