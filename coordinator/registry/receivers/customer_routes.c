// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/customer_routes.h"

#include "coordinator/registry/on_call/rota_ways.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

bool route_selects(const struct alert_route *route, const char *owner, const char *organization)
{
	if (route->organizations.n == 0)
		return strcmp(owner, organization) == 0;
	return strings_have(&route->organizations, ROUTE_ORGANIZATIONS_ALL) ||
	       strings_have(&route->organizations, organization);
}

const struct alert_route *route_naming(const struct receivers *rc, const char *organization)
{
	if (!rc || strcmp(organization, ROUTE_ORGANIZATIONS_ALL) == 0)
		return NULL;
	const struct alert_route *routes = rc->routes.item;
	for (size_t i = 0; i < rc->routes.n; i++)
		if (strings_have(&routes[i].organizations, organization))
			return &routes[i];
	return NULL;
}

bool route_is_within(const struct alert_route *route, const char *scope)
{
	for (size_t i = 0; i < route->organizations.n; i++)
		if (!registry_owns(scope, route->organizations.item[i]))
			return false;
	return !scope || !strings_have(&route->organizations, ROUTE_ORGANIZATIONS_ALL);
}

bool scope_is_customers(const char *scope)
{
	return !registry_owns(scope, ORGANIZATION_DEFAULT);
}

const struct receivers *customer_routes_of(struct registry *r, const char *organization)
{
	const struct receivers *rc = registry_receivers(r, ORGANIZATION_DEFAULT);

	if (!rc || strcmp(organization, ORGANIZATION_DEFAULT) == 0)
		return NULL;
	const struct alert_route *routes = rc->routes.item;
	for (size_t i = 0; i < rc->routes.n; i++)
		if (route_selects(&routes[i], rc->organization, organization))
			return rc;
	return NULL;
}

/* ---- where a route leads */

static void add_name(const struct receivers *rc, const char *name, json_t *names);

static void add_names(const struct receivers *rc, const struct strings *list, json_t *names)
{
	for (size_t i = 0; i < list->n; i++)
		add_name(rc, list->item[i], names);
}

static void add_person(const struct receiver_person *person, json_t *names)
{
	struct strings channels = person_members(person);

	for (size_t i = 0; i < channels.n; i++) {
		json_object_set_new(names, channels.item[i], json_true());
		free(channels.item[i]);
	}
	free(channels.item);
}

static void add_rota(const struct receivers *rc, const struct rota *rota, json_t *names)
{
	const struct rota_exception *exceptions = rota->exceptions.item;

	add_names(rc, &rota->members, names);
	for (size_t i = 0; i < rota->exceptions.n; i++)
		add_name(rc, exceptions[i].who, names);
}

/* RC may be unchecked, so a name can be unknown or ambiguous, and a group can contain itself. */
static void add_name(const struct receivers *rc, const char *name, json_t *names)
{
	if (json_object_get(names, name))
		return;
	const struct receiver_person *person = person_find(rc, name);
	const struct channel_group *group = group_find(rc, name);
	const struct rota *rota = rota_find(rc, name), *whole = rota_way_find(rc, name).rota;

	json_object_set_new(names, name, json_true());
	if (person)
		add_person(person, names);
	if (group)
		add_names(rc, &group->members, names);
	if (rota)
		add_rota(rc, rota, names);
	if (whole)
		add_name(rc, whole->name, names);
}

void route_add_names(const struct alert_route *route, const struct receivers *rc, json_t *names)
{
	const struct route_step *then = route->then.item;

	add_names(rc, &route->to, names);
	for (size_t i = 0; i < route->then.n; i++)
		add_names(rc, &then[i].to, names);
}

/* ---- whether a route informs */

/* Like add_names(), without the calls and SMS of rotas, which would count as all of their ways. */
static void add_informing(const struct receivers *rc, const struct strings *to, json_t *names)
{
	for (size_t i = 0; i < to->n; i++) {
		struct rota_way one = rota_way_find(rc, to->item[i]);
		if (!one.rota || one.way == &person_ways[WAY_EMAIL])
			add_name(rc, to->item[i], names);
	}
}

static bool informs_about(
	const struct receivers *rc, const char *customer, only_wakes_fn only_wakes)
{
	const struct alert_route *routes = rc->routes.item;
	json_t *names = json_object(), *channels = receivers_channels(rc), *channel;
	bool informs = false;
	size_t i;

	for (i = 0; i < rc->routes.n; i++) {
		const struct route_step *then = routes[i].then.item;
		if (!route_selects(&routes[i], rc->organization, customer))
			continue;
		add_informing(rc, &routes[i].to, names);
		for (size_t k = 0; k < routes[i].then.n; k++)
			add_informing(rc, &then[k].to, names);
	}
	json_array_foreach (channels, i, channel)
		informs |= json_object_get(names, member_text_or_empty(channel, "name")) &&
			   !only_wakes(channel);
	json_decref(channels);
	json_decref(names);
	return informs;
}

bool route_informs_nobody(
	const struct alert_route *route, const struct receivers *rc, only_wakes_fn only_wakes)
{
	for (size_t i = 0; !route->silent && i < route->organizations.n; i++) {
		const char *customer = route->organizations.item[i];
		if (strcmp(customer, rc->organization) != 0 &&
			!informs_about(rc, customer, only_wakes))
			return true;
	}
	return false;
}
