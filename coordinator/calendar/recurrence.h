// SPDX-License-Identifier: MIT
/*
 * Windows of time that come again: every Monday at 02:00 in Tokyo for two hours. Pure, but for the
 * system's time zones (package tzdata), which GLib reads: libc's own are those of one zone for the
 * whole process.
 *
 * A window begins at a time of the clock on the wall, and ends at one, so adjacent windows have
 * no gap and no overlap when clocks change. A time that the clocks skip is the first one after it;
 * of a time that comes twice the first is meant. A day that a month does not have is left out.
 */
#ifndef QUORATE_RECURRENCE_H
#define QUORATE_RECURRENCE_H

#include "quorate/list.h"

#include <stdint.h>

#define RECURRENCE_FOR_MAX_MS (INT64_C(31) * 86400000)
#define RECURRENCE_DAYS_MAX   31 /* words in `every` */

struct recurrence {
	struct strings every; /* words, see recurrence_check_day */
	int minute;           /* of the day */
	int64_t for_ms;
	/* for_ms is elapsed time instead, as work needs it. Whole days still last until the same
	 * time of day, if that is later. */
	bool elapsed;
	const char *zone;
	int64_t from_wall_ms, to_wall_ms; /* windows begin in [from, to); negative: no bound */
};

struct window {
	int64_t from_wall_ms, to_wall_ms; /* the latter is not within */
};

/* The one that WALL_MS is in (of several that which ends last), else the next one. false: there is
 * none, or its zone is not known here. */
bool recurrence_window(const struct recurrence *r, int64_t wall_ms, struct window *out);

/* Whether each window from WALL_MS on lasts until another one has begun. The bounds of R are
 * ignored. */
bool recurrence_has_no_gap(const struct recurrence *r, int64_t wall_ms);

/* The day at WALL_MS by a clock in ZONE, as days since 1970-01-01; and the instant at which such a
 * clock shows MINUTE of DAY, by the rules above. A zone that is not known here is taken for UTC. */
int64_t recurrence_day(const char *zone, int64_t wall_ms);
int64_t recurrence_instant(const char *zone, int64_t day, int minute);

/* Many such questions about one zone are fast as long as it is held: it is read once then. */
void *recurrence_hold(const char *zone);
void recurrence_let_go(void *held);

/* "day", "monday" … "sunday", "1" … "31" and "last" (days of the month), "first-monday" …
 * "fourth-sunday", "last-friday". */
bool recurrence_day_known(const char *word);
#define RECURRENCE_DAYS                                                                            \
	"day, monday to sunday, 1 to 31 or last (of the month), first-monday to fourth-sunday, "   \
	"last-monday to last-sunday"
/* Whether NAME is a time zone of this system: "Asia/Tokyo"; "UTC" is always. */
bool recurrence_zone_known(const char *name);
#define CALENDAR_DAY_SIZE 32
/* The date of WALL_MS in ZONE (in UTC if that is not known here): "2026-12-24". Returns OUT. */
char *calendar_day(const char *zone, int64_t wall_ms, char out[CALENDAR_DAY_SIZE]);

/* "02:30" as a minute of the day, -1 for anything else. */
int recurrence_minute(const char *text);

/* ---- what clocks and calendars on the wall show. In a zone that is not known here it is UTC. */

#define ZONE_TEXT_SIZE 16
struct wall_time {
	int year, month, day, hour, minute;
	char zone[ZONE_TEXT_SIZE]; /* "JST", "UTC+07" */
};
struct wall_time wall_time(const char *zone, int64_t wall_ms);
/* When each of the last N days began, the present one included, which is the last. */
void wall_days(const char *zone, int64_t wall_ms, int64_t *from_wall_ms, size_t n);

#endif
