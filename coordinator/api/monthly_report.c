// SPDX-License-Identifier: MIT
/*
 * The report of a month, as a customer receives it. It is made in three passes: the availability of
 * all monitors and objectives; the ledger of each monitor that has a line or may have an outage,
 * and the response times of the lines; the causes of the outages.
 */
#include "coordinator/api/availability.h"
#include "coordinator/api/http/packed.h"
#include "coordinator/api/ledger.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "coordinator/reports/excluded.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

#define ROWS_MAX 40 /* of lines, and of outages */

struct monthly_report {
	struct availability_reader reader;
	struct api_request *r;
	struct task task;
	struct report_period period;
	char *organization; /* of the first monitor */
	bool several;       /* other monitors are of other organizations */
	bool japanese, open;
	struct packed packed;
	json_t *objectives, *lines, *outages;
	int64_t outage_count, excluded_outage_count;

	json_t *unread; /* the items whose ledgers are read; the lines are the last ones */
	size_t first_line, next;
	/* Of the item that is read. */
	struct id monitor;
	int64_t from_s, to_s;
	struct ledger_reading reading;
	const json_t *exclusions; /* its list in reader.exclusions; NULL: none */
};

/* Takes ITEM into LIST, which is sorted by IS_BEFORE and keeps the first ROWS_MAX. Returns the one
 * that drops out, or NULL. */
static json_t *rank(json_t *list, json_t *item, bool (*is_before)(const json_t *a, const json_t *b))
{
	size_t at = json_array_size(list);

	while (at > 0 && is_before(item, json_array_get(list, at - 1)))
		at--;
	json_array_insert_new(list, at, item);
	json_t *dropped = json_incref(json_array_get(list, ROWS_MAX));
	json_array_remove(list, ROWS_MAX);
	return dropped;
}

/* The whole month in the time zone of ITEM, also the part that is still to come. */
static struct window month_of(const struct monthly_report *m, const json_t *item)
{
	return period_window(
		&m->period.period, member_text(item, "time_zone"), m->period.now_s * 1000);
}

/* ---- the response */

/* A logo belongs only to the report of one organization. */
static json_t *logo_json(const struct monthly_report *m)
{
	if (!m->organization || m->several)
		return NULL;
	OBJECTS_FOREACH (m->r->coordinator->registry, &status_page_type, struct status_page, page)
		if (page->logo && strcmp(page->organization, m->organization) == 0)
			return json_string(page->logo);
	return NULL;
}

static void reply(struct monthly_report *m)
{
	json_t *rest = json_pack("{s:O, s:O, s:O, s:I, s:I, s:b, s:o*}", "objectives",
		m->objectives, "lines", m->lines, "outages", m->outages, "outage_count",
		(json_int_t)m->outage_count, "excluded_outage_count",
		(json_int_t)m->excluded_outage_count, "open", m->open, "logo", logo_json(m));
	char *text = json_text(rest, 0);

	packed_add(&m->packed, "],");
	packed_add(&m->packed, text + 1); /* the object is open already */
	packed_add(&m->packed, "\n");
	free(text);
	packed_reply(&m->packed, m->r);
}

/* ---- the causes of the outages */

static bool find_cause(void *arg);

/* The alert may have been deleted with old history. The outage is reported all the same. */
static void set_cause(struct monthly_report *m, const json_t *alert)
{
	json_t *seen = alert ? alert_for_caller(m->r, alert) : NULL;

	if (seen && m->japanese)
		seen = json_convert(seen, audience_japanese);
	json_set_text(json_array_get(m->outages, m->next++), "cause",
		member_text(json_object_get(seen, "reason"), "text"));
	json_decref(seen);
}

static void take_alert(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct monthly_report *m = arg;

	if (!require_rows(m->r, list))
		return;
	set_cause(m, json_array_get(list, 0));
	api_start_task(m->r, &m->task, find_cause, m);
}

static bool find_cause(void *arg)
{
	struct monthly_report *m = arg;
	const json_t *outage = json_array_get(m->outages, m->next);

	if (!outage) {
		reply(m);
		return false;
	}
	const char *alert_case = member_text(outage, "case");
	json_t *open = alert_case ? alert_find_open(m->r->coordinator->alerts, alert_case) : NULL;

	if (alert_case && !open) {
		store_query_alert(m->r->coordinator->store, alert_case, take_alert, m);
		return false;
	}
	set_cause(m, open);
	json_decref(open);
	return true;
}

/* ---- the ledgers */

static bool is_longer(const json_t *a, const json_t *b)
{
	return member_int(a, "seconds") > member_int(b, "seconds");
}

static bool is_earlier(const json_t *a, const json_t *b)
{
	return strcmp(member_text(a, "from"), member_text(b, "from")) < 0;
}

/* SPAN has the N parts of one outage. */
static void add_outage(
	struct monthly_report *m, const json_t *item, const struct span *span, size_t n)
{
	int64_t from_s = max_i64(span[0].from_s, m->from_s),
		to_s = min_i64(span[n - 1].to_s, m->to_s);
	int64_t down_s = ledger_down_s(span, n, from_s, to_s), excluded_s = 0;
	const char *alert_case = NULL;

	if (down_s == 0)
		return;
	for (const struct span *part = span; part < span + n; part++) {
		excluded_s += excluded_seconds(
			m->exclusions, max_i64(part->from_s, from_s), min_i64(part->to_s, to_s));
		if (!alert_case && part->alert_case[0])
			alert_case = part->alert_case;
	}
	m->outage_count++;
	m->excluded_outage_count += excluded_s == down_s;
	json_t *out = json_pack("{s:O, s:O, s:O, s:O, s:o, s:I, s:b, s:s?}", "monitor_id",
		json_object_get(item, "monitor_id"), "organization",
		json_object_get(item, "organization"), "name", json_object_get(item, "name"),
		"time_zone", json_object_get(item, "time_zone"), "from", json_time(from_s * 1000),
		"seconds", (json_int_t)down_s, "ongoing", to_s == m->period.now_s, "case",
		alert_case);
	if (excluded_s > 0)
		json_object_set_new(out, "excluded",
			json_pack("{s:I, s:o}", "seconds", (json_int_t)excluded_s, "reasons",
				excluded_reasons(m->exclusions, from_s, to_s)));
	json_decref(rank(m->outages, out, is_longer));
}

static void add_outages(struct monthly_report *m, const json_t *item)
{
	const struct span *span = m->reading.span;

	for (size_t first = 0, end = 1; first < m->reading.n; first = end++) {
		while (end < m->reading.n && ledger_is_same_outage(&span[end - 1], &span[end]))
			end++;
		add_outage(m, item, span + first, end - first);
	}
}

static json_t *worst_state(const struct ledger_reading *ledger, struct window day)
{
	static const enum ledger_state order[] = {
		LEDGER_DOWN, LEDGER_DEGRADED, LEDGER_UP, LEDGER_MAINTENANCE};
	struct availability a = {0};

	availability_add(
		&a, ledger->span, ledger->n, day.from_wall_ms / 1000, day.to_wall_ms / 1000);
	a.seconds[LEDGER_DOWN] += a.seconds[LEDGER_DOWN_UNSEEN];
	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		if (a.seconds[order[i]] > 0)
			return json_string(ledger_state_names[order[i]]);
	return json_null();
}

/* Whether DAY has downtime, and all of it is excluded. */
static bool is_excluded_day(const struct monthly_report *m, struct window day)
{
	int64_t begin_s = day.from_wall_ms / 1000, end_s = day.to_wall_ms / 1000;
	bool found = false;

	for (size_t i = 0; m->exclusions && i < m->reading.n; i++) {
		const struct span *span = &m->reading.span[i];
		int64_t from_s = span->from_s > begin_s ? span->from_s : begin_s,
			to_s = span->to_s < end_s ? span->to_s : end_s;

		if (!ledger_is_down(span) || from_s >= to_s)
			continue;
		if (excluded_seconds(m->exclusions, from_s, to_s) < to_s - from_s)
			return false;
		found = true;
	}
	return found;
}

static void add_days(const struct monthly_report *m, json_t *item)
{
	struct window month = month_of(m, item);
	json_t *days = member_or_add(item, "days", json_array),
	       *excluded = member_or_add(item, "excluded_days", json_array);

	/* East of Greenwich, the month begins on the UTC day before its first. */
	for (int64_t number = month.from_wall_ms / DAY_MS;; number++) {
		const struct period one = {{BOUND_DAY, number}, {BOUND_DAY, number + 1}};
		struct window day = period_window(&one, member_text(item, "time_zone"), 0);

		if (day.from_wall_ms >= month.to_wall_ms)
			return;
		if (day.from_wall_ms < month.from_wall_ms)
			continue;
		json_array_append_new(days, worst_state(&m->reading, day));
		if (is_excluded_day(m, day))
			json_array_append_new(
				excluded, json_integer((json_int_t)json_array_size(days)));
	}
}

static bool read_next(void *arg)
{
	struct monthly_report *m = arg;
	const json_t *item = json_array_get(m->unread, m->next);

	if (item) {
		ensure(id_parse(member_text(item, "monitor_id"), &m->monitor) == 0);
		report_period_bounds(
			&m->period, member_text(item, "time_zone"), &m->from_s, &m->to_s);
		ledger_read(&m->reading, &m->monitor, m->from_s, m->to_s);
		return false;
	}
	json_t *longest = m->outages;

	m->outages = json_array();
	for (size_t i = 0; i < json_array_size(longest); i++)
		(void)rank(m->outages, json_incref(json_array_get(longest, i)), is_earlier);
	json_decref(longest);
	m->next = 0;
	api_start_task(m->r, &m->task, find_cause, m);
	return false;
}

/* LIST has one step, the whole month, for each region. */
static void take_times(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct monthly_report *m = arg;
	int64_t slowest_us = -1;

	if (!require_rows(m->r, list))
		return;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *us = json_object_get(json_array_get(list, i), "p95_us");

		if (json_is_integer(us) && json_integer_value(us) > slowest_us)
			slowest_us = json_integer_value(us);
	}
	json_object_set_new(json_array_get(m->unread, m->next++), "p95_us",
		slowest_us < 0 ? json_null() : json_integer(slowest_us));
	api_start_task(m->r, &m->task, read_next, m);
}

static void take_ledger(void *arg)
{
	struct monthly_report *m = arg;
	json_t *item = json_array_get(m->unread, m->next);
	const struct history_filter month = {.monitor = m->monitor,
		.from_wall_s = m->from_s,
		.to_wall_s = m->to_s,
		.step_s = 32 * DAY_S,
		.times_only = true};

	m->exclusions = json_object_get(m->reader.exclusions, member_text(item, "monitor_id"));
	add_outages(m, item);
	if (m->next < m->first_line) {
		m->next++;
		api_start_task(m->r, &m->task, read_next, m);
		return;
	}
	add_days(m, item);
	store_query_history(m->r->coordinator->store, &month, take_times, m);
}

static void fail(void *arg)
{
	(void)require_rows(((struct monthly_report *)arg)->r, NULL);
}

/* ---- the availability */

/* A monitor without a figure counts as wholly available. */
static bool is_worse(const json_t *a, const json_t *b)
{
	const json_t *x = json_object_get(a, "available"), *y = json_object_get(b, "available");
	double difference = (json_is_number(x) ? json_number_value(x) : 100) -
			    (json_is_number(y) ? json_number_value(y) : 100);

	return difference < 0 || (difference <= 0 && strcmp(member_text_or_empty(a, "name"),
							     member_text_or_empty(b, "name")) < 0);
}

static void take_item(struct availability_reader *reader, json_t *item)
{
	struct monthly_report *m = (struct monthly_report *)reader;

	if (!json_object_get(item, "monitor_id")) {
		json_array_append_new(m->objectives, item);
		return;
	}
	if (!m->organization)
		m->organization = mem_strdup(member_text(item, "organization"));
	m->several |= strcmp(m->organization, member_text(item, "organization")) != 0;
	m->open |= month_of(m, item).to_wall_ms > m->period.now_s * 1000;
	packed_add_json(&m->packed, json_incref(item));
	json_t *dropped = rank(m->lines, item, is_worse);
	const json_t *seconds = json_object_get(dropped, "seconds");

	/* An excluded period may cover an outage. */
	if (member_int(seconds, "down") > 0 || member_int(seconds, "excluded") > 0)
		json_array_append(m->unread, dropped);
	json_decref(dropped);
}

static void take_end(struct availability_reader *reader)
{
	struct monthly_report *m = (struct monthly_report *)reader;

	m->first_line = json_array_size(m->unread);
	json_array_extend(m->unread, m->lines);
	api_start_task(m->r, &m->task, read_next, m);
}

static void report_free(struct availability_reader *reader)
{
	struct monthly_report *m = (struct monthly_report *)reader;

	task_stop(&m->task);
	packed_clear(&m->packed);
	ledger_clear(&m->reading);
	json_decref(m->reader.exclusions);
	json_decref(m->objectives);
	json_decref(m->lines);
	json_decref(m->outages);
	json_decref(m->unread);
	free(m->organization);
	free(m);
}

static void handle_monthly_report(struct api_request *r)
{
	const char *organization;
	struct report_period period;
	struct api_view view;

	if (!report_period_query(r, clock_wall_ms() / 1000, &period) ||
		!query_organization(r, &organization) || !query_view(r, &view))
		return;
	struct monthly_report *m = mem_alloc(sizeof(*m));

	*m = (struct monthly_report){.reader = {take_item, take_end, report_free, json_object()},
		.r = r,
		.period = period,
		.japanese = view.japanese,
		.objectives = json_array(),
		.lines = json_array(),
		.outages = json_array(),
		.unread = json_array(),
		.reading = {.store = r->coordinator->store,
			.now_s = period.now_s,
			.done = take_ledger,
			.failed = fail,
			.arg = m}};
	packed_begin(&m->packed, r);
	packed_add(&m->packed, "{\"monitors\":[");
	availability_read(r, &period, organization, &m->reader);
}

static const struct route routes[] = {
	{"GET", API_V1 "/reports/monthly", "getMonthlyReport", ROLE_VIEWER, handle_monthly_report,
		.by_organization = true, .query = "month organization lang",
		.gives = "monthly_report", .statuses = "503",
		.summary =
			"The report of a month: availability, SLOs, response times and outages."},
	{0},
};
const struct api_resource monthly_report_resource = {"monitors", routes};
