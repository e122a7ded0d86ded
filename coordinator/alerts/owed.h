// SPDX-License-Identifier: MIT
/*
 * Lists the planned notifications of the open alerts, so that the watchdog can detect overdue ones.
 * It never runs the planner, and changes no alert.
 */
#ifndef QUORATE_ALERTS_OWED_H
#define QUORATE_ALERTS_OWED_H

#include "proto/alert.h"

struct alerts;

/*
 * PLANNED_WALL_MS is the time at which CHANNEL is to be notified of ALERT or woken for it; UNSET:
 * nothing is planned.
 */
typedef void (*alerts_planned_fn)(
	void *arg, const struct alert *alert, const char *channel, int64_t planned_wall_ms);
/*
 * Calls FN for the recipients of the next few alerts that are open, neither acknowledged nor
 * suppressed, and supported by the votes. Returns whether more alerts remain; after the last one,
 * the next call starts over. FN must not change any alert.
 */
bool alerts_scan_planned(struct alerts *a, alerts_planned_fn fn, void *arg);

#endif
