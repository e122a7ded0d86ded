// SPDX-License-Identifier: MIT
/* The limits of leases, and who takes which slots. tests/lease plays whole days of faults. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/failover/lease.h"

#include <string.h>

#define BEAT_MS 500

static const struct id a = {{1}}, b = {{2}}, c = {{3}};

/* A table with the runs a, b and c, or the first N of them. OWNER has all slots. */
static struct lease_table table_of(int n, const struct id *owner)
{
	const struct id boot[] = {a, b, c};
	struct lease_table t = {.n_runs = n};

	for (int i = 0; i < n; i++)
		t.run[i] = (struct lease_run){.boot = boot[i], .beat = 100};
	for (int i = 0; i < LEASE_SLOTS && owner; i++)
		t.slot[i] = (struct lease_slot){*owner, 7};
	return t;
}

/* B sees T from FROM_MS to TO_MS; each answer takes LATE_MS. Returns what it wants to do in the end. */
static struct lease_moves observe(struct lease *l, const struct lease_table *t, int64_t from_ms,
	int64_t to_ms, int64_t late_ms)
{
	struct lease_moves moves = {0};

	for (int64_t now_ms = from_ms; now_ms <= to_ms; now_ms += BEAT_MS) {
		assert_true(lease_record_beat(l, t, now_ms - late_ms, now_ms));
		(void)lease_decide(l, t, now_ms, &moves);
	}
	return moves;
}

static struct lease lease_of(const struct id *boot)
{
	struct lease l;

	lease_init(&l, &lease_rules_standard, boot);
	return l;
}

static void test_lease_counts_from_the_sending(void **state)
{
	struct lease l = lease_of(&a);
	const struct lease_table t = table_of(1, &a);

	(void)state;
	assert_false(lease_is_valid(&l, 0));
	assert_true(lease_record_beat(&l, &t, 1000, 3000));
	assert_true(lease_is_valid(&l, 5999));
	assert_false(lease_is_valid(&l, 6000));
	assert_true(lease_record_beat(
		&l, &t, 4000, 7000)); /* an answer makes a lapsed lease valid again */
	assert_true(lease_is_valid(&l, 8999));
}

static void test_replaced(void **state)
{
	struct lease l = lease_of(&c);
	const struct lease_table with = table_of(3, &c), without = table_of(2, &a);

	(void)state;
	assert_true(lease_record_beat(&l, &with, 0, 10));
	assert_false(lease_record_beat(&l, &without, 500, 510));
	assert_false(lease_is_valid(&l, 511));
}

static void test_a_silent_run_is_gone(void **state)
{
	struct lease l = lease_of(&b);
	struct lease_table t = table_of(2, &a);
	struct lease_moves moves = observe(&l, &t, 0, 5000, 10);

	(void)state;
	assert_int_equal(moves.n_gone + moves.n_slots, 0);
	moves = observe(&l, &t, 5500, 5500, 10);
	assert_int_equal(moves.n_gone, 1);
	assert_true(id_equal(&moves.gone[0].boot, &a));
	assert_int_equal(moves.gone[0].beat, 100);
	assert_int_equal(moves.n_slots, LEASE_SLOTS);
	assert_int_equal(moves.slot[5].number, 5);
	assert_int_equal(moves.slot[5].epoch, 7);
	assert_true(id_equal(&moves.to, &b));
}

static void test_a_beat_is_a_sign_of_life(void **state)
{
	struct lease l = lease_of(&b);
	struct lease_table t = table_of(2, &a);

	(void)state;
	(void)observe(&l, &t, 0, 5000, 10);
	t.run[0].beat = 99; /* after a failover of the database it may even be smaller */
	assert_int_equal(observe(&l, &t, 5500, 10500, 10).n_gone, 0);
	assert_int_equal(observe(&l, &t, 11000, 11000, 10).n_gone, 1);
}

static void test_the_slow_judge_nobody(void **state)
{
	struct lease l = lease_of(&b);
	struct lease_table t = table_of(2, &a);

	(void)state;
	assert_int_equal(observe(&l, &t, 0, 60000, 1001).n_gone, 0);
	assert_int_equal(observe(&l, &t, 60500, 60500 + 6 * BEAT_MS, 1000).n_gone, 0);
	assert_int_equal(observe(&l, &t, 60500 + 7 * BEAT_MS, 60500 + 7 * BEAT_MS, 1000).n_gone, 1);
}

static void test_lost_sight(void **state)
{
	struct lease l = lease_of(&b);
	struct lease_table t = table_of(2, &a);

	(void)state;
	(void)observe(&l, &t, 0, 5000, 10);
	lease_forget_observations(&l);
	assert_int_equal(observe(&l, &t, 5500, 10500, 10).n_gone, 0);
	assert_int_equal(observe(&l, &t, 11000, 11000, 10).n_gone, 1);
}

/* Both a and b live, if the table has them. */
static void test_only_one_works(void **state)
{
	static const struct {
		const char *what;
		int n, owned; /* the slots from OWNED on have no owner, the others are b's */
		int wants;    /* so many slots does a want */
	} cases[] = {
		{"one works: nobody has any", 2, 0, 64},
		{"one works: another one", 2, 64, 0},
		{"one works, and takes the rest itself", 2, 63, 0},
		{"one works, though it has only one slot", 2, 1, 0},
		{"alone", 1, 0, 64},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct lease l = lease_of(&a);
		struct lease_table t = table_of(cases[i].n, &b);
		struct lease_moves moves;
		for (int k = cases[i].owned; k < LEASE_SLOTS; k++)
			t.slot[k].owner = (struct id){{0}};
		moves = observe(&l, &t, 0, 0, 10);
		if (moves.n_slots != cases[i].wants)
			fail_msg("%s: %d slots", cases[i].what, moves.n_slots);
	}
}

/* Beats are counted: a program that has stood still for a minute has not hung. Its loop gets a moment for a turn, and also before it counts as
 * one that hangs. */
static void test_a_loop_that_hangs(void **state)
{
	struct lease l = lease_of(&a);
	int64_t now_ms = 100000, turned_at_ms;

	(void)state;
	assert_true(lease_check_main_loop(&l, now_ms, now_ms));
	for (int turns = 0; turns < 2; turns++) {
		turned_at_ms = now_ms += BEAT_MS;
		assert_true(lease_check_main_loop(&l, turned_at_ms, now_ms));
		for (int i = 1; i < lease_rules_standard.hang_beats; i++)
			assert_true(lease_check_main_loop(&l, turned_at_ms, now_ms += BEAT_MS));
		assert_false(lease_check_main_loop(&l, turned_at_ms, now_ms += BEAT_MS));
		assert_false(lease_is_loop_hung(&l));
		assert_true(lease_check_main_loop(&l, turned_at_ms, now_ms += 300));
		assert_true(lease_is_loop_hung(&l));
	}
	turned_at_ms = now_ms += BEAT_MS;
	assert_true(lease_check_main_loop(&l, turned_at_ms, now_ms));
	assert_false(lease_check_main_loop(&l, turned_at_ms, now_ms += 60000));
	assert_false(lease_is_loop_hung(&l));
	assert_true(lease_check_main_loop(&l, now_ms + 250, now_ms + 300));
	assert_true(lease_may_increment(&l));
}

/* The others see no beat of a run whose loop hangs, and its lease ends before they take its slots. */
static void test_a_loop_that_hangs_shows_no_life(void **state)
{
	struct lease l = lease_of(&a);
	const struct lease_table t = table_of(2, &a);

	(void)state;
	for (int64_t now_ms = 10000; now_ms <= 16000; now_ms += BEAT_MS) {
		if (!lease_check_main_loop(&l, 9900, now_ms))
			continue;
		assert_int_equal(lease_may_increment(&l), now_ms <= 10900);
		assert_true(lease_record_beat(&l, &t, now_ms, now_ms));
		assert_int_equal(lease_is_valid(&l, now_ms), now_ms < 15500);
	}
}

/* All slots of a go to the first one that is heard and fits. */
static void test_handing_over(void **state)
{
	static const struct {
		const char *what;
		int n;
		bool b_unfit, c_unfit, b_silent;
		const struct id *heir;
	} cases[] = {
		{"nobody is there", 1, false, false, false, NULL},
		{"one stands by", 2, false, false, false, &b},
		{"it cannot take over", 2, true, false, false, NULL},
		{"it is silent", 2, false, false, true, NULL},
		{"another one is heard", 3, false, false, true, &c},
		{"another one fits", 3, true, false, false, &c},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct lease l = lease_of(&a);
		struct lease_table t = table_of(cases[i].n, &a);
		struct lease_moves moves;
		t.run[1].unfit = cases[i].b_unfit;
		t.run[2].unfit = cases[i].c_unfit;
		for (int64_t now_ms = 0; now_ms <= 3000; now_ms += BEAT_MS) {
			t.run[1].beat += !cases[i].b_silent;
			t.run[2].beat++;
			assert_true(lease_record_beat(&l, &t, now_ms, now_ms));
		}
		if (lease_hand_over(&l, &t, 3000, &moves) != !!cases[i].heir)
			fail_msg("%s: %d slots move", cases[i].what, moves.n_slots);
		if (!cases[i].heir)
			continue;
		assert_true(id_equal(&moves.to, cases[i].heir));
		assert_int_equal(moves.n_slots, LEASE_SLOTS);
		assert_int_equal(moves.slot[0].number, 0);
		assert_int_equal(moves.n_gone, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_lease_counts_from_the_sending),
		cmocka_unit_test(test_replaced),
		cmocka_unit_test(test_a_silent_run_is_gone),
		cmocka_unit_test(test_a_beat_is_a_sign_of_life),
		cmocka_unit_test(test_the_slow_judge_nobody),
		cmocka_unit_test(test_lost_sight),
		cmocka_unit_test(test_only_one_works),
		cmocka_unit_test(test_a_loop_that_hangs),
		cmocka_unit_test(test_a_loop_that_hangs_shows_no_life),
		cmocka_unit_test(test_handing_over),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
