// SPDX-License-Identifier: MIT
#include "proto/base/utc.h"

#define DAY_S       86400
#define EPOCH_DAY   719468 /* 1970-01-01 */
#define DAYS_IN_400 146097 /* years */

/* Days are counted from 0000-03-01, and years begin in March, so that a leap day is the last. */
static int64_t first_day(int64_t year, int month)
{
	return year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5;
}

int64_t utc_seconds(const struct tm *tm)
{
	int64_t day = first_day(tm->tm_year + 1900 - (tm->tm_mon < 2), (tm->tm_mon + 10) % 12) +
		      tm->tm_mday - 1;

	return (((day - EPOCH_DAY) * 24 + tm->tm_hour) * 60 + tm->tm_min) * 60 + tm->tm_sec;
}

struct tm utc_fields(int64_t seconds)
{
	int64_t since = seconds + (int64_t)EPOCH_DAY * DAY_S, day = since / DAY_S;
	int64_t year = day * 400 / DAYS_IN_400 + 1;
	int second = (int)(since % DAY_S);

	while (first_day(year, 0) > day)
		year--;
	int month = (int)(5 * (day - first_day(year, 0)) + 2) / 153;
	return (struct tm){.tm_year = (int)year - 1900 + (month >= 10),
		.tm_mon = (month + 2) % 12,
		.tm_mday = (int)(day - first_day(year, month)) + 1,
		.tm_hour = second / 3600,
		.tm_min = second / 60 % 60,
		.tm_sec = second % 60};
}
