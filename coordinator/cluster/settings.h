// SPDX-License-Identifier: MIT
/*
 * The keys of coordinator.yml that have to agree between the coordinators of a database, because a
 * failover would otherwise change who is notified, or how. They are compared by digests. Pure.
 */
#ifndef QUORATE_CLUSTER_SETTINGS_H
#define QUORATE_CLUSTER_SETTINGS_H

#include "coordinator/conf.h"

/* {KEY: digest}, as a new reference. Each channel has a key of its own, "channels.NAME". */
json_t *settings_digests(const struct coordinator_conf *conf);
/* The keys in which two such objects differ, as a new list. Keys of only one version are
 * skipped. */
json_t *settings_differences(const json_t *ours, const json_t *theirs);

#endif
