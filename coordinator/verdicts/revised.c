// SPDX-License-Identifier: MIT
/*
 * If the first decision after a monitor is edited closes an alert that was open at the edit, the
 * alert is withdrawn instead of reported as recovered, because the target may not have changed.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/core/thresholds/unusual.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"

static bool has_open_alert(const struct watched_monitor *wd, enum alert_kind kind)
{
	return kind < ALERT_VOTED_COUNT ? wd->w->slot[kind].open
					: alerts_case(wd->v->c->alerts, kind, &wd->id) != NULL;
}

void revised_record_edit(struct watched_monitor *wd, const struct monitor *m)
{
	/*
	 * alert.unusual and alert.forecast do not change the revision, but do affect their alerts.
	 */
	bool unusual_turned_off = wd->baseline && !unusual_is_on(&m->alert.unusual);
	bool forecast_changed = wd->forecast_within_ms != m->alert.forecast.within_ms ||
				wd->forecast_value != m->alert.forecast.value;

	wd->forecast_within_ms = m->alert.forecast.within_ms;
	wd->forecast_value = m->alert.forecast.value;
	if (!wd->w)
		return;
	if (forecast_changed) {
		wd->open_when_revised[ALERT_FORECAST] = has_open_alert(wd, ALERT_FORECAST);
		wd->w->forecast_damper = (struct damper){0};
	}
	if (wd->w->rule.revision == m->revision && !unusual_turned_off)
		return;
	wd->revised_at_ms = clock_now_ms();
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		wd->open_when_revised[kind] = has_open_alert(wd, kind);
}

/*
 * How long the first decision after an edit can take. Forecasts need no limit, because each of
 * their rounds clears open_when_revised.
 */
static int64_t decided_within_ms(const struct watch_rule *rule, enum alert_kind kind)
{
	if (kind == ALERT_FORECAST)
		return INT64_MAX;
	return watch_fresh_ms(rule) + (kind == ALERT_DOWN ? rule->recovered_after_ms : 0);
}

void revised_withdraw_if_edited(struct watched_monitor *wd, enum alert_kind kind, int64_t now_ms)
{
	if (wd->open_when_revised[kind] &&
		now_ms - wd->revised_at_ms <= decided_within_ms(&wd->w->rule, kind))
		alerts_withdraw(wd->v->c->alerts, kind, &wd->id, CLOSED_MONITOR_CHANGED);
	wd->open_when_revised[kind] = false;
}
