// SPDX-License-Identifier: MIT
/* How often a coordinator without monitors wakes up. This is its own main(), so a new periodic timer in any part counts. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/virtual_time.h"

static void count_wakeups(struct loop *loop);
int coordinator_main(int argc, char **argv);
#define loop_run count_wakeups
#define main     coordinator_main
#include "coordinator/main.c" /* NOLINT(bugprone-suspicious-include) */
#undef main

#define SECONDS 120

static int wakeups, between_ticks;

/* A wake-up is an instant at which the loop has something to do: a timer of ours or of libevent, or a message of a thread. */
static void count_wakeups(struct loop *loop)
{
	test_advance(loop, 5000);
	for (int64_t end_us = clock_now_us() + SECONDS * VIRTUAL_SECOND_US; clock_now_us() < end_us;
		wakeups++) {
		ensure(event_base_loop(loop_base(loop), EVLOOP_ONCE) != -1);
		between_ticks += clock_now_us() % VIRTUAL_SECOND_US != 0;
		test_settle(loop);
	}
}

static void an_idle_coordinator_wakes_little_more_than_once_a_second(void **state UNUSED)
{
	char dir[] = "/tmp/qidleXXXXXX";

	test_spend_us(300000); /* a timer that is not set with tick_set() keeps this offset */
	assert_non_null(mkdtemp(dir));
	char *path = mem_printf("%s/coordinator.yml", dir), *clean = mem_printf("rm -r %s", dir);
	FILE *out = fopen(path, "w");
	assert_non_null(out);
	fprintf(out,
		"state_dir: %s/state\nlog_level: error\ndoor: {listen: '127.0.0.1:0'}\n"
		"link: {report: 'ipc://%s/report', orders: 'ipc://%s/orders'}\n",
		dir, dir, dir);
	assert_int_equal(fclose(out), 0);
	char *argv[] = {(char[]){"quorate-coordinator"}, (char[]){"-c"}, path, NULL};
	int status = coordinator_main(3, argv);
	assert_int_equal(system(clean), 0);
	free(path);
	free(clean);
	assert_int_equal(status, 0);
	assert_in_range(wakeups, SECONDS, SECONDS * 13 / 10);
	assert_in_range(between_ticks, 0, SECONDS * 3 / 10);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_idle_coordinator_wakes_little_more_than_once_a_second),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
