// SPDX-License-Identifier: MIT
/* The clock of the unit tests stands still while the program waits for a processor, and goes on while
 * the program sleeps. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/clock.h"
#include "tests/unit/own_time.h"

#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define WORK_US 60000

static int64_t kernels_us(void)
{
	struct timespec now;

	assert_int_equal(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now), 0);
	return now.tv_sec * INT64_C(1000000) + now.tv_nsec / 1000;
}

static void *work(void *arg)
{
	int64_t until_us = clock_spent_us() + WORK_US;

	while (clock_spent_us() < until_us)
		;
	return arg;
}

/* Two threads share the processor on which the main one happens to be. */
static void stands_still_while_it_waits(void **state)
{
	cpu_set_t all, one;
	pthread_t other;
	int64_t began_us, kernel_began_us;

	(void)state;
	if (access("/proc/self/schedstat", R_OK) == -1)
		skip();
	assert_int_equal(sched_getaffinity(0, sizeof(all), &all), 0);
	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	assert_int_equal(sched_setaffinity(0, sizeof(one), &one), 0);
	began_us = clock_now_us();
	kernel_began_us = kernels_us();
	assert_int_equal(pthread_create(&other, NULL, work, NULL), 0);
	work(NULL);
	pthread_join(other, NULL);
	int64_t own_us = clock_now_us() - began_us;
	assert_true(kernels_us() - kernel_began_us - own_us >= WORK_US / 3);
	assert_int_equal(sched_setaffinity(0, sizeof(all), &all), 0);
}

static void goes_on_while_it_sleeps(void **state)
{
	int64_t began_us = clock_now_us();

	(void)state;
	while (clock_now_us() - began_us < 20000)
		(void)poll(NULL, 0, 1);
	assert_true(clock_now_us() >= began_us + 20000);
}

static void a_thread_sleeps_until_its_deadline(void **state)
{
	pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	pthread_cond_t never = PTHREAD_COND_INITIALIZER;

	stands_still_while_it_waits(state);
	int64_t kernel_began_us = kernels_us();
	struct timespec until = own_time_spec((clock_now_us() + 10000) * 1000);
	pthread_mutex_lock(&lock);
	assert_int_equal(pthread_cond_timedwait(&never, &lock, &until), ETIMEDOUT);
	pthread_mutex_unlock(&lock);
	assert_true(kernels_us() - kernel_began_us >= 9000);
}

static void never_goes_back(void **state)
{
	int64_t before_us = clock_now_us(), until_us = clock_spent_us() + 20000;

	(void)state;
	while (clock_spent_us() < until_us) {
		int64_t now_us = clock_now_us();
		assert_true(now_us >= before_us);
		before_us = now_us;
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stands_still_while_it_waits),
		cmocka_unit_test(goes_on_while_it_sleeps),
		cmocka_unit_test(a_thread_sleeps_until_its_deadline),
		cmocka_unit_test(never_goes_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
