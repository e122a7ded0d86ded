// SPDX-License-Identifier: MIT
/* Law 5 of the planner: an alert that only informs. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/planner/planner.h"

static const size_t first = 0, backup = 1;
static const struct planner_target targets[] = {{.name = "first"}, {.name = "backup"}};
static const struct planner_step steps[] = {{0, {&first, 1}}, {10 * MINUTE_MS, {&backup, 1}}};
static const struct planner_route route = {
	.name = "all", .steps = steps, .n_steps = 2, .reminders = true};
static const struct planner_routing routing = {
	.targets = targets, .n_targets = 2, .routes = &route, .n_routes = 1};

static void test_steps_begin_with_the_confirmation(void **state)
{
	static const struct {
		int64_t minute;
		bool informs_only, has_news;
		enum planner_message due[2];
	} runs[] = {
		{1, true, true, {MESSAGE_OPENING, MESSAGE_NONE}},
		{11, true, false, {MESSAGE_NONE, MESSAGE_NONE}},
		{100, true, false, {MESSAGE_NONE, MESSAGE_NONE}},
		{200, false, true, {MESSAGE_UPDATE, MESSAGE_NONE}},
		{209, false, false, {MESSAGE_REMINDER, MESSAGE_NONE}},
		{210, false, false, {MESSAGE_NONE, MESSAGE_OPENING}},
	};
	struct planner_recipient recipients[4];
	struct planner_clock clocks[2];
	struct planner_mark marks[2];
	struct planner_history h = {.recipients = recipients, .clocks = clocks};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
		const struct planner_alert alert = {.kind = ALERT_CERTIFICATE,
			.severity = SEVERITY_WARNING,
			.informs_only = runs[i].informs_only,
			.has_news = runs[i].has_news,
			.remind_ms = HOUR_MS};
		(void)planner_run(&alert, &routing, &h, marks, runs[i].minute * MINUTE_MS);
		for (size_t k = 0; k < 2; k++)
			assert_int_equal(k < h.n_recipients ? recipients[k].due : MESSAGE_NONE,
				runs[i].due[k]);
		if (!runs[i].informs_only)
			assert_true(recipients[0].on_duty);
	}
}

static void test_reaches_a_route_whose_hours_begin(void **state)
{
	static const struct planner_span day = {
		.from_wall_ms = 8 * HOUR_MS, .to_wall_ms = 18 * HOUR_MS};
	static const struct planner_step later[] = {
		{5 * MINUTE_MS, {&first, 1}}, {10 * MINUTE_MS, {&backup, 1}}};
	static const struct planner_route office = {.name = "office",
		.steps = later,
		.n_steps = 2,
		.has_hours = true,
		.hours = {&day, 1}};
	static const struct planner_routing by_day = {
		.targets = targets, .n_targets = 2, .routes = &office, .n_routes = 1};
	static const int64_t runs_wall_ms[] = {HOUR_MS, 8 * HOUR_MS, 8 * HOUR_MS + 5 * MINUTE_MS};
	const struct planner_alert alert = {
		.kind = ALERT_FAILURES, .severity = SEVERITY_WARNING, .informs_only = true};
	struct planner_recipient recipients[4];
	struct planner_clock clocks[2];
	struct planner_mark marks[2];
	struct planner_history h = {.recipients = recipients, .clocks = clocks};
	int64_t next_wall_ms = runs_wall_ms[0];

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(runs_wall_ms); i++) {
		assert_int_equal(next_wall_ms, runs_wall_ms[i]);
		next_wall_ms = planner_run(&alert, &by_day, &h, marks, next_wall_ms).next_wall_ms;
	}
	assert_int_equal(h.n_recipients, 1);
	assert_int_equal(recipients[0].due, MESSAGE_OPENING);
	assert_false(recipients[0].wakes);
	assert_int_equal(next_wall_ms, day.to_wall_ms);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_steps_begin_with_the_confirmation),
		cmocka_unit_test(test_reaches_a_route_whose_hours_begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
