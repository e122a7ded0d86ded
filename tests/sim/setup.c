// SPDX-License-Identifier: MIT
#include "tests/sim/setup.h"

#include "coordinator/registry/registry.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/whole/client.h"
#include "tests/whole/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define V1   "/api/v1"
#define SITE "www.site" /* and the index of the monitor */

static const struct scn *scn;
static uint64_t the_seed;
static struct registered_probe probes[SCN_PROBES_MAX];
static struct id probe_ids[SCN_PROBES_MAX], monitor_ids[SCN_MONITORS_MAX];
static int being_added = SCN_ALL; /* the monitor whose id is not known yet */

static int find_id(const struct id *ids, int n, const struct id *id)
{
	for (int i = 0; i < n; i++)
		if (id_equal(&ids[i], id))
			return i;
	return SCN_ALL;
}

int setup_find_monitor(const struct id *id)
{
	return find_id(monitor_ids, scn->n_monitors, id);
}

int setup_monitor_at(const char *target)
{
	return atoi(strstr(target, SITE) + strlen(SITE));
}

int setup_find_probe(const char *name)
{
	for (int i = 0; name && i < scn->probes; i++)
		if (strcmp(probes[i].name, name) == 0)
			return i;
	return SCN_ALL;
}

/*
 * Seats and phases follow from these two hashes. Ids are random, so any change of the coordinator
 * could give them other values, and a scenario could not say who sits where.
 */
REPLACES uint64_t id_hash(const struct id *id)
{
	int probe = scn ? find_id(probe_ids, scn->probes, id) : SCN_ALL,
	    monitor = scn ? setup_find_monitor(id) : SCN_ALL;

	if (probe != SCN_ALL)
		return 0x9e3779b97f4a7c15U * (uint64_t)(probe + 1);
	if (monitor == SCN_ALL)
		monitor = being_added;
	if (monitor == SCN_ALL)
		return hash_bytes(id, sizeof(*id));
	return 0xd1342543de82ef95U *
	       ((scn->monitor[monitor].same_seats ? 0 : (uint64_t)monitor) + 1 + 1000 * the_seed);
}

/* Proofs ignore the lowest bit, so the regions 1 and 2 share their stored proof, as do 3 and 4. */
REPLACES uint64_t registry_domain(
	struct registry *r UNUSED, const struct probe *probe, enum failure_domain level)
{
	ensure(level == DOMAIN_REGION);
	return (uint64_t)(1000 + setup_find_probe(probe->name) % scn->regions);
}

/* RESPONSE is taken. */
static struct id id_in(json_t *response)
{
	struct id id;

	ensure(id_parse(value_text(response, "id", ""), &id) == 0);
	json_decref(response);
	return id;
}

const struct registered_probe *setup_add_probes(const struct scn *s, uint64_t seed)
{
	scn = s;
	the_seed = seed;
	for (int i = 0; i < s->regions; i++)
		json_decref(client_call(json_pack("{s:o}", "name", json_sprintf("r%d", i + 1)),
			"POST " V1 "/regions"));
	for (int i = 0; i < s->probes; i++) {
		struct registered_probe *p = &probes[i];
		snprintf(p->name, sizeof(p->name), "p%d", i + 1);
		json_t *response =
			client_call(json_pack("{s:s, s:o, s:s*}", "name", p->name, "region",
					    json_sprintf("r%d", i % s->regions + 1), "provider",
					    s->at_provider[i] ? "bigcloud" : NULL),
				"POST " V1 "/probes");
		snprintf(p->token, sizeof(p->token), "%s", value_text(response, "token", ""));
		probe_ids[i] = id_in(response);
	}
	return probes;
}

json_t *setup_definition(int monitor)
{
	int port = scn->monitor[monitor].port;
	const char *own = scn->monitor[monitor].domain, *domain = *own ? own : "example";
	json_t *out =
		json_pack("{s:s, s:o}", "name", scn->monitor[monitor].name, port ? "tcp" : "http",
			port ? json_sprintf(SITE "%d.%s:%d", monitor, domain, port)
			     : json_sprintf("https://" SITE "%d.%s/%lld", monitor, domain,
				       (long long)machine_now_ms()));

	json_object_update(out, scn->monitor[monitor].options);
	return out;
}

void setup_add_monitors(void)
{
	for (being_added = 0; being_added < scn->n_monitors; being_added++)
		monitor_ids[being_added] =
			id_in(client_call(setup_definition(being_added), "POST " V1 "/monitors"));
	being_added = SCN_ALL;
}

void setup_revise(int monitor)
{
	char id[ID_TEXT_SIZE];

	json_decref(client_call(setup_definition(monitor), "PUT " V1 "/monitors/%s",
		id_format(&monitor_ids[monitor], id)));
}

/* A window is given in whole seconds, and the step was due at one. */
void setup_maintain(int monitor, int64_t for_ms)
{
	char from[TIME_TEXT_SIZE];

	json_decref(client_call(
		json_pack("{s:[s], s:s, s:o, s:s}", "monitors", scn->monitor[monitor].name, "from",
			time_format(clock_wall_ms() / 1000 * 1000, from), "for",
			json_sprintf("%llds", (long long)for_ms / 1000), "reason", "work"),
		"POST " V1 "/maintenances"));
}

json_t *setup_explain(int monitor)
{
	char id[ID_TEXT_SIZE];

	return client_call(
		NULL, "GET " V1 "/monitors/%s/explain", id_format(&monitor_ids[monitor], id));
}

const json_t *setup_entry(const json_t *explanation, const char *list, int probe)
{
	const json_t *item;
	size_t i;

	json_array_foreach (json_object_get(explanation, list), i, item)
		if (setup_find_probe(value_text(item, "probe", NULL)) == probe)
			return item;
	return NULL;
}
