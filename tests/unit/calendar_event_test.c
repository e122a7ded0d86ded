// SPDX-License-Identifier: MIT
/* Calendar events: what is accepted and when it is due, compared with the real `systemd-analyze calendar`. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/jobs/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "tests/unit/size.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#define TIMES     8
#define LIST_SIZE (TIMES * TIME_TEXT_SIZE + 1)

static void append(char list[LIST_SIZE], const char *day, const char *time)
{
	snprintf(list + strlen(list), LIST_SIZE - strlen(list), "%.10sT%.8s ", day, time);
}

/* Writes the next times of TEXT on a machine in ZONE. Returns whether TEXT is accepted. */
static bool by_systemd(const char *text, const char *zone, int64_t wall_ms, char list[LIST_SIZE])
{
	char *command = mem_printf("TZ=%s LC_ALL=C systemd-analyze calendar --iterations=%d "
				   "--base-time=@%lld -- '%s' 2>&1",
		zone, TIMES, (long long)wall_ms / 1000, text);
	FILE *out = popen(command, "r"); // NOLINT(cert-env33-c)
	char line[512];

	assert_non_null(out);
	while (fgets(line, sizeof(line), out)) {
		const char *end = strstr(line, " UTC\n");
		if (end && end - line > 20 && !strstr(line, " form: "))
			append(list, end - 19, end - 8);
	}
	int status = WEXITSTATUS(pclose(out));
	if (status > 1)
		fail_msg("%s: status %d", command, status);
	free(command);
	return status == 0;
}

static bool by_us(const char *text, const char *zone, int64_t wall_ms, char list[LIST_SIZE])
{
	const struct monitor m = {.target = (char *)(uintptr_t)text, .expect = &(struct expect){0}};
	char time[TIME_TEXT_SIZE];
	struct calendar_event event;
	struct schedule s;
	const char *why;

	if (calendar_event_parse(text, &event, &why) == -1)
		return strstr(why, "does not exist") !=
		       NULL; /* systemd accepts it, and never runs the job */
	schedule_open(&s, &m, zone);
	for (int i = 0; i < TIMES && (wall_ms = schedule_next(&s, wall_ms)) != INT64_MAX; i++) {
		time_format(wall_ms, time);
		append(list, time, time + 11);
	}
	schedule_close(&s);
	return true;
}

/* Returns whether both accept TEXT. */
static bool compare(const char *text, const char *zone, const char *after)
{
	char ours[LIST_SIZE] = "", theirs[LIST_SIZE] = "";
	int64_t wall_ms;

	assert_int_equal(time_parse(after, &wall_ms), 0);
	bool we = by_us(text, zone, wall_ms, ours), they = by_systemd(text, zone, wall_ms, theirs);
	if (we != they || strcmp(ours, theirs) != 0)
		fail_msg("'%s' in %s after %s\n   here: %s\nsystemd: %s", text, zone, after,
			we ? ours : "refused", they ? theirs : "refused");
	return we;
}

static void test_forms(void **state UNUSED)
{
	static const char *const accepted[] = {"minutely", "hourly", "Daily", "weekly", "monthly",
		"quarterly", "semiannually", "yearly", "annually", "daily utc",
		"weekly Pacific/Auckland", "Mon..Fri *-*-* 03:30:00", "Sat,Thu,Mon..Wed,Sat..Sun",
		"monday-Wednesday 9:5", "Wed, 17:48", "Fri *-*-13", "Mon *-02-29", "*:0/15",
		"*:*:0/20", "*:2/3", "8..17/4,23:00", "12,14,13,12:20,10,30", "*:0:*", "*-*-31",
		"*-*-1/5 4:00", "10-15", "29-03-05 05:40", "2030..2040/5-02..04-05", "2027/2-1-1",
		"*-02~03", "Mon *-05~07/1", "*-*~7/2", "*-*~1..6/2", "*-*~1,3", "*-*~28", "*-*~*",
		"*:0..70/40", "*-02-30", "2003-03-05", "05:40:23 America/New_York"};
	static const char *const refused[] = {"", "often", "Sat..Mon", "Mon..", "Monx", "24:00",
		"0:60", "0:0:60", "0:0:0:0", "*:*/5", "*:0/60", "*:50/10", "*:0/0", "*:5..3",
		"*:1,", "*-13-1", "*-*-0", "*-*-32", "*-*~29", "*-*~2/2", "*~1-1", "1969-1-1",
		"2200-1-1", "1-1-1-1", "3:00 *-*-*", "daily 3:00", "12", "*"};

	for (size_t i = 0; i < ARRAY_LEN(accepted); i++) {
		assert_true(compare(accepted[i], "UTC", "2026-12-24T03:30:00Z"));
		assert_true(compare(accepted[i], "Asia/Tokyo", "2028-02-28T14:59:30Z"));
	}
	for (size_t i = 0; i < ARRAY_LEN(refused); i++)
		assert_false(compare(refused[i], "UTC", "2026-12-24T03:30:00Z"));
}

static void test_summer_time(void **state UNUSED)
{
	static const char *const events[] = {"02:30", "hourly", "*:0,30", "1..3:15", "daily"};
	static const char *const changes[][2] = {{"Europe/Berlin", "2027-03-27T23:10:00Z"},
		{"Europe/Berlin", "2026-10-24T23:10:00Z"},
		{"America/New_York", "2027-03-14T05:10:00Z"},
		{"America/New_York", "2026-11-01T04:10:00Z"},
		{"America/Santiago", "2027-09-05T02:10:00Z"}};

	for (size_t i = 0; i < ARRAY_LEN(events); i++)
		for (size_t k = 0; k < ARRAY_LEN(changes); k++)
			assert_true(compare(events[i], changes[k][0], changes[k][1]));
}

static int draw(uint64_t *seed, int below)
{
	*seed = *seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (int)((*seed >> 33) % (uint64_t)below);
}

/* Some values are just beyond MAX. A repetition without an end is left to test_forms(): systemd 252 carries its excess into the next
 * day or hour, and may then miss a time. */
static const char *draw_set(uint64_t *seed, int min, int max, char text[32])
{
	int a = min + draw(seed, max - min + 1), b = a + draw(seed, max - a + 2);

	switch (draw(seed, 6)) {
	case 0:
		snprintf(text, 32, "%d", a);
		return text;
	case 1:
		snprintf(text, 32, "%d,%02d", b, a);
		return text;
	case 2:
		snprintf(text, 32, "%d..%d", a, b);
		return text;
	case 3:
		snprintf(text, 32, "%d..%d/%d", a, b, 1 + draw(seed, 9));
		return text;
	default:
		return "*";
	}
}

static void test_random(void **state UNUSED)
{
	static const char *const weekdays[] = {"", "", "Mon..Fri ", "Sun ", "Tue,Sat "};
	int n = (int)test_runs(test_size(150, 3000)), accepted = 0;
	uint64_t seed = 1;

	for (int i = 0; i < n; i++) {
		char set[5][32], text[200];
		const char *weekday = weekdays[draw(&seed, ARRAY_LEN(weekdays))];
		bool from_end = draw(&seed, 4) == 0;
		const char *month = draw_set(&seed, 1, 12, set[0]),
			   *day = draw_set(&seed, 1, from_end ? 14 : 31, set[1]),
			   *hour = draw_set(&seed, 0, 23, set[2]),
			   *minute = draw_set(&seed, 0, 59, set[3]),
			   *second = draw(&seed, 4) ? "0" : draw_set(&seed, 0, 59, set[4]);
		snprintf(text, sizeof(text), "%s*-%s%c%s %s:%s:%s", weekday, month,
			from_end ? '~' : '-', day, hour, minute, second);
		accepted += compare(text, "Asia/Tokyo", "2027-12-30T14:58:00Z");
	}
	assert_in_range(accepted, n / 2, n - 1);
}

static void test_errors(void **state UNUSED)
{
	static const char *const rows[][2] = {{"often", "is not a duration"}, {"*:*/5", "0/N"},
		{"25:00", "an hour"}, {"0:0:1.5", "whole number"}, {"Fri..Mon", "days of the week"},
		{"*:0/90", "repetition"}, {"*-02-30", "does not exist"}};
	struct calendar_event event;
	const char *why;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (calendar_event_parse(rows[i][0], &event, &why) == 0 || !strstr(why, rows[i][1]))
			fail_msg("'%s' %s", rows[i][0], why);
	assert_int_equal(calendar_event_parse("OnCalendar=daily Asia/Tokyo", &event, &why), 0);
	assert_string_equal(event.zone, "Asia/Tokyo");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_forms),
		cmocka_unit_test(test_summer_time),
		cmocka_unit_test(test_random),
		cmocka_unit_test(test_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
