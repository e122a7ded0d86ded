// SPDX-License-Identifier: MIT
/*
 * What silent voters count as while an alert is open, at its borders; tests/prop/silence_prop.c has
 * the law of it. The notation is in watch_kit.h.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/watch_kit.h"

#include "quorate/duration.h"

/* Five seats, confirmed down by the first three. */
static void start_down(struct kit *k, int q, int u)
{
	kit_start(k, 5, q, u);
	kit_all(k, 0, "UUUUU");
	k->now_ms += 60000;
	kit_keep(k, "DDDUU", k->now_ms + 20000);
	assert_true(k->w->slot[ALERT_DOWN].open);
}

static bool open_after(struct kit *k, const char *letters, int64_t ms)
{
	kit_keep(k, letters, k->now_ms + ms);
	return k->w->slot[ALERT_DOWN].open;
}

/* Whoever could not look, or whose votes are set aside for now, is silent; one in quarantine, or
 * replaced, has never said anything. */
static void test_who_counts(void **state)
{
	static const struct {
		enum exclusion why;
		bool stays;
	} table[] = {{EXCLUDED_SELF_TEST, true}, {EXCLUDED_CLOCK, true}, {EXCLUDED_OVERLOAD, true},
		{EXCLUDED_QUARANTINE, false}, {EXCLUDED_REPLACED, false},
		{EXCLUDED_INTERNAL, true}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		start_down(&k, 3, 2);
		watch_exclude(k.w, 3, table[i].why);
		assert_int_equal(open_after(&k, "DDDUU", 300000), table[i].stays);
		kit_clear(&k);
	}
	struct kit k;
	start_down(&k, 3, 2);
	assert_true(open_after(&k, "DDnUU", 300000));
	assert_int_equal(k.w->state, STATE_UNDETERMINED);
	assert_false(open_after(&k, "DUnUU", 60000));
	kit_clear(&k);
}

/* A quarantine takes back what was said before it, also when it is over. */
static void test_quarantine_forgets(void **state)
{
	struct kit k;

	(void)state;
	start_down(&k, 3, 2);
	k.w->held = true; /* so that the alert is still open afterwards */
	watch_exclude(k.w, 3, EXCLUDED_QUARANTINE);
	kit_tick(&k, k.now_ms + 1);
	watch_exclude(k.w, 3, EXCLUDED_NOT);
	k.w->held = false;
	k.w->voter[2].scheduled.present = false;
	assert_false(open_after(&k, "DD-UU", 100000));
	kit_clear(&k);
}

/* The probe is gone, and another has its seat: until that one's first result the seat says what it
 * said last. */
static void test_successor(void **state)
{
	static const enum exclusion before[] = {EXCLUDED_NOT, EXCLUDED_CLOCK};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(before); i++) {
		struct kit k;
		start_down(&k, 3, 2);
		watch_exclude(k.w, 3, before[i]);
		kit_keep(&k, "DD-UU", k.now_ms + 300000);
		watch_seat(k.w, 2, 2, 9);
		assert_true(open_after(&k, "DD-UU", 300000));
		kit_says(&k, 9, 0, 'U');
		kit_run(&k, k.now_ms + 1);
		assert_int_equal(
			watch_explain(k.w, k.now_ms, NULL, &(struct tally){0}), DECISION_UP);
		kit_clear(&k);
	}
}

/* Two of five are enough, and stay silent. An hour after their last votes the others may end it, if
 * they are two as well. */
static void test_hour(void **state)
{
	static const struct {
		const char *letters;
		int u;
		bool ends;
	} table[] = {
		{"--UUU", 2, true}, {"--UU-", 2, true}, {"--WU-", 2, true}, {"--U--", 1, false}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		start_down(&k, 2, table[i].u);
		kit_all(&k, 0, "DDUUU");
		int64_t said_ms = k.now_ms;
		kit_keep(&k, table[i].letters, said_ms + HOUR_MS - 10000);
		struct tally tally;
		kit_all(&k, 0, table[i].letters);
		assert_int_equal(
			watch_explain(k.w, said_ms + HOUR_MS, NULL, &tally), DECISION_UNDETERMINED);
		assert_int_equal(watch_explain(k.w, said_ms + HOUR_MS + 1, NULL, &tally),
			table[i].ends ? DECISION_UP : DECISION_UNDETERMINED);
		assert_int_equal(open_after(&k, table[i].letters, 700000), !table[i].ends);
		kit_clear(&k);
	}
}

/* That instant is one to look again at, and no other is added for those who speak. */
static void test_wake(void **state)
{
	struct kit k;

	(void)state;
	start_down(&k, 3, 2);
	int64_t said_ms = k.now_ms;
	kit_run(&k, said_ms + 1000000);
	assert_int_equal(k.next_ms, said_ms + HOUR_MS + 1);
	kit_clear(&k);
}

/* ---- thresholds */

/* A letter per probe: 'c' critical, 'w' warning, 'U' neither; '-': silent. */
static void say_slow(struct kit *k, const char *letters)
{
	for (uint32_t i = 0; letters[i]; i++) {
		struct vote vote = kit_vote(k, letters[i] == 'U' ? VERDICT_UP : VERDICT_WARNING);
		if (letters[i] == '-')
			continue;
		vote.severity[THRESHOLD_SLOW] = letters[i] == 'c'   ? SEVERITY_CRITICAL
						: letters[i] == 'w' ? SEVERITY_WARNING
								    : SEVERITY_NONE;
		watch_vote(k->w, i + 1, 0, &vote, k->now_ms, &k->actions);
		k->actions.n = 0;
	}
}

static void test_thresholds(void **state)
{
	static const struct {
		const char *before, *after;
		enum severity severity; /* NONE: closed */
	} table[] = {
		{"wwwUU", "ww-UU", SEVERITY_WARNING},
		{"wwwUU", "w--UU", SEVERITY_WARNING},
		{"wwwUU", "wU-UU", SEVERITY_NONE},
		{"wwwUU", "wUUUU", SEVERITY_NONE},
		{"cccUU", "cc-UU", SEVERITY_CRITICAL}, /* nor does it become milder */
		{"cccUU", "cw-UU", SEVERITY_WARNING},
		{"cccUU", "ww-UU", SEVERITY_WARNING},
		{"cwwUU", "-ccUU", SEVERITY_WARNING}, /* or worse */
		{"cwwUU", "cccUU", SEVERITY_CRITICAL},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		kit_start(&k, 5, 3, 2);
		say_slow(&k, table[i].before);
		assert_true(k.w->slot[ALERT_SLOW].open);
		for (int n = 0; n < 10; n++) { /* first some fall silent, then the others turn */
			char letters[6] = "-----";
			for (int v = 0; v < 5; v++)
				if (table[i].after[v] != '-')
					letters[v] = (n < 5 ? table[i].before : table[i].after)[v];
			kit_run(&k, k.now_ms + 20000);
			say_slow(&k, letters);
		}
		assert_int_equal(k.w->slot[ALERT_SLOW].open, table[i].severity != SEVERITY_NONE);
		if (table[i].severity != SEVERITY_NONE)
			assert_int_equal(k.w->slot[ALERT_SLOW].severity, table[i].severity);
		kit_clear(&k);
	}
}

/* Two of five are enough for it, too; what they said counts for an hour. */
static void test_threshold_hour(void **state)
{
	static const struct {
		const char *letters;
		bool ends;
	} table[] = {{"--UUU", true}, {"--UU-", true}, {"--U--", false}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		kit_start(&k, 5, 2, 1);
		say_slow(&k, "wwUUU");
		int64_t said_ms = k.now_ms;
		while (k.now_ms < said_ms + HOUR_MS - 20000) {
			kit_run(&k, k.now_ms + 20000);
			say_slow(&k, table[i].letters);
		}
		kit_tick(&k, said_ms + HOUR_MS);
		assert_true(k.w->slot[ALERT_SLOW].open);
		kit_tick(&k, said_ms + HOUR_MS + 1);
		assert_int_equal(k.w->slot[ALERT_SLOW].open, !table[i].ends);
		kit_clear(&k);
	}
}

/* ---- after a restart */

static void test_recall(void **state)
{
	static const struct {
		enum severity failing;
		bool stays;
	} table[] = {{SEVERITY_WARNING, true}, {SEVERITY_NONE, false}};
	struct watch_rule rule = kit_rule(3, 2, 1);

	(void)state;
	rule.failures = (struct failure_rule){200000, 10, 50};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct kit k;
		struct vote last = {.present = true,
			.verdict = VERDICT_UP,
			.ended_at_ms = 1000000,
			.started_at_ms = 1000000};
		kit_init(&k, &rule, 3);
		watch_restore(k.w, ALERT_FAILURES, SEVERITY_WARNING, k.now_ms);
		watch_restore_vote(k.w, 1, &last, table[i].failing);
		watch_restore_vote(k.w, 2, &last, table[i].failing);
		watch_restore_vote(k.w, 99, &last, table[i].failing); /* nobody */
		last.started_at_ms--; /* of another alert, an older one */
		watch_restore_vote(k.w, 1, &last, SEVERITY_NONE);
		last.started_at_ms += 2;
		last.verdict = VERDICT_DOWN; /* a newer one */
		watch_restore_vote(k.w, 1, &last, table[i].failing);
		assert_int_equal(k.w->voter[0].last_counted.verdict, VERDICT_DOWN);
		kit_keep(&k, "--U", k.now_ms + 600000);
		assert_int_equal(k.w->slot[ALERT_FAILURES].open, table[i].stays);
		kit_clear(&k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_who_counts),
		cmocka_unit_test(test_quarantine_forgets),
		cmocka_unit_test(test_successor),
		cmocka_unit_test(test_hour),
		cmocka_unit_test(test_wake),
		cmocka_unit_test(test_thresholds),
		cmocka_unit_test(test_threshold_hour),
		cmocka_unit_test(test_recall),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
