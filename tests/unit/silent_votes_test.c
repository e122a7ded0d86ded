// SPDX-License-Identifier: MIT
/* What silent voters stand for: stored with an alert, read back after a restart, told to people. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "tests/unit/coordinator_kit.h"

#include <string.h>

#define PROBES 5

static int setup(void **state)
{
	struct coordinator_kit *k = mem_alloc(sizeof(*k));

	kit_open(k, "memory:", NULL);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(k, i);
	kit_add_monitors(k, 1, json_pack("{s:{s:i}}", "quorum", "rounds", 0));
	*state = k;
	return 0;
}

static int teardown(void **state)
{
	kit_close(*state);
	free(*state);
	return 0;
}

static struct watched_monitor *watched(const struct coordinator_kit *k)
{
	return k->c.verdicts->watched;
}

static struct watch_voter *voter(const struct coordinator_kit *k, int probe)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", probe);
	int i = watch_find(watched(k)->w, registry_probe(k->c.registry, name)->key);
	assert_true(i >= 0);
	return &watched(k)->w->voter[i];
}

/* ---- stored and read back */

static void check_written(const struct watch_voter *v, enum fate fate, const char *expected)
{
	json_t *vote = json_object();
	char *text;

	silent_votes_write(v, fate, vote);
	text = json_dumps(vote, JSON_COMPACT | JSON_SORT_KEYS);
	assert_string_equal(text, expected);
	free(text);
	json_decref(vote);
}

static void test_written(void **state UNUSED)
{
	struct watch_voter v = {.last_counted = {.present = true, .verdict = VERDICT_DOWN}};

	check_written(&v, FATE_COUNTED, "{}"); /* the vote itself says it */
	check_written(&v, FATE_OUTVOTED, "{}");
	check_written(&v, FATE_STALE, "{\"last_said\":\"down\"}");
	check_written(&v, FATE_ABSENT, "{\"last_said\":\"down\"}");
	check_written(&v, FATE_OUTDATED, "{\"last_said\":\"down\"}");
	check_written(&v, FATE_EXCLUDED, "{\"last_said\":\"down\"}");
	v.last_counted.verdict = VERDICT_UP; /* speaks for no alert */
	check_written(&v, FATE_STALE, "{}");
	v.last_failing = SEVERITY_WARNING;
	v.last_counted.severity[THRESHOLD_LOSS] = SEVERITY_CRITICAL;
	check_written(
		&v, FATE_COUNTED, "{\"crossed\":{\"failures\":\"warning\",\"loss\":\"critical\"}}");
	check_written(&v, FATE_STALE,
		"{\"crossed\":{\"failures\":\"warning\",\"loss\":\"critical\"},\"last_said\":"
		"\"up\"}");
	v.last_counted.present = false;
	check_written(&v, FATE_STALE, "{}");
}

static void test_read_back(void **state)
{
	static const struct {
		const char *vote;
		int verdict; /* NONE: nothing is known */
		int slow, failing;
	} table[] = {
		{"{'probe': 'probe-1', 'verdict': 'down', 'fate': 'counted'}", VERDICT_DOWN, 0, 0},
		{"{'probe': 'probe-1', 'verdict': 'down', 'fate': 'stale'}", VERDICT_DOWN, 0, 0},
		{"{'probe': 'probe-1', 'verdict': 'down', 'fate': 'excluded'}", VERDICT_NONE, 0, 0},
		{"{'probe': 'probe-1', 'verdict': 'none', 'fate': 'excluded', 'last_said': "
		 "'down'}",
			VERDICT_DOWN, 0, 0},
		{"{'probe': 'probe-1', 'verdict': null, 'fate': 'absent'}", VERDICT_NONE, 0, 0},
		{"{'probe': 'probe-1', 'verdict': 'warning', 'crossed': {'slow': 'critical', "
		 "'failures': 'warning'}}",
			VERDICT_WARNING, SEVERITY_CRITICAL, SEVERITY_WARNING},
		{"{'probe': 'somebody else', 'verdict': 'down'}", VERDICT_NONE, 0, 0},
		{"{'probe': 7, 'verdict': 'nonsense', 'crossed': 'down'}", VERDICT_NONE, 0, 0},
		{"'nonsense'", VERDICT_NONE, 0, 0},
	};
	struct coordinator_kit *k = *state;

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct watch_voter *v = voter(k, 1);
		char *text = mem_printf("{'votes': [%s]}", table[i].vote);
		json_t *alert;
		for (char *c = text; *c; c++)
			*c = *c == '\'' ? '"' : *c;
		alert = json_loads(text, 0, NULL);
		assert_non_null(alert);
		v->last_counted = (struct vote){0};
		v->last_failing = SEVERITY_NONE;
		silent_votes_load(watched(k), json_object_get(alert, "votes"));
		assert_int_equal(v->last_counted.present, table[i].verdict != VERDICT_NONE);
		assert_int_equal(v->last_counted.verdict, table[i].verdict);
		assert_int_equal(v->last_counted.severity[THRESHOLD_SLOW], table[i].slow);
		assert_int_equal(v->last_failing, table[i].failing);
		json_decref(alert);
		free(text);
	}
}

/* Of two alerts that were stored the newer one is right; and what was said is as old as it was. */
static void test_newest_is_read_back(void **state)
{
	struct coordinator_kit *k = *state;
	int64_t now_wall_ms = clock_wall_ms(), now_ms = clock_now_ms();
	const char *verdicts[] = {"down", "up"};

	for (int i = 0; i < 2; i++) {
		char at[TIME_TEXT_SIZE];
		json_t *alert =
			json_pack("{s:[{s:s, s:s, s:s}]}", "votes", "probe", "probe-1", "verdict",
				verdicts[i], "at", time_format(now_wall_ms - 60000 * (i + 1), at));
		silent_votes_load(watched(k), json_object_get(alert, "votes"));
		json_decref(alert);
	}
	assert_int_equal(voter(k, 1)->last_counted.verdict, VERDICT_DOWN);
	assert_in_range(voter(k, 1)->last_counted.ended_at_ms - (now_ms - 60000) + 1000, 0, 2000);
}

/* ---- told */

/* Two say down, two say up, and one that said down is silent: the explanation names it, and the way
 * to close the alert by hand. */
static void test_silent_regions_are_named(void **state)
{
	struct coordinator_kit *k = *state;
	struct watched_monitor *wd = watched(k);
	const struct monitor *m = &registry_monitor(k->c.registry, &wd->id)->m;
	struct alert_facts facts = {.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.subject = wd->id,
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = UNSET};
	const char *case_id = alerts_raise(k->c.alerts, &facts);
	struct vote down = {
		.present = true, .verdict = VERDICT_DOWN, .ended_at_ms = clock_now_ms()};
	json_t *x, *holding;
	char *words;

	seating_acquire_notes(wd);
	watch_restore(wd->w, ALERT_DOWN, SEVERITY_CRITICAL, clock_now_ms());
	kit_prove_voters(wd->w);
	voter(k, 3)->last_counted = down;
	for (int i = 0; i < PROBES; i++)
		if (i != 3)
			kit_report(k, i, m, 0, i < 2 ? VERDICT_DOWN : VERDICT_UP);
	x = verdicts_explain(k->c.verdicts, &wd->id);
	assert_string_equal(json_string_value(json_object_get(x, "decision")), "undetermined");
	assert_string_equal(json_string_value(json_object_get(x, "sentence")),
		"UNDETERMINED: 2 of 5 seats say up and 2 say down, but others that said down are "
		"silent, and silence does not end an outage.");
	assert_int_equal(json_array_size(json_object_get(x, "outlook")), 0);
	holding = json_array_get(json_object_get(x, "holding"), 0);
	assert_string_equal(json_string_value(json_object_get(holding, "why")), "silence");
	words = mem_printf("its down alert stays open: no votes arrive from region-3, and silence "
			   "does not end an outage; you can: quorate alert close %s",
		case_id);
	assert_string_equal(json_string_value(json_object_get(holding, "words")), words);
	free(words);
	json_decref(x);

	kit_report(k, 3, m, 0, VERDICT_DOWN); /* heard again: nobody is silent */
	x = verdicts_explain(k->c.verdicts, &wd->id);
	assert_string_equal(json_string_value(json_object_get(x, "decision")), "down");
	assert_int_equal(json_array_size(json_object_get(x, "holding")), 0);
	json_decref(x);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_written),
		TEST(test_read_back),
		TEST(test_newest_is_read_back),
		TEST(test_silent_regions_are_named),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
