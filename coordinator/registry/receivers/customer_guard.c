// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/customer_guard.h"

#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PREFIX ORGANIZATION_DEFAULT "/"

static void set_add(json_t *set, const char *name)
{
	json_object_set_new(set, name, json_true());
}

/* Adds the names that the routes of RC (may be NULL) lead alerts from outside of SCOPE to. */
static void add_reached(const struct receivers *rc, const char *scope, json_t *names)
{
	const struct alert_route *routes = rc ? rc->routes.item : NULL;

	for (size_t i = 0; rc && i < rc->routes.n; i++)
		if (!route_is_within(&routes[i], scope))
			route_add_names(&routes[i], rc, names);
}

/* ---- the guarded items */

/* All members but the first two are sets of names. */
struct guard {
	const struct receivers *rc;
	json_t *document; /* RC encoded; NULL: nothing is guarded */
	json_t *reached;  /* of channels, people, groups and rotas */
	json_t *claimed;  /* the present and former names of guarded channels */
	json_t *secrets;
	json_t *items; /* one set for each list of the document */
};

static void add_item(struct guard *g, const char *list, const char *name)
{
	set_add(member_or_add(g->items, list, json_object), name);
}

static void add_secret(void *secrets, const char *member UNUSED, const char *name)
{
	set_add(secrets, secret_name_short(name));
}

static bool intersects(const json_t *set, json_t *take)
{
	const char *name;
	json_t *value;
	bool found = false;

	json_object_foreach (take, name, value)
		found |= json_object_get(set, name) != NULL;
	json_decref(take);
	return found;
}

static bool uses_secret(const struct guard *g, const json_t *item)
{
	json_t *secrets = json_object();

	channel_each_secret(item, add_secret, secrets);
	return intersects(g->secrets, secrets);
}

/* The present and former names of CHANNEL, as a new set. */
static json_t *names_of(const json_t *channel)
{
	const json_t *formerly = json_object_get(channel, "formerly"), *one;
	json_t *out = json_object();
	size_t i;

	set_add(out, member_text_or_empty(channel, "name"));
	if (json_is_string(formerly))
		set_add(out, json_string_value(formerly));
	json_array_foreach (formerly, i, one)
		if (json_is_string(one))
			set_add(out, json_string_value(one));
	return out;
}

static void add_sender(struct guard *g, const json_t *sender)
{
	if (!sender)
		return;
	add_item(g, "senders", member_text(sender, "name"));
	channel_each_secret(sender, add_secret, g->secrets);
}

/* A channel that takes a sender's keys can replace its address, so it counts as a user of the
 * sender's secrets. */
static void visit_channel(struct guard *g, const json_t *channel)
{
	json_t *complete = receivers_complete_channel(g->rc, channel);

	if (intersects(g->claimed, names_of(channel)) || uses_secret(g, complete)) {
		add_item(g, "channels", member_text(channel, "name"));
		json_object_update_new(g->claimed, names_of(channel));
		channel_each_secret(channel, add_secret, g->secrets);
		for (const struct way *way = person_ways; way < person_ways + WAY_COUNT; way++)
			if (channel_needs_sender(channel, way))
				add_sender(g, receivers_sender(g->rc, way));
	}
	json_decref(complete);
}

static void visit_way(struct guard *g, const struct receiver_person *person, enum person_way way)
{
	json_t *channel = person_channel(g->rc, person, way);

	if (intersects(g->claimed, names_of(channel))) {
		add_item(g, "people", person->name);
		json_object_update_new(g->claimed, names_of(channel));
		add_sender(g, receivers_sender(g->rc, &person_ways[way]));
	}
	json_decref(channel);
}

/* Returns whether it has found names or secrets, which can make further items guarded. */
static bool visit_all(struct guard *g)
{
	const struct receiver_person *people = g->rc->people.item;
	size_t before = json_object_size(g->claimed) + json_object_size(g->secrets), i;
	const json_t *item;

	json_array_foreach (g->rc->channels, i, item)
		visit_channel(g, item);
	for (i = 0; i < g->rc->people.n; i++)
		for (enum person_way way = 0; way < WAY_COUNT; way++)
			if (people[i].address[way])
				visit_way(g, &people[i], way);
	json_array_foreach (g->rc->senders, i, item)
		if (uses_secret(g, item))
			add_sender(g, item);
	return json_object_size(g->claimed) + json_object_size(g->secrets) > before;
}

static struct guard guard_of(const struct receivers *rc, const char *scope, const json_t *held)
{
	static const char *const named[] = {"people", "groups", "rotas"};
	struct guard g = {.rc = rc,
		.reached = json_object(),
		.claimed = json_object(),
		.secrets = json_object(),
		.items = json_object()};

	if (!rc)
		return g;
	const struct alert_route *routes = rc->routes.item;
	for (size_t i = 0; i < rc->routes.n; i++)
		if (!route_is_within(&routes[i], scope))
			add_item(&g, "routes", routes[i].name);
	if (json_object_size(g.items) + json_object_size(held) == 0)
		return g;
	g.document = schema_encode(&receivers_schema, SCHEMA_FULL, rc);
	add_reached(rc, scope, g.reached);
	for (size_t i = 0; i < ARRAY_LEN(named); i++)
		json_object_set_new(g.items, named[i], json_copy(g.reached));
	json_object_update(g.claimed, g.reached);
	json_object_update(g.claimed, (json_t *)(uintptr_t)held);
	while (visit_all(&g))
		;
	return g;
}

static void guard_clear(struct guard *g)
{
	json_decref(g->document);
	json_decref(g->reached);
	json_decref(g->claimed);
	json_decref(g->secrets);
	json_decref(g->items);
}

/* ---- changes */

static bool is_restricted(const char *scope)
{
	return scope && registry_owns(scope, ORGANIZATION_DEFAULT);
}

static void reject_guarded(const char *path, const char *noun, const char *name, struct problems *p)
{
	problems_add(p, path,
		"%s '%.64s' is used for alerts that this key may not read; accepted: a key for all organizations "
		"that its routes select",
		tr(noun), name);
}

/* The item NAME of LIST, if it is guarded; otherwise NULL. */
static const json_t *guarded_item(const struct guard *g, const char *list, const char *name)
{
	if (!json_object_get(json_object_get(g->items, list), name))
		return NULL;
	return item_with(json_object_get(g->document, list), "name", name);
}

/* Reports the first item of LIST that is guarded in ONE, and differs in OTHER. With IN_REQUEST, ONE
 * is the document that was sent. */
static bool reject_difference(const struct guard *one, const struct guard *other,
	const struct receivers_list *list, bool in_request, struct problems *p)
{
	const json_t *item;
	char path[64];
	size_t i;

	json_array_foreach (json_object_get(one->document, list->name), i, item) {
		const char *name = member_text(item, "name");

		if (!json_object_get(json_object_get(one->items, list->name), name) ||
			json_equal(item, guarded_item(other, list->name, name)))
			continue;
		snprintf(path, sizeof(path), "%s[%zu]", list->name, i);
		reject_guarded(in_request ? path : list->name, list->noun, name, p);
		return true;
	}
	return false;
}

void guard_check_receivers(const char *scope, const struct receivers *old,
	const struct receivers *now, const json_t *held, struct problems *p)
{
	/* Only the first difference is reported, because a changed item also changes whether those
	 * that it leads to are guarded. */
	static const struct receivers_list lists[] = {{"routes", "route"}, {"rotas", "rota"},
		{"groups", "group"}, {"people", "person"}, {"channels", "channel"},
		{"senders", "sender"}};

	if (!is_restricted(scope) || strcmp(now->organization, ORGANIZATION_DEFAULT) != 0)
		return;
	struct guard before = guard_of(old, scope, held), after = guard_of(now, scope, held);

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		if (reject_difference(&after, &before, &lists[i], true, p) ||
			reject_difference(&before, &after, &lists[i], false, p))
			break;
	guard_clear(&before);
	guard_clear(&after);
}

void guard_check_secret(struct registry *r, const char *scope, const char *name, const json_t *held,
	const char *path, struct problems *p)
{
	if (!is_restricted(scope))
		return;
	struct guard g = guard_of(registry_receivers(r, ORGANIZATION_DEFAULT), scope, held);

	if (json_object_get(g.secrets, secret_name_short(name)))
		reject_guarded(path, "secret", name, p);
	guard_clear(&g);
}

void guard_check_monitor(struct registry *r, const char *scope, const json_t *monitor,
	const char *path, struct problems *p)
{
	const char *key;
	json_t *value;
	size_t i;

	if (!is_restricted(scope))
		return;
	if (member_text(monitor, "secret"))
		guard_check_secret(r, scope, member_text(monitor, "secret"), NULL, path, p);
	json_object_foreach ((json_t *)(uintptr_t)monitor, key, value)
		guard_check_monitor(r, scope, value, path, p);
	json_array_foreach (monitor, i, value)
		guard_check_monitor(r, scope, value, path, p);
}

/* ---- reading */

bool guard_hides_channel(struct registry *r, const char *scope, const char *channel)
{
	if (!scope || strncmp(channel, PREFIX, strlen(PREFIX)) != 0)
		return false;
	json_t *names = json_object();

	add_reached(registry_receivers(r, ORGANIZATION_DEFAULT), scope, names);
	bool hidden = json_object_get(names, channel + strlen(PREFIX)) != NULL;
	json_decref(names);
	return hidden;
}

static bool leads_to(const struct alert_route *route, const struct receivers *rc, const char *name)
{
	json_t *names = json_object();

	route_add_names(route, rc, names);
	bool found = json_object_get(names, name) != NULL;
	json_decref(names);
	return found;
}

char *guard_scope_of_channel(struct registry *r, const char *channel)
{
	const struct receivers *rc = registry_receivers(r, ORGANIZATION_DEFAULT);
	char *scope = mem_strdup(ORGANIZATION_DEFAULT);

	for (size_t i = 0; rc && i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;

		if (route_is_within(route, scope) || !leads_to(route, rc, channel + strlen(PREFIX)))
			continue;
		if (strings_have(&route->organizations, ROUTE_ORGANIZATIONS_ALL)) {
			free(scope);
			return NULL;
		}
		for (size_t k = 0; k < route->organizations.n; k++) {
			char *longer = mem_printf("%s\n%s", scope, route->organizations.item[k]);

			free(scope);
			scope = longer;
		}
	}
	return scope;
}

void guard_reduce_report(struct registry *r, const char *scope, json_t *data)
{
	const char *owner = value_text(data, "critical_alert.organization", NULL);
	bool foreign = !registry_sees(scope, owner);

	if (member_text(data, "detail") &&
		(foreign || guard_hides_channel(r, scope, member_text_or_empty(data, "channel"))))
		json_object_set_new(data, "detail", json_string(GUARD_HIDDEN_ERROR));
	if (foreign)
		json_object_set_new(data, "critical_alert", json_object());
}
