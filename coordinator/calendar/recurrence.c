// SPDX-License-Identifier: MIT
#include "coordinator/calendar/recurrence.h"

#include "coordinator/calendar/zone.h"
#include "proto/base/member.h"
#include "quorate/duration.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define DAYS_AHEAD 70 /* two months without a 31st lie between two of them at most */

static const char *const weekdays[] = {
	"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday", NULL};
static const char *const ordinals[] = {"first", "second", "third", "fourth", "last"};
#define LAST 4

/* ---- days */

/* "first-monday": 0 … 4 and the weekday; -1: it is none. */
static int ordinal_of(const char *word, int *weekday)
{
	const char *dash = strchr(word, '-');

	for (int i = 0; dash && i <= LAST; i++) {
		if (strlen(ordinals[i]) == (size_t)(dash - word) &&
			memcmp(word, ordinals[i], (size_t)(dash - word)) == 0) {
			*weekday = name_index(weekdays, dash + 1, -1);
			return *weekday >= 0 ? i : -1;
		}
	}
	return -1;
}

/* "1" … "31", else 0. */
static int month_day_of(const char *word)
{
	int n = 0;

	if (word[0] == '0' || strlen(word) > 2)
		return 0;
	for (; isdigit((unsigned char)*word); word++)
		n = 10 * n + (*word - '0');
	return *word || n > 31 ? 0 : n;
}

bool recurrence_day_known(const char *word)
{
	int weekday;

	return strcmp(word, "day") == 0 || strcmp(word, "last") == 0 ||
	       name_index(weekdays, word, -1) >= 0 || month_day_of(word) > 0 ||
	       ordinal_of(word, &weekday) >= 0;
}

static bool means(const char *word, const struct day *day)
{
	int weekday, ordinal = ordinal_of(word, &weekday);

	if (ordinal == LAST)
		return weekday == day->weekday && day->month_day > day->month_days - 7;
	if (ordinal >= 0)
		return weekday == day->weekday && (day->month_day - 1) / 7 == ordinal;
	if (strcmp(word, "last") == 0)
		return day->month_day == day->month_days;
	return strcmp(word, "day") == 0 || name_index(weekdays, word, -1) == day->weekday ||
	       month_day_of(word) == day->month_day;
}

static bool is_on(const struct recurrence *r, int64_t number)
{
	struct day day = day_of(number);

	for (size_t i = 0; i < r->every.n; i++)
		if (means(r->every.item[i], &day))
			return true;
	return false;
}

/* ---- zones */

bool recurrence_zone_known(const char *name)
{
	struct zone *zone = zone_open(name);

	zone_close(zone);
	return zone != NULL;
}

char *calendar_day(const char *name, int64_t wall_ms, char out[CALENDAR_DAY_SIZE])
{
	struct day day = day_of(recurrence_day(name, wall_ms));

	snprintf(out, CALENDAR_DAY_SIZE, "%04d-%02d-%02d", day.year, day.month, day.month_day);
	return out;
}

/* GLib shares a zone that somebody has open. */
void *recurrence_hold(const char *name)
{
	return zone_or_utc(name);
}

void recurrence_let_go(void *held)
{
	zone_close(held);
}

int64_t recurrence_day(const char *name, int64_t wall_ms)
{
	struct zone *zone = zone_or_utc(name);
	int64_t day = zone_day(zone, wall_ms);

	zone_close(zone);
	return day;
}

int64_t recurrence_instant(const char *name, int64_t day, int minute)
{
	struct zone *zone = zone_or_utc(name);
	int64_t wall_ms = zone_instant_ms(zone, day * DAY_S + (int64_t)minute * 60);

	zone_close(zone);
	return wall_ms;
}

/* ---- windows */

static bool in_bounds(const struct recurrence *r, int64_t from_wall_ms)
{
	return (r->from_wall_ms < 0 || from_wall_ms >= r->from_wall_ms) &&
	       (r->to_wall_ms < 0 || from_wall_ms < r->to_wall_ms);
}

static struct window window_on(const struct recurrence *r, struct zone *zone, int64_t day)
{
	int64_t local_s = day * DAY_S + (int64_t)r->minute * 60,
		from_wall_ms = zone_instant_ms(zone, local_s),
		by_clock_ms = zone_instant_ms(zone, local_s + r->for_ms / 1000) + r->for_ms % 1000,
		elapsed_ms = from_wall_ms + r->for_ms;
	bool by_clock = !r->elapsed || (r->for_ms % DAY_MS == 0 && by_clock_ms > elapsed_ms);

	return (struct window){from_wall_ms, by_clock ? by_clock_ms : elapsed_ms};
}

bool recurrence_window(const struct recurrence *r, int64_t wall_ms, struct window *out)
{
	struct zone *zone = zone_open(r->zone);
	bool found = false;

	if (!zone)
		return false;
	int64_t first = zone_day(zone, wall_ms - r->for_ms) - 1,
		last = zone_day(zone, r->from_wall_ms > wall_ms ? r->from_wall_ms : wall_ms) +
		       DAYS_AHEAD;
	for (int64_t day = first; day <= last; day++) {
		if (!is_on(r, day))
			continue;
		struct window w = window_on(r, zone, day);
		if (w.to_wall_ms <= wall_ms || w.to_wall_ms <= w.from_wall_ms ||
			!in_bounds(r, w.from_wall_ms))
			continue;
		if (found && w.from_wall_ms > wall_ms)
			break;
		*out = w;
		found = true;
	}
	zone_close(zone);
	return found;
}

/* Two years have every length of a month, also a February of 28 days. */
#define CYCLE_MS (INT64_C(2) * 366 * 86400000)

bool recurrence_has_no_gap(const struct recurrence *r, int64_t wall_ms)
{
	struct recurrence unbounded = *r;
	void *held = recurrence_hold(r->zone);
	int64_t at_wall_ms = wall_ms;
	struct window w;

	unbounded.from_wall_ms = unbounded.to_wall_ms = -1;
	while (at_wall_ms < wall_ms + CYCLE_MS && recurrence_window(&unbounded, at_wall_ms, &w) &&
		w.from_wall_ms <= at_wall_ms)
		at_wall_ms = w.to_wall_ms;
	recurrence_let_go(held);
	return at_wall_ms >= wall_ms + CYCLE_MS;
}

int recurrence_minute(const char *text)
{
	int hour, minute;

	if (strlen(text) != 5 || text[2] != ':' || !isdigit((unsigned char)text[0]) ||
		!isdigit((unsigned char)text[1]) || !isdigit((unsigned char)text[3]) ||
		!isdigit((unsigned char)text[4]))
		return -1;
	hour = (text[0] - '0') * 10 + (text[1] - '0');
	minute = (text[3] - '0') * 10 + (text[4] - '0');
	return hour < 24 && minute < 60 ? hour * 60 + minute : -1;
}

/* ---- clocks and calendars on the wall */

struct wall_time wall_time(const char *name, int64_t wall_ms)
{
	struct zone *zone = zone_or_utc(name);
	int64_t number = zone_day(zone, wall_ms);
	int minute = (int)((zone_local_s(zone, wall_ms) - number * DAY_S) / MINUTE_S);
	const char *letters = zone_abbreviation(zone, wall_ms);
	struct day day = day_of(number);
	struct wall_time out = {.year = day.year,
		.month = day.month,
		.day = day.month_day,
		.hour = minute / 60,
		.minute = minute % 60};

	/* Zones without a name of their own are called "+07". */
	snprintf(out.zone, sizeof(out.zone), "%s%.9s",
		isalpha((unsigned char)*letters) ? "" : "UTC", letters);
	zone_close(zone);
	return out;
}

void wall_days(const char *name, int64_t wall_ms, int64_t *from_wall_ms, size_t n)
{
	struct zone *zone = zone_or_utc(name);
	int64_t today = zone_day(zone, wall_ms);

	for (size_t i = 0; i < n; i++)
		from_wall_ms[i] = zone_instant_ms(zone, (today - (int64_t)(n - 1 - i)) * DAY_S);
	zone_close(zone);
}
