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

static bool list_next(struct listing *l)
{
	struct registry *registry = l->r->coordinator->registry;
	struct excluded_period *e =
		id_is_zero(&l->last) ? NULL : registry_exclusion(registry, &l->last);

	if (!e && !id_is_zero(&l->last))
		return false; /* it has just been removed, and what stood behind it is not known */
	e = registry_next_exclusion(registry, e);
	if (!e)
		return false;
	l->last = e->id;
	if (registry_owns(l->scope, e->about.organization))
		json_array_append_new(l->items, exclusion_json(registry, e));
	return true;
}

void handle_exclusions_list(struct api_request *r)
{
	listing_start(mem_alloc(sizeof(struct listing)), r, list_next);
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

void handle_exclusions_create(struct api_request *r)
{
	struct problems problems = {0};

	if (registry_add_exclusion(r->coordinator->registry, r->body, caller_scope(r), r->key->name,
		    &problems, created_cb, r) == -1)
		reply_invalid(r, &problems);
}

void handle_exclusion_delete(struct api_request *r)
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
