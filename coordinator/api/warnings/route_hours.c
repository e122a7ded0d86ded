// SPDX-License-Identifier: MIT
#include "coordinator/api/warnings/route_hours.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define AHEAD_MS (7 * DAY_MS)

/* The start or end of a route's hours. */
struct hours_edge {
	int64_t wall_ms;
	size_t route;
	int step; /* 1 or -1 */
};

struct hours_edges {
	struct hours_edge *item;
	size_t n, room, n_routes;
};

static void add_edge(struct hours_edges *all, int64_t wall_ms, int step)
{
	if (all->n == all->room) {
		all->room = 2 * all->room + 16;
		all->item = mem_resize(all->item, all->room, sizeof(*all->item));
	}
	all->item[all->n++] = (struct hours_edge){wall_ms, all->n_routes, step};
}

static void add_route_edges(struct hours_edges *all, const struct receivers *rc,
	const struct alert_route *route, int64_t now_wall_ms)
{
	const struct recurrence hours = {.every = route->every,
		.minute = recurrence_minute(route->at),
		.for_ms = route->for_ms,
		.zone = receivers_zone(rc, route->zone),
		.from_wall_ms = -1,
		.to_wall_ms = -1};
	struct window w = {.to_wall_ms = now_wall_ms};

	while (w.to_wall_ms < now_wall_ms + AHEAD_MS &&
		recurrence_window(&hours, w.to_wall_ms, &w)) {
		add_edge(all, w.from_wall_ms, 1);
		add_edge(all, w.to_wall_ms, -1);
	}
	all->n_routes++;
}

static int compare_edges(const void *a, const void *b)
{
	const struct hours_edge *x = a, *y = b;

	return (x->wall_ms > y->wall_ms) - (x->wall_ms < y->wall_ms);
}

static size_t sweep_edges(
	const struct hours_edges *all, int64_t now_wall_ms, int64_t *out, size_t max)
{
	/* For each route, '0' plus the number of its windows that are open. */
	char *active = mem_alloc(all->n_routes + 1);
	json_t *seen = json_object();
	size_t n = 0, next = 0;

	memset(active, '0', all->n_routes);
	for (int64_t at_ms = now_wall_ms; n < max && at_ms <= now_wall_ms + AHEAD_MS;) {
		for (; next < all->n && all->item[next].wall_ms <= at_ms; next++) {
			char *count = &active[all->item[next].route];

			*count = (char)(*count + all->item[next].step);
		}
		if (!json_object_get(seen, active))
			out[n++] = at_ms;
		json_object_set_new(seen, active, json_true());
		at_ms = next < all->n ? all->item[next].wall_ms : INT64_MAX;
	}
	json_decref(seen);
	free(active);
	return n;
}

size_t route_hours_sample(const struct receivers *const *receivers, size_t n,
	const char *organization, int64_t now_wall_ms, int64_t *out, size_t max)
{
	struct hours_edges all = {0};

	for (size_t k = 0; k < n; k++) {
		const struct receivers *rc = receivers[k];

		if (!rc || (k > 0 && rc == receivers[k - 1]))
			continue;
		for (size_t i = 0; i < rc->routes.n; i++) {
			const struct alert_route *route =
				(const struct alert_route *)rc->routes.item + i;

			if (route->every.n > 0 &&
				route_selects(route, rc->organization, organization))
				add_route_edges(&all, rc, route, now_wall_ms);
		}
	}
	if (all.n > 0)
		qsort(all.item, all.n, sizeof(*all.item), compare_edges);
	n = sweep_edges(&all, now_wall_ms, out, max);
	free(all.item);
	return n;
}
