// SPDX-License-Identifier: MIT
/*
 * There is one query for each name and address family. A common query would leave out a family that
 * resolves slowly, and then an address of the coordinator could be checked. A query that is still
 * running at the next look-up is left alone.
 */
#include "probe/link/coordinator_addresses.h"

#include "probe/link/dial.h"
#include "proto/base/mem.h"

#include <stdlib.h>

struct lookup {
	struct coordinator_addresses *w;
	char host[NET_HOST_SIZE];
	enum address_family family;
	struct resolver_query *query; /* NULL: none is running */
};

struct coordinator_addresses {
	struct resolver *resolver;
	struct timer again;
	coordinator_addresses_fn found;
	void *arg;
	struct lookup *lookups;
	size_t n;
};

static void on_resolved(void *arg, enum reason reason, const struct addresses *addresses)
{
	struct lookup *l = arg;
	l->query = NULL;
	for (int i = 0; reason == REASON_OK && i < addresses->n; i++)
		l->w->found(l->w->arg, (const struct sockaddr *)&addresses->item[i]);
}

static void start_lookups(void *arg)
{
	struct coordinator_addresses *w = arg;
	for (size_t i = 0; i < w->n; i++) {
		struct lookup *l = &w->lookups[i];
		if (!l->query)
			l->query = resolver_find(w->resolver, l->host, l->family, on_resolved, l);
	}
	timer_set(&w->again, COORDINATOR_ADDRESSES_MS);
}

struct coordinator_addresses *coordinator_addresses_new(struct loop *loop,
	struct resolver *resolver, const struct strings *addresses, coordinator_addresses_fn found,
	void *arg)
{
	struct coordinator_addresses *w = mem_alloc(sizeof *w);
	*w = (struct coordinator_addresses){.resolver = resolver, .found = found, .arg = arg};
	w->lookups = mem_array(2 * addresses->n, sizeof *w->lookups);
	for (size_t i = 0; i < addresses->n; i++) {
		struct lookup *l = &w->lookups[w->n];
		const char *why;
		int port;
		if (net_split_door(addresses->item[i], l->host, &port, &why) != 0)
			continue;
		l->w = w;
		l->family = FAMILY_IPV6;
		l[1] = *l;
		l[1].family = FAMILY_IPV4;
		w->n += 2;
	}
	timer_init(&w->again, loop, start_lookups, w);
	timer_set(&w->again, 0);
	return w;
}

void coordinator_addresses_free(struct coordinator_addresses *w)
{
	if (!w)
		return;
	for (size_t i = 0; i < w->n; i++)
		resolver_cancel(w->lookups[i].query);
	timer_clear(&w->again);
	free(w->lookups);
	free(w);
}
