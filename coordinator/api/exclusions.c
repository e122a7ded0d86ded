// SPDX-License-Identifier: MIT
/* Times that reports leave out: made with a reason, listed, taken back. */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/exclusions.h"
#include "proto/base/mem.h"

static json_t *exclusion_json(struct registry *r, const struct excluded_period *e)
{
	json_t *out = schema_encode(&exclusion_schema, 0, e);

	coverage_describe(r, &e->about, out);
	return out;
}

static json_t *list_item(struct listing *l, const struct id *id)
{
	struct coordinator *c = l->r->coordinator;
	struct excluded_period *e = registry_exclusion(c->registry, id);

	return e && registry_owns(l->scope, e->about.organization) ? exclusion_json(c->registry, e)
								   : NULL;
}

static void handle_exclusions_list(struct api_request *r)
{
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	for (struct excluded_period *e = NULL;
		(e = registry_next_exclusion(r->coordinator->registry, e));)
		ensure(buf_add(&ids, &e->id, sizeof(e->id)) == 0);
	listing_start_ids(r, &ids, list_item);
}

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	struct registry *registry = r->coordinator->registry;
	const struct excluded_period *e =
		error == STORE_OK ? registry_exclusion(registry, id) : NULL;

	if (e)
		api_reply_json(r, 201, exclusion_json(registry, e));
	else
		reply_store_error(r);
}

static void handle_exclusions_create(struct api_request *r)
{
	struct problems problems = {0};

	if (registry_add_exclusion(r->coordinator->registry, r->body, caller_scope(r), r->key->name,
		    &problems, created_cb, r) == -1)
		reply_invalid(r, &problems);
}

static void handle_exclusion_delete(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct excluded_period *e = NULL;
	struct id id;

	if (id_parse(r->params[0], &id) == 0)
		e = registry_exclusion(registry, &id);
	if (!e || !registry_owns(caller_scope(r), e->about.organization) ||
		registry_remove_exclusion(registry, &id, reply_removed, r) == -1)
		reply_not_found(r, "exclusion");
}

static const struct route routes[] = {
	{"GET", API_V1 "/exclusions", "listExclusions", ROLE_VIEWER, handle_exclusions_list,
		.by_organization = true, .gives = "[exclusion]",
		.summary = "All times that reports leave out, in the order of their making."},
	{"POST", API_V1 "/exclusions", "createExclusion", ROLE_EDITOR, handle_exclusions_create,
		.by_organization = true, .takes = "exclusion", .body_max_bytes = BODY_LARGE_BYTES,
		.gives = "exclusion", .status = 201, .statuses = "422 503",
		.summary = "Lets reports leave out a time, for a reason."},
	{"DELETE", API_V1 "/exclusions/{exclusion}", "deleteExclusion", ROLE_EDITOR,
		handle_exclusion_delete, .by_organization = true, .statuses = "503",
		.summary = "Removes an exclusion: the time counts in reports again."},
	{0},
};
const struct api_resource exclusions_resource = {"monitors", routes};
