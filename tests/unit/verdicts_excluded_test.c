// SPDX-License-Identifier: MIT
/* Connected probes that do not vote: which results exclude a probe, and which cost it a seat. The
 * alerts are tested in tests/sim. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "quorate/duration.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/verdicts_walks.h"
#include "tests/unit/virtual_time.h"

#define PROBES 3

struct world {
	struct coordinator_kit k;
	char dir[32], location[64];
	int64_t now_ms; /* virtual time of the sessions */
	struct watched_monitor *by_name, *by_address;
};

static struct probe *probe(const struct world *w, int n)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", n);
	return registry_probe(w->k.c.registry, name);
}

static struct watched_monitor *add_monitor(struct world *w, const char *name, const char *target)
{
	json_t *list =
		json_pack("[{s:s, s:s, s:s}]", "name", name, "tcp", target, "interval", "1h");
	struct problems p = {0};
	struct plan *plan;

	ensure(registry_plan(w->k.c.registry, list, NULL, "", &plan, &p) == 0);
	ensure(registry_commit(w->k.c.registry, plan, kit_done, &w->k) == 0);
	json_decref(list);
	loop_run(w->k.c.loop);
	return verdicts_find(
		w->k.c.verdicts, &registry_monitor_by_name(w->k.c.registry, NULL, name)->m.id);
}

static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	snprintf(w->dir, sizeof(w->dir), "/tmp/qxXXXXXX");
	ensure(mkdtemp(w->dir));
	snprintf(w->location, sizeof(w->location), "sqlite:%s/store", w->dir);
	kit_open(&w->k, w->location, NULL);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&w->k, i);
	w->by_name = add_monitor(w, "by name", "shop.example.com:443");
	w->by_address = add_monitor(w, "by address", "[2a00::1]:443");
	w->now_ms = clock_now_ms();
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	char *command = mem_printf("rm -r %s", w->dir);

	kit_close(&w->k);
	ensure(system(command) == 0);
	free(command);
	free(w);
	return 0;
}

/* Runs a session after LATER_MS in which all probes were heard. */
static void session(struct world *w, int64_t later_ms)
{
	struct probe_record *s, *next;

	for (int64_t end_ms = w->now_ms + later_ms; w->now_ms < end_ms;) {
		w->now_ms += 1000;
		HASH_ITER (hh, w->k.c.verdicts->probes, s, next)
			probe_health_heard(&s->health, w->now_ms);
	}
	probe_health_evaluate_all(w->k.c.verdicts, w->now_ms);
	finish_walks(w->k.c.verdicts);
}

static void report(
	struct world *w, int n, struct watched_monitor *wd, enum reason reason, const char *address)
{
	struct result r = {.monitor = wd->id,
		.monitor_revision = wd->entry->m.revision,
		.verdict = reason == REASON_OK ? VERDICT_UP : VERDICT_NONE,
		.reason = reason,
		.address = (char *)(uintptr_t)address};

	wd->w->voter[watch_find(wd->w, probe(w, n)->key)].scheduled.present = false;
	assert_int_equal(
		verdicts_handle_result(w->k.c.verdicts, probe(w, n), &r, "{}"), VOTE_TAKEN);
	struct vote *vote = &wd->w->voter[watch_find(wd->w, probe(w, n)->key)].scheduled;
	vote->started_at_ms = vote->ended_at_ms = w->now_ms;
}

static enum reason obstacle(const struct world *w)
{
	return verdicts_exclusion_reason(w->k.c.verdicts, probe(w, 0)->key);
}

static void test_results_that_exclude(void **state)
{
	static const struct {
		enum reason by_name, by_address, obstacle;
	} table[] = {
		{REASON_OK, REASON_OK, REASON_OK},
		{REASON_INTERNAL_SELF_TEST, REASON_OK, REASON_INTERNAL_SELF_TEST},
		{REASON_INTERNAL_RESOURCES, REASON_INTERNAL_RESOURCES, REASON_INTERNAL_RESOURCES},
		{REASON_INTERNAL_CLOCK, REASON_INTERNAL_POLICY, REASON_INTERNAL_CLOCK},
		{REASON_INTERNAL_PERMISSION, REASON_OK, REASON_OK},
		{REASON_INTERNAL_POLICY, REASON_INTERNAL_PROGRAM_UNKNOWN, REASON_OK},
	};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		report(w, 0, w->by_name, table[i].by_name, NULL);
		report(w, 0, w->by_address, table[i].by_address, NULL);
		session(w, 1000);
		if (obstacle(w) != table[i].obstacle)
			fail_msg("row %zu: %s", i, reason_code(obstacle(w)));
	}
}

static void test_only_a_name_shows_that_the_resolver_works(void **state)
{
	struct world *w = *state;
	struct watched_monitor *other = add_monitor(w, "other", "other.example.com:443");

	report(w, 0, w->by_name, REASON_INTERNAL_SELF_TEST, NULL);
	session(w, 600000);
	report(w, 0, w->by_address, REASON_OK, NULL);
	session(w, 1000);
	assert_int_equal(obstacle(w), REASON_INTERNAL_SELF_TEST);
	assert_int_equal(verdicts_probe_fault(w->k.c.verdicts, probe(w, 0)->key), FAULT_NONE);
	session(w, PROBE_EXCLUDED_MS);
	assert_int_equal(verdicts_probe_fault(w->k.c.verdicts, probe(w, 0)->key), FAULT_EXCLUDED);
	report(w, 0, other, REASON_OK, NULL);
	session(w, 1000);
	assert_int_equal(obstacle(w), REASON_OK);
	assert_int_equal(verdicts_probe_fault(w->k.c.verdicts, probe(w, 0)->key), FAULT_NONE);
}

static void test_heartbeats_without_results(void **state)
{
	struct world *w = *state;

	session(w, 2 * HOUR_MS);
	assert_int_equal(obstacle(w), REASON_OK);
	session(w, HOUR_MS);
	assert_int_equal(obstacle(w), REASON_INTERNAL_OVERLOAD);
}

static void test_no_seat_without_the_address_family(void **state)
{
	struct world *w = *state;
	struct watched_monitor *wd = w->by_name;
	struct capabilities can = {0};
	struct problems p = {0};
	json_t *announced = json_pack("{s:b}", "ipv6", true);

	ensure(schema_decode(&capabilities_schema, SCHEMA_WIRE, announced, &can, &p) == 0);
	registry_announce(w->k.c.registry, probe(w, 0), &can, clock_wall_ms());
	schema_clear(&capabilities_schema, &can);
	json_decref(announced);

	/* The target has the probe's family, so its failure has another cause. */
	report(w, 0, wd, REASON_INTERNAL_NETWORK, NULL);
	report(w, 1, wd, REASON_OK, "2a00::1");
	report(w, 2, wd, REASON_INTERNAL_NETWORK, NULL);
	session(w, 1000);
	assert_int_equal(wd->n_seats, 3);

	report(w, 1, wd, REASON_OK, "192.0.2.1");
	session(w, 1000);
	assert_int_equal(wd->n_seats, 2);
	assert_int_equal(watch_find(wd->w, probe(w, 0)->key), -1);
	assert_int_equal(w->by_address->n_seats, 3);

	session(w, HOUR_MS);
	assert_int_equal(wd->n_seats, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_results_that_exclude, setup, teardown),
		cmocka_unit_test_setup_teardown(
			test_only_a_name_shows_that_the_resolver_works, setup, teardown),
		cmocka_unit_test_setup_teardown(test_heartbeats_without_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			test_no_seat_without_the_address_family, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
