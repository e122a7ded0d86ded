// SPDX-License-Identifier: MIT
/*
 * Finds the routes, components of status pages and objectives that a plan leaves without a monitor.
 * The plan's monitors are indexed by what selectors name, so the work grows with the size of the
 * plan plus that of the selectors, and not with their product.
 */
#ifndef QUORATE_REGISTRY_EMPTIED_H
#define QUORATE_REGISTRY_EMPTIED_H

#include "coordinator/registry/registry.h"

struct emptied;
/*
 * PLAN is not committed yet. Objects outside of SCOPE are ignored. REMOVAL_PATH is the path of the
 * warnings about a monitor that is removed or moved. All three are borrowed.
 */
struct emptied *emptied_new(
	struct registry *r, const struct plan *plan, const char *scope, const char *removal_path);
void emptied_free(struct emptied *e);
/*
 * Examines one monitor or one object, and returns false when none is left. If the plan is part of a
 * transaction, that must be entered.
 */
bool emptied_step(struct emptied *e);
/* After the last step: adds the warnings that the I-th item of the plan causes to OUT. */
void emptied_warn(const struct emptied *e, size_t i, json_t *out);

/* These do all of the above at once, for a plan of one monitor and for the removal of M. */
void emptied_warn_of_plan(
	struct registry *r, const struct plan *plan, const char *scope, json_t *out);
void emptied_warn_of_removal(
	struct registry *r, const struct monitor *m, const char *scope, json_t *out);

#endif
