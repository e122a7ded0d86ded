// SPDX-License-Identifier: MIT
#include "coordinator/jobs/schedule.h"

#include "quorate/attr.h"
#include "quorate/duration.h"

#define DAYS_AHEAD                                                                                 \
	(8 * 366 + 1) /* from one 29th of February to the next, where a century lies between them */
#define GRACE_MAX_MS INT64_C(3600000)

void schedule_open(struct schedule *s, const struct monitor *m, const char *zone)
{
	const char *why, *name = m->expect.time_zone ? m->expect.time_zone : zone;

	*s = (struct schedule){
		.grace_ms = m->expect.grace_ms, .run_time_ms = m->expect.run_time_ms};
	if (duration_parse(m->target, &s->every_ms) == 0)
		return;
	s->every_ms = 0;
	(void)!cron_parse(m->target, &s->cron, &why); /* the monitor was accepted with it */
	s->zone = name ? zone_open(name) : NULL;
	if (!s->zone)
		s->zone = zone_open("UTC");
}

void schedule_close(struct schedule *s)
{
	zone_close(s->zone);
	*s = (struct schedule){0};
}

/* The first instant after AFTER_WALL_MS on the day NUMBER, from its minute FROM on; -1: there is none. */
static int64_t next_on_day(
	const struct schedule *s, int64_t number, int from, int64_t after_wall_ms)
{
	struct day day = day_of(number);

	if (!cron_is_day(&s->cron, day.month, day.month_day, (day.weekday + 1) % 7))
		return -1;
	for (int minute = from; (minute = cron_minute(&s->cron, minute)) != -1; minute++) {
		int64_t at_wall_ms =
			zone_instant_ms(s->zone, number * DAY_S + (int64_t)minute * 60);
		if (at_wall_ms > after_wall_ms)
			return at_wall_ms;
	}
	return -1;
}

int64_t schedule_next(const struct schedule *s, int64_t after_wall_ms)
{
	int64_t local_s, today, found;

	if (s->every_ms > 0)
		return after_wall_ms + s->every_ms;
	local_s = zone_local_s(s->zone, after_wall_ms);
	today = zone_day(s->zone,
		after_wall_ms); /* -1 in the west, while a clock that was not set shows 1970 */
	found = next_on_day(s, today, (int)((local_s - today * DAY_S) / 60), after_wall_ms);
	for (int64_t day = today + 1; found == -1 && day <= today + DAYS_AHEAD; day++)
		found = next_on_day(s, day, 0, after_wall_ms);
	return found == -1 ? INT64_MAX : found;
}

int64_t schedule_grace_ms(const struct schedule *s, int64_t due_wall_ms)
{
	int64_t between_ms;

	if (s->grace_ms != UNSET)
		return s->grace_ms;
	if (due_wall_ms == INT64_MAX)
		return GRACE_MAX_MS;
	between_ms = schedule_next(s, due_wall_ms) - due_wall_ms;
	return between_ms < GRACE_MAX_MS ? between_ms : GRACE_MAX_MS;
}
