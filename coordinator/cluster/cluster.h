// SPDX-License-Identifier: MIT
/*
 * This coordinator as one of several that share a database. A thread of its own sends the beats, so that neither the loop nor a
 * slow commit delays them, and carries out what core/lease.h decides: it takes over when the coordinator that works is gone.
 *
 * A coordinator that worked and was replaced ends at once, before it sends or commits anything; the service manager starts it
 * again. One that stood by begins anew by itself.
 */
#ifndef QUORATE_CLUSTER_H
#define QUORATE_CLUSTER_H

#include "coordinator/cluster/members.h"
#include "coordinator/store/place.h"
#include "proto/base/loop.h"

#define CLUSTER_WHY_SIZE 640

struct cluster;

struct cluster_setup {
	struct loop *loop;
	const struct store_place *place; /* borrowed during the call */
	const char *address;             /* at which the others reach this one; copied */
	const char *folder;              /* of the door's keys; copied */
	/* Called in the loop's thread when another coordinator works from now on, or this one, and when the door's keys have changed. */
	void (*changed)(void *arg);
	void *arg;
};

/* Blocks until this coordinator is in the database. Returns 0, or -1 after logging why not. */
MUST_CHECK int cluster_start(struct cluster **out, const struct cluster_setup *setup);
/* Nobody is called any more. */
void cluster_forget(struct cluster *m);
/* From now on this program ends when its loop hangs and another coordinator can take over: nobody would decide anything. */
void cluster_watch_loop(struct cluster *m, struct loop *loop);
/* The loop is about to end. */
void cluster_unwatch_loop(struct cluster *m);
/* Lets another coordinator take over at once. M may be NULL. */
void cluster_stop(struct cluster *m);
/* The same, but gives the work to the coordinator that cluster_heir() has named. So this one cannot take it again when it comes back at once. */
void cluster_hand_over(struct cluster *m);

/* The coordinators that are there. */
void cluster_members(struct cluster *m, struct members *out);
/* The address of the coordinator that would get the work of this one. False: there is none, because of WHY. */
bool cluster_heir(struct cluster *m, char address[RUNS_ADDRESS_SIZE], char why[CLUSTER_WHY_SIZE]);

/* Whether this coordinator has taken over. This does not end while the program runs. */
bool cluster_works(const struct cluster *m);
/* What the store needs to know when it is opened, once cluster_works(). */
const struct store_run *cluster_run(const struct cluster *m);
/* Whether this coordinator may act now: its lease is valid. Can be called from any thread. */
bool cluster_may_act(const struct cluster *m);
/* When the last beat was sent that the database has answered; of clock_boot_ms(). */
int64_t cluster_answered_at_ms(const struct cluster *m);
/* How many other coordinators are there, and would take over. */
int cluster_others(const struct cluster *m);
/* How often the door's keys have come from the database; 0: they have not, so no door can be opened. */
int cluster_door_keys(const struct cluster *m);
/* The database has the door's keys as they were at this instant of clock_now_ms(), or newer ones. */
int64_t cluster_keys_stored_at_ms(const struct cluster *m);
/* By what the coordinators know each other. */
const char *cluster_secret(const struct cluster *m);
/* The address of the coordinator that works, borrowed until the next callback; "": it is not known, or is this one. */
const char *cluster_working_address(const struct cluster *m);

#endif
