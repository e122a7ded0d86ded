// SPDX-License-Identifier: MIT
/* The laws of core/outage/unjudged.h for each cause of missing votes, and those of core/planner/stand_in.h. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/planner/stand_in.h"
#include "tests/unit/watch_kit.h"

#include "quorate/attr.h"

/* What the coordinator knows of the probes that fail. */
static const struct cause {
	char says;
	enum exclusion excluded;
	enum suspect suspect;
} causes[] = {
	{'-', EXCLUDED_NOT, SUSPECT_NOT},    /* not missed yet */
	{'-', EXCLUDED_NOT, SUSPECT_SILENT}, /* lost, or part of a mass silence */
	{'n', EXCLUDED_NOT, SUSPECT_SILENT}, /* it cannot run the check */
	{'D', EXCLUDED_SELF_TEST, SUSPECT_SILENT},
	{'D', EXCLUDED_CLOCK, SUSPECT_SILENT},
	{'D', EXCLUDED_OVERLOAD, SUSPECT_SILENT},
	{'D', EXCLUDED_QUARANTINE, SUSPECT_WRONG},
};

/* In `votes`, 'x' is a probe that fails. */
static const struct {
	struct quorum_rule rule;
	const char *votes;
	enum monitor_state state;
	enum severity severity;
} fleets[] = {
	{{1, 1, 1}, "x", STATE_UNDETERMINED, SEVERITY_UNKNOWN},
	{{2, 2, 1}, "Ux", STATE_UP, SEVERITY_UNKNOWN},
	{{2, 2, 1}, "Dx", STATE_UNDETERMINED, SEVERITY_CRITICAL},
	{{3, 2, 2}, "UUx", STATE_UP, SEVERITY_NONE},
	{{3, 2, 2}, "Uxx", STATE_UNDETERMINED, SEVERITY_UNKNOWN},
	{{3, 2, 2}, "Dxx", STATE_UNDETERMINED, SEVERITY_CRITICAL},
	{{3, 2, 2}, "xxx", STATE_UNDETERMINED, SEVERITY_UNKNOWN},
	{{4, 3, 1}, "UUxx", STATE_UP, SEVERITY_UNKNOWN},
	{{5, 3, 2}, "DDxxx", STATE_UNDETERMINED, SEVERITY_CRITICAL},
};

static void play(struct kit *k, const struct cause *c, const char *votes)
{
	char letters[SEATS_MAX + 1] = "";

	for (uint32_t i = 0; votes[i]; i++) {
		letters[i] = votes[i] == 'x' ? c->says : votes[i];
		watch_exclude(k->w, i + 1, votes[i] == 'x' ? c->excluded : EXCLUDED_NOT);
		watch_suspect(k->w, i + 1, votes[i] == 'x' ? c->suspect : SUSPECT_WRONG);
	}
	kit_keep(k, letters, k->now_ms + 110000);
	assert_false(k->w->slot[ALERT_UNDETERMINED].open);
	kit_keep(k, letters, k->now_ms + 100000);
}

static void test_every_cause_in_every_fleet(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(fleets) * ARRAY_LEN(causes); i++) {
		size_t f = i / ARRAY_LEN(causes);
		const char *all_up = &"UUUUU"[5 - fleets[f].rule.seats];
		struct kit k;
		kit_start(&k, fleets[f].rule.seats, fleets[f].rule.down, fleets[f].rule.up);
		kit_all(&k, 0, all_up);
		play(&k, &causes[i % ARRAY_LEN(causes)], fleets[f].votes);
		assert_int_equal(k.w->slot[ALERT_UNDETERMINED].severity, fleets[f].severity);
		assert_int_equal(k.w->state, fleets[f].state);
		assert_false(k.w->slot[ALERT_REGIONAL].open || k.w->explained || k.w->down);
		for (uint32_t key = 1; key <= 5; key++)
			watch_exclude(k.w, key, EXCLUDED_NOT);
		kit_keep(&k, all_up, k.now_ms + 20000);
		assert_false(k.w->slot[ALERT_UNDETERMINED].open);
		kit_clear(&k);
	}
}

static void test_no_eligible_probe(void **state)
{
	struct watch_rule rule = kit_rule(1, 1, 1);
	struct kit k;

	(void)state;
	kit_init(&k, &rule, 0);
	assert_string_equal(kit_run(&k, k.now_ms + 119999), "");
	assert_string_equal(
		kit_run(&k, k.now_ms + 1), "pending>undetermined; open undetermined unknown");
	kit_clear(&k);
}

static enum severity severity_after(struct kit *k, const char *votes, int64_t for_ms)
{
	kit_keep(k, votes, k->now_ms + for_ms);
	return k->w->slot[ALERT_UNDETERMINED].severity;
}

static void test_the_last_seat_decides_the_severity(void **state)
{
	struct kit k;

	(void)state;
	kit_start(&k, 2, 2, 1);
	assert_int_equal(severity_after(&k, "U-", 200000), SEVERITY_UNKNOWN);
	assert_int_equal(severity_after(&k, "D-", 120000), SEVERITY_UNKNOWN);
	assert_int_equal(severity_after(&k, "D-", 10000), SEVERITY_CRITICAL);
	assert_int_equal(severity_after(&k, "--", 600000), SEVERITY_CRITICAL);
	assert_int_equal(severity_after(&k, "U-", 10000), SEVERITY_UNKNOWN);
	assert_int_equal(severity_after(&k, "D-", 130000), SEVERITY_CRITICAL);
	watch_exclude(k.w, 1, EXCLUDED_SELF_TEST);
	assert_int_equal(severity_after(&k, "D-", 10000), SEVERITY_UNKNOWN);
	kit_clear(&k);
}

static void test_stand_in(void **state)
{
	static const struct {
		struct stand_in s;
		int64_t opened_wall_ms, now_wall_ms;
		bool covers;
	} table[] = {
		{{0, 0}, 1000, 1000, false},
		{{1000, 0}, 500, 9000000, true},
		{{1000, 0}, 301000, 301000, true},
		{{1000, 0}, 301001, 301001, false},
		{{1000, 5000}, 2000, 304999, true},
		{{1000, 5000}, 2000, 305000, false},
		{{1000, 5000}, 5001, 5001, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		assert_int_equal(
			stand_in_covers(&table[i].s, table[i].opened_wall_ms, table[i].now_wall_ms),
			table[i].covers);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_cause_in_every_fleet),
		cmocka_unit_test(test_no_eligible_probe),
		cmocka_unit_test(test_the_last_seat_decides_the_severity),
		cmocka_unit_test(test_stand_in),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
