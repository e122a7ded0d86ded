// SPDX-License-Identifier: MIT
/*
 * Mutes: from now until a time, nobody is notified of the alerts of some monitors (law 7 of
 * core/planner/planner.h). States, the ledger and status pages are not affected. Neither are
 * alerts, except that a parent which is muted as new holds back only muted children. A customer's
 * mute stops only her own side (law 14); any other one is a *full* mute.
 */
#ifndef QUORATE_REGISTRY_MUTES_H
#define QUORATE_REGISTRY_MUTES_H

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/object.h"

struct mute {
	struct id id;
	struct coverage about;
	int64_t to_wall_ms;
	int64_t for_ms; /* as written instead of `to`; not stored */
	char *reason, *by;
	bool by_customer; /* its author does not act for the provider */
	bool own_side;    /* the provider is still notified */
	int64_t created_wall_ms;
	json_t *positions; /* of the ids in about.monitors; made at the first use, and not stored */
};
extern const struct schema mute_schema;
extern const struct object_type mute_type;

/*
 * The mute that covers M at WALL_MS; NULL: none. Of several, a full one takes precedence, and then
 * the one that ends last.
 */
const struct mute *registry_mute_of(struct registry *r, const struct monitor *m, int64_t wall_ms);
bool registry_is_fully_muted(struct registry *r, const struct monitor *m, int64_t wall_ms);
/* Whether a mute of `apply --mute-new` covers M at WALL_MS. */
bool registry_is_muted_as_new(struct registry *r, const struct monitor *m, int64_t wall_ms);
/* A new mute that gives TO the rest of the mute of FROM, the same monitor before a move. It is not
 * registered yet. NULL: none is needed. */
struct mute *mute_after_move(
	struct registry *r, const struct monitor *from, const struct monitor *to);
struct transaction;
/* Stages in T a mute of one hour for the monitors that PLAN creates: one for each organization and
 * COVERAGE_NAMES_MAX monitors. Returns a new list of {"id", "organization", "covers", "to"}. */
json_t *mutes_stage_for_created(struct transaction *t, const struct plan *plan);
/* To be called about once a second: deletes the mutes that have ended by the retention clock. */
void registry_expire_mutes(struct registry *r);

#endif
