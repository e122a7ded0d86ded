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
		{"{\"wakes\":false,\"type\":\"alert.reminder\"," ALERT, NULL},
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
			"{\"wakes\":true,\"type\":\"alert.changed\",\"data\":{\"id\":\"1\",\"state\":\"open\",\"severity\":\"%s\"}}",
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

/* ---- changes of the configuration; tests/whole/incidents has those with alerts */

static struct pager_options paging, replaced_paging;

static void send_report(struct stage *s, int number, const char *text)
{
	json_t *body = json_loads(text, 0, NULL);

	post(s, 0, number, NULL, body);
	release(s, number);
	json_decref(body);
}

#define PROBLEM(type) "{\"type\":\"coordinator." type "\",\"data\":{\"store\":\"state\"}}"

static void a_problem_of_the_coordinator_is_resolved_after_any_change(void **state)
{
	static char down[] = "down", *kinds[] = {down}, names[][8] = {"chat", "duty"},
		    *formerly[] = {names[0]};
	enum { REMOVED, FILTERED, RENAMED_AND_FILTERED, CHANGES };
	struct stage *s = *state;

	paging = (struct pager_options){.key = key, .url = s->url[0]};
	s->receiver.respond = keep_incident;
	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &paging};
	for (int change = 0; change < CHANGES; change++) {
		struct channel_conf changed = s->channel[0];
		changed.kinds = (struct strings){kinds, 1};
		changed.name = names[change == RENAMED_AND_FILTERED];
		changed.formerly = (struct strings){formerly, change == RENAMED_AND_FILTERED};
		mock = (struct mock){0};
		notify_configure(s->notify, s->channel, 1);
		send_report(s, 3 * change, PROBLEM("degraded"));
		fixture_wait(s->f, has_ended, s);
		assert_int_equal(mock.incident, TRIGGERED);
		notify_configure(s->notify, &changed, change != REMOVED);
		send_report(s, 3 * change + 1, PROBLEM("recovered"));
		send_report(s, 3 * change + 2, PROBLEM("degraded"));
		fixture_wait(s->f, has_ended, s);
		assert_int_equal(mock.incident, RESOLVED);
		assert_int_equal(mock.events, 2);
		notify_configure(s->notify, NULL, 0);
		assert_null(channel_find(s->notify, changed.name));
	}
}

static void on_trouble(void *arg UNUSED, const char *channel, const char *why)
{
	if (why)
		fail_msg("%s is reported as failing: %s", channel, why);
}

/* The service may have been deleted before the channel. */
static void a_removed_pager_that_is_refused_alarms_nobody(void **state)
{
	struct stage *s = *state;

	paging = (struct pager_options){.key = key, .url = s->url[0]};
	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &paging};
	notify_configure(s->notify, s->channel, 1);
	notify_on_trouble(s->notify, on_trouble, NULL);
	SCRIPT(s, OK200, "HTTP/1.1 400 Bad Request\r\n\r\nInvalid routing key");
	send_report(s, 1, PROBLEM("degraded"));
	fixture_wait(s->f, has_ended, s);
	notify_configure(s->notify, NULL, 0);
	send_report(s, 2, PROBLEM("recovered"));
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 1, 1, 1);
}

static struct stage *stage;
static struct channel_conf replaced;

static const char *replace_key_meanwhile(const char *body UNUSED)
{
	if (stage->receiver.n == 0)
		notify_configure(stage->notify, &replaced, 1);
	return OK200;
}

/* A repeated page is a resolve and a trigger, which are composed together. */
static void the_second_request_of_a_page_has_no_replaced_key(void **state)
{
	static char new_key[] = "ffffffffffffffffffffffffffffffff";
	struct stage *s = stage = *state;

	paging = (struct pager_options){.key = key, .url = s->url[0]};
	replaced_paging = (struct pager_options){.key = new_key, .url = s->url[0]};
	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &paging};
	replaced = s->channel[0];
	replaced.to.object = &replaced_paging;
	notify_configure(s->notify, s->channel, 1);
	s->receiver.respond = replace_key_meanwhile;
	send_report(
		s, 1, "{\"type\":\"coordinator.degraded\",\"data\":{\"store\":\"connection\"}}");
	fixture_wait(s->f, has_ended, s);
	assert_non_null(strstr(s->receiver.request[s->receiver.n - 1].body, "trigger"));
	for (int i = 1; i < s->receiver.n; i++)
		assert_non_null(strstr(s->receiver.request[i].body, new_key));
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
		cmocka_unit_test_setup_teardown(
			a_problem_of_the_coordinator_is_resolved_after_any_change, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_removed_pager_that_is_refused_alarms_nobody, setup, teardown),
		cmocka_unit_test_setup_teardown(
			the_second_request_of_a_page_has_no_replaced_key, setup, teardown),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
