// SPDX-License-Identifier: MIT
/* The test of a channel can outlast the API's timeout: an SMS is polled, and a call rings. */
#define CLIENT_ON_VIRTUAL_TIME
#include "tests/unit/api_kit.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_slow_test_gets_its_response, set_up, tear_down),
	};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
