// SPDX-License-Identifier: MIT
/* Draws an installation, and a few scenes such as deploys, a crash loop or an outage, which people and faults interrupt. */
#include "tests/whole/waking/guarantees.h"

#include "tests/prop/rng.h"

#include <sys/param.h>

#define PICK(d, ...)                                                                               \
	((const int[]){__VA_ARGS__}[below(d, sizeof((int[]){__VA_ARGS__}) / sizeof(int))])

/* No scene begins after this time or after so many actions, which keeps a history cheap. */
#define SCENES_UNTIL_S       1800
#define SCENES_UNTIL_ACTIONS (ACTIONS_MAX - 70)

struct drawing {
	struct rng rng;
	struct history *h;
	struct world world;
	int interval_s, wake_after_s;
	int monitor;       /* of the present scene */
	bool whole_server; /* the scene concerns its neighbors too */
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

static void add_variant(struct drawing *d, enum variant variant, int percent)
{
	if (below(d, 100) < percent)
		add(d, DO_WITH, variant, 0);
}

static void add_installation(struct drawing *d)
{
	int routes = PICK(d, VARIANTS, WITH_ONLY_DOWN, WITH_ONLY_CRITICAL, WITH_BANS_TO_CHAT);

	d->interval_s = PICK(d, 10, 30, 30, 60, 60, 60, 60, 60, 60, 120, 300, 600);
	d->wake_after_s = PICK(d, 30, 60, 120, 120, 120, 300);
	add(d, DO_WITH, WITH_GUARANTEES, 0);
	add(d, DO_GIVEN, GIVEN_PROBES, PICK(d, 1, 1, 2, 2, 3, 3, 3, 3, 4, 5));
	add(d, DO_GIVEN, GIVEN_INTERVAL_S, d->interval_s);
	add(d, DO_GIVEN, GIVEN_WAKE_AFTER_S, d->wake_after_s);
	add(d, DO_GIVEN, GIVEN_MONITORS, d->interval_s == 10 ? 1 : PICK(d, 1, 2, 2, 3, 3));
	if (routes != VARIANTS)
		add(d, DO_WITH, routes, 0);
	add_variant(d, WITH_SHARED, 25);
	add_variant(d, WITH_PER_CAUSE, 60);
	add_variant(d, WITH_PUSH, 50);
	add_variant(d, WITH_REMINDERS, 25);
	add_variant(d, WITH_ONE_SERVER, 25);
	world_begin(&d->world, d->h);
}

/* Something happens to the installation, and nothing to the sites. */
static void add_interruption(struct drawing *d)
{
	enum verb verb = (enum verb)PICK(d, DO_EDIT, DO_EDIT, DO_STALL, DO_STOP, DO_KILL, DO_POWER,
		DO_POWER, DO_POWER, DO_RECEIVER, DO_MUTE);
	int for_s = 3 + below(d, 58), probe = below(d, d->world.given[GIVEN_PROBES]);

	if (verb == DO_EDIT || verb == DO_MUTE) {
		add(d, verb, d->monitor, verb == DO_MUTE ? 60 + 3 * for_s : 0);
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

/* Half of the time, nobody reacts. */
static void add_reaction(struct drawing *d)
{
	int choice = below(d, 6);

	if (choice == 0)
		add(d, DO_ACK, d->monitor, 0);
	else if (choice < 3)
		add(d, DO_PAGERDUTY, choice == 1 ? PAGERDUTY_ACKNOWLEDGE : PAGERDUTY_RESOLVE, 0);
}

static void serve(struct drawing *d, int extent, int finding)
{
	if (d->monitor == SHOP)
		add(d, d->whole_server ? DO_SERVER : DO_FINDS, extent, finding);
	else
		add(d, DO_SERVES, d->monitor, finding);
}

static void fail_for(struct drawing *d, int finding, int least_s, int most_s)
{
	serve(d, EXTENT_ALL, finding);
	pass(d, least_s, most_s);
	serve(d, EXTENT_ALL, FINDS_UP);
}

static int bound_s(const struct drawing *d, enum law law)
{
	return guarantees_bound_s(&d->world, d->monitor, law);
}

/* ---- scenes */

static void add_deploys(struct drawing *d)
{
	for (int left = PICK(d, 1, 2, 3, 3, 4, 4); left > 0; left--) {
		fail_for(d, any_error(d), 20, 90);
		pass(d, 30, 240);
	}
}

static void add_muted_deploy(struct drawing *d)
{
	int wait_s = d->wake_after_s, rest_s = 30 + below(d, 60);

	add(d, DO_MUTE, d->monitor, wait_s + rest_s);
	fail_for(d, any_error(d), wait_s - 20, wait_s);
	pass(d, rest_s, rest_s + 40);
	fail_for(d, any_error(d), wait_s / 2, PICK(d, wait_s - 1, 3 * wait_s));
}

static void add_crash_loop(struct drawing *d)
{
	int error = any_error(d), down_s = 30 + below(d, 60), up_s = 10 + below(d, 50);

	for (int left = 4 + below(d, 7); left > 0; left--) {
		fail_for(d, error, down_s, down_s + 10);
		pass(d, up_s, up_s + 10);
		if (left == 2)
			add_reaction(d);
		if (left == 3 && below(d, 3) == 0)
			add_interruption(d);
	}
	if (below(d, 3) == 0)
		fail_for(d, error, UNBROKEN_S, UNBROKEN_S + 2 * bound_s(d, LAW_TOTAL));
}

static void add_wavering(struct drawing *d)
{
	for (int left = 2 + below(d, 3); left > 0; left--) {
		serve(d, EXTENT_ALL, FINDS_CRAWLING);
		pass(d, 40, bound_s(d, LAW_TOTAL) + 90);
		add_reaction(d);
		serve(d, EXTENT_ALL,
			left > 1 ? PICK(d, FINDS_SLOW, FINDS_SLOW, FINDS_UP) : FINDS_UP);
		pass(d, 20, 3 * d->wake_after_s);
	}
}

/* A slow site has spikes, is critical half of the time, or is acknowledged before its page. */
static void add_slow_period(struct drawing *d)
{
	int wait_s = d->wake_after_s, shape = below(d, 3), spike_s = 10 + below(d, wait_s - 10);

	serve(d, EXTENT_ALL, FINDS_SLOW);
	pass(d, wait_s, bound_s(d, LAW_TOTAL));
	for (int left = shape == 0 ? 1 + below(d, 3) : 0; left > 0; left--) {
		serve(d, EXTENT_ALL, FINDS_CRAWLING);
		pass(d, spike_s, spike_s);
		serve(d, EXTENT_ALL, FINDS_SLOW);
		pass(d, 2 * wait_s, 2 * bound_s(d, LAW_TOTAL));
	}
	for (int left = shape == 1 ? 4 : 0; left > 0; left--) {
		serve(d, EXTENT_ALL, FINDS_CRAWLING);
		pass(d, WAVE_S, WAVE_S);
		serve(d, EXTENT_ALL, FINDS_SLOW);
		pass(d, WAVE_S, WAVE_S);
	}
	if (shape == 2) {
		serve(d, EXTENT_ALL, FINDS_CRAWLING);
		pass(d, MIN(d->interval_s, wait_s - 10), wait_s);
		add(d, DO_ACK, d->monitor, 0);
		serve(d, EXTENT_ALL, FINDS_SLOW);
		pass(d, 0, wait_s);
		if (below(d, 2) == 0)
			add_interruption(d);
		pass(d, 2 * bound_s(d, LAW_TOTAL), 2 * bound_s(d, LAW_TOTAL) + 60);
		serve(d, EXTENT_ALL, FINDS_CRAWLING);
		pass(d, bound_s(d, LAW_TOTAL) + 10, bound_s(d, LAW_TOTAL) + 60);
	}
	serve(d, EXTENT_ALL, FINDS_UP);
}

/* A ban, broken paths or an outage. It may last into the next scene. */
static void add_lasting_failure(struct drawing *d)
{
	int extent = PICK(d, EXTENT_ONE, EXTENT_MOST, EXTENT_ALL, EXTENT_ALL);

	serve(d, extent, below(d, 2) ? FINDS_403 : any_error(d));
	pass(d, d->interval_s, d->interval_s + 240);
	if (below(d, 2) == 0)
		add(d, DO_ACK, d->monitor, 0);
	pass(d, 1, 60);
	if (below(d, 3) == 0)
		serve(d, EXTENT_ALL, FINDS_UP);
}

static void add_brief_outage(struct drawing *d)
{
	int extent = PICK(d, EXTENT_MOST, EXTENT_ALL, EXTENT_ALL);

	serve(d, extent, any_error(d));
	pass(d, PICK(d, 10, d->wake_after_s - 10), d->wake_after_s - 1);
	serve(d, EXTENT_ALL, FINDS_UP);
	if (below(d, 2) == 0)
		add_interruption(d);
	pass(d, bound_s(d, LAW_TOTAL), bound_s(d, LAW_TOTAL) + 60);
}

static void add_relapses(struct drawing *d)
{
	for (int left = 2 + below(d, 2); left > 0; left--) {
		fail_for(d, any_error(d), bound_s(d, LAW_TOTAL), bound_s(d, LAW_TOTAL) + 60);
		add_reaction(d);
		pass(d, 30, PICK(d, 200, 400, 800));
	}
}

static void add_long_outage(struct drawing *d)
{
	int extent = d->world.given[GIVEN_PROBES] < 3 || d->monitor != SHOP
			     ? EXTENT_ALL
			     : PICK(d, EXTENT_MOST, EXTENT_ALL);
	enum law law = extent == EXTENT_ALL ? LAW_TOTAL : LAW_MAJORITY;
	int error = any_error(d), left_s = 0;

	serve(d, extent, error);
	for (int left = below(d, 3); left > 0; left--) {
		int for_s = below(d, bound_s(d, law) * 2 / 3);
		pass(d, for_s, for_s);
		if (below(d, extent == EXTENT_ALL ? 5 : 2) == 0) {
			serve(d, extent, FINDS_UP);
			pass(d, 5, 60);
			serve(d, extent, error);
		} else {
			add_interruption(d);
			left_s += 60 - for_s / 2;
		}
	}
	left_s += bound_s(d, law);
	pass(d, left_s + 30, left_s + 120);
	add_reaction(d);
	if (below(d, 3) == 0)
		add_interruption(d);
	pass(d, 0, d->world.with[WITH_REMINDERS] ? 2 * REMIND_S : PICK(d, 60, 60, UNBROKEN_S));
	serve(d, EXTENT_ALL, FINDS_UP);
}

/* The coordinator loses its network. Its channels return before its probes. */
static void add_cut(struct drawing *d)
{
	const struct world before = d->world;
	int service = PICK(d, SERVICE_FAILS, SERVICE_HANGS);

	serve(d, EXTENT_ALL, PICK(d, FINDS_UP, FINDS_503));
	pass(d, 0, d->wake_after_s);
	for (int works = 0; works < 2; works++) {
		add(d, DO_RECEIVER, WAY_CHAT, works ? SERVICE_WORKS : service);
		add(d, DO_RECEIVER, WAY_PAGER, works ? SERVICE_WORKS : service);
		pass(d, 0, works ? 10 : 0);
		for (int p = 0; p < before.given[GIVEN_PROBES]; p++)
			if (before.probe[p] == PROBE_WORKS)
				add(d, DO_POWER, p, works);
		pass(d, 60, 300);
		serve(d, EXTENT_ALL, works ? FINDS_UP : PICK(d, FINDS_UP, FINDS_503));
		pass(d, 0, 120);
	}
}

static void add_scene(struct drawing *d, void (*scene)(struct drawing *d))
{
	if (d->h->end_s > SCENES_UNTIL_S || d->h->n > SCENES_UNTIL_ACTIONS)
		return;
	d->monitor = PICK(d, SHOP, SHOP, SHOP, SHOP, SHOP, SHOP, WIKI, SWITCH);
	if (!world_has(&d->world, d->monitor))
		d->monitor = SHOP;
	d->whole_server = below(d, 4) < (scene == add_deploys ? 1 : 3);
	scene(d);
	pass(d, 0, 90);
	add_reaction(d);
}

void guarantees_draw(struct history *h, uint64_t seed)
{
	static void (*const pasts[])(struct drawing *) = {add_interruption, add_interruption,
		add_deploys, add_deploys, add_deploys, add_lasting_failure, add_lasting_failure,
		add_muted_deploy, add_brief_outage, add_crash_loop, add_wavering, add_cut};
	static void (*const endings[])(struct drawing *) = {add_long_outage, add_crash_loop,
		add_long_outage, add_relapses, add_long_outage, add_wavering, add_long_outage,
		add_muted_deploy, add_long_outage, add_brief_outage};
	struct drawing d = {.rng = {seed}, .h = h};

	*h = (struct history){0};
	add_installation(&d);
	pass(&d, 40, 40 + d.interval_s);
	int probes = d.world.given[GIVEN_PROBES];
	for (int left = PICK(&d, 0, 0, 0, 0, 1, probes - 1); left > 0 && probes > 1; left--) {
		add(&d, DO_POWER, below(&d, probes), false);
		pass(&d, 0, 120);
	}
	for (int left = below(&d, 4); left > 0; left--)
		add_scene(&d, pasts[below(&d, ARRAY_LEN(pasts))]);
	add_scene(&d, endings[seed % ARRAY_LEN(endings)]);
	/* tests/compare has other histories for these seeds, so its recordings do not depend on this. */
	if (seed % 4 == 0)
		add_scene(&d, add_slow_period);
	pass(&d, 0, PICK(&d, 200, 200, 1200));
}
