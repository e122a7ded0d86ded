// SPDX-License-Identifier: MIT
/* The history of a monitor in columns, as a chart needs it. The coordinator chooses the step, which
 * bounds the size. */
#include "coordinator/api/graph.h"

#include "coordinator/api/http/packed.h"
#include "coordinator/api/ledger.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <string.h>

#define STEPS_MAX 400
/* With more spans than this, those of one state are joined if less than this part of the period is
 * between them. */
#define BANDS_EXACT 500

struct graph {
	struct listing listing; /* for its request and its life cycle */
	struct ledger_reading states;
	struct history_filter filter;
	int64_t from_s; /* as requested; the filter has the beginning of a step */
	json_t *out;
	size_t *in_flight;
};

static void clear(struct listing *base)
{
	struct graph *g = (struct graph *)base;

	if (g->in_flight)
		(*g->in_flight)--;
	ledger_clear(&g->states);
	json_decref(g->out);
}

/* ---- steps */

/* Steps shorter than an hour are made of single results, which takes longer: they are for two days
 * at most. */
static int64_t choose_step_s(int64_t period_s, int64_t least_s)
{
	static const int64_t steps_s[] = {
		60, 120, 300, 600, HOUR_S, 2 * HOUR_S, 3 * HOUR_S, 6 * HOUR_S, 12 * HOUR_S};

	for (size_t i = 0; i < ARRAY_LEN(steps_s); i++)
		if (steps_s[i] >= least_s && period_s <= steps_s[i] * STEPS_MAX &&
			(steps_s[i] >= HOUR_S || period_s <= 2 * DAY_S))
			return steps_s[i];
	return DAY_S;
}

static void series_cb(void *arg, enum store_error error, const json_t *list);

static void read_series(struct graph *g, int64_t least_step_s)
{
	struct history_filter *f = &g->filter;

	f->step_s = choose_step_s(f->to_wall_s - g->from_s, least_step_s);
	f->from_wall_s = g->from_s / f->step_s * f->step_s;
	store_query_history(g->states.store, f, series_cb, g);
}

/* ---- the response */

static json_t *bands_json(const struct graph *g)
{
	const struct history_filter *f = &g->filter;
	int64_t near_s = g->states.n > BANDS_EXACT ? (f->to_wall_s - g->from_s) / BANDS_EXACT : 0;
	struct {
		json_t *band;
		int64_t to_s;
	} last[LEDGER_STATE_COUNT] = {0};
	json_t *out = json_array();

	for (size_t i = 0; i < g->states.n; i++) {
		const struct span *s = &g->states.span[i];
		enum ledger_state state = s->state == LEDGER_DOWN_UNSEEN ? LEDGER_DOWN : s->state;
		int64_t from_s = s->from_s > g->from_s ? s->from_s : g->from_s,
			to_s = s->to_s < f->to_wall_s ? s->to_s : f->to_wall_s;

		if (state == LEDGER_UP || state == LEDGER_NOT_WATCHED || from_s >= to_s)
			continue;
		if (!last[state].band || from_s - last[state].to_s > near_s) {
			last[state].band = json_pack("{s:s, s:o}", "state",
				ledger_state_names[state], "from", json_time(from_s * 1000));
			json_array_append_new(out, last[state].band);
		}
		json_object_set_new(last[state].band, "to", json_time(to_s * 1000));
		last[state].to_s = to_s;
	}
	return out;
}

static void reply(void *arg)
{
	struct graph *g = arg;
	struct packed packed = {0};

	json_object_set_new(g->out, "states", bands_json(g));
	packed_begin(&packed, g->listing.r);
	packed_add_json(&packed, json_incref(g->out));
	packed_reply(&packed, g->listing.r);
}

static void add_series(struct graph *g, const json_t *row)
{
	const char *name = json_string_value(json_object_get(row, "region"));
	json_t *series = json_pack("{s:O, s:O, s:O*}", "p50_us", json_object_get(row, "p50_us"),
		"p95_us", json_object_get(row, "p95_us"), "failed", json_object_get(row, "failed"));

	if (name) {
		const struct region *region =
			registry_region(g->listing.r->coordinator->registry, name);

		json_set_text(series, "region", name[0] ? name : NULL);
		json_set_text(series, "title", region ? region->title : NULL);
	} else {
		json_set_text(series, "phase",
			history_phase_names[json_integer_value(json_object_get(row, "phase"))]);
	}
	json_array_append_new(json_object_get(g->out, name ? "regions" : "phases"), series);
}

static void series_cb(void *arg, enum store_error error, const json_t *list)
{
	struct graph *g = arg;
	const struct history_filter *f = &g->filter;

	if (error == STORE_FAILED || !list) {
		ledger_failed(g);
		return;
	}
	if (json_array_size(list) == 0 && f->step_s < HOUR_S) {
		read_series(g, HOUR_S); /* roll-ups are kept longer than single results */
		return;
	}
	for (size_t i = 0; i < json_array_size(list); i++)
		add_series(g, json_array_get(list, i));
	json_object_set_new(g->out, "first_step", json_time(f->from_wall_s * 1000));
	json_object_set_new(g->out, "step_s", json_integer(f->step_s));
	ledger_read(&g->states, &f->monitor, g->from_s, f->to_wall_s);
}

static json_t *threshold_json(int64_t ms)
{
	return ms > 0 ? json_integer(ms * 1000) : json_null();
}

void graph_reply(struct api_request *r, const struct graph_query *q)
{
	const struct monitor *m = q->monitor;
	const struct threshold_ms *limits =
		check_traits(m->type)->measures_rtt ? &m->expect->rtt : &m->expect->response_time;
	const char *region = api_query(r, "region");
	int64_t now_s = clock_wall_ms() / 1000;
	struct graph *g;

	if (region && (!region[0] || strlen(region) > NAME_MAX_BYTES)) {
		api_refuse(r, 400, "bad-query",
			"query parameter region: '%.64s'; accepted: the name of a region", region);
		return;
	}
	g = mem_alloc(sizeof(*g));
	g->listing.clear = clear;
	g->from_s = q->from_wall_ms / 1000;
	g->filter = (struct history_filter){.monitor = m->id,
		.to_wall_s = q->to_wall_ms / 1000,
		.ongoing = q->to_wall_ms / 1000 >= now_s,
		.with_failures = q->with_failures,
		.columns = true};
	snprintf(g->filter.region, sizeof(g->filter.region), "%s", region ? region : "");
	g->states = ledger_reading_for(&g->listing, r, now_s, reply);
	g->out = json_pack("{s:s*, s:o, s:o, s:o, s:o, s:[], s:[]}", "title", q->title, "from",
		json_time(g->from_s * 1000), "to", json_time(g->filter.to_wall_s * 1000),
		"warning_us", threshold_json(limits->warning_ms), "critical_us",
		threshold_json(limits->critical_ms), "regions", "phases");
	if ((g->in_flight = q->in_flight))
		(*g->in_flight)++;
	read_series(g, now_s - g->from_s > HOURS_KEPT * HOUR_S ? DAY_S : m->interval_ms / 1000);
}

/* ---- the request */

bool graph_query_period(struct api_request *r, struct graph_query *q)
{
	int64_t length_ms = q->to_wall_ms - q->from_wall_ms;

	if (!query_time(r, "to", q->to_wall_ms, &q->to_wall_ms) ||
		!query_time(r, "from", q->to_wall_ms - length_ms, &q->from_wall_ms))
		return false;
	length_ms = q->to_wall_ms - q->from_wall_ms;
	if (q->from_wall_ms >= 0 && length_ms >= GRAPH_MIN_MS && length_ms <= GRAPH_MAX_MS)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameters from and to: accepted: a period of 1m to 366d, after 1970");
	return false;
}

static void handle_graph(struct api_request *r)
{
	int64_t now_ms = clock_wall_ms();
	struct graph_query q = {
		.from_wall_ms = now_ms - DAY_MS, .to_wall_ms = now_ms, .with_failures = true};
	const struct registered *found;

	if (!graph_query_period(r, &q) || !(found = find_monitor(r)))
		return;
	q.monitor = &found->m;
	graph_reply(r, &q);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/graph", "getGraph", ROLE_VIEWER, handle_graph,
		.by_organization = true, .query = "from to region", .gives = "graph",
		.statuses = "409 503",
		.summary = "Response times by region and by phase, thresholds and states, in "
			   "columns for a chart."},
	{0},
};
const struct api_resource graph_resource = {"monitors", routes};
