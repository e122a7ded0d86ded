// SPDX-License-Identifier: MIT
/*
 * What PagerDuty gets, and what its answers mean. The receiver is not PagerDuty: it answers as its documents say
 * (developer.pagerduty.com, "Events API v2").
 */
#include "tests/unit/channel_kit.h"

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
		char *event = pager_event(&options, kit_message(cases[i].body));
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
		char *text = pager_event(&options, kit_message(body));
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

/* ---- a PagerDuty that keeps one incident ("Event Action Behavior") */

enum mishap { NONE, REJECTS, LOSES_RESPONSE, HANGS };

static struct mock {
	enum { RESOLVED, TRIGGERED, ACKNOWLEDGED } incident;
	char key[100];
	int notified, events;
	int mishap_at; /* the number of an event */
	enum mishap mishap;
} mock;

static const char *keep_incident(const char *body)
{
	enum mishap mishap = ++mock.events == mock.mishap_at ? mock.mishap : NONE;
	if (mishap == REJECTS)
		return ERROR500;
	json_t *event = json_loads(body, 0, NULL);
	const char *action = value_text(event, "event_action", "");

	if (mock.incident != RESOLVED)
		assert_string_equal(value_text(event, "dedup_key", ""), mock.key);
	if (strcmp(action, "resolve") == 0) {
		mock.incident = RESOLVED;
	} else if (strcmp(action, "acknowledge") == 0 && mock.incident == TRIGGERED) {
		mock.incident = ACKNOWLEDGED;
	} else if (strcmp(action, "trigger") == 0 && mock.incident == RESOLVED) {
		snprintf(mock.key, sizeof(mock.key), "%s", value_text(event, "dedup_key", ""));
		mock.incident = TRIGGERED;
		mock.notified++;
	}
	json_decref(event);
	return mishap == HANGS ? SILENCE : mishap == LOSES_RESPONSE ? ERROR500 : OK200;
}

#define KEYS "\"pagerduty\":\"0123456789abcdef0123456789abcdef\""
#define ABOUT(type, members, state)                                                                \
	"{\"type\":\"alert." type "\"," members "\"data\":{\"id\":\"01a2\",\"kind\":\"down\","     \
	"\"severity\":\"critical\",\"state\":\"" state "\"}}"
#define WAKES ABOUT("changed", "\"wakes\":true,", "open")

/* The incident has the key that all releases give it. An attempt that hangs is cancelled, as by a crash. */
static void a_change_that_wakes_notifies_again(void **state)
{
	static const struct {
		enum mishap mishap;
		int at, notified;
	} table[] = {{NONE, 0, 1}, {REJECTS, 1, 1}, {REJECTS, 2, 1}, {LOSES_RESPONSE, 1, 1},
		{LOSES_RESPONSE, 2, 2}, {HANGS, 1, 1}, {HANGS, 2, 2}};
	struct stage *s = *state;
	struct lone_channel c;

	s->receiver.respond = keep_incident;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		mock = (struct mock){.incident = ACKNOWLEDGED,
			.key = "01a2",
			.mishap = table[i].mishap,
			.mishap_at = table[i].at};
		lone_open(&c, s, "events_url", KEYS);
		if (table[i].mishap == HANGS) {
			struct outgoing m = {
				.key = "a", .message = kit_message(WAKES), .timeout_ms = MINUTE_MS};
			struct delivery *d = c.type->start(c.state, &m, lone_on_result, &c);
			lone_close(&c);
			wait_requests(s, s->receiver.n + table[i].at);
			c.type->cancel(d);
			lone_open(&c, s, "events_url", KEYS);
		} else if (table[i].mishap != NONE) {
			assert_int_equal(lone_send(&c, "a", WAKES), DELIVERY_FAILED);
		}
		assert_int_equal(lone_send(&c, "a", WAKES), DELIVERY_DONE);
		assert_int_equal(mock.incident, TRIGGERED);
		assert_int_equal(mock.notified, table[i].notified);
		lone_send(&c, "b", ABOUT("acknowledged", "", "acknowledged"));
		assert_int_equal(mock.incident, ACKNOWLEDGED);
		lone_send(&c, "c", ABOUT("closed", "", "closed"));
		assert_int_equal(mock.incident, RESOLVED);
		lone_close(&c);
	}
}

static void only_a_new_reason_to_wake_ends_an_acknowledgement(void **state)
{
	static const struct {
		const char *key, *body;
		int notified;
	} table[] = {
		{"01a2", ABOUT("opened", "\"repeated\":true,", "open"), 0},
		{"01a2", ABOUT("changed", "", "open"), 0},
		{"01a2", WAKES, 1},
		{"quorate-store-state",
			"{\"type\":\"coordinator.degraded\",\"data\":{\"store\":\"state\"}}", 0},
		{"quorate-channel-chat",
			"{\"type\":\"coordinator.degraded\",\"data\":{\"channel\":\"chat\","
			"\"critical_alert\":{\"case\":\"K7F-2QX\"}}}",
			1},
	};
	struct stage *s = *state;
	struct lone_channel c;

	s->receiver.respond = keep_incident;
	lone_open(&c, s, "events_url", KEYS);
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		mock = (struct mock){.incident = ACKNOWLEDGED};
		snprintf(mock.key, sizeof(mock.key), "%s", table[i].key);
		assert_int_equal(lone_send(&c, "a", table[i].body), DELIVERY_DONE);
		assert_int_equal(mock.notified, table[i].notified);
		assert_int_equal(mock.incident, table[i].notified ? TRIGGERED : ACKNOWLEDGED);
	}
	lone_close(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_message_is_an_event_of_its_incident),
		cmocka_unit_test(severities_are_those_of_pagerduty),
		cmocka_unit_test_setup_teardown(digest_has_no_effect, setup, teardown),
		cmocka_unit_test_setup_teardown(each_answer_has_its_meaning, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_change_that_wakes_notifies_again, setup, teardown),
		cmocka_unit_test_setup_teardown(
			only_a_new_reason_to_wake_ends_an_acknowledgement, setup, teardown),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
