// SPDX-License-Identifier: MIT
/*
 * Applies the objects of a file other than monitors: one list for each type that has `list`, and
 * the lists of the receivers. Applying stages them in a transaction, which the plan of the monitors
 * joins (plan.c). An export is the reverse.
 */
#ifndef QUORATE_REGISTRY_APPLY_H
#define QUORATE_REGISTRY_APPLY_H

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/transaction.h"

/* Whether NAME is one of these lists. */
bool apply_has_list(const char *name);

/* Everything is borrowed until apply_free(). */
struct apply_request {
	const json_t *lists; /* by name; only the kinds whose list is present are pruned */
	const struct plan_source *source;
	enum role rights; /* of the author */
	struct transaction *transaction;
};

struct applying;
struct applying *apply_new(struct registry *r, const struct apply_request *request);
void apply_free(struct applying *a);

/*
 * Both stage one object, and return false when there is none left: first those that monitors may
 * refer to, then the others. Without MONITORS_VALID the monitors of the request are not in the
 * transaction, so that references to monitors are not checked.
 */
bool apply_step_early(struct applying *a);
bool apply_step_late(struct applying *a, bool monitors_valid);
/* Adds the problems of all objects to P. If there are none at all, it also checks the transaction
 * as a whole. */
void apply_check(struct applying *a, struct problems *p);

/* [{"type", "kind", "name", "organization", "changes", "warnings"}]; borrowed. */
const json_t *apply_results(const struct applying *a);
bool apply_changes_anything(const struct applying *a);
/* Adds a warning to RESULT, which may be that of a monitor, if its changes take it over from
 * another source. */
void apply_warn_of_takeover(json_t *result);

/*
 * The lists that are not empty, with the objects that SCOPE owns; a new reference. Monitors are
 * referred to by name. State that people add while they operate is left out, such as notices,
 * unless it decides who is on call. With HIDES_KEYS, the names are those of shown_monitor().
 */
json_t *registry_export(struct registry *r, const char *scope, bool hides_keys);

#endif
