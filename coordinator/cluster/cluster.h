// SPDX-License-Identifier: MIT
/*
 * This coordinator's membership in a cluster that shares a database. A dedicated thread sends the
 * beats, so that neither the loop nor a slow commit delays them. It also carries out the decisions
 * of core/failover/lease.h: it takes over when the active coordinator is gone.
 *
 * An active coordinator that was replaced exits at once, before it sends or commits anything, and
 * the service manager restarts it. A standby starts over by itself.
 */
#ifndef QUORATE_CLUSTER_H
#define QUORATE_CLUSTER_H

#include "coordinator/cluster/members.h"
#include "coordinator/conf.h"
#include "coordinator/store/place.h"
#include "proto/base/loop.h"

#define CLUSTER_WHY_SIZE 640

struct cluster;

struct cluster_setup {
	bool reload_refused; /* see struct coordinator */
	struct loop *loop;
	const struct store_place *place;     /* borrowed during the call */
	const char *address;                 /* where other coordinators reach this one; copied */
	const char *folder;                  /* of the door's keys; copied */
	const struct coordinator_conf *conf; /* borrowed during the call */
	/* Called in the loop's thread when this or another coordinator becomes active, and when the
	 * door's keys have changed. */
	void (*changed)(void *arg);
	void *arg;
};

/* Blocks until this coordinator is registered in the database. Returns 0, or -1 after logging the
 * error. */
MUST_CHECK int cluster_start(struct cluster **out, const struct cluster_setup *setup);
/* Stops all further callbacks. */
void cluster_forget(struct cluster *m);
/* From now on, the process exits if LOOP hangs and another coordinator can take over, since no
 * decisions would be made otherwise. */
void cluster_watch_loop(struct cluster *m, struct loop *loop);
/* Stops watching the loop; call it when the loop is about to end. */
void cluster_unwatch_loop(struct cluster *m);
/* Lets another coordinator take over at once. M may be NULL. */
void cluster_stop(struct cluster *m);
/* Like cluster_stop(), but hands over to the coordinator that cluster_successor() has named. So
 * this one cannot become active again if it restarts at once. */
void cluster_hand_over(struct cluster *m);

/* Lists the coordinators that are present. */
void cluster_members(struct cluster *m, struct members *out);
/* To be called after a reload, so that the other coordinators can compare their settings. */
void cluster_set_settings(
	struct cluster *m, const struct coordinator_conf *conf, bool reload_refused);
/* {ADDRESS: reload_state_json()} of the standbys, as a new reference. M may be NULL. */
json_t *cluster_standby_reloads(struct cluster *m);
/* The list of failover_warnings.h, as a new reference. M may be NULL. */
json_t *cluster_warnings(struct cluster *m, const struct coordinator_conf *conf);
/* Gets the address of the coordinator that would take over from this one. Returns false, with the
 * reason in WHY, if there is none. */
bool cluster_successor(
	struct cluster *m, char address[RUNS_ADDRESS_SIZE], char why[CLUSTER_WHY_SIZE]);

/* Whether this coordinator has become active. Once true, it stays true until the process exits. */
bool cluster_is_active(const struct cluster *m);
/* The parameters for opening the store; available once cluster_is_active() is true. */
const struct store_run *cluster_run(const struct cluster *m);
/* Whether this coordinator may act now: its lease is valid. Can be called from any thread. */
bool cluster_may_act(const struct cluster *m);
/* Whether the database responded to the last beat. Call it in the loop's thread. */
bool cluster_has_database(const struct cluster *m);
/* The send time, on clock_boot_ms(), of the last beat that the database has acknowledged. */
int64_t cluster_acknowledged_at_ms(const struct cluster *m);
/* How many other coordinators are there, and would take over. */
int cluster_others(const struct cluster *m);
/* How often the door's keys have been loaded from the database; 0: never, so the door cannot be
 * opened. */
int cluster_door_keys(const struct cluster *m);
/* The database has the door's keys as they were at this instant of clock_now_ms(), or newer
 * ones. */
int64_t cluster_keys_stored_at_ms(const struct cluster *m);
/* The shared secret with which the coordinators authenticate each other. */
const char *cluster_secret(const struct cluster *m);
/* The address of the active coordinator as the database last gave it, borrowed until the next
 * callback; "": there is none, or it is this one. */
const char *cluster_active_address(const struct cluster *m);

#endif
