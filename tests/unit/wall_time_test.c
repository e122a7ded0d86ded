// SPDX-License-Identifier: MIT
/* What clocks and calendars on the wall show: zones with letters and without, and days of 23 and 25 hours. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/calendar/recurrence.h"
#include "proto/base/clock.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#include <stdio.h>

static int64_t instant(const char *text)
{
	int64_t wall_ms;

	assert_int_equal(time_parse(text, &wall_ms), 0);
	return wall_ms;
}

static void clocks_show_the_time_of_their_zone(void **state UNUSED)
{
	static const struct {
		const char *zone, *at, *shown;
	} cases[] = {
		{"Asia/Tokyo", "2026-12-31T15:30:00Z", "2027-01-01 00:30 JST"},
		{"Europe/Berlin", "2026-03-29T00:59:59Z", "2026-03-29 01:59 CET"},
		{"Europe/Berlin", "2026-03-29T01:00:00Z", "2026-03-29 03:00 CEST"},
		{"Asia/Kolkata", "2026-02-28T18:30:00Z", "2026-03-01 00:00 IST"},
		{"America/Sao_Paulo", "2026-12-24T02:59:00Z", "2026-12-23 23:59 UTC-03"},
		{"UTC", "2026-12-24T05:00:00Z", "2026-12-24 05:00 UTC"},
		{"Nowhere/Land", "2026-12-24T05:00:00Z", "2026-12-24 05:00 UTC"},
		{NULL, "2026-12-24T05:00:00Z", "2026-12-24 05:00 UTC"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct wall_time t = wall_time(cases[i].zone, instant(cases[i].at));
		char shown[64];
		snprintf(shown, sizeof(shown), "%04d-%02d-%02d %02d:%02d %s", t.year, t.month,
			t.day, t.hour, t.minute, t.zone);
		assert_string_equal(shown, cases[i].shown);
	}
}

static void days_begin_at_midnight(void **state UNUSED)
{
	int64_t from_wall_ms[3];

	wall_days("Europe/Berlin", instant("2026-03-30T12:00:00Z"), from_wall_ms, 3);
	assert_int_equal(from_wall_ms[0], instant("2026-03-27T23:00:00Z"));
	assert_int_equal(from_wall_ms[1] - from_wall_ms[0], 24 * HOUR_MS);
	assert_int_equal(from_wall_ms[2] - from_wall_ms[1], 23 * HOUR_MS);
	wall_days("Europe/Berlin", instant("2026-10-25T22:59:59Z"), from_wall_ms, 1);
	assert_int_equal(from_wall_ms[0], instant("2026-10-24T22:00:00Z"));
	wall_days("Europe/Berlin", instant("2026-10-25T23:00:00Z"), from_wall_ms, 2);
	assert_int_equal(from_wall_ms[1] - from_wall_ms[0], 25 * HOUR_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(clocks_show_the_time_of_their_zone),
		cmocka_unit_test(days_begin_at_midnight),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
