// SPDX-License-Identifier: MIT
/*
 * The rows by which several coordinators share a database: the table run has a row for each running
 * one, and the table slot has the owner of each slot. core/failover/lease.h has the rules. All
 * calls block, for 2 s at most, and have to come from one thread.
 *
 * A beat never waits for a disk: its session commits asynchronously, and no other transaction locks
 * the rows of the table run.
 */
#ifndef QUORATE_STORE_POSTGRES_RUNS_H
#define QUORATE_STORE_POSTGRES_RUNS_H

#include "coordinator/core/failover/lease.h"
#include "coordinator/store/backend.h"

#define RUNS_ADDRESS_SIZE  256
#define RUNS_VERSION_SIZE  32
#define RUNS_OBSTACLE_SIZE 160

struct runs;

/* Adds a run with a new random id, which others reach at ADDRESS. Makes the tables if they are
 * missing. -1 and WHY: the database cannot be used, or another coordinator uses it alone. */
MUST_CHECK int runs_join(struct runs **out, const struct store_place *place, const char *address,
	char why[WHY_SIZE]);
/* Removes the run, so that others need not wait for the end of its lease, and frees RUNS. */
void runs_leave(struct runs *runs);
/* What the store has to know when this run opens it; valid until runs_leave(). */
const struct store_run *runs_me(const struct runs *runs);

/* Status information about a run. The times are from the database's clock. */
struct runs_facts {
	char address[RUNS_ADDRESS_SIZE]; /* where others reach it */
	char version[RUNS_VERSION_SIZE]; /* of its program */
	/* Its own report of why it cannot take over; "": it can. */
	char obstacle[RUNS_OBSTACLE_SIZE];
	int64_t since_wall_ms; /* when it joined */
};
struct runs_response {
	struct lease_table table;
	struct runs_facts facts[LEASE_RUNS_MAX]; /* of the runs in the table */
	int64_t slot_since_wall_ms[LEASE_SLOTS]; /* when each slot got its owner */
};
/*
 * Increments this run's heartbeat counter if RAISES is set, records OBSTACLE (NULL: none) as the
 * reason why it cannot take over, and reads the tables. -1 and WHY: there was no response.
 */
MUST_CHECK int runs_beat(struct runs *runs, bool raises, const char *obstacle,
	struct runs_response *out, char why[WHY_SIZE]);
/*
 * Applies MOVES atomically. -1 and WHY: nothing was applied because the rows have changed, or the
 * outcome is unknown.
 */
MUST_CHECK int runs_move(struct runs *runs, const struct lease_moves *moves, char why[WHY_SIZE]);

/* ---- files that all runs need, encrypted with the key of the database */

/* Replaces the file NAME in the database by TEXT. */
MUST_CHECK int runs_put_file(
	struct runs *runs, const char *name, const char *text, char why[WHY_SIZE]);
/* The file NAME, which the caller frees; NULL: there is none, or it cannot be read now. */
char *runs_get_file(struct runs *runs, const char *name);

/* ---- profiles: one such file for each address, which a crash of the server may lose */

/* A failure is not reported, because the next runs_get_profiles() shows it. */
void runs_put_profile(struct runs *runs, const char *address, const char *text);
typedef void (*runs_profile_fn)(
	void *arg, const char *address, const struct id *boot, const char *text);
/* Calls FN for each run whose address has a profile, and reads the database's clock. -1: it has
 * failed. */
MUST_CHECK int runs_get_profiles(
	struct runs *runs, runs_profile_fn fn, void *arg, int64_t *wall_ms);

/* Writes the secret with which the runs authenticate each other. It is derived from the database's
 * key. */
#define RUNS_SECRET_SIZE 65
void runs_secret(const struct runs *runs, char secret[RUNS_SECRET_SIZE]);
/* The same without the database. -1: KEY_FILE has no key. */
MUST_CHECK int runs_secret_of_file(const char *key_file, char secret[RUNS_SECRET_SIZE]);

#endif
