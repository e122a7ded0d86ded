// SPDX-License-Identifier: MIT
/* What a coordinator may do while the database that it shares does not answer, on virtual time. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/failover/lease.h"
#include "tests/unit/watch_kit.h"

#define GONE_MS 100000 /* the last answer of the database */

/* Steps each second up to TO_S after the last answer, and writes into ASKED after how many seconds the probes have to look for another
 * coordinator. Returns after how many seconds outages are told first; -1: they are not. */
static int be_away(struct away *a, int to_s, char asked[64])
{
	int tells = -1;

	asked[0] = '\0';
	for (int s = 1; s <= to_s; s++) {
		struct db_outage_steps steps =
			db_outage_step(a, &db_outage_rules_standard, GONE_MS, GONE_MS + s * 1000);
		size_t used = strlen(asked);
		if (steps.ask)
			snprintf(asked + used, 64 - used, " %d", s);
		if (steps.tell && tells < 0)
			tells = s;
	}
	return tells;
}

static void test_steps(void **state)
{
	struct away a = {0};
	char asked[64];

	(void)state;
	assert_int_equal(be_away(&a, 200, asked), 40);
	assert_string_equal(asked, " 3 6 12 24 48 96 156");
	assert_int_equal(a.since_ms, GONE_MS);
}

/* An answer ends it, and the next time begins anew. */
static void test_the_database_is_back(void **state)
{
	struct away a = {0};
	char asked[64];

	(void)state;
	assert_int_equal(be_away(&a, 39, asked), -1);
	struct db_outage_steps steps =
		db_outage_step(&a, &db_outage_rules_standard, GONE_MS + 40000, GONE_MS + 40100);
	assert_false(steps.tell || steps.ask);
	assert_int_equal(a.since_ms, 0);
	steps = db_outage_step(&a, &db_outage_rules_standard, GONE_MS + 40000, GONE_MS + 50000);
	assert_true(steps.ask && !steps.tell);
	assert_int_equal(a.since_ms, GONE_MS + 40000);
}

/* Each voter has said what the first text has, and then, after the outages may be told, what the second one has; '-': nothing. */
static void test_who_has_to_answer(void **state)
{
	static const struct {
		int seats, down;
		const char *before, *after;
		bool confirmed;
	} cases[] = {
		{3, 2, "DDD", "---",
			false}, /* these votes may be older than the other coordinator */
		{3, 2, "DDD", "D--", false},
		{3, 2, "DDD", "DD-", true},
		{3, 2, "UUU", "DD-", true},
		{3, 2, "DDD", "DDU", true},
		{3, 2, "DDD", "DUU", false},
		{5, 2, "DDDDD", "DD---",
			false}, /* the other seats may answer to another coordinator */
		{5, 2, "DDDDD", "DDU--", true},
		{4, 2, "DDDD", "DD--", false}, /* a half is not more than a half */
		{4, 2, "DDDD", "DDn-", false}, /* a probe that could not look has not answered */
		{5, 4, "DDDDD", "DDDUU", false},
		{5, 4, "DDDDD", "DDDD-", true},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct kit k;
		kit_start(&k, cases[i].seats, cases[i].down, 1);
		(void)kit_all(&k, 0, cases[i].before);
		k.now_ms += 20000;
		int64_t from_ms = k.now_ms;
		k.now_ms += k.check_ms;
		(void)kit_all(&k, 0, cases[i].after);
		if (db_outage_confirms_down(k.w, from_ms, k.now_ms + 1000) != cases[i].confirmed)
			fail_msg("%d of %d: %s, then %s", cases[i].down, cases[i].seats,
				cases[i].before, cases[i].after);
		kit_clear(&k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_steps),
		cmocka_unit_test(test_the_database_is_back),
		cmocka_unit_test(test_who_has_to_answer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
