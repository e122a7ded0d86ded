// SPDX-License-Identifier: MIT
/*
 * Cron expressions, as crontab(5) describes them: five fields for minute, hour, day of the month,
 * month and day of the week, or a short form such as @daily. Pure: times are local, and the caller
 * applies the time zone.
 */
#ifndef QUORATE_BASE_CRON_H
#define QUORATE_BASE_CRON_H

#include "quorate/attr.h"

#include <stdint.h>

/* A bit for each value: minutes 0 … 59, hours 0 … 23, days 1 … 31, months 1 … 12, weekdays 0
 * (Sunday) … 6. */
struct cron {
	uint64_t minutes, hours, days, months, weekdays;
	/* The field begins with a star. If neither does, a day needs to match only one of the two
	 * fields. */
	bool any_day, any_weekday;
	/*
	 * The minute or the hour begins with a star. When the clocks change, cron(8) runs such a
	 * job by the new time at once: it makes up no skipped run, and runs it again in a repeated
	 * hour.
	 */
	bool follows_clock;
};

#define CRON_TEXT_MAX 256

/* Returns 0, or -1 and in *WHY the end of a sentence about TEXT: "has a minute that is not from 0
 * to 59". */
MUST_CHECK int cron_parse(const char *text, struct cron *out, const char **why);
/* Whether the job runs on such a day at all. */
bool cron_is_day(const struct cron *c, int month, int day, int weekday);
/* The first matching minute of the day (0 … 1439) at or after FROM; -1: there is none. */
int cron_minute(const struct cron *c, int from);

#endif
