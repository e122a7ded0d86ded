// SPDX-License-Identifier: MIT
/* Work can outlast the API's timeout: the test of a channel, where an SMS is polled or a call rings,
 * and a task on a busy coordinator. */
#define CLIENT_ON_VIRTUAL_TIME
#include "tests/unit/api_kit.h"

#include "proto/base/task.h"

static void a_slow_test_gets_its_response(void **state UNUSED)
{
	static const struct {
		const char *path, *body;
	} table[] = {{"channels/ops/test", ""}, {"receivers/default/test", "{\"name\":\"new\"}"}};

	channel_trial.waits = true;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *request = mem_printf(
			"POST /api/v1/%s HTTP/1.1\r\nHost: t\r\n%s"
			"Content-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
			table[i].path, key_header[ROLE_ADMIN], strlen(table[i].body),
			table[i].body);

		channel_trial.done = NULL;
		client_next(&c);
		client_say(&c, request);
		free(request);
		assert_true(client_wait(&c, channel_trial.done != NULL));
		test_advance(co.loop, 3 * api_setup_default.request_ms);
		channel_trial.done(channel_trial.arg, &(struct trial_result){0});
		expect_status(200, client_answer(&c));
	}
}

/* Stands for other work, which takes half of the timeout between any two steps. */
static bool delay_step(void *steps_left)
{
	if (!loop_tasks(co.loop)->first) { /* the task of the request has not begun */
		test_spend_us(TASKS_SLICE_US);
		return true;
	}
	test_spend_us(api_setup_default.request_ms * 500);
	return --*(int *)steps_left > 0;
}

static struct task delay;
static int delays_left = 6;

static void a_slow_task_gets_its_response(void **state UNUSED)
{
	add_region_and_probe();
	for (int i = 0; i < 8; i++) {
		char *body = mem_printf(
			"{\"name\":\"m%d\",\"type\":\"tcp\",\"target\":\"h%d.example.org:1\"}", i,
			i);
		expect_status(201, ask("POST", "/api/v1/monitors", body));
		free(body);
	}
	char *request = mem_printf("GET /api/v1/choices/monitor HTTP/1.1\r\nHost: t\r\n%s\r\n",
		key_header[ROLE_ADMIN]);

	client_next(&c);
	test_advance(co.loop, SECOND_MS);
	task_start(&delay, co.loop, delay_step, &delays_left);
	client_say(&c, request);
	free(request);
	(void)test_advance_until(co.loop, delays_left == 0);
	expect_status(200, client_answer(&c));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_slow_test_gets_its_response, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_slow_task_gets_its_response, set_up, tear_down),
	};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
