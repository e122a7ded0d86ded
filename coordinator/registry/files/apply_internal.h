// SPDX-License-Identifier: MIT
/* What apply.c, apply_receivers.c and export.c share. */
#ifndef QUORATE_REGISTRY_APPLY_INTERNAL_H
#define QUORATE_REGISTRY_APPLY_INTERNAL_H

#include "coordinator/registry/files/apply.h"

struct maintenance;
struct new_window {
	const struct maintenance *window; /* staged */
	json_t *result;                   /* borrowed from `results` */
};

struct applying {
	struct registry *registry;
	struct apply_request request;
	size_t type, at; /* the index in object_types[], and the step within that type */
	json_t *index;   /* made in the first step of each type; see there */
	json_t *kept;    /* the ids of the stored objects that the request has, as a set */
	json_t *results; /* see apply_results() */
	/* The records of leftovers.h whose organizations the request declares, by name. */
	json_t *claimed;
	bool changes; /* a result is not "unchanged" */
	struct problems problems;
	size_t of_source, pruned; /* stored objects of the source, and those that are removed */
	struct list new_windows;  /* of struct new_window: the maintenances that are created */
	size_t settled_windows;   /* see apply_settle_next_window() */
};

/* Adds a result, and returns it (borrowed). Takes ownership of CHANGES; NULL: there are none. */
json_t *apply_add_result(struct applying *a, const char *noun, enum plan_kind kind,
	const char *organization, const char *name, json_t *changes);
json_t *apply_add_object_result(struct applying *a, const struct object_type *type,
	enum plan_kind kind, const void *object, json_t *changes);
/* With `own_only`, a stored object whose SOURCE is another one is a problem. */
void apply_check_source(const struct applying *a, const char *name, const char *source,
	const char *path, struct problems *p);

/* ---- apply_leftovers.c */

/* Stages the removal of the remaining objects of the pruned organizations. Call it after all other
 * objects are staged. */
void apply_set_aside(struct applying *a, struct problems *p);
/* The request declares the organization NAME. */
void apply_claim_leftovers(struct applying *a, const char *name);
/* Restores, or reports as deleted, the claimed objects of TYPE. Those of the request are staged. */
void apply_restore_leftovers(struct applying *a, const struct object_type *type);

/* ---- apply_windows.c */

/* Records that MT comes from a file. KIND is the change without that; returns the one to stage. */
enum plan_kind apply_mark_window(struct maintenance *mt, enum plan_kind kind);
/* Removes or names the stored windows that the next of `new_windows` may replace. Call it when all
 * windows are staged. Returns false if none is left. */
bool apply_settle_next_window(struct applying *a);

/* ---- apply_receivers.c */

struct receivers_list {
	const char *name, *noun;
};
extern const struct receivers_list receivers_lists[]; /* ends with name NULL */
/* Stages the receivers of one organization. Returns false after the last one. */
bool apply_receivers_step(struct applying *a);

/* ---- rota_change.c */

struct receivers;
struct rota;
struct rota_exception;
/* Whether the document of a channel or a person has NAME under `formerly`. */
bool receivers_item_was_called(const json_t *channel, const char *name);
/* NAME, or the name of the channel or person of RC that has replaced it with `formerly`; a new
 * text. */
char *receivers_present_name(const struct receivers *rc, const char *name);
/* The next take-over of OLD, following AFTER (may be NULL), that has not ended at WALL_MS and that
 * no rota of RC has; or NULL. */
const struct rota_exception *rota_lost_take_over(const struct rota *old,
	const struct rota_exception *after, const struct receivers *rc, int64_t wall_ms);

#endif
