// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/consequences.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORDS_SIZE 1024
#define WHEN_SIZE  80

void consequences_add(json_t *list, const char *kind, const char *format, ...)
{
	char words[WORDS_SIZE];
	va_list args;

	va_start(args, format);
	tr_vformat(words, sizeof(words), format, args);
	va_end(args);
	json_array_append_new(list, json_pack("{s:s, s:s}", "kind", kind, "words", words));
}

/* ---- who can get alerts */

bool consequences_has_routes(const struct receivers *rc)
{
	for (size_t i = 0; rc && i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;
		if (!route->silent && route_selects(route, rc->organization, rc->organization))
			return true;
	}
	return false;
}

static bool is_person_reached(const struct receiver_person *person, const json_t *names)
{
	struct strings channels = person_members(person);
	bool reached = false;

	for (size_t i = 0; i < channels.n; i++) {
		reached |= json_object_get(names, channels.item[i]) != NULL;
		free(channels.item[i]);
	}
	free(channels.item);
	return reached;
}

/* {NAME: whether an alert can reach it} for the people, channels and rotas of RC; a new
 * reference. */
static json_t *reach_of(const struct receivers *rc)
{
	const struct receiver_person *people = rc->people.item;
	const struct rota *rotas = rc->rotas.item;
	json_t *names = json_object(), *out = json_object(), *channel;
	bool all = !consequences_has_routes(rc);
	size_t i;

	for (i = 0; i < rc->routes.n; i++)
		route_add_names((const struct alert_route *)rc->routes.item + i, rc, names);
	for (i = 0; i < rc->people.n; i++)
		json_object_set_new(out, people[i].name,
			json_boolean(all || is_person_reached(&people[i], names)));
	json_array_foreach (rc->channels, i, channel) {
		const char *name = member_text_or_empty(channel, "name");

		json_object_set_new(out, name, json_boolean(all || json_object_get(names, name)));
	}
	for (i = 0; i < rc->rotas.n; i++)
		json_object_set_new(
			out, rotas[i].name, json_boolean(json_object_get(names, rotas[i].name)));
	json_decref(names);
	return out;
}

json_t *consequences_unused(const struct receivers *rc)
{
	json_t *out = json_array(), *reach = rc ? reach_of(rc) : NULL, *reached;
	const char *name;

	json_object_foreach (reach, name, reached)
		if (json_is_false(reached))
			json_array_append_new(out, json_string(name));
	json_decref(reach);
	return out;
}

static void compare_reach(const struct receivers *old, const struct receivers *now, json_t *out)
{
	json_t *before = reach_of(old), *after = reach_of(now), *reached;
	bool lost_routes = consequences_has_routes(old) && !consequences_has_routes(now);
	const char *name;

	json_object_foreach (after, name, reached) {
		const json_t *was = json_object_get(before, name);
		const char *title = receivers_title(now, name);
		bool lost = json_is_true(was) && json_is_false(reached),
		     is_rota = rota_find(now, name);

		if (lost && is_rota)
			consequences_add(
				out, "unused", "No route uses the schedule “%s” any more.", title);
		else if (lost)
			consequences_add(out, "silenced", "%s gets no more alerts.", title);
		else if (lost_routes && !is_rota)
			consequences_add(out, "unfiltered",
				"%s gets all alerts, because no route is left.", title);
	}
	json_decref(before);
	json_decref(after);
}

/* ---- what refers to something that is removed */

/* Whether ITEM, which is encoded, has NAME or one of its ways among its recipients or members. */
static bool refers_to(const json_t *item, const char *name)
{
	static const char *const lists[] = {"to", "members", "channels"};
	const json_t *one;
	size_t k;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_array_foreach (json_object_get(item, lists[i]), k, one)
			if (text_same(json_string_value(one), name) ||
				way_of(json_string_value(one), name))
				return true;
	json_array_foreach (json_object_get(item, "then"), k, one)
		if (refers_to(one, name))
			return true;
	return false;
}

static const char *title_of(const json_t *item)
{
	return member_text(item, member_text(item, "title") ? "title" : "name");
}

/* BEFORE and AFTER are the encoded documents, and REMOVED is an item of the first. */
static void name_referrers(
	const json_t *before, const json_t *after, const json_t *removed, json_t *out)
{
	static const char *const lists[] = {"routes", "rotas", "groups", "people"};
	const json_t *item;
	size_t k;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_array_foreach (json_object_get(before, lists[i]), k, item) {
			if (!refers_to(item, member_text(removed, "name")))
				continue;
			if (item_with(json_object_get(after, lists[i]), "name",
				    member_text(item, "name")))
				consequences_add(out, "left", "%s is also removed from “%s”.",
					title_of(removed), title_of(item));
			else
				consequences_add(
					out, "left", "“%s” is removed, too.", title_of(item));
		}
}

static void compare_referrers(const struct receivers *old, const struct receivers *now, json_t *out)
{
	static const char *const lists[] = {"people", "channels", "groups", "rotas"};
	json_t *before = schema_encode(&receivers_schema, 0, old),
	       *after = schema_encode(&receivers_schema, 0, now), *item;
	size_t k;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_array_foreach (json_object_get(before, lists[i]), k, item) {
			char *name = receivers_present_name(now, member_text(item, "name"));

			if (!receivers_have(now, name) && !rota_find(now, name))
				name_referrers(before, after, item, out);
			free(name);
		}
	json_decref(before);
	json_decref(after);
}

/* ---- who is on call */

static const char *when(const char *zone, int64_t wall_ms, char out[WHEN_SIZE])
{
	const struct wall_time t = wall_time(zone, wall_ms);

	snprintf(out, WHEN_SIZE, "%d-%02d-%02d %02d:%02d %s", t.year, t.month, t.day, t.hour,
		t.minute, t.zone);
	return out;
}

static void compare_shifts(const struct receivers *old, const struct receivers *now,
	const struct rota *rota, int64_t wall_ms, json_t *out)
{
	const struct rota *before = rota_find(old, rota->name);
	char until[WHEN_SIZE], formerly[WHEN_SIZE];

	if (!before)
		return;
	const char *zone = rota_zone(rota, now), *title = receivers_title(now, rota->name);
	const struct rota_shift was = rota_at(before, rota_zone(before, old), wall_ms),
				is = rota_at(rota, zone, wall_ms);
	const char *who = receivers_title(now, is.who);
	char *predecessor = receivers_present_name(now, was.who);
	/* The shift of an only member has no end, whatever rota_at() gives as one. */
	bool endless = strcmp(rota_at(rota, zone, is.to_wall_ms).who, is.who) == 0;

	if (strcmp(predecessor, is.who) != 0)
		consequences_add(out, "on_call",
			"%s is on call in “%s” from now on, instead of %s.", who, title,
			receivers_title(old, was.who));
	else if (endless && before->members.n > 1 && is.to_wall_ms != was.to_wall_ms)
		consequences_add(out, "on_call", "%s stays on call in “%s”, and nobody takes over.",
			who, title);
	else if (!endless && is.to_wall_ms > was.to_wall_ms)
		consequences_add(out, "on_call",
			"%s stays on call in “%s” until %s, instead of %s.", who, title,
			when(zone, is.to_wall_ms, until), when(zone, was.to_wall_ms, formerly));
	else if (!endless && is.to_wall_ms < was.to_wall_ms)
		consequences_add(out, "on_call", "%s is on call in “%s” only until %s.", who, title,
			when(zone, is.to_wall_ms, until));
	free(predecessor);
}

static void compare_rotas(
	const struct receivers *old, const struct receivers *now, int64_t wall_ms, json_t *out)
{
	char until[WHEN_SIZE];

	for (size_t i = 0; i < now->rotas.n; i++)
		compare_shifts(old, now, (const struct rota *)now->rotas.item + i, wall_ms, out);
	for (size_t i = 0; i < old->rotas.n; i++) {
		const struct rota *rota = (const struct rota *)old->rotas.item + i;

		for (const struct rota_exception *e = NULL;
			(e = rota_lost_take_over(rota, e, now, wall_ms));)
			consequences_add(out, "override",
				"The override by %s until %s is cancelled.",
				receivers_title(old, e->who),
				when(rota_zone(rota, old), e->to_wall_ms, until));
	}
}

json_t *consequences_of(const struct receivers *old, const struct receivers *now, int64_t wall_ms)
{
	json_t *out = json_array();

	if (old) {
		compare_referrers(old, now, out);
		compare_reach(old, now, out);
		compare_rotas(old, now, wall_ms, out);
	}
	return out;
}
