// SPDX-License-Identifier: MIT
/*
 * A customer's mute (law 14) and the channels of last resort (law 6), over random routings and
 * histories of an outage. The judge is a twin: the same history without the mute, or without those
 * channels.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#include "coordinator/alerts/routing.h"

#define RUNS test_runs(2000)
/* Channels are the customer's, then the provider's, and the last one is in coordinator.yml. */
enum { OWN = 4, CHANNELS = 7, ROUTES = 4, STEPS = 2, MINUTES = 60, LAST_MUTE_MINUTE = 30 };
#define ORIGIN_WALL_MS INT64_C(1767225600000)

static const char *const names[CHANNELS] = {"0", "1", "2", "3", "4", "5", "6"};

struct twin_world {
	struct rng rng;
	struct planner_target targets[CHANNELS];
	struct planner_route routes[ROUTES];
	struct planner_step steps[ROUTES][STEPS];
	size_t to[ROUTES][STEPS];
	struct planner_routing routing;
};

static bool chance(struct twin_world *w, int percent)
{
	return (int)rng_below(&w->rng, 100) < percent;
}

static void draw_route(struct twin_world *w, size_t i)
{
	bool foreign = chance(w, 40);

	for (size_t k = 0; k < STEPS; k++) {
		w->to[i][k] = foreign ? OWN + rng_below(&w->rng, 2) : rng_below(&w->rng, OWN);
		w->steps[i][k] =
			(struct planner_step){(int64_t)k * 7 * MINUTE_MS, {&w->to[i][k], 1}};
	}
	w->routes[i] = (struct planner_route){.name = names[i],
		.foreign = foreign,
		.kinds = chance(w, 50) ? 1U << ALERT_CERTIFICATE : 0,
		.steps = w->steps[i],
		.n_steps = STEPS,
		.recoveries = true};
}

static void draw_world(struct twin_world *w, uint64_t seed)
{
	*w = (struct twin_world){.rng = {seed}};
	for (size_t i = 0; i < CHANNELS; i++) {
		enum planner_reach reach = (enum planner_reach)rng_below(&w->rng, REACH_WAKES + 1);

		w->targets[i] = (struct planner_target){.name = names[i],
			.reach = reach,
			.foreign = i >= OWN && i < CHANNELS - 1,
			.unrouted = i == CHANNELS - 1,
			.is_last_resort = i < OWN && reach != REACH_PROGRAM && chance(w, 60)};
	}
	for (size_t i = 0; i < ROUTES; i++)
		draw_route(w, i);
	w->routing = (struct planner_routing){.targets = w->targets,
		.n_targets = CHANNELS - chance(w, 60),
		.routes = w->routes,
		.n_routes = rng_below(&w->rng, ROUTES + 1),
		.wake_after_ms = 2 * MINUTE_MS};
}

/* Sets of channels. */
struct heard {
	unsigned any, opened, woken;
};

/* One minute of an outage, which is over in the last one. */
static struct heard run_minute(const struct twin_world *w, struct planner_alert alert,
	struct planner_history *h, int minute)
{
	struct heard heard = {0};

	alert.state = minute == MINUTES ? ALERT_CLOSED : ALERT_OPEN;
	alert.kind = ALERT_DOWN;
	alert.severity = SEVERITY_CRITICAL;
	alert.began_wall_ms = alert.opened_wall_ms = ORIGIN_WALL_MS;
	(void)routing_run(&w->routing, &alert, h, ORIGIN_WALL_MS + minute * MINUTE_MS);
	for (const struct planner_recipient *one = h->recipients;
		one < h->recipients + h->n_recipients; one++) {
		unsigned bit = 1U << (one->channel[0] - '0');

		heard.any |= one->due != MESSAGE_NONE ? bit : 0;
		heard.opened |= one->due == MESSAGE_OPENING ? bit : 0;
		heard.woken |= one->wakes && one->target->reach >= REACH_BOTH ? bit : 0;
	}
	return heard;
}

static void a_customers_mute_stops_only_her_side(void **state UNUSED)
{
	constexpr unsigned own = (1U << OWN) - 1;
	int silenced = 0;

	for (uint64_t seed = 1; seed <= (uint64_t)RUNS; seed++) {
		struct planner_history muted = {0}, twin = {0};
		unsigned opened = 0, opened_in_twin = 0;
		bool is_muted = false;
		struct twin_world w;

		draw_world(&w, seed);
		for (int minute = 0; minute < MINUTES; minute++) {
			struct planner_alert alert = {
				.has_news = minute == 0 ||
					    (minute < LAST_MUTE_MINUTE && chance(&w, 10))};
			const struct heard usual = run_minute(&w, alert, &twin, minute);

			is_muted = minute < LAST_MUTE_MINUTE && is_muted != chance(&w, 20);
			alert.is_own_side_muted = is_muted;
			const struct heard heard = run_minute(&w, alert, &muted, minute);

			if ((heard.any ^ usual.any) & ~own || (heard.woken ^ usual.woken) & ~own)
				fail_msg("seed %d, minute %d: the mute affects the provider",
					(int)seed, minute);
			if (is_muted && heard.any & own)
				fail_msg("seed %d, minute %d: she is notified during her mute",
					(int)seed, minute);
			silenced += is_muted && usual.any & own;
			opened |= heard.opened;
			opened_in_twin |= usual.opened;
		}
		if (opened != opened_in_twin)
			fail_msg("seed %d: the alert is not sent after the mute", (int)seed);
		routing_clear_history(&muted);
		routing_clear_history(&twin);
	}
	assert_true(silenced > 0);
}

static unsigned last_resorts(const struct twin_world *w, bool that_wake)
{
	unsigned set = 0;

	for (size_t i = 0; i < OWN; i++)
		if (w->targets[i].is_last_resort &&
			(w->targets[i].reach == REACH_WAKES) == that_wake)
			set |= 1U << i;
	return set;
}

static void only_an_outage_that_nobody_gets_has_a_last_resort(void **state UNUSED)
{
	int informed = 0, woken = 0;

	for (uint64_t seed = 1; seed <= (uint64_t)RUNS; seed++) {
		struct planner_history h = {0}, twin = {0};
		struct heard more = {0};
		unsigned usual = 0;
		struct twin_world w;

		draw_world(&w, seed);
		for (int minute = 0; minute <= MINUTES; minute++) {
			struct planner_alert alert = {.has_news = minute == 0 || chance(&w, 10)};
			unsigned in_twin = run_minute(&w, alert, &twin, minute).any;

			alert.last_resort = LAST_RESORT_ALL;
			const struct heard heard = run_minute(&w, alert, &h, minute);

			if (in_twin & ~heard.any || (heard.woken & ~in_twin && minute < 15))
				fail_msg(
					"seed %d, minute %d: a message is lost, or a page is early",
					(int)seed, minute);
			usual |= in_twin;
			more.any |= heard.any & ~in_twin;
			more.woken |= heard.woken & ~in_twin;
		}
		if (w.targets[CHANNELS - 1].reach == REACH_PROGRAM) /* no person reads it */
			usual &= ~(1U << (CHANNELS - 1));
		unsigned informs = usual ? 0 : last_resorts(&w, false),
			 wakes = usual || informs ? 0 : last_resorts(&w, true);
		if (more.any != (informs | wakes) || more.woken != wakes)
			fail_msg("seed %d: channels %x get it, and %x are woken", (int)seed,
				more.any, more.woken);
		informed += informs != 0;
		woken += wakes != 0;
		routing_clear_history(&h);
		routing_clear_history(&twin);
	}
	assert_true(informed > 0 && woken > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(a_customers_mute_stops_only_her_side),
		cmocka_unit_test(only_an_outage_that_nobody_gets_has_a_last_resort)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
