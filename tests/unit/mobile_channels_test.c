// SPDX-License-Identifier: MIT
/* Telegram, ntfy, Google Chat and SMS: their keys, their limits, and what their responses mean. The receiver is a mock. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/sms_text.h"
#include "coordinator/notify/channels/telegram.h"

#define MESSAGE(type, data) "{\"type\":\"" type "\",\"data\":{" data "}}"
#define CRITICAL            "\"severity\":\"critical\",\"state\":\"open\""
#define OPENED                                                                                     \
	MESSAGE("alert.opened", CRITICAL ",\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}")
#define TEST MESSAGE("channel.test", "\"tested\":\"c\"")
#define SMS  "\"sms\":[\"+819000000001\",\"+819000000002\",\"+819000000003\"]," TWILIO_KEYS
#define REFUSED400                                                                                 \
	"HTTP/1.1 400 Bad\r\nContent-Length: 14\r\nConnection: close\r\n\r\n{\"code\":21211}"
#define DENIED401 "HTTP/1.1 401 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"

static void bad_keys_are_explained_without_secrets(void **state UNUSED)
{
	static const struct {
		const char *keys, *path, *words;
	} table[] = {
		{"\"telegram\":\"bot1:HIDDEN\",\"to\":\"1\"", "c.telegram", "BotFather"},
		{"\"telegram\":\"1:HIDDEN/x\",\"to\":\"1\"", "c.telegram", "BotFather"},
		{"\"telegram\":\"1:HIDDEN\",\"to\":\"team\"", "c.to", "-1001234567890"},
		{"\"telegram\":\"1:HIDDEN\",\"to\":\"1\",\"topic\":0", "c.topic", "1"},
		{"\"ntfy\":\"HIDDEN\"", "c.ntfy", "URL of a topic"},
		{"\"ntfy\":\"https://HIDDEN\"", "c.ntfy", "URL of a topic"},
		{"\"ntfy\":\"https://n.example/HIDDEN/\"", "c.ntfy", "URL of a topic"},
		{"\"ntfy\":\"https://n.example/a?b=/HIDDEN\"", "c.ntfy", "URL of a topic"},
		{"\"google_chat\":\"HIDDEN\"", "c.google_chat", "URL"},
		{"\"sms\":[\"09012345678\"]," TWILIO_KEYS, "c.sms", "+819012345678"},
		{SMS ",\"digest\":\"0s\"", "c.digest", "30s to 10m"},
		{SMS ",\"most_a_day\":0", "c.most_a_day", "1"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct channel_conf conf;
		struct problems p = {0};
		assert_int_equal(channel_decode(table[i].keys, &conf, &p), -1);
		assert_string_equal(p.item[0].path, table[i].path);
		if (!strstr(p.item[0].message, table[i].words) ||
			strstr(p.item[0].message, "HIDDEN"))
			fail_msg("%s: %s", table[i].keys, p.item[0].message);
		schema_clear(&channel_conf_schema, &conf);
	}
}

static void each_message_has_its_loudness(void **state UNUSED)
{
	static const struct {
		const char *body;
		bool is_loud;
	} table[] = {
		{OPENED, true},
		{MESSAGE("alert.reminder", CRITICAL), true},
		{MESSAGE("alert.opened", "\"severity\":\"warning\""), true},
		{MESSAGE("alert.acknowledged", CRITICAL), false},
		{MESSAGE("alert.closed", CRITICAL), false},
		{TEST, true},
		{MESSAGE("coordinator.degraded", ""), true},
		{MESSAGE("alerts.digest", "\"groups\":{\"closed\":{\"alerts\":1}},\"alerts\":[{"
					  "\"event\":\"closed\"," CRITICAL "}]"),
			false},
		{MESSAGE("alerts.digest", "\"groups\":{\"closed\":{\"alerts\":1}},\"alerts\":[{"
					  "\"event\":\"changed\"," CRITICAL "}]"),
			false},
		{"{\"wakes\":true,\"type\":\"alerts.digest\",\"data\":{\"groups\":{\"closed\":{"
		 "\"alerts\":1}},\"alerts\":[{\"event\":\"changed\"," CRITICAL "}]}}",
			true},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification *b =
			notification_new(table[i].body, &(struct notification_style){0});
		if (notification_is_loud(b) != table[i].is_loud)
			fail_msg("%s", table[i].body);
		notification_free(b);
	}
}

static void telegram_responses_have_their_meaning(void **state UNUSED)
{
	static const struct {
		long status;
		const char *text;
		enum delivery_outcome outcome;
		int64_t pause_ms;
		const char *error;
	} table[] = {
		{200, "{\"ok\":true}", DELIVERY_DONE, 0, ""},
		{429, "{\"parameters\":{\"retry_after\":35}}", DELIVERY_BUSY, 35000, "429"},
		{400, "{\"parameters\":{\"migrate_to_chat_id\":-1009876543210}}", DELIVERY_DENIED,
			0, "to: \"-1009876543210\""},
		{400, "{\"description\":\"Bad Request: chat not found\"}", DELIVERY_DENIED, 0,
			"'to'"},
		{400, "{\"description\":\"Bad Request: message thread not found\"}",
			DELIVERY_DENIED, 0, "'topic'"},
		{400, "{\"description\":\"Bad Request: message is too long\"}", DELIVERY_DEAD, 0,
			"400"},
		{403, "{\"description\":\"Forbidden\"}", DELIVERY_DENIED, 0, "removed"},
		{401, "{}", DELIVERY_DENIED, 0, "token"},
		{502, "<html>", DELIVERY_FAILED, 0, "502"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct post_response answer = {
			.code = CURLE_OK, .status = table[i].status, .text = table[i].text};
		struct delivery_result r = {0};
		telegram_classify(&answer, &r);
		if (r.outcome != table[i].outcome || r.pause_ms != table[i].pause_ms ||
			!strstr(r.error, table[i].error))
			fail_msg("%s: outcome %d, %s", table[i].text, (int)r.outcome, r.error);
	}
}

static void what_wakes_is_no_reply_in_google_chat(void **state)
{
#define OF_CASE "\"case\":\"K7F-2QX\","
	static const struct {
		const char *body;
		bool in_thread;
	} table[] = {
		{OPENED, true},
		{MESSAGE("alert.reminder", OF_CASE "\"severity\":\"warning\""), false},
		{MESSAGE("alert.escalated", OF_CASE CRITICAL), false},
		{MESSAGE("alert.changed",
			 OF_CASE CRITICAL ",\"opening\":{\"severity\":\"warning\"}"),
			false},
		{MESSAGE("alert.changed", OF_CASE "\"severity\":\"warning\""), true},
		{MESSAGE("alert.acknowledged", OF_CASE CRITICAL), true},
		{MESSAGE("alert.closed", OF_CASE CRITICAL), true},
	};
	struct stage *s = *state;
	struct lone_channel c;
	lone_open(&c, s, "google_chat", "\"language\":\"en\"");
	SCRIPT(s, OK200);
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		assert_int_equal(lone_send(&c, "a", table[i].body), DELIVERY_DONE);
		if ((strstr(s->receiver.request[i].body, "threadKey") != NULL) !=
			table[i].in_thread)
			fail_msg("%s: %s", table[i].body, s->receiver.request[i].body);
	}
	lone_close(&c);
}

/* ---- SMS */

static void an_sms_has_two_segments_and_the_case(void **state UNUSED)
{
	static const struct {
		const char *piece;
		size_t chars; /* of the whole SMS, in UTF-16 */
		const char *end;
	} table[] = {
		{"x", 305, "...\nK7F-2QX"},
		{"é", 305, "...\nK7F-2QX"},
		{"{", 147 + 11, "...\nK7F-2QX"},
		{"あ", 133, "…\nK7F-2QX"},
		{"`", 133, "…\nK7F-2QX"},
		{"😀", 62 * 2 + 9, "…\nK7F-2QX"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char headline[2000] = "", id[] = "K7F-2QX";
		for (size_t k = 0, n = strlen(table[i].piece); k < 400; k++)
			memcpy(headline + k * n, table[i].piece, n);
		char *text = sms_text(
			&(struct notification){.headline = headline, .case_id = id}, false);
		assert_int_equal(chat_width(&chat_plain, text), table[i].chars);
		assert_string_equal(text + strlen(text) - strlen(table[i].end), table[i].end);
		free(text);
	}
}

/* The last digit of the number of each request. */
static void assert_numbers(const struct stage *s, const char *expected)
{
	char digits[REQUESTS_MAX + 1] = "";
	for (int i = 0; i < s->receiver.n; i++)
		digits[i] = strchr(s->receiver.request[i].body, '&')[-1];
	assert_string_equal(digits, expected);
}

static void a_refused_number_holds_back_no_other(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	lone_open(&c, s, "api_url", SMS);
	SCRIPT(s, REFUSED400, OK200, OK200, OK200, REFUSED400, OK200, REFUSED400);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_DONE);
	assert_int_equal(lone_send(&c, "b", TEST), DELIVERY_DEAD);
	assert_string_equal(c.result.error,
		"HTTP status 400: Twilio rejected the SMS to …0002 with its error 21211");
	assert_int_equal(lone_send(&c, "c", OPENED), DELIVERY_DEAD);
	assert_numbers(s, "123123123");
	lone_close(&c);
}

static void a_retry_skips_the_numbers_that_have_the_message(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	lone_open(&c, s, "api_url", SMS ",\"most_a_day\":1");
	SCRIPT(s, OK200, BUSY429, ERROR500, OK200);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_BUSY);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_FAILED);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_DONE);
	assert_numbers(s, "12232");
	lone_close(&c);
}

static void the_last_sms_of_a_day_says_so(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	lone_open(&c, s, "api_url", SMS ",\"most_a_day\":2");
	SCRIPT(s, DENIED401, DENIED401, DENIED401, OK200);
	assert_int_equal(lone_send(&c, "not counted", OPENED), DELIVERY_DENIED);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_DONE);
	assert_null(strstr(s->receiver.request[5].body, "limit"));
	assert_int_equal(lone_send(&c, "b", OPENED), DELIVERY_DONE);
	assert_non_null(strstr(s->receiver.request[6].body, "limit"));
	assert_int_equal(lone_send(&c, "c", OPENED), DELIVERY_BUSY);
	assert_non_null(strstr(c.result.error, "most_a_day"));
	assert_in_range(c.result.pause_ms, 23 * HOUR_MS, DAY_MS);
	assert_numbers(s, "123123123");
	test_spend_us(c.result.pause_ms * 1000);
	assert_int_equal(lone_send(&c, "c", OPENED), DELIVERY_DONE);
	assert_numbers(s, "123123123123");
	lone_close(&c);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(bad_keys_are_explained_without_secrets),
		cmocka_unit_test(each_message_has_its_loudness),
		cmocka_unit_test(telegram_responses_have_their_meaning),
		STAGED(what_wakes_is_no_reply_in_google_chat),
		cmocka_unit_test(an_sms_has_two_segments_and_the_case),
		STAGED(a_refused_number_holds_back_no_other),
		STAGED(a_retry_skips_the_numbers_that_have_the_message),
		STAGED(the_last_sms_of_a_day_says_so),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
