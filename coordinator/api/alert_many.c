// SPDX-License-Identifier: MIT
/* Acknowledges several alerts with one request: those that are named, those of selected monitors,
 * and those with the same causes. */
#include "coordinator/api/handlers.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/alerts/people.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/coverage.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>

struct selection {
	struct strings alerts;
	struct coverage about;
	bool cause;
	char *comment;
};

// clang-format off
static const struct field selection_fields[] = {
	{.name = "alerts", .type = FIELD_STRINGS, .offset = offsetof(struct selection, alerts), .max = COVERAGE_NAMES_MAX,
		.doc = "These alerts, by id or case."},
	COVERAGE_FIELDS(offsetof(struct selection, about)),
	{.name = "cause", .type = FIELD_BOOL, .offset = offsetof(struct selection, cause),
		.doc = "Also the alerts with the same cause that are open, or open within three minutes."},
	{.name = "comment", .type = FIELD_STRING, .offset = offsetof(struct selection, comment), .min = 1, .max = COMMENT_MAX_BYTES,
		.check = alert_check_comment, .doc = "A note for others, which is added to the named and the selected alerts."},
};
const struct schema alert_selection_schema = {.name = "selection", .fields = selection_fields, .n_fields = ARRAY_LEN(selection_fields),
	.size_bytes = sizeof(struct selection)};
// clang-format on

/* The context of a request. */
struct many {
	struct selection selection;
	struct acknowledgement *job; /* NULL: it has not begun, or is done */
	struct acknowledge_result result;
	int64_t began_wall_ms;
};

static void many_free(void *arg)
{
	struct many *m = arg;

	acknowledge_detach(m->job);
	schema_clear(&alert_selection_schema, &m->selection);
	free(m);
}

static bool selects_monitors(const struct selection *s)
{
	const struct coverage *c = &s->about;

	return c->organization || c->monitors.n > 0 || c->services.n > 0 || c->labels.n > 0;
}

/* coverage_check_draft() has limited the selector to the caller's organizations. */
static bool selects(void *arg, const struct alert *alert)
{
	const struct api_request *r = arg;
	const struct many *m = r->context;
	const struct registered *entry =
		registry_monitor(r->coordinator->registry, &alert->monitor.id);

	return entry && coverage_has(&m->selection.about, &entry->m);
}

static void check_selection(struct api_request *r, struct selection *s, struct problems *p)
{
	for (size_t i = 0; i < s->alerts.n; i++) {
		json_t *open = alerts_find_current(r->coordinator->alerts, s->alerts.item[i], true);
		json_t *seen = open ? alert_for_caller(r, open) : NULL;
		if (!seen || alert_view_of(seen).state == ALERT_CLOSED)
			problems_add(p, "alerts",
				"there is no open alert '%.64s'; accepted: the id or case of an open alert",
				s->alerts.item[i]);
		json_decref(seen);
		json_decref(open);
	}
	coverage_fill_in_match(&s->about, r->body);
	if (selects_monitors(s))
		coverage_check_draft(&(struct draft){.registry = r->coordinator->registry,
					     .scope = caller_scope(r)},
			NULL, &s->about, p);
	else if (s->alerts.n == 0)
		problems_add(p, "alerts",
			"nothing is selected; accepted: alerts, monitors, services, labels, or a whole organization");
}

static void stored_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	const struct many *m = r->context;

	if (error != STORE_OK) {
		reply_not_stored(r);
		return;
	}
	api_reply_json(r, 200,
		json_pack("{s:I, s:o}", "acknowledged", (json_int_t)m->result.n, "covered_until",
			m->result.covered ? json_time(m->began_wall_ms + CAUSE_COVER_MS)
					  : json_null()));
}

static void done_cb(void *arg, const struct acknowledge_result *result)
{
	struct api_request *r = arg;
	struct many *m = r->context;

	m->job = NULL;
	m->result = *result;
	when_stored(r, stored_cb);
}

static void progress_cb(void *r)
{
	api_still_working(r);
}

static void handle_acknowledge(struct api_request *r)
{
	struct many *m = api_keep(r, mem_alloc(sizeof(*m)), many_free);
	struct selection *s = &m->selection;
	struct problems problems = {0};

	if (schema_decode(&alert_selection_schema, SCHEMA_STRICT, r->body, s, &problems) == 0)
		check_selection(r, s, &problems);
	if (problems.total) {
		reply_invalid(r, &problems);
		return;
	}
	const struct acknowledge_request request = {.alerts = json_strings(&s->alerts),
		.selects = selects_monitors(s) ? selects : NULL,
		.causes = s->cause,
		.by = r->key->name,
		.by_customer = scope_is_customers(caller_scope(r)),
		.comment = s->comment,
		.progress = progress_cb,
		.done = done_cb,
		.arg = r};
	m->began_wall_ms = clock_wall_ms();
	m->job = acknowledge_start(r->coordinator->alerts, r->coordinator->loop, &request);
	json_decref(request.alerts);
}

// clang-format off
static const struct route routes[] = {
	{"POST", API_V1 "/alerts/ack", "acknowledgeAlerts", ROLE_RESPONDER, handle_acknowledge, .by_organization = true,
		.takes = "alert_selection", .body_max_bytes = BODY_LARGE_BYTES, .gives = "acknowledgement", .statuses = "422 503",
		.summary = "Acknowledges the named alerts and those of selected monitors, and optionally all alerts with the same causes."},
	{0},
};
// clang-format on
const struct api_resource alert_many_resource = {"alerts", routes};
