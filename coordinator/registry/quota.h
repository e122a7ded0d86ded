// SPDX-License-Identifier: MIT
/* The quotas of organizations. Apart from registry.h, since the configuration needs them, too. */
#ifndef QUORATE_REGISTRY_QUOTA_H
#define QUORATE_REGISTRY_QUOTA_H

#include "proto/schema/schema.h"

#include <stdint.h>

/* What each organization may use, but for `default`; UNSET: as much as it wants. */
struct quotas {
	int64_t monitors, checks, checks_of_host; /* checks: in a minute, by all probes together */
	int64_t maintenances, mutes, secrets, keys, exclusions, objectives,
		status_pages; /* see object_type.quota */
	int64_t streams;      /* of events, open at the same time */
	int64_t busy_ms;      /* of each minute, that its requests may keep the coordinator busy */
	int64_t browser_checks; /* the part of `checks` that needs a browser */
};
extern const struct quotas quotas_none;
extern const struct schema quotas_schema;

struct registry;
/* The quotas of ORGANIZATION: its own, and for the others those of all organizations. */
struct quotas quotas_of(const struct registry *r, const char *organization);

#endif
