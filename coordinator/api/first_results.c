// SPDX-License-Identifier: MIT
/* Waits for first results. first_report.c describes them. */
#include "coordinator/api/first_results.h"

#include "coordinator/api/first_report.h"
#include "coordinator/core/quorum.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/host_list.h"
#include "quorate/limits.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define MARGIN_MS   5000 /* besides the timeout of the check */
#define WAIT_MAX_MS 30000
/* The time between two polls is a tenth of the wait so far, within these limits. */
#define POLL_MIN_MS 5
#define POLL_MAX_MS 250

/* The monitors are examined in order. All waits begin together, so their times do not add up. */
struct waiting {
	struct api_request *r;
	int status;
	struct buf parts[2]; /* of the response */
	struct buf ids;
	size_t done_bytes; /* of `ids` */
	int64_t started_at_ms;
	struct task task;
	struct timer poll;
	struct first_report *report;
	struct waiting *prev, *next; /* in coordinator.waiting */
};

bool first_results_are_due(struct registry *registry, const struct plan_item *item)
{
	const struct registered *old = registry_monitor(registry, &item->m.id);

	if (item->kind != PLAN_UPDATE || !old || old->m.revision == item->m.revision)
		return item->kind == PLAN_CREATE;
	json_t *options = monitor_edited_options(&old->m, &item->m);
	bool can_fail = json_array_size(options) > 0;

	json_decref(options);
	return can_fail;
}

/* Whether a probe that works has not yet reported on the present settings of MONITOR. */
static bool expects_votes(
	const struct coordinator *c, const struct id *monitor, const json_t *explanation)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (json_object_get(explanation, "votes"), i, vote) {
		const struct probe *probe = registry_probe_by_key(
			c->registry, verdicts_voter_key(c->verdicts, monitor, (int)i));
		struct fleet_facts facts;

		if (!probe || first_report_has_result(vote))
			continue;
		fleet_facts(c->fleet, probe, &facts);
		if (facts.standing == STANDING_VOTING)
			return true;
	}
	return false;
}

/* One of two seats suffices for "up", but the other one may not be able to check the target. */
static bool most_have_reported(const json_t *explanation)
{
	const json_t *votes = json_object_get(explanation, "votes"), *vote;
	size_t i, n = 0;

	json_array_foreach (votes, i, vote)
		n += first_report_has_result(vote);
	return 2 * n > json_array_size(votes);
}

/* Adds M to the report. Returns false if it needs more time. After a failure all votes are awaited,
 * because they show whether the failure is regional. Any vote can show that of one host. */
static bool examine(struct waiting *w, const struct monitor *m)
{
	const struct coordinator *c = w->r->coordinator;
	json_t *explanation = verdicts_explain(c->verdicts, &m->id);
	int decision = member_enum(explanation, "decision", decision_names, DECISION_UNDETERMINED);
	int64_t limit_ms = min_i64(
		m->timeout_ms + check_traits(m->type)->max_delay_ms + MARGIN_MS, WAIT_MAX_MS);
	bool works = (decision == DECISION_UP || decision == DECISION_DEGRADED) &&
		     most_have_reported(explanation);
	bool is_awaited =
		(!works || monitor_has_other_hosts(m)) && expects_votes(c, &m->id, explanation);
	bool is_done = !is_awaited || c->is_stopping || c->handing_over ||
		       clock_now_ms() - w->started_at_ms >= limit_ms;

	if (is_done)
		first_report_add(w->report, m, explanation, is_awaited);
	json_decref(explanation);
	return is_done;
}

static void respond(struct waiting *w)
{
	char *text = json_text(first_report_json(w->report), 0);

	buf_init(&w->parts[1], LIST_MAX_BYTES);
	ensure(buf_printf(&w->parts[1], "\"first_results\":%s}\n", text) == 0);
	free(text);
	api_reply_parts(w->r, w->status, "application/json", w->parts, ARRAY_LEN(w->parts));
}

static bool examine_next(void *arg)
{
	struct waiting *w = arg;
	struct id id;

	if (w->done_bytes == w->ids.size_bytes) {
		respond(w);
		return false;
	}
	memcpy(&id, w->ids.data + w->done_bytes, sizeof(id));
	const struct registered *entry = registry_monitor(w->r->coordinator->registry, &id);

	if (entry && registry_sees(caller_scope(w->r), entry->m.organization) &&
		registry_is_checked(entry) && !check_traits(entry->m.type)->witnessed &&
		!examine(w, &entry->m)) {
		int64_t in_ms = (clock_now_ms() - w->started_at_ms) / 10;

		timer_set(&w->poll, min_i64(max_i64(in_ms, POLL_MIN_MS), POLL_MAX_MS));
		return false;
	}
	w->done_bytes += sizeof(id);
	return true;
}

static void poll_cb(void *arg)
{
	struct waiting *w = arg;

	api_start_task(w->r, &w->task, examine_next, w);
}

static void waiting_free(void *arg)
{
	struct waiting *w = arg;

	DL_DELETE(w->r->coordinator->waiting, w);
	task_stop(&w->task);
	timer_clear(&w->poll);
	first_report_free(w->report);
	buf_clear(&w->parts[0]);
	buf_clear(&w->parts[1]);
	buf_clear(&w->ids);
	free(w);
}

void first_results_reply(struct api_request *r, int status, struct buf *head, struct buf *ids)
{
	struct waiting *w = mem_alloc(sizeof(*w));

	*w = (struct waiting){.r = r,
		.status = status,
		.parts = {*head},
		.ids = *ids,
		.started_at_ms = clock_now_ms(),
		.report = first_report_new(caller_scope(r), api_prefers_japanese(r))};
	*head = *ids = (struct buf){0};
	timer_init(&w->poll, r->coordinator->loop, poll_cb, w);
	api_keep(r, w, waiting_free);
	DL_APPEND(r->coordinator->waiting, w);
	poll_cb(w);
}

bool first_results_hurry(struct coordinator *c)
{
	struct waiting *w;

	DL_FOREACH (c->waiting, w)
		if (timer_is_set(&w->poll))
			timer_set(&w->poll, 0);
	return c->waiting != nullptr;
}

void first_results_reply_json(struct api_request *r, int status, json_t *body, const struct id *id)
{
	char *text = json_text(body, 0);
	struct buf head, ids;

	buf_init(&head, LIST_MAX_BYTES);
	buf_init(&ids, sizeof(*id));
	ensure(buf_printf(&head, "%.*s,", (int)strlen(text) - 1, text) == 0);
	ensure(!id || buf_add(&ids, id, sizeof(*id)) == 0);
	free(text);
	first_results_reply(r, status, &head, &ids);
}

/* ---- after changes that did not wait */

struct awaited {
	struct strings monitors;
};

// clang-format off
static const struct field request_fields[] = {
	{.name = "monitors", .type = FIELD_STRINGS, .offset = offsetof(struct awaited, monitors), .flags = FIELD_REQUIRED,
		.max = APPLY_MAX, .doc = "Monitors, by id, external_id or name."},
};
const struct schema first_results_request_schema = {.name = "request", .fields = request_fields,
	.n_fields = ARRAY_LEN(request_fields), .size_bytes = sizeof(struct awaited)};
// clang-format on

static void find_monitors(
	struct api_request *r, const struct strings *names, struct buf *ids, struct problems *p)
{
	for (size_t i = 0; i < names->n; i++) {
		const struct registered *found = registry_monitor_find(
			r->coordinator->registry, caller_scope(r), names->item[i]);

		if (found)
			ensure(buf_add(ids, &found->m.id, sizeof(found->m.id)) == 0);
		else
			problems_add(p, "monitors",
				"'%.64s' is no monitor; accepted: an id, external_id or name",
				names->item[i]);
	}
}

static void handle_first_results(struct api_request *r)
{
	struct problems problems = {0};
	struct awaited request = {0};
	struct buf head, ids;

	buf_init(&head, LIST_MAX_BYTES);
	buf_init(&ids, APPLY_MAX * sizeof(struct id));
	if (schema_decode(&first_results_request_schema, 0, r->body, &request, &problems) == 0)
		find_monitors(r, &request.monitors, &ids, &problems);
	schema_clear(&first_results_request_schema, &request);
	if (problems.total) {
		buf_clear(&ids);
		reply_invalid(r, &problems);
		return;
	}
	ensure(buf_printf(&head, "{") == 0);
	first_results_reply(r, 200, &head, &ids);
}

// clang-format off
static const struct route routes[] = {
	{"POST", API_V1 "/first-results", "awaitFirstResults", ROLE_EDITOR, handle_first_results, .by_organization = true,
		.takes = "first_results_request", .body_max_bytes = API_BODY_MAX_BYTES, .gives = "awaited", .statuses = "422",
		.summary = "Waits until monitors have a result with their present settings, as the parameter wait of a change does."},
	{0},
};
// clang-format on
const struct api_resource first_results_resource = {"monitors", routes};
