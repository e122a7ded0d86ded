// SPDX-License-Identifier: MIT
/*
 * What the active coordinator does while the shared database does not respond. Votes and verdicts
 * continue, and messages wait, since another coordinator might be sending them. After 40 s, outages
 * are notified from memory if the probes show that no other coordinator is active; the rules are in
 * core/failover/lease.h. Writes queued meanwhile are committed in order as soon as the database
 * responds.
 */
#ifndef QUORATE_WITHOUT_DATABASE_H
#define QUORATE_WITHOUT_DATABASE_H

#include "coordinator/cluster/alert_snapshots.h"
#include "coordinator/core/failover/lease.h"
#include "coordinator/coordinator.h"
#include "proto/base/loop.h"

struct without_database {
	struct coordinator *c;
	struct alert_snapshots *snapshots;
	struct db_outage_rules rules;
	struct away away;
	struct timer timer;
	int64_t commits_fail_since_ms; /* 0: they do not fail */
	json_t *news; /* of notify_alerts_with_news(), while the alerts are examined */
};
/* Does nothing for a coordinator that uses its store alone. SNAPSHOTS is borrowed. */
void without_database_start(
	struct without_database *w, struct coordinator *c, struct alert_snapshots *snapshots);
void without_database_stop(struct without_database *w);

#endif
