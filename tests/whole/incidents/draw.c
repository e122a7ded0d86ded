// SPDX-License-Identifier: MIT
/* Draws outages and crash loops, during which the pagers are changed, fail, or hang in a request. */
#include "tests/whole/incidents/incidents.h"

#include "tests/prop/rng.h"

/* After the last recovery, this suffices for damping, for an episode to end, and for retries. */
#define SETTLE_S 1500

struct drawing {
	struct rng rng;
	struct history *h;
	struct world world;
};

static int below(struct drawing *d, int limit)
{
	return rng_below(&d->rng, limit);
}

static void add(struct drawing *d, enum verb verb, int object, int value)
{
	const struct action a = {d->h->end_s, verb, object, value};

	history_add(d->h, a);
	world_apply(&d->world, &a);
}

static void pass(struct drawing *d, int least_s, int most_s)
{
	d->h->end_s += least_s + below(d, most_s - least_s + 1);
}

static void add_change(struct drawing *d)
{
	static const enum pager_change changes[] = {CHANGE_TOKEN, CHANGE_TOKEN, CHANGE_RENAME,
		CHANGE_REPLACE, CHANGE_ROUTE, CHANGE_GROUPING, CHANGE_REMOVE, CHANGE_REMOVE};
	int pager = below(d, 3) == 0;

	add(d, DO_PAGER, pager,
		d->world.pager[pager].is_configured ? changes[below(d, ARRAY_LEN(changes))]
						    : CHANGE_ADD);
}

/* While the pager hangs, its requests are in flight nearly all the time. */
static void add_changes_in_flight(struct drawing *d)
{
	add(d, DO_RECEIVER, WAY_PAGER, below(d, 3) ? SERVICE_HANGS : SERVICE_FAILS);
	for (int left = 1 + below(d, 2); left > 0; left--) {
		pass(d, 0, 90);
		add_change(d);
	}
	pass(d, 0, 60);
	add(d, DO_RECEIVER, WAY_PAGER, SERVICE_WORKS);
}

static void add_event(struct drawing *d)
{
	int choice = below(d, 12), for_s = 3 + below(d, 40);

	if (choice == 0) {
		add(d, DO_ACK, SHOP, 0);
	} else if (choice == 1) {
		add(d, below(d, 2) ? DO_STOP : DO_KILL, 0, for_s);
		pass(d, for_s, for_s);
	} else if (choice < 5) {
		add_changes_in_flight(d);
	} else {
		add_change(d);
	}
}

static void add_outage(struct drawing *d)
{
	add(d, DO_SERVER, EXTENT_ALL, FINDS_503);
	pass(d, 20, 260);
	for (int left = 1 + below(d, 3); left > 0; left--) {
		add_event(d);
		pass(d, 0, below(d, 2) ? 3 : 300);
	}
	add(d, DO_SERVER, EXTENT_ALL, FINDS_UP);
}

static void add_crash_loop(struct drawing *d)
{
	for (int left = 4 + below(d, 3); left > 0; left--) {
		for (int fails = 1; fails >= 0; fails--) {
			add(d, DO_SERVER, EXTENT_ALL, fails ? FINDS_503 : FINDS_UP);
			pass(d, 35, 70);
			if (below(d, 4) == 0)
				add_event(d);
		}
	}
}

void incidents_draw(struct history *h, uint64_t seed)
{
	struct drawing d = {.rng = {seed}, .h = h};

	*h = (struct history){0};
	add(&d, DO_WITH, WITH_INCIDENTS, 0);
	add(&d, DO_GIVEN, GIVEN_PROBES, 1);
	add(&d, DO_GIVEN, GIVEN_INTERVAL_S, 30);
	add(&d, DO_GIVEN, GIVEN_WAKE_AFTER_S, below(&d, 2) ? 30 : 120);
	add(&d, DO_GIVEN, GIVEN_MONITORS, 1 + below(&d, 2));
	if (below(&d, 2))
		add(&d, DO_WITH, WITH_PER_CAUSE, 0);
	if (below(&d, 2))
		add(&d, DO_WITH, WITH_ONE_SERVICE, 0);
	world_begin(&d.world, h);
	if (below(&d, 3) == 0)
		add(&d, DO_PAGER, 1, CHANGE_ADD);
	pass(&d, 40, 70);
	(seed % 4 == 0 ? add_crash_loop : add_outage)(&d);
	for (int left = below(&d, 3); left > 0; left--) {
		pass(&d, 0, 60);
		add_event(&d);
	}
	pass(&d, SETTLE_S, SETTLE_S);
}
