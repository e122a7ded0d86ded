// SPDX-License-Identifier: MIT
/* The months of zones whose clocks change. libc's mktime() says when they begin. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/calendar/month.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <time.h>

/* The first second of a month by libc. */
static int64_t first_second(const char *zone, int year, int month)
{
	struct tm tm = {.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = 1, .tm_isdst = -1};

	setenv("TZ", zone, 1);
	tzset();
	return mktime(&tm);
}

static void months_begin_and_end_in_their_zone(void **state)
{
	static const struct {
		const char *zone;
		int year, month, hours;
	} cases[] = {
		{"UTC", 2026, 12, 744}, {"UTC", 2028, 2, 696}, {"Asia/Tokyo", 2026, 2, 672},
		{"Europe/Berlin", 2026, 3, 743}, {"Europe/Berlin", 2026, 10, 745},
		{"America/New_York", 2026, 11, 721}, {"Pacific/Kiritimati", 2026, 1, 744},
		{"Pacific/Apia", 2011, 12, 720}, /* has no 30th */
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct window month;
		assert_true(month_window(cases[i].zone, cases[i].year, cases[i].month, &month));
		assert_int_equal(month.from_wall_ms / 1000,
			first_second(cases[i].zone, cases[i].year, cases[i].month));
		assert_int_equal(
			month.to_wall_ms - month.from_wall_ms, (int64_t)cases[i].hours * 3600000);
	}
	struct window month;
	assert_true(
		month_around("Asia/Tokyo", INT64_C(1798729200000), &month)); /* 2026-12-31T15:00Z */
	assert_int_equal(month.from_wall_ms, INT64_C(1798729200000));
	assert_true(month_around("America/New_York", INT64_C(1798779600000) - 1, &month));
	assert_int_equal(month.to_wall_ms, INT64_C(1798779600000)); /* 2027-01-01T05:00Z */
	assert_false(month_window("Mars/Olympus", 2026, 1, &month));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(months_begin_and_end_in_their_zone),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
