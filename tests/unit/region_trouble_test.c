// SPDX-License-Identifier: MIT
/* When a region is slower than usual, and which trouble it has. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/region_trouble.h"

#include "quorate/attr.h"

static void a_slow_target_is_not_blamed_on_a_region(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *name;
		size_t n;
		struct time_change ms[3]; /* the first region is the one in question */
		enum region_speed expected;
	} cases[] = {
		{"unchanged", 3, {{200, 210, 210}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"always far away", 3, {{900, 950, 950}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"jitter of a near target", 3, {{5, 90, 90}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"jitter of a heavy page", 3, {{2000, 2700, 2700}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"faster", 3, {{900, 100, 100}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"only here", 3, {{250, 950, 950}, {50, 50, 50}, {90, 80, 80}}, SPEED_SLOWER},
		{"two of three regions", 3, {{250, 950, 950}, {50, 800, 800}, {90, 80, 80}}, SPEED_SLOWER},
		{"the target", 3, {{250, 950, 950}, {50, 700, 700}, {90, 800, 800}}, SPEED_SLOWER_EVERYWHERE},
		{"the target, in two regions", 2, {{250, 950, 950}, {50, 700, 700}}, SPEED_SLOWER_EVERYWHERE},
		{"far more than the target explains", 3, {{250, 3000, 3000}, {50, 400, 400}, {90, 500, 500}}, SPEED_SLOWER},
		{"the only region", 1, {{250, 950, 950}}, SPEED_SLOWER},
		{"one slow check", 3, {{250, 950, 260}, {50, 50, 50}, {90, 80, 80}}, SPEED_USUAL},
		{"the target has recovered, which this region has not seen yet", 3, {{250, 950, 950}, {50, 50, 700}, {90, 80, 800}}, SPEED_SLOWER_EVERYWHERE},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct time_change us[3];

		for (size_t r = 0; r < cases[i].n; r++)
			us[r] = (struct time_change){1000 * cases[i].ms[r].usual_us,
				1000 * cases[i].ms[r].newest_us, 1000 * cases[i].ms[r].previous_us};
		if (region_trouble_speed_of_monitor(us, cases[i].n, 0) != cases[i].expected)
			fail_msg("%s", cases[i].name);
	}
}

static void most_of_the_sample_decide(void **state UNUSED)
{
	// clang-format off
	static const struct {
		int usual, everywhere, slower;
		enum region_speed expected;
	} cases[] = {
		{0, 0, 0, SPEED_UNKNOWN}, {0, 0, 1, SPEED_UNKNOWN}, {1, 0, 1, SPEED_USUAL}, {0, 0, 2, SPEED_SLOWER},
		{8, 0, 7, SPEED_USUAL}, {7, 0, 8, SPEED_SLOWER}, {2, 13, 0, SPEED_SLOWER_EVERYWHERE}, {5, 5, 5, SPEED_SLOWER_EVERYWHERE},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const int monitors[] = {[SPEED_USUAL] = cases[i].usual,
			[SPEED_SLOWER_EVERYWHERE] = cases[i].everywhere,
			[SPEED_SLOWER] = cases[i].slower};

		if (region_trouble_speed(monitors) != cases[i].expected)
			fail_msg("case %zu", i);
	}
}

static void one_site_is_no_trouble_of_a_region(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *name;
		struct region_facts facts;
		enum region_trouble expected;
	} cases[] = {
		{"healthy", {1, 0, 40, 0, SPEED_USUAL, 0}, TROUBLE_NONE},
		{"no probe has joined", {0, 0, 0, 0, SPEED_UNKNOWN, 0}, TROUBLE_NONE},
		{"one of two probes is lost", {1, 1, 40, 0, SPEED_USUAL, 20}, TROUBLE_PARTLY_SILENT},
		{"the other one has taken over", {1, 1, 40, 0, SPEED_USUAL, 0}, TROUBLE_NONE},
		{"new monitors", {1, 0, 40, 0, SPEED_USUAL, 20}, TROUBLE_NONE},
		{"its only probe is lost", {0, 1, 40, 3, SPEED_SLOWER, 0}, TROUBLE_SILENT},
		{"one site", {1, 0, 2, 1, SPEED_USUAL, 0}, TROUBLE_NONE},
		{"three of 38 sites", {1, 0, 38, 3, SPEED_SLOWER, 0}, TROUBLE_FAILING},
		{"a few of thousands", {1, 0, 10000, 30, SPEED_USUAL, 0}, TROUBLE_NONE},
		{"slow", {1, 0, 40, 1, SPEED_SLOWER, 0}, TROUBLE_SLOW},
		{"slow targets", {1, 0, 40, 0, SPEED_SLOWER_EVERYWHERE, 0}, TROUBLE_NONE},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (region_trouble_of(&cases[i].facts) != cases[i].expected)
			fail_msg("%s", cases[i].name);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_slow_target_is_not_blamed_on_a_region),
		cmocka_unit_test(most_of_the_sample_decide),
		cmocka_unit_test(one_site_is_no_trouble_of_a_region),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
