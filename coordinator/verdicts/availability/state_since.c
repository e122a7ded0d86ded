// SPDX-License-Identifier: MIT
/*
 * After a restart, reads from the ledger when each monitor entered the state that its first votes
 * show. This also dates an outage whose alert had not opened yet, and a recovery whose alert had
 * not closed yet. One ledger is read at a time, so that other queries do not wait behind those of
 * all monitors.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/core/outage/outage_times.h"
#include "coordinator/store/ledger.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

/*
 * The range of the first query, to keep it cheap. Older spans are read only if the state has not
 * changed within it.
 */
#define RECENT_S (30 * 86400)
/* Keeps each query short. */
#define ROWS_PER_QUERY 500

struct since_lookup {
	struct span_filter filter; /* its range ends at the restart */
	enum ledger_state state;
	int64_t changed_wall_ms; /* the monitor's state_since_wall_ms when the lookup began */
	int64_t from_s, to_s;    /* the latest run of spans in that state; 0: there is none */
	bool saw_other_state;    /* a span in another state was read */
	int64_t recovered_s;     /* the end of the last outage; 0: it lasts, or there was none */
	bool was_down;           /* the last span that was read is an outage */
	struct since_lookup *prev, *next;
};

static void scan_span(struct since_lookup *l, const json_t *row)
{
	const json_t *to = json_object_get(row, "to");
	int64_t from_s = json_integer_value(json_object_get(row, "from"));
	json_int_t state = json_integer_value(json_object_get(row, "state"));
	bool down = state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;

	l->filter.after = json_integer_value(json_object_get(row, "number"));
	/*
	 * Skip an empty span. A restart leaves one if it restores an outage that has already ended.
	 */
	if (json_is_integer(to) && json_integer_value(to) <= from_s)
		return;
	if (down || l->was_down)
		l->recovered_s = down ? 0 : from_s;
	l->was_down = down;
	if (state != l->state) {
		l->from_s = l->to_s = 0;
		l->saw_other_state = true;
		return;
	}
	if (from_s - l->to_s > LEDGER_GAP_MAX_S)
		l->from_s = from_s;
	l->to_s = json_is_integer(to) ? json_integer_value(to) : l->filter.to_wall_s;
}

/*
 * Backdates the outage (DOWN) or the recovery to SINCE_S. WD is evaluated again, because its down
 * alert may now be due to open or close.
 */
static bool backdate_change(struct watched_monitor *wd, bool down, int64_t since_s)
{
	verdicts_evaluate(wd);
	return outage_times_restore(wd->w, down, clock_from_wall_ms(since_s * 1000));
}

/* Applies the result of L. Returns true if older spans are needed, for which it sets the filter. */
static bool finish_lookup(struct verdicts *v, struct since_lookup *l)
{
	struct watched_monitor *wd = verdicts_find(v, &l->filter.monitor);

	if (wd && wd->w->slot[ALERT_DOWN].open && l->recovered_s != 0 &&
		clock_from_wall_ms(l->recovered_s * 1000) > wd->w->down_since_ms)
		(void)backdate_change(wd, false, l->recovered_s);
	if (!wd || wd->state_since_wall_ms != l->changed_wall_ms ||
		l->filter.to_wall_s - l->to_s > LEDGER_GAP_MAX_S)
		return false;
	if (!l->saw_other_state && l->filter.from_wall_s > 0 &&
		l->from_s - l->filter.from_wall_s <= LEDGER_GAP_MAX_S) {
		l->filter.from_wall_s = l->filter.after = l->from_s = l->to_s = 0;
		return true;
	}
	if (l->state != LEDGER_DOWN)
		wd->state_since_wall_ms = l->from_s * 1000;
	else if (backdate_change(wd, true, l->from_s))
		wd->state_since_wall_ms = clock_to_wall_ms(wd->w->down_since_ms);
	return false;
}

static void spans_cb(void *arg, enum store_error error, const json_t *spans)
{
	struct verdicts *v = arg;
	struct since_lookup *l = v->since_lookups;
	size_t n = json_array_size(spans);

	for (size_t i = 0; i < n; i++)
		scan_span(l, json_array_get(spans, i));
	if (error == STORE_FAILED || !spans || (n < ROWS_PER_QUERY && !finish_lookup(v, l))) {
		DL_DELETE(v->since_lookups, l);
		free(l);
	}
	if (v->since_lookups)
		store_query_spans(v->c->store, &v->since_lookups->filter, spans_cb, v);
}

void state_since_restore(struct watched_monitor *wd, enum monitor_state state)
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
		.limit = ROWS_PER_QUERY};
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
