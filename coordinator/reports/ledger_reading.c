// SPDX-License-Identifier: MIT
#include "coordinator/reports/ledger_reading.h"

#include "coordinator/registry/reporting/seals.h"
#include "proto/base/grow.h"
#include "proto/base/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#define ROWS_AT_ONCE 500
#define RANGE_ROWS   5000

void ledger_append(struct ledger_reading *g, const struct span *span)
{
	g->span = mem_grow(g->span, g->n, &g->room, 16, sizeof(*g->span));
	g->span[g->n++] = *span;
}

static bool is_known(int state)
{
	return state > LEDGER_NOT_WATCHED && state < LEDGER_EXCLUDED;
}

static void take_row(struct ledger_reading *g, const json_t *row)
{
	const json_t *to = json_object_get(row, "to");
	int state = (int)member_int(row, "state");
	struct span span = {.from_s = member_int(row, "from"),
		.to_s = json_is_null(to) ? g->now_s : json_integer_value(to),
		.state = (enum ledger_state)state};

	if (!is_known(state))
		return;
	snprintf(span.alert_case, sizeof(span.alert_case), "%s", member_text_or_empty(row, "case"));
	ledger_append(g, &span);
}

static void resolve(struct ledger_reading *g)
{
	struct span *resolved = mem_array(2 * g->n + 1, sizeof(*resolved));

	g->room = 2 * g->n + 1;
	g->n = ledger_resolve(g->span, g->n, resolved);
	free(g->span);
	g->span = resolved;
}

static void rows_cb(void *arg, enum store_error error, const json_t *list)
{
	struct ledger_reading *g = arg;
	size_t i, n = json_array_size(list);
	json_t *row;

	if (error == STORE_FAILED || !list) {
		g->failed(g->arg);
		return;
	}
	json_array_foreach (list, i, row)
		take_row(g, row);
	if (n == ROWS_AT_ONCE) {
		g->filter.after = member_int(json_array_get(list, n - 1), "number");
		store_query_spans(g->store, &g->filter, rows_cb, g);
		return;
	}
	resolve(g);
	g->done(g->arg);
}

void ledger_read(struct ledger_reading *g, const struct id *monitor, int64_t from_s, int64_t to_s)
{
	g->n = 0;
	g->filter = (struct span_filter){.monitor = *monitor,
		.from_wall_s = from_s,
		.to_wall_s = to_s,
		.limit = ROWS_AT_ONCE};
	store_query_spans(g->store, &g->filter, rows_cb, g);
}

/* ---- many monitors with one query */

static void take_spans(struct ledger_reading *g, const json_t *spans)
{
	for (size_t i = 0; i + 2 < json_array_size(spans); i += 3) {
		int64_t to_s = json_integer_value(json_array_get(spans, i + 1));
		int state = (int)json_integer_value(json_array_get(spans, i + 2));

		if (is_known(state))
			ledger_append(g, &(struct span){.from_s = json_integer_value(
								json_array_get(spans, i)),
						 .to_s = to_s == -1 ? g->now_s : to_s,
						 .state = (enum ledger_state)state});
	}
}

/* Distributes LIST to the readings of the range that begins at G. Returns how many of them are
 * complete. */
static size_t take_range(struct ledger_reading *g, const json_t *list)
{
	size_t at = 0, rows = 0;

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i),
			     *spans = json_object_get(item, "spans");
		struct id monitor;

		ensure(id_parse(member_text(item, "monitor"), &monitor) == 0);
		while (at + 1 < g->n_range && id_compare(&g[at].filter.monitor, &monitor) < 0)
			at++;
		if (id_equal(&g[at].filter.monitor, &monitor))
			take_spans(&g[at], spans);
		rows += json_array_size(spans) / 3;
	}
	return rows < RANGE_ROWS ? g->n_range : at;
}

/* The last callback may free the readings. */
static void range_cb(void *arg, enum store_error error, const json_t *list)
{
	struct ledger_reading *g = arg;
	const struct span_filter filter = g->filter;
	bool failed = error == STORE_FAILED || !list;
	size_t n = g->n_range, ended = failed ? n : take_range(g, list);

	/* This ledger may be longer than one response, and ledger_read() can page. */
	if (ended < n) {
		struct id monitor = g[ended].filter.monitor;

		ledger_read(&g[ended], &monitor, filter.from_wall_s, filter.to_wall_s);
		ledger_read_range(
			g + ended + 1, n - ended - 1, filter.from_wall_s, filter.to_wall_s);
	}
	for (size_t i = 0; i < ended; i++) {
		resolve(&g[i]);
		(failed ? g[i].failed : g[i].done)(g[i].arg);
	}
}

void ledger_read_range(struct ledger_reading *g, size_t n, int64_t from_s, int64_t to_s)
{
	struct ledger_reading *first = g;

	for (size_t i = 0; i < n; i++) {
		g[i].n = 0;
		if (i + 1 < n && id_compare(&g[i].filter.monitor, &g[i + 1].filter.monitor) < 0)
			continue;
		first->n_range = (size_t)(&g[i + 1] - first);
		first->filter.from_wall_s = from_s;
		first->filter.to_wall_s = to_s;
		first->filter.limit = RANGE_ROWS;
		store_query_ledgers(
			g->store, &first->filter, &g[i].filter.monitor, range_cb, first);
		first = &g[i + 1];
	}
}

/* ---- tenures and exclusions */

/* Shortens SPAN to the tenure that W is at. Returns whether something is left. */
static bool clip(struct span *span, const struct tenure_walk *w)
{
	if (span->from_s < w->begin_s)
		span->from_s = w->begin_s;
	if (span->to_s > w->end_s)
		span->to_s = w->end_s;
	return span->from_s < span->to_s;
}

void ledger_cut(
	struct ledger_reading *out, const struct ledger_reading *g, const struct tenure_walk *w)
{
	for (size_t i = 0; i < g->n && g->span[i].from_s < w->end_s; i++) {
		struct span span = g->span[i];
		if (clip(&span, w))
			ledger_append(out, &span);
	}
}

bool ledger_excluded_span(const struct excluded_period *e, const struct tenure_walk *w,
	const struct sealed_month *seal, struct span *out)
{
	*out = (struct span){e->from_wall_ms / 1000, e->to_wall_ms / 1000, LEDGER_EXCLUDED, ""};
	return clip(out, w) && coverage_has(&e->about, &w->as) && (!seal || seal_includes(seal, e));
}

void ledger_exclude_sealed(struct ledger_reading *g, struct registry *registry,
	const struct tenure_walk *w, const struct sealed_month *seal)
{
	size_t n = g->n;

	OBJECTS_FOREACH_OF (
		registry, &exclusion_type, w->as.organization, struct excluded_period, e) {
		struct span span;
		if (ledger_excluded_span(e, w, seal, &span))
			ledger_append(g, &span);
	}
	if (g->n > n)
		resolve(g);
}

void ledger_exclude(
	struct ledger_reading *g, struct registry *registry, const struct tenure_walk *w)
{
	ledger_exclude_sealed(g, registry, w, NULL);
}

void ledger_exclude_one(
	struct ledger_reading *g, const struct excluded_period *e, const struct tenure_walk *w)
{
	struct span span;

	if (!ledger_excluded_span(e, w, nullptr, &span))
		return;
	ledger_append(g, &span);
	resolve(g);
}

/* Appends the parts of EXCLUDED in which one of the first N spans of G is down. */
static void exclude_downtime(struct ledger_reading *g, size_t n, const struct span *excluded)
{
	for (size_t i = 0; i < n && g->span[i].from_s < excluded->to_s; i++) {
		const struct span part = {MAX(g->span[i].from_s, excluded->from_s),
			MIN(g->span[i].to_s, excluded->to_s), LEDGER_EXCLUDED, ""};
		if (part.from_s < part.to_s &&
			(g->span[i].state == LEDGER_DOWN || g->span[i].state == LEDGER_DOWN_UNSEEN))
			ledger_append(g, &part);
	}
}

void ledger_exclude_public(
	struct ledger_reading *g, struct registry *registry, const struct tenure_walk *w)
{
	OBJECTS_FOREACH_OF (
		registry, &exclusion_type, w->as.organization, struct excluded_period, e) {
		size_t n = g->n;
		struct span span;
		if (e->status_pages && ledger_excluded_span(e, w, NULL, &span))
			exclude_downtime(g, n, &span);
		if (g->n > n)
			resolve(g);
	}
}

void ledger_clear(struct ledger_reading *g)
{
	free(g->span);
}
