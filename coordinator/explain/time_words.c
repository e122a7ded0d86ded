// SPDX-License-Identifier: MIT
#include "coordinator/explain/time_words.h"

#include "quorate/attr.h"
#include "quorate/duration.h"

#include <stdio.h>

char *time_words_day(char out[TIME_WORDS_SIZE], enum notification_language language, int year,
	int month, int day)
{
	static const char *const months[] = {"January", "February", "March", "April", "May", "June",
		"July", "August", "September", "October", "November", "December"};
	bool ja = language == NOTIFICATION_JAPANESE;
	char of_year[16] = "";

	if (year != 0)
		snprintf(of_year, sizeof(of_year), ja ? "%d年" : " %d", year);
	if (ja)
		snprintf(out, TIME_WORDS_SIZE, "%s%d月%d日", of_year, month, day);
	else
		snprintf(out, TIME_WORDS_SIZE, "%d %s%s", day, months[month - 1], of_year);
	return out;
}

char *time_words_span(char out[TIME_WORDS_SIZE], enum notification_language language, int64_t ms,
	bool abbreviated)
{
	static const struct {
		int64_t ms, from_ms;
		const char *name, *symbol, *ja;
	} units[] = {{DAY_MS, 2 * DAY_MS, "day", "days", "日"},
		{HOUR_MS, 2 * HOUR_MS, "hour", "h", "時間"},
		{MINUTE_MS, MINUTE_MS, "minute", "min", "分"}, {SECOND_MS, 0, "second", "s", "秒"}};
	size_t i = 0;

	while (i < ARRAY_LEN(units) - 1 && ms < units[i].from_ms)
		i++;
	long long count = ms < SECOND_MS ? 1 : ms / units[i].ms;
	if (language == NOTIFICATION_JAPANESE)
		snprintf(out, TIME_WORDS_SIZE, "%lld%s", count, units[i].ja);
	else
		snprintf(out, TIME_WORDS_SIZE, "%lld %s%s", count,
			abbreviated ? units[i].symbol : units[i].name,
			abbreviated || count == 1 ? "" : "s");
	return out;
}
