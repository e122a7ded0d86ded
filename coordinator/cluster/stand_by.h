// SPDX-License-Identifier: MIT
/* The time during which another coordinator works on the same database, and this one waits to take over. */
#ifndef QUORATE_STAND_BY_H
#define QUORATE_STAND_BY_H

#include "coordinator/coordinator.h"
#include "coordinator/store/place.h"
#include "proto/base/loop.h"

enum stand_by_turn {
	TURN_WORKS, /* this coordinator works now */
	TURN_ENDS,  /* the program was told to end */
	TURN_FAILED /* this coordinator cannot take part, which was logged */
};
/*
 * Joins the coordinators that share the database PLACE, and waits until it is this one's turn. C needs
 * its loop and its configuration; c->cluster is set while this coordinator is among the others.
 * SIGHUP calls RELOAD.
 */
MUST_CHECK enum stand_by_turn stand_by(struct coordinator *c, const struct store_place *place,
	void (*reload)(void *arg), void *arg);

#define STANDBY_MISSING_MS 60000 /* a restart does not take so long */

/* While this coordinator is active: sets its standby_problem, and calls changed() when that changes. */
struct standby_watch {
	struct coordinator *c;
	void (*changed)(void *arg);
	void *arg;
	struct timer timer;
	int64_t seen_at_ms; /* when another one was there */
};
void standby_watch_start(
	struct standby_watch *w, struct coordinator *c, void (*changed)(void *arg), void *arg);
void standby_watch_stop(struct standby_watch *w);

#endif
