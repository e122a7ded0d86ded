// SPDX-License-Identifier: MIT
/*
 * Who is told of an alert, over random groups and routes, compared with a second way to find it out: a channel is told exactly
 * if a matching route leads there through any chain of groups, and at the earliest time at which one does.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#include "coordinator/alerts/routing.h"
#include "proto/base/mem.h"

#include <string.h>

#define RUNS     test_runs(3000)
#define CHANNELS 5
#define GROUPS   6
#define NAMES    (CHANNELS + GROUPS) /* the channels, then the groups */
#define ROUTES   4

static uint64_t seed;
static const char *const services[] = {"shop", "blog", "mail"};

/* NAMES has its bit for each name in a list. */
struct model_route {
	unsigned to, then; /* names */
	int service;       /* of services; -1: any */
	bool fallback;
	int64_t after_ms, then_ms;
};
struct model {
	unsigned member[GROUPS]; /* names; a group has only later ones, so there are no circles */
	struct model_route route[ROUTES];
	int n_routes;
};

static json_t *names_of(unsigned set)
{
	json_t *out = json_array();
	for (int i = 0; i < NAMES; i++)
		if (set & 1u << i)
			json_array_append_new(out, json_sprintf("n%d", i));
	return out;
}

static unsigned some(struct rng *r, int from)
{
	unsigned set = 0;
	while (set == 0)
		set = (unsigned)rng_next(r) & (unsigned)rng_next(r) & ((1u << NAMES) - 1) &
		      (~0u << from);
	return set;
}

static struct model random_model(struct rng *r)
{
	struct model m = {.n_routes = 1 + rng_below(r, ROUTES)};
	for (int i = 0; i < GROUPS; i++) /* channels, or later groups */
		m.member[i] = (some(r, 0) & ((1u << CHANNELS) - 1)) |
			      (i + 1 < GROUPS && rng_below(r, 2) ? some(r, CHANNELS + i + 1) : 0) |
			      1u << rng_below(r, CHANNELS);
	for (int i = 0; i < m.n_routes; i++)
		m.route[i] = (struct model_route){.to = some(r, 0),
			.then = rng_below(r, 2) ? some(r, 0) : 0,
			.service = rng_below(r, 4) - 1,
			.fallback = i == 0 && rng_below(r, 2),
			.after_ms = 1000 * rng_below(r, 3),
			.then_ms = 1000 * (1 + rng_below(r, 3))};
	return m;
}

static json_t *route_json(const struct model_route *route, int i)
{
	json_t *out = json_pack("{s:o, s:b, s:o, s:o}", "name", json_sprintf("r%d", i), "default",
		route->fallback, "to", names_of(route->to), "after",
		json_sprintf("%ds", (int)(route->after_ms / 1000)));
	if (route->service >= 0 && !route->fallback)
		json_object_set_new(out, "services", json_string(services[route->service]));
	if (route->then)
		json_object_set_new(out, "then",
			json_pack("[{s:o, s:o}]", "after",
				json_sprintf("%ds", (int)(route->then_ms / 1000)), "to",
				names_of(route->then)));
	return out;
}

static void make_receivers(const struct model *m, struct receivers *out)
{
	json_t *channels = json_array(), *groups = json_array(), *routes = json_array();
	struct problems p = {0};
	for (int i = 0; i < CHANNELS; i++)
		json_array_append_new(channels, json_pack("{s:o}", "name", json_sprintf("n%d", i)));
	for (int i = 0; i < GROUPS; i++)
		json_array_append_new(
			groups, json_pack("{s:o, s:o}", "name", json_sprintf("n%d", CHANNELS + i),
					"members", names_of(m->member[i])));
	for (int i = 0; i < m->n_routes; i++)
		json_array_append_new(routes, route_json(&m->route[i], i));
	json_t *in = json_pack(
		"{s:o, s:o, s:o}", "channels", channels, "groups", groups, "routes", routes);
	if (schema_decode(&receivers_schema, SCHEMA_STRICT, in, out, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
}

/* The channels in SET and in its groups. */
static unsigned reached(const struct model *m, unsigned set)
{
	for (int i = 0; i < GROUPS; i++) /* members come later */
		if (set & 1u << (CHANNELS + i))
			set |= m->member[i];
	return set & ((1u << CHANNELS) - 1);
}

static void expect_by(
	const struct model *m, const struct model_route *route, int64_t expected_ms[CHANNELS])
{
	for (int i = 0; i < CHANNELS; i++) {
		int64_t at_ms = reached(m, route->to) & 1u << i ? route->after_ms
				: reached(m, route->then) & 1u << i
					? route->after_ms + route->then_ms
					: INT64_MAX;
		if (at_ms < expected_ms[i])
			expected_ms[i] = at_ms;
	}
}

static void expect(const struct model *m, int service, int64_t expected_ms[CHANNELS])
{
	bool matched = false;
	for (int i = 0; i < CHANNELS; i++)
		expected_ms[i] = INT64_MAX;
	for (int i = 0; i < m->n_routes; i++) {
		const struct model_route *route = &m->route[i];
		if (route->fallback || (route->service >= 0 && route->service != service))
			continue;
		matched = true;
		expect_by(m, route, expected_ms);
	}
	if (!matched && m->route[0].fallback)
		expect_by(m, &m->route[0], expected_ms);
}

static void test_against_model(void **state)
{
	struct rng r = {seed};
	(void)state;
	for (int run = 0; run < RUNS; run++) {
		struct model m = random_model(&r);
		struct receivers rc;
		struct planner_history h = {0};
		int64_t expected_ms[CHANNELS];
		int service = rng_below(&r, 3);
		size_t told = 0;
		make_receivers(&m, &rc);
		char *name = (char *)(uintptr_t)services[service];
		const struct planner_alert alert = {
			.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL, .services = {&name, 1}};
		struct planner_routing *routing = routing_new(NULL, "o", &rc, ROUTING_NO_DELAYS, 1);
		expect(&m, service, expected_ms);
		(void)routing_run(routing, &alert, &h, 1);
		for (size_t i = 0; i < h.n_recipients; i++) {
			const struct planner_recipient *one = &h.recipients[i];
			assert_int_equal(one->at_wall_ms - 1,
				expected_ms[atoi(one->channel + strlen("o/n"))]);
			assert_true(i == 0 || one[-1].at_wall_ms <= one->at_wall_ms);
		}
		for (int i = 0; i < CHANNELS; i++)
			told += expected_ms[i] != INT64_MAX;
		assert_int_equal(
			h.n_recipients, told); /* with the times: none is missing or there twice */
		routing_clear_history(&h);
		routing_free(routing);
		schema_clear(&receivers_schema, &rc);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_against_model),
	};
	seed = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
