// SPDX-License-Identifier: MIT
/*
 * The regional outages of one monitor. The roll-ups show the hours with failed checks. Only those
 * in which an outage may begin or end are then read by the minute, from single results.
 */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "coordinator/explain/regional_outages.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/minmax.h"
#include "quorate/reason.h"

#include <stdlib.h>

#define PERIOD_MAX_DAYS 92
/* The single results that one request reads. Older outages are found only in whole hours. */
#define RESULTS_MAX 30000

struct found {
	struct regional_outage outage;
	const char *region;
};

struct search {
	struct api_request *r;
	struct id monitor;
	struct ledger_reading reading;
	int64_t from_s, to_s, limit, interval_s, timeout_s;
	bool japanese;
	json_t *rows;         /* owns those of `hours` and of `steps` */
	const json_t **hours; /* with failed checks, the newest first */
	size_t n_hours, next_hour;
	int64_t results_left;
	struct region_step {
		struct check_step step;
		const char *region;
	} * steps;
	size_t n_steps, steps_room;
	struct found *found;
	size_t n_found;
	const char *region; /* that is being searched */
};

static void search_free(void *arg)
{
	struct search *s = arg;

	ledger_clear(&s->reading);
	json_decref(s->rows);
	free(s->hours);
	free(s->steps);
	free(s->found);
	free(s);
}

/* ---- the response */

static int by_region_and_time(const void *a, const void *b)
{
	const struct region_step *x = a, *y = b;
	int order = strcmp(x->region, y->region);

	return order ? order
		     : (x->step.from_s > y->step.from_s) - (x->step.from_s < y->step.from_s);
}

static int newest_first(const void *a, const void *b)
{
	const struct found *x = a, *y = b;
	int order = (x->outage.from_s < y->outage.from_s) - (x->outage.from_s > y->outage.from_s);

	return order ? order : strcmp(x->region, y->region);
}

static void found_cb(void *arg, const struct regional_outage *outage)
{
	struct search *s = arg;

	s->found = mem_resize(s->found, s->n_found + 1, sizeof(*s->found));
	s->found[s->n_found] = (struct found){*outage, s->region};
	s->found[s->n_found].outage.from_s = max_i64(outage->from_s, s->from_s);
	s->found[s->n_found].outage.to_s = min_i64(outage->to_s, s->to_s);
	s->n_found += s->found[s->n_found].outage.from_s < s->found[s->n_found].outage.to_s;
}

static void find_outages(struct search *s)
{
	const struct outage_search search = {
		s->reading.span, s->reading.n, s->interval_s, s->timeout_s, s->to_s, found_cb, s};
	struct check_step *steps = mem_alloc(s->n_steps * sizeof(*steps));

	qsort(s->steps, s->n_steps, sizeof(*s->steps), by_region_and_time);
	for (size_t i = 0; i < s->n_steps;) {
		size_t n = 0;

		s->region = s->steps[i].region;
		for (; i < s->n_steps && strcmp(s->steps[i].region, s->region) == 0; i++)
			steps[n++] = s->steps[i].step;
		regional_outages_find(&search, steps, n);
	}
	free(steps);
	if (s->n_found > 0)
		qsort(s->found, s->n_found, sizeof(*s->found), newest_first);
}

static json_t *outage_json(const struct search *s, const struct found *f)
{
	const struct regional_outage *o = &f->outage;
	const char *(*text_of)(enum reason) = s->japanese ? reason_text_ja : reason_text_en;

	return json_pack("{s:s, s:o, s:o, s:I, s:s?}", "region", f->region, "from",
		json_time(o->from_s * 1000), "to",
		o->to_s == s->reading.now_s ? json_null() : json_time(o->to_s * 1000), "seconds",
		(json_int_t)(o->to_s - o->from_s), "reason",
		o->reason == REASON_COUNT ? NULL : text_of((enum reason)o->reason));
}

static void reply(void *arg)
{
	struct search *s = arg;
	json_t *items = json_array();

	if (s->n_steps > 0)
		find_outages(s);
	for (size_t i = 0; i < s->n_found && (int64_t)i < s->limit; i++)
		json_array_append_new(items, outage_json(s, &s->found[i]));
	api_reply_json(s->r, 200,
		json_pack("{s:o, s:I}", "items", items, "total", (json_int_t)s->n_found));
}

/* ---- steps */

/* REASON_COUNT: it is a reason of a newer version. */
static enum reason most_frequent_reason(const json_t *row)
{
	const char *code, *best = "";
	json_int_t most = 0;
	json_t *n;

	json_object_foreach (json_object_get(row, "reasons"), code, n)
		if (json_integer_value(n) > most) {
			most = json_integer_value(n);
			best = code;
		}
	return reason_find(best);
}

static void add_step(struct search *s, const json_t *row, int64_t length_s, bool failed)
{
	const char *region = member_text_or_empty(row, "region");
	int64_t from_s = member_int(row, "from");

	if (!region[0] || member_int(row, "succeeded") + member_int(row, "failed") == 0)
		return;
	if (s->n_steps == s->steps_room) {
		s->steps_room = 2 * s->steps_room + 64;
		s->steps = mem_resize(s->steps, s->steps_room, sizeof(*s->steps));
	}
	s->steps[s->n_steps++] = (struct region_step){
		{from_s, from_s + length_s, failed, (int)most_frequent_reason(row)}, region};
}

/* A probe that was silent for much of the hour does not show an outage of the whole hour. */
static bool fails_throughout(const struct search *s, const json_t *hour)
{
	return member_int(hour, "succeeded") == 0 &&
	       (member_int(hour, "failed") + 1) * s->interval_s >= HOUR_S;
}

/* The number of rows of the next hour, one for each region with a failure. */
static size_t count_rows(const struct search *s)
{
	const json_t *const *rows = s->hours + s->next_hour;
	size_t n = 1;

	while (s->next_hour + n < s->n_hours &&
		member_int(rows[n], "from") == member_int(rows[0], "from"))
		n++;
	return n;
}

static bool needs_minutes(const struct search *s, const json_t *const *rows, size_t n)
{
	for (size_t i = 0; i < n && s->results_left > 0; i++)
		if (member_int(rows[i], "failed") > 1 && !fails_throughout(s, rows[i]))
			return true;
	return false;
}

static void minutes_cb(void *arg, enum store_error error, const json_t *list);

static void read_next_hours(struct search *s)
{
	while (s->next_hour < s->n_hours) {
		const json_t *const *rows = s->hours + s->next_hour;
		int64_t from_s = member_int(rows[0], "from");
		size_t n = count_rows(s);

		if (needs_minutes(s, rows, n)) {
			store_query_history(s->reading.store,
				&(struct history_filter){.monitor = s->monitor,
					.from_wall_s = from_s,
					.to_wall_s = from_s + HOUR_S,
					.step_s = MINUTE_S},
				minutes_cb, s);
			return;
		}
		for (size_t i = 0; i < n; i++)
			add_step(s, rows[i], HOUR_S, fails_throughout(s, rows[i]));
		s->next_hour += n;
	}
	ledger_read(&s->reading, &s->monitor, s->from_s / HOUR_S * HOUR_S, s->to_s);
}

static void minutes_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct search *s = arg;
	json_t *row;
	size_t i;

	if (!require_rows(s->r, list))
		return;
	json_array_foreach (list, i, row) {
		json_array_append(s->rows, row);
		add_step(s, row, MINUTE_S, member_int(row, "succeeded") == 0);
		s->results_left -= member_int(row, "count");
	}
	if (json_array_size(list) == 0)
		s->results_left = 0; /* they have expired, and so have all older ones */
	else
		s->next_hour += count_rows(s);
	api_still_working(s->r);
	read_next_hours(s);
}

static int latest_hour_first(const void *a, const void *b)
{
	json_int_t x = member_int(*(const json_t *const *)a, "from"),
		   y = member_int(*(const json_t *const *)b, "from");

	return (x < y) - (x > y);
}

static void hours_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct search *s = arg;

	if (!require_rows(s->r, list))
		return;
	if (json_array_size(list) == 0) {
		reply(s);
		return;
	}
	json_array_extend(s->rows, (json_t *)(uintptr_t)list);
	s->hours = mem_alloc(json_array_size(list) * sizeof(const json_t *));
	for (; s->n_hours < json_array_size(list); s->n_hours++)
		s->hours[s->n_hours] = json_array_get(list, s->n_hours);
	qsort(s->hours, s->n_hours, sizeof(const json_t *), latest_hour_first);
	read_next_hours(s);
}

/* ---- the request */

static void fail(void *arg)
{
	(void)require_rows(((struct search *)arg)->r, NULL);
}

static void handle_regional_outages(struct api_request *r)
{
	int64_t now_ms = clock_wall_ms(), from_ms, to_ms, limit;
	const struct registered *entry;
	int language;

	if (!query_enum(r, "lang", language_names, &language) ||
		!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_from_to(r, now_ms, PERIOD_MAX_DAYS, &from_ms, &to_ms) ||
		!(entry = find_monitor(r)))
		return;
	struct search *s = api_keep(r, mem_alloc(sizeof(*s)), search_free);
	*s = (struct search){.r = r,
		.monitor = entry->m.id,
		.reading = {.store = r->coordinator->store,
			.now_s = now_ms / 1000,
			.done = reply,
			.failed = fail,
			.arg = s},
		.from_s = from_ms / 1000,
		.to_s = min_i64(to_ms, now_ms) / 1000,
		.limit = limit,
		.interval_s = entry->m.interval_ms / 1000,
		.timeout_s = entry->m.timeout_ms / 1000,
		.japanese = language == 1,
		.rows = json_array(),
		.results_left = RESULTS_MAX};
	if (check_traits(entry->m.type)->witnessed || s->from_s >= s->to_s) {
		reply(s);
		return;
	}
	store_query_history(s->reading.store,
		&(struct history_filter){.monitor = s->monitor,
			.from_wall_s = s->from_s / HOUR_S * HOUR_S,
			.to_wall_s = s->to_s + 1,
			.step_s = HOUR_S,
			.ongoing = true,
			.failing_only = true},
		hours_cb, s);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/regional-outages", "listRegionalOutages", ROLE_VIEWER,
		handle_regional_outages, .by_organization = true, .query = "from to limit lang",
		.gives = "regional_outages", .statuses = "409 503",
		.summary = "The times in which all checks of a region failed while the monitor was "
			   "up or degraded, cut to the period; newest first."},
	{0},
};
const struct api_resource regional_outages_resource = {"monitors", routes};
