// SPDX-License-Identifier: MIT
/* The hours of routes make the recipients depend on the time, but a week has few distinct cases. */
#ifndef QUORATE_API_WARNINGS_ROUTE_HOURS_H
#define QUORATE_API_WARNINGS_ROUTE_HOURS_H

#include "coordinator/registry/receivers/receivers.h"

/*
 * Writes NOW_WALL_MS to OUT, and one instant for each other combination of active routes in the
 * coming week. The routes are those for ORGANIZATION in the N items of RECEIVERS, which may be
 * NULL. Returns the number of instants, which is at most MAX.
 */
size_t route_hours_sample(const struct receivers *const *receivers, size_t n,
	const char *organization, int64_t now_wall_ms, int64_t *out, size_t max);

#endif
