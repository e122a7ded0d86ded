// SPDX-License-Identifier: MIT
/*
 * The period of a report, and the business hours within it. Both are written without a time zone,
 * because each organization has its own. Public holidays are not known here.
 */
#ifndef QUORATE_CALENDAR_PERIOD_H
#define QUORATE_CALENDAR_PERIOD_H

#include "coordinator/calendar/recurrence.h"

#include <stddef.h>

struct period_bound {
	enum {
		BOUND_NONE,
		BOUND_DAY, /* the midnight that begins the day `value`, counted from 1970-01-01 */
		BOUND_INSTANT /* `value` is wall_ms */
	} kind;
	int64_t value;
};

/* A period without `from` is the current month; one without `to` ends now. `to` is exclusive. */
struct period {
	struct period_bound from, to;
};

/* Each returns false if TEXT has another form, or is before 1970. */
bool period_parse_month(const char *text, struct period *out);   /* 2026-12 */
bool period_parse_quarter(const char *text, struct period *out); /* 2026-Q4 */
bool period_parse_year(const char *text, struct period *out);    /* 2026 */
/* Each sets one bound from TEXT: a date such as 2026-12-24, which is inclusive at either end, or an
 * RFC 3339 time. */
bool period_parse_from(const char *text, struct period *out);
bool period_parse_to(const char *text, struct period *out);

/* The whole period in ZONE (UTC if that is unknown), also the part after NOW_WALL_MS. It is empty
 * if its end is not after its start. */
struct window period_window(const struct period *p, const char *zone, int64_t now_wall_ms);

#define BUSINESS_RULES_MAX 14

struct business_hours {
	struct business_rule {
		unsigned weekdays; /* bit 0 is Monday */
		/* Minutes after the midnight of such a day. The end may be on the next day. */
		int from_minute, to_minute;
	} rule[BUSINESS_RULES_MAX];
	size_t n;
};

/* TEXT: "mon-fri 09:00-18:00, sat 22:00-02:00". Returns false for anything else. */
bool business_hours_parse(const char *text, struct business_hours *out);
/* The business hours of ZONE that are in WITHIN, sorted and without overlaps. The caller frees the
 * *N windows. */
struct window *business_hours_windows(
	const struct business_hours *hours, const char *zone, struct window within, size_t *n);

/* In a struct strings, replaces "mon" and "mon-fri" by the full names of these days, which older
 * versions can read too. */
void period_spell_weekdays(void *strings);

#endif
