// SPDX-License-Identifier: MIT
/* The outages in the ledger of one monitor, or of all. The reason is that of the outage's alert,
 * or else that of a failed check. */
#include "coordinator/api/ledger.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/json.h"
#include "coordinator/reports/excluded.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RESULTS_SEARCHED 20  /* the newest of an outage; a few may already be successes */
#define BATCH_MAX        200 /* monitors whose ledgers are read with one query */

/* The ledgers of the next monitors, without cases. Most have no outage, and need no other query. */
struct batch {
	char *scope;
	const char *organization;
	struct id last; /* the last monitor that was put into a batch */
	size_t n, n_read, next;
	bool failed;
	struct ledger_reading reading[BATCH_MAX];
};

struct search {
	struct api_request *r;
	struct id monitor;
	struct ledger_reading reading; /* its spans are consumed from the end */
	struct batch *batch;           /* NULL: the search is for one monitor */
	int64_t from_s, to_s, limit;
	int64_t before_s; /* TO_S, or the cursor for this monitor */
	bool japanese;
	struct span outage; /* whose reason is being read */
	int64_t down_s;     /* of that outage */
	json_t *items;
};

static void search_free(void *arg)
{
	struct search *s = arg;

	ledger_clear(&s->reading);
	if (s->batch) {
		for (size_t i = 0; i < BATCH_MAX; i++)
			ledger_clear(&s->batch->reading[i]);
		free(s->batch->scope);
		free(s->batch);
	}
	json_decref(s->items);
	free(s);
}

/* Returns false if no outage is left. */
static bool take_newest(struct search *s)
{
	struct ledger_reading *g = &s->reading;
	struct span *o = &s->outage;

	while (g->n > 0 &&
		(!ledger_is_down(&g->span[g->n - 1]) || g->span[g->n - 1].from_s >= s->before_s))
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
	o->to_s = min_i64(o->to_s, s->before_s);
	s->down_s = ledger_down_s(&g->span[g->n], end - g->n, o->from_s, o->to_s);
	return s->down_s > 0;
}

static void next_outage(void *arg);
static void next_monitor(struct search *s);

/* REASON may be NULL. */
static void add_outage(struct search *s, const char *reason)
{
	const struct span *o = &s->outage;
	const struct registered *of = registry_monitor(s->r->coordinator->registry, &s->monitor);
	json_t *item = json_pack("{s:o, s:o, s:I, s:s?, s:s?}", "from", json_time(o->from_s * 1000),
		"to", o->to_s == s->reading.now_s ? json_null() : json_time(o->to_s * 1000),
		"seconds", (json_int_t)s->down_s, "reason", reason, "case",
		o->alert_case[0] ? o->alert_case : NULL);

	if (!s->batch && of &&
		excluded_is_whole(s->r->coordinator->registry, of, o->from_s, o->to_s))
		json_object_set_new(item, "excluded", json_true());
	if (s->batch && of) {
		json_set_text(item, "organization", of->m.organization);
		json_set_text(item, "monitor", api_monitor(s->r, &of->m)->name);
		json_object_set_new(item, "monitor_id", json_id(&s->monitor));
	}
	if (!s->batch || of) /* it may have been removed meanwhile */
		json_array_append(s->items, item);
	json_decref(item);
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
	failed = api_about_monitor(s->r, &s->monitor, failed);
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
	char cursor[ID_TEXT_SIZE + 24], id[ID_TEXT_SIZE];

	if (!take_newest(s)) {
		next_monitor(s);
	} else if ((int64_t)json_array_size(s->items) == s->limit) {
		/* The present time would be the end of an ongoing outage on the next page. */
		bool goes_on = s->batch && s->outage.to_s == s->reading.now_s;

		snprintf(cursor, sizeof(cursor), "%" PRId64 "%s%s",
			goes_on ? INT64_MAX : s->outage.to_s, s->batch ? "." : "",
			s->batch ? id_format(&s->monitor, id) : "");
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

static void read_monitor(struct search *s, const struct id *monitor, int64_t before_s)
{
	s->monitor = *monitor;
	s->before_s = before_s;
	ledger_read(&s->reading, monitor, s->from_s, before_s);
}

/* ---- all monitors, in the order of their ids */

static bool is_listed(const struct batch *b, const struct monitor *m)
{
	return registry_sees(b->scope, m->organization) &&
	       (!b->organization || strcmp(m->organization, b->organization) == 0);
}

static void batch_read_cb(void *arg)
{
	struct search *s = arg;

	if (++s->batch->n_read < s->batch->n)
		return;
	api_still_working(s->r);
	if (s->batch->failed)
		fail(s);
	else
		next_monitor(s);
}

static void batch_failed_cb(void *arg)
{
	((struct search *)arg)->batch->failed = true;
	batch_read_cb(arg);
}

/* Returns false if no monitor is left. */
static bool read_batch(struct search *s)
{
	struct batch *b = s->batch;
	struct registry *registry = s->r->coordinator->registry;
	const char *in = b->organization ? b->organization : b->scope;

	b->n = b->n_read = b->next = 0;
	for (const struct registered *m = registry_next_monitor_in(registry, in, &b->last);
		m && b->n < BATCH_MAX; m = registry_follow_monitor_in(registry, in, m)) {
		b->last = m->m.id;
		if (!is_listed(b, &m->m))
			continue;
		ledger_clear(&b->reading[b->n]);
		b->reading[b->n++] = (struct ledger_reading){.store = s->reading.store,
			.now_s = s->reading.now_s,
			.done = batch_read_cb,
			.failed = batch_failed_cb,
			.arg = s,
			.filter.monitor = m->m.id};
	}
	ledger_read_range(b->reading, b->n, s->from_s, s->to_s);
	return b->n > 0;
}

static bool has_outage(const struct ledger_reading *g)
{
	for (size_t i = 0; i < g->n; i++)
		if (ledger_is_down(&g->span[i]))
			return true;
	return false;
}

static void next_monitor(struct search *s)
{
	struct batch *b = s->batch;

	while (b && b->next < b->n && !has_outage(&b->reading[b->next]))
		b->next++;
	if (b && b->next < b->n)
		read_monitor(s, &b->reading[b->next++].filter.monitor, s->to_s);
	else if (!b || !read_batch(s))
		reply_list(s->r, json_incref(s->items), NULL);
}

/* ---- requests */

/* NULL: the request was refused. */
static struct search *search_new(struct api_request *r)
{
	int64_t now_ms = clock_wall_ms(), from_ms, to_ms, limit;
	int language;

	if (!query_enum(r, "lang", language_names, &language) ||
		!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_time(r, "from", 0, &from_ms) || !query_time(r, "to", now_ms, &to_ms))
		return NULL;
	struct search *s = mem_alloc(sizeof(*s));
	*s = (struct search){.r = r,
		.reading = {.store = r->coordinator->store,
			.now_s = now_ms / 1000,
			.done = next_outage,
			.failed = fail,
			.arg = s},
		.from_s = from_ms / 1000,
		.to_s = min_i64(to_ms, now_ms) / 1000,
		.limit = limit,
		.japanese = language == 1,
		.items = json_array()};
	return api_keep(r, s, search_free);
}

static void read_outages(struct api_request *r, const struct id *monitor)
{
	struct search *s = search_new(r);
	int64_t before_s;

	if (s && query_int(r, "cursor", 1, s->reading.now_s, s->to_s, &before_s) &&
		require_monitor(r, monitor))
		read_monitor(s, monitor, before_s);
}

/* The cursor is "SECONDS.MONITOR": the list continues with that monitor's outages before then. */
static void handle_outages(struct api_request *r)
{
	struct search *s = search_new(r);
	const char *organization;

	if (!s || !query_organization(r, &organization))
		return;
	struct batch *b = s->batch = mem_alloc(sizeof(*b));
	b->scope = mem_strdup(caller_scope(r));
	b->organization = organization;
	const char *cursor = api_query(r, "cursor");
	char *rest = NULL;
	int64_t before_s = cursor ? strtoll(cursor, &rest, 10) : 0;
	if (cursor && (before_s < 1 || *rest != '.' || id_parse(rest + 1, &b->last) == -1)) {
		refuse_cursor(r, cursor);
		return;
	}
	const struct registered *m = registry_monitor(r->coordinator->registry, &b->last);
	if (m && is_listed(b, &m->m))
		read_monitor(s, &b->last, min_i64(before_s, s->to_s));
	else
		next_monitor(s);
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
	{"GET", API_V1 "/reports/outages", "reportOutages", ROLE_VIEWER, handle_outages,
		.by_organization = true, .query = "from to organization limit cursor lang",
		.gives = "[outage]", .statuses = "503",
		.summary =
			"The outages of all monitors, cut to the period; by monitor, and then newest first."},
	{0},
};
const struct api_resource outages_resource = {"monitors", routes};
