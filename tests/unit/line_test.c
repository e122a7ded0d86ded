// SPDX-License-Identifier: MIT
/*
 * What LINE gets, and what its answers mean. The receiver is not LINE: it answers as its documents say (developers.line.biz,
 * "Send push message", "Retry failed API requests" and "Handle HTTP status code 429 errors").
 */
#include "tests/unit/notify_kit.h"

#include "coordinator/notify/channels/line.h"

static char token[] = "TOKEN/+=", to[] = "C0123";

static void use(struct stage *s, struct line_options *options, int n)
{
	*options = (struct line_options){.token = token, .to = to, .api_url = s->url[0]};
	for (int i = 0; i < n; i++)
		s->channel[i].to = (struct schema_form){line_channel.options, options};
	notify_configure(s->notify, s->channel, (size_t)n);
}

static const char *retry_key(const struct stage *s, int i)
{
	const char *key = strstr(s->receiver.request[i].head, "\r\nX-Line-Retry-Key: ");
	assert_non_null(key);
	return key + strlen("\r\nX-Line-Retry-Key: ");
}

/* The second attempt has the key of the first one, by which LINE knows that it has the message. */
static void a_repeated_message_has_its_key(void **state)
{
	struct stage *s = *state;
	struct line_options options;
	use(s, &options, 1);
	SCRIPT(s, ERROR500,
		"HTTP/1.1 409 Conflict\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
	json_t *body =
		json_loads("{\"type\":\"channel.test\",\"data\":{\"tested\":\"a\"}}", 0, NULL);
	post(s, 1, 1, "down", body);
	release(s, 1);
	json_decref(body);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_string_equal(s->receiver.request[0].path, "/hook/TOKEN0/message/push");
	assert_non_null(
		strstr(s->receiver.request[0].head, "\r\nAuthorization: Bearer TOKEN/+=\r\n"));
	assert_string_equal(s->receiver.request[1].body,
		"{\"to\":\"C0123\",\"messages\":[{\"type\":\"text\",\"text\":\"This is a test of "
		"the "
		"channel a\"}]}");
	assert_memory_equal(retry_key(s, 0), retry_key(s, 1), 36);
	assert_int_equal(retry_key(s, 0)[36], '\r');
	assert_counts(s, 0, 1, 1, 0);
}

/* With the same key, LINE would refuse the message to the second group. */
static void each_channel_has_its_key(void **state)
{
	struct stage *s = *state;
	struct line_options options;
	use(s, &options, 2);
	SCRIPT(s, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_memory_not_equal(retry_key(s, 0), retry_key(s, 1), 36);
}

static void each_answer_has_its_meaning(void **state UNUSED)
{
	static const struct {
		long status;
		const char *text;
		enum delivery_outcome outcome;
	} cases[] = {
		{200, "{}", DELIVERY_DONE},
		{409, "{\"message\":\"The retry key is already accepted\"}", DELIVERY_DONE},
		{429, "{\"message\":\"The API rate limit has been exceeded. Try again later.\"}",
			DELIVERY_BUSY},
		{429, "{\"message\":\"You have reached your monthly limit.\"}", DELIVERY_DENIED},
		{400, "{}", DELIVERY_DENIED},
		{401, "{}", DELIVERY_DENIED},
		{500, "{}", DELIVERY_FAILED},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct post_answer answer = {
			.code = CURLE_OK, .status = cases[i].status, .text = cases[i].text};
		struct delivery_result result = {0};
		line_judge(&answer, &result);
		if (result.outcome != cases[i].outcome)
			fail_msg("%ld %s: outcome %d", cases[i].status, cases[i].text,
				(int)result.outcome);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_repeated_message_has_its_key, setup, teardown),
		cmocka_unit_test_setup_teardown(each_channel_has_its_key, setup, teardown),
		cmocka_unit_test(each_answer_has_its_meaning),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
