// SPDX-License-Identifier: MIT
/* `quorate status` names what needs an operator, and nothing else. */
#include "tests/unit/cli_kit.h"

#define STATUS(outbox) STATUS_WITH(outbox, "")
#define STATUS_WITH(outbox, more)                                                                  \
	ANSWER("200",                                                                              \
		"{\"status\":\"ok\",\"version\":\"0.1.0\",\"started_at\":\"2026-11-21T18:30:"      \
		"49Z\",\"monitors\":{\"total\":1,\"up\":1},\"probes\":{\"total\":0},"              \
		"\"alerts\":{\"open\":0},\"outbox\":" outbox more "}")

static char *status_page(const char *answer)
{
	const char *const answers[] = {answer, NULL};
	struct recorded server;
	recorded_start(&server, answers);
	struct ran r = run("status");
	recorded_stop(&server);
	assert_int_equal(r.status, CLI_OK);
	free(r.err);
	return r.out;
}

static void a_channel_that_cannot_deliver_is_named(void **state UNUSED)
{
	char *page = status_page(STATUS("{\"pending\":12,\"dead\":0,\"channels\":["
					"{\"name\":\"ops\",\"type\":\"webhook\",\"pending\":0,"
					"\"problem\":null,\"since\":null,"
					"\"stopped\":false},"
					"{\"name\":\"chat\",\"type\":\"webhook\",\"pending\":12,"
					"\"problem\":\"HTTP status 500\","
					"\"since\":\"2026-11-21T18:30:49Z\",\"stopped\":false},"
					"{\"name\":\"gone\",\"type\":\"webhook\",\"pending\":0,"
					"\"problem\":\"HTTP status 410\","
					"\"since\":\"2026-11-21T18:30:49Z\",\"stopped\":true}]}"));
	assert_contains(page, "12 waiting to be delivered");
	assert_contains(page, "chat: HTTP status 500; began ");
	assert_contains(page, "ago, 12 waiting\n");
	assert_contains(page, "gone: HTTP status 410; began ");
	assert_contains(page, "0 waiting; stopped until a reload\n");
	assert_lacks(page, "ops:");
	free(page);
}

static void one_that_delivers_is_not(void **state UNUSED)
{
	char *page = status_page(STATUS("{\"pending\":0,\"dead\":0,\"channels\":[{\"name\":\"ops\","
					"\"problem\":null}]}"));
	assert_lacks(page, "ops");
	assert_lacks(page, "messages");
	free(page);
}

/* A count of 0 is no news, and each sentence can be read by itself. */
static void a_narrow_margin_is_told(void **state UNUSED)
{
	static const struct {
		const char *answer, *said;
	} table[] = {
		{STATUS_WITH("{}", ",\"margin\":{\"blind\":0,\"none\":0}"), NULL},
		{STATUS_WITH("{}", ",\"margin\":{\"blind\":0,\"none\":1}"),
			"1 monitor would lose the quorum if one more probe failed\n"},
		{STATUS_WITH("{}", ",\"margin\":{\"blind\":2,\"none\":0}"),
			"2 monitors cannot be judged: too few probes vote\n"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *page = status_page(table[i].answer);
		if (table[i].said)
			assert_contains(page, table[i].said);
		else
			assert_lacks(page, "margin");
		free(page);
	}
}

static void the_room_of_the_history_is_told(void **state UNUSED)
{
	char *page = status_page(STATUS_WITH("{}",
		",\"store\":{\"results\":{\"used_bytes\":1288490189,\"limit_bytes\":4294967296,"
		"\"limit_days\":7,\"oldest_at\":\"2026-11-21T18:30:49Z\"}}"));
	assert_contains(page, "1.2 of 4.0 GiB; the oldest result arrived ");
	assert_contains(page, " ago, the limit is 7 days\n");
	free(page);
	page = status_page(STATUS_WITH("{}", ",\"store\":{\"results\":{\"oldest_at\":null}}"));
	assert_lacks(page, "GiB");
	free(page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_channel_that_cannot_deliver_is_named),
		cmocka_unit_test(one_that_delivers_is_not),
		cmocka_unit_test(a_narrow_margin_is_told),
		cmocka_unit_test(the_room_of_the_history_is_told),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
