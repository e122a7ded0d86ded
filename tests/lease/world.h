// SPDX-License-Identifier: MIT
/*
 * Coordinators that share a database, on virtual time. They run the real coordinator/core/failover/lease.c.
 * The database is a model: its rows and the conditions of its statements are those of
 * coordinator/store/postgres/runs.c.
 *
 * world_run() breaks things as the plan says, and watches these laws all the time:
 *
 *   1. A run that was replaced commits nothing.
 *   2. It sends nothing either, since its lease has ended before another one takes its slots.
 *   3. Slots are taken only from a coordinator that was disturbed, and only its sessions are ended.
 *   4. After a fault, another coordinator has the slots within TAKEN_MS, if there is a healthy one.
 *   5. When nothing was disturbed for a while, one coordinator owns all slots.
 *   6. A coordinator whose ways are well has a valid lease, whatever clocks and disks do.
 *   7. A program ends by itself only when its main loop hangs.
 */
#ifndef QUORATE_TESTS_LEASE_WORLD_H
#define QUORATE_TESTS_LEASE_WORLD_H

#include "coordinator/core/failover/lease.h"

#include <stdint.h>

#define PLACES_MAX 12
#define TAKEN_MS   7000
#define WHY_SIZE   200

/* What is wrong on purpose. A world with one of them has to break a law. */
enum mutant {
	MUTANT_NONE,
	MUTANT_NO_FENCE,   /* the database accepts commits of runs that were replaced */
	MUTANT_WALL_CLOCK, /* leases are measured by a clock that people set */
	MUTANT_DISK_BEAT,  /* a beat waits until a disk has written it */
	MUTANT_BY_NAME,    /* the sessions of a machine are ended, not those of a run */
	MUTANT_NOBODY,     /* the boot of each run is that of a run that was replaced */
	MUTANT_BLIND_TAKE, /* a run is removed though its beat has changed since it was judged */
	MUTANT_HANG_TIME, /* how long a loop hangs is measured by a clock, also while the whole program stands still */
	MUTANT_COUNT
};
extern const char *const mutant_names[MUTANT_COUNT + 1]; /* NULL-ended */

enum fault {
	FAULT_KILL,  /* kill -9; the program starts again after the time */
	FAULT_STOP,  /* SIGSTOP, or a machine that sleeps */
	FAULT_HANG,  /* its main loop stands still, and the thread of its lease goes on */
	FAULT_CUT,   /* no way to the database */
	FAULT_CLOCK, /* somebody sets the wall clock by so much */
	FAULT_SLOW,  /* the database answers everybody late */
	FAULT_DISK, /* the disks of the database stand still; only commits that wait for them notice */
	FAULT_DOWN, /* the database does not run */
	FAULT_COUNT
};
extern const char *const fault_names[FAULT_COUNT + 1]; /* NULL-ended */

struct event {
	int64_t at_ms, lasts_ms;
	enum fault fault;
	int place; /* of KILL, STOP, HANG, CUT and CLOCK */
};

struct world_setup {
	int places;
	int64_t end_ms;
	uint64_t seed; /* of latencies, clocks, and of the faults when there is no plan */
	enum mutant mutant;
	const struct event *plan; /* in the order of time; NULL: random faults */
	int n_plan;
};

struct world_result {
	char broken[WHY_SIZE]; /* the first law that was broken, and when; "": none */
	int64_t faults, taken, replaced,
		longest_ms;     /* the longest time without an owner after a fault */
	int owns[PLACES_MAX];   /* the slots of each place at the end */
	int starts[PLACES_MAX]; /* how often its program has started */
};
void world_run(const struct world_setup *setup, struct world_result *out);

#endif
