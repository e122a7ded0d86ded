// SPDX-License-Identifier: MIT
/*
 * Reading both clocks while the program loses its processor. A test cannot make the kernel do that at
 * a chosen instruction, so this file replaces libc's clock_gettime() with scripted clocks.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/clock.h"

#include <time.h>

#define START_US INT64_C(5000000000)
#define AHEAD_MS INT64_C(1795328807333) /* the wall clock is so far ahead of the monotonic one */
#define STALL_US 50000
#define ALWAYS   UINT32_MAX

static struct scripted_clocks {
	int64_t now_us;
	uint32_t stalls; /* bit N is set: the program is interrupted after reading N */
	int64_t stall_us;
	int readings;
} clocks;

int clock_gettime(clockid_t id, struct timespec *out)
{
	int64_t us = clocks.now_us + (id == CLOCK_REALTIME ? 1000 * AHEAD_MS : 0);

	*out = (struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
	if (clocks.stalls >> clocks.readings++ % 32 & 1)
		clocks.now_us += clocks.stall_us;
	return 0;
}

static void interrupt(uint32_t stalls, int64_t stall_us)
{
	clocks = (struct scripted_clocks){
		.now_us = START_US, .stalls = stalls, .stall_us = stall_us};
}

/* By how much the wall clock of a pair is later than its monotonic clock. */
static int64_t read_error_us(void)
{
	struct clock_pair pair = clock_read_both();

	return pair.wall_us - 1000 * AHEAD_MS - pair.now_us;
}

/* All patterns of interruptions during the first three tries. */
static void interruptions_do_not_change_a_conversion(void **state)
{
	(void)state;
	for (uint32_t stalls = 0; stalls < 1U << 9; stalls++) {
		interrupt(stalls, STALL_US);
		assert_int_equal(read_error_us(), 0);
		interrupt(stalls, STALL_US);
		assert_int_equal(clock_to_wall_ms(1234), AHEAD_MS + 1234);
		interrupt(stalls, STALL_US);
		assert_int_equal(clock_from_wall_ms(AHEAD_MS - 1234), -1234);
	}
}

/* A later wall clock would make packets seem older, and their round trips shorter. */
static void a_short_interruption_leaves_the_wall_clock_earlier(void **state)
{
	(void)state;
	interrupt(1, 100);
	assert_int_equal(read_error_us(), -100);
	assert_int_equal(clocks.readings, 3);
	interrupt(1, 101);
	assert_int_equal(read_error_us(), 0);
}

static void slow_clocks_are_not_read_for_ever(void **state)
{
	(void)state;
	interrupt(ALWAYS, STALL_US);
	assert_int_equal(read_error_us(), -STALL_US);
	assert_int_equal(clocks.readings, 12);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(interruptions_do_not_change_a_conversion),
		cmocka_unit_test(a_short_interruption_leaves_the_wall_clock_earlier),
		cmocka_unit_test(slow_clocks_are_not_read_for_ever),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
