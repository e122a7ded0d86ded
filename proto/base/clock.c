// SPDX-License-Identifier: MIT
/* Time: the only file that asks the kernel for it. Also converts wall-clock times to text and back
 * (RFC 3339). */
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/utc.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

/* From 0001-01-01 to the end of 9999, since a year has four digits. */
#define WALL_MIN_MS (-62135596800000)
#define WALL_MAX_MS 253402300799999

/* Reading both clocks takes less than a microsecond, unless the program is interrupted. */
#define PAIR_APART_MAX_US 100
#define PAIR_TRIES        4

static int64_t now_us(clockid_t id)
{
	struct timespec ts;

	ensure(clock_gettime(id, &ts) == 0);
	return (int64_t)ts.tv_sec * 1000000 + ts.tv_nsec / 1000;
}

int64_t clock_now_ms(void)
{
	return now_us(CLOCK_MONOTONIC) / 1000;
}

int64_t clock_now_us(void)
{
	return now_us(CLOCK_MONOTONIC);
}

int64_t clock_boot_ms(void)
{
	return now_us(CLOCK_BOOTTIME) / 1000;
}

/* The coarse clocks advance only at the kernel's ticks, and together. */
int64_t clock_offset_us(void)
{
	struct timespec now, wall, again;

	for (int i = 0; i < PAIR_TRIES; i++) {
		ensure(clock_gettime(CLOCK_MONOTONIC_COARSE, &now) == 0 &&
			clock_gettime(CLOCK_REALTIME_COARSE, &wall) == 0 &&
			clock_gettime(CLOCK_MONOTONIC_COARSE, &again) == 0);
		if (again.tv_nsec == now.tv_nsec)
			break;
	}
	return ((int64_t)(wall.tv_sec - now.tv_sec) * 1000000000 + wall.tv_nsec - now.tv_nsec) /
	       1000;
}

int64_t clock_spent_us(void)
{
	return now_us(CLOCK_THREAD_CPUTIME_ID);
}

int64_t clock_wall_ms(void)
{
	return now_us(CLOCK_REALTIME) / 1000;
}

int64_t clock_wall_us(void)
{
	return now_us(CLOCK_REALTIME);
}

/* A second reading of the wall clock shows whether there was an interruption. The pair keeps the
 * first reading, so that the remaining error never makes a round trip shorter than it was. */
struct clock_pair clock_read_both(void)
{
	struct clock_pair pair;

	for (int i = 0; i < PAIR_TRIES; i++) {
		pair.wall_us = clock_wall_us();
		pair.now_us = clock_now_us();
		if (llabs(clock_wall_us() - pair.wall_us) <= PAIR_APART_MAX_US)
			break;
	}
	return pair;
}

static int64_t wall_ahead_ms(void)
{
	struct clock_pair pair = clock_read_both();

	return pair.wall_us / 1000 - pair.now_us / 1000;
}

int64_t clock_to_wall_ms(int64_t at_ms)
{
	return at_ms + wall_ahead_ms();
}

int64_t clock_from_wall_ms(int64_t wall_ms)
{
	return wall_ms - wall_ahead_ms();
}

static void put_digits(char *to, int n, int value)
{
	for (; n > 0; value /= 10)
		to[--n] = (char)('0' + value % 10);
}

/* Without printf() and strftime(), since each result has a time. */
char *time_format(int64_t wall_ms, char text[TIME_TEXT_SIZE])
{
	struct tm tm;
	int millis;

	if (wall_ms < WALL_MIN_MS)
		wall_ms = WALL_MIN_MS;
	if (wall_ms > WALL_MAX_MS)
		wall_ms = WALL_MAX_MS;
	millis = (int)(((wall_ms % 1000) + 1000) % 1000);
	tm = utc_fields((wall_ms - millis) / 1000);
	memcpy(text, "0000-00-00T00:00:00.000Z", TIME_TEXT_SIZE);
	put_digits(text, 4, tm.tm_year + 1900);
	put_digits(text + 5, 2, tm.tm_mon + 1);
	put_digits(text + 8, 2, tm.tm_mday);
	put_digits(text + 11, 2, tm.tm_hour);
	put_digits(text + 14, 2, tm.tm_min);
	put_digits(text + 17, 2, tm.tm_sec);
	put_digits(text + 20, 3, millis);
	return text;
}

/* Reads exactly N digits at *TEXT and moves *TEXT behind them. */
static bool digits(const char **text, int n, int *out)
{
	*out = 0;
	for (int i = 0; i < n; i++, (*text)++) {
		if (**text < '0' || **text > '9')
			return false;
		*out = *out * 10 + (**text - '0');
	}
	return true;
}

static bool literal(const char **text, const char *accepted)
{
	if (**text == '\0' || strchr(accepted, **text) == NULL)
		return false;
	(*text)++;
	return true;
}

/* Reads "Z" or "+09:00" as minutes east of UTC. */
static bool zone(const char **text, int *out_minutes)
{
	char sign = **text;
	int hours, minutes;

	*out_minutes = 0;
	if (!literal(text, "Zz+-"))
		return false;
	if (sign == 'Z' || sign == 'z')
		return true;
	if (!digits(text, 2, &hours) || !literal(text, ":") || !digits(text, 2, &minutes))
		return false;
	*out_minutes = (sign == '-' ? -1 : 1) * (hours * 60 + minutes);
	return hours < 24 && minutes < 60;
}

static int days_in_month(int year, int month)
{
	static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	bool leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;

	return days[month - 1] + (month == 2 && leap ? 1 : 0);
}

int time_parse(const char *text, int64_t *out_wall_ms)
{
	struct tm tm = {0};
	int year, month, millis = 0, weight = 100, east;

	if (!digits(&text, 4, &year) || !literal(&text, "-") || !digits(&text, 2, &month) ||
		!literal(&text, "-") || !digits(&text, 2, &tm.tm_mday) || !literal(&text, "Tt ") ||
		!digits(&text, 2, &tm.tm_hour) || !literal(&text, ":") ||
		!digits(&text, 2, &tm.tm_min) || !literal(&text, ":") ||
		!digits(&text, 2, &tm.tm_sec))
		return -1;
	if (literal(&text, ".")) {
		if (*text < '0' || *text > '9')
			return -1;
		for (; *text >= '0' && *text <= '9'; text++, weight /= 10)
			millis += (*text - '0') * weight;
	}
	if (!zone(&text, &east) || *text != '\0' || year < 1 || month < 1 || month > 12 ||
		tm.tm_mday < 1 || tm.tm_mday > days_in_month(year, month) || tm.tm_hour > 23 ||
		tm.tm_min > 59 || tm.tm_sec > 60) /* 60 is a leap second */
		return -1;
	tm.tm_year = year - 1900;
	tm.tm_mon = month - 1;
	*out_wall_ms = (utc_seconds(&tm) - east * 60) * 1000 + millis;
	return *out_wall_ms < WALL_MIN_MS || *out_wall_ms > WALL_MAX_MS ? -1 : 0;
}
