// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/overview: all monitors with what a list of them shows, the open alerts, and the votes
 * about what is worst; or with ?since= only the monitors that have changed. So a page that follows
 * ten thousand monitors asks for little.
 */
#include "coordinator/api/handlers.h"
#include "coordinator/api/hidden_keys.h"
#include "coordinator/api/http/packed.h"
#include "coordinator/api/overview/attention.h"
#include "coordinator/api/overview/row.h"
#include "coordinator/api/overview/versions.h"
#include "coordinator/api/person_names.h"
#include "coordinator/api/status_pages.h"

#include "coordinator/alerts/shown_cause.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/explain/seat_words.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

#define STRIDE 32 /* monitors, or alerts, in one step: well below a millisecond */

struct overview {
	struct api_request *r;
	struct task task;
	struct packed packed;
	struct reading reading;
	struct id last; /* the monitor that was looked at last */
	struct buf row; /* the text of one monitor; its memory serves all of them */
	int64_t total;
	struct id *alerts; /* all that are open */
	size_t n_alerts, next_alert;
	struct attention attention;
};

static void release(void *arg)
{
	struct overview *o = arg;
	char revision[REVISION_TEXT_SIZE];

	task_stop(&o->task);
	if (o->reading.versions)
		reading_end(&o->reading, false, revision);
	packed_clear(&o->packed);
	buf_clear(&o->row);
	free(o->alerts);
	free(o);
}

/* Begins the next part of the answer, which STEP writes. */
static void go_on(struct overview *o, const char *text, bool (*step)(void *arg))
{
	packed_add(&o->packed, text);
	api_start_task(o->r, &o->task, step, o);
}

/* ---- monitors */

static void add_monitor(struct overview *o, const struct monitor *m)
{
	struct verdicts *verdicts = o->r->coordinator->verdicts;
	struct overview_row row; /* too large to be zeroed for each monitor */

	if (!registry_sees(o->r->scope, m->organization))
		return;
	row.m = api_monitor(o->r, m);
	row.state = verdicts_state(verdicts, &m->id, &row.since_wall_ms);
	row.label = verdicts_label(verdicts, m, row.state);
	row.regions.n = 0;
	if (region_results_may_fail(verdicts, &m->id))
		region_results_read(verdicts, &m->id, &row.regions);
	row.is_confirming = (row.state == STATE_UP || row.state == STATE_DEGRADED ||
				    row.state == STATE_PENDING) &&
			    region_results_may_fail_everywhere(&row.regions);
	if (row.regions.n == 1)
		row.regions.n = 0;
	row.is_silent =
		row.label != LABEL_UP && silence_for(o->r->coordinator->registry, o->r->scope, m);
	o->total++;
	attention_consider(&o->attention, &m->id, row.state, row.since_wall_ms);
	if (!reading_wants(&o->reading, &m->id, overview_row_hash(&row)))
		return;
	overview_row_write(&row, &o->row);
	packed_add_entry(&o->packed, buf_text(&o->row));
}

/* ---- alerts */

static void put_text(json_t *out, const char *name, const json_t *from, const char *member)
{
	const json_t *text = json_object_get(from, member);

	json_object_set_new(out, name,
		json_is_string(text) ? json_copy((json_t *)(uintptr_t)text) : json_null());
}

static json_t *alert_json(const json_t *alert)
{
	const json_t *monitor = json_object_get(alert, "monitor");
	const json_t *reason = json_object_get(alert, "reason");
	const json_t *objective = json_object_get(alert, "objective");
	const json_t *probe = json_object_get(alert, "probe");
	const char *members[] = {"id", "case", "organization", "kind", "severity", "state",
		"started_at", "down_since", "opened_at", "holds_back", "muted_until", NULL};
	json_t *out = json_pick(alert, members);

	put_text(out, "monitor", monitor, "id");
	put_text(out, "acknowledged_by", alert, "acknowledged_by");
	put_text(out, "text", reason, "text");
	if (json_is_object(objective))
		put_text(out, "objective", objective, "name");
	if (json_is_object(probe))
		put_text(out, "probe", probe, "name");
	char *display = seat_words_reason(alert, NOTIFICATION_ENGLISH),
	     *ja = seat_words_reason(alert, NOTIFICATION_JAPANESE);
	if (display)
		json_object_set_new(out, "display", json_string(display));
	if (!ja)
		ja = audience_reason_japanese(reason);
	json_object_set_new(out, "ja", ja ? json_string(ja) : json_null());
	free(display);
	free(ja);
	return out;
}

/* ALERT without its evidence, as the reader may see it; a new reference. NULL: not at all. */
static json_t *shown(const char *scope, struct alert alert)
{
	if (!registry_owns(scope, alert.organization))
		return NULL;
	alert.observed = alert.labels = alert.paths = alert.receivers = alert.regions =
		alert.opening.votes = (struct json_block){0};
	if (!facts_may_mention_seats(alert.reason.code))
		alert.quorum = alert.votes = (struct json_block){0};
	json_t *whole = alert_encode(&alert);
	if (!scope)
		return whole;
	json_t *own = audience_own_alert(whole);
	json_decref(whole);
	return own;
}

static json_t *with_handling(const struct api_request *r, const struct alert *alert, json_t *out)
{
	const struct alerts *a = r->coordinator->alerts;
	const struct shown_cause cause = alert->objective.name
						 ? shown_cause_of_objective(a, &alert->objective.id)
						 : shown_cause_of_monitor(a, &alert->monitor.id);

	if (cause.type)
		json_object_set_new(out, "cause",
			json_pack("{s:s, s:s}", "type", cause.type, "name", cause.name));
	if (alert->objective.title)
		json_object_set_new(out, "objective_title", json_string(alert->objective.title));
	if (text_same(alert->reason.pattern, PATTERN_PARTIAL_OUTAGE))
		json_object_set_new(out, "partial_outage", json_true());
	if (alert_awaits_provider(alert) && !scope_is_customers(r->scope))
		json_object_set_new(out, "seen_by_customer", json_true());
	return out;
}

static void add_alert(struct overview *o, const struct id *id)
{
	char text[ID_TEXT_SIZE];
	const struct alert *alert = alerts_get(o->r->coordinator->alerts, id_format(id, text));
	json_t *seen = alert ? api_about_alerts(o->r, shown(o->r->scope, *alert)) : NULL;

	if (!seen)
		return;
	attention_add_alert(&o->attention, seen);
	packed_add_json(&o->packed,
		person_names_of_alert(o->r, with_handling(o->r, alert, alert_json(seen))));
	json_decref(seen);
}

/* ---- the answer */

static bool write_attention(void *arg)
{
	struct overview *o = arg;
	json_t *next = attention_next(&o->attention, o->r->coordinator->verdicts, o->r->scope);
	struct id id;

	if (next) {
		ensure(id_parse(member_text(next, "monitor"), &id) == 0);
		packed_add_json(&o->packed, api_about_monitor(o->r, &id, next));
		return true;
	}
	packed_add(&o->packed, "],\"incidents\":");
	packed_add_json(&o->packed, status_notices_open(o->r));
	packed_add(&o->packed, "}\n");
	packed_reply(&o->packed, o->r);
	return false;
}

static bool write_alerts(void *arg)
{
	struct overview *o = arg;

	for (int i = 0; i < STRIDE; i++) {
		if (o->next_alert == o->n_alerts) {
			go_on(o, "],\"attention\":[", write_attention);
			return false;
		}
		add_alert(o, &o->alerts[o->next_alert++]);
	}
	return true;
}

static void end_monitors(struct overview *o)
{
	char revision[REVISION_TEXT_SIZE], text[160];

	reading_end(&o->reading, true, revision);
	o->reading.versions = NULL;
	snprintf(text, sizeof(text), "],\"revision\":\"%s\",\"total\":%lld,\"alerts\":[", revision,
		(long long)o->total);
	o->alerts = alerts_all_open_ids(o->r->coordinator->alerts, &o->n_alerts);
	go_on(o, text, write_alerts);
}

static bool write_monitors(void *arg)
{
	struct overview *o = arg;
	struct registry *registry = o->r->coordinator->registry;
	const struct registered *entry = registry_next_monitor_in(registry, o->r->scope, &o->last);

	for (int i = 0; i < STRIDE && entry; i++) {
		o->last = entry->m.id;
		add_monitor(o, &entry->m);
		entry = registry_follow_monitor_in(registry, o->r->scope, entry);
	}
	if (entry)
		return true;
	end_monitors(o);
	return false;
}

static void handle_overview(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct overview *o = api_keep(r, mem_alloc(sizeof(*o)), release);
	int64_t now_ms = clock_wall_ms();
	int64_t idle_ms = clock_now_ms() - verdicts_last_progress_at_ms(c->verdicts);
	char at[TIME_TEXT_SIZE], judged[TIME_TEXT_SIZE], text[160];

	o->r = r;
	packed_begin(&o->packed, r);
	buf_init(&o->row, SIZE_MAX / 2);
	reading_begin(
		&o->reading, versions_of(&c->overviews, r->scope, now_ms), api_query(r, "since"));
	snprintf(text, sizeof(text),
		"{\"at\":\"%s\",\"judged_at\":\"%s\",\"whole\":%s,\"monitors\":[",
		time_format(now_ms, at), time_format(now_ms - idle_ms, judged),
		o->reading.since == 0 ? "true" : "false");
	go_on(o, text, write_monitors);
}

static const struct route routes[] = {
	{"GET", API_V1 "/overview", "getOverview", ROLE_VIEWER, handle_overview,
		.by_organization = true, .query = "since", .gives = "overview",
		.summary =
			"A summary of all monitors, the open alerts, and the votes on the worst monitors; or the changes to these."},
	{0},
};
const struct api_resource overview_resource = {"monitors", routes};
