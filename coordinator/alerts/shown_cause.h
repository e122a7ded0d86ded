// SPDX-License-Identifier: MIT
/*
 * Chooses the one cause (messages/cause.h) under which a list shows a failure. Children inherit the
 * cause of a parent that is down.
 */
#ifndef QUORATE_ALERTS_SHOWN_CAUSE_H
#define QUORATE_ALERTS_SHOWN_CAUSE_H

#include "coordinator/alerts/alerts.h"
#include "proto/base/url.h"

struct shown_cause {
	/*
	 * "host", "monitor" if the failing monitor has no host, or "probes" if votes are missing.
	 * NULL: there is no cause.
	 */
	const char *type;
	char name[URL_HOST_SIZE]; /* the host, or the id of that monitor */
};

/* The cause for which MONITOR is down, or lacks votes. */
struct shown_cause shown_cause_of_monitor(const struct alerts *a, const struct id *monitor);
/* The cause that all present outages of the objective ID share. */
struct shown_cause shown_cause_of_objective(const struct alerts *a, const struct id *id);
/* Whether X and Y are the same cause. False if either is empty. */
bool shown_cause_is_same(const struct shown_cause *x, const struct shown_cause *y);

#endif
