// SPDX-License-Identifier: MIT
#include "coordinator/calendar/period.h"

#include "coordinator/calendar/month.h"
#include "coordinator/calendar/zone.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define DAY_MINUTES (24 * 60)

/* Whether TEXT begins with FORM, in which 9 stands for any digit. */
static bool begins_with_form(const char *text, const char *form)
{
	for (; *form; form++, text++)
		if (*form == '9' ? !isdigit((unsigned char)*text)
				 : toupper((unsigned char)*text) != *form)
			return false;
	return true;
}

static bool has_form(const char *text, const char *form)
{
	return begins_with_form(text, form) && text[strlen(form)] == '\0';
}

static int number_at(const char *digits)
{
	return (int)strtol(digits, NULL, 10);
}

/* ---- periods */

/* MONTH may be more than 12. */
static struct period_bound first_day(int year, int month)
{
	struct tm tm = {.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = 1};

	return (struct period_bound){BOUND_DAY, (int64_t)timegm(&tm) / DAY_S};
}

static bool set_months(struct period *out, int year, int month, int months)
{
	if (year < 1970 || month < 1 || month > 12)
		return false;
	*out = (struct period){first_day(year, month), first_day(year, month + months)};
	return true;
}

bool period_parse_month(const char *text, struct period *out)
{
	return has_form(text, "9999-99") &&
	       set_months(out, number_at(text), number_at(text + 5), 1);
}

bool period_parse_quarter(const char *text, struct period *out)
{
	return has_form(text, "9999-Q9") &&
	       set_months(out, number_at(text), 3 * number_at(text + 6) - 2, 3);
}

bool period_parse_year(const char *text, struct period *out)
{
	return has_form(text, "9999") && set_months(out, number_at(text), 1, 12);
}

static bool parse_bound(const char *text, int days_later, struct period_bound *out)
{
	bool is_date = has_form(text, "9999-99-99");
	char midnight[TIME_TEXT_SIZE];
	int64_t wall_ms;

	snprintf(midnight, sizeof(midnight), "%.10sT00:00:00Z", text);
	if (time_parse(is_date ? midnight : text, &wall_ms) == -1 || wall_ms < 0)
		return false;
	*out = is_date ? (struct period_bound){BOUND_DAY, wall_ms / DAY_MS + days_later}
		       : (struct period_bound){BOUND_INSTANT, wall_ms};
	return true;
}

bool period_parse_from(const char *text, struct period *out)
{
	return parse_bound(text, 0, &out->from);
}

bool period_parse_to(const char *text, struct period *out)
{
	return parse_bound(text, 1, &out->to);
}

/* East of Greenwich, 1970 begins before the first instant that can be written. */
static int64_t instant_of(struct period_bound bound, const char *zone)
{
	int64_t wall_ms =
		bound.kind == BOUND_DAY ? recurrence_instant(zone, bound.value, 0) : bound.value;

	return wall_ms > 0 ? wall_ms : 0;
}

struct window period_window(const struct period *p, const char *zone, int64_t now_wall_ms)
{
	struct window w = {0};

	if (p->from.kind == BOUND_NONE) {
		if (!month_around(zone, now_wall_ms, &w))
			(void)month_around("UTC", now_wall_ms, &w);
		return w;
	}
	w.from_wall_ms = instant_of(p->from, zone);
	w.to_wall_ms = p->to.kind == BOUND_NONE ? now_wall_ms : instant_of(p->to, zone);
	if (w.to_wall_ms < w.from_wall_ms)
		w.to_wall_ms = w.from_wall_ms;
	return w;
}

/* ---- business hours */

static const char *const weekdays[] = {
	"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"};

/* Reads "mon" or "monday" at *AT. Returns 0 for Monday, and -1 for no weekday. */
static int take_weekday(const char **at)
{
	size_t n = 0;

	while (isalpha((unsigned char)(*at)[n]))
		n++;
	for (int day = 0; day < 7; day++)
		if ((n == 3 || n == strlen(weekdays[day])) &&
			strncasecmp(*at, weekdays[day], n) == 0) {
			*at += n;
			return day;
		}
	return -1;
}

/* Reads "sat" or "mon-fri"; a range may cross the end of the week. Returns 0 for anything else. */
static unsigned take_weekdays(const char **at)
{
	int day = take_weekday(at), last = day;
	unsigned days = 0;

	if (**at == '-') {
		++*at;
		last = take_weekday(at);
	}
	if (day == -1 || last == -1)
		return 0;
	for (; day != last; day = (day + 1) % 7)
		days |= 1U << day;
	return days | 1U << last;
}

void period_spell_weekdays(void *strings)
{
	struct strings *list = strings, out = {0};

	for (size_t i = 0; i < list->n; i++) {
		const char *at = list->item[i];
		unsigned days = take_weekdays(&at);
		if (days == 0 || *at) {
			strings_add(&out, list->item[i]);
			continue;
		}
		for (int day = 0; day < 7; day++)
			if (days >> day & 1 && !strings_have(&out, weekdays[day]))
				strings_add(&out, mem_strdup(weekdays[day]));
		free(list->item[i]);
	}
	free(list->item);
	*list = out;
}

/* TEXT begins with the form 99:99. Returns -1 for no time from 00:00 to 24:00. */
static int minute_at(const char *text)
{
	int minute = number_at(text + 3), all = 60 * number_at(text) + minute;

	return minute < 60 && all <= DAY_MINUTES ? all : -1;
}

static bool take_rule(const char **at, struct business_rule *out)
{
	static const char form[] = "99:99-99:99";

	*at += strspn(*at, " ");
	out->weekdays = take_weekdays(at);
	*at += strspn(*at, " ");
	if (!out->weekdays || !begins_with_form(*at, form) ||
		isdigit((unsigned char)(*at)[strlen(form)]))
		return false;
	out->from_minute = minute_at(*at);
	out->to_minute = minute_at(*at + 6);
	if (out->from_minute == -1 || out->from_minute == DAY_MINUTES || out->to_minute == -1 ||
		out->to_minute == out->from_minute)
		return false;
	if (out->to_minute < out->from_minute)
		out->to_minute += DAY_MINUTES;
	*at += strlen(form);
	*at += strspn(*at, " ");
	return true;
}

static int by_start(const void *a, const void *b)
{
	return ((const struct business_rule *)a)->from_minute -
	       ((const struct business_rule *)b)->from_minute;
}

/* The rules are sorted, so that their windows come in the order of time. */
bool business_hours_parse(const char *text, struct business_hours *out)
{
	for (out->n = 0; out->n < BUSINESS_RULES_MAX && take_rule(&text, &out->rule[out->n]);
		text++) {
		out->n++;
		if (*text != ',') {
			qsort(out->rule, out->n, sizeof(*out->rule), by_start);
			return *text == '\0';
		}
	}
	return false;
}

/* Appends the part of W that is in WITHIN to the N windows of LIST, none of which begins later.
 * Returns their new number. */
static size_t append_window(struct window *list, size_t n, struct window w, struct window within)
{
	if (w.from_wall_ms < within.from_wall_ms)
		w.from_wall_ms = within.from_wall_ms;
	if (w.to_wall_ms > within.to_wall_ms)
		w.to_wall_ms = within.to_wall_ms;
	if (w.from_wall_ms >= w.to_wall_ms)
		return n;
	if (n == 0 || w.from_wall_ms > list[n - 1].to_wall_ms)
		list[n++] = w;
	else if (w.to_wall_ms > list[n - 1].to_wall_ms)
		list[n - 1].to_wall_ms = w.to_wall_ms;
	return n;
}

struct window *business_hours_windows(
	const struct business_hours *hours, const char *zone, struct window within, size_t *n)
{
	struct zone *z = zone_or_utc(zone);
	/* The hours of the day before may last beyond midnight. */
	int64_t first = zone_day(z, within.from_wall_ms) - 1,
		last = zone_day(z, within.to_wall_ms) + 1;
	struct window *list = mem_array((size_t)(last - first + 1) * hours->n + 1, sizeof(*list));

	*n = 0;
	for (int64_t day = first; day <= last; day++) {
		unsigned weekday = 1U << (day % 7 + 10) % 7; /* day 0 is a Thursday */

		for (const struct business_rule *r = hours->rule; r < hours->rule + hours->n; r++) {
			if (!(r->weekdays & weekday))
				continue;
			struct window w = {
				zone_instant_ms(z, day * DAY_S + r->from_minute * MINUTE_S),
				zone_instant_ms(z, day * DAY_S + r->to_minute * MINUTE_S)};
			*n = append_window(list, *n, w, within);
		}
	}
	zone_close(z);
	return list;
}
