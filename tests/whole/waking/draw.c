// SPDX-License-Identifier: MIT
/* Draws an installation, a past, and one outage with interruptions. The history ends soon after the page is due. */
#include "tests/whole/waking/guarantees.h"

#include "tests/prop/rng.h"

#include <sys/param.h>

#define PICK(d, ...)                                                                               \
	((const int[]){__VA_ARGS__}[below(d, sizeof((int[]){__VA_ARGS__}) / sizeof(int))])

struct drawing {
	struct rng rng;
	struct history *h;
	struct world world;
	int interval_s, wake_after_s;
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
	int for_s = least_s + below(d, most_s - least_s + 1);

	d->h->end_s = MIN(d->h->end_s + for_s, HISTORY_MAX_S);
}

static int any_error(struct drawing *d)
{
	return PICK(d, FINDS_503, FINDS_REFUSAL, FINDS_TIMEOUT);
}

static void add_installation(struct drawing *d)
{
	int routes = PICK(d, VARIANTS, WITH_ONLY_DOWN, WITH_ONLY_CRITICAL, WITH_BANS_TO_CHAT);

	d->interval_s = PICK(d, 10, 30, 60, 60, 60, 120, 300, 600);
	d->wake_after_s = PICK(d, 30, 60, 120, 120, 120, 300);
	add(d, DO_WITH, WITH_GUARANTEES, 0);
	add(d, DO_GIVEN, GIVEN_PROBES, PICK(d, 1, 2, 3, 3, 5));
	add(d, DO_GIVEN, GIVEN_INTERVAL_S, d->interval_s);
	add(d, DO_GIVEN, GIVEN_WAKE_AFTER_S, d->wake_after_s);
	if (routes != VARIANTS)
		add(d, DO_WITH, routes, 0);
	if (below(d, 3) == 0)
		add(d, DO_WITH, WITH_SHARED, 0);
	world_begin(&d->world, d->h);
}

/* Something happens to the installation, and nothing to the shop. */
static void add_interruption(struct drawing *d)
{
	enum verb verb = (enum verb)PICK(d, DO_EDIT, DO_EDIT, DO_STALL, DO_STOP, DO_KILL, DO_POWER,
		DO_POWER, DO_POWER, DO_RECEIVER, DO_MUTE);
	int for_s = 3 + below(d, 58), probe = below(d, d->world.given[GIVEN_PROBES]);

	if (verb == DO_EDIT || verb == DO_MUTE) {
		add(d, verb, SHOP, verb == DO_MUTE ? 60 + 3 * for_s : 0);
	} else if (verb == DO_POWER) {
		add(d, verb, probe, false);
		pass(d, 0, 120);
		if (below(d, 2) == 0 || d->world.given[GIVEN_PROBES] == 1)
			add(d, verb, probe, true);
	} else if (verb == DO_RECEIVER) {
		int way = PICK(d, WAY_PAGER, WAY_PAGER, WAY_CHAT);
		add(d, verb, way, PICK(d, SERVICE_FAILS, SERVICE_HANGS));
		pass(d, 10, 180);
		add(d, verb, way, SERVICE_WORKS);
	} else {
		add(d, verb, 0, for_s);
		pass(d, for_s, for_s);
	}
}

static void add_deploys(struct drawing *d)
{
	for (int left = 1 + below(d, 4); left > 0; left--) {
		add(d, DO_FINDS, EXTENT_ALL, any_error(d));
		pass(d, 20, 90);
		add(d, DO_FINDS, EXTENT_ALL, FINDS_UP);
		pass(d, 30, 120);
	}
}

/* A ban, broken paths or an outage. It may last until the outage of the history begins. */
static void add_earlier_failure(struct drawing *d)
{
	int extent = PICK(d, EXTENT_ONE, EXTENT_MOST, EXTENT_ALL, EXTENT_ALL);

	add(d, DO_FINDS, extent, below(d, 2) ? FINDS_403 : any_error(d));
	pass(d, d->interval_s, d->interval_s + 240);
	if (below(d, 2) == 0)
		add(d, DO_ACK, SHOP, 0);
	pass(d, 1, 60);
	if (below(d, 3) == 0) {
		add(d, DO_FINDS, EXTENT_ALL, FINDS_UP);
		pass(d, 10, d->interval_s + 120);
	}
}

static void add_past(struct drawing *d, bool has_failures)
{
	int probes = d->world.given[GIVEN_PROBES];

	for (int left = PICK(d, 0, 0, 0, 0, 0, 1, probes - 1); left > 0 && probes > 1; left--) {
		add(d, DO_POWER, below(d, probes), false);
		pass(d, 0, 120);
	}
	for (int left = below(d, 4); left > 0; left--) {
		int choice = has_failures ? below(d, 5) : 0;
		if (choice < 2) {
			add_interruption(d);
		} else if (choice < 4) {
			add_earlier_failure(d);
		} else {
			add_deploys(d);
			if (below(d, 4) == 0)
				add(d, DO_ACK, SHOP, 0);
		}
		pass(d, 0, 60);
	}
}

static void add_brief_outage(struct drawing *d)
{
	int extent = PICK(d, EXTENT_MOST, EXTENT_ALL, EXTENT_ALL);

	add(d, DO_FINDS, extent, any_error(d));
	pass(d, PICK(d, 10, d->wake_after_s - 10), d->wake_after_s - 1);
	add(d, DO_FINDS, EXTENT_ALL, FINDS_UP);
	if (below(d, 2) == 0)
		add_interruption(d);
	pass(d, guarantees_bound_s(&d->world, LAW_TOTAL),
		guarantees_bound_s(&d->world, LAW_TOTAL) + 60);
}

static void add_long_outage(struct drawing *d, int extent)
{
	enum law law = extent == EXTENT_ALL ? LAW_TOTAL : LAW_MAJORITY;
	int error = any_error(d), left_s = 0;

	add(d, DO_FINDS, extent, error);
	for (int left = below(d, 3); left > 0; left--) {
		int for_s = below(d, guarantees_bound_s(&d->world, law) * 2 / 3);
		pass(d, for_s, for_s);
		if (below(d, extent == EXTENT_ALL ? 5 : 2) == 0) {
			add(d, DO_FINDS, extent, FINDS_UP);
			pass(d, 5, 60);
			add(d, DO_FINDS, extent, error);
		} else {
			add_interruption(d);
			left_s += 60 - for_s / 2;
		}
	}
	left_s += guarantees_bound_s(&d->world, law);
	pass(d, left_s + 30, left_s + 120);
}

void guarantees_draw(struct history *h, uint64_t seed)
{
	struct drawing d = {.rng = {seed}, .h = h};
	bool brief = seed % 5 == 0;

	*h = (struct history){0};
	add_installation(&d);
	pass(&d, 40, 40 + d.interval_s);
	add_past(&d, !brief);
	if (brief)
		add_brief_outage(&d);
	else
		add_long_outage(
			&d, seed % 2 || d.world.given[GIVEN_PROBES] < 3 ? EXTENT_ALL : EXTENT_MOST);
}
