// SPDX-License-Identifier: MIT
/* Standby mode: another coordinator is active on the same database, and this one waits to take
 * over. */
#ifndef QUORATE_STAND_BY_H
#define QUORATE_STAND_BY_H

#include "coordinator/coordinator.h"
#include "coordinator/store/place.h"
#include "proto/base/loop.h"

enum stand_by_turn {
	TURN_ACTIVE, /* this coordinator is active now */
	TURN_ENDS,   /* a signal has requested the exit */
	TURN_FAILED  /* this coordinator cannot join; the error was logged */
};
/*
 * Joins the coordinators that share the database PLACE, and waits until this one becomes active.
 * C needs its loop and its configuration; c->cluster is set while this coordinator is a member.
 * SIGHUP calls RELOAD.
 */
MUST_CHECK enum stand_by_turn stand_by(struct coordinator *c, const struct store_place *place,
	void (*reload)(void *arg), void *arg);

#define STANDBY_MISSING_MS 60000 /* longer than a restart takes */

/* While this coordinator is active: sets its standby_problem, and calls changed() when that
 * changes. */
struct standby_watch {
	struct coordinator *c;
	void (*changed)(void *arg);
	void *arg;
	struct timer timer;
	int64_t seen_at_ms; /* when another coordinator was last present */
};
void standby_watch_start(
	struct standby_watch *w, struct coordinator *c, void (*changed)(void *arg), void *arg);
void standby_watch_stop(struct standby_watch *w);

#endif
