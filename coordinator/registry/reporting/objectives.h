// SPDX-License-Identifier: MIT
/* Service level objectives, as people define them. coordinator/reports/ counts what is left of
 * their error budgets. */
#ifndef QUORATE_REGISTRY_OBJECTIVES_H
#define QUORATE_REGISTRY_OBJECTIVES_H

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/object.h"

enum objective_range : int { RANGE_MONTH, RANGE_28_DAYS, RANGE_30_DAYS };
extern const char *const objective_range_names[]; /* month 28d 30d */

struct objective {
	struct id id;
	char *name;            /* unique in its organization */
	char *title;           /* NULL: none */
	struct coverage about; /* always has an organization */
	double target;         /* percent; see objective_target() */
	enum objective_range period;
	char *source; /* see SOURCE_FIELD() */
};
extern const struct schema objective_schema;

/* In thousandths of a percent, as coordinator/core/availability/ledger.h has shares. */
int64_t objective_target(const struct objective *o);

#endif
