// SPDX-License-Identifier: MIT
/*
 * One description for each kind of object. Loading, finding, listing, committing, removal, the
 * audit log, quotas and `quorate person forget` follow from it. Objects are changed through
 * transaction.h.
 *
 * An object is a struct that begins with its `struct id`. Pointers to objects are borrowed until
 * the loop turns.
 */
#ifndef QUORATE_REGISTRY_OBJECT_H
#define QUORATE_REGISTRY_OBJECT_H

#include "coordinator/registry/registry.h"

/* A member that may hold the name of a person. */
struct personal {
	size_t offset;
	enum {
		PERSONAL_AUTHOR,   /* char *: set to the name of the creating key; anonymized */
		PERSONAL_OPTIONAL, /* char *: removed */
		PERSONAL_LIST,     /* struct strings: the item is removed */
		PERSONAL_KEPT      /* char *: only reported */
	} kind;
	const char *role; /* for `quorate person export`: "owner of the key" */
};

/* An object that is about to be stored. */
struct draft {
	struct registry *registry;
	const char *scope;    /* of the author, see registry_sees() */
	const json_t *in;     /* as it was written */
	const char *name;     /* see struct put */
	const void *prepared; /* see struct put */
	void *object;
	const void *old; /* the version that it replaces; NULL: there is none */
};

/* Rows that the tables of several kinds have. AT is the offset of the member, and WORDS its
 * description. */
// clang-format off
#define READONLY_FIELD(key, form, at, words) {.name = (key), .type = (form), .offset = (at), .flags = FIELD_READONLY, .doc = (words)}
#define BY_FIELD(at, words)         READONLY_FIELD("by", FIELD_STRING, at, words)
#define CREATED_AT_FIELD(at, words) READONLY_FIELD("created_at", FIELD_TIME, at, words)
#define TITLE_FIELD(at)             {.name = "title", .type = FIELD_STRING, .offset = (at), .min = 1, .max = 200, .doc = "The name that the dashboard shows, in any script; the default is its name."}
#define SOURCE_FIELD(at)            READONLY_FIELD("source", FIELD_STRING, at, "The source with which it was last applied.")
// clang-format on

/* Offsets are those of members of the object; 0: it has no such member. All functions are
 * optional. */
struct object_type {
	enum store_kind kind;
	const char *noun, *plural; /* "status page", "status pages" */
	const struct schema *schema;
	size_t size_bytes;

	size_t owner;       /* char *: its organization; NULL: it belongs to the operator */
	size_t name;        /* char *: unique; without one, only the id identifies an object */
	size_t title;       /* char *: what messages and the audit log call it; default: the name */
	size_t created;     /* int64_t: set when it is created, and kept when it is replaced */
	size_t by_provider; /* bool: see by_provider.h; personal[0] is the author then */
	bool name_per_owner; /* the name is unique within an organization only */
	bool sorted;         /* listed by name; otherwise in the order of creation */
	bool shared;         /* one without an owner is visible to all organizations */
	bool pins_owner;     /* its organization cannot be removed while it exists */
	struct personal personal[3];

	int64_t most;      /* of one organization */
	const char *quota; /* the member of `quotas` that can lower `most` */

	/* For files (apply.h); a type with `list` has `source`, and `name` or `identity`. */
	const char *list;            /* the name of its list; NULL: files do not have one */
	size_t source;               /* char *: see SOURCE_FIELD() */
	const char *const *identity; /* the fields that identify one without a name, then NULL */
	size_t coverage;             /* struct coverage: resolved before `identity` is compared */
	enum role role;              /* needed to change one, if more than to apply a file */
	bool unscoped;               /* only a key for all organizations changes one */
	/* Additional rules for a decoded object without a name in a file. */
	void (*check_in_file)(const void *object, const char *path, struct problems *p);
	/* Whether OBJECT, which may replace OLD, can have no effect any more. Files may keep it,
	 * and exports leave it out. */
	bool (*is_over)(const void *object, const void *old);

	/* Decodes DRAFT->in, if the schema alone cannot; then `owner` and `name` must be set. */
	void (*decode)(const struct draft *draft, struct problems *p);
	/* Applies the rules that the schema cannot express, and completes the object. */
	void (*check)(const struct draft *draft, struct problems *p);
	/* Adds a problem for each reference that prevents the removal of OBJECT. */
	void (*refuse_removal)(struct registry *r, const void *object, struct problems *p);
	/* Adds to B the removal of everything that depends on OLD and does not apply to NOW (NULL:
	 * the object is removed). */
	void (*cascade)(
		struct registry *r, const void *old, const void *now, struct store_batch *b);
	/* Logs a committed change and notifies the listeners. A removed object cannot be found any
	 * more. */
	void (*applied)(struct registry *r, void *object, bool removed);
	/* Sets the members that are not stored; it may be called repeatedly. `clear` frees them. */
	void (*derive)(void *object);
	void (*clear)(void *object);
	/* Replaces the comparison of `owner` with a scope that is not NULL. */
	bool (*owned_by)(const void *object, const char *scope);

	/* Monitors and probes keep their own tables, and are changed through registry.h. `load`
	 * takes the content of a decoded one. */
	void *(*next)(struct registry *r, const void *after);
	void (*load)(struct registry *r, void *take);
};

extern const struct object_type organization_type, region_type, probe_type, key_type, secret_type,
	monitor_type, maintenance_type, exclusion_type, receivers_type, objective_type,
	status_page_type;
/* All types, then NULL. An object refers only to types that precede its own. */
extern const struct object_type *const object_types[];

/* ---- one object */

const char *object_owner(const struct object_type *type, const void *object);
const char *object_name(const struct object_type *type, const void *object);  /* or NULL */
const char *object_title(const struct object_type *type, const void *object); /* or NULL */
/* Whether a caller with SCOPE may change OBJECT, and whether it may see it. */
bool object_is_owned(const struct object_type *type, const void *object, const char *scope);
bool object_is_visible(const struct object_type *type, const void *object, const char *scope);

/* An object outside of the registry: zeroed, or decoded from a stored document (NULL after adding
 * problems), or a copy. */
void *object_new(const struct object_type *type);
void *object_read(const struct object_type *type, const json_t *document, struct problems *p);
void *object_copy(const struct object_type *type, const void *object);
void object_free(const struct object_type *type, void *object);

/* ---- all objects of a type; the functions that find return NULL if there is none */

void *objects_get(const struct registry *r, const struct object_type *type, const struct id *id);
/* KEY is the name, or ORGANIZATION/NAME for a type with `name_per_owner`. */
void *objects_named(const struct registry *r, const struct object_type *type, const char *key);
/* Finds an object visible in SCOPE by user input: a name, ORGANIZATION/NAME or an id. An ambiguous
 * name matches nothing. */
void *objects_find(
	struct registry *r, const struct object_type *type, const char *scope, const char *text);
void *objects_next(struct registry *r, const struct object_type *type, const void *after);
#define OBJECTS_FOREACH(r, type, declaration, object)                                              \
	for (declaration *object = NULL; (object = objects_next(r, type, object));)

/*
 * Visits the objects that can select a monitor of ORGANIZATION: its own and those without an owner,
 * in the order of their creation. While a transaction is entered, it visits all of the type.
 * No object may be added or removed before the walk ends.
 */
struct owned_walk {
	struct entry *own, *shared;
	struct registry *registry; /* set if all objects are visited */
	const struct object_type *type;
	void *last;
};
struct owned_walk owned_walk(
	struct registry *r, const struct object_type *type, const char *organization);
void *owned_next(struct owned_walk *w); /* NULL: the walk has ended */
#define OBJECTS_FOREACH_OF(r, type, organization, declaration, object)                             \
	for (struct owned_walk walk_ = owned_walk(r, type, organization), *once_ = &walk_; once_;  \
		once_ = NULL)                                                                      \
		for (declaration * object; (object = owned_next(&walk_));)

#endif
