// SPDX-License-Identifier: MIT
/* The periods of reports and their business hours: what is accepted, and which seconds count. */
#include "coordinator/api/report_period.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static int64_t ms_of(const char *text)
{
	int64_t wall_ms;

	assert_int_equal(time_parse(text, &wall_ms), 0);
	return wall_ms;
}

static void periods_are_those_of_the_zone(void **state UNUSED)
{
	static const struct {
		bool (*parse)(const char *text, struct period *out);
		const char *text, *to_text, *zone, *from, *to;
	} cases[] = {
		{period_parse_month, "2026-12", NULL, "Asia/Tokyo", "2026-12-01T00:00:00+09:00",
			"2027-01-01T00:00:00+09:00"},
		{period_parse_quarter, "2026-Q1", NULL, "Europe/Berlin",
			"2026-01-01T00:00:00+01:00", "2026-04-01T00:00:00+02:00"},
		{period_parse_quarter, "2026-q4", NULL, "UTC", "2026-10-01T00:00:00Z",
			"2027-01-01T00:00:00Z"},
		{period_parse_year, "2024", NULL, "America/New_York", "2024-01-01T00:00:00-05:00",
			"2025-01-01T00:00:00-05:00"},
		{period_parse_year, "1970", NULL, "Asia/Tokyo", "1970-01-01T00:00:00Z",
			"1971-01-01T00:00:00+09:00"},
		{period_parse_from, "2025-04-01", "2026-03-31", "Asia/Tokyo",
			"2025-04-01T00:00:00+09:00", "2026-04-01T00:00:00+09:00"},
		{period_parse_from, "2026-05-05T10:00:00Z", "2026-05-05T11:00:00Z", "Asia/Tokyo",
			"2026-05-05T10:00:00Z", "2026-05-05T11:00:00Z"},
		{period_parse_from, "2027-01-10", NULL, "UTC", "2027-01-10T00:00:00Z",
			"2027-01-15T12:00:00Z"},
		{period_parse_from, "2028-01-10", NULL, "UTC", "2028-01-10T00:00:00Z",
			"2028-01-10T00:00:00Z"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct period p = {0};

		assert_true(cases[i].parse(cases[i].text, &p));
		assert_true(!cases[i].to_text || period_parse_to(cases[i].to_text, &p));
		struct window w = period_window(&p, cases[i].zone, ms_of("2027-01-15T12:00:00Z"));
		if (w.from_wall_ms != ms_of(cases[i].from) || w.to_wall_ms != ms_of(cases[i].to))
			fail_msg("%s in %s", cases[i].text, cases[i].zone);
	}
}

static void other_texts_are_refused(void **state UNUSED)
{
	static const char *const periods[] = {"", "26", "1969", "1969-12", "2026-00", "2026-13",
		"2026-1", "2026-Q0", "2026-Q5", "2026-Q11", "2026-02-30", "1969-12-31",
		"2026-12-24T09:00", "2026 "};
	static const char *const hours[] = {"", "09:00-18:00", "mon", "mo 09:00-18:00",
		"mon- 09:00-18:00", "mon 9:00-18:00", "mon 09:00-09:00", "mon 09:60-18:00",
		"mon 09:00-24:01", "mon 24:00-01:00", "mon 09:00-18:000", "mon 09:00-18:00,",
		"mon 09:00-18:00 tue 09:00-18:00"};
	struct business_hours h;
	struct period p;

	for (size_t i = 0; i < ARRAY_LEN(periods); i++)
		if (period_parse_month(periods[i], &p) || period_parse_quarter(periods[i], &p) ||
			period_parse_year(periods[i], &p) || period_parse_from(periods[i], &p))
			fail_msg("'%s' is accepted", periods[i]);
	for (size_t i = 0; i < ARRAY_LEN(hours); i++)
		if (business_hours_parse(hours[i], &h))
			fail_msg("'%s' is accepted", hours[i]);
}

/* March 2026 has 22 weekdays, 4 Saturdays and 5 Sundays. In Berlin, Sunday the 29th has no hour from 02:00. */
static void only_business_hours_count(void **state UNUSED)
{
	static const struct {
		const char *hours;
		int all_h, down_h;
	} cases[] = {
		{NULL, 31 * 24 - 1, 64},
		{"mon-sun 00:00-24:00", 31 * 24 - 1, 64},
		{"mon-fri 09:00-18:00", 22 * 9, 1},
		{"Monday-Friday 13:00-18:00,mon-fri 09:00-12:00", 22 * 8, 1},
		{"mon-fri 09:00-18:00, mon-fri 10:00-11:00, mon-fri 17:00-19:00", 22 * 10, 2},
		{"sat 22:00-06:00", 6 + 4 * 8 - 1, 8},
		{"sun-mon 08:00-10:00", 10 * 2, 3},
	};
	/* The outage lasts from Friday 17:00 to Monday 09:00. */
	const int64_t down_s = ms_of("2026-03-06T17:00:00+01:00") / 1000,
		      up_s = down_s + 64 * HOUR_S, now_s = up_s + 90 * DAY_S;
	const struct span span[] = {{0, down_s, LEDGER_UP, ""}, {down_s, up_s, LEDGER_DOWN, ""},
		{up_s, now_s, LEDGER_UP, ""}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct report_period p = {.now_s = now_s, .hours_text = cases[i].hours};
		struct availability a = {{0}};
		int64_t from_s, to_s, middle_s = down_s + 1800;

		assert_true(period_parse_month("2026-03", &p.period));
		assert_true(!p.hours_text || business_hours_parse(p.hours_text, &p.hours));
		report_period_bounds(&p, "Europe/Berlin", &from_s, &to_s);
		report_period_add(&p, "Europe/Berlin", &a, span, 3,
			(struct window){from_s * 1000, middle_s * 1000});
		report_period_add(&p, "Europe/Berlin", &a, span, 3,
			(struct window){middle_s * 1000, to_s * 1000});
		assert_int_equal(a.seconds[LEDGER_DOWN], cases[i].down_h * HOUR_S);
		assert_int_equal(a.seconds[LEDGER_UP], (cases[i].all_h - cases[i].down_h) * HOUR_S);
		assert_int_equal(a.seconds[LEDGER_NOT_WATCHED], 0);
		report_period_clear(&p);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(periods_are_those_of_the_zone),
		cmocka_unit_test(other_texts_are_refused),
		cmocka_unit_test(only_business_hours_count),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
