// SPDX-License-Identifier: MIT
/*
 * After a restart, finds in the ledger since when a monitor has been in the state that its first votes show. That also dates an
 * outage whose alert had not opened yet, and a recovery whose alert had not closed yet. The ledgers are read one at a time, so that
 * other queries do not wait behind those of all monitors.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/core/outage_times.h"
#include "coordinator/store/ledger.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

#define GAP_MAX_S    900          /* after a longer time without checks, the state begins anew */
#define RECENT_S     (30 * 86400) /* older spans are read only if the state has not changed since */
#define ROWS_AT_ONCE 500

struct since_lookup {
	struct span_filter filter; /* it ends at the restart */
	int state;                 /* enum ledger_state */
	int64_t changed_wall_ms;   /* when the monitor left the state pending */
	int64_t from_s, to_s;      /* the latest run of spans in that state; 0: there is none */
	bool interrupted;          /* the beginning of that run is among the spans that were read */
	int64_t recovered_s;       /* the end of the last outage; 0: it lasts, or there was none */
	bool was_down;             /* the last span that was read is an outage */
	struct since_lookup *prev, *next;
};

static void take_span(struct since_lookup *l, const json_t *row)
{
	const json_t *to = json_object_get(row, "to");
	int64_t from_s = json_integer_value(json_object_get(row, "from"));
	json_int_t state = json_integer_value(json_object_get(row, "state"));
	bool down = state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;

	l->filter.after = json_integer_value(json_object_get(row, "number"));
	/* An earlier restart leaves an empty span for a restored outage that had already ended. */
	if (json_is_integer(to) && json_integer_value(to) <= from_s)
		return;
	if (down || l->was_down)
		l->recovered_s = down ? 0 : from_s;
	l->was_down = down;
	if (state != l->state) {
		l->from_s = l->to_s = 0;
		l->interrupted = true;
		return;
	}
	if (from_s - l->to_s > GAP_MAX_S)
		l->from_s = from_s;
	l->to_s = json_is_integer(to) ? json_integer_value(to) : l->filter.to_wall_s;
}

/* The earlier time may make the down alert due to open or close. */
static bool recall(struct watched_monitor *wd, bool down, int64_t since_s)
{
	verdicts_evaluate(wd);
	return outage_times_recall(wd->w, down, clock_from_wall_ms(since_s * 1000));
}

/* Returns whether the filter of L has been set for another query. */
static bool conclude(struct verdicts *v, struct since_lookup *l)
{
	struct watched_monitor *wd = verdicts_find(v, &l->filter.monitor);

	if (wd && wd->w->slot[ALERT_DOWN].open && l->recovered_s != 0 &&
		clock_from_wall_ms(l->recovered_s * 1000) > wd->w->down_since_ms)
		(void)recall(wd, false, l->recovered_s);
	if (!wd || wd->state_since_wall_ms != l->changed_wall_ms ||
		l->filter.to_wall_s - l->to_s > GAP_MAX_S)
		return false;
	if (!l->interrupted && l->filter.from_wall_s > 0 &&
		l->from_s - l->filter.from_wall_s <= GAP_MAX_S) {
		l->filter.from_wall_s = l->filter.after = l->from_s = l->to_s = 0;
		return true;
	}
	if (l->state != LEDGER_DOWN)
		wd->state_since_wall_ms = l->from_s * 1000;
	else if (recall(wd, true, l->from_s))
		wd->state_since_wall_ms = clock_to_wall_ms(wd->w->down_since_ms);
	return false;
}

static void spans_cb(void *arg, enum store_error error, const json_t *spans)
{
	struct verdicts *v = arg;
	struct since_lookup *l = v->since_lookups;
	size_t n = json_array_size(spans);

	for (size_t i = 0; i < n; i++)
		take_span(l, json_array_get(spans, i));
	if (error == STORE_FAILED || !spans || (n < ROWS_AT_ONCE && !conclude(v, l))) {
		DL_DELETE(v->since_lookups, l);
		free(l);
	}
	if (v->since_lookups)
		store_query_spans(v->c->store, &v->since_lookups->filter, spans_cb, v);
}

void state_since_recall(struct watched_monitor *wd, enum monitor_state state)
{
	static const int states[STATE_MAINTENANCE + 1] = {
		[STATE_UP] = LEDGER_UP,
		[STATE_DEGRADED] = LEDGER_DEGRADED,
		[STATE_DOWN] = LEDGER_DOWN,
		[STATE_UNDETERMINED] = LEDGER_UNDETERMINED,
	};
	struct verdicts *v = wd->v;
	int64_t restart_s = wd->restarted_wall_s;
	struct since_lookup *l;

	wd->restarted_wall_s = 0;
	if (restart_s == 0)
		return;
	l = mem_alloc(sizeof(*l));
	l->filter = (struct span_filter){.monitor = wd->id,
		.from_wall_s = restart_s - RECENT_S,
		.to_wall_s = restart_s,
		.limit = ROWS_AT_ONCE};
	l->state = states[state];
	l->changed_wall_ms = wd->state_since_wall_ms;
	DL_APPEND(v->since_lookups, l);
	if (v->since_lookups == l)
		store_query_spans(v->c->store, &l->filter, spans_cb, v);
}

void state_since_stop(struct verdicts *v)
{
	struct since_lookup *l, *next;

	DL_FOREACH_SAFE (v->since_lookups, l, next)
		free(l);
	v->since_lookups = NULL;
}
