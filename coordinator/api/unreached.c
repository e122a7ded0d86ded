// SPDX-License-Identifier: MIT
/*
 * The planner decides, as it would for a real outage. The hours of routes make the result depend on
 * the time, so it runs for now and for each start and end of such hours in the coming week.
 */
#include "coordinator/api/unreached.h"

#include "coordinator/alerts/routing.h"
#include "coordinator/api/handlers.h"
#include "coordinator/calendar/recurrence.h"
#include "coordinator/registry/consequences.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/customer_routes.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define AHEAD_MS (7 * DAY_MS)

struct tally {
	size_t n;
	char *example; /* the name of the first monitor */
};

struct unreached {
	struct api_request *r;
	struct task task;
	struct receivers *changed;
	json_t *consequences;
	struct instants instants;
	char *organization; /* that the routings are for */
	struct planner_routing *before[INSTANTS_MAX], *after[INSTANTS_MAX];
	json_t *organizations; /* whose monitors are still to be counted */
	struct id last;        /* the monitor that was counted last */
	struct tally always, sometimes;
};

void instants_init(struct instants *at)
{
	*at = (struct instants){.wall_ms = {clock_wall_ms()}, .n = 1};
}

static void add_instant(struct instants *at, int64_t wall_ms)
{
	for (size_t i = 0; i < at->n; i++)
		if (at->wall_ms[i] == wall_ms)
			return;
	if (at->n < INSTANTS_MAX && wall_ms > at->wall_ms[0])
		at->wall_ms[at->n++] = wall_ms;
}

void instants_add_hours(struct instants *at, const struct receivers *rc)
{
	for (size_t i = 0; rc && i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;
		struct window w = {.to_wall_ms = at->wall_ms[0]};

		if (route->every.n == 0)
			continue;
		const struct recurrence hours = {.every = route->every,
			.minute = recurrence_minute(route->at),
			.for_ms = route->for_ms,
			.zone = receivers_zone(rc, route->zone),
			.from_wall_ms = -1,
			.to_wall_ms = -1};
		while (w.to_wall_ms < at->wall_ms[0] + AHEAD_MS &&
			recurrence_window(&hours, w.to_wall_ms, &w)) {
			add_instant(at, w.from_wall_ms);
			add_instant(at, w.to_wall_ms);
		}
	}
}

/* The routing of u->organization if the changed organization had RC. */
static struct planner_routing *routing_with(
	const struct unreached *u, const struct receivers *rc, int64_t wall_ms)
{
	const struct coordinator *c = u->r->coordinator;
	bool own = strcmp(u->organization, u->changed->organization) == 0;
	struct planner_routing *routing = routing_new(c->notify, u->organization,
		own ? rc : registry_receivers(c->registry, u->organization),
		alerts_delays(c->alerts), wall_ms);

	routing_add_provider(routing, u->organization,
		own ? customer_routes_of(c->registry, u->organization) : rc);
	return routing;
}

static void end_organization(struct unreached *u)
{
	for (size_t i = 0; i < u->instants.n; i++) {
		routing_free(u->before[i]);
		routing_free(u->after[i]);
		u->before[i] = u->after[i] = NULL;
	}
	mem_set(&u->organization, NULL);
	u->last = (struct id){{0}};
}

static bool reaches(
	const struct planner_routing *routing, const struct planner_alert *alert, int64_t wall_ms)
{
	struct planner_history history = {0};
	bool nobody = routing_run(routing, alert, &history, wall_ms).reaches_nobody;

	routing_clear_history(&history);
	return !nobody;
}

static void count(struct unreached *u, const struct monitor *m)
{
	struct planner_alert alert = {.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};
	bool lost = false, kept = false;

	routing_set_monitor_attributes(&alert, m);
	routing_set_silence(&alert, silence_of(u->r->coordinator->registry, u->changed, m));
	for (size_t i = 0; i < u->instants.n; i++)
		if (reaches(u->after[i], &alert, u->instants.wall_ms[i]))
			kept = true;
		else
			lost |= reaches(u->before[i], &alert, u->instants.wall_ms[i]);
	routing_clear_alert(&alert);
	struct tally *tally = kept ? &u->sometimes : &u->always;
	if (lost && tally->n++ == 0)
		tally->example = mem_strdup(m->name);
}

static void finish(struct unreached *u)
{
	json_t *out = json_incref(u->consequences);

	if (u->always.n == 1)
		consequences_add(
			out, "unreached", "1 monitor will notify nobody: %s.", u->always.example);
	else if (u->always.n > 1)
		consequences_add(out, "unreached", "%zu monitors will notify nobody, such as %s.",
			u->always.n, u->always.example);
	if (u->sometimes.n == 1)
		consequences_add(out, "unreached",
			"At certain times, 1 monitor will notify nobody: %s.",
			u->sometimes.example);
	else if (u->sometimes.n > 1)
		consequences_add(out, "unreached",
			"At certain times, %zu monitors will notify nobody, such as %s.",
			u->sometimes.n, u->sometimes.example);
	reply_list(u->r, out, NULL);
}

/* One step makes the routings for one instant, or counts one monitor. */
static bool step(void *arg)
{
	struct unreached *u = arg;
	struct registry *registry = u->r->coordinator->registry;

	if (!u->organization) {
		void *next = json_object_iter(u->organizations);
		if (!next) {
			finish(u);
			return false;
		}
		u->organization = mem_strdup(json_object_iter_key(next));
		json_object_del(u->organizations, u->organization);
	}
	for (size_t i = 0; i < u->instants.n; i++)
		if (!u->after[i]) {
			u->before[i] = routing_with(u,
				registry_receivers(registry, u->changed->organization),
				u->instants.wall_ms[i]);
			u->after[i] = routing_with(u, u->changed, u->instants.wall_ms[i]);
			return true;
		}
	const struct registered *entry = registry_next_monitor(registry, &u->last);
	while (entry &&
		!(text_same(entry->m.organization, u->organization) && registry_is_checked(entry)))
		entry = registry_follow_monitor(registry, entry);
	if (entry) {
		u->last = entry->m.id;
		count(u, &entry->m);
	} else {
		end_organization(u);
	}
	return true;
}

static void unreached_free(void *arg)
{
	struct unreached *u = arg;

	task_stop(&u->task);
	end_organization(u);
	free((char *)(uintptr_t)u->changed->zone);
	object_free(&receivers_type, u->changed);
	json_decref(u->consequences);
	json_decref(u->organizations);
	free(u->always.example);
	free(u->sometimes.example);
	free(u);
}

/* The organization itself, and those that its routes cover as their provider. Only these can lose a
 * recipient. */
static json_t *affected(const struct api_request *r, const char *organization)
{
	struct registry *registry = r->coordinator->registry;
	json_t *out = json_pack("{s:b}", organization, true);

	if (strcmp(organization, ORGANIZATION_DEFAULT) != 0)
		return out;
	for (const struct registered *entry = registry_next_monitor(registry, &(struct id){{0}});
		entry; entry = registry_follow_monitor(registry, entry))
		if (!json_object_get(out, entry->m.organization) &&
			registry_sees(caller_scope(r), entry->m.organization) &&
			customer_routes_of(registry, entry->m.organization))
			json_object_set_new(out, entry->m.organization, json_true());
	return out;
}

void unreached_reply(struct api_request *r, const struct receivers *changed, json_t *consequences)
{
	struct unreached *u = mem_alloc(sizeof(*u));

	u->r = r;
	u->consequences = consequences;
	u->changed = object_copy(&receivers_type, changed);
	u->changed->zone = mem_strdup(changed->zone);
	u->organizations = affected(r, changed->organization);
	instants_init(&u->instants);
	instants_add_hours(&u->instants, changed);
	instants_add_hours(
		&u->instants, registry_receivers(r->coordinator->registry, changed->organization));
	api_keep(r, u, unreached_free);
	api_start_task(r, &u->task, step, u);
}
