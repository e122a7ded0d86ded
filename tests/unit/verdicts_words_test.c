// SPDX-License-Identifier: MIT
/* What alerts say about their cause and their end, when real votes open and close them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/alert_closing.h"
#include "proto/base/text.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

static struct coordinator_kit kit;
static json_t *latest; /* the latest event about the monitor */

static void on_event(void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event)
{
	json_t *message = json_loads(event->text, 0, NULL);

	if (value_text(message, "data.monitor.name", NULL)) {
		json_decref(latest);
		latest = json_incref(message);
	}
	json_decref(message);
}

static void define_monitor(int port)
{
	json_t *list = json_pack("[{s:s, s:o, s:s, s:s, s:{s:i}}]", "name", "shop", "http",
		json_sprintf("http://shop.example:%d/", port), "interval", "10s", "timeout", "5s",
		"quorum", "rounds", 0);
	struct problems p = {0};
	struct plan *plan;

	ensure(registry_plan(kit.c.registry, list, NULL, "", &plan, &p) == 0);
	ensure(registry_commit(kit.c.registry, plan, kit_done, &kit) == 0);
	json_decref(list);
	loop_run(kit.c.loop);
}

static void report(const char *probe, bool fails)
{
	const struct monitor *m = &registry_next_monitor(kit.c.registry, NULL)->m;
	const struct result r = {.monitor = m->id,
		.monitor_revision = m->revision,
		.verdict = fails ? VERDICT_DOWN : VERDICT_UP,
		.reason = fails ? REASON_HTTP_STATUS : REASON_OK,
		.status = fails ? 502 : 200,
		.duration_ms = 1};

	(void)verdicts_handle_result(
		kit.c.verdicts, registry_probe(kit.c.registry, probe), &r, "{}");
}

/* In each of N intervals, the probes with a bit in FAILING say down, and the others up. */
static void vote(int n, unsigned failing)
{
	for (int i = 0; i < n; i++) {
		report("probe-0", failing & 1);
		report("probe-1", failing & 2);
		report("probe-2", failing & 4);
		test_advance(kit.c.loop, 10000);
	}
}

static int set_up(void **state UNUSED)
{
	kit_open(&kit, "memory:", NULL);
	for (int i = 0; i < 3; i++)
		kit_add_probe(&kit, i);
	define_monitor(80);
	(void)alerts_listen(kit.c.alerts, on_event, NULL);
	vote(3, 0);
	return 0;
}

static int tear_down(void **state UNUSED)
{
	kit_close(&kit);
	json_decref(latest);
	latest = NULL;
	return 0;
}

/* The target is edited during an outage, and fails for N more intervals. */
static void expect_closing_after_edit(int n, const char *because)
{
	vote(6, 7);
	assert_string_equal(value_text(latest, "type", ""), "alert.opened");
	define_monitor(81);
	vote(n, 7);
	vote(12, 0);
	assert_string_equal(value_text(latest, "type", ""), "alert.closed");
	assert_string_equal(value_text(latest, "data.closed_because", ""), because);
}

static void test_an_edit_that_ends_an_outage_is_no_recovery(void **state UNUSED)
{
	expect_closing_after_edit(0, CLOSED_MONITOR_CHANGED);
}

static void test_a_recovery_long_after_an_edit_is_one(void **state UNUSED)
{
	expect_closing_after_edit(30, "");
}

static void test_a_share_of_failures_names_each_failing_region(void **state UNUSED)
{
	for (int i = 0; i < 100 && !latest; i++)
		vote(1, (unsigned[]){1, 0, 4, 0}[i % 4]);
	assert_string_equal(value_text(latest, "data.kind", ""), "failures");
	const char *text = value_text(latest, "data.reason.text", "");
	if (!strstr(text, "region-0") || strstr(text, "region-1") || !strstr(text, "region-2"))
		fail_msg("%s", text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_an_edit_that_ends_an_outage_is_no_recovery, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			test_a_recovery_long_after_an_edit_is_one, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			test_a_share_of_failures_names_each_failing_region, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
