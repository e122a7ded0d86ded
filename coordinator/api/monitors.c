// SPDX-License-Identifier: MIT
/*
 * Monitors: list, register, read, replace, remove, explain. A monitor is named by its id,
 * external_id or name.
 */
#include "coordinator/api/objects.h"

#include "coordinator/api/first_results.h"
#include "coordinator/api/hidden_keys.h"
#include "coordinator/api/waking.h"
#include "coordinator/api/warnings/review.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/seat_words.h"
#include "coordinator/explain/json.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/registry/files/emptied.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/registry/zones.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "coordinator/verdicts/views/label.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"
#include "proto/monitor/monitor_warnings.h"
#include "proto/monitor/target_defaults.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct registered *find_monitor(struct api_request *r)
{
	struct registered *found = api_find_monitor(r, r->params[0]);

	if (!found && (found = tenures_find_moved(r->coordinator->registry, r->params[0])) &&
		!registry_sees(caller_scope(r), found->m.organization))
		found = NULL;
	if (!found)
		reply_not_found(r, "monitor");
	return found;
}

/* The only default that depends on another option. */
static void show_default_status(json_t *out, const struct monitor *m)
{
	json_t *expect = json_object_get(out, "expect");

	if (check_traits(m->type)->one_response && expect && !json_object_get(expect, "status"))
		json_object_set_new(expect, "status",
			m->expect->follow > 0 ? json_pack("[s]", "2xx")
					      : json_pack("[s, s]", "2xx", "3xx"));
}

static void set_warnings(json_t *out, const struct problems *warnings)
{
	json_t *list = json_array();

	for (size_t i = 0; i < warnings->n; i++)
		json_array_append_new(list, json_pack("{s:s, s:s}", "path", warnings->item[i].path,
						    "message", warnings->item[i].message));
	if (warnings->n)
		json_object_set(out, "warnings", list);
	json_decref(list);
}

/* What was accepted once, and would be refused today. */
static void set_schedule_warnings(json_t *out, const struct monitor *m)
{
	if (!check_traits(m->type)->witnessed)
		return;
	struct problems warnings = {0};

	zones_check_monitor(m, "", &warnings);
	set_warnings(out, &warnings);
}

json_t *monitor_json(const struct api_request *r, const struct registered *entry, bool effective)
{
	struct coordinator *c = r->coordinator;
	const struct monitor *m = &entry->m;
	json_t *out = monitor_encode(m, SCHEMA_REDACT | (effective ? SCHEMA_FULL : 0));
	int64_t since_wall_ms = UNSET;
	enum monitor_state state = verdicts_state(c->verdicts, &m->id, &since_wall_ms);

	if (effective)
		show_default_status(out, m);
	else
		monitor_restate(c->registry, m, out);
	if (json_object_get(out, "domain"))
		json_object_set_new(out, "domain",
			json_string(failure_domain_names[registry_seat_domain(c->registry, m)]));
	json_object_set_new(out, "state", json_string(monitor_state_names[state]));
	json_object_set_new(out, "since", json_time(since_wall_ms));
	if (registry_longest_pause(entry))
		json_object_set_new(out, "pause", registry_pauses_json(entry));
	if (state == STATE_MAINTENANCE)
		json_object_set_new(out, "maintenance", verdicts_maintenance(c->verdicts, &m->id));
	set_schedule_warnings(out, m);
	return api_definition(r, m, out);
}

void monitor_set_warnings(struct registry *registry, json_t *out, const struct monitor *m,
	const json_t *in, bool is_new)
{
	struct problems warnings = {0};

	zones_check_monitor(m, "", &warnings);
	zones_warn_of_utc(registry, m, &warnings);
	silence_warn_of_label(registry, m, &warnings);
	monitor_warn(m, "", &warnings);
	monitor_warn_of_check(m, "", &warnings);
	if (is_new)
		monitor_warn_of_new(m, "", &warnings);
	schema_question(&monitor_schema, in, "", &warnings);
	set_warnings(out, &warnings);
}

static void set_warnings_of_request(
	const struct api_request *r, json_t *out, const struct monitor *m)
{
	monitor_set_warnings(r->coordinator->registry, out, m, r->body, r->status == 201);
	if (!check_traits(m->type)->needs_browser)
		return;
	json_t *planned = json_object();
	browser_load_plan(r->coordinator->verdicts, m, planned, out);
	json_decref(planned);
}

#define ETAG_SIZE 48

/*
 * The ETag is "REVISION-HASH". The revision rises with every change that a check could notice,
 * secrets included; the hash covers the rest as it is shown, a memo for example. It tells versions
 * apart and protects nothing.
 */
static void format_etag(const struct api_request *r, const struct monitor *m, char etag[ETAG_SIZE])
{
	char *text = json_text(api_definition(r, m, monitor_encode(m, SCHEMA_REDACT | SCHEMA_FULL)),
		JSON_SORT_KEYS);

	snprintf(etag, ETAG_SIZE, "\"%" PRId64 "-%016" PRIx64 "\"", m->revision, hash_text(text));
	free(text);
}

static void set_etag(struct api_request *r, const struct monitor *m)
{
	char etag[ETAG_SIZE];

	format_etag(r, m, etag);
	api_set_header(r, "ETag", etag);
}

/* ---- list */

struct monitor_listing {
	struct listing listing;
	const char *name, *service;       /* part of the name, in any case; the whole service */
	const char *organization, *label; /* label: NAME, or NAME=VALUE */
	const char *source;
	int state;
	int64_t limit;
	bool effective;
	struct id shown; /* the last one that is in the list */
};

/* WANTED: "NAME", or "NAME=VALUE". */
static bool has_label(const struct monitor *m, const char *wanted)
{
	size_t n = strcspn(wanted, "=");

	for (size_t i = 0; i < m->labels.n; i++)
		if (strlen(m->labels.item[i].name) == n &&
			memcmp(m->labels.item[i].name, wanted, n) == 0)
			return !wanted[n] || strcmp(m->labels.item[i].value, wanted + n + 1) == 0;
	return false;
}

static bool listing_wants(const struct monitor_listing *l, const struct monitor *m)
{
	int64_t since_wall_ms;

	if (!registry_sees(l->listing.scope, m->organization))
		return false;
	if (l->name && !strcasestr(m->name, l->name))
		return false;
	if (l->organization && strcmp(m->organization, l->organization) != 0)
		return false;
	if (l->label && !has_label(m, l->label))
		return false;
	if (l->source && (!m->source || strcmp(m->source, l->source) != 0))
		return false;
	if (l->service && (!m->service || strcmp(m->service, l->service) != 0))
		return false;
	return l->state < 0 || verdicts_state(l->listing.r->coordinator->verdicts, &m->id,
				       &since_wall_ms) == (enum monitor_state)l->state;
}

static bool list_next(struct listing *base)
{
	struct monitor_listing *l = (struct monitor_listing *)base;
	struct coordinator *c = base->r->coordinator;
	const struct registered *m = registry_next_monitor_in(
		c->registry, l->organization ? l->organization : base->scope, &base->last);

	if (!m)
		return false;
	base->last = m->m.id;
	if (!listing_wants(l, api_monitor(base->r, &m->m)))
		return true;
	if (base->n == (size_t)l->limit) {
		id_format(&l->shown, base->cursor);
		return false;
	}
	json_array_append_new(base->items, monitor_json(base->r, m, l->effective));
	l->shown = m->m.id;
	return true;
}

static void handle_monitors_list(struct api_request *r)
{
	struct monitor_listing l = {.name = api_query(r, "name"),
		.service = api_query(r, "service"),
		.label = api_query(r, "label"),
		.source = api_query(r, "source")};
	struct monitor_listing *kept;

	if (!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &l.limit) ||
		!query_cursor(r, &l.listing.last) ||
		!query_enum(r, "state", monitor_state_names, &l.state) ||
		!query_bool(r, "effective", &l.effective) ||
		!query_organization(r, &l.organization))
		return;
	kept = mem_alloc(sizeof(*kept));
	*kept = l;
	listing_start(&kept->listing, r, list_next);
}

/* ---- one */

static void handle_monitor_get(struct api_request *r)
{
	struct registered *found;
	bool effective;
	json_t *out;

	if (!query_bool(r, "effective", &effective) || !(found = find_monitor(r)))
		return;
	set_etag(r, &found->m);
	out = monitor_json(r, found, effective);
	json_object_set_new(out, "rule", rule_of_monitor(r->coordinator->registry, &found->m));
	api_reply_json(r, 200, out);
}

static void note_derived(const struct monitor *old, const struct monitor *now, json_t *out)
{
	json_t *changed = target_defaults_changed(old, now), *value;
	struct problems warnings = {0};
	const char *path;

	json_object_foreach (changed, path, value) {
		char *text = json_text(json_incref(value), JSON_ENCODE_ANY);

		problems_add(&warnings, path,
			"its default depends on what you have edited, so it is now %s", text);
		free(text);
	}
	set_warnings(out, &warnings);
	json_decref(changed);
}

/* Finds the warnings that need the monitor OLD (may be NULL), which PLAN is about to replace. */
static void review_plan(struct api_request *r, const struct plan *plan, const struct monitor *old)
{
	struct review *review = review_new(r);

	r->warnings = json_object();
	r->alters_check = first_results_are_due(r->coordinator->registry, &plan->item[0]);
	if (old) {
		note_derived(old, &plan->item[0].m, r->warnings);
		emptied_warn_of_plan(r->coordinator->registry, plan, caller_scope(r), r->warnings);
	}
	if (plan->item[0].kind != PLAN_UNCHANGED)
		review_add_monitor(review, old, &plan->item[0].m);
	review_finish(review, r->warnings);
	review_free(review);
}

static void reply_stored(
	struct api_request *r, enum store_error error, const struct id *id, bool moved)
{
	struct id former;
	struct registered *found =
		error == STORE_OK ? registry_monitor(r->coordinator->registry, id) : NULL;
	char location[64], text[ID_TEXT_SIZE];
	json_t *out;

	if (!found) {
		reply_store_error(r);
		return;
	}
	if (r->status == 201) {
		snprintf(location, sizeof(location), "/api/v1/monitors/%s", id_format(id, text));
		api_set_header(r, "Location", location);
	}
	set_etag(r, &found->m);
	out = monitor_json(r, found, false);
	json_object_set_new(out, "rule", rule_of_monitor(r->coordinator->registry, &found->m));
	set_warnings_of_request(r, out, &found->m);
	json_add_warnings_of(out, r->warnings);
	if (moved && tenures_former_id(found, &former))
		listings_warn(r->coordinator->registry, &former, "organization", out);
	if (text_same(api_query(r, "wait"), "true"))
		first_results_reply_json(r, r->status, out, r->alters_check ? id : NULL);
	else
		api_reply_json(r, r->status, out);
}

static void stored_cb(void *arg, enum store_error error, const struct id *id)
{
	reply_stored(arg, error, id, false);
}

static void moved_cb(void *arg, enum store_error error, const struct id *id)
{
	reply_stored(arg, error, id, true);
}

static bool is_move(const struct plan *plan, const struct registered *old)
{
	return id_equal(&plan->item[0].moved_from, &old->m.id);
}

static void reply_collision(struct api_request *r)
{
	api_refuse(r, 409, "conflict",
		"another request is changing the same monitor; nothing was stored: try "
		"again");
}

struct plan *monitor_plan(struct api_request *r, json_t *input, const struct monitor *stored,
	struct problems *problems)
{
	json_t *inputs = json_pack("[o]", input);
	struct plan *plan = NULL;

	if (problems->total || registry_plan(r->coordinator->registry, inputs,
				       stored ? &stored->id : NULL, "", &plan, problems) == -1)
		reply_invalid(r, problems);
	json_decref(inputs);
	return plan;
}

struct plan *monitor_plan_body(struct api_request *r, const struct monitor *stored)
{
	struct problems problems = {0};
	json_t *body = json_deep_copy(r->body), *input;

	if (stored)
		target_defaults_drop_outdated(body, stored);
	input = monitor_input(
		r->coordinator->registry, caller_scope(r), body, stored, "", &problems);
	json_decref(body);
	return monitor_plan(r, input, stored, &problems);
}

static bool check_wait(struct api_request *r)
{
	bool waits;

	return query_bool(r, "wait", &waits);
}

static void handle_monitors_create(struct api_request *r)
{
	struct plan *plan = check_wait(r) ? monitor_plan_body(r, NULL) : NULL;
	struct problems problems = {0};
	const struct monitor *m;

	if (!plan)
		return;
	m = &plan->item[0].m;
	if (plan->item[0].kind !=
		PLAN_CREATE) { /* the registry has matched it with an existing monitor */
		if (registry_monitor_by_name(r->coordinator->registry, m->organization, m->name))
			problems_add(&problems, "name",
				"'%s' is the name of another monitor already", m->name);
		else
			problems_add(&problems, "external_id",
				"'%s' belongs to another monitor already", m->external_id);
		registry_plan_free(plan);
		reply_invalid(r, &problems);
		return;
	}
	review_plan(r, plan, NULL);
	if (registry_commit(r->coordinator->registry, plan, stored_cb, r) == -1)
		reply_collision(r);
}

/* ---- replace */

/* The revision alone is accepted, too: it protects everything that a check could notice. */
static bool check_if_match(struct api_request *r, const struct monitor *m)
{
	const char *header = api_header(r, "If-Match");
	char etag[ETAG_SIZE], revision[ETAG_SIZE];

	if (!header)
		return true;
	format_etag(r, m, etag);
	snprintf(revision, sizeof(revision), "\"%" PRId64 "\"", m->revision);
	if (etag_is_listed(header, etag) || etag_is_listed(header, revision))
		return true;
	set_etag(r, m);
	api_refuse(r, 412, "changed-meanwhile",
		"the monitor has changed since it was read, so nothing was stored: read "
		"it again (If-Match was %.60s, and the ETag is now %s)",
		header, etag);
	return false;
}

static void handle_monitor_put(struct api_request *r)
{
	struct registered *found = check_wait(r) ? find_monitor(r) : NULL;
	struct plan *plan;
	struct id id;

	if (!found || !check_if_match(r, &found->m))
		return;
	id = found->m.id;
	plan = monitor_plan_body(r, &found->m);
	if (!plan)
		return;
	if (plan->item[0].kind == PLAN_UNCHANGED) {
		registry_plan_free(plan);
		stored_cb(r, STORE_OK, &id);
		return;
	}
	review_plan(r, plan, &found->m);
	if (registry_commit(r->coordinator->registry, plan,
		    is_move(plan, found) ? moved_cb : stored_cb, r) == -1)
		reply_collision(r);
}

static void handle_monitor_dry_run(struct api_request *r)
{
	struct registered *found = find_monitor(r);
	struct plan *plan = found ? monitor_plan_body(r, &found->m) : NULL;
	json_t *out;

	if (!plan)
		return;
	out = json_pack("{s:o}", "changes", monitor_changes(&found->m, &plan->item[0].m));
	set_warnings_of_request(r, out, &plan->item[0].m);
	review_plan(r, plan, &found->m);
	json_add_warnings_of(out, r->warnings);
	if (is_move(plan, found))
		listings_warn(r->coordinator->registry, &found->m.id, "organization", out);
	registry_plan_free(plan);
	api_reply_json(r, 200, out);
}

/* ---- remove, explain */

static void handle_monitor_delete(struct api_request *r)
{
	struct registered *found = find_monitor(r);
	struct problems problems = {0};

	if (!found || !check_if_match(r, &found->m))
		return;
	referrers_check_removal(r->coordinator->registry, &found->m, &problems);
	if (problems.total)
		reply_invalid(r, &problems);
	else if (registry_remove_monitor(
			 r->coordinator->registry, &found->m.id, reply_removed, r) == -1)
		reply_collision(r);
}

/* The removal itself responds with 204, which cannot carry warnings. */
static void handle_removal_warnings(struct api_request *r)
{
	const struct registered *found = find_monitor(r);
	json_t *out;

	if (!found)
		return;
	out = json_pack("{s:[], s:o}", "warnings", "children",
		referrers_children(r->coordinator->registry, &found->m));
	listings_warn(r->coordinator->registry, &found->m.id, "name", out);
	emptied_warn_of_removal(r->coordinator->registry, &found->m, caller_scope(r), out);
	struct review *review = review_new(r);

	review_add_monitor(review, &found->m, NULL);
	review_finish(review, out);
	review_free(review);
	api_reply_json(r, 200, out);
}

static void set_label(json_t *out, struct verdicts *v, const struct monitor *m)
{
	int64_t since_wall_ms;
	enum monitor_label label = verdicts_label(v, m, verdicts_state(v, &m->id, &since_wall_ms));

	json_object_set_new(out, "label", json_string(monitor_label_names[label]));
}

static void handle_monitor_explain(struct api_request *r)
{
	struct registered *found;
	struct api_view view;
	json_t *explanation;

	if (!query_view(r, &view) || !(found = find_monitor(r)))
		return;
	explanation = api_about_monitor(
		r, &found->m.id, verdicts_explain(r->coordinator->verdicts, &found->m.id));
	if (!explanation) {
		reply_not_found(r, "monitor");
		return;
	}
	if (view.customer)
		explanation = json_convert(explanation, audience_explanation);
	seat_words_display_findings(json_object_get(explanation, "agreement"),
		json_object_get(explanation, "votes"), value_int(explanation, "rule.seats", 2),
		view.japanese ? NOTIFICATION_JAPANESE : NOTIFICATION_ENGLISH);
	if (view.japanese)
		explanation = json_convert(explanation, audience_japanese);
	api_add_waking(r, &view, &found->m, explanation);
	set_label(explanation, r->coordinator->verdicts, &found->m);
	api_reply_json(r, 200, explanation);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/monitors", "listMonitors", ROLE_VIEWER, handle_monitors_list, .by_organization = true,
		.query = "name service state limit cursor effective organization label source", .gives = "[monitor]",
		.summary = "Monitors with their state, in order of creation."},
	{"POST", API_V1 "/monitors", "createMonitor", ROLE_EDITOR, handle_monitors_create, .by_organization = true,
		.query = "defaults wait", .takes = "monitor", .body_max_bytes = API_MONITOR_MAX_BYTES, .gives = "monitor", .status = 201,
		.statuses = "409 422 503", .summary = "Registers a monitor."},
	{"GET", API_V1 "/monitors/{monitor}", "getMonitor", ROLE_VIEWER, handle_monitor_get, .by_organization = true,
		.query = "effective", .gives = "monitor", .statuses = "409", .summary = "One monitor, by id, external_id or name."},
	{"PUT", API_V1 "/monitors/{monitor}", "replaceMonitor", ROLE_EDITOR, handle_monitor_put, .by_organization = true,
		.query = "wait", .takes = "monitor", .body_max_bytes = API_MONITOR_MAX_BYTES, .gives = "monitor", .statuses = "409 412 422 503",
		.summary = "Replaces a monitor; If-Match prevents lost updates. If it moves to "
			"another organization, it gets a new id and its history stays with the "
			"former organization; the former id still selects it."},
	{"POST", API_V1 "/monitors/{monitor}/dry-run", "dryRunMonitor", ROLE_EDITOR, handle_monitor_dry_run,
		.by_organization = true, .takes = "monitor", .body_max_bytes = API_MONITOR_MAX_BYTES, .gives = "dry_run",
		.statuses = "409 422", .summary = "What replacing the monitor would change. Nothing is stored."},
	{"DELETE", API_V1 "/monitors/{monitor}", "deleteMonitor", ROLE_EDITOR, handle_monitor_delete, .by_organization = true,
		.statuses = "409 412 422 503", .summary = "Removes a monitor, unless it is a parent. Selectors that list it keep its id."},
	{"GET", API_V1 "/monitors/{monitor}/removal-warnings", "getMonitorRemovalWarnings", ROLE_VIEWER, handle_removal_warnings,
		.by_organization = true, .gives = "removal_warnings", .statuses = "409",
		.summary = "The routes, status pages and objectives that would lose the monitor if it were removed, and the monitors that prevent its removal."},
	{"GET", API_V1 "/monitors/{monitor}/explain", "explainMonitor", ROLE_VIEWER, handle_monitor_explain,
		.by_organization = true, .query = "audience lang", .gives = "explanation", .statuses = "409",
		.summary = "The votes, whether they count, the rule, the decision and what would change it."},
	{0},
};
// clang-format on
const struct api_resource monitors_resource = {"monitors", routes};
