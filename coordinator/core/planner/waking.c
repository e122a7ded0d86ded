// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/waking.h"

#include "quorate/minmax.h"

/*
 * The least wait after a failed delivery. A shorter one could end between two retries of a channel,
 * or before the probes have reconnected.
 */
#define RECONNECT_WAIT_MS MINUTE_MS

int64_t waking_regional_delay_ms(
	const struct planner_alert *alert, const struct planner_routing *routing)
{
	if (!alert_traits(alert->kind)->delayed || alert->informs_only)
		return 0;
	int64_t delay_ms = routing->regional_delay_ms,
		elapsed_ms = alert->opened_wall_ms - alert->began_wall_ms;

	if (!alert->outage.has_regional_target_error)
		return delay_ms;
	if (delay_ms > REGIONAL_FAULT_DELAY_MS)
		delay_ms = REGIONAL_FAULT_DELAY_MS;
	if (elapsed_ms > 0)
		delay_ms -= elapsed_ms;
	return max_i64(delay_ms, 0);
}

unsigned waking_severities(const struct planner_alert *alert)
{
	return 1U << alert->severity |
	       1U << outage_severity(&alert->outage, alert->kind, alert->severity) |
	       (alert->blind ? 1U << SEVERITY_CRITICAL : 0);
}

int64_t waking_after_ms(const struct planner_alert *alert, const struct planner_routing *routing,
	const struct planner_route *route)
{
	if (alert->wake.is_set)
		return alert->wake.after_ms;
	return route && route->wake.is_set ? route->wake.after_ms : routing->wake_after_ms;
}

bool waking_selects_legacy_reason(
	const struct planner_alert *alert, const struct planner_route *route)
{
	return alert->blind && strings_have(&route->reasons, "probe.quorum");
}

bool waking_outlasts_causes(const struct planner_alert *alert)
{
	const struct planner_causes *c = &alert->causes;

	return alert_traits(alert->kind)->follows_outages &&
	       c->handled + c->unconfirmed + c->unhandled == 0;
}

static bool is_kind_selected(const struct planner_alert *alert, const struct waking_path *path)
{
	return (path->channel->named_kinds | (path->route ? path->route->kinds : 0)) &
	       1U << alert->kind;
}

bool waking_requires_outage(const struct planner_alert *alert, const struct waking_path *path)
{
	return alert_traits(alert->kind)->follows_outages && !is_kind_selected(alert, path);
}

/* Whether the route or channel names the kind of ALERT, SEVERITY, or the reason "probe.quorum". */
static bool is_explicitly_selected(
	const struct planner_alert *alert, enum severity severity, const struct waking_path *path)
{
	if (is_kind_selected(alert, path))
		return true;
	if (!path->route)
		return false;
	return path->route->severities & 1U << severity ||
	       waking_selects_legacy_reason(alert, path->route);
}

bool waking_requires_critical(const struct planner_alert *alert, const struct waking_path *path)
{
	unsigned severities = path->route ? path->route->severities : 0;
	bool matches_warning = severities == 0 || severities & 1U << SEVERITY_WARNING;

	return waking_is_threshold_alert(alert) && alert->severity == SEVERITY_CRITICAL &&
	       !(matches_warning && is_explicitly_selected(alert, SEVERITY_WARNING, path));
}

/* Whether the outage clock determines when ALERT pages. */
static bool uses_outage_clock(const struct planner_alert *alert)
{
	return outage_sets_wait_of(&alert->outage, alert->kind);
}

/* When the outage clock will be full for the wait AFTER_MS, if ALERT carries the outage. */
static int64_t outage_due_wall_ms(
	const struct planner_alert *alert, const struct waking_path *path, int64_t after_ms)
{
	const struct outage *o = &alert->outage;
	struct outage_reading clock = o->clock;

	if (alert->kind != o->view || clock.failing_at_ms == 0)
		return WAKING_NEVER;
	/* A disputed outage waits longer only if somebody is notified quietly meanwhile. */
	if (path->informs_nobody && clock.certain_at_ms == 0)
		clock.certain_at_ms = clock.failing_at_ms;
	return outage_clock_full_at(clock, max_i64(after_ms, o->least_wait_ms)) +
	       alert->wall_ahead_ms;
}

/* When ALERT pages according to the table "What wakes" in docs/waking.md. */
static int64_t page_due_wall_ms(
	const struct planner_alert *alert, const struct waking_path *path, int64_t after_ms)
{
	const struct outage *o = &alert->outage;
	/*
	 * If a probe has lost its network, the wait counts from the opening, whose delivery shows
	 * whether the channels are unreachable too.
	 */
	int64_t began_wall_ms = alert->blind && o->is_offline
					? max_i64(alert->opened_wall_ms, alert->began_wall_ms)
					: alert->began_wall_ms;

	/*
	 * An open episode does not wait again, although the outage clock restarts with each alert.
	 */
	if (path->has_woken && path->episode && path->episode->is_open &&
		outage_is_carried_by(o, alert->kind, alert->severity))
		return path->episode->woken_wall_ms;
	if (uses_outage_clock(alert) && !alert->blind) {
		int64_t wall_ms = outage_due_wall_ms(alert, path, after_ms);
		/*
		 * A route can have paged without an episode: for a regional alert, or under an
		 * older version. It need not wait for the outage clock again.
		 */
		if (path->has_woken && alert->kind == o->view)
			return min_i64(began_wall_ms + after_ms, wall_ms);
		return wall_ms;
	}
	/* An SLO alert stays open for minutes after a brief outage, which must not page. */
	if (waking_outlasts_causes(alert) && waking_requires_outage(alert, path))
		return WAKING_NEVER;
	if (o->distant & 1U << alert->kind && !path->has_woken)
		return is_explicitly_selected(alert, SEVERITY_WARNING, path)
			       ? began_wall_ms + after_ms
			       : WAKING_NEVER;
	if (waking_requires_critical(alert, path))
		return began_wall_ms + path->skipped_ms + after_ms;
	if (is_explicitly_selected(alert, alert->severity, path) &&
		!(alert->blind && alert->severity == SEVERITY_CRITICAL))
		return began_wall_ms + after_ms;
	if (uses_outage_clock(alert) && o->has_votes)
		return outage_due_wall_ms(alert, path, after_ms);
	if (alert->blind && alert->severity != SEVERITY_CRITICAL && o->is_unattended)
		return WAKING_NEVER;
	if (uses_outage_clock(alert) && o->silent_since_ms != 0 && !path->has_woken)
		began_wall_ms = max_i64(began_wall_ms, o->silent_since_ms + alert->wall_ahead_ms);
	return waking_severities(alert) & 1U << SEVERITY_CRITICAL ? began_wall_ms + after_ms
								  : WAKING_NEVER;
}

/*
 * Certificate alerts are excluded: an expiry does not recover by itself, and a recheck may reach a
 * server with another certificate.
 */
bool waking_is_threshold_alert(const struct planner_alert *alert)
{
	return alert->outage.is_watched && alert_traits(alert->kind)->crosses_limit &&
	       alert->kind != ALERT_CERTIFICATE;
}

bool waking_awaits_recheck(const struct planner_alert *alert, int64_t wall_ms)
{
	return (uses_outage_clock(alert) || waking_is_threshold_alert(alert)) && wall_ms != 0 &&
	       wall_ms - alert->wall_ahead_ms > alert->outage.rechecked_at_ms;
}

/*
 * A coordinator that loses its network loses its votes and its channels together, and votes return
 * only after the channels. So a wait that no vote supports begins again with each failed delivery.
 * The first wake-up of a route is exempt, since its later steps would wait for it.
 */
int64_t waking_retry_wall_ms(const struct planner_alert *alert, const struct waking_path *path)
{
	int64_t after_ms = waking_after_ms(alert, path->routing, path->route);

	/* A channel without a name is a placeholder, and has no index in the targets. */
	if (!alert->failed_wall_ms || !path->channel->name)
		return 0;
	if (path->route && !path->has_woken && !path->has_joined)
		return 0;
	int64_t failed_wall_ms = alert->failed_wall_ms[path->channel - path->routing->targets];
	return failed_wall_ms != 0 ? failed_wall_ms + max_i64(after_ms, RECONNECT_WAIT_MS) : 0;
}

int64_t waking_earliest_wall_ms(const struct planner_alert *alert, const struct waking_path *path)
{
	int64_t after_ms = waking_after_ms(alert, path->routing, path->route);

	if (alert->informs_only || (path->is_last_resort && path->channel->reach != REACH_WAKES))
		return WAKING_NEVER;
	if (path->routing->wakes_at_once)
		return 0;
	int64_t wall_ms = page_due_wall_ms(alert, path, after_ms);
	if (wall_ms == WAKING_NEVER && path->informs_nobody &&
		!(path->episode && path->episode->woken_wall_ms != 0))
		wall_ms = alert->opened_wall_ms + max_i64(after_ms, UNINFORMED_WAKE_MS);
	if (path->is_last_resort)
		wall_ms = max_i64(wall_ms, alert->opened_wall_ms + UNINFORMED_WAKE_MS);
	return max_i64(wall_ms, waking_retry_wall_ms(alert, path));
}
