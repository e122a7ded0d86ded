// SPDX-License-Identifier: MIT
/*
 * Keeps the routing of each organization until its configuration changes, or ROUTING_LIFE_MS have
 * passed.
 */
#ifndef QUORATE_ALERTS_ROUTING_CACHE_H
#define QUORATE_ALERTS_ROUTING_CACHE_H

#include "coordinator/alerts/internal.h"

struct cached_routing {
	char *organization;
	struct planner_routing *routing;
	uint64_t source; /* a hash of the configuration that it was built from */
	uint64_t number; /* unique among all routings */
	int64_t made_wall_ms;
	UT_hash_handle hh;
};

/* Returns the routing of ORGANIZATION, rebuilt if necessary; borrowed until the next call. */
const struct cached_routing *routing_cache_get(
	struct alerts *a, const char *organization, int64_t wall_ms);
void routing_cache_expire(struct alerts *a, int64_t wall_ms);

#endif
