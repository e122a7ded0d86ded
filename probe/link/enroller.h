// SPDX-License-Identifier: MIT
/*
 * The requests of a probe with an enrolment key. It enrols before its first session, and again
 * while it gets no responses, since the coordinator may have removed it. Enrolling twice with the
 * same name and token does no harm.
 */
#ifndef QUORATE_PROBE_ENROLLER_H
#define QUORATE_PROBE_ENROLLER_H

#include "probe/conf/enrolment.h"
#include "proto/base/loop.h"

struct enroller;
struct enroller_hooks {
	bool (*is_heard)(void *arg);
	/* The key was accepted; or it was rejected permanently, which is logged, and no more
	 * attempts follow. */
	void (*decided)(void *arg, bool accepted);
	void *arg;
};

/* Starts the first attempt. E and DOOR are borrowed. Returns NULL after logging why. */
struct enroller *enroller_new(struct loop *loop, const struct enrolment *e,
	const struct door_address *door, const struct enroller_hooks *hooks);
/* Asks the coordinator to remove the probe, and frees EN (may be NULL). Blocks for at most 3 s. */
void enroller_leave(struct enroller *en);

#endif
