// SPDX-License-Identifier: MIT
/* Service level objectives: defined, listed with what is left of their error budgets, changed, removed. */
#include "coordinator/api/handlers.h"

#include "coordinator/reports/objectives.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static json_t *objective_json(struct coordinator *c, const struct objective *o)
{
	json_t *out = schema_encode(&objective_schema, SCHEMA_FULL, o);

	coverage_describe(c->registry, &o->about, out);
	json_object_set_new(out, "standing", objectives_describe(c->objectives, o));
	return out;
}

static json_t *list_item(struct listing *l, const struct id *id)
{
	struct coordinator *c = l->r->coordinator;
	struct objective *o = registry_objective(c->registry, id);

	return o && registry_owns(l->scope, o->about.organization) ? objective_json(c, o) : NULL;
}

static void handle_objectives_list(struct api_request *r)
{
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	for (struct objective *o = NULL;
		(o = registry_next_objective(r->coordinator->registry, o));)
		ensure(buf_add(&ids, &o->id, sizeof(o->id)) == 0);
	listing_start_ids(r, &ids, list_item);
}

/* The one that the address names; answers 404 itself. */
static struct objective *find(struct api_request *r)
{
	struct objective *o =
		registry_objective_find(r->coordinator->registry, caller_scope(r), r->params[0]);

	if (!o)
		reply_not_found(r, "objective");
	return o;
}

static void handle_objective_get(struct api_request *r)
{
	const struct objective *o = find(r);

	if (o)
		api_reply_json(r, 200, objective_json(r->coordinator, o));
}

static void reply_stored(
	struct api_request *r, int status, enum store_error error, const struct id *id)
{
	const struct objective *o =
		error == STORE_OK ? registry_objective(r->coordinator->registry, id) : NULL;

	if (o)
		api_reply_json(r, status, objective_json(r->coordinator, o));
	else
		reply_store_error(r);
}

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	reply_stored(arg, 201, error, id);
}

static void changed_cb(void *arg, enum store_error error, const struct id *id)
{
	reply_stored(arg, 200, error, id);
}

static void handle_objectives_create(struct api_request *r)
{
	struct objective_request request = {.in = r->body, .scope = caller_scope(r), .fresh = true};
	struct problems problems = {0};

	if (registry_set_objective(r->coordinator->registry, &request, &problems, created_cb, r) ==
		-1)
		reply_invalid(r, &problems);
}

/* Sets the member NAME of BODY to the N bytes of TEXT, which the address has. */
static void set_from_address(
	json_t *body, const char *name, const char *text, size_t n, struct problems *p)
{
	json_t *own = json_object_get(body, name), *value = json_stringn(text, n);

	if (own && !json_is_null(own) && !json_equal(own, value))
		problems_add(p, name, "is not the one in the address, '%.64s'",
			json_string_value(value));
	json_object_set_new(body, name, value);
}

static void handle_objective_put(struct api_request *r)
{
	const char *text = r->params[0], *slash = strchr(text, '/'),
		   *name = slash ? slash + 1 : text;
	json_t *body = json_is_object(r->body) ? json_copy((json_t *)(uintptr_t)r->body)
					       : json_incref((json_t *)(uintptr_t)r->body);
	struct objective_request request = {.in = body, .scope = caller_scope(r)};
	struct problems problems = {0};
	struct objective would = {0};
	bool dry_run;

	if (!query_bool(r, "dry_run", &dry_run)) {
		json_decref(body);
		return;
	}
	request.would = dry_run ? &would : NULL;
	if (json_is_object(body)) {
		set_from_address(body, "name", name, strlen(name), &problems);
		if (slash)
			set_from_address(
				body, "organization", text, (size_t)(slash - text), &problems);
	}
	if (problems.total || registry_set_objective(r->coordinator->registry, &request, &problems,
				      changed_cb, r) == -1)
		reply_invalid(r, &problems);
	else if (dry_run)
		api_reply_json(r, 200, objective_json(r->coordinator, &would));
	schema_clear(&objective_schema, &would);
	json_decref(body);
}

static void handle_objective_delete(struct api_request *r)
{
	const struct objective *o = find(r);
	struct id id;

	if (!o)
		return;
	id = o->id;
	if (registry_remove_objective(r->coordinator->registry, &id, reply_removed, r) == -1)
		reply_not_found(r, "objective");
}

static const struct route routes[] = {
	{"GET", API_V1 "/objectives", "listObjectives", ROLE_VIEWER, handle_objectives_list,
		.by_organization = true, .gives = "[objective]",
		.summary = "All service level objectives, with what is left of their error "
			   "budgets, in the order of their making."},
	{"POST", API_V1 "/objectives", "createObjective", ROLE_EDITOR, handle_objectives_create,
		.by_organization = true, .takes = "objective", .body_max_bytes = BODY_LARGE_BYTES,
		.gives = "objective", .status = 201, .statuses = "422 503",
		.summary = "Defines a service level objective."},
	{"GET", API_V1 "/objectives/{objective}", "getObjective", ROLE_VIEWER, handle_objective_get,
		.by_organization = true, .gives = "objective",
		.summary = "One objective, with what is left of its error budget."},
	{"PUT", API_V1 "/objectives/{objective}", "setObjective", ROLE_EDITOR, handle_objective_put,
		.by_organization = true, .query = "dry_run", .takes = "objective",
		.body_max_bytes = BODY_LARGE_BYTES, .gives = "objective", .statuses = "422 503",
		.summary = "Gives an objective other settings, and defines it when there is none."},
	{"DELETE", API_V1 "/objectives/{objective}", "deleteObjective", ROLE_EDITOR,
		handle_objective_delete, .by_organization = true, .statuses = "503",
		.summary = "Removes an objective. Its alert closes."},
	{0},
};
const struct api_resource objectives_resource = {"monitors", routes};
