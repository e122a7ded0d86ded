// SPDX-License-Identifier: MIT
/* A message that no event has caused, such as a reminder, has the present facts of its alert. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

static struct coordinator_kit kit;
static json_t *reminder; /* the latest one */

static void on_event(void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event)
{
	if (event->type != EVENT_REMINDER)
		return;
	json_t *message = json_loads(event->text, 0, NULL);
	json_decref(reminder);
	reminder = json_incref(json_object_get(message, "data"));
	json_decref(message);
}

static void fail_for(int seconds, enum reason reason)
{
	const struct monitor *m = &registry_next_monitor(kit.c.registry, NULL)->m;
	const struct result r = {.monitor = m->id,
		.monitor_revision = m->revision,
		.verdict = VERDICT_DOWN,
		.reason = reason,
		.duration_ms = 1};

	for (int i = 0; i < seconds; i += 10) {
		(void)verdicts_result(
			kit.c.verdicts, registry_probe(kit.c.registry, "probe-0"), &r, "{}");
		test_advance(kit.c.loop, 10000);
	}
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

static void test_the_reason_is_the_latest_that_a_vote_gave(void **state UNUSED)
{
	kit_open(&kit, "memory:", NULL);
	kit_add_probe(&kit, 0);
	kit_add_monitors(&kit, 1,
		json_pack("{s:s, s:s, s:{s:i, s:i, s:s}, s:{s:s}}", "interval", "10s", "timeout",
			"5s", "quorum", "seats", 1, "rounds", 0, "undetermined_after", "30s",
			"alert", "remind", "1m"));
	(void)alerts_listen(kit.c.alerts, on_event, NULL);
	fail_for(80, REASON_TCP_REFUSED);
	assert_reminder("critical", "tcp.refused");
	fail_for(60, REASON_TCP_TIMEOUT);
	assert_reminder("critical", "tcp.timeout");
	test_advance(kit.c.loop, 120000);
	assert_reminder("unknown", "tcp.timeout");
	json_decref(reminder);
	kit_close(&kit);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_reason_is_the_latest_that_a_vote_gave),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
