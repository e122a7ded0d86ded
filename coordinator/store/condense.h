// SPDX-License-Identifier: MIT
/*
 * Drops operations from batches of state that wait, so that they need less memory. Committing what
 * is left gives the same objects, open alerts, audit log, and unsent and dead messages as
 * committing all of them. Batches whose commit was attempted are not changed, because PostgreSQL
 * may have stored them. The callbacks of all batches must have been called.
 */
#ifndef QUORATE_STORE_CONDENSE_H
#define QUORATE_STORE_CONDENSE_H

#include "coordinator/store/write_queue.h"

enum condense_depth {
	/*
	 * Drops writes that a later one replaces, messages that were sent, and events that no other
	 * message needs. Events about the coordinator's own problems stay, because they mark the
	 * gap.
	 */
	CONDENSE_EVENTS,
	/* After that: drops alerts that both opened and closed meanwhile, and all states in the
	 * ledger of a monitor but the last. The time of those states counts as not monitored. */
	CONDENSE_ENDED
};

/* The history that was dropped. */
struct gap {
	int64_t events, alerts, spans;
	int64_t from_wall_ms, until_wall_ms; /* 0: nothing was dropped */
};

/* Adds to GAP. Returns how many operations were dropped. */
size_t condense(struct batches *list, enum condense_depth depth, struct gap *gap);

#endif
