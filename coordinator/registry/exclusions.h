// SPDX-License-Identifier: MIT
/*
 * Exclusions: times that a report leaves out afterwards, each with a reason, such as an outage that the customer has caused. The
 * ledger stays as it is, and an exclusion can be taken back.
 */
#ifndef QUORATE_REGISTRY_EXCLUSIONS_H
#define QUORATE_REGISTRY_EXCLUSIONS_H

#include "coordinator/registry/coverage.h"

#define EXCLUSIONS_MAX 10000

struct excluded_period {
	struct id id;
	struct coverage about;
	int64_t from_wall_ms, to_wall_ms;
	int64_t for_ms; /* as written instead of `to`; not stored */
	char *reason, *by;
	int64_t created_wall_ms;
	/* of this run, not stored */
	UT_hash_handle hh; /* by id */
};
extern const struct schema exclusion_schema;

/* Borrowed until the loop turns; NULL: there is none. */
struct excluded_period *registry_exclusion(struct registry *r, const struct id *id);
/* In the order of their making; NULL: the first. */
struct excluded_period *registry_next_exclusion(
	struct registry *r, const struct excluded_period *after);

/* ---- changing, as in registry.h. IN: as people write it. SCOPE: of its author, see registry_sees(). BY: the name of a key. */
MUST_CHECK int registry_add_exclusion(struct registry *r, const json_t *in, const char *scope,
	const char *by, struct problems *p, registry_done_fn done, void *arg);
/* -1: there is none with this id. */
MUST_CHECK int registry_remove_exclusion(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg);

#endif
