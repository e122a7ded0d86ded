// SPDX-License-Identifier: MIT
#include "coordinator/cluster/without_membership.h"

#include "coordinator/cluster/partner.h"
#include "coordinator/door/peer_request.h"
#include "coordinator/store/postgres/presence.h"
#include "coordinator/store/postgres/runs.h"
#include "proto/base/mem.h"

#include <netdb.h>
#include <string.h>

#define POSTGRESQL "postgresql:"

char *without_membership_database_error(const struct store_place *place)
{
	struct store_place inside = *place;
	char why[WHY_SIZE] = "";

	if (strncmp(place->location, POSTGRESQL, strlen(POSTGRESQL)) != 0)
		return NULL;
	inside.location += strlen(POSTGRESQL);
	return postgres_connect_once(&inside, why) == -1 ? mem_strdup(why) : NULL;
}

struct search {
	const struct coordinator *c;
	char secret[RUNS_SECRET_SIZE];
	bool found;
};

static void response_cb(void *search, bool accepted)
{
	struct search *s = search;

	s->found = accepted;
	loop_stop(s->c->loop);
}

static void ask(struct search *s, const char *address)
{
	struct addrinfo *all = s->found ? NULL : partner_resolve(address);

	for (const struct addrinfo *a = all; a && !s->found; a = a->ai_next)
		if (peer_request_ask_active(
			    s->c, s->secret, a->ai_addr, a->ai_addrlen, response_cb, s))
			loop_run(s->c->loop);
	if (all)
		freeaddrinfo(all);
}

bool without_membership_finds_active(
	const struct coordinator *c, const struct store_place *place, const json_t *addresses)
{
	struct search s = {.c = c};
	json_t *all = json_deep_copy(addresses), *one;
	const char *address;

	for (size_t i = 0; i < c->conf.door_addresses.n; i++)
		json_object_set_new(all, c->conf.door_addresses.item[i], json_true());
	json_object_del(all, c->conf.cluster_address);
	if (runs_secret_of_file(place->key_file, s.secret) == 0)
		json_object_foreach (all, address, one)
			ask(&s, address);
	explicit_bzero(s.secret, sizeof(s.secret));
	json_decref(all);
	return s.found;
}
