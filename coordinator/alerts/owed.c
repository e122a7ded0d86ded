// SPDX-License-Identifier: MIT
#include "coordinator/alerts/owed.h"

#include "coordinator/alerts/internal.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/registry/reporting/objectives.h"
#include "proto/base/clock.h"

#define ALERTS_PER_CALL 64 /* this many take less than a millisecond */

/* An SLO alert has no votes of its own, so those of the outages that cause it are used. */
static bool has_only_unconfirmed_causes(const struct alerts *a, const struct open_alert *alert)
{
	const struct objective *objective =
		a->registry && alert_traits(alert->kind)->follows_outages
			? objects_get(a->registry, &objective_type, &alert->subject)
			: NULL;

	if (!objective)
		return false;
	const struct planner_causes causes =
		alerts_count_causes(a, objective, false, clock_wall_ms());
	return causes.unconfirmed > 0 && causes.unhandled == 0;
}

static bool needs_attention(const struct alerts *a, const struct open_alert *alert)
{
	if (!provider_or_customer_must_acknowledge(alert) || !alert->history)
		return false;
	const struct outage outage =
		alerts_subject_state(a, &alert->subject, clock_wall_ms()).condition.outage;
	return !outage_suspends(&outage, alert->kind) && outage_supports(&outage, alert->kind) &&
	       !has_only_unconfirmed_causes(a, alert);
}

static int64_t planned_wall_ms(const struct planner_history *h, const struct planner_recipient *one)
{
	if (h->stopped_wall_ms != 0) /* the times shift when the escalation resumes */
		return UNSET;
	if (!one->notified)
		return one->at_wall_ms;
	return one->unwoken && !one->unreachable && one->wakes_wall_ms != 0 ? one->wakes_wall_ms
									    : UNSET;
}

bool alerts_scan_planned(struct alerts *a, alerts_planned_fn fn, void *arg)
{
	const struct open_alert *alert = a->planned_scan_cursor ? a->planned_scan_cursor : a->open;

	for (int i = 0; alert && i < ALERTS_PER_CALL; i++, alert = a->planned_scan_cursor) {
		const struct planner_history *h = alert->history;
		size_t n = needs_attention(a, alert) ? h->n_recipients : 0;

		a->planned_scan_cursor = alert->hh.next;
		for (size_t k = 0; k < n; k++)
			if (provider_state_for_recipient(alert, &h->recipients[k]) == ALERT_OPEN)
				fn(arg, &alert->doc, h->recipients[k].channel,
					planned_wall_ms(h, &h->recipients[k]));
		/* Testing an SLO alert scans all outages, so yield to the event loop. */
		if (alert_traits(alert->kind)->follows_outages)
			break;
	}
	return a->planned_scan_cursor != NULL;
}
