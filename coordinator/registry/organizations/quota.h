// SPDX-License-Identifier: MIT
/* The quotas of organizations. Apart from registry.h, since the configuration needs them, too. */
#ifndef QUORATE_REGISTRY_QUOTA_H
#define QUORATE_REGISTRY_QUOTA_H

#include "proto/schema/schema.h"

#include <stdint.h>

/* What each organization except `default` may use; UNSET: unlimited. */
struct quotas {
	int64_t monitors, checks, checks_of_host; /* checks: in a minute, by all probes together */
	/* see object_type.quota */
	int64_t maintenances, mutes, secrets, keys, exclusions, objectives, status_pages;
	int64_t streams; /* of events, open at the same time */
	int64_t busy_ms; /* of each minute, that its requests may keep the coordinator busy */
	int64_t browser_checks; /* the part of `checks` that needs a browser */
};
extern const struct quotas quotas_none;
extern const struct schema quotas_schema;

struct registry;
/* The quotas of ORGANIZATION: those that it sets, and the global ones for the rest. */
struct quotas quotas_of(const struct registry *r, const char *organization);

struct monitor;
/*
 * The time until the organization of M has the allowance for a trial by N_PROBES: at most a minute.
 * Unless that is 0, *QUOTA is set to the static name of the quota that is used up.
 */
int64_t quota_trial_wait_ms(const struct registry *r, const struct monitor *m, int n_probes,
	int64_t now_ms, const char **quota);
/* Charges a trial for which quota_trial_wait_ms() has returned 0. */
void quota_charge_trial(struct registry *r, const struct monitor *m, int n_probes, int64_t now_ms);

#endif
