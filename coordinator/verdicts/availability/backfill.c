// SPDX-License-Identifier: MIT
/*
 * A monitor's results are collected from its first buffered failure, or its first buffered result
 * within a confirmed outage. When no more arrive, its ledger is read, and rewritten from the first
 * changed second on, so that the newest state is still the last row. One ledger is read at a time.
 */
#include "coordinator/verdicts/availability/backfill.h"

#include "coordinator/core/availability/hindsight.h"
#include "coordinator/core/outage/outage_times.h"
#include "coordinator/registry/shown.h"
#include "coordinator/store/ledger.h"
#include "proto/base/clock.h"
#include "proto/base/grow.h"
#include "proto/base/log.h"
#include "proto/base/member.h"
#include "quorate/minmax.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/*
 * How long to wait for more buffered results. Probes reconnect within 15 s of each other, and the
 * last one may have reached the target.
 */
#define MORE_RESULTS_WAIT_MS 20000
/* Limits that wait, because late results never stop on a slow link. */
#define WAIT_MAX_MS (10 * MINUTE_MS)
/* How long the results are kept for a voter that is still missing; this costs only memory. */
#define MISSING_VOTER_WAIT_MS HOUR_MS
/* Bounds the memory per monitor. Beyond it, the oldest runs of equal results are dropped. */
#define RUNS_MAX 256
/* Bounds the ledger query. A period with this many rows is not backfilled. */
#define ROWS_MAX 500

struct backfill {
	struct watched_monitor *wd; /* NULL: the monitor was freed during the read */
	struct seat_run *runs;
	size_t n, capacity;
	int64_t oldest_ms,
		/*
		 * The start of the oldest buffered check, and the arrival of the last buffered
		 * result.
		 */
		arrived_at_ms;
	int64_t complete_from_ms; /* runs before this time were dropped */
	int64_t deadline_ms;      /* when to stop waiting for more results; 0: none are pending */
	bool is_outdated;         /* the ledger or the results have changed since the read began */
	struct timer timer;
	struct backfill *prev, *next; /* in verdicts.backfills; `prev` is NULL if not queued */
};

struct spans {
	struct span *span;
	size_t n, capacity;
};

/* ---- spans */

static struct span *append_span(
	struct spans *list, int64_t from_s, int64_t to_s, enum ledger_state state)
{
	list->span = mem_grow(list->span, list->n, &list->capacity, 8, sizeof(*list->span));
	list->span[list->n] = (struct span){.from_s = from_s, .to_s = to_s, .state = state};
	return &list->span[list->n++];
}

static void resolve_overlaps(struct spans *list)
{
	struct span *written = list->span;

	list->capacity = 2 * list->n + 1;
	list->span = mem_array(list->capacity, sizeof(*written));
	list->n = ledger_resolve(written, list->n, list->span);
	free(written);
}

/* Converts ledger ROWS to spans without gaps. */
static struct spans spans_from_rows(const json_t *rows)
{
	struct spans ledger = {0};

	append_span(&ledger, 0, INT64_MAX, LEDGER_NOT_WATCHED);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i), *to = json_object_get(row, "to");
		struct span *s = append_span(&ledger, member_int(row, "from"),
			json_is_null(to) ? INT64_MAX : json_integer_value(to),
			(enum ledger_state)member_int(row, "state"));
		snprintf(s->alert_case, sizeof(s->alert_case), "%s",
			member_text_or_empty(row, "case"));
	}
	resolve_overlaps(&ledger);
	return ledger;
}

static int64_t backfill_start_ms(const struct backfill *b)
{
	const struct watch *w = b->wd->w;
	int64_t at_ms = max_i64(b->oldest_ms - w->rule.interval_ms, b->complete_from_ms);

	return w->excused_until_ms != 0 ? max_i64(at_ms, w->excused_until_ms) : at_ms;
}

static bool is_in_outage(const struct watch *w, int64_t at_ms)
{
	return w->down_since_ms != 0 && w->down_since_ms <= at_ms &&
	       (w->down || w->up_since_ms >= at_ms);
}

/*
 * Moves FIRST_DOWN_MS back by up to an interval within a confirmed outage. The first result can
 * come that long after the coordinator stopped, which must not split the outage.
 */
static int64_t outage_start_ms(const struct backfill *b, int64_t first_down_ms)
{
	const struct watch *w = b->wd->w;

	if (!is_in_outage(w, first_down_ms))
		return first_down_ms;
	return max_i64(max_i64(w->down_since_ms, first_down_ms - w->rule.interval_ms),
		backfill_start_ms(b));
}

/*
 * Extends an outage that LEDGER shows as cut off by a stop of the coordinator. The failures from
 * before the stop are lost, so the first interval of results may lack a quorum. Within that
 * interval, the outage is assumed to last until the first success. Appends it to DERIVED, and
 * returns the time from which the results alone decide.
 */
static int64_t continue_outage(const struct backfill *b, const struct spans *ledger,
	int64_t until_ms, struct spans *derived)
{
	int64_t from_ms = backfill_start_ms(b), interval_ms = b->wd->w->rule.interval_ms;

	for (const struct span *s = ledger->span + 1; s < ledger->span + ledger->n; s++) {
		/* Use the middle of the second, so that converting back gives the same second. */
		int64_t stop_ms = from_ms + s->from_s * 1000 + 500 - clock_to_wall_ms(from_ms);
		if (s[-1].state != LEDGER_DOWN || s->state != LEDGER_NOT_WATCHED ||
			stop_ms > b->oldest_ms + interval_ms)
			continue;
		int64_t to_ms = min_i64(max_i64(stop_ms, b->oldest_ms) + interval_ms, until_ms);
		for (const struct seat_run *run = b->runs; run < b->runs + b->n; run++)
			if (!run->failed && run->last_ms >= stop_ms)
				to_ms = min_i64(to_ms, run->first_ms);
		if (to_ms <= stop_ms)
			break;
		append_span(derived, ledger_clamp_to_unsealed_s(b->wd->v, stop_ms),
			ledger_clamp_to_unsealed_s(b->wd->v, to_ms), LEDGER_DOWN);
		return to_ms;
	}
	return from_ms;
}

/* Derives the up and down spans from the results, starting with the first outage. */
static struct spans spans_from_results(const struct backfill *b, const struct spans *ledger)
{
	const struct watched_monitor *wd = b->wd;
	int64_t until_ms = b->arrived_at_ms, next_ms;
	struct spans derived = {0};

	if (maintenance_now_excuses_failures(wd))
		until_ms = min_i64(until_ms, wd->excused_from_ms);
	for (int64_t at_ms = continue_outage(b, ledger, until_ms, &derived); at_ms < until_ms;
		at_ms = next_ms) {
		enum ledger_state state =
			hindsight_state(&wd->w->rule, b->runs, b->n, at_ms, &next_ms);
		if (state == LEDGER_DOWN || (state == LEDGER_UP && derived.n > 0))
			append_span(&derived,
				ledger_clamp_to_unsealed_s(
					wd->v, derived.n > 0 ? at_ms : outage_start_ms(b, at_ms)),
				ledger_clamp_to_unsealed_s(wd->v, min_i64(next_ms, until_ms)),
				state);
	}
	resolve_overlaps(&derived);
	return derived;
}

/* Downtime that adjoins an alert's downtime gets the case id of that alert. */
static void inherit_case_id(struct span *s, const struct span *neighbour)
{
	if (s->state == LEDGER_DOWN && neighbour->alert_case[0] &&
		(neighbour->to_s == s->from_s || neighbour->from_s == s->to_s))
		memcpy(s->alert_case, neighbour->alert_case, sizeof(s->alert_case));
}

/*
 * Copies DERIVED into the unwatched and undetermined spans of LEDGER. Returns the first second that
 * has changed, or INT64_MAX.
 */
static int64_t fill_gaps(struct spans *ledger, const struct spans *derived)
{
	int64_t changed_s = INT64_MAX;

	for (size_t i = 0, n = ledger->n; i < n; i++) {
		const struct span gap = ledger->span[i];
		if (gap.state != LEDGER_NOT_WATCHED && gap.state != LEDGER_UNDETERMINED)
			continue;
		for (size_t k = 0; k < derived->n; k++) {
			int64_t from_s = max_i64(gap.from_s, derived->span[k].from_s),
				to_s = min_i64(gap.to_s, derived->span[k].to_s);
			if (from_s >= to_s)
				continue;
			struct span *s = append_span(ledger, from_s, to_s, derived->span[k].state);
			if (i > 0)
				inherit_case_id(s, &ledger->span[i - 1]);
			if (i + 1 < n)
				inherit_case_id(s, &ledger->span[i + 1]);
			changed_s = min_i64(changed_s, from_s);
		}
	}
	resolve_overlaps(ledger);
	return changed_s;
}

static void write_backfill(struct backfill *b, const json_t *rows)
{
	struct spans ledger = spans_from_rows(rows), derived = spans_from_results(b, &ledger);
	int64_t changed_s = fill_gaps(&ledger, &derived);

	if (changed_s != INT64_MAX)
		ledger_rewrite(b->wd, ledger.span, ledger.n, changed_s);
	free(ledger.span);
	free(derived.span);
}

/* ---- reading the ledger */

static void read_next_ledger(struct verdicts *v);

static void finish_backfill(struct backfill *b, const json_t *rows)
{
	if (json_array_size(rows) < ROWS_MAX)
		write_backfill(b, rows);
	else
		log_warning(
			"ledger.backfill name=%s detail=\"too many changes of state; buffered results are not entered\"",
			log_quote(shown_monitor(&b->wd->entry->m)->name));
	b->deadline_ms = 0;
	timer_set(&b->timer, watch_heard_all(b->wd->w, clock_now_ms()) ? 0 : MISSING_VOTER_WAIT_MS);
}

static void rows_cb(void *arg, enum store_error error, const json_t *rows)
{
	struct verdicts *v = arg;
	struct backfill *b = v->backfills;

	DL_DELETE(v->backfills, b);
	b->prev = NULL;
	if (!b->wd)
		free(b);
	else if (error != STORE_OK || !rows || b->is_outdated)
		timer_set(&b->timer, MORE_RESULTS_WAIT_MS);
	else
		finish_backfill(b, rows);
	read_next_ledger(v);
}

static void written_cb(void *arg, enum store_error error)
{
	struct verdicts *v = arg;
	const struct backfill *b = v->backfills;

	if (!b->wd || error != STORE_OK) {
		rows_cb(v, error, NULL);
		return;
	}
	struct span_filter filter = {.monitor = b->wd->id,
		.from_wall_s = clock_to_wall_ms(backfill_start_ms(b)) / 1000 - 1,
		.to_wall_s = INT64_MAX,
		.limit = ROWS_MAX};
	store_query_spans(v->c->store, &filter, rows_cb, v);
}

static void read_next_ledger(struct verdicts *v)
{
	if (!v->backfills)
		return;
	v->backfills->is_outdated = false;
	verdicts_flush_ledger(v, written_cb, v);
}

static void on_timer(void *arg)
{
	struct backfill *b = arg;
	struct verdicts *v = b->wd->v;

	if (b->deadline_ms == 0) {
		backfill_leave(b->wd);
	} else if (!b->prev) {
		DL_APPEND(v->backfills, b);
		if (v->backfills == b)
			read_next_ledger(v);
	}
}

/* ---- collecting results */

static void drop_oldest_run(struct backfill *b)
{
	struct seat_run *oldest = b->runs;

	for (size_t i = 1; i < b->n; i++)
		if (b->runs[i].last_ms < oldest->last_ms)
			oldest = &b->runs[i];
	b->complete_from_ms =
		max_i64(b->complete_from_ms, oldest->last_ms + b->wd->w->rule.interval_ms);
	*oldest = b->runs[--b->n];
}

static void add_run(
	struct backfill *b, const struct watch_voter *voter, struct streak checks, bool failed)
{
	if (checks.last_ms == 0 || voter->excluded != EXCLUDED_NOT)
		return;
	b->runs = mem_grow(b->runs, b->n, &b->capacity, 8, sizeof(*b->runs));
	b->n = hindsight_add(&b->wd->w->rule, b->runs, b->n,
		(struct seat_run){checks.first_ms, checks.last_ms, voter->seat, failed});
	if (b->n == RUNS_MAX)
		drop_oldest_run(b);
}

/*
 * Seeds the backfill with each voter's latest series of failures and of successes, which the watch
 * keeps anyway. No results need to be collected while a monitor is healthy.
 */
static struct backfill *backfill_new(struct watched_monitor *wd)
{
	struct backfill *b = mem_alloc(sizeof(*b));

	*b = (struct backfill){.wd = wd, .oldest_ms = INT64_MAX, .complete_from_ms = INT64_MIN};
	timer_init(&b->timer, wd->v->c->loop, on_timer, b);
	for (int i = 0; i < wd->w->n_voters; i++) {
		add_run(b, &wd->w->voter[i], wd->w->voter[i].failing, true);
		add_run(b, &wd->w->voter[i], wd->w->voter[i].working, false);
	}
	return b;
}

void backfill_add_result(
	struct watched_monitor *wd, uint32_t key, const struct vote *vote, bool is_buffered)
{
	if (!is_buffered && !wd->backfill)
		return;
	int64_t now_ms = clock_now_ms(), at_ms = vote->started_at_ms;
	enum verdict verdict = outage_times_verdict(wd->w, vote, now_ms);

	if (!wd->backfill && verdict != VERDICT_NONE &&
		(verdict == VERDICT_DOWN || is_in_outage(wd->w, at_ms)))
		wd->backfill = backfill_new(wd);
	struct backfill *b = wd->backfill;
	if (!b || verdict == VERDICT_NONE)
		return;
	add_run(b, &wd->w->voter[watch_find(wd->w, key)], (struct streak){at_ms, at_ms},
		verdict == VERDICT_DOWN);
	if (!is_buffered)
		return;
	if (at_ms < b->oldest_ms)
		b->is_outdated = true;
	b->oldest_ms = min_i64(b->oldest_ms, at_ms);
	b->arrived_at_ms = now_ms;
	if (b->deadline_ms == 0)
		b->deadline_ms = now_ms + WAIT_MAX_MS;
	if (now_ms < b->deadline_ms)
		timer_set(&b->timer, MORE_RESULTS_WAIT_MS);
}

void backfill_invalidate_read(struct watched_monitor *wd)
{
	if (wd->backfill)
		wd->backfill->is_outdated = true;
}

void backfill_leave(struct watched_monitor *wd)
{
	struct backfill *b = wd->backfill;

	if (!b)
		return;
	timer_clear(&b->timer);
	free(b->runs);
	wd->backfill = NULL;
	b->wd = NULL;
	if (b == wd->v->backfills)
		return;
	if (b->prev)
		DL_DELETE(wd->v->backfills, b);
	free(b);
}

void backfill_stop(struct verdicts *v)
{
	/* All monitors are freed, so only the backfill whose ledger is being read remains. */
	free(v->backfills);
}
