// SPDX-License-Identifier: MIT
#include "coordinator/registry/on_call/rota_ways.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

struct rota_way rota_way_find(const struct receivers *rc, const char *name)
{
	const struct rota *rotas = rc->rotas.item;

	for (size_t i = 0; i < rc->rotas.n; i++) {
		const struct way *way = way_of(name, rotas[i].name);

		if (way && !receivers_have(rc, name) && !rota_find(rc, name))
			return (struct rota_way){&rotas[i], way};
	}
	return (struct rota_way){0};
}

struct search {
	const struct receivers *rc;
	const struct way *way;
	json_t *found, *visited; /* sets of names */
	bool has_way;            /* some name in `found` has it */
};

/* Adds NAME if it is a channel of the wanted type. */
static bool add_channel(struct search *s, const char *name)
{
	const struct receiver_person *people = s->rc->people.item;
	const json_t *written = item_with(s->rc->channels, "name", name);
	bool fits = json_object_get(written, s->way->type) != NULL;

	for (size_t i = 0; i < s->rc->people.n; i++)
		fits |= way_of(name, people[i].name) == s->way &&
			people[i].address[s->way - person_ways];
	if (fits)
		json_object_set_new(s->found, name, json_true());
	s->has_way |= fits;
	return fits;
}

static void add_person(struct search *s, const struct receiver_person *person)
{
	struct strings channels = person_members(person);
	bool has_way = false;

	for (size_t i = 0; i < channels.n; i++) {
		has_way |= add_channel(s, channels.item[i]);
		free(channels.item[i]);
	}
	free(channels.item);
	if (!has_way)
		json_object_set_new(s->found, person->name, json_true());
}

static void add_member(struct search *s, const char *name)
{
	const struct receiver_person *person = person_find(s->rc, name);
	const struct channel_group *group = group_find(s->rc, name);

	if (json_object_get(s->visited, name))
		return;
	json_object_set_new(s->visited, name, json_true());
	if (person)
		add_person(s, person);
	else if (!group)
		(void)add_channel(s, name);
	for (size_t i = 0; group && i < group->members.n; i++)
		add_member(s, group->members.item[i]);
}

json_t *rota_way_recipients(const struct receivers *rc, const char *who, const struct way *way)
{
	struct search s = {rc, way, json_object(), json_object(), false};

	add_member(&s, who);
	if (json_object_size(s.found) == 0)
		json_object_set_new(s.found, who, json_true());
	json_decref(s.visited);
	return s.found;
}

bool rota_way_exists(const struct receivers *rc, struct rota_way way)
{
	struct search s = {rc, way.way, json_object(), json_object(), false};

	for (size_t i = 0; i < way.rota->members.n; i++)
		add_member(&s, way.rota->members.item[i]);
	json_decref(s.found);
	json_decref(s.visited);
	return s.has_way;
}
