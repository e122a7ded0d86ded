// SPDX-License-Identifier: MIT
/*
 * What a pruned organization leaves behind, such as its secrets and mutes. A file may have been
 * missing by mistake, and no file can bring these objects back. So they are set aside: they have no
 * effect, they return if the same source declares the organization again, and any other use of the
 * name deletes them.
 *
 * The record of an organization is {"id", "organization", "source", "objects": [{"kind",
 * "document"}]}. It is stored as a link that the organization owns, because older versions then
 * keep it, and also delete it when the name is used again.
 */
#ifndef QUORATE_REGISTRY_LEFTOVERS_H
#define QUORATE_REGISTRY_LEFTOVERS_H

#include "coordinator/registry/collection.h"

/* Whether objects of TYPE neither prevent the removal of their organization, nor belong to its
 * history. */
bool leftovers_include(const struct object_type *type);
/* Whether objects of TYPE stay with the history of a removed organization. */
bool leftovers_is_history(const struct object_type *type);

/* ---- records; all are new references */

json_t *leftovers_new(const char *organization, const char *source);
void leftovers_add(json_t *record, const struct object_type *type, const void *object);
/* Object I of RECORD, which the caller frees; NULL: it is of another type, or cannot be read. */
void *leftovers_read(const json_t *record, size_t i, const struct object_type *type);
size_t leftovers_count(const json_t *record);
/* NULL: nothing of ORGANIZATION is set aside. */
json_t *leftovers_find(struct registry *r, const char *organization);

/* ---- changes */

/* T will store the record TAKE of ORGANIZATION, or delete the stored one if TAKE is NULL. */
void leftovers_stage(struct transaction *t, const char *organization, json_t *take);
/* Adds what T has staged to B. It takes effect in memory at once, so a failed commit needs
 * leftovers_undo(). */
void leftovers_write(struct transaction *t, struct store_batch *b);
void leftovers_undo(struct transaction *t);
/* Deletes the record of ORGANIZATION in a batch of its own. Returns false if there is none; DONE,
 * which may be NULL, is not called then. */
bool leftovers_delete(struct registry *r, const char *organization, store_done_fn done, void *arg);
/* The same for one secret, by its whole NAME. */
bool leftovers_delete_secret(struct registry *r, const char *name, store_done_fn done, void *arg);

/* Calls FN with each object that is set aside. If FN returns true, it has changed the object, which
 * is then stored with B. */
typedef bool (*leftovers_fn)(void *arg, const struct object_type *type, const void *object);
void leftovers_each(struct registry *r, leftovers_fn fn, void *arg, struct store_batch *b);

#endif
