// SPDX-License-Identifier: MIT
/*
 * The receivers of organizations: their channels, groups, routes and rotas. Each organization has
 * one document with all of them, which is read and replaced as a whole. And who would be notified
 * of an alert.
 */
#include "coordinator/api/objects.h"

#include "coordinator/alerts/routing.h"
#include "coordinator/api/person_names.h"
#include "coordinator/api/routed_monitor.h"
#include "coordinator/api/unreached.h"
#include "coordinator/api/warnings/review.h"
#include "coordinator/calendar/recurrence.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/receivers/consequences.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/receivers/label_routes.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/registry/receivers/route_reasons.h"
#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"
#include "quorate/verdict.h"

#include <stdlib.h>
#include <string.h>

/* RC (NULL: none) as those of ORGANIZATION; a new reference. */
static json_t *show(
	const struct api_request *r, const struct receivers *rc, const char *organization)
{
	json_t *out = rc ? schema_encode(&receivers_schema, SCHEMA_FULL, rc)
			 : json_pack("{s:s, s:i, s:[]}", "organization", organization, "revision",
				   0, "channels");
	static const char *const lists[] = {
		"channels", "groups", "routes", "rotas", "people", "senders"};
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		(void)member_or_add(out, lists[i], json_array);
	json_object_del(out, "id");
	if (r->rights < ROLE_EDITOR)
		people_redact(json_object_get(out, "people"));
	return out;
}

/* The sources are optional, because clients send the document back as they have read it. */
static json_t *receivers_json(const struct api_request *r, const char *organization, bool sources)
{
	const struct receivers *rc = registry_receivers(r->coordinator->registry, organization);
	json_t *out = show(r, rc, organization);

	if (sources && rc && rc->sources)
		json_object_set_new(out, "sources", json_deep_copy(rc->sources));
	return out;
}

/* What ORGANIZATION would have with IN, which was checked. To be cleared. */
static void decode_checked(struct registry *registry, const char *organization, const json_t *in,
	struct receivers *out)
{
	const struct receivers *old = registry_receivers(registry, organization);
	struct problems none = {0};
	ensure(receivers_decode(in, old, out, &none) == 0);
	mem_set(&out->organization, organization);
	out->revision = old ? old->revision : 0;
	out->zone = registry_time_zone(registry, organization);
}

static void reply_reviewed(
	struct api_request *r, const struct receivers *old, const struct receivers *now)
{
	struct review *review = review_new(r);

	if (now)
		review_add_receivers(review, old, now);
	review_reply(r, review, 200, show(r, now, r->params[0]));
}

/* Answers with what the organization would have; the body of the request was checked. */
static void reply_dry(struct api_request *r)
{
	struct receivers rc;
	decode_checked(r->coordinator->registry, r->params[0], r->body, &rc);
	reply_reviewed(r, registry_receivers(r->coordinator->registry, r->params[0]), &rc);
	schema_clear(&receivers_schema, &rc);
}

/* The first item is about the caller's own organization, also when it has nothing yet. */
static void handle_receivers_list(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const char *scope = caller_scope(r),
		   *own = scope_is_wide(scope) ? ORGANIZATION_DEFAULT : scope;
	bool sources;
	if (!query_bool(r, "sources", &sources))
		return;
	json_t *items = json_array();
	if (registry_owns(scope, own))
		json_array_append_new(items, receivers_json(r, own, sources));
	for (const struct receivers *rc = NULL; (rc = registry_next_receivers(registry, rc));)
		if (registry_owns(scope, rc->organization) && strcmp(rc->organization, own) != 0)
			json_array_append_new(items, receivers_json(r, rc->organization, sources));
	reply_list(r, items, NULL);
}

/* Returns false after answering 404. */
static bool is_own(struct api_request *r)
{
	if (registry_owns(caller_scope(r), r->params[0]))
		return true;
	reply_not_found(r, "organization");
	return false;
}

static void handle_receivers_get(struct api_request *r)
{
	if (!is_own(r))
		return;
	const struct receivers *rc = registry_receivers(r->coordinator->registry, r->params[0]);

	object_set_etag(r, &receivers_type, rc);
	api_reply_json(r, 200, show(r, rc, r->params[0]));
}

static void free_former(void *receivers)
{
	object_free(&receivers_type, receivers);
}

/* The context of the request is the former version, if there was one. */
static void stored_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;
	struct registry *registry = r->coordinator->registry;
	const struct receivers *rc = registry_receivers(registry, r->params[0]);
	struct receivers *old = r->context;

	if (error != STORE_OK) {
		reply_store_error(r);
		return;
	}
	if (old)
		old->zone = registry_time_zone(registry, r->params[0]);
	object_set_etag(r, &receivers_type, rc);
	reply_reviewed(r, old, rc);
}

static void handle_receivers_put(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	struct problems problems = {0};
	bool dry_run;
	if (!query_bool(r, "dry_run", &dry_run) || !is_own(r))
		return;
	if (!r->body) {
		problems_add(&problems, "",
			"missing; accepted: an object with channels, groups, routes and rotas");
		reply_invalid(r, &problems);
		return;
	}
	const struct put put = {
		.type = &receivers_type, .in = r->body, .name = r->params[0], .dry_run = dry_run};
	const struct actor actor = api_actor(r);
	const struct receivers *old = registry_receivers(registry, r->params[0]);
	if (old && !dry_run)
		api_keep(r, object_copy(&receivers_type, old), free_former);
	if (!dry_run)
		object_put(r, &put, stored_cb);
	else if (registry_put(registry, &actor, &put, &problems, NULL, NULL) == -1)
		reply_invalid(r, &problems);
	else
		reply_dry(r);
}

/* The routes of the operator and of a provider are not the business of a key that does not own
 * them. */
static struct planner_routing *routing_for(const struct api_request *r, const char *organization,
	const struct receivers *rc, int64_t wall_ms)
{
	struct planner_routing *routing =
		routing_new(caller_scope(r) ? NULL : r->coordinator->notify, organization, rc,
			alerts_delays(r->coordinator->alerts), wall_ms);
	if (registry_owns(caller_scope(r), ORGANIZATION_DEFAULT))
		routing_add_provider(routing, organization,
			customer_routes_of(r->coordinator->registry, organization));
	return routing;
}

static void handle_receivers_status(struct api_request *r)
{
	const struct planner_alert alert = {
		.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL, .last_resort = LAST_RESORT_ALL};
	const char *organization = r->params[0];
	int64_t wall_ms = clock_wall_ms();

	if (!is_own(r))
		return;
	const struct organization *o =
		registry_organization(r->coordinator->registry, organization);
	const struct receivers *rc = registry_receivers(r->coordinator->registry, organization);
	struct planner_routing *routing = routing_for(r, organization, rc, wall_ms);
	json_t *out = json_pack("{s:s?, s:b, s:o, s:o, s:o}", "time_zone", o ? o->time_zone : NULL,
		"has_routes", consequences_has_routes(rc), "unused", consequences_unused(rc), "at",
		json_time(wall_ms), "receivers",
		person_names_of_channels(r, routing_preview(routing, &alert, wall_ms)));

	json_object_set_new(out, "label_routes", label_routes_find(r->coordinator->registry, rc));
	routing_free(routing);
	api_reply_json(r, 200, out);
}

static void handle_receivers_consequences(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct put put = {
		.type = &receivers_type, .in = r->body, .name = r->params[0], .dry_run = true};
	struct problems problems = {0};
	const char *zone = api_query(r, "time_zone");
	struct receivers rc;

	if (!is_own(r))
		return;
	if (zone && !recurrence_zone_known(zone)) {
		problems_add(&problems, "time_zone",
			"'%.64s' is not known; accepted: an IANA time zone, such as Asia/Tokyo",
			zone);
		reply_invalid(r, &problems);
		return;
	}
	/* The channels are not validated, because the secrets of a new one are stored only if the
	 * user goes on. */
	if (registry_put(registry, &(struct actor){.scope = caller_scope(r)}, &put, &problems, NULL,
		    NULL) == -1) {
		reply_invalid(r, &problems);
		return;
	}
	decode_checked(registry, r->params[0], r->body, &rc);
	if (zone)
		rc.zone = zone;
	unreached_reply(r, &rc,
		consequences_of(registry_receivers(registry, r->params[0]), &rc, clock_wall_ms()));
	schema_clear(&receivers_schema, &rc);
}

/* ---- who would be notified */

/* The alert that a request asks about. */
struct question {
	const struct registered *entry; /* its monitor */
	int kind, severity;             /* -1: nothing was said */
	const char *reason;             /* NULL: none, so routes with reasons do not match */
	int64_t wall_ms;
};

/* False after answering. */
static bool read_question(struct api_request *r, struct question *q)
{
	struct problems problems = {0};
	*q = (struct question){.reason = api_query(r, "reason")};
	if (q->reason)
		route_reason_check(q->reason, false, "reason", &problems);
	if (problems.total) {
		char *detail = mem_printf("query parameter reason: %s", problems.item[0].message);
		api_problem(r, 400, "bad-query", detail, NULL);
		free(detail);
		return false;
	}
	if (query_enum(r, "kind", alert_kind_names, &q->kind) &&
		query_enum(r, "severity", severity_names, &q->severity) &&
		query_time(r, "at", clock_wall_ms(), &q->wall_ms))
		q->entry = find_monitor(r);
	return q->entry != NULL;
}

/* Responds with who is notified if the organization of M has RC (NULL: none). M may lack a name. */
static void reply_told(struct api_request *r, const struct question *q, const struct monitor *m,
	const struct receivers *rc)
{
	bool blocked = q->reason && strcmp(q->reason, ROUTE_REASON_BLOCKED) == 0;
	struct planner_alert alert = {.kind = q->kind < 0 ? ALERT_DOWN : (enum alert_kind)q->kind,
		.severity = q->severity < 0 ? SEVERITY_CRITICAL : (enum severity)q->severity,
		.reason = blocked ? reason_code(REASON_HTTP_STATUS) : q->reason,
		.blocked = blocked,
		.last_resort = LAST_RESORT_ALL};
	struct planner_routing *routing = routing_for(r, m->organization, rc, q->wall_ms);
	const struct silent_routes silence = silence_of(r->coordinator->registry, rc, m);
	routing_set_monitor_attributes(&alert, m);
	routing_set_silence(&alert, silence);
	api_reply_json(r, 200,
		json_pack("{s:s*, s:s, s:s, s:s, s:o, s:s*, s:o}", "monitor",
			shown_monitor(m)->name, "organization", m->organization, "kind",
			alert_kind_names[alert.kind], "severity", severity_names[alert.severity],
			"at", json_time(q->wall_ms), "silent_route",
			silence.own ? silence.own->name : NULL, "receivers",
			person_names_of_channels(r, routing_preview(routing, &alert, q->wall_ms))));
	routing_clear_alert(&alert);
	routing_free(routing);
}

static void handle_monitor_receivers(struct api_request *r)
{
	struct question q;
	if (read_question(r, &q))
		reply_told(r, &q, &q.entry->m,
			registry_receivers(r->coordinator->registry, q.entry->m.organization));
}

/* The receivers in the body are checked like those that are stored, and then forgotten. */
static void handle_monitor_receivers_try(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	struct problems problems = {0};
	struct receivers rc;
	struct question q;
	if (!read_question(r, &q))
		return;
	const char *organization = q.entry->m.organization;
	if (registry_set_receivers_as(registry, caller_scope(r), organization, r->body, true,
		    &problems, NULL, NULL) == -1) {
		reply_invalid(r, &problems);
		return;
	}
	decode_checked(registry, organization, r->body, &rc);
	reply_told(r, &q, &q.entry->m, &rc);
	schema_clear(&receivers_schema, &rc);
}

static void handle_receivers_preview(struct api_request *r)
{
	const struct question q = {.kind = -1, .severity = -1, .wall_ms = clock_wall_ms()};
	struct registry *registry = r->coordinator->registry;
	struct problems problems = {0};
	struct monitor m = {0};

	if (!is_own(r))
		return;
	if (routed_monitor_decode(registry, r->params[0], r->body, &m, &problems) == -1) {
		reply_invalid(r, &problems);
	} else {
		m.organization = mem_strdup(r->params[0]);
		reply_told(r, &q, &m, registry_receivers(registry, m.organization));
		free(m.organization);
	}
	schema_clear(&routed_monitor_schema, &m);
}

/* The document of an alert lacks the operator's channels, because customers get it. An organization
 * sees its own channels only. */
static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const json_t *alert = alert_found(r, list);
	json_t *one;
	size_t i;

	if (!alert)
		return;
	json_t *all = alerts_recipients(r->coordinator->alerts, member_text_or_empty(alert, "id"));
	json_t *items = json_array();
	json_array_foreach (all, i, one)
		if (registry_owns_named(caller_scope(r), member_text(one, "channel"), NULL))
			json_array_append(items, one);
	json_decref(all);
	reply_list(r, person_names_of_channels(r, items), NULL);
}

static void handle_alert_receivers(struct api_request *r)
{
	alert_fetch(r, alert_cb);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/receivers", "explainReceivers", ROLE_VIEWER, handle_monitor_receivers,
		.by_organization = true, .query = "kind severity reason at", .gives = "told", .statuses = "409",
		.summary = "Which channels would be notified of an alert about a monitor, and when."},
	{"POST", API_V1 "/monitors/{monitor}/receivers", "tryReceivers", ROLE_EDITOR, handle_monitor_receivers_try,
		.by_organization = true, .query = "kind severity reason at", .takes = "receivers",
		.body_max_bytes = BODY_LARGE_BYTES, .gives = "told", .statuses = "409 422",
		.summary = "Which channels would be notified if the monitor's organization had these channels, groups, routes and rotas. Nothing is stored."},
	{"GET", API_V1 "/alerts/{alert}/receivers", "listAlertReceivers", ROLE_VIEWER, handle_alert_receivers,
		.by_organization = true, .gives = "[receiver]", .statuses = "503", .tag = "alerts",
		.summary = "Which channels are informed of an open alert, which are woken, and when."},
	{"GET", API_V1 "/receivers", "listReceivers", ROLE_VIEWER, handle_receivers_list,
		.by_organization = true, .query = "sources", .gives = "[receivers]",
		.summary = "The people, channels, groups, routes and rotas of organizations."},
	{"GET", API_V1 "/receivers/{organization}", "getReceivers", ROLE_VIEWER, handle_receivers_get, .by_organization = true,
		.gives = "receivers", .summary = "The people, channels, groups, routes and rotas of one organization."},
	{"PUT", API_V1 "/receivers/{organization}", "setReceivers", ROLE_EDITOR, handle_receivers_put, .by_organization = true,
		.query = "dry_run defaults", .takes = "receivers", .body_max_bytes = BODY_LARGE_BYTES, .body_optional = true,
		.gives = "receivers", .statuses = "412 422 503",
		.summary = "Replaces the people, channels, groups, routes and rotas of an organization, all or nothing."},
	{"GET", API_V1 "/receivers/{organization}/status", "getReceiversStatus", ROLE_VIEWER, handle_receivers_status,
		.by_organization = true, .gives = "receivers_status", .summary = "Who gets the alerts of an organization now, and who gets none."},
	{"POST", API_V1 "/receivers/{organization}/preview", "previewReceivers", ROLE_EDITOR, handle_receivers_preview, .by_organization = true,
		.takes = "routed_monitor", .body_max_bytes = API_MONITOR_MAX_BYTES, .gives = "receivers_preview", .statuses = "422",
		.summary = "Who would be notified of an outage of a monitor with this service and these labels. Nothing is stored."},
	{"POST", API_V1 "/receivers/{organization}/consequences", "listConsequences", ROLE_EDITOR, handle_receivers_consequences,
		.query = "time_zone",
		.by_organization = true, .takes = "receivers", .body_max_bytes = BODY_LARGE_BYTES, .gives = "[consequence]", .statuses = "422",
		.summary = "What else would change if the organization had these people, channels, groups, routes and rotas. Nothing is stored."},
	{0},
};
// clang-format on
const struct api_resource receivers_resource = {"channels", routes};
