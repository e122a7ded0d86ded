// SPDX-License-Identifier: MIT
/*
 * Stores each problem of the coordinator from its "coordinator.degraded" to its
 * "coordinator.recovered". A problem that a restart or a failover has ended gets its
 * "coordinator.recovered" from the next run; otherwise its incident would stay open at PagerDuty.
 * It also announces the channels that fail, and does so again when a critical alert comes to depend
 * on one.
 */
#ifndef QUORATE_OWN_PROBLEMS_H
#define QUORATE_OWN_PROBLEMS_H

#include "coordinator/store/store.h"

struct coordinator;
struct own_problems;

/* C is borrowed until own_problems_close(); its store, outbox and alerts must be open. NULL: the
 * store cannot be read. */
struct own_problems *own_problems_open(struct coordinator *c);
/* Announces that the coordinator's store_problem of PART has changed. */
void own_problems_follow_store(struct own_problems *all, enum store_part part);
/* The same for its standby_problem. */
void own_problems_follow_standby(struct own_problems *all);
/* To be called before the alerts are freed. ALL may be NULL. */
void own_problems_close(struct own_problems *own_problems);

#endif
