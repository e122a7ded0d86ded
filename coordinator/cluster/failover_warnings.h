// SPDX-License-Identifier: MIT
/* What would go wrong at a failover. These warnings are only shown: they cause no event. Pure. */
#ifndef QUORATE_CLUSTER_FAILOVER_WARNINGS_H
#define QUORATE_CLUSTER_FAILOVER_WARNINGS_H

#include "coordinator/cluster/members.h"
#include "coordinator/conf.h"

enum failover_risk { RISK_SETTINGS, RISK_CLOCK, RISK_URL };
extern const char *const failover_risk_names[];

/*
 * Lists [{"kind", "address", "text", …}] as a new reference. CONF is that of the active
 * coordinator, and PROFILES, which may be NULL, is the object of profiles.h.
 */
json_t *failover_warnings_find(
	const struct coordinator_conf *conf, const struct members *members, const json_t *profiles);

#endif
