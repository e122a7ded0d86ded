// SPDX-License-Identifier: MIT
/*
 * Cron expressions, recurrences, periods, times and durations. Six bytes are an instant, one chooses the time zone, and the rest is the text.
 * The next run is later than the instant, and a window or a month does not end before it.
 */
#include "coordinator/calendar/month.h"
#include "coordinator/calendar/period.h"
#include "coordinator/jobs/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

#define HEAD_BYTES 7

/* Among them are a change by half an hour, one at midnight, a day that was skipped, and negative summer time. */
static const char *const zones[] = {"UTC", "Asia/Tokyo", "Europe/Berlin", "Australia/Lord_Howe",
	"America/Santiago", "Pacific/Apia", "Europe/Dublin"};

static void try_cron(const char *text, const char *zone, int64_t wall_ms)
{
	struct schedule s = {0};
	const char *why = NULL;

	if (cron_parse(text, &s.cron, &why) == -1) {
		ensure(why && *why);
		return;
	}
	s.zone = zone_or_utc(zone);
	ensure(schedule_next(&s, wall_ms) > wall_ms);
	schedule_close(&s);
}

/* TEXT is "DAY TIME DURATION". */
static void try_recurrence(char *text, const char *zone, int64_t wall_ms)
{
	char *day = strsep(&text, " "), *minute = strsep(&text, " ");
	struct recurrence r = {.every = {.item = &day, .n = 1},
		.zone = zone,
		.elapsed = wall_ms % 2,
		.from_wall_ms = -1,
		.to_wall_ms = -1};
	struct window w;

	if (!text || !recurrence_day_known(day) || (r.minute = recurrence_minute(minute)) == -1 ||
		duration_parse(text, &r.for_ms) == -1 || r.for_ms == 0 ||
		r.for_ms > RECURRENCE_FOR_MAX_MS)
		return;
	if (recurrence_window(&r, wall_ms, &w))
		ensure(w.to_wall_ms > wall_ms && w.from_wall_ms <= w.to_wall_ms);
	if (month_around(zone, wall_ms, &w))
		ensure(w.from_wall_ms <= wall_ms && wall_ms < w.to_wall_ms);
}

static void try_period(const char *text, const char *zone, int64_t wall_ms)
{
	struct window week = {wall_ms, wall_ms + 7 * DAY_MS};
	struct business_hours hours;
	struct period p = {0};
	size_t n;

	if (period_parse_month(text, &p) || period_parse_quarter(text, &p) ||
		period_parse_year(text, &p) ||
		(period_parse_from(text, &p) && period_parse_to(text, &p))) {
		struct window w = period_window(&p, zone, wall_ms);
		ensure(w.from_wall_ms >= 0 && w.from_wall_ms <= w.to_wall_ms);
	}
	if (!business_hours_parse(text, &hours))
		return;
	struct window *w = business_hours_windows(&hours, zone, week, &n);
	for (size_t i = 0; i < n; i++)
		ensure(w[i].from_wall_ms >= (i ? w[i - 1].to_wall_ms : week.from_wall_ms) &&
			w[i].from_wall_ms < w[i].to_wall_ms && w[i].to_wall_ms <= week.to_wall_ms);
	free(w);
}

static void try_time(const char *text)
{
	char duration[DURATION_TEXT_SIZE], time[TIME_TEXT_SIZE];
	int64_t ms, again;

	if (duration_parse(text, &ms) == 0)
		ensure(duration_parse(duration_format(ms, duration), &again) == 0 && again == ms);
	if (time_parse(text, &ms) == 0 && ms >= 0 && ms < INT64_C(253402300800000))
		ensure(time_parse(time_format(ms, time), &again) == 0 && again == ms);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	int64_t wall_ms = 0;

	if (size_bytes < HEAD_BYTES || size_bytes > 512)
		return 0;
	for (int i = 0; i < HEAD_BYTES - 1; i++)
		wall_ms = wall_ms << 8 | data[i];
	wall_ms %= INT64_C(4102444800000); /* the year 2100 */
	const char *zone = zones[data[HEAD_BYTES - 1] % ARRAY_LEN(zones)];
	char *text = mem_strndup((const char *)data + HEAD_BYTES, size_bytes - HEAD_BYTES);

	zone_close(zone_open(text));
	try_cron(text, zone, wall_ms);
	try_time(text);
	try_period(text, zone, wall_ms);
	try_recurrence(text, zone, wall_ms);
	free(text);
	return 0;
}
