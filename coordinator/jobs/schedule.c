// SPDX-License-Identifier: MIT
#include "coordinator/jobs/schedule.h"

#include "quorate/duration.h"

/* From one 29th of February to the next, where a century lies between them. */
#define DAYS_AHEAD   (8 * 366 + 1)
#define GRACE_MAX_MS INT64_C(3600000)
#define EARLY_MIN_MS INT64_C(30000)
#define EARLY_MAX_MS INT64_C(300000)
#define SHIFT_MAX_MS INT64_C(10800000) /* by which clocks are put back */

void schedule_open(struct schedule *s, const struct monitor *m, const char *zone)
{
	const char *why, *name = m->expect->time_zone ? m->expect->time_zone : zone;

	*s = (struct schedule){.grace_ms = m->expect->grace_ms,
		.early_ms = m->expect->early_ms,
		.run_time_ms = m->expect->run_time_ms};
	if (duration_parse(m->target, &s->every_ms) == 0)
		return;
	s->every_ms = 0;
	/* The monitor was accepted with one of both. */
	s->is_event = cron_parse(m->target, &s->cron, &why) == -1 &&
		      calendar_event_parse(m->target, &s->event, &why) == 0;
	s->zone = zone_or_utc(s->is_event && s->event.zone[0] ? s->event.zone : name);
}

void schedule_close(struct schedule *s)
{
	zone_close(s->zone);
	*s = (struct schedule){0};
}

/* The first local time of CRON from FROM_S on; INT64_MAX: there is none. */
static int64_t cron_next(const struct cron *cron, int64_t from_s)
{
	/* FROM_S is negative in the west, while a clock that was not set shows 1970. */
	int64_t from = from_s > 0 ? (from_s + 59) / 60 : 0, today = from / 1440;

	for (int64_t number = today; number <= today + DAYS_AHEAD; number++) {
		struct day day = day_of(number);
		if (!cron_is_day(cron, day.month, day.month_day, (day.weekday + 1) % 7))
			continue;
		int minute = cron_minute(cron, number == today ? (int)(from % 1440) : 0);
		if (minute != -1)
			return number * DAY_S + (int64_t)minute * 60;
	}
	return INT64_MAX;
}

static int64_t next_local(const struct schedule *s, int64_t from_s)
{
	return s->is_event ? calendar_event_next(&s->event, from_s) : cron_next(&s->cron, from_s);
}

/* What the clocks would show at WALL_MS if a change that is near had been made already. */
static int64_t changed_local_s(const struct schedule *s, int64_t wall_ms)
{
	return zone_local_s(s->zone, wall_ms + SHIFT_MAX_MS) - SHIFT_MAX_MS / 1000;
}

/*
 * When the clocks change, reports are due as the program that starts the job runs it:
 *
 *                              a skipped time          a repeated time
 *   cron, fixed time           runs at the change      runs the first time
 *   cron, * in minute or hour  does not run            runs twice
 *   systemd                    does not run            runs the first time
 */
int64_t schedule_next(const struct schedule *s, int64_t after_wall_ms)
{
	if (s->every_ms > 0)
		return after_wall_ms + s->every_ms;
	bool twice = !s->is_event && s->cron.follows_clock, skips = s->is_event || twice;
	int64_t local_s = zone_local_s(s->zone, after_wall_ms), repeated_wall_ms = INT64_MAX,
		last_s = local_s + INT64_C(250) * 366 * DAY_S; /* each time may be a skipped one */

	if (twice && changed_local_s(s, after_wall_ms) < local_s)
		local_s = changed_local_s(s, after_wall_ms);
	while ((local_s = next_local(s, local_s + 1)) < last_s) {
		int64_t first = zone_instant_ms(s->zone, local_s),
			second = first + (local_s - changed_local_s(s, first)) * 1000;
		if (skips && zone_local_s(s->zone, first) != local_s)
			continue;
		if (first > after_wall_ms)
			return first < repeated_wall_ms ? first : repeated_wall_ms;
		if (twice && second > after_wall_ms && second < repeated_wall_ms &&
			zone_local_s(s->zone, second) == local_s)
			repeated_wall_ms = second;
	}
	return repeated_wall_ms;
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

int64_t schedule_early_ms(const struct schedule *s, int64_t due_wall_ms)
{
	int64_t tenth_ms;

	if (s->early_ms != UNSET)
		return s->early_ms;
	if (s->every_ms > 0 || due_wall_ms == INT64_MAX)
		return EARLY_MIN_MS;
	tenth_ms = (schedule_next(s, due_wall_ms) - due_wall_ms) / 10;
	return tenth_ms < EARLY_MIN_MS   ? EARLY_MIN_MS
	       : tenth_ms < EARLY_MAX_MS ? tenth_ms
					 : EARLY_MAX_MS;
}
