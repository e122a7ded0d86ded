// SPDX-License-Identifier: MIT
/*
 * What people do with one alert: acknowledge, comment, close, reopen. The answer is the alert after
 * the change. While the store fails, the change takes effect in memory, and the request and its
 * repetitions get the status 503.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/alerts/people.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/member.h"

#include <string.h>

struct note {
	char *comment;
};

/* Escaped as JSON, every other control character would take six bytes. */
int alert_check_comment(const void *value, const char **why)
{
	const char *text = *(char *const *)value;

	*why = "text without control characters other than line breaks and tabs";
	for (; text && *text; text++)
		if (((unsigned char)*text < 0x20 && !strchr("\n\t", *text)) || *text == 0x7f)
			return -1;
	return 0;
}

// clang-format off
static const struct field note_fields[] = {
	{.name = "comment", .type = FIELD_STRING, .offset = offsetof(struct note, comment), .min = 1, .max = COMMENT_MAX_BYTES,
		.check = alert_check_comment, .doc = "A note for others who handle the alert."},
};
const struct schema alert_note_schema = {.name = "note", .fields = note_fields, .n_fields = ARRAY_LEN(note_fields),
	.size_bytes = sizeof(struct note)};
// clang-format on

static void reply_alert(struct api_request *r, const json_t *alert)
{
	json_t *seen = alert_for_caller(r, alert);

	if (seen)
		api_reply_json(r, 200, seen);
	else
		reply_not_found(r, "alert");
}

static void acted_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;

	if (error == STORE_OK)
		reply_alert(r, r->context);
	else
		reply_not_stored(r);
}

/* ---- one that memory does not know: closed for good, or not there */

static const char *closed_how(const json_t *alert)
{
	const char *because = json_string_value(json_object_get(alert, "closed_because"));

	return because ? because : "by the quorum";
}

static void refuse_closed(struct api_request *r, const json_t *alert)
{
	const char *at = json_string_value(json_object_get(alert, "closed_at"));

	api_refuse(r, 409, "alert-closed",
		"alert %s was closed %s%s (%.80s); a new alert opens if the problem "
		"recurs",
		member_text_or_empty(alert, "case"), at ? "at " : "just now", at ? at : "",
		closed_how(alert));
}

/* Customers have nothing to do with alerts of others, nor with those about probes. */
static bool is_callers(const struct api_request *r, const json_t *alert)
{
	json_t *seen = alert_for_caller(r, alert);

	json_decref(seen);
	return seen != NULL;
}

static void refused_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	const json_t *alert = alert_found(arg, list);

	if (alert && is_callers(arg, alert))
		refuse_closed(arg, alert);
	else if (alert)
		reply_not_found(arg, "alert");
}

/* Closing a closed alert is no error. */
static void closed_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	const json_t *alert = alert_found(arg, list);

	if (alert)
		reply_alert(arg, alert);
}

/* The closing may still wait for the store, which would then return the alert as open. */
static void closing_stored_cb(void *arg, enum store_error error)
{
	if (error == STORE_OK)
		alert_query(arg, closed_cb);
	else
		reply_store_error(arg);
}

/* ---- the routes */

static void act(struct api_request *r, enum alert_verb verb, const struct note *note)
{
	struct alert_act what = {.verb = verb,
		.by = r->key->name,
		.comment = note->comment,
		.by_customer = scope_is_customers(caller_scope(r))};
	char why[ALERT_WHY_SIZE];
	json_t *alert = NULL;
	enum alert_outcome outcome = alerts_apply_action(
		r->coordinator->alerts, r->params[0], &what, &alert, why, acted_cb, r);

	api_keep_json(r, alert);
	switch (outcome) {
	case ALERT_ACTED:
		break;
	case ALERT_SAME:
		when_stored(r, acted_cb);
		break;
	case ALERT_REFUSED:
		api_problem(r, 409, "alert-refused", why, NULL);
		break;
	case ALERT_UNKNOWN:
		if (verb == VERB_CLOSE && !note->comment)
			when_stored(r, closing_stored_cb);
		else
			alert_query(r, refused_cb);
		break;
	}
}

static void handle_act(struct api_request *r)
{
	enum alert_verb verb = (enum alert_verb)r->variant;
	struct problems problems = {0};
	struct note note = {0};

	if (r->body)
		(void)schema_decode(&alert_note_schema, SCHEMA_STRICT, r->body, &note, &problems);
	if (verb == VERB_COMMENT && !note.comment && problems.total == 0)
		problems_add(&problems, "comment", "required option is missing");
	json_t *open = alerts_find_current(r->coordinator->alerts, r->params[0], true);
	if (problems.total)
		reply_invalid(r, &problems);
	else if (open && !is_callers(r, open))
		reply_not_found(r, "alert");
	else
		act(r, verb, &note);
	json_decref(open);
	schema_clear(&alert_note_schema, &note);
}

// clang-format off
static const struct route routes[] = {
	{"POST", API_V1 "/alerts/{alert}/ack", "acknowledgeAlert", ROLE_RESPONDER, handle_act,
		.by_organization = true, .takes = "alert_note", .body_max_bytes = BODY_SMALL_BYTES, .body_optional = true,
		.variant = VERB_ACKNOWLEDGE, .gives = "alert", .statuses = "409 422 503", .summary = "Acknowledges an alert; the channels are notified once."},
	{"POST", API_V1 "/alerts/{alert}/comment", "commentAlert", ROLE_RESPONDER, handle_act, .by_organization = true,
		.takes = "alert_note", .body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .variant = VERB_COMMENT, .gives = "alert",
		.statuses = "409 422 503",
		.summary = "Adds a comment to an alert that is open, or was closed manually while its cause persists."},
	{"POST", API_V1 "/alerts/{alert}/close", "closeAlert", ROLE_RESPONDER, handle_act, .by_organization = true,
		.takes = "alert_note", .body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .variant = VERB_CLOSE, .gives = "alert",
		.statuses = "409 422 503",
		.summary = "Closes an alert manually; a new one opens when its cause ends and recurs, or gets worse."},
	{"POST", API_V1 "/alerts/{alert}/reopen", "reopenAlert", ROLE_RESPONDER, handle_act, .by_organization = true,
		.takes = "alert_note", .body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .variant = VERB_REOPEN, .gives = "alert",
		.statuses = "409 422 503", .summary = "Reverts an acknowledgement, or a manual close while the cause persists."},
	{0},
};
// clang-format on
const struct api_resource alert_people_resource = {"alerts", routes};
