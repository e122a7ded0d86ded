// SPDX-License-Identifier: MIT
/* The outages in the ledger of one monitor. The reason is that of the outage's alert, or else that
 * of a failed check. */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RESULTS_SEARCHED 20 /* the newest of an outage; a few may already be successes */

struct search {
	struct api_request *r;
	struct id monitor;
	struct ledger_reading reading; /* its spans are consumed from the end */
	int64_t from_s, to_s, limit;
	bool japanese;
	struct span outage; /* whose reason is being read */
	int64_t down_s;     /* of that outage */
	json_t *items;
};

static void search_free(void *arg)
{
	struct search *s = arg;

	ledger_clear(&s->reading);
	json_decref(s->items);
	free(s);
}

/* Returns false if no outage is left. */
static bool take_newest(struct search *s)
{
	struct ledger_reading *g = &s->reading;
	struct span *o = &s->outage;

	while (g->n > 0 &&
		(!ledger_is_down(&g->span[g->n - 1]) || g->span[g->n - 1].from_s >= s->to_s))
		g->n--;
	if (g->n == 0)
		return false;
	size_t end = g->n--;

	*o = g->span[g->n];
	for (; g->n > 0 && ledger_is_same_outage(&g->span[g->n - 1], &g->span[g->n]); g->n--) {
		const struct span *earlier = &g->span[g->n - 1];

		o->from_s = earlier->from_s;
		if (earlier->alert_case[0])
			memcpy(o->alert_case, earlier->alert_case, sizeof(o->alert_case));
	}
	o->from_s = max_i64(o->from_s, s->from_s);
	o->to_s = min_i64(o->to_s, s->to_s);
	s->down_s = ledger_down_s(&g->span[g->n], end - g->n, o->from_s, o->to_s);
	return s->down_s > 0;
}

static void next_outage(void *arg);

/* REASON may be NULL. */
static void add_outage(struct search *s, const char *reason)
{
	const struct span *o = &s->outage;

	json_array_append_new(s->items,
		json_pack("{s:o, s:o, s:I, s:s?, s:s?}", "from", json_time(o->from_s * 1000), "to",
			o->to_s == s->reading.now_s ? json_null() : json_time(o->to_s * 1000),
			"seconds", (json_int_t)s->down_s, "reason", reason, "case",
			o->alert_case[0] ? o->alert_case : NULL));
	api_still_working(s->r);
	next_outage(s);
}

/* Results expire, and may be unreadable. The outage is listed all the same. */
static void results_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct search *s = arg;
	json_t *failed = json_array();

	for (size_t i = 0; i < json_array_size(list) && json_array_size(failed) == 0; i++) {
		json_t *result = result_json(s->r->coordinator->registry, json_array_get(list, i));
		if (member_enum(result, "verdict", verdict_names, -1) == VERDICT_DOWN)
			json_array_append(failed, result);
		json_decref(result);
	}
	if (s->japanese)
		audience_translate_to_japanese(failed);
	const json_t *found = json_array_get(failed, 0);
	add_outage(s, value_text(found, "detail", member_text(found, "reason")));
	json_decref(failed);
}

static void read_results(struct search *s)
{
	const struct result_filter filter = {.monitor = s->monitor,
		.from_wall_ms = (s->outage.from_s - 1) * 1000,
		.to_wall_ms = s->outage.to_s * 1000,
		.limit = RESULTS_SEARCHED};

	store_query_results(s->r->coordinator->store, &filter, results_cb, s);
}

static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct search *s = arg;

	if (!require_rows(s->r, list))
		return;
	json_t *alert =
		json_array_size(list) > 0 ? alert_for_caller(s->r, json_array_get(list, 0)) : NULL;
	if (alert && s->japanese)
		alert = json_convert(alert, audience_japanese);
	/* The reason of a flapping alert is not that of a single outage. */
	if (alert && alert_view_of(alert).kind == ALERT_DOWN)
		add_outage(s, value_text(alert, "reason.text", NULL));
	else
		read_results(s);
	json_decref(alert);
}

static void next_outage(void *arg)
{
	struct search *s = arg;
	char cursor[24];

	if (!take_newest(s)) {
		reply_list(s->r, json_incref(s->items), NULL);
	} else if ((int64_t)json_array_size(s->items) == s->limit) {
		snprintf(cursor, sizeof(cursor), "%" PRId64, s->outage.to_s);
		reply_list(s->r, json_incref(s->items), cursor);
	} else if (s->outage.alert_case[0]) {
		store_query_alert(s->r->coordinator->store, s->outage.alert_case, alert_cb, s);
	} else {
		read_results(s);
	}
}

static void fail(void *arg)
{
	(void)require_rows(((struct search *)arg)->r, NULL);
}

static void read_outages(struct api_request *r, const struct id *monitor)
{
	int64_t now_ms = clock_wall_ms(), from_ms, to_ms, to_s, limit;
	int language;

	if (!query_enum(r, "lang", language_names, &language) ||
		!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_time(r, "from", 0, &from_ms) || !query_time(r, "to", now_ms, &to_ms) ||
		!query_int(r, "cursor", 1, now_ms / 1000, (to_ms < now_ms ? to_ms : now_ms) / 1000,
			&to_s) ||
		!require_monitor(r, monitor))
		return;
	struct search *s = mem_alloc(sizeof(*s));
	*s = (struct search){.r = r,
		.monitor = *monitor,
		.reading = {.store = r->coordinator->store,
			.now_s = now_ms / 1000,
			.done = next_outage,
			.failed = fail,
			.arg = s},
		.from_s = from_ms / 1000,
		.to_s = to_s,
		.limit = limit,
		.japanese = language == 1,
		.items = json_array()};
	api_keep(r, s, search_free);
	ledger_read(&s->reading, &s->monitor, s->from_s, s->to_s);
}

static void handle_monitor_outages(struct api_request *r)
{
	find_monitor_past(r, read_outages);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/outages", "listOutages", ROLE_VIEWER,
		handle_monitor_outages, .by_organization = true,
		.query = "from to limit cursor lang", .gives = "[outage]", .statuses = "409 503",
		.summary =
			"The outages of a monitor with their reasons, cut to the period; newest first."},
	{0},
};
const struct api_resource outages_resource = {"monitors", routes};
