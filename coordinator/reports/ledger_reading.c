// SPDX-License-Identifier: MIT
#include "coordinator/reports/ledger_reading.h"

#include "coordinator/registry/seals.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>

#define ROWS_AT_ONCE 500

void ledger_append(struct ledger_reading *g, const struct span *span)
{
	if (g->n == g->room) {
		g->room = g->room ? 2 * g->room : 16;
		g->span = mem_resize(g->span, g->room, sizeof(*g->span));
	}
	g->span[g->n++] = *span;
}

static void take_row(struct ledger_reading *g, const json_t *row)
{
	const json_t *to = json_object_get(row, "to");
	const char *alert_case = json_string_value(json_object_get(row, "case"));
	int state = (int)json_integer_value(json_object_get(row, "state"));
	struct span span = {.from_s = json_integer_value(json_object_get(row, "from")),
		.to_s = json_is_null(to) ? g->now_s : json_integer_value(to),
		.state = (enum ledger_state)state};

	if (state <= LEDGER_NOT_WATCHED || state >= LEDGER_EXCLUDED)
		return;
	snprintf(span.alert_case, sizeof(span.alert_case), "%s", alert_case ? alert_case : "");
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
	json_array_foreach ((json_t *)(uintptr_t)list, i, row)
		take_row(g, row);
	if (n == ROWS_AT_ONCE) {
		g->filter.after =
			json_integer_value(json_object_get(json_array_get(list, n - 1), "number"));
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

void ledger_exclude_sealed(struct ledger_reading *g, struct registry *registry,
	const struct tenure_walk *w, const struct sealed_month *seal)
{
	size_t n = g->n;

	OBJECTS_FOREACH (registry, &exclusion_type, struct excluded_period, e) {
		struct span span = {
			e->from_wall_ms / 1000, e->to_wall_ms / 1000, LEDGER_EXCLUDED, ""};
		if (clip(&span, w) && coverage_has(&e->about, &w->as) &&
			(!seal || seal_includes(seal, e)))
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

void ledger_clear(struct ledger_reading *g)
{
	free(g->span);
}
