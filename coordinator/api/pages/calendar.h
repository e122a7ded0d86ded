// SPDX-License-Identifier: MIT
#ifndef QUORATE_PAGES_CALENDAR_H
#define QUORATE_PAGES_CALENDAR_H

#include "coordinator/registry/receivers.h"

struct rota_calendar {
	const struct rota *rota;
	const char *zone, *organization;
	int64_t now_wall_ms;
};
/* The turns of a rota as iCalendar text, from a month ago until half a year from now. The caller frees it. */
char *rota_calendar_text(const struct rota_calendar *calendar);

#endif
