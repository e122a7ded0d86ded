// SPDX-License-Identifier: MIT
/*
 * What PagerDuty gets, and what its answers mean. The receiver is not PagerDuty: it answers as its documents say
 * (developer.pagerduty.com, "Events API v2").
 */
#include "tests/unit/notify_kit.h"

#include "coordinator/notify/channels/pager.h"
#include "proto/base/text.h"

static char key[] = "0123456789abcdef0123456789abcdef";

static void each_message_is_an_event_of_its_incident(void **state UNUSED)
{
#define ALERT                                                                                      \
	"\"data\":{\"id\":\"01a2\",\"kind\":\"down\",\"severity\":\"critical\",\"monitor\":{"      \
	"\"name\":\"shop\"},\"started_at\":\"2026-11-21T18:30:49.310Z\"}}"
#define EVENT(action)                                                                              \
	"{\"routing_key\":\"0123456789abcdef0123456789abcdef\",\"event_action\":\"" action         \
	"\",\"dedup_key\":"
	static const struct {
		const char *body, *event;
	} cases[] = {
		{"{\"type\":\"alert.opened\",\"timestamp\":\"2026-11-21T18:30:53.000Z\"," ALERT,
			EVENT("trigger") "\"01a2\",\"payload\":{\"summary\":\"shop has been down "
					 "since 2026-11-21 18:30:49 UTC\","
					 "\"source\":\"shop\",\"severity\":\"critical\","
					 "\"timestamp\":\"2026-11-21T18:30:53.000Z\",\"custom_"
					 "details\":{"
					 "\"text\":\"shop has been down since 2026-11-21 18:30:49 "
					 "UTC\\nSeverity: critical\\n\"}}}"},
		{"{\"type\":\"alert.acknowledged\"," ALERT, EVENT("acknowledge") "\"01a2\"}"},
		{"{\"type\":\"alert.closed\"," ALERT, EVENT("resolve") "\"01a2\"}"},
		{"{\"type\":\"alert.reminder\"," ALERT, NULL},
		{"{\"type\":\"alert.changed\",\"data\":{\"id\":\"1\",\"state\":\"closed\"}}", NULL},
		{"{\"type\":\"alert.changed\",\"data\":{\"id\":\"1\",\"state\":\"acknowledged\"}}",
			NULL},
		{"{\"type\":\"alerts.digest\",\"data\":{\"count\":2}}", NULL},
		{"{\"type\":\"coordinator.recovered\",\"data\":{\"channel\":\"chat\",\"detail\":"
		 "null}}",
			EVENT("resolve") "\"quorate-channel-chat\"}"},
	};
	struct pager_options options = {.key = key};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *event = pager_event(&options, cases[i].body);
		if (cases[i].event)
			assert_string_equal(event, cases[i].event);
		else
			assert_null(event);
		free(event);
	}
}

/* A pager that is busy or breaks down is asked again. An event that it refuses becomes a dead letter, and the next one is sent. */
static void each_answer_has_its_meaning(void **state)
{
	struct stage *s = *state;
	struct pager_options options = {.key = key, .url = s->url[0]};

	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &options};
	notify_configure(s->notify, s->channel, 1);
	SCRIPT(s, BUSY429, ERROR500, "HTTP/1.1 400 Bad Request\r\n\r\ninvalid event",
		"HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");
	for (int alert = 1; alert <= 2; alert++) {
		json_t *body = make_body(alert, alert);
		post(s, alert, alert, "down", body);
		release(s, alert);
		json_decref(body);
	}
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 4);
	assert_non_null(strstr(s->receiver.request[3].body, "\"event_action\":\"trigger\""));
	assert_counts(s, 0, 1, 2, 1);
}

static void severities_are_those_of_pagerduty(void **state UNUSED)
{
	static const char *const cases[][2] = {{"critical", "critical"}, {"warning", "warning"},
		{"unknown", "error"}, {"none", "error"}};
	struct pager_options options = {.key = key};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *body = mem_printf(
			"{\"type\":\"alert.changed\",\"data\":{\"id\":\"1\",\"state\":\"open\",\"severity\":\"%s\"}}",
			cases[i][0]);
		char *text = pager_event(&options, body);
		json_t *event = json_loads(text, 0, NULL);
		assert_string_equal(value_text(event, "payload.severity", ""), cases[i][1]);
		json_decref(event);
		free(text);
		free(body);
	}
}

static void digest_has_no_effect(void **state)
{
	struct stage *s = *state;
	struct pager_options options = {.key = key, .url = s->url[0]};

	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &options};
	s->channel[0].digest_ms = 10 * MINUTE_MS;
	notify_configure(s->notify, s->channel, 1);
	SCRIPT(s, OK200);
	for (int alert = 1; alert <= 3; alert++)
		send_one(s, alert, alert);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_message_is_an_event_of_its_incident),
		cmocka_unit_test(severities_are_those_of_pagerduty),
		cmocka_unit_test_setup_teardown(digest_has_no_effect, setup, teardown),
		cmocka_unit_test_setup_teardown(each_answer_has_its_meaning, setup, teardown),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
