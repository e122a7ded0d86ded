// SPDX-License-Identifier: MIT
/* Which probes get the seats of a policy, and what people learn about seats that share a place. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/audience.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/explain/target_addresses.h"
#include "coordinator/verdicts/probes/places.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/verdicts_walks.h"
#include "tests/unit/virtual_time.h"

struct world {
	struct coordinator_kit k;
	char dir[32], location[64];
};

static int setup(void **state)
{
	struct world *w = *state = mem_alloc(sizeof(*w));

	snprintf(w->dir, sizeof(w->dir), "/tmp/qpXXXXXX");
	ensure(mkdtemp(w->dir));
	snprintf(w->location, sizeof(w->location), "sqlite:%s/store", w->dir);
	kit_open(&w->k, w->location, NULL);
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

static void restart(struct world *w)
{
	kit_close(&w->k);
	kit_open(&w->k, w->location, NULL);
}

static struct probe *probe(const struct world *w, int n)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", n);
	return registry_probe(w->k.c.registry, name);
}

static void settle(struct world *w)
{
	test_advance(w->k.c.loop, 100);
	finish_walks(w->k.c.verdicts);
}

static void reseat(struct world *w)
{
	verdicts_reseat_soon(w->k.c.verdicts);
	settle(w);
}

static void join(struct world *w, int n)
{
	registry_probe_joined(w->k.c.registry, probe(w, n), clock_wall_ms());
	verdicts_record_contact(w->k.c.verdicts, probe(w, n));
	settle(w);
}

static void register_probe(struct world *w, int n, const char *region, const char *provider)
{
	json_t *place = json_pack("{s:s}", "name", region);
	json_t *in = json_pack("{s:o, s:s, s:s*}", "name", json_sprintf("probe-%d", n), "region",
		region, "provider", provider);
	char token[TOKEN_TEXT_SIZE];
	struct problems p = {0};

	if (!registry_region(w->k.c.registry, region)) {
		ensure(registry_add_region(w->k.c.registry, place, &p, kit_done, &w->k) == 0);
		loop_run(w->k.c.loop);
	}
	ensure(registry_add_probe(w->k.c.registry, in, false, token, &p, kit_done, &w->k) == 0);
	loop_run(w->k.c.loop);
	json_decref(place);
	json_decref(in);
}

/* A probe for each letter of REGIONS, from probe-0 on. */
static void add_probes(struct world *w, const char *regions)
{
	for (int i = 0; regions[i]; i++) {
		register_probe(w, i, (char[]){regions[i], '\0'}, NULL);
		join(w, i);
	}
}

static struct watched_monitor *watched(const struct world *w, const char *name)
{
	return verdicts_find(
		w->k.c.verdicts, &registry_monitor_by_name(w->k.c.registry, NULL, name)->m.id);
}

static void apply(struct world *w, json_t *take)
{
	json_t *list = json_pack("[o]", take);
	struct problems p = {0};
	struct plan *plan;

	assert_int_equal(registry_plan(w->k.c.registry, list, NULL, "", &plan, &p), 0);
	ensure(registry_commit(w->k.c.registry, plan, kit_done, &w->k) == 0);
	json_decref(list);
	loop_run(w->k.c.loop);
}

static struct watched_monitor *save(struct world *w, const char *name, const char *quorum)
{
	apply(w, json_pack("{s:s, s:s, s:o}", "name", name, "tcp", "shop.example.com:443", "quorum",
			 json_loads(quorum, 0, NULL)));
	return watched(w, name);
}

static void test_only_a_stated_policy_gives_a_region_two_seats(void **state)
{
	static const struct {
		const char *quorum;
		int seats, down;
	} table[] = {
		{"{}", 3, 2},
		{"{\"per_seat\": 3, \"rounds\": 3}", 3, 2},
		{"{\"seats\": 3}", 3, 2},
		{"{\"seats\": 4}", 4, 3},
		{"{\"seats\": 5}", 5, 3},
		{"{\"down\": 4}", 5, 4},
		{"{\"down\": \"60%\"}", 5, 3},
		{"{\"up\": \"majority\"}", 5, 3},
		{"{\"domain\": \"probe\"}", 5, 3},
	};
	struct world *w = *state;

	add_probes(w, "aaabc");
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		save(w, table[i].quorum, table[i].quorum);
	restart(w);
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		const struct watched_monitor *wd = watched(w, table[i].quorum);
		assert_int_equal(wd->w->rule.quorum.seats, table[i].seats);
		assert_int_equal(wd->w->rule.quorum.down, table[i].down);
		assert_int_equal(
			registry_count_seats(w->k.c.registry, &wd->entry->m), table[i].seats);
	}
}

static void test_five_seats_can_be_stated_and_withdrawn(void **state)
{
	struct world *w = *state;

	add_probes(w, "aaabc");
	struct watched_monitor *wd = save(w, "shop", "{}");
	json_t *with_defaults = monitor_encode(&wd->entry->m, SCHEMA_FULL);
	json_object_set_new(with_defaults, "interval", json_string("2m"));
	apply(w, with_defaults);
	assert_int_equal(watched(w, "shop")->n_seats, 3);
	assert_int_equal(save(w, "shop", "{\"seats\": 5}")->n_seats, 5);
	assert_int_equal(save(w, "shop", "{}")->n_seats, 3);
}

/* The probes in DOWN, a bit for each, fail for a minute, and the others succeed. */
static void check_for_a_minute(struct world *w, unsigned down)
{
	for (int turn = 0; turn < 12; turn++) {
		const struct watched_monitor *wd = watched(w, "shop");
		for (int i = 0; probe(w, i); i++) {
			if (probe(w, i)->joined_wall_ms == UNSET)
				continue;
			verdicts_record_contact(w->k.c.verdicts, probe(w, i));
			if (watch_find(wd->w, probe(w, i)->key) >= 0)
				kit_report(&w->k, i, &wd->entry->m, 0,
					down >> i & 1 ? VERDICT_DOWN : VERDICT_UP);
		}
		test_advance(w->k.c.loop, 5000);
	}
}

static const char *down_case(const struct world *w)
{
	return alerts_case(w->k.c.alerts, ALERT_DOWN, &watched(w, "shop")->id);
}

/* The stored monitor is that of 0.3.0, so the start with three regions is also the upgrade. */
static void test_an_alert_outlasts_the_third_region(void **state)
{
	struct world *w = *state;

	add_probes(w, "aaab");
	save(w, "shop", "{\"rounds\": 0, \"dispute\": \"0s\"}");
	register_probe(w, 4, "c", NULL);
	reseat(w);
	assert_int_equal(watched(w, "shop")->n_seats, 4); /* its probe has not joined */
	check_for_a_minute(w, ~0U);
	assert_non_null(down_case(w));
	char *before = mem_strdup(down_case(w));

	registry_probe_joined(w->k.c.registry, probe(w, 4), clock_wall_ms());
	restart(w);
	assert_int_equal(watched(w, "shop")->n_seats, 3);
	check_for_a_minute(w, ~0U);
	check_for_a_minute(w, ~0U);
	assert_string_equal(down_case(w), before);
	free(before);

	check_for_a_minute(w, 7); /* only region a still fails */
	check_for_a_minute(w, 7);
	assert_null(down_case(w));
}

/* A bit for each kind of alert that is open about the monitor or a probe. */
static unsigned open_alerts(const struct world *w)
{
	unsigned kinds = 0;

	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		if (alerts_case(w->k.c.alerts, kind, &watched(w, "shop")->id))
			kinds |= 1U << kind;
	for (int i = 0; probe(w, i); i++)
		if (alerts_case(w->k.c.alerts, ALERT_PROBE, &probe(w, i)->id))
			kinds |= 1U << ALERT_PROBE;
	return kinds;
}

static unsigned alerts_after(struct world *w, int minutes, unsigned down)
{
	while (minutes-- > 0)
		check_for_a_minute(w, down);
	return open_alerts(w);
}

static void expect_only_outages_to_alert(struct world *w, int seats)
{
	for (int minute = 0; minute < 30; minute++) /* so that the outages are no flapping */
		assert_int_equal(alerts_after(w, 1, 0), 0);
	assert_int_equal(watched(w, "shop")->w->rule.quorum.seats, seats);
	assert_int_equal(alerts_after(w, 1, ~0U), 1U << ALERT_DOWN);
	assert_int_equal(alerts_after(w, 5, 0), 0);
}

static void test_one_server_grows_to_three_regions(void **state)
{
	struct world *w = *state;

	add_probes(w, "a");
	save(w, "shop", "{\"rounds\": 0}");
	expect_only_outages_to_alert(w, 1);
	for (int n = 1; n <= 2; n++) {
		register_probe(w, n, n == 1 ? "b" : "c", NULL);
		expect_only_outages_to_alert(w, n);
		join(w, n);
		expect_only_outages_to_alert(w, n + 1);
	}
}

static void test_policies_while_probes_join(void **state)
{
	/* Seats, q and u with none to all of three registered probes joined. */
	static const struct {
		const char *quorum;
		struct quorum_rule rule[4];
	} table[] = {
		{"{}", {{1, 1, 1}, {1, 1, 1}, {2, 2, 1}, {3, 2, 2}}},
		{"{\"seats\": 3}", {{1, 1, 1}, {1, 1, 1}, {2, 2, 1}, {3, 2, 2}}},
		{"{\"down\": \"100%\"}", {{1, 1, 1}, {1, 1, 1}, {2, 2, 1}, {3, 3, 2}}},
		{"{\"down\": 1}", {{1, 1, 1}, {1, 1, 1}, {2, 1, 1}, {3, 1, 2}}},
		{"{\"down\": 2}", {{2, 2, 1}, {2, 2, 1}, {2, 2, 1}, {3, 2, 2}}},
		{"{\"down\": 3}", {{3, 3, 1}, {3, 3, 1}, {3, 3, 1}, {3, 3, 2}}},
		{"{\"up\": 3}", {{3, 1, 3}, {3, 1, 3}, {3, 2, 3}, {3, 2, 3}}},
	};
	struct world *w = *state;

	for (int n = 0; n < 3; n++)
		register_probe(w, n, (char[]){"abc"[n], '\0'}, NULL);
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		save(w, table[i].quorum, table[i].quorum);
	for (int step = 0; step < 8; step++) {
		int joined = step / 2;
		if (step % 2)
			restart(w);
		else if (joined > 0)
			join(w, joined - 1);
		for (size_t i = 0; i < ARRAY_LEN(table); i++) {
			const struct watched_monitor *wd = watched(w, table[i].quorum);
			const struct quorum_rule *rule = &table[i].rule[joined];
			json_t *shown = rule_of_monitor(w->k.c.registry, &wd->entry->m);
			assert_int_equal(wd->w->n_voters, joined);
			assert_memory_equal(&wd->w->rule.quorum, rule, sizeof(*rule));
			assert_int_equal(
				json_integer_value(json_object_get(shown, "down")), rule->down);
			json_decref(shown);
			shown = verdicts_explain(w->k.c.verdicts, &wd->id);
			assert_int_equal(json_array_size(json_object_get(shown, "refusals")),
				joined < rule->seats ? 3 - joined : 0);
			json_decref(shown);
		}
	}
}

static void test_a_stated_number_waits_for_its_probes(void **state)
{
	struct world *w = *state;

	register_probe(w, 0, "a", NULL);
	save(w, "shop", "{}");
	assert_int_equal(alerts_after(w, 5, 0), 1U << ALERT_UNDETERMINED);
	register_probe(w, 1, "b", NULL);
	save(w, "shop", "{\"rounds\": 0, \"down\": 2}");
	join(w, 0);
	assert_true(alerts_after(w, 5, ~0U) & 1U << ALERT_UNDETERMINED);
	assert_null(down_case(w));
	join(w, 1);
	assert_int_equal(alerts_after(w, 5, ~0U), 1U << ALERT_DOWN);
}

/* Version 0.4 stored these alerts about a probe that had not joined, and about the monitors on which it had a seat. */
static void test_an_upgrade_closes_the_alerts_about_an_unused_seat(void **state)
{
	struct world *w = *state;

	add_probes(w, "ab");
	save(w, "shop", "{\"rounds\": 0}");
	for (int turn = 0; turn < 120; turn++) {
		verdicts_record_contact(w->k.c.verdicts, probe(w, 0));
		kit_report(&w->k, 0, &watched(w, "shop")->entry->m, 0, VERDICT_UP);
		test_advance(w->k.c.loop, 5000);
	}
	restart(w);
	assert_int_equal(watched(w, "shop")->n_seats, 2); /* a lost probe keeps its seat */
	assert_int_equal(open_alerts(w), 1U << ALERT_UNDETERMINED | 1U << ALERT_PROBE);
	registry_probe_joined(w->k.c.registry, probe(w, 1), UNSET);
	restart(w);
	assert_int_equal(alerts_after(w, 5, 0), 0);
}

static void locate(struct world *w, int n, const char *host, const char *address)
{
	assert_true(registry_locate_probe(w->k.c.registry, probe(w, n), host, address));
	reseat(w);
}

static const struct watch_voter *voter(const struct world *w, int n)
{
	const struct watch *watch = watched(w, "shop")->w;

	assert_true(watch_find(watch, probe(w, n)->key) >= 0);
	return &watch->voter[watch_find(watch, probe(w, n)->key)];
}

static void test_the_watch_follows_a_reboot(void **state)
{
	struct world *w = *state;

	add_probes(w, "abc");
	save(w, "shop", "{}");
	assert_true(voter(w, 0)->host == 0 && voter(w, 0)->provider == 0);
	locate(w, 0, "first boot", NULL);
	locate(w, 1, "first boot", NULL);
	restart(w);
	assert_true(voter(w, 0)->host != 0 && voter(w, 0)->host == voter(w, 1)->host);
	assert_int_equal(voter(w, 2)->host, 0);
	locate(w, 0, "second boot", NULL);
	assert_int_not_equal(voter(w, 0)->host, voter(w, 1)->host);
	locate(w, 1, "second boot", NULL);
	assert_int_equal(voter(w, 0)->host, voter(w, 1)->host);
}

static void test_a_spare_at_another_provider_gets_the_seat(void **state)
{
	static const char *const places[][2] = {
		{"a", "big"}, {"b", "big"}, {"b", "small"}, {"b", "big"}, {"c", "tiny"}};
	struct world *w = *state;

	for (int i = 0; i < (int)ARRAY_LEN(places); i++) {
		register_probe(w, i, places[i][0], places[i][1]);
		join(w, i);
	}
	kit_add_monitors(&w->k, 20, json_object());
	for (const struct watched_monitor *wd = w->k.c.verdicts->watched; wd; wd = wd->hh.next)
		assert_true(watch_find(wd->w, probe(w, 2)->key) >= 0);
	json_t *places_held = places_list_all(w->k.c.verdicts);
	assert_int_equal(json_array_size(places_held), 0);
	json_decref(places_held);
}

static void assert_words(const json_t *places, size_t i, const char *words)
{
	assert_string_equal(member_text_or_empty(json_array_get(places, i), "words"), words);
}

static void assert_anonymous(const json_t *document)
{
	char *text = json_dumps(document, 0);

	assert_true(strstr(text, "big") && !strstr(text, "probe-") &&
		    !strstr(text, "203.0.113.9") && !strstr(text, "boot"));
	free(text);
}

static void test_warnings_name_the_place(void **state)
{
	struct world *w = *state;
	struct verdicts *v = w->k.c.verdicts;

	for (int i = 0; i < 3; i++) {
		register_probe(w, i, (char[]){(char)('a' + i), '\0'}, i < 2 ? "big" : "small");
		join(w, i);
		locate(w, i, i > 0 ? "a boot" : NULL, "203.0.113.9");
	}
	const struct id *id = &save(w, "shop", "{}")->id;
	save(w, "unanimous", "{\"down\": 3}");
	assert_int_equal(voter(w, 0)->provider, voter(w, 1)->provider);

	json_t *all = places_list_all(v), *counts = json_object();
	assert_words(all, 0,
		"the provider big (probe-0, probe-1) alone decides the state of 1 monitor: one fault there can open a false alert");
	assert_words(all, 1,
		"one host (probe-1, probe-2) alone decides the state of 1 monitor: one fault there can open a false alert");
	assert_words(all, 2,
		"the address 203.0.113.9 (probe-0, probe-1, probe-2) alone decides the state of 2 monitors: one fault there can open a false alert");
	places_count(v, id, counts);
	json_t *own = places_list(v, counts, "default");
	assert_words(own, 2,
		"one address (a, b, c) alone decides the state of 1 monitor: one fault there can open a false alert");
	assert_anonymous(own);

	json_t *explanation = verdicts_explain(v, id), *reduced = audience_explanation(explanation);
	assert_int_equal(json_array_size(json_object_get(reduced, "shared_places")), 3);
	assert_true(json_is_true(json_object_get(
		json_array_get(json_object_get(reduced, "shared_places"), 0), "holds_quorum")));
	json_t *none = json_pack("{s:i, s:i, s:i}", "lying", 0, "broken_path", 0, "silent", 0);
	assert_true(json_equal(json_object_get(reduced, "tolerance_left"), none));
	assert_anonymous(reduced);
	json_decref(json_pack("[o, o, o, o, o, o]", all, counts, own, explanation, reduced, none));
}

#define VOTE(probe, verdict, fate, address)                                                        \
	"{\"probe\": \"" probe "\", \"verdict\": \"" verdict "\", \"fate\": \"" fate               \
	"\", \"address\": \"" address "\"}"

static void test_different_addresses_of_the_target(void **state UNUSED)
{
	// clang-format off
	static const char *const table[][2] = {
		{"[" VOTE("a", "down", "counted", "X") "," VOTE("b", "up", "counted", "X") "," VOTE("c", "up", "stale", "Y") "]", ""},
		{"[" VOTE("a", "up", "counted", "X") "," VOTE("b", "up", "counted", "Y") "]", "the seats used different addresses: X (a), Y (b)"},
		{"[" VOTE("a", "down", "counted", "X") "," VOTE("b", "up", "counted", "Y") "," VOTE("c", "down", "counted", "X") "]",
			"the seats used different addresses: X (a, c: down), Y (b); after a change in DNS, a resolver returns the old address until its TTL ends"},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *votes = json_loads(table[i][0], 0, NULL),
		       *words = target_addresses_words(votes);
		assert_string_equal(words ? json_string_value(words) : "", table[i][1]);
		json_decref(votes);
		json_decref(words);
	}
}

#define IN_WORLD(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		IN_WORLD(test_only_a_stated_policy_gives_a_region_two_seats),
		IN_WORLD(test_five_seats_can_be_stated_and_withdrawn),
		IN_WORLD(test_an_alert_outlasts_the_third_region),
		IN_WORLD(test_one_server_grows_to_three_regions),
		IN_WORLD(test_policies_while_probes_join),
		IN_WORLD(test_a_stated_number_waits_for_its_probes),
		IN_WORLD(test_an_upgrade_closes_the_alerts_about_an_unused_seat),
		IN_WORLD(test_the_watch_follows_a_reboot),
		IN_WORLD(test_a_spare_at_another_provider_gets_the_seat),
		IN_WORLD(test_warnings_name_the_place),
		cmocka_unit_test(test_different_addresses_of_the_target),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
