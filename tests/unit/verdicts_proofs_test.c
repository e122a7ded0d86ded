// SPDX-License-Identifier: MIT
/* Which domains have reached a target: what the coordinator remembers, which seats it keeps and gives up, and what it reports. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define PROBES_MAX  24
#define INTERVAL_MS 10000

struct world {
	struct coordinator_kit k;
	char dir[32], location[64];
	int n_probes;
	enum reason finds[PROBES_MAX]; /* what each probe reports about every monitor */
	const char *address;
};

static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	snprintf(w->dir, sizeof(w->dir), "/tmp/qpXXXXXX");
	ensure(mkdtemp(w->dir));
	snprintf(w->location, sizeof(w->location), "sqlite:%s/store", w->dir);
	kit_open(&w->k, w->location, NULL);
	w->address = "192.0.2.1";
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

static void add_probe(struct world *w, enum reason finds)
{
	w->finds[w->n_probes] = finds;
	kit_add_probe(&w->k, w->n_probes++);
}

static struct probe *probe(const struct world *w, int n)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", n);
	return registry_probe(w->k.c.registry, name);
}

/* Adds or changes a monitor. MORE is taken. */
static void put_monitor(struct world *w, const char *name, const char *target, json_t *more)
{
	json_t *list = json_pack("[{s:s, s:s, s:s, s:s}]", "name", name, "tcp", target, "interval",
		"10s", "timeout", "1s");
	struct problems p = {0};
	struct plan *plan;

	json_object_update_new(json_array_get(list, 0), more ? more : json_object());
	ensure(registry_plan(w->k.c.registry, list, NULL, "", &plan, &p) == 0);
	ensure(registry_commit(w->k.c.registry, plan, kit_done, &w->k) == 0);
	json_decref(list);
	loop_run(w->k.c.loop);
}

static struct watched_monitor *watched(const struct world *w, const char *name)
{
	return verdicts_find(
		w->k.c.verdicts, &registry_monitor_by_name(w->k.c.registry, NULL, name)->m.id);
}

static void report(struct world *w, int n, const struct watched_monitor *wd)
{
	enum reason reason = w->finds[n];
	struct result r = {.monitor = wd->id,
		.monitor_revision = wd->entry->m.revision,
		.verdict = reason == REASON_OK                ? VERDICT_UP
			   : reason == REASON_INTERNAL_POLICY ? VERDICT_NONE
							      : VERDICT_DOWN,
		.reason = reason,
		.address = reason == REASON_OK ? (char *)(uintptr_t)w->address : NULL};

	(void)verdicts_handle_result(w->k.c.verdicts, probe(w, n), &r, "{}");
}

static void live(struct world *w, int intervals)
{
	for (int i = 0; i < intervals; i++) {
		test_advance(w->k.c.loop, 100);
		for (int n = 0; n < w->n_probes; n++) {
			verdicts_record_contact(w->k.c.verdicts, probe(w, n));
			for (struct watched_monitor *wd = w->k.c.verdicts->watched; wd;
				wd = wd->hh.next)
				report(w, n, wd);
		}
		test_advance(w->k.c.loop, INTERVAL_MS - 100);
	}
}

static void restart(struct world *w)
{
	test_settle(w->k.c.loop);
	kit_close(&w->k);
	kit_open(&w->k, w->location, NULL);
}

static int seats(const struct world *w)
{
	return watched(w, "wiki")->w->rule.quorum.seats;
}

static void start_intranet(struct world *w, enum reason outside)
{
	add_probe(w, REASON_OK);
	add_probe(w, outside);
	add_probe(w, outside);
	put_monitor(w, "wiki", "wiki.example.com:80", NULL);
	live(w, 6);
	assert_int_equal(seats(w), 1);
}

static void test_only_a_new_target_forgets(void **state)
{
	struct world *w = *state;

	start_intranet(w, REASON_DNS_NXDOMAIN);
	put_monitor(w, "wiki", "wiki.example.com:80", json_pack("{s:b}", "enabled", false));
	restart(w);
	put_monitor(w, "wiki", "wiki.example.com:80", NULL);
	assert_int_equal(seats(w), 1);
	put_monitor(w, "wiki", "wiki.example.com:80",
		json_pack("{s:{s:s}}", "quorum", "domain", "probe"));
	assert_int_equal(seats(w), 1);
	restart(w);
	assert_int_equal(seats(w), 1);
	put_monitor(w, "wiki", "shop.example.com:80", NULL);
	assert_int_equal(seats(w), 3);
	restart(w);
	assert_int_equal(seats(w), 3);
}

static void test_one_alert_lists_the_monitors(void **state)
{
	struct world *w = *state;

	put_monitor(w, "job", "job.example.com:80", json_pack("{s:b}", "enabled", false));
	start_intranet(w, REASON_TCP_TIMEOUT);
	put_monitor(w, "docs", "docs.example.com:80", NULL);
	live(w, 6);
	restart(w);
	live(w, 6);
	json_t *open = alerts_open_cases(w->k.c.alerts, NULL);
	assert_int_equal(json_array_size(open), 1);
	json_t *alert = alerts_find(w->k.c.alerts, json_string_value(json_array_get(open, 0)));
	assert_int_equal(json_array_size(json_object_get(alert, "monitors")), 2);
	json_decref(alert);
	json_decref(open);
	w->finds[1] = w->finds[2] = REASON_OK;
	live(w, 3);
	assert_int_equal(seats(w), 3);
	assert_int_equal(alerts_count_open(w->k.c.alerts), 0);
}

static void test_a_seat_that_is_added_during_an_outage(void **state)
{
	struct world *w = *state;

	add_probe(w, REASON_OK);
	put_monitor(w, "wiki", "wiki.example.com:80", NULL);
	live(w, 4);
	w->finds[0] = REASON_TCP_REFUSED;
	live(w, 4);
	add_probe(w, REASON_TCP_REFUSED);
	add_probe(w, REASON_TCP_REFUSED);
	live(w, 10);
	assert_int_equal(watched(w, "wiki")->w->state, STATE_DOWN);
	assert_int_equal(alerts_count_open(w->k.c.alerts), 1);
	w->finds[0] = w->finds[1] = w->finds[2] = REASON_OK;
	live(w, 6);
	assert_int_equal(seats(w), 3);
	assert_int_equal(alerts_count_open(w->k.c.alerts), 0);
}

/* By weight alone, each monitor would keep the seat with a probability of 2 in 24. */
static void test_the_proven_domain_keeps_a_seat(void **state)
{
	static const char *const names[] = {"wiki", "docs", "mail"};
	struct world *w = *state;

	add_probe(w, REASON_OK);
	add_probe(w, REASON_DNS_NXDOMAIN);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		put_monitor(w, names[i], "wiki.example.com:80",
			json_pack("{s:{s:i}}", "quorum", "seats", 2));
	live(w, 2);
	while (w->n_probes < PROBES_MAX)
		add_probe(w, REASON_DNS_NXDOMAIN);
	live(w, 4);
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		assert_int_equal(watched(w, names[i])->n_seats, 2);
		assert_int_equal(watched(w, names[i])->w->state, STATE_UP);
	}
}

static void test_a_refusing_probe_tries_again_at_a_new_address(void **state)
{
	struct world *w = *state;

	start_intranet(w, REASON_INTERNAL_POLICY);
	assert_int_equal(watched(w, "wiki")->n_seats, 1);
	w->finds[1] = w->finds[2] = REASON_OK;
	live(w, 10);
	assert_int_equal(watched(w, "wiki")->n_seats, 1);
	w->address = "198.51.100.1";
	live(w, 2);
	assert_int_equal(seats(w), 3);
}

static void test_a_single_refusal_costs_no_seat(void **state)
{
	struct world *w = *state;

	start_intranet(w, REASON_TCP_TIMEOUT);
	w->finds[1] = REASON_INTERNAL_POLICY;
	live(w, 1);
	w->finds[1] = w->finds[2] = REASON_OK;
	live(w, 1);
	assert_int_equal(seats(w), 3);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(test_only_a_new_target_forgets),
		TEST(test_one_alert_lists_the_monitors),
		TEST(test_a_seat_that_is_added_during_an_outage),
		TEST(test_the_proven_domain_keeps_a_seat),
		TEST(test_a_refusing_probe_tries_again_at_a_new_address),
		TEST(test_a_single_refusal_costs_no_seat),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
