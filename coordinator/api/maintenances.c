// SPDX-License-Identifier: MIT
/* Maintenances: planned, listed, changed, ended early, removed. */
#include "coordinator/api/objects.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/maintenance.h"
#include "proto/base/text.h"

#include <string.h>

/* The id of a removed monitor stays, because clients send the list back: without it, the selector
 * would lose its past or widen. */
static json_t *names_of(const struct api_request *r, const struct coverage *c)
{
	json_t *out = json_array();

	for (size_t i = 0; i < c->monitors.n; i++) {
		const char *id = c->monitors.item[i];
		const struct registered *found =
			registry_monitor_find(r->coordinator->registry, c->organization, id);

		json_array_append_new(
			out, json_string(found ? api_monitor(r, &found->m)->name : id));
	}
	return out;
}

void coverage_describe(const struct api_request *r, const struct coverage *c, json_t *out)
{
	if (c->monitors.n > 0)
		json_object_set_new(out, "monitors", names_of(r, c));
	coverage_report(r->coordinator->registry, c, out);
	coverage_state_match(out);
	if (!c->organization)
		coverage_state_owner(out);
}

void coverage_describe_others(struct api_request *r, const struct coverage *c, json_t *out)
{
	const struct coverage anywhere = {
		.services = c->services, .labels = c->labels, .match = c->match};
	json_t *names, *name;
	size_t i;

	if (caller_scope(r) || !r->body || json_object_get(r->body, "organization") ||
		!coverage_is_generic(c))
		return;
	names = coverage_organizations(r->coordinator->registry, &anywhere);
	json_array_foreach (names, i, name)
		if (strcmp(json_string_value(name), c->organization) == 0)
			json_array_remove(names, i);
	if (json_array_size(names) > 0)
		json_object_set(out, "other_organizations", names);
	json_decref(names);
}

static json_t *maintenance_json(struct api_request *r, const void *object, bool listed UNUSED)
{
	const struct maintenance *mt = object;
	json_t *out = schema_encode(&maintenance_schema, 0, mt);

	coverage_describe(r, &mt->about, out);
	json_object_set_new(out, "on", json_boolean(mt->on));
	json_object_set_new(out, "window",
		mt->more ? json_pack("{s:o, s:o}", "from", json_time(mt->window.from_wall_ms), "to",
				   json_time(mt->window.to_wall_ms))
			 : json_null());
	return out;
}

/* ---- finding */

/* The windows in progress that a request may mean. */
struct candidates {
	const struct maintenance *first[2];
	size_t n;
};

static void add_candidate(struct candidates *c, const struct maintenance *mt)
{
	if (c->n < ARRAY_LEN(c->first))
		c->first[c->n] = mt;
	c->n++;
}

/* Returns NULL after responding, if C has several. Ending the wrong one would page for the work of
 * somebody else. */
static const struct maintenance *only_candidate(struct api_request *r, const struct candidates *c)
{
	char a[ID_TEXT_SIZE], b[ID_TEXT_SIZE];

	if (c->n == 1)
		return c->first[0];
	api_refuse(r, 409, "ambiguous",
		"%zu windows in progress match, such as %s and %s, so none was ended; end one by its id, or give its reason too",
		c->n, id_format(&c->first[0]->id, a), id_format(&c->first[1]->id, b));
	return NULL;
}

static bool is_for_alone(const struct maintenance *mt, const char *id)
{
	return mt->about.monitors.n == 1 && mt->about.services.n == 0 && mt->about.labels.n == 0 &&
	       strcmp(mt->about.monitors.item[0], id) == 0;
}

/* Finds the windows in progress for only the monitor TEXT. Recurring ones count if there is no
 * other. */
static struct candidates find_by_monitor(struct api_request *r, const char *text)
{
	struct registry *registry = r->coordinator->registry;
	const struct registered *monitor = api_find_monitor(r, text);
	struct candidates once = {0}, recurring = {0};
	char id[ID_TEXT_SIZE];

	if (!monitor)
		return once;
	id_format(&monitor->m.id, id);
	OBJECTS_FOREACH (registry, &maintenance_type, const struct maintenance, mt)
		if (mt->on && object_is_owned(&maintenance_type, mt, caller_scope(r)) &&
			is_for_alone(mt, id))
			add_candidate(mt->every.n > 0 ? &recurring : &once, mt);
	return once.n > 0 ? once : recurring;
}

/* Returns NULL after responding. */
static const struct maintenance *find(struct api_request *r)
{
	const struct maintenance *mt = objects_find(
		r->coordinator->registry, &maintenance_type, caller_scope(r), r->params[0]);

	if (mt)
		return mt;
	const struct candidates found = find_by_monitor(r, r->params[0]);

	if (found.n > 0)
		return only_candidate(r, &found);
	api_refuse(r, 404, "not-found",
		"there is no maintenance with that id, and none in progress for only the "
		"monitor of that name; 'quorate maintenance list' shows their ids");
	return NULL;
}

/* The single window in progress that was started with the selector and reason of WANTED. Returns
 * NULL after responding. */
static const struct maintenance *find_by_selector(
	struct api_request *r, const struct maintenance *wanted)
{
	struct candidates found = {0};

	OBJECTS_FOREACH (r->coordinator->registry, &maintenance_type, const struct maintenance, mt)
		if (mt->on && mt->every.n == 0 &&
			object_is_owned(&maintenance_type, mt, caller_scope(r)) &&
			coverage_equal(&mt->about, &wanted->about) &&
			(!wanted->reason || text_same(mt->reason, wanted->reason)))
			add_candidate(&found, mt);
	if (found.n > 0)
		return only_candidate(r, &found);
	api_refuse(r, 404, "not-found",
		"no window that was started with these selectors is in progress; 'quorate maintenance list' shows the windows");
	return NULL;
}

/* ---- the routes */

static void handle_maintenance_put(struct api_request *r)
{
	const struct id *id = object_of_path(r);

	if (id)
		object_put(r,
			&(struct put){.type = &maintenance_type, .in = r->body, .replaces = id},
			object_stored_cb);
}

static void end_window(struct api_request *r, const struct maintenance *mt)
{
	if (registry_end_maintenance(
		    r->coordinator->registry, &mt->id, r->key->name, object_stored_cb, r) == -1)
		api_refuse(r, 409, "not-under-way",
			mt->more
				? "no window of this maintenance is in progress; remove it if it is no "
				  "longer needed"
				: "this maintenance has already ended");
}

static void handle_maintenance_end(struct api_request *r)
{
	const struct maintenance *mt = find(r);

	if (mt)
		end_window(r, mt);
}

// clang-format off
static const struct field selection_fields[] = {
	COVERAGE_PERIOD_FIELDS(offsetof(struct maintenance, about)),
	{.name = "reason", .type = FIELD_STRING, .offset = offsetof(struct maintenance, reason), .min = 1, .max = MAINTENANCE_REASON_MAX,
		.doc = "Only a window with this reason."},
};
const struct schema maintenance_selection_schema = {.name = "selection", .fields = selection_fields,
	.n_fields = ARRAY_LEN(selection_fields), .size_bytes = sizeof(struct maintenance)};
// clang-format on

static void handle_selected_end(struct api_request *r)
{
	struct maintenance wanted = {0};
	struct problems problems = {0};
	const struct draft draft = {.registry = r->coordinator->registry,
		.scope = caller_scope(r),
		.in = r->body,
		.object = &wanted};
	const struct maintenance *mt = NULL;
	bool dry_run;

	if (!query_bool(r, "dry_run", &dry_run))
		return;
	if (schema_decode(
		    &maintenance_selection_schema, SCHEMA_STRICT, r->body, &wanted, &problems) == 0)
		coverage_check_draft(&draft, &maintenance_type, &wanted.about, &problems);
	if (problems.total)
		reply_invalid(r, &problems);
	else
		mt = find_by_selector(r, &wanted);
	schema_clear(&maintenance_selection_schema, &wanted);
	if (mt && dry_run)
		api_reply_json(r, 200, object_json(r, mt, false));
	else if (mt)
		end_window(r, mt);
}

static const struct object_view view = {.type = &maintenance_type,
	.to_json = maintenance_json,
	.computed = {"covers", "covered", "warnings", "organizations", "on", "window"}};

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/maintenances", "listMaintenances", ROLE_VIEWER, object_list, .by_organization = true,
		.gives = "[maintenance]", .view = &view,
		.summary = "All maintenances, with their current or next window, in order of creation."},
	{"POST", API_V1 "/maintenances", "createMaintenance", ROLE_RESPONDER, object_create, .by_organization = true,
		.query = "defaults", .takes = "maintenance", .body_max_bytes = BODY_LARGE_BYTES, .gives = "maintenance", .status = 201,
		.statuses = "422 503", .view = &view,
		.summary = "Schedules a one-time or recurring maintenance: its monitors are checked, but no alert opens."},
	{"GET", API_V1 "/maintenances/{maintenance}", "getMaintenance", ROLE_VIEWER, object_get, .by_organization = true,
		.gives = "maintenance", .view = &view, .summary = "One maintenance, by id."},
	{"PUT", API_V1 "/maintenances/{maintenance}", "setMaintenance", ROLE_RESPONDER, handle_maintenance_put,
		.by_organization = true, .takes = "maintenance", .body_max_bytes = BODY_LARGE_BYTES, .gives = "maintenance",
		.statuses = "412 422 503", .view = &view,
		.summary = "Replaces the settings of a maintenance. Without `from`, it begins when it was created."},
	{"POST", API_V1 "/maintenances/{maintenance}/end", "endMaintenance", ROLE_RESPONDER, handle_maintenance_end,
		.by_organization = true, .gives = "maintenance", .statuses = "409 503", .view = &view,
		.summary = "Ends the current window: its monitors are checked again, and failures are notified. By id, or by monitor if the window covers only that one."},
	{"POST", API_V1 "/maintenances/end", "endSelectedMaintenance", ROLE_RESPONDER, handle_selected_end, .by_organization = true,
		.query = "dry_run", .takes = "maintenance_selection", .body_max_bytes = BODY_LARGE_BYTES, .gives = "maintenance",
		.statuses = "404 409 422 503", .view = &view,
		.summary = "Ends the one-time window in progress that has exactly this selector. If several have it, none is ended."},
	{"DELETE", API_V1 "/maintenances/{maintenance}", "deleteMaintenance", ROLE_RESPONDER, object_delete,
		.by_organization = true, .statuses = "412 422 503", .view = &view,
		.summary = "Removes a maintenance with all its windows, including the current one."},
	{0},
};
// clang-format on
const struct api_resource maintenances_resource = {"maintenances", routes};
