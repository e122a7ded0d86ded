// SPDX-License-Identifier: MIT
/* A coordinator on the memory store, with its API, a door on loopback and one registered probe. */
#ifndef QUORATE_TESTS_WORLD_KIT_H
#define QUORATE_TESTS_WORLD_KIT_H

#include "coordinator/api/api.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/registry_shortcuts.h"

struct world {
	struct coordinator c;
	char dir[KIT_DIR_SIZE], token[TOKEN_TEXT_SIZE];
	bool done;
};

/* Runs the loop until world_done() was called. The includer defines it, on real or on virtual time. */
static inline void world_settle(struct world *w);

static inline void world_done(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct world *w = arg;

	ensure(error == STORE_OK);
	w->done = true;
}

static inline void world_health(void *arg UNUSED, enum store_part part UNUSED, const char *detail)
{
	fail_msg("%s", detail);
}

/* Registers tokyo-1, or gives it another token. */
static inline void world_add_probe(struct world *w, bool renew)
{
	json_t *probe = json_pack("{s:s, s:s}", "name", "tokyo-1", "region", "tokyo");
	struct problems p = {0};

	assert_int_equal(
		registry_add_probe(w->c.registry, probe, renew, w->token, &p, world_done, w), 0);
	json_decref(probe);
	world_settle(w);
}

static inline struct world *world_new(int64_t connections, int64_t per_address)
{
	struct world *w = mem_alloc(sizeof(*w));
	struct coordinator *c = &w->c;
	json_t *region = json_pack("{s:s}", "name", "tokyo");
	struct problems p = {0};

	kit_open_parts(c, w->dir, "memory:", NULL, world_health, w);
	c->conf.state_dir = mem_strdup(w->dir);
	c->conf.api_socket = mem_printf("%s/api", w->dir);
	c->conf.door_listen = mem_strdup("127.0.0.1:0");
	c->conf.url = mem_strdup("https://here");
	c->conf.door_connections = connections;
	c->conf.door_per_address = per_address;
	assert_int_equal(api_open(&c->api, c), 0);
	assert_int_equal(door_open(&c->door, c), 0);
	assert_int_equal(registry_add_region(c->registry, region, &p, world_done, w), 0);
	world_settle(w);
	world_add_probe(w, false);
	json_decref(region);
	return w;
}

static inline void world_free(struct world *w)
{
	door_close(w->c.door);
	join_place_free(w->c.join);
	api_close(w->c.api);
	kit_close_parts(&w->c, w->dir);
	free(w);
}

#endif
