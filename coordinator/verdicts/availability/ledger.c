// SPDX-License-Identifier: MIT
/*
 * Writes the ledger: one row for each state of a monitor, which lasts until the next row. Rows are
 * batched for at most a second, and committed with a *beat*, a timestamp up to which the ledger is
 * complete. If the coordinator is killed, the open rows end at the last beat.
 *
 * ledger_tick() runs once a second. If the wall clock has jumped between two calls, the machine
 * was suspended or its clock was changed. All rows then end and begin again, leaving a gap that
 * counts as not monitored. backfill.c adds the outages within such gaps.
 */
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/store/ledger.h"
#include "coordinator/verdicts/availability/backfill.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

/*
 * The longest time between beats. A shorter one means more writes while idle; a longer one leaves
 * more time unrecorded after a crash.
 */
#define BEAT_MS 10000
/*
 * If the wall clock advances by more than this between two calls of ledger_tick(), that time
 * counts as not monitored. A smaller value would do the same to brief stalls.
 */
#define GAP_S 30
/* Writes per batch. The limit keeps each transaction short. */
#define BATCH_WRITES_MAX 500
/*
 * Maintenance that is noticed within this time is dated from the start of its window. This allows
 * for the delay until the monitor is evaluated.
 */
#define WINDOW_BACKDATE_S 10

static int64_t wall_s(void)
{
	return clock_wall_ms() / 1000;
}

/*
 * Records progress for the dead man's switch and the API. A failed write counts too: it shows that
 * the store does not hang, and alerting continues from memory.
 */
static void batch_done_cb(void *arg, enum store_error error UNUSED)
{
	struct verdicts *v = arg;

	v->worked_at_ms = clock_now_ms();
}

static void submit_ledger_batch(struct verdicts *v, enum store_mode mode)
{
	if (v->notes)
		store_submit(v->c->store, v->notes, mode, batch_done_cb, v);
	v->notes = NULL;
	v->n_notes = 0;
}

struct store_batch *ledger_batch(struct verdicts *v)
{
	if (v->n_notes >= BATCH_WRITES_MAX)
		submit_ledger_batch(v, STORE_EVENTUALLY);
	if (!v->notes)
		v->notes = store_batch_new(v->c->store);
	v->n_notes++;
	return v->notes;
}

static void write_span(struct verdicts *v, const struct id *monitor, enum ledger_state state,
	int64_t from_s, const char *alert_case)
{
	struct store_span span = {*monitor, from_s, (int)state, alert_case};

	store_begin_span(ledger_batch(v), &span);
	if (v->follow)
		v->follow(v->follow_arg, monitor, from_s, state);
}

void verdicts_set_ledger_listener(struct verdicts *v, ledger_fn fn, void *arg)
{
	v->follow = fn;
	v->follow_arg = arg;
}

void verdicts_flush_ledger(struct verdicts *v, store_done_fn done, void *arg)
{
	store_beat(ledger_batch(v), v->ledger_wall_s);
	store_submit(v->c->store, v->notes, STORE_EVENTUALLY, done, arg);
	v->notes = NULL;
	v->n_notes = 0;
}

/* ---- states */

static enum ledger_state current_ledger_state(const struct watched_monitor *wd)
{
	static const enum ledger_state states[] = {
		[STATE_PENDING] = LEDGER_NOT_WATCHED,
		[STATE_UP] = LEDGER_UP,
		[STATE_DEGRADED] = LEDGER_DEGRADED,
		[STATE_DOWN] = LEDGER_DOWN,
		[STATE_UNDETERMINED] = LEDGER_UNDETERMINED,
	};
	enum ledger_state state = states[shown_state(wd)];

	if (maintenance_now_excuses_failures(wd))
		return LEDGER_MAINTENANCE;
	if (wd->is_excused) /* nobody knows whether the job works */
		return LEDGER_UNDETERMINED;
	if ((state == LEDGER_NOT_WATCHED || state == LEDGER_UNDETERMINED) &&
		outage_of(wd->w, wd->v->started_at_ms, clock_now_ms()).phase >= OUTAGE_DOWN)
		return LEDGER_DOWN_UNSEEN;
	return state;
}

static bool is_down(enum ledger_state state)
{
	return state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;
}

int64_t ledger_clamp_to_unsealed_s(struct verdicts *v, int64_t at_ms)
{
	int64_t now_s = wall_s(), at_s = clock_to_wall_ms(at_ms) / 1000;

	if (now_s - at_s < HOUR_MS / 1000) /* no sealed month is that recent */
		return min_i64(at_s, now_s);
	OBJECTS_FOREACH (v->c->registry, &seal_type, const struct sealed_month, seal)
		if (seal->to_wall_ms / 1000 > at_s)
			at_s = seal->to_wall_ms / 1000;
	return at_s;
}

/*
 * When STATE began. CHANGED means that an outage or a recovery was just confirmed, which is dated
 * back to the checks that first showed it.
 */
static int64_t span_start_s(const struct watched_monitor *wd, enum ledger_state state, bool changed)
{
	int64_t now_s = wall_s(), from_s = now_s;
	const struct maintenance *mt = NULL;
	/* After an outage, maintenance is recorded only from the recovery on. */
	bool window_begins = state == LEDGER_MAINTENANCE && !is_down(wd->written);

	if (window_begins)
		mt = registry_maintenance_of(wd->v->c->registry, &wd->entry->m);
	if (mt && now_s - mt->window.from_wall_ms / 1000 < WINDOW_BACKDATE_S)
		from_s = mt->window.from_wall_ms / 1000;
	else if (!window_begins && changed)
		from_s = ledger_clamp_to_unsealed_s(
			wd->v, wd->w->down ? wd->w->down_since_ms : wd->w->up_since_ms);
	if (from_s < wd->written_from_s)
		from_s = wd->written_from_s;
	return min_i64(from_s, now_s);
}

static const char *down_alert_case(const struct watched_monitor *wd)
{
	return alerts_case(wd->v->c->alerts, ALERT_DOWN, &wd->id);
}

void ledger_rewrite(struct watched_monitor *wd, const struct span *spans, size_t n, int64_t from_s)
{
	for (const struct span *s = spans; s < spans + n; s++) {
		if (s->to_s <= from_s)
			continue;
		/* End the open span first: the store ignores a new span with the same state. */
		write_span(wd->v, &wd->id, LEDGER_NOT_WATCHED, from_s, NULL);
		write_span(
			wd->v, &wd->id, s->state, from_s, s->alert_case[0] ? s->alert_case : NULL);
		from_s = s->to_s;
	}
}

void ledger_record_state(struct watched_monitor *wd, int64_t now_ms)
{
	enum ledger_state state = current_ledger_state(wd);
	const char *alert_case = is_down(state) ? down_alert_case(wd) : NULL;
	bool changed = wd->w->decided_at_ms == now_ms;

	if (state != wd->written || (alert_case && !wd->written_case))
		backfill_invalidate_read(wd);
	if (state == wd->written) {
		if (alert_case && !wd->written_case)
			store_name_span(ledger_batch(wd->v), &wd->id, alert_case);
		if (alert_case)
			wd->written_case = true;
		return;
	}
	/*
	 * When a maintenance window or the excuse of a job ends, forbid later states to be
	 * backdated into it. Until then, an outage that began before the window may still overwrite
	 * the maintenance row.
	 */
	if ((wd->written == LEDGER_MAINTENANCE && !wd->maintained) ||
		(wd->written == LEDGER_UNDETERMINED && wd->w->rule.witnessed))
		wd->written_from_s = wall_s();
	write_span(wd->v, &wd->id, state, span_start_s(wd, state, changed), alert_case);
	/*
	 * Commit the start and end of an alert's outage at once. If a crash lost them, the next
	 * outage would continue this one. While more evaluations are queued, as in a mass outage,
	 * the rows stay batched.
	 */
	if ((alert_case || wd->written_case) && changed && !wd->v->ready) {
		store_beat(ledger_batch(wd->v), wd->v->ledger_wall_s);
		submit_ledger_batch(wd->v, STORE_EVENTUALLY);
	}
	wd->written = state;
	wd->written_case = alert_case != NULL;
}

void ledger_record_paused(struct verdicts *v, const struct id *monitor)
{
	write_span(v, monitor, LEDGER_PAUSED, wall_s(), NULL);
}

void ledger_record_unwatched(struct verdicts *v, const struct id *monitor)
{
	write_span(v, monitor, LEDGER_NOT_WATCHED, wall_s(), NULL);
}

/* ---- startup, beats, clock jumps and shutdown */

static void write_paused_monitors(struct verdicts *v)
{
	const struct registered *entry = NULL;

	while ((entry = registry_follow_monitor(v->c->registry, entry)))
		if (!registry_is_checked(entry))
			ledger_record_paused(v, &entry->m.id);
}

static void restart_ledger(struct verdicts *v)
{
	store_end_spans(ledger_batch(v));
	submit_ledger_batch(v, STORE_EVENTUALLY);
	if (v->follow)
		v->follow(v->follow_arg, NULL, v->ledger_wall_s, LEDGER_NOT_WATCHED);
	v->ledger_wall_s = wall_s();
	v->worked_at_ms = clock_now_ms();
	write_paused_monitors(v);
}

void ledger_start(struct verdicts *v)
{
	restart_ledger(v);
}

static void restart_monitor_ledger(struct watched_monitor *wd)
{
	wd->written = LEDGER_NOT_WATCHED;
	wd->written_from_s = wd->v->ledger_wall_s;
	backfill_invalidate_read(wd);
	verdicts_evaluate(wd);
}

void ledger_tick(struct verdicts *v, int64_t now_ms)
{
	int64_t now_s = wall_s(), passed_s = now_s - v->ledger_wall_s;

	if (passed_s < -1 || passed_s > GAP_S) {
		log_warning(
			"ledger.gap passed_s=%lld detail=\"the clock was changed, or this machine was stopped; this time counts as not monitored\"",
			(long long)passed_s);
		store_beat(ledger_batch(v), v->ledger_wall_s);
		restart_ledger(v);
		walk_start(v, WALK_LEDGER, restart_monitor_ledger, NULL);
	}
	v->ledger_wall_s = now_s;
	if (!v->notes && now_ms - v->beat_at_ms < BEAT_MS)
		return;
	/* A batch with only a beat need not be retried, because the next beat replaces it. */
	enum store_mode mode = v->notes ? STORE_EVENTUALLY : STORE_OR_FAIL;
	store_beat(ledger_batch(v), now_s);
	submit_ledger_batch(v, mode);
	v->beat_at_ms = now_ms;
}

void ledger_stop(struct verdicts *v)
{
	if (!v->started && !v->notes)
		return;
	store_beat(ledger_batch(v), wall_s());
	submit_ledger_batch(v, STORE_EVENTUALLY);
}

int64_t verdicts_last_progress_at_ms(const struct verdicts *v)
{
	return v->worked_at_ms;
}
