// SPDX-License-Identifier: MIT
/* Service level objectives, as people define them. coordinator/reports/ counts what is left of their error budgets. */
#ifndef QUORATE_REGISTRY_OBJECTIVES_H
#define QUORATE_REGISTRY_OBJECTIVES_H

#include "coordinator/registry/coverage.h"

#define OBJECTIVES_MAX 1000

enum objective_range { RANGE_MONTH, RANGE_28_DAYS, RANGE_30_DAYS };
extern const char *const objective_range_names[]; /* month 28d 30d */

struct objective {
	struct id id;
	char *name;            /* unique in its organization */
	struct coverage about; /* always has an organization */
	double target;         /* percent; see objective_target() */
	int period;            /* enum objective_range */
	/* of this run, not stored */
	UT_hash_handle hh; /* by id */
};
extern const struct schema objective_schema;

/* In thousandths of a percent, as coordinator/core/ledger.h has shares. */
int64_t objective_target(const struct objective *o);

/* Borrowed until the loop turns; NULL: there is none. */
struct objective *registry_objective(struct registry *r, const struct id *id);
/* What people type: an id, ORGANIZATION/NAME, or the NAME of the only one in the organizations of SCOPE, see registry_sees(). */
struct objective *registry_objective_find(struct registry *r, const char *scope, const char *text);
/* In the order of their making; NULL: the first. */
struct objective *registry_next_objective(struct registry *r, const struct objective *after);

/* ---- changing, as in registry.h. IN: as people write it. SCOPE: of its author, see registry_sees(). */
struct objective_request {
	const json_t *in;
	const char *scope;
	bool fresh; /* there must be none of this name yet; else it gets other settings */
	/* Not NULL: nothing is changed, and DONE does not come. It gets what there would be, to be cleared with schema_clear(). */
	struct objective *would;
};
MUST_CHECK int registry_set_objective(struct registry *r, const struct objective_request *request,
	struct problems *p, registry_done_fn done, void *arg);
/* -1: there is none with this id. */
MUST_CHECK int registry_remove_objective(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg);

#endif
