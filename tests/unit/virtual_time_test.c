// SPDX-License-Identifier: MIT
/* The clock of the tests: when it moves, and when it must not. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/virtual_time.h"

static struct loop *loop;
static _Atomic int64_t happened_at_ms; /* 0: not yet */

static int set_up(void **state UNUSED)
{
	loop = loop_new();
	happened_at_ms = 0;
	return 0;
}

static int tear_down(void **state UNUSED)
{
	loop_free(loop);
	return 0;
}

static void happen(void *arg UNUSED)
{
	happened_at_ms = clock_now_ms();
}

static void a_timer_runs_at_its_own_instant(void **state UNUSED)
{
	int64_t began_ms = clock_now_ms(), began_wall_ms = clock_wall_ms();
	struct timer t;

	timer_init(&t, loop, happen, NULL);
	timer_set(&t, 3600000);
	test_advance(loop, 3599999);
	assert_int_equal(happened_at_ms, 0);
	test_advance(loop, 1001);
	assert_int_equal(happened_at_ms - began_ms, 3600000);
	assert_int_equal(clock_now_ms() - began_ms, 3601000);
	assert_int_equal(clock_to_wall_ms(began_ms), began_wall_ms);
}

static void *work(void *arg)
{
	while (clock_spent_us() < 20000)
		;
	happen(NULL);
	return arg;
}

static void a_busy_thread_holds_the_clock(void **state UNUSED)
{
	int64_t began_ms = clock_now_ms();
	pthread_t thread;

	assert_int_equal(pthread_create(&thread, NULL, work, NULL), 0);
	test_advance(loop, 1000);
	pthread_join(thread, NULL);
	assert_int_equal(happened_at_ms, began_ms);
}

static void *sleep_in_real_time(void *arg)
{
	usleep(20000);
	happen(NULL);
	return arg;
}

static void waiting_does_not_move_the_clock(void **state UNUSED)
{
	int64_t began_ms = clock_now_ms();
	pthread_t thread;

	assert_int_equal(pthread_create(&thread, NULL, sleep_in_real_time, NULL), 0);
	test_wait(loop, happened_at_ms != 0);
	pthread_join(thread, NULL);
	assert_int_equal(clock_now_ms(), began_ms);
}

static void *sleep_for_a_minute(void *arg)
{
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	static pthread_cond_t cond = PTHREAD_COND_INITIALIZER;
	struct timespec until = virtual_timespec(clock_now_us() + 60 * VIRTUAL_SECOND_US);

	pthread_mutex_lock(&mutex);
	while (pthread_cond_timedwait(&cond, &mutex, &until) != ETIMEDOUT)
		;
	pthread_mutex_unlock(&mutex);
	happen(NULL);
	return arg;
}

static void a_threads_deadline_is_a_timer(void **state UNUSED)
{
	pthread_t thread;

	assert_int_equal(pthread_create(&thread, NULL, sleep_for_a_minute, NULL), 0);
	assert_int_equal(test_advance_until(loop, happened_at_ms != 0), 60000);
	pthread_join(thread, NULL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_timer_runs_at_its_own_instant),
		TEST(a_busy_thread_holds_the_clock),
		TEST(waiting_does_not_move_the_clock),
		TEST(a_threads_deadline_is_a_timer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
