// SPDX-License-Identifier: MIT
/* What happens to the monitors of a source: by tables of what is known, what is wanted and the time. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/discover/plan.h"
#include "quorate/attr.h"
#include "quorate/monitor.h"

#define DAY INT64_C(86400000)
#define NOW (20000 * DAY)

static const char *const step_names[] = {"keep", "resume", "pause", "verify", "remove"};

/* ---- one monitor */

static void one_monitor(void **state UNUSED)
{
	static const struct {
		const char *what;
		bool wanted, held;
		int64_t gone_wall_ms, remove_after_ms;
		enum discover_step step;
	} cases[] = {
		{"its target is there", true, false, UNSET, 7 * DAY, STEP_KEEP},
		{"its target has disappeared", false, false, UNSET, 7 * DAY, STEP_PAUSE},
		{"its target is back", true, false, NOW - DAY, 7 * DAY, STEP_RESUME},
		{"its target is back after the time was over", true, false, NOW - 8 * DAY, 7 * DAY,
			STEP_RESUME},
		{"it waits for its removal", false, false, NOW - 7 * DAY + 1, 7 * DAY, STEP_KEEP},
		{"its time is over", false, false, NOW - 7 * DAY, 7 * DAY, STEP_REMOVE},
		{"the clock was set back", false, false, NOW + DAY, 7 * DAY, STEP_KEEP},
		{"without a delay it goes at the second look", false, false, NOW, 0, STEP_REMOVE},
		{"without a delay it is paused first all the same", false, false, UNSET, 0,
			STEP_PAUSE},
		{"somebody has paused it, and its target is there", true, true, UNSET, 7 * DAY,
			STEP_KEEP},
		{"somebody has paused it, and its target has disappeared", false, true, UNSET, 0,
			STEP_PAUSE},
		{"somebody has paused it, and its time is over", false, true, NOW - DAY, 0,
			STEP_KEEP},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct known_monitor known = {.wanted = cases[i].wanted,
			.held = cases[i].held,
			.gone_wall_ms = cases[i].gone_wall_ms};
		const struct plan_limits limits = {
			.max_loss = 20, .remove_after_ms = cases[i].remove_after_ms};

		plan_steps(&known, 1, &limits, NOW);
		if (known.step != cases[i].step)
			fail_msg("%s: %s", cases[i].what, step_names[known.step]);
	}
}

/* ---- how many may disappear at once */

static void a_loss(void **state UNUSED)
{
	static const struct {
		size_t there, lost, gone; /* gone: those that are paused already */
		double max_loss;
		bool any_loss, refused;
	} cases[] = {
		{.there = 8, .lost = 2, .max_loss = 20},
		{.there = 7, .lost = 2, .max_loss = 20, .refused = true},
		{.there = 0, .lost = 1, .max_loss = 20},
		{.there = 99, .lost = 1, .max_loss = 0},
		{.there = 98, .lost = 2, .max_loss = 0, .refused = true},
		{.there = 0, .lost = 50, .max_loss = 99, .refused = true},
		{.there = 0, .lost = 50, .max_loss = 100},
		{.there = 0, .lost = 50, .max_loss = 20, .any_loss = true},
		{.there = 8, .lost = 2, .gone = 50, .max_loss = 20},
		{.there = 7, .lost = 2, .gone = 50, .max_loss = 20, .refused = true},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct known_monitor known[200];
		const struct plan_limits limits = {.max_loss = cases[i].max_loss,
			.remove_after_ms = DAY,
			.any_loss = cases[i].any_loss};
		size_t n = cases[i].there + cases[i].lost + cases[i].gone,
		       steps[STEP_REMOVE + 1] = {};

		for (size_t j = 0; j < n; j++)
			known[j] = (struct known_monitor){.wanted = j < cases[i].there,
				.gone_wall_ms =
					j < cases[i].there + cases[i].lost ? UNSET : NOW - 2 * DAY};
		plan_steps(known, n, &limits, NOW);
		for (size_t j = 0; j < n; j++)
			steps[known[j].step]++;
		if (steps[cases[i].refused ? STEP_VERIFY : STEP_PAUSE] != cases[i].lost ||
			steps[STEP_REMOVE] != cases[i].gone)
			fail_msg("case %zu: %zu paused, %zu to verify, %zu removed", i,
				steps[STEP_PAUSE], steps[STEP_VERIFY], steps[STEP_REMOVE]);
	}
}

/* The rest of a large loss is small when the others are paused, or when new targets have come. */
static void a_large_loss_does_not_become_small(void **state UNUSED)
{
	struct known_monitor known[20];
	struct plan_limits limits = {.max_loss = 20, .remove_after_ms = DAY};

	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		known[i] = (struct known_monitor){
			.wanted = i > 1, .missing = i == 0, .gone_wall_ms = UNSET};
	plan_steps(known, ARRAY_LEN(known), &limits, NOW);
	assert_int_equal(known[0].step, STEP_VERIFY);
	assert_int_equal(known[1].step, STEP_PAUSE);
	limits.any_loss = true;
	plan_steps(known, ARRAY_LEN(known), &limits, NOW);
	assert_int_equal(known[0].step, STEP_PAUSE);
}

static void held_monitors_block_no_step(void **state UNUSED)
{
	struct known_monitor known[10];
	const struct plan_limits limits = {.max_loss = 20, .remove_after_ms = DAY};

	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		known[i] = (struct known_monitor){
			.wanted = i > 4, .held = i < 4, .gone_wall_ms = UNSET};
	plan_steps(known, ARRAY_LEN(known), &limits, NOW);
	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		assert_int_equal(known[i].step, i == 4 ? STEP_PAUSE : STEP_KEEP);
}

/* ---- which is which */

static void which_is_which(void **state UNUSED)
{
	struct known_monitor known[] = {
		{.name = "web-1", .external_id = "a:1"},
		{.name = "web-2", .external_id = "a:2"},
		{.name = "web-3", .external_id = "a:3"},
		{.name = "web-4"},
		{.name = "moved", .external_id = "a:6", .moved = true},
	};
	struct wanted_monitor wanted[] = {
		{.name = "renamed", .external_id = "a:1"},
		{.name = "web-2", .external_id = "b:2"}, /* another machine of this name */
		{.name = "web-1",
			.external_id =
				"b:1"}, /* its old owner is still there, under another name */
		{.name = "web-2", .external_id = "b:22"}, /* taken already */
		{.name = "web-4", .external_id = "a:4"},
		{.name = "new", .external_id = "a:5"},
		{.name = "moved", .external_id = "a:6"},
	};
	static const int expected[] = {0, 1, -1, -1, 3, -1, -1};

	plan_match(known, ARRAY_LEN(known), wanted, ARRAY_LEN(wanted));
	for (size_t i = 0; i < ARRAY_LEN(wanted); i++)
		assert_int_equal(wanted[i].known ? wanted[i].known - known : -1, expected[i]);
	assert_true(known[0].wanted && known[1].wanted && known[3].wanted);
	assert_false(known[2].wanted);
	plan_match(known, ARRAY_LEN(known), NULL, 0);
	assert_false(known[0].wanted);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_monitor),
		cmocka_unit_test(a_loss),
		cmocka_unit_test(a_large_loss_does_not_become_small),
		cmocka_unit_test(held_monitors_block_no_step),
		cmocka_unit_test(which_is_which),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
