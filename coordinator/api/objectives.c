// SPDX-License-Identifier: MIT
/* Service level objectives: defined, listed with what is left of their error budgets, changed,
 * removed. */
#include "coordinator/api/objects.h"

#include "coordinator/reports/objectives.h"

#include <string.h>

static json_t *objective_json(struct api_request *r, const void *object, bool listed UNUSED)
{
	struct coordinator *c = r->coordinator;
	const struct objective *o = object;
	json_t *out = schema_encode(&objective_schema, SCHEMA_FULL, o);

	coverage_describe(r, &o->about, out);
	coverage_describe_others(r, &o->about, out);
	json_object_set_new(out, "standing", objectives_describe(c->objectives, o));
	return out;
}

/* Sets the member NAME of BODY to the N bytes of TEXT, which the address has. */
static void set_from_address(
	json_t *body, const char *name, const char *text, size_t n, struct problems *p)
{
	json_t *own = json_object_get(body, name), *value = json_stringn(text, n);

	if (own && !json_is_null(own) && !json_equal(own, value))
		problems_add(p, name, "differs from the name in the URL, '%.64s'",
			json_string_value(value));
	json_object_set_new(body, name, value);
}

static json_t *staged_json(struct api_request *r, const struct staged *staged)
{
	return objective_json(r, staged->now, false);
}

static void handle_objective_put(struct api_request *r)
{
	const char *text = r->params[0], *slash = strchr(text, '/'),
		   *name = slash ? slash + 1 : text;
	json_t *body = json_copy((json_t *)(uintptr_t)r->body);
	const struct put put = {.type = &objective_type, .in = body};
	struct problems problems = {0};
	bool dry_run;

	if (!query_bool(r, "dry_run", &dry_run)) {
		json_decref(body);
		return;
	}
	if (json_is_object(body)) {
		set_from_address(body, "name", name, strlen(name), &problems);
		if (slash)
			set_from_address(
				body, "organization", text, (size_t)(slash - text), &problems);
	}
	if (problems.total)
		reply_invalid(r, &problems);
	else if (dry_run)
		object_dry_run(r, &put, staged_json);
	else
		object_put(r, &put, object_stored_cb);
	json_decref(body);
}

static const struct object_view view = {.type = &objective_type,
	.to_json = objective_json,
	.computed = {"covers", "covered", "warnings", "standing", "other_organizations"}};

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/objectives", "listObjectives", ROLE_VIEWER, object_list, .by_organization = true, .gives = "[objective]",
		.view = &view,
		.summary = "All service level objectives (SLOs), with their remaining error budgets, in order of creation."},
	{"POST", API_V1 "/objectives", "createObjective", ROLE_EDITOR, object_create, .by_organization = true, .takes = "objective",
		.query = "defaults", .body_max_bytes = BODY_LARGE_BYTES, .gives = "objective", .status = 201, .statuses = "422 503", .view = &view,
		.summary = "Defines a service level objective."},
	{"GET", API_V1 "/objectives/{objective}", "getObjective", ROLE_VIEWER, object_get, .by_organization = true,
		.gives = "objective", .view = &view, .summary = "One objective, with its remaining error budget."},
	{"PUT", API_V1 "/objectives/{objective}", "setObjective", ROLE_EDITOR, handle_objective_put, .by_organization = true,
		.query = "dry_run", .takes = "objective", .body_max_bytes = BODY_LARGE_BYTES, .gives = "objective",
		.statuses = "412 422 503", .view = &view, .summary = "Creates or replaces an objective."},
	{"DELETE", API_V1 "/objectives/{objective}", "deleteObjective", ROLE_EDITOR, object_delete, .by_organization = true,
		.statuses = "412 422 503", .view = &view, .summary = "Removes an objective. Its alert closes."},
	{0},
};
// clang-format on
const struct api_resource objectives_resource = {"monitors", routes};
