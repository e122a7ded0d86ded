// SPDX-License-Identifier: MIT
/* An open alert, and a message that no event has caused, such as a reminder, have the present facts. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

static struct coordinator_kit kit;
static json_t *reminder; /* the latest one */
static int events;

static void on_event(void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event)
{
	events++;
	if (event->type != EVENT_REMINDER)
		return;
	json_t *message = json_loads(event->text, 0, NULL);
	json_decref(reminder);
	reminder = json_incref(json_object_get(message, "data"));
	json_decref(message);
}

static void fail_for(int seconds, enum reason reason, int status)
{
	const struct monitor *m = &registry_next_monitor(kit.c.registry, NULL)->m;
	const struct result r = {.monitor = m->id,
		.monitor_revision = m->revision,
		.verdict = VERDICT_DOWN,
		.reason = reason,
		.status = status,
		.duration_ms = 1};
	char *text = mem_printf(
		"{\"reason\":\"%s\",\"detail\":\"status %d\"}", reason_code(reason), status);

	for (int i = 0; i < seconds; i += 10) {
		(void)verdicts_handle_result(
			kit.c.verdicts, registry_probe(kit.c.registry, "probe-0"), &r, text);
		test_advance(kit.c.loop, 10000);
	}
	free(text);
}

static void assert_reminder(const char *severity, const char *code)
{
	const char *found_severity, *found_code;

	assert_int_equal(json_unpack(reminder, "{s:s, s:{s:s}}", "severity", &found_severity,
				 "reason", "code", &found_code),
		0);
	assert_string_equal(found_severity, severity);
	assert_string_equal(found_code, code);
}

static void open_kit(const char *remind)
{
	kit_open(&kit, "memory:", NULL);
	kit_add_probe(&kit, 0);
	kit_add_monitors(&kit, 1,
		json_pack("{s:s, s:s, s:{s:i, s:i, s:s}, s:{s:s}}", "interval", "10s", "timeout",
			"5s", "quorum", "seats", 1, "rounds", 0, "undetermined_after", "30s",
			"alert", "remind", remind));
	(void)alerts_listen(kit.c.alerts, on_event, NULL);
}

static void test_an_open_alert_follows_the_error_without_a_message(void **state UNUSED)
{
	static const struct {
		enum reason reason;
		int status;
	} errors[] = {
		{REASON_HTTP_STATUS, 502}, {REASON_HTTP_STATUS, 503}, {REASON_TCP_TIMEOUT, 0}};

	open_kit("1h");
	fail_for(30, REASON_TCP_REFUSED, 0);
	const struct id *id = &registry_next_monitor(kit.c.registry, NULL)->m.id;
	const struct alert *alert =
		alerts_get(kit.c.alerts, alerts_case(kit.c.alerts, ALERT_DOWN, id));
	events = 0;
	for (size_t i = 0; i < ARRAY_LEN(errors); i++) {
		char text[32];

		fail_for(10, errors[i].reason, errors[i].status);
		snprintf(text, sizeof(text), "status %d", errors[i].status);
		assert_string_equal(alert->reason.code, reason_code(errors[i].reason));
		assert_string_equal(alert->reason.text, text);
	}
	assert_string_equal(alert->opening.reason.code, "tcp.refused");
	assert_int_equal(events, 0);
	kit_close(&kit);
}

static void test_the_reason_is_the_latest_that_a_vote_gave(void **state UNUSED)
{
	open_kit("1m");
	fail_for(80, REASON_TCP_REFUSED, 0);
	assert_reminder("critical", "tcp.refused");
	fail_for(60, REASON_TCP_TIMEOUT, 0);
	assert_reminder("critical", "tcp.timeout");
	test_advance(kit.c.loop, 120000);
	assert_reminder("unknown", "tcp.timeout");
	json_decref(reminder);
	kit_close(&kit);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_open_alert_follows_the_error_without_a_message),
		cmocka_unit_test(test_the_reason_is_the_latest_that_a_vote_gave),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
