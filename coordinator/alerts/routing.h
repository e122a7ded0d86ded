// SPDX-License-Identifier: MIT
/*
 * Translates the configuration into the values that the planner takes (core/planner/planner.h):
 * names become indexes, hours and rotas become lists of periods. Nothing is decided here.
 */
#ifndef QUORATE_ALERTS_ROUTING_H
#define QUORATE_ALERTS_ROUTING_H

#include "coordinator/core/planner/planner.h"
#include "coordinator/notify/notify.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "quorate/duration.h"

/*
 * A routing is valid for this long, because route hours and rota shifts are expanded only so far
 * ahead. The value trades the length of those lists against the frequency of rebuilds.
 */
#define ROUTING_LIFE_MS HOUR_MS

/* The options regional_delay and wake_after of coordinator.yml. */
struct routing_delays {
	int64_t regional_ms, wake_after_ms;
};
#define ROUTING_NO_DELAYS ((struct routing_delays){0, 0})

/*
 * Builds the routing of ORGANIZATION from its RECEIVERS, and from the channels of coordinator.yml
 * in NOTIFY that accept its alerts. NOTIFY and RECEIVERS may be NULL, and nothing is borrowed. A
 * channel of the organization is named "ORGANIZATION/NAME".
 */
struct planner_routing *routing_new(const struct notify *notify, const char *organization,
	const struct receivers *receivers, struct routing_delays delays, int64_t wall_ms);
/*
 * Adds the routes of PROVIDER that select ORGANIZATION, named "default/NAME", and their recipients.
 * PROVIDER is from customer_routes_of(), and may be NULL. Call at most once, directly after
 * routing_new().
 */
void routing_add_provider(struct planner_routing *routing, const char *organization,
	const struct receivers *provider);
void routing_free(struct planner_routing *routing);

/*
 * These set the services and labels of ALERT, normalized like those of a routing. The variant for a
 * monitor also sets wake_after.
 */
void routing_set_attributes(
	struct planner_alert *alert, const struct strings *services, const struct pairs *labels);
void routing_set_monitor_attributes(struct planner_alert *alert, const struct monitor *m);
/* Records in ALERT whether a silent route of its organization or of the provider matches. */
void routing_set_silence(struct planner_alert *alert, struct silent_routes silence);
/* Sets the services and labels of OUT from DOC, which may be NULL. */
void routing_set_document_attributes(struct planner_alert *out, const struct alert *doc);
/* Frees the lists in ALERT. */
void routing_clear_alert(struct planner_alert *alert);

/*
 * Allocates the memory that planner_run() needs, calls it, and sorts the recipients by the time of
 * their opening. The arrays of HISTORY must be on the heap, or NULL.
 */
struct planner_result routing_run(const struct planner_routing *routing,
	const struct planner_alert *alert, struct planner_history *history, int64_t wall_ms);
void routing_clear_history(struct planner_history *history);
/* Encodes the recipient ONE for the API, as a new reference. */
json_t *routing_recipient_json(const struct planner_recipient *one);
/*
 * Who would be notified, and when, if ALERT opened at WALL_MS and nobody acknowledged it; a new
 * array.
 */
json_t *routing_preview(
	const struct planner_routing *routing, const struct planner_alert *alert, int64_t wall_ms);

#endif
