// SPDX-License-Identifier: MIT
/*
 * A snapshot records an outage that is reported from memory (alerts_snapshot()), since the database
 * cannot. It is a file in the folder from-memory of the state directory, and the other coordinators
 * get a copy. The coordinator that is next active with the database adopts the alert, unless the
 * database has it by then, and removes its file.
 *
 * A coordinator also passes on the files that it finds at its start. So an outage gets its closing
 * even if no other coordinator could be reached when it was reported.
 */
#ifndef QUORATE_CLUSTER_ALERT_SNAPSHOTS_H
#define QUORATE_CLUSTER_ALERT_SNAPSHOTS_H

#include "coordinator/coordinator.h"

#include <jansson.h>

struct alert_snapshots;

/* Reads the files. C (borrowed) has a cluster; snapshots are adopted while it has alerts. */
struct alert_snapshots *alert_snapshots_open(struct coordinator *c);
void alert_snapshots_close(struct alert_snapshots *m); /* after the door; M may be NULL */
/* From now on the door of the coordinator accepts snapshots. M may be NULL. */
void alert_snapshots_listen(struct alert_snapshots *m);
/* Stores the snapshots in LINE, a JSON list from another coordinator. Returns whether all of them
 * were kept. */
bool alert_snapshots_receive_line(struct alert_snapshots *m, const char *line, size_t size_bytes);
/* Adopts the alerts of all snapshots, so that this coordinator continues them. To be called before
 * the verdicts start; runs the loop until the store has responded. M may be NULL. */
void alert_snapshots_adopt(struct alert_snapshots *m);

/* Records SNAPSHOT (takes ownership) about an alert of this run, in place of an earlier one. */
void alert_snapshots_record(struct alert_snapshots *m, json_t *snapshot);
bool alert_snapshots_have(const struct alert_snapshots *m, const char *alert);
/* Whether each other coordinator has a snapshot about ALERT, or cannot be reached. */
bool alert_snapshots_are_replicated(const struct alert_snapshots *m, const char *alert);

#endif
