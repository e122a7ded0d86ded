// SPDX-License-Identifier: MIT
/* How the registry holds objects: the committed ones, and those that a transaction has staged.
 * Internal to the registry. */
#ifndef QUORATE_REGISTRY_COLLECTION_H
#define QUORATE_REGISTRY_COLLECTION_H

#include "coordinator/registry/transaction.h"

#define OBJECT_MEMBER(object, offset) ((void *)((uintptr_t)(object) + (offset)))

/* Precedes each object of object_new() in memory. */
struct entry {
	char *key; /* see objects_named(); the id as text for a type without names */
	UT_hash_handle hh, hh_id;
	struct staged staged;      /* `type` is NULL unless the entry is in a transaction */
	struct entry *prev, *next; /* in that transaction */
	/* Of a committed object: its neighbours with the same owner, and its rank by age. */
	struct entry *prev_owned, *next_owned;
	uint64_t number;
	max_align_t object[];
};

struct collection {
	struct entry *by_key, *by_id;
	struct owned_list *by_owner; /* only of committed objects; see owned.c */
	json_t *counts;              /* by owner ("": none); in a transaction, the differences */
};

/* The indexes of a plan. A name is also an external_id, and a whole name is ORGANIZATION/NAME. */
enum plan_key { BY_NAME, BY_WHOLE_NAME, BY_ORGANIZATION, PLAN_KEYS };

struct transaction {
	struct registry *registry;
	struct actor actor;
	char *scope, *name; /* of the actor */
	json_t *author;     /* as in struct change */
	uint64_t version, generation;
	int depth; /* of transaction_enter() */
	/* A removal is staged as a copy of the object. */
	struct collection collection[STORE_KIND_COUNT];
	struct entry *entries;
	json_t *declared;   /* see transaction_declare(), as a set; may be NULL */
	json_t *leftovers;  /* see leftovers_stage(), by organization; may be NULL */
	struct plan *plan;  /* NULL: none */
	struct mark *marks; /* of the plan's items */
	/* Lists of positions in the plan, by key. Each index is made at its first use. */
	json_t *positions[PLAN_KEYS];
	size_t n_hint_names; /* that registry_nearest() has compared */
	bool lacks_plan;     /* its request has invalid monitors, which its objects may name */
};

struct entry *entry_of(const void *object);
/* The key that OBJECT has, or would have; the caller frees it. */
char *entry_key(const struct object_type *type, const void *object);
struct entry *collection_named(const struct collection *c, const char *key);
struct entry *collection_get(const struct collection *c, const struct id *id);
/* Takes ownership of OBJECT, whose key and id C must not have. */
void collection_add(
	struct collection *c, const struct object_type *type, void *object, bool sorted);
/* The caller owns OBJECT afterwards. */
void collection_unlink(struct collection *c, void *object);
void collection_clear(struct collection *c, const struct object_type *type);
int64_t collection_count(const struct collection *c, const char *owner);
void collection_count_add(struct collection *c, const char *owner, int n);

/* Moves the object TAKE into the registry. One with the same id is replaced in place. Returns the
 * registered object. */
void *objects_insert(struct registry *r, const struct object_type *type, void *take);
/* The caller owns OBJECT afterwards. */
void objects_unlink(struct registry *r, const struct object_type *type, void *object);
/* Removes the objects for which HAS_ENDED holds at CUTOFF_WALL_MS from memory and from the store,
 * unless a change of them is in flight. */
void objects_expire(struct registry *r, const struct object_type *type, int64_t cutoff_wall_ms,
	bool (*has_ended)(struct registry *r, const void *object, int64_t wall_ms));
/* Adds OBJECT to B as it is now. */
void object_store(const struct object_type *type, const void *object, struct store_batch *b);

/* ---- owned.c: OBJECT is a committed one, and its owner must not change between these calls */

void owned_add(struct collection *c, const struct object_type *type, void *object);
void owned_remove(struct collection *c, const struct object_type *type, void *object);
void owned_clear(struct collection *c);

/* ---- transaction.c */

/* The version of an object that a change in flight is about to commit; NULL: none is. */
const struct staged *staged_in_flight(
	const struct registry *r, const struct object_type *type, const struct id *id);
/* Stages TAKE, from object_read(), without the rules of its type. Neither the registry nor T may
 * have its key. */
void transaction_restore(struct transaction *t, const struct object_type *type, void *take);
/* Adds the audit entries for the organizations that T removes to B, which has all other entries. */
void transaction_audit_last(const struct transaction *t, struct store_batch *b);
/* After the commit: applies in memory what monitors may refer to, and mutes; then, after the
 * monitors, the rest, which frees T. */
void transaction_apply_early(struct transaction *t);
void transaction_apply(struct transaction *t);

/* ---- staged_monitors.c: monitors as the entered transaction, if any, would leave them */

/* As registry_monitor_find(). */
const struct monitor *staged_monitor(struct registry *r, const char *scope, const char *text);
/* Calls VISIT with each monitor that has KEY, of those that the plan does not remove. */
void staged_each_planned(struct registry *r, enum plan_key by, const char *key,
	void (*visit)(void *arg, const struct monitor *m), void *arg);
/* The monitor ID of the plan; NULL: the plan does not have it, or removes it. */
const struct monitor *staged_planned(struct registry *r, const char *id);
/* Whether the transaction replaces or removes the registered monitor M. */
bool staged_supersedes(const struct registry *r, const struct monitor *m);
/* Whether the monitor ID exists after the transaction that is entered, if any. */
bool staged_has_monitor(struct registry *r, const char *id);
/* Calls FN for each monitor that the transaction has, and (IN_FLIGHT) for those of plans that are
 * being committed. */
void staged_each_monitor(struct registry *r,
	void (*fn)(const struct monitor *m, bool in_flight, const char *name, struct problems *p),
	const char *name, struct problems *p);

#endif
