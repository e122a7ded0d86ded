// SPDX-License-Identifier: MIT
/*
 * Finds the monitors whose outages lose recipients by a change of monitors or of receivers. The
 * planner decides, as it would for a real outage. The hours of routes make the result depend on the
 * time, so it runs for each case of the coming week (route_hours.h). Monitors that the same routes
 * select share these runs.
 */
#ifndef QUORATE_API_WARNINGS_REACH_CHANGE_H
#define QUORATE_API_WARNINGS_REACH_CHANGE_H

#include "coordinator/coordinator.h"
#include "coordinator/registry/receivers/receivers.h"

/* Why an outage would notify nobody, or wake nobody. */
enum reach_gap {
	GAP_NONE,
	GAP_NO_CHANNEL_YET,
	GAP_NO_CHANNEL, /* the change removes the last one */
	GAP_NO_ROUTE,
	GAP_FILTERS,  /* the kinds, severities or reasons of its routes or channels */
	GAP_HOURS,    /* at some times */
	GAP_SILENT,   /* an edit of the monitor lets a silent route select it */
	GAP_NO_WAKING /* somebody is still informed, but nobody is woken any more */
};

struct reach_loss {
	const struct monitor *monitor; /* as it will be */
	bool is_changed;               /* the monitor is part of the change */
	enum reach_gap gap;            /* GAP_NONE if it was no better before */
	/* As keys, the channels that it loses by its organization's first route; may be NULL. */
	const json_t *lost_channels;
};
typedef void (*reach_loss_fn)(void *arg, const struct reach_loss *loss);

struct reach_change;
/* Monitors outside of SCOPE, which is borrowed, are ignored. */
struct reach_change *reach_change_new(
	struct coordinator *c, const char *scope, reach_loss_fn fn, void *arg);
void reach_change_free(struct reach_change *x);
/* Both are copied, and OLD may be NULL. All receivers must be added before the first monitor. */
void reach_change_add_receivers(
	struct reach_change *x, const struct receivers *old, const struct receivers *now);
/* Examines a monitor at once. OLD is NULL for a new one, and NOW for one that is removed. */
void reach_change_add_monitor(
	struct reach_change *x, const struct monitor *old, const struct monitor *now);
/* Examines a few of the other monitors that the receivers concern. Returns false when none is
 * left. */
bool reach_change_step(struct reach_change *x);

#endif
