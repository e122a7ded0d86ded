// SPDX-License-Identifier: MIT
/* Counts the alerts about probes that the faults of regions cause, through core/probe_health.c. They
 * do not depend on the number of monitors, so they are counted for the fleet. */
#include "tests/fleet/fleet.h"

#include "coordinator/core/probe_health.h"
#include "coordinator/core/planner/waking.h"

#define HEARTBEAT_MS 10000

/* The checks of a probe are spread over the interval, so each sample stands for a share of its newest votes. */
static struct probe_health_facts facts_at(const struct fleet_setup *s, int probe, int64_t at_ms)
{
	int samples = (int)(s->interval_ms / HEARTBEAT_MS);
	struct probe_health_facts facts = {
		.monitors = 100 * samples, .dissent_after_ms = s->interval_ms};

	for (int i = 0; i < samples; i++)
		if (is_blind(s, probe, at_ms - i * HEARTBEAT_MS) != (probe == s->liar))
			facts.dissents += 100;
	return facts;
}

/* Whether the pager gets such an alert if it lasts. */
static bool wakes(enum severity severity)
{
	static const struct planner_target pager = {.reach = REACH_WAKES};
	static const struct planner_routing routing = {.wake_after_ms = WAKE_AFTER_MS};
	const struct planner_alert alert = {.kind = ALERT_PROBE, .severity = severity};

	return waking_earliest_wall_ms(&alert, &(struct waking_path){.routing = &routing,
						       .channel = &pager}) != WAKING_NEVER;
}

struct probe_alerts probe_alerts_count(const struct fleet_setup *s)
{
	struct probe_alerts alerts = {0};

	for (int probe = 0; probe < s->probes; probe++) {
		struct probe_health health;

		probe_health_init(&health, s->interval_ms);
		for (int64_t at_ms = s->interval_ms; at_ms < s->end_ms; at_ms += HEARTBEAT_MS) {
			struct probe_health_facts facts = facts_at(s, probe, at_ms);

			if (!is_silent(s, probe, at_ms))
				probe_health_heard(&health, at_ms);
			struct probe_health_action action =
				probe_health_tick(&health, &facts, at_ms);
			alerts.opened += action.step == ALERT_STEP_OPEN;
			alerts.wake_ups += action.step == ALERT_STEP_OPEN && wakes(action.severity);
		}
	}
	return alerts;
}
