// SPDX-License-Identifier: MIT
/*
 * The planner decides, as it would for a real alert. For a customer the operator's channels count,
 * too, since somebody is notified then; but nothing else is disclosed about them. Dashboards poll
 * the status, so the operator's count is reused until its sources change.
 */
#include "coordinator/api/reach.h"

#include "coordinator/alerts/routing.h"
#include "coordinator/api/http/server.h"
#include "coordinator/api/person_names.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/notify/unknown_organizations.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* Monitors in one step. Tasks take turns, so with fewer the response would wait for the walks of
 * the verdicts. */
#define STRIDE    16
#define NAMED_MAX 20

struct reach_organization {
	UT_hash_handle hh;
	struct planner_routing *routing;
	int64_t wall_ms; /* for which the routing was made */
	int64_t reached, unreached;
	char name[];
};

struct reach {
	struct api_request *r;
	json_t *status;
	struct task task;
	struct id last; /* the monitor that was counted last */
	struct reach_organization *organizations;
	uint64_t source; /* source_of() when the count began */
};

static struct reach_organization *organization_of(struct reach *reach, const char *name)
{
	const struct coordinator *c = reach->r->coordinator;
	struct reach_organization *o;

	HASH_FIND_STR(reach->organizations, name, o);
	if (o)
		return o;
	o = mem_alloc(sizeof(*o) + strlen(name) + 1);
	memcpy(o->name, name, strlen(name) + 1);
	o->wall_ms = clock_wall_ms();
	o->routing = routing_new(c->notify, name, registry_receivers(c->registry, name),
		alerts_delays(c->alerts), o->wall_ms);
	routing_add_provider(o->routing, name, customer_routes_of(c->registry, name));
	HASH_ADD_STR(reach->organizations, name, o);
	return o;
}

static bool is_reached(const struct reach_organization *o, const struct monitor *m)
{
	struct planner_alert alert = {.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};
	struct planner_history history = {0};

	/* Only routes distinguish the monitors of an organization. */
	if (o->routing->n_routes == 0 && o->reached + o->unreached > 0)
		return o->reached > 0;
	routing_set_monitor_attributes(&alert, m);
	bool nobody = routing_run(o->routing, &alert, &history, o->wall_ms).reaches_nobody;
	routing_clear_history(&history);
	routing_clear_alert(&alert);
	return !nobody;
}

/* Counts whether a channel would get an alert if the monitor went down now. */
static void count(struct reach *reach, const struct registered *entry)
{
	struct reach_organization *o = organization_of(reach, entry->m.organization);
	const struct silent_routes silence =
		silence_of(reach->r->coordinator->registry, NULL, &entry->m);

	if (silence.own || silence.providers)
		return;
	if (is_reached(o, &entry->m))
		o->reached++;
	else
		o->unreached++;
}

struct channel_walk {
	bool found;
	json_t *failing, *warnings;
};

static void add_channel(void *arg, const struct channel_facts *facts)
{
	struct channel_walk *w = arg;

	w->found |= facts->type != NULL;
	if (facts->warning && json_array_size(w->warnings) < NAMED_MAX)
		json_array_append_new(
			w->warnings, json_sprintf("%s: %s", facts->name, facts->warning));
	if (facts->trouble && json_array_size(w->failing) < NAMED_MAX)
		json_array_append_new(
			w->failing, json_pack("{s:s, s:s*, s:o, s:I}", "name", facts->name, "title",
					    facts->title, "since",
					    json_time(clock_wall_ms() - facts->trouble_ms),
					    "pending", (json_int_t)facts->pending));
}

/* Changes with all that a count depends on. The hours of routes begin at full minutes. */
static uint64_t source_of(const struct coordinator *c)
{
	return (registry_count_changes(c->registry) + notify_revision(c->notify, NULL)) << 32 |
	       (uint32_t)(clock_wall_ms() / MINUTE_MS);
}

static json_t *count_json(const struct reach *reach)
{
	json_t *names = json_array();
	json_int_t reached = 0, unreached = 0;

	for (const struct reach_organization *o = reach->organizations; o; o = o->hh.next) {
		reached += o->reached;
		unreached += o->unreached;
		if (o->unreached > 0 && json_array_size(names) < NAMED_MAX)
			json_array_append_new(names, json_string(o->name));
	}
	return json_pack("{s:b, s:I, s:o}", "has_channel", reached > 0, "unrouted_monitors",
		unreached, "unrouted_organizations", names);
}

/* Takes STATUS and COUNTED. */
static void reply(struct api_request *r, json_t *status, json_t *counted)
{
	struct channel_walk w = {.failing = json_array(), .warnings = json_array()};
	json_t *failing;
	size_t i;

	caller_each_channel(r, add_channel, &w);
	json_array_foreach (w.failing, i, failing)
		person_names_of_channel(r, member_text(failing, "name"), failing);
	if (w.found)
		json_object_set_new(counted, "has_channel", json_true());
	json_t *unknown =
		caller_scope(r) ? NULL : unknown_organizations_list(r->coordinator->notify);
	if (json_array_size(unknown) > 0)
		json_object_set(counted, "unknown_organizations", unknown);
	json_decref(unknown);
	if (json_array_size(w.warnings) > 0)
		json_object_set(counted, "channel_warnings", w.warnings);
	json_decref(w.warnings);
	json_object_set_new(counted, "failing_channels", w.failing);
	json_object_set_new(status, "notifications", counted);
	api_reply_json(r, 200, status);
}

static void finish(const struct reach *reach)
{
	struct api *api = exchange_of(reach->r)->api;
	json_t *counted = count_json(reach);

	if (!caller_scope(reach->r)) {
		json_decref(api->reach);
		api->reach = json_copy(counted);
		api->reach_source = reach->source;
	}
	reply(reach->r, json_incref(reach->status), counted);
}

static void reach_free(void *arg)
{
	struct reach *reach = arg;
	struct reach_organization *o, *next;

	task_stop(&reach->task);
	HASH_ITER (hh, reach->organizations, o, next) {
		HASH_DEL(reach->organizations, o);
		routing_free(o->routing);
		free(o);
	}
	json_decref(reach->status);
	free(reach);
}

static bool count_next(void *arg)
{
	struct reach *reach = arg;
	struct registry *registry = reach->r->coordinator->registry;
	const struct registered *entry =
		registry_next_monitor_in(registry, caller_scope(reach->r), &reach->last);

	if (!entry) {
		finish(reach);
		return false;
	}
	for (int i = 0; entry && i < STRIDE;
		i++, entry = registry_follow_monitor_in(registry, caller_scope(reach->r), entry)) {
		reach->last = entry->m.id;
		if (registry_is_checked(entry) &&
			registry_sees(caller_scope(reach->r), entry->m.organization))
			count(reach, entry);
	}
	return true;
}

void reach_reply(struct api_request *r, json_t *status)
{
	const struct api *api = exchange_of(r)->api;
	uint64_t source = source_of(r->coordinator);

	missing_targets_add(r->coordinator->registry, caller_scope(r), status);
	if (!caller_scope(r) && api->reach && api->reach_source == source) {
		reply(r, status, json_copy(api->reach));
		return;
	}
	struct reach *reach = mem_alloc(sizeof(*reach));

	reach->r = r;
	reach->source = source;
	reach->status = status;
	api_keep(r, reach, reach_free);
	api_start_task(r, &reach->task, count_next, reach);
}
