// SPDX-License-Identifier: MIT
/* Error budgets by examples: the limits of each pace to the second, and time that is still to come. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/availability/objective.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#define NOW_S  (100 * DAY_S)
#define TARGET 99900 /* 99.9 % of 30 days leaves 2592 s */

#define UP   LEDGER_UP
#define DOWN LEDGER_DOWN

static struct objective_sums sums_of(
	const struct span *span, size_t n, const struct objective_period *period)
{
	struct objective_sums sums = {.rest_s = 0};

	objective_add(&sums, span, n, period, MEMBER_CHECKED);
	return sums;
}

static void paces_have_exact_limits(void **state)
{
	static const struct {
		const char *what;
		int64_t from_s, to_s; /* an outage, before now */
		int pace;
	} cases[] = {
		{"51 s are less than 2 % of the budget", 60, 9, PACE_COUNT},
		{"52 s are more", 60, 8, 0},
		{"the last 5 minutes were quiet, and so 6 hours have their turn", 1200, 301, 1},
		{"the same for half an hour, and then nothing burns but the three days", 2400, 1801,
			2},
		{"129 s in 6 hours are less than 5 %", 700, 571, PACE_COUNT},
		{"130 s are more", 700, 570, 1},
		{"the last 6 hours were quiet", 2 * DAY_S, 6 * HOUR_S + 1, PACE_COUNT},
		{"it was 3 days ago", 5 * DAY_S, 4 * DAY_S, PACE_COUNT},
	};
	const struct objective_period period = {NOW_S - 30 * DAY_S, NOW_S, 0};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int64_t from_s = NOW_S - cases[i].from_s, to_s = NOW_S - cases[i].to_s;
		struct span span[] = {{period.from_s, from_s, UP, ""}, {from_s, to_s, DOWN, ""},
			{to_s, NOW_S, UP, ""}};
		struct objective_sums sums = sums_of(span, 3, &period);
		assert_int_equal(objective_budget(&sums, TARGET).whole_s, 2592);
		if (objective_exceeded_pace(&sums, TARGET) != cases[i].pace)
			fail_msg("%s: %d, expected %d", cases[i].what,
				objective_exceeded_pace(&sums, TARGET), cases[i].pace);
	}
}

/* A monitor that is new has the budget of a whole period, or the first short outage would be too much. */
static void time_to_come_has_its_budget(void **state)
{
	const struct objective_period rolling = {NOW_S - 30 * DAY_S, NOW_S, 0},
				      month = {NOW_S - DAY_S, NOW_S, NOW_S + 30 * DAY_S};
	const struct span hour[] = {{NOW_S - HOUR_S, NOW_S, UP, ""}},
			  day[] = {{NOW_S - DAY_S, NOW_S, UP, ""}};
	struct objective_sums sums = sums_of(hour, 1, &rolling);

	(void)state;
	assert_int_equal(objective_budget(&sums, TARGET).whole_s, 2592);
	sums = sums_of(day, 1, &month);
	assert_int_equal(objective_budget(&sums, TARGET).whole_s, 31 * DAY_S / 1000);
}

static void time_to_come_of_monitors_that_are_not_checked(void **state)
{
	static const struct {
		const char *what;
		enum objective_member member;
		int64_t stopped_s; /* before now */
		bool counts;
	} cases[] = {
		{"paused just now", MEMBER_PAUSED, 0, true},
		{"paused earlier in the period", MEMBER_PAUSED, 12 * HOUR_S, true},
		{"paused before the period", MEMBER_PAUSED, DAY_S, false},
		{"retired just now", MEMBER_RETIRED, 0, true},
		{"retired within the longest short window", MEMBER_RETIRED, 6 * HOUR_S - 1, true},
		{"retired before that window", MEMBER_RETIRED, 6 * HOUR_S, false},
		{"retired before the period", MEMBER_RETIRED, DAY_S, false},
	};
	const struct objective_period month = {NOW_S - DAY_S, NOW_S, NOW_S + 30 * DAY_S};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int64_t stopped_s = NOW_S - cases[i].stopped_s;
		const struct span span[] = {{NOW_S - 2 * DAY_S, stopped_s, UP, ""},
			{stopped_s, NOW_S, LEDGER_PAUSED, ""}};
		struct objective_sums sums = {.rest_s = 0};

		objective_add(&sums, span, cases[i].member == MEMBER_PAUSED ? 2 : 1, &month,
			cases[i].member);
		if (sums.rest_s != (cases[i].counts ? 30 * DAY_S : 0))
			fail_msg("%s: %lld s to come", cases[i].what, (long long)sums.rest_s);
	}
}

/* The same amount of downtime leaves the period as arrives. */
static void new_downtime_is_noticed_in_a_rolling_period(void **state)
{
	const struct objective_period earlier = {NOW_S - 30 * DAY_S - 10, NOW_S - 10, 0},
				      now = {NOW_S - 30 * DAY_S, NOW_S, 0};
	const struct span span[] = {{earlier.from_s, now.from_s, DOWN, ""},
		{now.from_s, NOW_S - 10, UP, ""}, {NOW_S - 10, NOW_S, DOWN, ""}};
	struct objective_sums before = sums_of(span, 2, &earlier), after = sums_of(span, 3, &now);

	(void)state;
	assert_true(objective_has_new_downtime(&before, &after));
	assert_false(objective_has_new_downtime(&after, &after));
}

/* Of a month that began an hour ago, the windows have this hour only. */
static void a_month_pays_for_itself(void **state)
{
	const struct objective_period month = {NOW_S - HOUR_S, NOW_S, NOW_S + 30 * DAY_S};
	const struct span span[] = {
		{NOW_S - DAY_S, NOW_S - HOUR_S, DOWN, ""}, {NOW_S - HOUR_S, NOW_S, UP, ""}};
	struct objective_sums sums = sums_of(span, 2, &month);

	(void)state;
	assert_int_equal(objective_budget(&sums, TARGET).spent_s, 0);
	assert_int_equal(objective_exceeded_pace(&sums, TARGET), PACE_COUNT);
}

static void other_time_costs_nothing(void **state)
{
	const struct objective_period period = {NOW_S - 30 * DAY_S, NOW_S, 0};

	(void)state;
	for (enum ledger_state s = LEDGER_NOT_WATCHED; s < LEDGER_STATE_COUNT; s++) {
		struct span span[] = {
			{period.from_s, NOW_S - DAY_S, UP, ""}, {NOW_S - DAY_S, NOW_S, s, ""}};
		struct objective_sums sums = sums_of(span, 2, &period);
		bool costs = s == LEDGER_DOWN || s == LEDGER_DOWN_UNSEEN;
		assert_int_equal(objective_budget(&sums, TARGET).spent_s, costs ? DAY_S : 0);
		assert_int_equal(objective_exceeded_pace(&sums, TARGET), costs ? 0 : PACE_COUNT);
	}
}

/* One minute a day exceeds no pace, and uses up the 2592 s of 30 days all the same. */
static void a_budget_that_is_used_up_slowly_is_a_warning(void **state)
{
	struct objective_sums sums = {.period.seconds = {[UP] = 30 * DAY_S - 2591, [DOWN] = 2591},
		.long_s = {0, 60, 180},
		.short_s = {0, 0, 60}};

	(void)state;
	assert_int_equal(objective_severity(&sums, TARGET), SEVERITY_NONE);
	sums.period.seconds[UP]--;
	sums.period.seconds[DOWN]++;
	assert_int_equal(objective_exceeded_pace(&sums, TARGET), PACE_COUNT);
	assert_int_equal(objective_severity(&sums, TARGET), SEVERITY_WARNING);
	sums.short_s[PACE_COUNT - 1] = 0;
	assert_true(objective_is_exhausted(&sums, TARGET));
	assert_int_equal(objective_severity(&sums, TARGET), SEVERITY_NONE);
	assert_false(objective_is_exhausted(&(struct objective_sums){.rest_s = 0}, TARGET));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(paces_have_exact_limits),
		cmocka_unit_test(time_to_come_has_its_budget),
		cmocka_unit_test(time_to_come_of_monitors_that_are_not_checked),
		cmocka_unit_test(new_downtime_is_noticed_in_a_rolling_period),
		cmocka_unit_test(a_month_pays_for_itself),
		cmocka_unit_test(other_time_costs_nothing),
		cmocka_unit_test(a_budget_that_is_used_up_slowly_is_a_warning),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
