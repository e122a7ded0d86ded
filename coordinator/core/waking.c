// SPDX-License-Identifier: MIT
#include "coordinator/core/waking.h"

int64_t waking_delay_ms(const struct planner_alert *alert, const struct planner_routing *routing)
{
	if (!alert_traits(alert->kind)->delayed || alert->informs_only)
		return 0;
	int64_t delay_ms = routing->regional_delay_ms,
		passed_ms = alert->opened_wall_ms - alert->began_wall_ms;

	if (!alert->outage.is_target_fault)
		return delay_ms;
	if (delay_ms > REGIONAL_FAULT_DELAY_MS)
		delay_ms = REGIONAL_FAULT_DELAY_MS;
	if (passed_ms > 0)
		delay_ms -= passed_ms;
	return delay_ms > 0 ? delay_ms : 0;
}

unsigned waking_severities(const struct planner_alert *alert)
{
	return 1U << alert->severity |
	       1U << outage_severity(&alert->outage, alert->kind, alert->severity) |
	       (alert->blind ? 1U << SEVERITY_CRITICAL : 0);
}

const struct planner_wake *waking_option(const struct planner_alert *alert,
	const struct planner_routing *routing, const struct planner_route *route)
{
	if (alert->wake.is_set)
		return &alert->wake;
	return route && route->wake.is_set ? &route->wake : &routing->wake;
}

/* Whether the user has asked by name for alerts like this one. */
static bool is_named(const struct planner_alert *alert, const struct waking_way *way)
{
	unsigned kinds = way->channel->named_kinds | (way->route ? way->route->kinds : 0);

	return kinds & 1U << alert->kind ||
	       (way->route && way->route->severities & 1U << alert->severity);
}

/* Two broken paths often overlap for some minutes. The longer wait needs a recipient who is informed meanwhile. */
static int64_t outage_wait_ms(
	const struct outage *o, const struct waking_way *way, int64_t after_ms)
{
	int64_t extra_ms = (DISPUTED_WAKE_TIMES - 1) * after_ms;

	if (!o->is_disputed || way->informs_nobody)
		return after_ms;
	return after_ms + (extra_ms < DISPUTED_EXTRA_MAX_MS ? extra_ms : DISPUTED_EXTRA_MAX_MS);
}

static int64_t by_table(
	const struct planner_alert *alert, const struct waking_way *way, int64_t after_ms)
{
	const struct outage *o = &alert->outage;

	if (alert_traits(alert->kind)->stands_for_down) {
		if (way->has_woken || o->mostly_down)
			return 0;
		return o->phase == OUTAGE_DOWN
			       ? alert->began_wall_ms + outage_wait_ms(o, way, after_ms)
			       : WAKING_NEVER;
	}
	if (!(waking_severities(alert) & 1U << SEVERITY_CRITICAL) && !is_named(alert, way))
		return WAKING_NEVER;
	if (alert->kind == ALERT_DOWN && !way->has_woken)
		after_ms = outage_wait_ms(o, way, after_ms);
	return alert->began_wall_ms + after_ms;
}

int64_t waking_wall_ms(const struct planner_alert *alert, const struct waking_way *way)
{
	const struct planner_wake *option = waking_option(alert, way->routing, way->route);

	if (alert->informs_only)
		return WAKING_NEVER;
	if (!option->is_set)
		return 0;
	int64_t wall_ms = by_table(alert, way, option->after_ms);
	if (wall_ms != WAKING_NEVER || !way->informs_nobody)
		return wall_ms;
	return alert->opened_wall_ms +
	       (option->after_ms > UNINFORMED_WAKE_MS ? option->after_ms : UNINFORMED_WAKE_MS);
}
