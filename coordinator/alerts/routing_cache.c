// SPDX-License-Identifier: MIT
#include "coordinator/alerts/routing_cache.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static uint64_t hash_receivers(const struct receivers *rc)
{
	if (!rc)
		return 0;
	return (hash_bytes(&rc->id, sizeof(rc->id)) + (uint64_t)rc->revision) * 31 +
	       (rc->zone ? hash_text(rc->zone) : 0);
}

/*
 * The hash includes all of the provider's receivers, because finding the routes that select one
 * organization is too slow for each review.
 */
static uint64_t hash_configuration(
	const struct alerts *a, const char *organization, const struct receivers *rc)
{
	const uint64_t parts[] = {notify_revision(a->notify, organization),
		(uint64_t)a->delays.regional_ms, (uint64_t)a->delays.wake_after_ms,
		hash_receivers(rc),
		hash_receivers(a->registry ? registry_receivers(a->registry, ORGANIZATION_DEFAULT)
					   : NULL)};

	return hash_bytes(parts, sizeof(parts));
}

static bool is_unexpired(const struct cached_routing *c, int64_t wall_ms)
{
	return wall_ms >= c->made_wall_ms && wall_ms - c->made_wall_ms < ROUTING_LIFE_MS;
}

static void drop_routing(struct alerts *a, struct cached_routing *c)
{
	HASH_DEL(a->routings, c);
	routing_free(c->routing);
	free(c->organization);
	free(c);
}

const struct cached_routing *routing_cache_get(
	struct alerts *a, const char *organization, int64_t wall_ms)
{
	const struct receivers *rc =
		a->registry ? registry_receivers(a->registry, organization) : NULL;
	uint64_t source = hash_configuration(a, organization, rc);
	struct cached_routing *c;

	HASH_FIND_STR(a->routings, organization, c);
	if (c && c->source == source && is_unexpired(c, wall_ms))
		return c;
	if (c)
		drop_routing(a, c);
	c = mem_alloc(sizeof(*c));
	c->organization = mem_strdup(organization);
	c->routing = routing_new(a->notify, organization, rc, a->delays, wall_ms);
	if (a->registry)
		routing_add_provider(
			c->routing, organization, customer_routes_of(a->registry, organization));
	c->source = source;
	c->number = ++a->n_routings;
	c->made_wall_ms = wall_ms;
	HASH_ADD_KEYPTR(hh, a->routings, c->organization, strlen(c->organization), c);
	return c;
}

void routing_cache_expire(struct alerts *a, int64_t wall_ms)
{
	struct cached_routing *c, *next;

	HASH_ITER (hh, a->routings, c, next)
		if (!is_unexpired(c, wall_ms))
			drop_routing(a, c);
}

void alerts_plan_cleanup(struct alerts *a)
{
	struct cached_routing *c, *next;

	HASH_ITER (hh, a->routings, c, next)
		drop_routing(a, c);
	alerts_prune_outages(a, true);
}
