// SPDX-License-Identifier: MIT
/* Handlers for resources that are plain objects of the registry. Their routes name a struct
 * object_view. */
#ifndef QUORATE_API_OBJECTS_H
#define QUORATE_API_OBJECTS_H

#include "coordinator/api/handlers.h"
#include "coordinator/registry/transaction.h"

struct object_view {
	const struct object_type *type;
	/* Optional, for more than the schema has. Returns a new reference. In a list (LISTED),
	 * members that are expensive may be left out. */
	json_t *(*to_json)(struct api_request *r, const void *object, bool listed);
	bool full;    /* without `to_json`: members are shown also when they have their default */
	size_t about; /* without `to_json`: the offset of a coverage that is described; 0: none */
		      /* Members that `to_json` adds to those of the schema; a PUT ignores them. */
	const char *computed[6];
	/* Optional. An object that has expired is not listed while it waits for its deletion by the
	 * retention clock. */
	bool (*has_expired)(const void *object, int64_t wall_ms);
};

void object_list(struct api_request *r);
void object_get(struct api_request *r);
void object_create(struct api_request *r);
void object_delete(struct api_request *r);

/* The object that the first parameter of the path names; NULL after responding with 404. */
void *object_of_path(struct api_request *r);
/* OBJECT as the view of R shows it; a new reference. */
json_t *object_json(struct api_request *r, const void *object, bool listed);
/* In a completion: the object that was stored; NULL after responding with 503. */
const void *object_stored(struct api_request *r, enum store_error error, const struct id *id);
/* A completion that responds with the stored object. */
void object_stored_cb(void *request, enum store_error error, const struct id *id);
/* Stores the object that IN describes, or responds with the problems. A PUT has to meet its
 * If-Match. */
void object_put(struct api_request *r, const struct put *put, registry_done_fn done);
/* Checks PUT without storing it, and replies with what SHOW makes of the result. */
void object_dry_run(struct api_request *r, const struct put *put,
	json_t *(*show)(struct api_request *r, const struct staged *staged));

/* ---- conditional requests; OBJECT may be NULL */

void object_set_etag(struct api_request *r, const struct object_type *type, const void *object);
/* Returns false after responding with 412. */
bool object_check_if_match(
	struct api_request *r, const struct object_type *type, const void *object);
/* Whether the value of an If-Match header accepts ETAG. */
bool etag_is_listed(const char *header, const char *etag);

/* The caller of R, with the rules that need the configuration and the types of channels. Valid as
 * long as the coordinator. */
struct actor api_actor(const struct api_request *r);

#endif
