// SPDX-License-Identifier: MIT
/*
 * Translates the configuration into the values that the planner takes (core/planner/planner.h): names
 * become indexes, hours and rotas become lists of periods. Nothing is decided here.
 */
#ifndef QUORATE_ALERTS_ROUTING_H
#define QUORATE_ALERTS_ROUTING_H

#include "coordinator/core/planner/planner.h"
#include "coordinator/notify/notify.h"
#include "coordinator/registry/receivers.h"
#include "coordinator/registry/silent_routes.h"
#include "quorate/duration.h"

/* The periods of a routing are complete for planner runs within this time after its creation. */
#define ROUTING_LIFE_MS HOUR_MS

/* The options regional_delay and wake_after of coordinator.yml. The latter may be UNSET. */
struct routing_delays {
	int64_t regional_ms, wake_after_ms;
};
#define ROUTING_NO_DELAYS ((struct routing_delays){0, UNSET})

/*
 * The channels of coordinator.yml in NOTIFY that take alerts of ORGANIZATION, and its RECEIVERS.
 * Both may be NULL, and nothing is borrowed. A channel of the organization is "ORGANIZATION/NAME".
 */
struct planner_routing *routing_new(const struct notify *notify, const char *organization,
	const struct receivers *receivers, struct routing_delays delays, int64_t wall_ms);
/*
 * Adds the routes of PROVIDER (see customer_routes_of(); may be NULL) that select ORGANIZATION, as "default/NAME", and all that they lead to.
 * To be called at most once, directly after routing_new().
 */
void routing_add_provider(struct planner_routing *routing, const char *organization,
	const struct receivers *provider);
void routing_free(struct planner_routing *routing);

/* Sets the services and labels of ALERT, in the form in which a routing has them. A monitor also sets its wake_after. */
void routing_describe(
	struct planner_alert *alert, const struct strings *services, const struct pairs *labels);
void routing_describe_monitor(struct planner_alert *alert, const struct monitor *m);
void routing_describe_silence(struct planner_alert *alert, struct silent_routes silence);
/* DOC may be NULL. */
void routing_describe_document(struct planner_alert *out, const struct alert *doc);
/* Frees what the functions above have set. */
void routing_forget(struct planner_alert *alert);

/* Calls planner_run() with the room that it needs, and sorts the recipients by the times of their openings. HISTORY has arrays from
 * the heap, or none. */
struct planner_result routing_run(const struct planner_routing *routing,
	const struct planner_alert *alert, struct planner_history *history, int64_t wall_ms);
void routing_clear_history(struct planner_history *history);
/* ONE as the API shows it; a new reference. */
json_t *routing_recipient_json(const struct planner_recipient *one);
/* Who would be notified, and when, if ALERT opened at WALL_MS and nobody acknowledged it; a new array. */
json_t *routing_preview(
	const struct planner_routing *routing, const struct planner_alert *alert, int64_t wall_ms);

#endif
