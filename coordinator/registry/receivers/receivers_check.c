// SPDX-License-Identifier: MIT
/* Validates the references among the channels, groups and routes of an organization. */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/registry/zones.h"
#include "proto/base/i18n.h"
#include "proto/base/nearest.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/on_call/rota_ways.h"
#include "coordinator/registry/receivers/route_reasons.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *channel_name(const struct receivers *rc, size_t i)
{
	return json_string_value(json_object_get(json_array_get(rc->channels, i), "name"));
}

static const struct channel_group *group_at(const struct receivers *rc, size_t i)
{
	return (const struct channel_group *)rc->groups.item + i;
}

static const struct alert_route *route_at(const struct receivers *rc, size_t i)
{
	return (const struct alert_route *)rc->routes.item + i;
}

static const struct rota *rota_number(const struct receivers *rc, size_t i)
{
	return (const struct rota *)rc->rotas.item + i;
}

static const struct receiver_person *person_at(const struct receivers *rc, size_t i)
{
	return (const struct receiver_person *)rc->people.item + i;
}

/* ---- names */

/* The number of the group NAME; groups.n: there is none. */
static size_t find_group(const struct receivers *rc, const char *name)
{
	size_t i = 0;
	while (i < rc->groups.n && strcmp(group_at(rc, i)->name, name) != 0)
		i++;
	return i;
}

const struct channel_group *group_find(const struct receivers *rc, const char *name)
{
	size_t i = find_group(rc, name);
	return i < rc->groups.n ? group_at(rc, i) : NULL;
}

static bool has_rota(const struct receivers *rc, size_t n, const char *name)
{
	size_t i = 0;
	while (i < n && strcmp(rota_number(rc, i)->name, name) != 0)
		i++;
	return i < n;
}

bool receivers_have_channel(const struct receivers *rc, const char *name)
{
	return item_with(rc->channels, "name", name) != NULL;
}

bool receivers_have(const struct receivers *rc, const char *name)
{
	return receivers_have_channel(rc, name) || find_group(rc, name) < rc->groups.n ||
	       people_have_name(rc, rc->people.n, name);
}

bool receivers_have_recipient(const struct receivers *rc, const char *name)
{
	return receivers_have(rc, name) || rota_find(rc, name) || rota_way_find(rc, name).rota;
}

static void reject_duplicate_name(struct problems *p, const char *list, size_t i, const char *name)
{
	char path[64];
	snprintf(path, sizeof(path), "%s[%zu].name", list, i);
	problems_add(p, path, "'%.64s' is already in use; accepted: a unique name", name);
}

static void check_names(const struct receivers *rc, struct problems *p)
{
	for (size_t i = 0; i < json_array_size(rc->channels); i++)
		if (item_with(rc->channels, "name", channel_name(rc, i)) !=
			json_array_get(rc->channels, i))
			reject_duplicate_name(p, "channels", i, channel_name(rc, i));
	for (size_t i = 0; i < rc->groups.n; i++) {
		const char *name = group_at(rc, i)->name;
		if (find_group(rc, name) < i || item_with(rc->channels, "name", name))
			reject_duplicate_name(p, "groups", i, name);
	}
	for (size_t i = 0; i < rc->rotas.n; i++) {
		const char *name = rota_number(rc, i)->name;
		if (has_rota(rc, i, name) || find_group(rc, name) < rc->groups.n ||
			item_with(rc->channels, "name", name))
			reject_duplicate_name(p, "rotas", i, name);
	}
	for (size_t i = 0; i < rc->routes.n; i++)
		for (size_t k = 0; k < i; k++)
			if (strcmp(route_at(rc, i)->name, route_at(rc, k)->name) == 0)
				reject_duplicate_name(p, "routes", i, route_at(rc, i)->name);
}

/* The person, channel or group, or (ROTAS) rota, whose name is most similar to NAME; NULL: none
 * is. */
static const char *nearest(const struct receivers *rc, const char *name, bool rotas)
{
	const char *names[4 * RECEIVERS_MAX];
	size_t n = 0;
	for (size_t i = 0; i < rc->people.n; i++)
		names[n++] = person_at(rc, i)->name;
	for (size_t i = 0; i < json_array_size(rc->channels); i++)
		names[n++] = channel_name(rc, i);
	for (size_t i = 0; i < rc->groups.n; i++)
		names[n++] = group_at(rc, i)->name;
	for (size_t i = 0; i < rc->rotas.n && rotas; i++)
		names[n++] = rota_number(rc, i)->name;
	return nearest_name(name, names, n);
}

/* Whether each of TO is a person, a channel, a group or (ROTAS) a rota or one of its ways. */
static void check_names_known(const struct receivers *rc, const struct strings *to, bool rotas,
	const char *path, struct problems *p)
{
	char hint[HINT_SIZE];
	if (to->n == 0)
		problems_add(p, path,
			rotas ? "is empty; accepted: names of people, channels, groups and rotas"
			      : "is empty; accepted: names of people, channels and groups");
	for (size_t i = 0; i < to->n; i++) {
		const char *name = to->item[i];
		if (rotas ? receivers_have_recipient(rc, name) : receivers_have(rc, name))
			continue;
		if (!*nearest_hint(nearest(rc, name, rotas), hint))
			tr_format(hint, sizeof(hint),
				"; add it first, unless it is in coordinator.yml, whose channels need no route");
		problems_add(p, path,
			rotas ? "the organization has no person, no channel, no rota and no group '%.64s'%s"
			      : "the organization has no person, no channel and no group '%.64s'%s",
			name, hint);
	}
}

/* ---- people and senders */

static void check_senders(const struct receivers *rc, struct problems *p)
{
	const json_t *sender;
	char path[64];
	size_t i;
	json_array_foreach (rc->senders, i, sender) {
		const char *name = member_text(sender, "name");
		bool known = false;
		for (size_t k = 0; k < WAY_COUNT; k++)
			known |= strcmp(person_ways[k].sender, name) == 0;
		snprintf(path, sizeof(path), "senders[%zu].name", i);
		if (!known)
			problems_add(p, path, "'%.64s' is not accepted; accepted: %s", name,
				"email, twilio");
		for (size_t k = 0; k < i; k++)
			if (strcmp(member_text(json_array_get(rc->senders, k), "name"), name) == 0)
				reject_duplicate_name(p, "senders", i, name);
	}
}

/* NAME is that of the I-th person, or of the channel for one of the addresses. */
static void check_person_name(
	const struct receivers *rc, size_t i, const char *name, struct problems *p)
{
	if (people_have_name(rc, i, name) || has_rota(rc, rc->rotas.n, name) ||
		find_group(rc, name) < rc->groups.n || item_with(rc->channels, "name", name))
		reject_duplicate_name(p, "people", i, name);
}

static void check_address(const struct receivers *rc, size_t i, const struct way *way,
	const char *path, struct problems *p)
{
	char *name = mem_printf("%s.%s", person_at(rc, i)->name, way->type);
	if (!people_have_name(rc, i, person_at(rc, i)->name))
		check_person_name(rc, i, name, p);
	free(name);
	if (receivers_sender(rc, way))
		return;
	if (way->needs)
		problems_add_at(p, path, way->type, "needs the sender '%s' with %s; add it first",
			way->sender, way->needs);
	else
		problems_add_at(
			p, path, way->type, "needs the sender '%s'; add it first", way->sender);
}

static void check_person(const struct receivers *rc, size_t i, struct problems *p)
{
	const struct receiver_person *person = person_at(rc, i);
	size_t ways = person->channels.n;
	char path[64];
	snprintf(path, sizeof(path), "people[%zu]", i);
	check_person_name(rc, i, person->name, p);
	for (size_t k = 0; k < WAY_COUNT; k++)
		if (person->address[k]) {
			check_address(rc, i, &person_ways[k], path, p);
			ways++;
		}
	for (size_t k = 0; k < person->channels.n; k++)
		if (!receivers_have_channel(rc, person->channels.item[k]))
			problems_add_at(p, path, "channels",
				"the organization has no channel '%.64s'",
				person->channels.item[k]);
	if (ways == 0)
		problems_add_at(p, path, "email",
			"missing; a person needs an email address, a phone number or a channel");
}

/* ---- groups */

enum visit { UNSEEN, ENTERED, LEFT };

/* Goes through the groups below the I-th one. Returns whether one of them contains itself, which is
 * reported. */
static bool is_circular(
	const struct receivers *rc, size_t i, enum visit *visits, struct problems *p)
{
	const struct channel_group *group = group_at(rc, i);
	char path[64];
	if (visits[i] == LEFT)
		return false;
	if (visits[i] == ENTERED) {
		snprintf(path, sizeof(path), "groups[%zu].members", i);
		problems_add(p, path, "group '%s' would contain itself", group->name);
		return true;
	}
	visits[i] = ENTERED;
	for (size_t k = 0; k < group->members.n; k++) {
		size_t member = find_group(rc, group->members.item[k]);
		if (member < rc->groups.n && is_circular(rc, member, visits, p))
			return true;
	}
	visits[i] = LEFT;
	return false;
}

bool receivers_accept_member(const struct receivers *rc, const char *owner, const char *name)
{
	size_t group = owner ? find_group(rc, owner) : rc->groups.n, member = find_group(rc, name);

	if (group == rc->groups.n || member == rc->groups.n)
		return receivers_have(rc, name);
	enum visit *visits = mem_array(rc->groups.n, sizeof(*visits));
	struct problems p = {0};

	visits[group] = ENTERED;
	bool circular = is_circular(rc, member, visits, &p);
	free(visits);
	return !circular;
}

static void check_groups(const struct receivers *rc, struct problems *p)
{
	enum visit *visits = mem_array(rc->groups.n + 1, sizeof(*visits));
	char path[64];
	for (size_t i = 0; i < rc->groups.n; i++) {
		snprintf(path, sizeof(path), "groups[%zu].members", i);
		check_names_known(rc, &group_at(rc, i)->members, false, path, p);
	}
	for (size_t i = 0; i < rc->groups.n && !is_circular(rc, i, visits, p); i++)
		;
	free(visits);
}

/* ---- rotas */

/* An override is in no file or form, so the problem is reported at its rota, with the command that
 * ends it. */
static void reject_removal_with_override(const struct receivers *rc, const struct rota *rota,
	const struct rota_exception *e, const char *path, struct problems *p)
{
	char until[TIME_TEXT_SIZE];
	problems_add(p, path,
		"'%s' cannot be removed, because of an override until %s; end it with 'quorate rota cancel %s/%s %s', "
		"or use 'formerly' to rename",
		e->who, time_format(e->to_wall_ms, until), rc->organization, rota->name, e->who);
}

static void check_exceptions(const struct receivers *rc, const struct receivers *old,
	const struct rota *rota, const char *base, struct problems *p)
{
	const struct rota_exception *e = rota->exceptions.item;
	for (size_t i = 0; i < rota->exceptions.n; i++) {
		char *name = e[i].who, path[REGISTRY_PATH_BYTES];
		const struct strings who = {&name, 1};
		snprintf(path, sizeof(path), "%s.exceptions[%zu].who", base, i);
		if (!id_is_zero(&e[i].id) && old && receivers_have(old, name) &&
			!receivers_have(rc, name))
			reject_removal_with_override(rc, rota, &e[i], base, p);
		else
			check_names_known(rc, &who, false, path, p);
		snprintf(path, sizeof(path), "%s.exceptions[%zu].to", base, i);
		if (e[i].to_wall_ms <= e[i].from_wall_ms)
			problems_add(p, path, "must be later than 'from'");
	}
}

static void check_rotas(const struct receivers *rc, const struct receivers *old, struct problems *p)
{
	for (size_t i = 0; i < rc->rotas.n; i++) {
		const struct rota *rota = rota_number(rc, i);
		char path[64], members[80];
		snprintf(path, sizeof(path), "rotas[%zu]", i);
		snprintf(members, sizeof(members), "%s.members", path);
		check_names_known(rc, &rota->members, false, members, p);
		zones_check_name(rota->zone, path, "zone", p);
		check_exceptions(rc, old, rota, path, p);
	}
}

/* ---- routes */

static void check_hours(const struct alert_route *route, const char *path, struct problems *p)
{
	bool recurs = route->every.n > 0;
	if (!recurs && (route->at || route->zone || route->for_ms != UNSET))
		problems_add_at(p, path, "every",
			"missing; accepted: the days on which the period begins, such as day or monday");
	if (recurs && !route->at)
		problems_add_at(
			p, path, "at", "missing; accepted: the start of the period, such as 18:00");
	if (recurs && route->for_ms == UNSET)
		problems_add_at(p, path, "for",
			"missing; accepted: the duration of the period, such as 14h");
	zones_check_name(route->zone, path, "zone", p);
}

static bool has_conditions(const struct alert_route *route)
{
	return route->services.n + route->labels.n + route->kinds.n + route->severities.n +
		       route->reasons.n + route->every.n + route->organizations.n >
	       0;
}

static void check_shared_ack(const struct alert_route *route, const char *path, struct problems *p)
{
	if (route->shared_ack && route->organizations.n == 0)
		problems_add_at(p, path, "shared_ack",
			"accepted only for a route that selects organizations");
}

static void check_default(
	const struct receivers *rc, size_t i, const char *path, struct problems *p)
{
	if (!route_at(rc, i)->fallback)
		return;
	if (has_conditions(route_at(rc, i)))
		problems_add_at(p, path, "default",
			"the route has conditions; the default route has none, and receives what no other route matches");
	for (size_t k = 0; k < i; k++)
		if (route_at(rc, k)->fallback)
			problems_add_at(p, path, "default",
				"route '%s' is a default route too; accepted: one, so remove either of them",
				route_at(rc, k)->name);
}

/* An unregistered organization can end at any time, which must not prevent other changes. So only
 * new names have to exist. */
void route_check_organizations(struct registry *r, const char *owner, const struct receivers *old,
	const struct strings *names, const char *path, struct problems *p)
{
	if (names->n > 0 && strcmp(owner, ORGANIZATION_DEFAULT) != 0) {
		problems_add(p, path,
			"is for routes of the organization 'default'; this route selects the alerts of its own organization");
		return;
	}
	if (strings_have(names, ROUTE_ORGANIZATIONS_ALL)) {
		if (names->n > 1)
			problems_add(p, path,
				"'all' means every organization; accepted: either 'all' or names");
		return;
	}
	for (size_t i = 0; i < names->n; i++) {
		const char *why;
		if (organization_check(&names->item[i], &why) == -1)
			problems_add(p, path, "'%.64s' is not accepted; accepted: %s",
				names->item[i], why);
		else if (!route_naming(old, names->item[i]))
			registry_check_organization(r, path, names->item[i], p);
	}
}

static void check_routes(struct registry *r, const struct receivers *rc,
	const struct receivers *old, struct problems *p)
{
	for (size_t i = 0; i < rc->routes.n; i++) {
		const struct alert_route *route = route_at(rc, i);
		const struct route_step *then = route->then.item;
		char path[64], to[96];
		snprintf(path, sizeof(path), "routes[%zu]", i);
		snprintf(to, sizeof(to), "%s.to", path);
		if (route->silent)
			silent_route_check(route, path, p);
		else if (route->to.n == 0)
			problems_add(p, to,
				"is required, and must not be empty; accepted: names of people, channels, groups and rotas, or silent: true to notify nobody");
		else
			check_names_known(rc, &route->to, true, to, p);
		for (size_t k = 0; k < route->then.n; k++) {
			snprintf(to, sizeof(to), "%s.then[%zu].to", path, k);
			check_names_known(rc, &then[k].to, true, to, p);
		}
		snprintf(to, sizeof(to), "%s.reasons", path);
		for (size_t k = 0; k < route->reasons.n; k++)
			route_reason_check(route->reasons.item[k], true, to, p);
		snprintf(to, sizeof(to), "%s.organizations", path);
		route_check_organizations(r, rc->organization, old, &route->organizations, to, p);
		check_hours(route, path, p);
		check_default(rc, i, path, p);
		check_shared_ack(route_at(rc, i), path, p);
	}
}

/* ---- secrets */

struct secret_check {
	struct registry *registry;
	const char *organization;
	const char *list;
	size_t channel;
	struct problems *problems;
};

static void check_secret(void *arg, const char *member, const char *name)
{
	const struct secret_check *l = arg;
	char path[REGISTRY_PATH_BYTES];
	snprintf(path, sizeof(path), "%s[%zu].%.64s", l->list, l->channel, member);
	if (secret_is_of(name, l->organization))
		registry_check_secret(l->registry, l->organization, name, path, l->problems);
	else
		problems_add(l->problems, path,
			"the secret '%.64s' does not belong to organization '%s', which owns this channel",
			name, l->organization);
}

void receivers_check(struct registry *r, const struct receivers *rc, const struct receivers *old,
	struct problems *p)
{
	struct secret_check l = {.registry = r, .organization = rc->organization, .problems = p};
	const json_t *channel;
	check_names(rc, p);
	check_senders(rc, p);
	for (size_t i = 0; i < rc->people.n; i++)
		check_person(rc, i, p);
	check_groups(rc, p);
	check_rotas(rc, old, p);
	check_routes(r, rc, old, p);
	l.list = "senders";
	json_array_foreach (rc->senders, l.channel, channel)
		channel_each_secret(channel, check_secret, &l);
	l.list = "channels";
	json_array_foreach (rc->channels, l.channel, channel)
		channel_each_secret(channel, check_secret, &l);
}
