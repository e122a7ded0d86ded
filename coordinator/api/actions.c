// SPDX-License-Identifier: MIT
/*
 * The actions that the caller can take now on a monitor or an alert. An action is offered if its
 * request would succeed, and would do what its name says. This file has no rule of its own about
 * refusals: it asks the table of routes for the role, the registry for a dry run, and the alerts
 * for their verbs.
 */
#include "coordinator/api/actions.h"

#include "coordinator/alerts/people.h"
#include "coordinator/api/objects.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"

// clang-format off
/* X(enum, name, the operation that performs it) */
#define ACTIONS(X) \
	X(ACKNOWLEDGE, "acknowledge", "acknowledgeAlert") \
	X(ACKNOWLEDGE_CAUSE, "acknowledge_cause", "acknowledgeAlerts") \
	X(UNACKNOWLEDGE, "unacknowledge", "reopenAlert") \
	X(COMMENT, "comment", "commentAlert") \
	X(CLOSE, "close", "closeAlert") \
	X(ACCEPT, "accept", "closeAlert") \
	X(REOPEN, "reopen", "reopenAlert") \
	X(TELL_CUSTOMERS, "tell_customers", "writeNotice") \
	X(CHECK, "check", "checkMonitor") \
	X(START_MAINTENANCE, "start_maintenance", "createMaintenance") \
	X(END_MAINTENANCE, "end_maintenance", "endMaintenance") \
	X(MUTE, "mute", "createMute") \
	X(UNMUTE, "unmute", "deleteMute") \
	X(PAUSE, "pause", "pauseMonitor") \
	X(RESUME, "resume", "resumeMonitor") \
	X(EDIT, "edit", "replaceMonitor") \
	X(DUPLICATE, "duplicate", "createMonitor") \
	X(REMOVE, "remove", "deleteMonitor")
#define AS_ENUM(e, name, operation)      ACTION_##e,
#define AS_NAME(e, name, operation)      name,
#define AS_OPERATION(e, name, operation) operation,
enum action { ACTIONS(AS_ENUM) };
const char *const action_names[] = {ACTIONS(AS_NAME) NULL};
static const char *const operations[] = {ACTIONS(AS_OPERATION)};
// clang-format on

struct offers {
	struct api_request *r;
	json_t *items;
};

/* Adds ACTION with the members of DETAILS (taken; may be NULL), if the caller's role permits it. */
static void offer(struct offers *o, enum action action, json_t *details)
{
	if (api_permits(o->r, operations[action])) {
		json_t *item = json_pack("{s:s, s:s}", "action", action_names[action], "operation",
			operations[action]);
		json_object_update(item, details);
		json_array_append_new(o->items, item);
	}
	json_decref(details);
}

/* ---- alerts */

static void offer_verb(
	struct offers *o, const struct alert *alert, enum alert_verb verb, enum action action)
{
	if (alerts_can_apply_action(o->r->coordinator->alerts, alert->case_id, verb,
		    scope_is_customers(caller_scope(o->r))))
		offer(o, action, json_pack("{s:s}", "alert", alert->case_id));
}

/* An alert that is not in memory has closed for good. */
static void offer_for_alert(struct offers *o, const char *id_or_case)
{
	const struct alert *alert =
		id_or_case ? alerts_get(o->r->coordinator->alerts, id_or_case) : NULL;

	if (!alert || !registry_owns(caller_scope(o->r), alert->organization))
		return;
	const struct alert_traits *traits = alert_traits(alert->kind);
	offer_verb(o, alert, VERB_ACKNOWLEDGE, ACTION_ACKNOWLEDGE);
	if (traits->subject == SUBJECT_MONITOR)
		offer_verb(o, alert, VERB_ACKNOWLEDGE, ACTION_ACKNOWLEDGE_CAUSE);
	offer_verb(o, alert, VERB_COMMENT, ACTION_COMMENT);
	offer_verb(o, alert, VERB_CLOSE, traits->close_accepts ? ACTION_ACCEPT : ACTION_CLOSE);
	offer_verb(o, alert, VERB_REOPEN,
		alert->state == ALERT_CLOSED ? ACTION_REOPEN : ACTION_UNACKNOWLEDGE);
}

/* Without a status page, the action leads to creating one. */
static void offer_incident(struct offers *o)
{
	bool possible = api_permits(o->r, "setStatusPage");

	OBJECTS_FOREACH (o->r->coordinator->registry, &status_page_type, const void, page)
		possible = possible || object_is_owned(&status_page_type, page, caller_scope(o->r));
	if (possible)
		offer(o, ACTION_TELL_CUSTOMERS, NULL);
}

/* ---- maintenances and mutes */

/* A kind of object that keeps the monitors of its selector quiet for a time. */
struct silence {
	const struct object_type *type;
	bool (*is_in_effect)(const void *object);
	enum action start, end;
};

static bool maintenance_is_on(const void *object)
{
	return ((const struct maintenance *)object)->on;
}

static bool mute_is_on(const void *object)
{
	return ((const struct mute *)object)->to_wall_ms > clock_wall_ms();
}

static const struct silence silences[] = {
	{&maintenance_type, maintenance_is_on, ACTION_START_MAINTENANCE, ACTION_END_MAINTENANCE},
	{&mute_type, mute_is_on, ACTION_MUTE, ACTION_UNMUTE},
};

/* The dry run finds an exhausted quota. A key of several organizations has to name the owner. */
static void offer_start(struct offers *o, const struct silence *s, const struct monitor *m)
{
	if (!api_permits(o->r, operations[s->start]))
		return;
	char id[ID_TEXT_SIZE];
	json_t *selector = json_pack("{s:[s], s:s*}", "monitors", id_format(&m->id, id),
		"organization", caller_scope(o->r) ? m->organization : NULL);
	json_t *in = json_copy(selector);
	const struct put put = {.type = s->type, .in = in, .dry_run = true};
	const struct actor actor = api_actor(o->r);
	struct problems problems = {0};

	json_object_set_new(in, "for", json_string("1h"));
	if (registry_put(o->r->coordinator->registry, &actor, &put, &problems, NULL, NULL) == 0)
		offer(o, s->start, json_pack("{s:O}", "selector", selector));
	json_decref(in);
	json_decref(selector);
}

/* The silence of M ends only with the last object that covers it, so the caller has to own them
 * all. */
static void offer_silence(struct offers *o, const struct silence *s, const struct monitor *m)
{
	struct registry *registry = o->r->coordinator->registry;
	json_t *ids = json_array();
	bool owned = true, shared = false;

	OBJECTS_FOREACH (registry, s->type, const void, object) {
		const struct coverage *about =
			(const void *)((const char *)object + s->type->coverage);
		char id[ID_TEXT_SIZE];

		if (!s->is_in_effect(object) || !coverage_has(about, m))
			continue;
		json_array_append_new(ids, json_string(id_format(object, id)));
		owned = owned && object_is_owned(s->type, object, caller_scope(o->r));
		shared = shared || coverage_each(registry, about, NULL, NULL) > 1;
	}
	if (json_array_size(ids) == 0)
		offer_start(o, s, m);
	else if (owned)
		offer(o, s->end, json_pack("{s:O, s:b}", "ids", ids, "shared", shared));
	json_decref(ids);
}

/* ---- monitors */

static void offer_for_monitor(struct offers *o, const struct registered *entry)
{
	if (!check_traits(entry->m.type)->witnessed)
		offer(o, ACTION_CHECK, NULL);
	if (registry_is_checked(entry)) {
		for (size_t i = 0; i < ARRAY_LEN(silences); i++)
			offer_silence(o, &silences[i], &entry->m);
		offer(o, ACTION_PAUSE, NULL);
	} else if (entry->m.enabled) { /* a disabled one would stay unchecked */
		offer(o, ACTION_RESUME, NULL);
	}
	offer(o, ACTION_EDIT, NULL);
	offer(o, ACTION_DUPLICATE, NULL);

	json_t *children = referrers_children(o->r->coordinator->registry, &entry->m);
	if (json_object_size(children) == 0)
		offer(o, ACTION_REMOVE, NULL);
	json_decref(children);
}

static void handle_monitor_actions(struct api_request *r)
{
	const struct registered *entry = find_monitor(r);

	if (!entry)
		return;
	const struct alerts *alerts = r->coordinator->alerts;
	struct offers o = {r, json_array()};
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		offer_for_alert(&o, alerts_case(alerts, kind, &entry->m.id));
		offer_for_alert(&o, alerts_dismissed_case(alerts, kind, &entry->m.id));
	}
	offer_incident(&o);
	offer_for_monitor(&o, entry);
	reply_list(r, o.items, NULL);
}

static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const json_t *alert = alert_found(r, list);
	json_t *seen = alert ? alert_for_caller(r, alert) : NULL;

	if (!seen) {
		if (alert)
			reply_not_found(r, "alert");
		return;
	}
	const char *id = member_text_or_empty(seen, "id"),
		   *monitor = member_text(json_object_get(seen, "monitor"), "id");
	const struct registered *entry =
		monitor ? registry_monitor_find(r->coordinator->registry, caller_scope(r), monitor)
			: NULL;
	struct offers o = {r, json_array()};

	offer_for_alert(&o, id);
	if (entry)
		offer_incident(&o);
	if (entry && alerts_get(r->coordinator->alerts, id))
		offer_for_monitor(&o, entry);
	json_decref(seen);
	reply_list(r, o.items, NULL);
}

static void handle_alert_actions(struct api_request *r)
{
	alert_fetch(r, alert_cb);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/actions", "listMonitorActions", ROLE_VIEWER, handle_monitor_actions, .by_organization = true,
		.gives = "[action]", .statuses = "409", .summary = "The actions that the caller can take now on a monitor and its alerts."},
	{"GET", API_V1 "/alerts/{alert}/actions", "listAlertActions", ROLE_VIEWER, handle_alert_actions, .by_organization = true,
		.gives = "[action]", .statuses = "503", .tag = "alerts",
		.summary = "The actions that the caller can take now on an alert and, while its cause lasts, on its monitor."},
	{0},
};
// clang-format on
const struct api_resource actions_resource = {"monitors", routes};
