// SPDX-License-Identifier: MIT
/*
 * Exclusions: times that a report leaves out afterwards, each with a reason, such as an outage that
 * the customer has caused. The ledger stays as it is, and an exclusion can be removed again.
 */
#ifndef QUORATE_REGISTRY_EXCLUSIONS_H
#define QUORATE_REGISTRY_EXCLUSIONS_H

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/object.h"

struct excluded_period {
	struct id id;
	struct coverage about;
	int64_t from_wall_ms, to_wall_ms;
	int64_t for_ms;    /* as written instead of `to`; not stored */
	bool status_pages; /* they omit its downtime too */
	char *reason, *by;
	bool by_provider;
	int64_t created_wall_ms;
	char *source; /* see SOURCE_FIELD() */
};
extern const struct schema exclusion_schema;

#endif
