// SPDX-License-Identifier: MIT
/* Jumps of the loop and of the clocks, at their limits. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/clock_jump.h"
#include "quorate/attr.h"

static void jumps_are_judged(void **state)
{
	(void)state;
	const struct {
		int64_t passed_ms, wall_passed_ms;
		enum clock_jump_kind kind;
		int64_t gap_ms;
	} table[] = {
		{0, 0, CLOCK_JUMP_NONE, 0},
		{500, 500, CLOCK_JUMP_NONE, 0},
		{2500, 2500, CLOCK_JUMP_NONE, 0},
		{2501, 2501, CLOCK_JUMP_STALL, 2501},
		{60000, 60000, CLOCK_JUMP_STALL, 60000},
		{500, 2500, CLOCK_JUMP_NONE, 0},
		{500, 2501, CLOCK_JUMP_CLOCK, 2001},
		{500, -1500, CLOCK_JUMP_NONE, 0},
		{500, -1501, CLOCK_JUMP_CLOCK, -2001},
		{500, 3600500, CLOCK_JUMP_CLOCK, 3600000},
		{9000, 3609000, CLOCK_JUMP_STALL, 9000},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct clock_jump t;
		int64_t gap_ms = -7;
		clock_jump_init(&t, 1000, 50000);
		enum clock_jump_kind kind = clock_jump_detect(
			&t, 1000 + table[i].passed_ms, 50000 + table[i].wall_passed_ms, &gap_ms);
		if (kind != table[i].kind || gap_ms != table[i].gap_ms)
			fail_msg("row %zu: %s", i, clock_jump_names[kind]);
		assert_true(t.jumped_at_ms ==
			    (kind == CLOCK_JUMP_NONE ? INT64_MIN : 1000 + table[i].passed_ms));
	}
}

static void a_jump_is_told_once(void **state)
{
	(void)state;
	struct clock_jump t;
	int64_t gap_ms;
	clock_jump_init(&t, 0, 0);
	assert_int_equal(clock_jump_detect(&t, 500, 10500, &gap_ms), CLOCK_JUMP_CLOCK);
	assert_int_equal(clock_jump_detect(&t, 1000, 11000, &gap_ms), CLOCK_JUMP_NONE);
	assert_int_equal(t.jumped_at_ms, 500);
	assert_int_equal(t.kind, CLOCK_JUMP_CLOCK);
}

static void a_jump_between_checks_costs_no_vote(void **state)
{
	(void)state;
	struct clock_jump t;
	int64_t gap_ms;
	clock_jump_init(&t, 0, 0);
	t.is_idle = true;
	assert_int_equal(clock_jump_detect(&t, 7000, 7000, &gap_ms), CLOCK_JUMP_NONE);
	assert_int_equal(clock_jump_detect(&t, 14001, 14001, &gap_ms), CLOCK_JUMP_STALL);
	assert_int_equal(clock_jump_detect(&t, 15000, 99000, &gap_ms), CLOCK_JUMP_CLOCK);
	assert_true(t.jumped_at_ms == INT64_MIN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(jumps_are_judged),
		cmocka_unit_test(a_jump_between_checks_costs_no_vote),
		cmocka_unit_test(a_jump_is_told_once),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
