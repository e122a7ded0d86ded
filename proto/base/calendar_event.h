// SPDX-License-Identifier: MIT
/*
 * Calendar events as systemd.time(7) describes them for OnCalendar=: "Mon..Fri *-*-* 03:30:00
 * Europe/Berlin", or a short form such as "daily". Fractions of seconds and @SECONDS are refused.
 * Pure: times are local, and the zone is only a name here.
 */
#ifndef QUORATE_BASE_CALENDAR_EVENT_H
#define QUORATE_BASE_CALENDAR_EVENT_H

#include "quorate/attr.h"

#include <stdint.h>

#define CALENDAR_EVENT_ZONE_SIZE 65

/* A bit for each value. The bit of a year is its distance from 1970. */
struct calendar_set {
	uint64_t word[4];
};

struct calendar_event {
	struct calendar_set years, months, days, hours, minutes, seconds;
	unsigned weekdays;                   /* bit 0: Monday */
	bool from_end;                       /* day 1 is the last one of the month */
	char zone[CALENDAR_EVENT_ZONE_SIZE]; /* "": the event names none */
};

/* Returns 0, or -1 and in *WHY the end of a sentence about TEXT: "has an hour that is not from 0 to
 * 23". */
MUST_CHECK int calendar_event_parse(const char *text, struct calendar_event *out, const char **why);
/* The first occurrence of E at or after FROM_S, both in seconds since 1970-01-01 00:00 local time.
 * INT64_MAX: there is none. */
int64_t calendar_event_next(const struct calendar_event *e, int64_t from_s);

#endif
