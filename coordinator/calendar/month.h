// SPDX-License-Identifier: MIT
/* The months of a time zone. */
#ifndef QUORATE_MONTH_H
#define QUORATE_MONTH_H

#include "coordinator/calendar/recurrence.h"

/* From the first instant of MONTH (1 … 12) in ZONE to that of the next month. false: the zone is
 * not known here. */
bool month_window(const char *zone, int year, int month, struct window *out);
/* The month of ZONE that WALL_MS is in. */
bool month_around(const char *zone, int64_t wall_ms, struct window *out);

#endif
