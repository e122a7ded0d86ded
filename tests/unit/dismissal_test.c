// SPDX-License-Identifier: MIT
/* What a pause does to the alert of a failed job, and to its manual close; and what time does to it. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/jobs/internal.h"
#include "quorate/duration.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

static struct coordinator_kit k;
static char dir[32], location[64], first_case[16];
static struct id monitor;

static void start(void)
{
	kit_open(&k, location, NULL);
	alerts_set_registry(k.c.alerts, k.c.registry);
	k.c.jobs = jobs_new(&k.c);
}

static void stop(void)
{
	jobs_free(k.c.jobs);
	kit_close(&k);
}

static const char *open_case(void)
{
	test_advance(k.c.loop, 10 * SECOND_MS);
	return alerts_case(k.c.alerts, ALERT_DOWN, &monitor);
}

static void run_job(enum job_event event)
{
	const struct job_report report = {.token = k.c.jobs->all->record.token, .event = event};

	test_advance(k.c.loop, SECOND_MS);
	assert_int_equal(jobs_report(k.c.jobs, &report, NULL, NULL), JOB_TAKEN);
}

static enum alert_outcome act(enum alert_verb verb)
{
	char why[ALERT_WHY_SIZE];

	return alerts_apply_action(k.c.alerts, first_case,
		&(struct alert_act){.verb = verb, .by = "ana"}, NULL, why, NULL, NULL);
}

static void pause_job(void)
{
	const struct pause pause = {.until_wall_ms = UNSET, .by = (char[]){"ana"}};

	ensure(registry_pause(k.c.registry, registry_monitor(k.c.registry, &monitor), &pause, false,
		       kit_done, &k) == 0);
	loop_run(k.c.loop);
	assert_null(open_case());
}

static void close_and_pause(void)
{
	assert_int_equal(act(VERB_CLOSE), ALERT_ACTED);
	pause_job();
}

static void resume_job(void)
{
	registry_resume(
		k.c.registry, registry_monitor(k.c.registry, &monitor), "ana", NULL, kit_done, &k);
	loop_run(k.c.loop);
}

static int setup(void **state UNUSED)
{
	json_t *list = json_pack("[{s:s, s:s, s:{s:s}}]", "name", "backup", "heartbeat", "5m",
		"expect", "grace", "30s");
	struct problems p = {0};
	struct plan *plan;

	strcpy(dir, "/tmp/qdXXXXXX");
	ensure(mkdtemp(dir));
	snprintf(location, sizeof(location), "sqlite:%s/store", dir);
	start();
	ensure(registry_plan(k.c.registry, list, NULL, "", &plan, &p) == 0);
	ensure(registry_commit(k.c.registry, plan, kit_done, &k) == 0);
	json_decref(list);
	loop_run(k.c.loop);
	monitor = k.c.jobs->all->id;
	run_job(JOB_ENDED_BADLY);
	const char *case_id = open_case();
	ensure(case_id);
	snprintf(first_case, sizeof(first_case), "%s", case_id);
	return 0;
}

static int teardown(void **state UNUSED)
{
	char *command = mem_printf("rm -r %s", dir);

	stop();
	ensure(system(command) == 0);
	free(command);
	return 0;
}

static void test_silent_until_a_run_fails(void **state UNUSED)
{
	close_and_pause();
	assert_int_equal(act(VERB_REOPEN), ALERT_UNKNOWN);
	resume_job();
	assert_null(open_case());
	run_job(JOB_ENDED_BADLY);
	assert_non_null(open_case());
}

static void test_restart_and_missed_run(void **state UNUSED)
{
	close_and_pause();
	stop();
	start();
	resume_job();
	test_advance(k.c.loop, 4 * MINUTE_MS);
	assert_null(open_case());
	test_advance(k.c.loop, MINUTE_MS);
	assert_non_null(open_case());
}

static void test_unclosed_failure_returns(void **state UNUSED)
{
	pause_job();
	resume_job();
	assert_non_null(open_case());
}

static void test_failure_during_pause(void **state UNUSED)
{
	close_and_pause();
	run_job(JOB_ENDED_BADLY);
	resume_job();
	assert_non_null(open_case());
}

static void test_success_during_pause(void **state UNUSED)
{
	close_and_pause();
	run_job(JOB_SUCCEEDED);
	resume_job();
	assert_null(open_case());
	assert_null(alerts_dismissed_case(k.c.alerts, ALERT_DOWN, &monitor));
}

static void test_removal_during_pause(void **state UNUSED)
{
	close_and_pause();
	ensure(registry_remove_monitor(k.c.registry, &monitor, kit_done, &k) == 0);
	loop_run(k.c.loop);
	assert_null(alerts_dismissed_case(k.c.alerts, ALERT_DOWN, &monitor));
}

static void test_same_failure_informs_after_a_day(void **state UNUSED)
{
	assert_int_equal(act(VERB_ACKNOWLEDGE), ALERT_ACTED);
	for (int hours = 5; hours <= 25; hours += 5) {
		virtual.wall_ahead_us += 5 * HOUR_MS * 1000;
		assert_int_equal(jobs_report(k.c.jobs,
					 &(struct job_report){.token = k.c.jobs->all->record.token,
						 .event = JOB_ENDED_BADLY},
					 NULL, NULL),
			JOB_TAKEN);
		assert_int_equal(
			alerts_get(k.c.alerts, open_case())->changed_wall_ms != UNSET, hours > 24);
	}
}

static void test_clock_step_adds_no_duration(void **state UNUSED)
{
	virtual.wall_ahead_us += 50 * MINUTE_MS * 1000;
	assert_int_equal(act(VERB_CLOSE), ALERT_ACTED);
	const struct alert *alert = alerts_get(k.c.alerts, first_case);
	assert_in_range(
		alert->closed.wall_ms - alert->started_wall_ms, 9 * SECOND_MS, 12 * SECOND_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_silent_until_a_run_fails, setup, teardown),
		cmocka_unit_test_setup_teardown(test_restart_and_missed_run, setup, teardown),
		cmocka_unit_test_setup_teardown(test_unclosed_failure_returns, setup, teardown),
		cmocka_unit_test_setup_teardown(test_failure_during_pause, setup, teardown),
		cmocka_unit_test_setup_teardown(test_success_during_pause, setup, teardown),
		cmocka_unit_test_setup_teardown(test_removal_during_pause, setup, teardown),
		cmocka_unit_test_setup_teardown(
			test_same_failure_informs_after_a_day, setup, teardown),
		cmocka_unit_test_setup_teardown(test_clock_step_adds_no_duration, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
