// SPDX-License-Identifier: MIT
/*
 * Days and times of the clock on the wall, in the system's time zones (package tzdata). GLib reads
 * them: libc's own are those of one zone for the whole process.
 *
 * A time that the clocks skip is the first one after it; of a time that comes twice the first is
 * meant.
 */
#ifndef QUORATE_CALENDAR_ZONE_H
#define QUORATE_CALENDAR_ZONE_H

#include <stdint.h>

struct zone;
/* NAME: "Asia/Tokyo"; "UTC" is always known. NULL: there is no such zone. */
struct zone *zone_open(const char *name);
/* The same, but UTC if NAME is NULL or unknown. */
struct zone *zone_or_utc(const char *name);
void zone_close(struct zone *zone);
/* Valid while ZONE is open. */
const char *zone_name(struct zone *zone);
/* Calls FN with the name of each zone that is installed, in no order, and with UTC perhaps
 * twice. */
void zone_each_name(void (*fn)(void *arg, const char *name), void *arg);

/* What the clocks there show at WALL_MS, in seconds since 1970-01-01 00:00; and the day, since
 * 1970-01-01. */
int64_t zone_local_s(struct zone *zone, int64_t wall_ms);
int64_t zone_day(struct zone *zone, int64_t wall_ms);
/* "JST", or "+07" for a zone without letters. Valid while ZONE is open. */
const char *zone_abbreviation(struct zone *zone, int64_t wall_ms);
/* The instant at which the clocks there show LOCAL_S. */
int64_t zone_instant_ms(struct zone *zone, int64_t local_s);

struct day {
	int year;
	int month, month_day, month_days, weekday; /* 1 … 12, 1 …, 28 … 31, 0: Monday */
};
/* NUMBER: since 1970-01-01. */
struct day day_of(int64_t number);

#endif
