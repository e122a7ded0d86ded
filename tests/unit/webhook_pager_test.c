// SPDX-License-Identifier: MIT
/* The requests of a webhook with the format pager. The twins of tests/whole compare their times with PagerDuty's. */
#include "tests/unit/channel_kit.h"

#include "coordinator/notify/channels/signature.h"
#include "proto/base/text.h"

#define PAGER        "\"format\":\"pager\""
#define STATUS(code) "HTTP/1.1 " #code " X\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
#define MESSAGE(type, state)                                                                                           \
	"{\"type\":\"alert." type                                                                                      \
	"\",\"timestamp\":\"2026-11-21T18:30:53.000Z\",\"data\":{\"id\":\"01a2\",\"kind\":\"down\",\"state\":\"" state \
	"\","                                                                                                          \
	"\"severity\":\"critical\",\"monitor\":{\"name\":\"a\\\"&{{key}}\"},\"started_at\":\"2026-11-21T18:30:49.310Z\"}}"
#define OPENED       MESSAGE("opened", "open")
#define ACKNOWLEDGED MESSAGE("acknowledged", "acknowledged")
#define CLOSED       MESSAGE("closed", "closed")
#define WORSE                                                                                      \
	"{\"type\":\"coordinator.degraded\",\"data\":{\"channel\":\"chat\",\"detail\":\"down\",\"critical_alert\":\"K7F-2QX\"}}"
#define TITLE "a\\\"&{{key}} has been down since 2026-11-21 18:30:49 UTC"

static void assert_action(const struct stage *s, int i, const char *action)
{
	json_t *body = json_loads(s->receiver.request[i].body, 0, NULL);

	assert_in_range(i, 0, s->receiver.n - 1);
	assert_string_equal(value_text(body, "action", ""), action);
	json_decref(body);
}

static void the_default_body_is_plain_json(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;

	SCRIPT(s, OK200);
	lone_open(&c, s, "webhook", PAGER);
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_DONE);
	assert_int_equal(lone_send(&c, "b", ACKNOWLEDGED), DELIVERY_DONE);
	assert_int_equal(lone_send(&c, "c", CLOSED), DELIVERY_DONE);
	assert_string_equal(s->receiver.request[0].type, "application/json");
	assert_string_equal(s->receiver.request[0].body,
		"{\"action\":\"trigger\",\"key\":\"01a2\",\"title\":\"" TITLE "\",\"text\":\"" TITLE
		"\\nSeverity: critical\\n\","
		"\"severity\":\"critical\",\"timestamp\":\"2026-11-21T18:30:53.000Z\",\"monitor\":\"a\\\"&{{key}}\"}");
	assert_action(s, 1, "acknowledge");
	assert_action(s, 2, "resolve");
	lone_close(&c);
}

static void a_tool_without_acknowledge_gets_none(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;

	SCRIPT(s, OK200);
	lone_open(&c, s, "webhook",
		PAGER
		",\"actions\":{\"trigger\":\"open\",\"resolve\":\"close\"},\"method\":\"PUT\","
		"\"headers\":{\"X-Key\":\"{{key}}\"},\"body\":{\"action\":\"{{ action }}\",\"summary\":\"{{title}}\"}");
	s->receiver.method = "PUT";
	assert_int_equal(lone_send(&c, "a", OPENED), DELIVERY_DONE);
	assert_null(c.type->start(c.state,
		&(struct outgoing){.key = "b", .message = kit_message(ACKNOWLEDGED)},
		lone_on_result, &c));
	assert_int_equal(lone_send(&c, "c", CLOSED), DELIVERY_DONE);
	assert_string_equal(
		s->receiver.request[0].body, "{\"action\":\"open\",\"summary\":\"" TITLE "\"}");
	assert_non_null(strstr(s->receiver.request[0].head, "\r\nX-Key: 01a2\r\n"));
	assert_action(s, 1, "close");
	lone_close(&c);
}

/* The channel is closed during the retry, as it is for a page without the database. */
static void a_repeated_page_has_two_stable_ids(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	struct signing_keys keys;
	const char *why;

	SCRIPT(s, OK200, ERROR500, OK200);
	lone_open(&c, s, "webhook", PAGER ",\"secret\":\"" SECRET "\"");
	assert_int_equal(lone_send(&c, "a", WORSE), DELIVERY_FAILED);
	lone_start(&c, "a", WORSE);
	lone_close(&c);
	fixture_wait(s->f, lone_has_ended, &c);
	assert_int_equal(c.result.outcome, DELIVERY_DONE);
	assert_int_equal(signing_keys_parse(SECRET, &keys, &why), 0);
	for (int i = 0; i < 4; i++) {
		const struct received *q = &s->receiver.request[i];

		assert_action(s, i, i % 2 ? "trigger" : "resolve");
		assert_string_equal(q->id, i % 2 ? "a" : "resolve_a");
		char *signature = signature_make(&keys, q->id, q->timestamp, q->body);
		assert_string_equal(q->signature, signature);
		free(signature);
	}
}

static void a_rejected_resolve_does_not_hold_the_trigger_back(void **state)
{
	static const struct {
		const char *script[3];
		enum delivery_outcome outcome;
		int requests;
	} cases[] = {
		{{STATUS(400), OK200}, DELIVERY_DONE, 2},
		{{STATUS(404), OK200}, DELIVERY_DONE, 2},
		{{STATUS(410), OK200}, DELIVERY_DONE, 2},
		{{STATUS(400), STATUS(400)}, DELIVERY_DENIED, 2},
		{{STATUS(408), OK200}, DELIVERY_FAILED, 1},
		{{STATUS(429), OK200}, DELIVERY_BUSY, 1},
		{{STATUS(500), OK200}, DELIVERY_FAILED, 1},
	};
	struct stage *s = *state;
	const char *script[2 * ARRAY_LEN(cases) + 1] = {0};
	struct lone_channel c;

	s->receiver.script = script;
	lone_open(&c, s, "webhook", PAGER);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int before = s->receiver.n;

		memcpy(script + before, cases[i].script, sizeof(cases[i].script));
		assert_int_equal(lone_send(&c, "a", WORSE), cases[i].outcome);
		assert_int_equal(s->receiver.n - before, cases[i].requests);
	}
	lone_close(&c);
}

static void an_incident_may_be_closed_in_the_tool(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;

	SCRIPT(s, STATUS(404), STATUS(409), STATUS(401), STATUS(404));
	lone_open(&c, s, "webhook", PAGER);
	assert_int_equal(lone_send(&c, "a", ACKNOWLEDGED), DELIVERY_DONE);
	assert_int_equal(lone_send(&c, "b", CLOSED), DELIVERY_DONE);
	assert_int_not_equal(lone_send(&c, "c", CLOSED), DELIVERY_DONE);
	assert_int_not_equal(lone_send(&c, "d", OPENED), DELIVERY_DONE);
	lone_close(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(the_default_body_is_plain_json, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_tool_without_acknowledge_gets_none, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_repeated_page_has_two_stable_ids, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_rejected_resolve_does_not_hold_the_trigger_back, setup, teardown),
		cmocka_unit_test_setup_teardown(
			an_incident_may_be_closed_in_the_tool, setup, teardown),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
