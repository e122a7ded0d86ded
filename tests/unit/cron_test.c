// SPDX-License-Identifier: MIT
/* Cron expressions: what crontab(5) accepts, and which minutes of which days are meant. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/cron.h"
#include "quorate/attr.h"

#include <stdio.h>
#include <string.h>

/* The first three minutes of a day, as "03:30 04:30 -". */
static const char *minutes(const struct cron *c, char text[64])
{
	int minute = -1;
	size_t used = 0;

	text[0] = '\0';
	for (int i = 0; i < 3; i++) {
		minute = cron_minute(c, minute + 1);
		if (minute == -1) {
			snprintf(text + used, 64 - used, "%s-", used ? " " : "");
			break;
		}
		used += (size_t)snprintf(text + used, 64 - used, "%s%02d:%02d", used ? " " : "",
			minute / 60, minute % 60);
	}
	return text;
}

static void test_minutes(void **state UNUSED)
{
	static const struct {
		const char *text, *minutes;
	} rows[] = {
		{"30 3 * * *", "03:30 -"},
		{"0 9-17/4 * * *", "09:00 13:00 17:00"},
		{"*/25 23 * * *", "23:00 23:25 23:50"},
		{"59,0 0,23 * * *", "00:00 00:59 23:00"},
		{"50/5 0 * * *", "00:50 00:55 -"},
		{" 5\t4  * * * ", "04:05 -"},
		{"@daily", "00:00 -"},
		{"@Hourly", "00:00 01:00 02:00"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct cron c;
		const char *why;
		char text[64];
		if (cron_parse(rows[i].text, &c, &why) == -1)
			fail_msg("'%s' %s", rows[i].text, why);
		assert_string_equal(minutes(&c, text), rows[i].minutes);
	}
}

static void test_days(void **state UNUSED)
{
	/* 2026-12-25 is a Friday (5), the 27th a Sunday (0). */
	static const struct {
		const char *text;
		int month, day, weekday;
		bool is;
	} rows[] = {
		{"0 0 * * *", 12, 25, 5, true},
		{"0 0 25 * *", 12, 25, 5, true},
		{"0 0 24 * *", 12, 25, 5, false},
		{"0 0 * dec *", 12, 25, 5, true},
		{"0 0 * 1-11 *", 12, 25, 5, false},
		{"0 0 * * fri", 12, 25, 5, true},
		{"0 0 * * MON-FRI", 12, 27, 0, false},
		{"0 0 * * 7", 12, 27, 0, true},
		{"0 0 * * 0", 12, 27, 0, true},
		/* Both days are given: one is enough. */
		{"0 0 13 * fri", 12, 25, 5, true},
		{"0 0 25 * mon", 12, 25, 5, true},
		{"0 0 13 * mon", 12, 25, 5, false},
		/* A star with a step is a star. */
		{"0 0 */2 * fri", 12, 25, 5, true},
		{"0 0 */2 * fri", 12, 18, 5, false},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct cron c;
		const char *why;
		if (cron_parse(rows[i].text, &c, &why) == -1)
			fail_msg("'%s' %s", rows[i].text, why);
		if (cron_is_day(&c, rows[i].month, rows[i].day, rows[i].weekday) != rows[i].is)
			fail_msg("'%s' on %d-%d", rows[i].text, rows[i].month, rows[i].day);
	}
}

static void test_refused(void **state UNUSED)
{
	static const struct {
		const char *text, *why;
	} rows[] = {
		{"", "five fields"},
		{"* * * *", "five fields"},
		{"* * * * * *", "five fields"},
		{"@reboot", "minute"},
		{"60 * * * *", "minute"},
		{"-1 * * * *", "minute"},
		{"5-1 * * * *", "minute"},
		{"*/0 * * * *", "minute"},
		{"1,,2 * * * *", "minute"},
		{"1, * * * *", "minute"},
		{"000000000001 * * * *", "minute"},
		{"0 24 * * *", "hour"},
		{"0 0 0 * *", "day of the month"},
		{"0 0 32 * *", "day of the month"},
		{"0 0 L * *", "day of the month"},
		{"0 0 * 13 *", "month"},
		{"0 0 * january *", "month"},
		{"0 0 * * 8", "day of the week"},
		{"0 0 * * fri#2", "day of the week"},
		{"0 0 30 2 *", "does not exist"},
		{"0 0 31 apr,jun *", "does not exist"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct cron c;
		const char *why = "";
		if (cron_parse(rows[i].text, &c, &why) != -1)
			fail_msg("'%s' is accepted", rows[i].text);
		if (!strstr(why, rows[i].why))
			fail_msg("'%s' %s", rows[i].text, why);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_minutes),
		cmocka_unit_test(test_days),
		cmocka_unit_test(test_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
