// SPDX-License-Identifier: MIT
/* `set` when another change comes between its read and its write. A mock server makes that moment
 * exact; test_change.py has the real coordinator. */
#include "tests/unit/cli_kit.h"

#define TAGGED(tag, body) "HTTP/1.1 200 OK\r\nETag: " tag "\r\nConnection: close\r\n\r\n" body

static void a_conflict_starts_again_from_the_new_document(void **state UNUSED)
{
	static const char *const responses[] = {TAGGED("\"1-a\"", "{\"name\":\"shop\"}"),
		ANSWER("412", "{}"), TAGGED("W/\"1-b\"", "{\"name\":\"shop\",\"memo\":\"theirs\"}"),
		ANSWER("200", "{}"), NULL};
	static struct recorded server;

	recorded_start(&server, responses);
	struct ran r = run("monitor", "set", "shop", "--interval", "5m");
	recorded_stop(&server);
	assert_int_equal(r.status, CLI_OK);
	assert_contains(server.request[1], "If-Match: \"1-a\"\r\n");
	assert_contains(server.request[3], "If-Match: \"1-b\"\r\n");
	assert_contains(
		server.request[3], "{\"name\":\"shop\",\"memo\":\"theirs\",\"interval\":\"5m\"}");
	ran_free(&r);
}

static void endless_conflicts_are_reported(void **state UNUSED)
{
	const char *responses[RECORDED_MAX + 1] = {NULL};
	static struct recorded server;

	for (int i = 0; i < RECORDED_MAX; i++)
		responses[i] = i % 2 ? ANSWER("412", "{\"detail\":\"changed meanwhile\"}")
				     : TAGGED("\"1\"", "{}");
	recorded_start(&server, responses);
	struct ran r = run("monitor", "set", "shop", "--interval", "5m");
	recorded_stop(&server);
	assert_int_equal(r.status, CLI_FAILED);
	assert_string_equal(r.err, "quorate: changed meanwhile\n");
	ran_free(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_conflict_starts_again_from_the_new_document),
		cmocka_unit_test(endless_conflicts_are_reported),
	};

	setenv("QUORATE_API_KEY", "key", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
