// SPDX-License-Identifier: MIT
/* The time that a report covers, as the query of a request gives it: a period, and optionally
 * business hours. */
#ifndef QUORATE_API_REPORT_PERIOD_H
#define QUORATE_API_REPORT_PERIOD_H

#include "coordinator/api/handlers.h"
#include "coordinator/calendar/period.h"
#include "coordinator/core/availability/ledger.h"

#define REPORT_PERIOD_QUERY "month quarter year from to hours"

struct report_period {
	struct period period;
	int64_t now_s;
	const char *hours_text; /* borrowed from the request; NULL: all hours count */
	struct business_hours hours;
	/* owned: the business hours of each time zone that was needed so far */
	struct zone_hours *zones;
};

/* Returns false after responding with the error. OUT then needs no report_period_clear(). */
bool report_period_query(struct api_request *r, int64_t now_s, struct report_period *out);
void report_period_clear(struct report_period *p);
/* The part of the period in ZONE that is over. */
void report_period_bounds(
	const struct report_period *p, const char *zone, int64_t *from_s, int64_t *to_s);
/* As availability_add(), but only for the business hours of ZONE, if there are any. PART is within
 * the period. */
void report_period_add(struct report_period *p, const char *zone, struct availability *a,
	const struct span *span, size_t n, struct window part);

#endif
