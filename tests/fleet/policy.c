// SPDX-License-Identifier: MIT
/* Registers the probes of a world with the coordinator's registry, which chooses the failure domains and the number of seats. */
#include "tests/fleet/fleet.h"

#include "coordinator/core/rule.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"
#include "tests/unit/registry_shortcuts.h"

#include <stdio.h>

#define NAME_SIZE 16

static void on_health(void *arg UNUSED, enum store_part part UNUSED, const char *detail UNUSED)
{
}

static void on_stored(void *arg, enum store_error error, const struct id *id UNUSED)
{
	ensure(error == STORE_OK);
	loop_stop(arg);
}

static const char *name_of(int number, char name[NAME_SIZE])
{
	snprintf(name, NAME_SIZE, "n%02d", number);
	return name;
}

static void register_probes(const struct fleet_setup *s, struct registry *r, struct loop *loop)
{
	char name[NAME_SIZE], region[NAME_SIZE], token[TOKEN_TEXT_SIZE];
	struct problems problems = {0};

	for (int i = 0; i < s->world->regions; i++) {
		json_t *in = json_pack("{s:s}", "name", name_of(i, name));
		ensure(registry_add_region(r, in, &problems, on_stored, loop) == 0);
		loop_run(loop);
		json_decref(in);
	}
	for (int i = 0; i < s->probes; i++) {
		json_t *in = json_pack("{s:s, s:s}", "name", name_of(i, name), "region",
			name_of(region_of(s, i), region));
		ensure(registry_add_probe(r, in, false, token, &problems, on_stored, loop) == 0);
		loop_run(loop);
		json_decref(in);
	}
}

/* A monitor that has the default settings, except those that WORLD names. */
static void decode_monitor(const struct world *world, struct monitor *m)
{
	json_t *in = json_pack("{s:s, s:s}", "name", "shop", "http", "https://shop.example/");
	struct problems problems = {0};

	if (world->interval_minutes != 0)
		json_object_set_new(in, "interval", json_sprintf("%dm", world->interval_minutes));
	ensure(monitor_decode(in, SCHEMA_STRICT, "", m, &problems) == 0);
	json_decref(in);
	ensure(m->interval_ms % MINUTE_MS == 0 && m->timeout_ms == TIMEOUT_MS &&
		m->quorum.rounds == ROUNDS && m->quorum.gap_ms == GAP_MS);
	m->revision = 1;
	m->alert.after_ms = world->after_ms;
	m->quorum.second_opinion = (int)world->second_opinion;
	if (world->seats != 0)
		m->quorum.seats = world->seats;
}

void policy_resolve(struct fleet_setup *s)
{
	struct loop *loop = loop_new();
	struct probe *probe = NULL;
	struct store *store;
	struct monitor m;

	ensure(store_open(&store, loop, "memory:", on_health, NULL) == 0);
	struct registry *r = registry_open(store, 1000);
	register_probes(s, r, loop);
	decode_monitor(s->world, &m);
	while ((probe = registry_next_probe(r, probe)))
		probe->joined_wall_ms = 1;
	for (int i = 0; (probe = registry_next_probe(r, probe)); i++) /* sorted by name */
		s->domain[i] = registry_domain(r, probe, registry_seat_domain(r, &m));
	s->interval_ms = m.interval_ms;
	s->seats = registry_count_seats(r, &m);
	rule_of(&m, s->seats, &s->rule);
	monitor_clear(&m);
	store_close(store);
	registry_close(r);
	loop_free(loop);
}
