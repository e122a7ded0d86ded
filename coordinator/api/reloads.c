// SPDX-License-Identifier: MIT
#include "coordinator/api/reloads.h"

#include "coordinator/cluster/cluster.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/registry/registry.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/reload_state.h"

#define LISTED_MAX 20

static json_t *own_state(const struct coordinator *c)
{
	struct reload_state state = {.refused = c->reload_refused};

	strings_set(&state.needs_restart, &c->conf.needs_restart);
	if (c->links_url && !text_same(c->links_url, c->conf.url))
		strings_add(&state.needs_restart, mem_strdup("url"));
	json_t *out = reload_state_json(&state);

	strings_clear(&state.needs_restart);
	return out;
}

json_t *reloads_of_probe(const struct coordinator *c, const struct probe *probe)
{
	struct fleet_facts facts;

	fleet_facts(c->fleet, probe, &facts);
	return reload_state_json(facts.reload);
}

/* Takes STATE, which is NULL if nothing is pending. */
static void add(json_t *list, const char *program, const char *name, json_t *state)
{
	if (!state)
		return;
	json_object_update_new(state, json_pack("{s:s, s:s?}", "program", program, "name", name));
	json_array_append_new(list, state);
}

json_t *reloads_list(const struct coordinator *c)
{
	json_t *list = json_array(), *standbys = cluster_standby_reloads(c->cluster), *state;
	const char *address;

	add(list, "coordinator", c->conf.cluster_address, own_state(c));
	json_object_foreach (standbys, address, state)
		add(list, "coordinator", address, json_incref(state));
	json_decref(standbys);
	for (struct probe *p = NULL;
		json_array_size(list) < LISTED_MAX && (p = registry_next_probe(c->registry, p));)
		add(list, "probe", p->name, reloads_of_probe(c, p));
	if (json_array_size(list) > 0)
		return list;
	json_decref(list);
	return NULL;
}
