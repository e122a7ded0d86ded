// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers.h"

#include "coordinator/registry/names.h"
#include "coordinator/calendar/recurrence.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* ---- which routes match */

static bool names_it(const struct strings *list, const char *name)
{
	bool found = list->n == 0;
	for (size_t i = 0; i < list->n && name && !found; i++)
		found = name_same(list->item[i], name);
	return found;
}

static bool has_labels(const json_t *alert, const struct pairs *wanted)
{
	const json_t *labels = json_object_get(alert, "labels");
	for (size_t i = 0; i < wanted->n; i++) {
		const char *value = member_text(labels, wanted->item[i].name);
		if (!value || !name_same(value, wanted->item[i].value))
			return false;
	}
	return true;
}

static bool is_time_for(const struct alert_route *route, int64_t wall_ms)
{
	const struct recurrence hours = {.every = route->every,
		.minute = route->at ? recurrence_minute(route->at) : 0,
		.for_ms = route->for_ms,
		.zone = route->zone ? route->zone : "UTC",
		.from_wall_ms = -1,
		.to_wall_ms = -1};
	struct window window;
	return route->every.n == 0 ||
	       (recurrence_window(&hours, wall_ms, &window) && wall_ms >= window.from_wall_ms);
}

/* The alert of an objective is about all services that the objective covers. */
static bool is_of_service(const json_t *alert, const struct strings *wanted)
{
	const json_t *services = json_object_get(json_object_get(alert, "objective"), "services"),
		     *one;
	size_t i;
	json_array_foreach (services, i, one)
		if (names_it(wanted, json_string_value(one)))
			return true;
	return names_it(wanted, member_text(json_object_get(alert, "monitor"), "service"));
}

static bool matches(const struct alert_route *route, const json_t *alert, int64_t wall_ms)
{
	return names_it(&route->kinds, member_text(alert, "kind")) &&
	       names_it(&route->severities, member_text(alert, "severity")) &&
	       is_of_service(alert, &route->services) && has_labels(alert, &route->labels) &&
	       is_time_for(route, wall_ms);
}

/* ---- where they lead */

struct leading {
	const struct receivers *receivers;
	const char *kind; /* of the alert */
	const struct alert_route *route;
	int64_t after_ms;
	int64_t wall_ms;         /* when the alert opens */
	const struct rota *rota; /* that is being followed; NULL: none is */
	struct rota_shift shift;
	bool *seen; /* by the number of a group: it was followed in this step */
	struct routing *out;
};

/* Whether the channel's own key `kinds` lets alerts of KIND through. */
static bool wants(const json_t *channel, const char *kind)
{
	const json_t *kinds = json_object_get(channel, "kinds"), *one;
	size_t i;
	if (json_is_string(kinds))
		return kind && strcmp(json_string_value(kinds), kind) == 0;
	json_array_foreach (kinds, i, one)
		if (kind && json_is_string(one) && strcmp(json_string_value(one), kind) == 0)
			return true;
	return json_array_size(kinds) == 0;
}

/* A channel to which several routes lead is told once, as early as one of them says, and gets what any of them gives. */
static void add_channel(struct leading *l, const char *name)
{
	struct routing *out = l->out;
	struct routed one = {.channel = name,
		.route = l->route ? l->route->name : NULL,
		.after_ms = l->after_ms,
		.recoveries = !l->route || l->route->recoveries,
		.reminders = !l->route || l->route->reminders,
		.customer_links = l->route && l->route->customer_links,
		.rota = l->rota ? l->rota->name : NULL,
		.shift = l->shift};
	for (size_t i = 0; i < out->n; i++) {
		struct routed *other = &out->item[i];
		if (strcmp(other->channel, name) != 0)
			continue;
		other->recoveries |= one.recoveries;
		other->reminders |= one.reminders;
		other->customer_links |= one.customer_links;
		if (one.after_ms < other->after_ms) {
			other->after_ms = one.after_ms;
			other->route = one.route;
			other->rota = one.rota;
			other->shift = one.shift;
		}
		return;
	}
	out->item = mem_resize(out->item, out->n + 1, sizeof(*out->item));
	out->item[out->n++] = one;
}

static void lead_to(struct leading *l, const char *name);

static void follow_group(struct leading *l, size_t i)
{
	const struct channel_group *group =
		(const struct channel_group *)l->receivers->groups.item + i;
	if (l->seen[i])
		return;
	l->seen[i] = true;
	for (size_t k = 0; k < group->members.n; k++)
		lead_to(l, group->members.item[k]);
}

/* Leads to whoever is on call when this step comes. A member of a rota is no rota. */
static void follow_rota(struct leading *l, const struct rota *rota)
{
	l->rota = rota;
	l->shift = rota_at(rota, rota_zone(rota, l->receivers), l->wall_ms + l->after_ms);
	lead_to(l, l->shift.who);
	l->rota = NULL;
	l->shift = (struct rota_shift){0};
}

/* NAME is a channel, a group or a rota. */
static void lead_to(struct leading *l, const char *name)
{
	const struct channel_group *groups = l->receivers->groups.item;
	const json_t *channel;
	size_t i;
	json_array_foreach (l->receivers->channels, i, channel) {
		const char *own = member_text(channel, "name");
		if (own && strcmp(own, name) == 0 && wants(channel, l->kind))
			add_channel(l, own);
	}
	for (i = 0; i < l->receivers->groups.n; i++)
		if (strcmp(groups[i].name, name) == 0)
			follow_group(l, i);
	const struct rota *rotas = l->receivers->rotas.item;
	for (i = 0; i < l->receivers->rotas.n && !l->rota; i++)
		if (strcmp(rotas[i].name, name) == 0)
			follow_rota(l, &rotas[i]);
}

static void follow_step(struct leading *l, const struct strings *to, int64_t after_ms)
{
	l->after_ms = after_ms;
	l->seen = mem_array(l->receivers->groups.n + 1, sizeof(*l->seen));
	for (size_t i = 0; i < to->n; i++)
		lead_to(l, to->item[i]);
	free(l->seen);
}

static void follow_route(struct leading *l, const struct alert_route *route)
{
	const struct route_step *then = route->then.item;
	int64_t after_ms = route->after_ms;
	l->route = route;
	follow_step(l, &route->to, after_ms);
	for (size_t i = 0; i < route->then.n; i++) {
		after_ms += then[i].after_ms;
		follow_step(l, &then[i].to, after_ms);
	}
}

static void tell_all(struct leading *l)
{
	const json_t *channel;
	size_t i;
	json_array_foreach (l->receivers->channels, i, channel)
		if (wants(channel, l->kind))
			add_channel(l, member_text(channel, "name"));
}

static int by_time(const void *a, const void *b)
{
	const struct routed *x = a, *y = b;
	if (x->after_ms != y->after_ms)
		return x->after_ms < y->after_ms ? -1 : 1;
	return strcmp(x->channel, y->channel);
}

void routing_decide(const struct receivers *receivers, const json_t *alert, int64_t wall_ms,
	struct routing *out)
{
	struct leading l = {.receivers = receivers,
		.kind = member_text(alert, "kind"),
		.wall_ms = wall_ms,
		.out = out};
	const struct alert_route *routes = receivers->routes.item;
	bool matched = false;
	*out = (struct routing){.n = 0};
	if (receivers->routes.n == 0)
		tell_all(&l);
	for (size_t i = 0; i < receivers->routes.n; i++) {
		if (routes[i].fallback || !matches(&routes[i], alert, wall_ms))
			continue;
		matched = true;
		follow_route(&l, &routes[i]);
	}
	for (size_t i = 0; i < receivers->routes.n && !matched; i++)
		if (routes[i].fallback)
			follow_route(&l, &routes[i]);
	if (out->n > 1)
		qsort(out->item, out->n, sizeof(*out->item), by_time);
}

void routing_clear(struct routing *routing)
{
	free(routing->item);
	*routing = (struct routing){.n = 0};
}
