// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/waking.h"

#include "quorate/minmax.h"

/* A shorter wait could end between two retries of a channel, or before the probes have reconnected. */
#define RETURN_MS MINUTE_MS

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

bool waking_selects_old_code(const struct planner_alert *alert, const struct planner_route *route)
{
	return alert->blind && strings_have(&route->reasons, "probe.quorum");
}

bool waking_outlasts_causes(const struct planner_alert *alert)
{
	const struct planner_causes *c = &alert->causes;

	return alert_traits(alert->kind)->follows_outages &&
	       c->handled + c->unconfirmed + c->unhandled == 0;
}

static bool is_kind_named(const struct planner_alert *alert, const struct waking_way *way)
{
	return (way->channel->named_kinds | (way->route ? way->route->kinds : 0)) &
	       1U << alert->kind;
}

bool waking_follows_outages(const struct planner_alert *alert, const struct waking_way *way)
{
	return alert_traits(alert->kind)->follows_outages && !is_kind_named(alert, way);
}

/* Whether the user has asked by name for alerts like this one, with SEVERITY. */
static bool is_named(
	const struct planner_alert *alert, enum severity severity, const struct waking_way *way)
{
	return is_kind_named(alert, way) ||
	       (way->route && way->route->severities & 1U << severity) ||
	       (way->route && waking_selects_old_code(alert, way->route));
}

/* Whether ALERT is of a kind through which the outage clock wakes. */
static bool follows_clock(const struct planner_alert *alert)
{
	return outage_sets_wait_of(&alert->outage, alert->kind);
}

static int64_t by_clock(
	const struct planner_alert *alert, const struct waking_way *way, int64_t after_ms)
{
	const struct outage *o = &alert->outage;
	struct outage_reading clock = o->clock;

	if (alert->kind != o->view || clock.failing_at_ms == 0)
		return WAKING_NEVER;
	/* The longer wait of a dispute needs a recipient who is informed meanwhile. */
	if (way->informs_nobody && clock.certain_at_ms == 0)
		clock.certain_at_ms = clock.failing_at_ms;
	return outage_clock_full_at(clock, max_i64(after_ms, o->least_wait_ms)) +
	       alert->wall_ahead_ms;
}

static int64_t by_table(
	const struct planner_alert *alert, const struct waking_way *way, int64_t after_ms)
{
	const struct outage *o = &alert->outage;
	/* If a probe has lost its network, the delivery of the opening shows whether the channels are lost too. */
	int64_t began_wall_ms = alert->blind && o->is_offline
					? max_i64(alert->opened_wall_ms, alert->began_wall_ms)
					: alert->began_wall_ms;

	/* The wait of an episode is over, although the outage clock begins anew with each alert. */
	if (way->has_woken && way->episode && way->episode->is_open &&
		outage_is_carried_by(o, alert->kind, alert->severity))
		return way->episode->woken_wall_ms;
	if (follows_clock(alert) && !alert->blind) {
		int64_t wall_ms = by_clock(alert, way, after_ms);
		/* The route may have woken for a regional alert, or in a version without episodes. */
		return way->has_woken && alert->kind == o->view &&
				       began_wall_ms + after_ms < wall_ms
			       ? began_wall_ms + after_ms
			       : wall_ms;
	}
	/* One brief outage burns a budget for minutes after its end. */
	if (waking_outlasts_causes(alert) && waking_follows_outages(alert, way))
		return WAKING_NEVER;
	if (o->distant & 1U << alert->kind && !way->has_woken)
		return is_named(alert, SEVERITY_WARNING, way) ? began_wall_ms + after_ms
							      : WAKING_NEVER;
	if (is_named(alert, alert->severity, way) &&
		!(alert->blind && alert->severity == SEVERITY_CRITICAL))
		return began_wall_ms + after_ms;
	if (follows_clock(alert) && o->has_votes)
		return by_clock(alert, way, after_ms);
	if (alert->blind && alert->severity != SEVERITY_CRITICAL && o->is_unattended)
		return WAKING_NEVER;
	if (follows_clock(alert) && o->silent_since_ms != 0 && !way->has_woken)
		began_wall_ms = max_i64(began_wall_ms, o->silent_since_ms + alert->wall_ahead_ms);
	return waking_severities(alert) & 1U << SEVERITY_CRITICAL ? began_wall_ms + after_ms
								  : WAKING_NEVER;
}

/* A certificate does not recover by itself, and a check may get another one. */
bool waking_is_measured(const struct planner_alert *alert)
{
	return alert->outage.is_watched && alert_traits(alert->kind)->crosses_limit &&
	       alert->kind != ALERT_CERTIFICATE;
}

bool waking_awaits_recheck(const struct planner_alert *alert, int64_t wall_ms)
{
	return (follows_clock(alert) || waking_is_measured(alert)) && wall_ms != 0 &&
	       wall_ms - alert->wall_ahead_ms > alert->outage.rechecked_at_ms;
}

/*
 * A coordinator that loses its network loses its votes and its channels together, and votes return only after the channels. So a wait
 * that no vote supports begins again with each failed delivery. The first wake-up of a route is exempt, since its later steps would
 * wait for it.
 */
int64_t waking_retry_wall_ms(const struct planner_alert *alert, const struct waking_way *way)
{
	const struct planner_wake *option = waking_option(alert, way->routing, way->route);

	/* A channel without a name stands for any, and is not among the targets. */
	if (!alert->failed_wall_ms || !way->channel->name || !option->is_set ||
		(way->route && !way->has_woken && !way->has_joined))
		return 0;
	int64_t failed_wall_ms = alert->failed_wall_ms[way->channel - way->routing->targets];
	return failed_wall_ms != 0 ? failed_wall_ms + max_i64(option->after_ms, RETURN_MS) : 0;
}

int64_t waking_wall_ms(const struct planner_alert *alert, const struct waking_way *way)
{
	const struct planner_wake *option = waking_option(alert, way->routing, way->route);

	if (alert->informs_only)
		return WAKING_NEVER;
	if (!option->is_set)
		return 0;
	int64_t wall_ms = by_table(alert, way, option->after_ms);
	if (wall_ms == WAKING_NEVER && way->informs_nobody &&
		!(way->episode && way->episode->woken_wall_ms != 0))
		wall_ms = alert->opened_wall_ms + max_i64(option->after_ms, UNINFORMED_WAKE_MS);
	return max_i64(wall_ms, waking_retry_wall_ms(alert, way));
}
