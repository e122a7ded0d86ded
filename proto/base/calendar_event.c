// SPDX-License-Identifier: MIT
#include "proto/base/calendar_event.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define TEXT_MAX_BYTES 256
#define WORDS_MAX      4 /* days of the week, date, time, zone */
#define FIRST_YEAR     1970
#define LAST_YEAR      2199
#define ALL_WEEKDAYS   0x7f
#define KEY            "OnCalendar="

static const char no_event[] =
	"is not a duration, cron expression of five fields, or calendar event of systemd";

struct unit {
	int min, max;
	const char *why;
};
static const struct unit year_unit = {FIRST_YEAR, LAST_YEAR,
				 "has a year that is not from 1970 to 2199"},
			 month_unit = {1, 12, "has a month that is not from 1 to 12"},
			 day_unit = {1, 31, "has a day of the month that is not from 1 to 31"},
			 last_day_unit = {1, 28, "has a day after ~ that is not from 1 to 28"},
			 hour_unit = {0, 23, "has an hour that is not from 0 to 23"},
			 minute_unit = {0, 59, "has a minute that is not from 0 to 59"},
			 second_unit = {
				 0, 59, "has a second that is not a whole number from 0 to 59"};

static const struct {
	const char *name, *means;
} short_forms[] = {{"minutely", "*:*"}, {"hourly", "*:0"}, {"daily", "0:0"}, {"weekly", "Mon"},
	{"monthly", "*-1"}, {"quarterly", "1,4,7,10-1"}, {"semiannually", "1,7-1"},
	{"semi-annually", "1,7-1"}, {"biannually", "1,7-1"}, {"bi-annually", "1,7-1"},
	{"yearly", "1-1"}, {"annually", "1-1"}};

static bool has(const struct calendar_set *set, int bit)
{
	return set->word[bit / 64] >> bit % 64 & 1;
}

static void add_range(struct calendar_set *set, const struct unit *unit, int from, int to, int step)
{
	for (int value = from; value <= to; value += step) {
		int bit = unit == &year_unit ? value - FIRST_YEAR : value;
		set->word[bit / 64] |= UINT64_C(1) << bit % 64;
	}
}

/* ---- parsing */

/* Advances *AT past PREFIX, if the text begins with it. */
static bool skip(const char **at, const char *prefix)
{
	if (strncasecmp(*at, prefix, strlen(prefix)) != 0)
		return false;
	*at += strlen(prefix);
	return true;
}

/* Returns -1 if there is no number at *AT, or it is 100000 or more. */
static int read_number(const char **at)
{
	int value = isdigit((unsigned char)**at) ? 0 : -1;

	for (; isdigit((unsigned char)**at) && value < 100000; (*at)++)
		value = 10 * value + (**at - '0');
	return value < 100000 ? value : -1;
}

static int read_value(const char **at, const struct unit *unit)
{
	int value = read_number(at);

	if (unit == &year_unit && value >= 0 && value < 100)
		return value + (value < 70 ? 2000 : 1900);
	return value;
}

/* One of "5", "5..20", "5..20/3" and "5/10" (from 5 on). Like systemd, refuses a repetition that
 * never repeats. */
static int read_range(
	const char **at, const struct unit *unit, struct calendar_set *set, const char **why)
{
	int from = read_value(at, unit);
	bool bounded = skip(at, "..");
	int to = bounded ? read_value(at, unit) : from;
	bool repeats = skip(at, "/");
	int step = repeats ? read_number(at) : 1;

	if (from < unit->min || from > unit->max || to < from || step < 1)
		return -1;
	to -= (to - from) % step;
	if (repeats && !bounded) {
		if (unit == &last_day_unit) /* towards the end of the month */
			from = (from - 1) % step + 1;
		else
			to = unit->max;
		if (from + step > to) {
			*why = "has a repetition that is too large to occur";
			return -1;
		}
	}
	if (to > unit->max)
		return -1;
	add_range(set, unit, from, to, step);
	return 0;
}

/* TEXT is a star, or a list of ranges. */
static int read_set(
	const char *text, const struct unit *unit, struct calendar_set *set, const char **why)
{
	*why = strncmp(text, "*/", 2) == 0 ? "has */N, which a calendar event writes as 0/N or 1/N"
					   : unit->why;
	if (strcmp(text, "*") == 0) {
		add_range(set, unit, unit->min, unit->max, 1);
		return 0;
	}
	do {
		if (read_range(&text, unit, set, why) == -1)
			return -1;
	} while (skip(&text, ","));
	return *text ? -1 : 0;
}

static int read_weekday(const char **at)
{
	static const char *const names[][2] = {{"monday", "mon"}, {"tuesday", "tue"},
		{"wednesday", "wed"}, {"thursday", "thu"}, {"friday", "fri"}, {"saturday", "sat"},
		{"sunday", "sun"}};

	for (int i = 0; i < (int)ARRAY_LEN(names); i++)
		if (skip(at, names[i][0]) || skip(at, names[i][1]))
			return i;
	return -1;
}

static int read_weekdays(const char *at, struct calendar_event *e, const char **why)
{
	e->weekdays = 0;
	do {
		int from = read_weekday(&at), to = from;
		if (from == -1)
			return -1;
		*why = "has days of the week that are not a list or range from Mon to Sun";
		if (skip(&at, "..") || skip(&at, "-"))
			to = read_weekday(&at);
		if (to < from)
			return -1;
		for (; from <= to; from++)
			e->weekdays |= 1u << from;
	} while (skip(&at, ",") && *at);
	return *at ? -1 : 0;
}

/* [YEAR-]MONTH-DAY, or with ~ before the day. */
static int read_date(char *text, struct calendar_event *e, const char **why)
{
	char *day = strrchr(text, strchr(text, '~') ? '~' : '-'), *month;

	if (!day)
		return -1;
	e->from_end = *day == '~' && strcmp(day, "~*") != 0;
	*day++ = '\0';
	if ((month = strchr(text, '-')))
		*month++ = '\0';
	if (read_set(month ? text : "*", &year_unit, &e->years, why) == -1 ||
		read_set(month ? month : text, &month_unit, &e->months, why) == -1)
		return -1;
	return read_set(day, e->from_end ? &last_day_unit : &day_unit, &e->days, why);
}

/* HOUR:MINUTE[:SECOND] */
static int read_time(char *text, struct calendar_event *e, const char **why)
{
	const char *hour = strsep(&text, ":"), *minute = strsep(&text, ":");

	if (read_set(hour, &hour_unit, &e->hours, why) == -1 ||
		read_set(minute, &minute_unit, &e->minutes, why) == -1)
		return -1;
	return read_set(text ? text : "0", &second_unit, &e->seconds, why);
}

/* Each of the three parts may be left out. */
static int read_words(char **word, int n, struct calendar_event *e, const char **why)
{
	char every_day[] = "*-*", midnight[] = "0:0", *date = every_day, *time = midnight;
	bool weekdays = isalpha((unsigned char)word[0][0]);
	int i = weekdays;

	if (i < n && !strchr(word[i], ':'))
		date = word[i++];
	if (i < n && strchr(word[i], ':'))
		time = word[i++];
	if (i < n || (weekdays && read_weekdays(word[0], e, why) == -1))
		return -1;
	return read_date(date, e, why) == -1 ? -1 : read_time(time, e, why);
}

/* Returns the number of words, or -1 if there are too many. */
static int split(char *text, char *word[WORDS_MAX])
{
	int n = 0;

	for (char *next; (next = strsep(&text, " "));) {
		if (*next && n == WORDS_MAX)
			return -1;
		if (*next)
			word[n++] = next;
	}
	return n;
}

int calendar_event_parse(const char *text, struct calendar_event *out, const char **why)
{
	char copy[TEXT_MAX_BYTES + 1], long_form[16], *word[WORDS_MAX];
	int n;

	*out = (struct calendar_event){.weekdays = ALL_WEEKDAYS};
	*why = no_event;
	(void)skip(&text, KEY);
	if (snprintf(copy, sizeof(copy), "%s", text) > TEXT_MAX_BYTES ||
		(n = split(copy, word)) < 1)
		return -1;
	if (n > 1 && isalpha((unsigned char)word[n - 1][0])) {
		const char *zone = strcasecmp(word[--n], "UTC") == 0 ? "UTC" : word[n];
		if (snprintf(out->zone, sizeof(out->zone), "%s", zone) >= (int)sizeof(out->zone))
			return -1;
	}
	for (size_t i = 0; n == 1 && i < ARRAY_LEN(short_forms); i++) {
		if (strcasecmp(word[0], short_forms[i].name) != 0)
			continue;
		snprintf(long_form, sizeof(long_form), "%s", short_forms[i].means);
		word[0] = long_form;
	}
	if (read_words(word, n, out, why) == -1)
		return -1;
	*why = "specifies a date that does not exist";
	return calendar_event_next(out, 0) == INT64_MAX ? -1 : 0;
}

/* ---- the next time */

/* The first matching second of a day at or after FROM; -1: there is none. */
static int next_second(const struct calendar_event *e, int from)
{
	while (from < 86400) {
		if (!has(&e->hours, from / 3600))
			from += 3600 - from % 3600;
		else if (!has(&e->minutes, from / 60 % 60))
			from += 60 - from % 60;
		else if (!has(&e->seconds, from % 60))
			from++;
		else
			return from;
	}
	return -1;
}

/* The first day of a month, since 1970-01-01. MONTH 13 is the January of the next year. */
static int64_t first_day(int year, int month)
{
	return timegm(&(struct tm){.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = 1}) /
	       86400;
}

static int64_t next_in_month(const struct calendar_event *e, int year, int month, int64_t from_s)
{
	int64_t first = first_day(year, month), end = first_day(year, month + 1),
		today = from_s / 86400;

	for (int64_t day = first > today ? first : today; day < end; day++) {
		if (!has(&e->days, (int)(e->from_end ? end - day : day - first + 1)) ||
			!(e->weekdays >> (day + 3) % 7 & 1)) /* day 0 was a Thursday */
			continue;
		int second = next_second(e, day == today ? (int)(from_s % 86400) : 0);
		if (second != -1)
			return day * 86400 + second;
	}
	return INT64_MAX;
}

int64_t calendar_event_next(const struct calendar_event *e, int64_t from_s)
{
	time_t from = from_s > 0 ? (time_t)from_s : 0;
	int64_t found = INT64_MAX;
	struct tm tm;

	if (!gmtime_r(&from, &tm))
		return INT64_MAX;
	for (int year = tm.tm_year + 1900, month = tm.tm_mon + 1; year <= LAST_YEAR;
		year++, month = 1)
		for (; month <= 12 && has(&e->years, year - FIRST_YEAR); month++)
			if (has(&e->months, month) &&
				(found = next_in_month(e, year, month, from)) != INT64_MAX)
				return found;
	return found;
}
