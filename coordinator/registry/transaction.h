// SPDX-License-Identifier: MIT
/*
 * A change of any number of objects of any kinds, which is committed as a whole or not at all:
 *
 *   1. stage     transaction_put(), transaction_remove(), and transaction_join() for a plan of
 *      monitors
 *   2. check     transaction_check(): quotas, and references to what is removed
 *   3. review    transaction_next() lists the changes; a dry run ends here, with transaction_free()
 *   4. commit    transaction_commit()
 *
 * Each object is validated against the registry as it would be with everything staged before it, so
 * objects are put in the order of object_types[]. Removals may be staged at any time. Nothing else
 * sees staged objects.
 */
#ifndef QUORATE_REGISTRY_TRANSACTION_H
#define QUORATE_REGISTRY_TRANSACTION_H

#include "coordinator/registry/object.h"

/* The author of a transaction's changes. The strings are copied. */
struct actor {
	const char *scope; /* see registry_sees() */
	const char *name;  /* of the API key */
	/* ids of monitors that do not exist are accepted, since exports have them */
	bool from_file;
	/* Rules of the layers above the registry, applied after those of the type; may be NULL. */
	void (*check)(void *arg, const struct object_type *type, const struct draft *draft,
		struct problems *p);
	/* The same for the removal of OLD. */
	void (*check_removal)(
		void *arg, const struct object_type *type, const void *old, struct problems *p);
	void *arg;
};

/* An object to be created or replaced. Everything is borrowed during the call. */
struct put {
	const struct object_type *type;
	const json_t *in; /* as people write it */
	/* Not in IN: the name of a secret, the organization of receivers, a key string. */
	const char *name;
	const char *path; /* the prefix of the paths of problems, "objectives[2]"; NULL: none */
	/* For a secret: the struct secret_fitting of this name and value; may be NULL. */
	const void *prepared;
	const struct id *replaces; /* for a type without names; NULL: the object is new */
	bool fresh;                /* an existing object of this name is a problem */
	bool dry_run; /* for registry_put(): nothing is stored, and DONE is not called */
	bool force;   /* it is written even if nothing differs */
	/* Completes the valid object. KIND is the change without that; it returns the change to be
	 * staged. May be NULL. */
	enum plan_kind (*finish)(const void *arg, const struct draft *draft, enum plan_kind kind);
	const void *finish_arg;
};

struct staged {
	const struct object_type *type;
	enum plan_kind kind;
	const void *old, *now; /* NULL: there was, or will be, none */
};

struct transaction;
struct transaction *transaction_new(struct registry *r, const struct actor *actor);
void transaction_free(struct transaction *t);
/*
 * A transaction may be built over several turns of the loop. When this function returns false, the
 * registry has changed meanwhile: the transaction can only be freed.
 */
bool transaction_is_current(const struct transaction *t);

/* Both return NULL after adding problems; the transaction can then be continued, to find more
 * problems. */
const struct staged *transaction_put(
	struct transaction *t, const struct put *put, struct problems *p);
const struct staged *transaction_remove(struct transaction *t, const struct object_type *type,
	const struct id *id, struct problems *p);
/* Lets the objects of T belong to the organization NAME, which is not registered. */
void transaction_declare(struct transaction *t, const char *name);
/* Between these calls, within one turn of the loop, all lookups in the registry see the staged
 * state. They can be nested. */
void transaction_enter(struct transaction *t);
void transaction_leave(struct transaction *t);
/* Adds PLAN to T, which takes ownership. The plan's steps must have run between transaction_enter()
 * and transaction_leave(). Call it at most once. */
void transaction_join(struct transaction *t, struct plan *plan);

/* Returns -1 if P has problems, including earlier ones. */
MUST_CHECK int transaction_check(struct transaction *t, struct problems *p);

/* The staged objects in their order, without the monitors; AFTER NULL: the first. */
const struct staged *transaction_next(const struct transaction *t, const struct staged *after);
/* [{"path", "from", "to"}] as in the audit log, without secrets. A new reference. */
json_t *staged_changes(const struct staged *staged);

/*
 * Commits T, which must have passed transaction_check(), and takes ownership of it. Returns -1
 * without any effect if T is not current or conflicts with a change in flight; build it again then.
 * DONE receives the id of the first monitor, or else of the first staged object.
 */
MUST_CHECK int transaction_commit(struct transaction *t, registry_done_fn done, void *arg);

/* ---- transactions of one object, as in registry.h; ACTOR and DONE may be NULL */

MUST_CHECK int registry_put(struct registry *r, const struct actor *actor, const struct put *put,
	struct problems *p, registry_done_fn done, void *arg);
/* Stores the object TAKE without the validation of its type. TAKE comes from object_copy(),
 * object_read() or object_new(), and has its id. */
MUST_CHECK int registry_replace(struct registry *r, const struct object_type *type, void *take,
	struct problems *p, registry_done_fn done, void *arg);
MUST_CHECK int registry_remove(struct registry *r, const struct object_type *type,
	const struct id *id, struct problems *p, registry_done_fn done, void *arg);

#endif
