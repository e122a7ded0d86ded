// SPDX-License-Identifier: MIT
#include "proto/base/cron.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define DAY_MINUTES 1440

static const char *const months[] = {
	"jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec", NULL};
static const char *const weekdays[] = {"sun", "mon", "tue", "wed", "thu", "fri", "sat", NULL};

static const struct unit {
	int min, max;
	const char *const *names; /* of the values from `min` on; NULL: there are none */
	const char *why;
} units[] = {
	{0, 59, NULL, "has a minute that is not from 0 to 59"},
	{0, 23, NULL, "has an hour that is not from 0 to 23"},
	{1, 31, NULL, "has a day of the month that is not from 1 to 31"},
	{1, 12, months, "has a month that is not from 1 to 12, or jan to dec"},
	{0, 7, weekdays, "has a day of the week that is not from 0 to 7, or sun to sat"},
};
#define UNITS (sizeof(units) / sizeof(*units))

static const struct {
	const char *name, *means;
} short_forms[] = {{"@hourly", "0 * * * *"}, {"@daily", "0 0 * * *"}, {"@midnight", "0 0 * * *"},
	{"@weekly", "0 0 * * 0"}, {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
	{"@annually", "0 0 1 1 *"}};

/* Reads a number of at most two digits, or a name, and moves *AT past it. Returns -1 for anything
 * else. */
static int read_value(const char **at, const struct unit *unit)
{
	int value = 0, digits = 0;

	for (int i = 0; unit->names && unit->names[i]; i++) {
		if (strncasecmp(*at, unit->names[i], 3) != 0 || isalnum((unsigned char)(*at)[3]))
			continue;
		*at += 3;
		return unit->min + i;
	}
	for (; isdigit((unsigned char)**at) && digits < 3; digits++)
		value = 10 * value + (*(*at)++ - '0');
	return digits > 0 && digits < 3 ? value : -1;
}

/* One of "*", "5", "1-5", and with a step "1-5/2", "5/10" (from 5 on). */
static int read_range(const char **at, const struct unit *unit, uint64_t *set)
{
	int from = unit->min, to = unit->max, step = 1;

	if (**at == '*') {
		(*at)++;
	} else {
		from = to = read_value(at, unit);
		if (**at == '-') {
			(*at)++;
			to = read_value(at, unit);
		} else if (**at == '/') {
			to = unit->max;
		}
	}
	if (**at == '/') {
		static const struct unit any = {.min = 1};
		(*at)++;
		step = read_value(at, &any);
	}
	if (from < 0 || from < unit->min || to > unit->max || from > to || step < 1)
		return -1;
	for (int value = from; value <= to; value += step)
		*set |= UINT64_C(1) << value;
	return 0;
}

static int read_field(const char **at, const struct unit *unit, uint64_t *set)
{
	*set = 0;
	for (;; (*at)++) {
		if (read_range(at, unit, set) == -1)
			return -1;
		if (**at != ',')
			return **at == '\0' || isblank((unsigned char)**at) ? 0 : -1;
	}
}

/* Whether C matches a date that exists, unlike 30 February. */
static bool has_possible_date(const struct cron *c)
{
	static const int longest[] = {31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};

	if (!c->any_weekday)
		return true;
	for (int month = 1; month <= 12; month++)
		for (int day = 1; day <= longest[month - 1]; day++)
			if ((c->months >> month & 1) && (c->days >> day & 1))
				return true;
	return false;
}

static int read_fields(const char *at, struct cron *c, const char **why)
{
	uint64_t *const sets[] = {&c->minutes, &c->hours, &c->days, &c->months, &c->weekdays};

	for (size_t i = 0; i < UNITS; i++) {
		at += strspn(at, " \t");
		if (*at == '\0')
			return -1;
		if (i < 2 && *at == '*')
			c->follows_clock = true;
		if (i == 2)
			c->any_day = *at == '*';
		if (i == 4)
			c->any_weekday = *at == '*';
		if (read_field(&at, &units[i], sets[i]) == -1) {
			*why = units[i].why;
			return -1;
		}
	}
	return at[strspn(at, " \t")] == '\0' ? 0 : -1;
}

int cron_parse(const char *text, struct cron *out, const char **why)
{
	*out = (struct cron){0};
	*why = "is neither a cron expression of five fields nor a duration";
	if (strlen(text) > CRON_TEXT_MAX)
		return -1;
	for (size_t i = 0; i < sizeof(short_forms) / sizeof(*short_forms); i++)
		if (strcasecmp(text, short_forms[i].name) == 0)
			text = short_forms[i].means;
	if (read_fields(text, out, why) == -1)
		return -1;
	if (out->weekdays >> 7 & 1) /* 0 and 7 are both Sunday */
		out->weekdays |= 1;
	*why = "specifies a date that does not exist";
	return has_possible_date(out) ? 0 : -1;
}

bool cron_is_day(const struct cron *c, int month, int day, int weekday)
{
	bool by_day = c->days >> day & 1, by_weekday = c->weekdays >> weekday & 1;

	if (!(c->months >> month & 1))
		return false;
	return c->any_day || c->any_weekday ? by_day && by_weekday : by_day || by_weekday;
}

int cron_minute(const struct cron *c, int from)
{
	for (int minute = from; minute < DAY_MINUTES; minute++)
		if ((c->hours >> (minute / 60) & 1) && (c->minutes >> (minute % 60) & 1))
			return minute;
	return -1;
}
