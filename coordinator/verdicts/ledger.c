// SPDX-License-Identifier: MIT
/*
 * Writes the ledger: a row for each state of a monitor, which lasts until the next one. Rows wait here for a second at most, and
 * are then one transaction with a beat, which says that the ledger is complete until now. A beat is written at least every
 * BEAT_MS. What lasts when the coordinator is killed ends at the last beat.
 *
 * The ledger begins anew when the time of the wall clock between two sessions is too long or negative: this machine was stopped,
 * or its clock was changed. A time that nobody has watched is a gap. backfill.c enters the outages within it.
 */
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/seals.h"
#include "coordinator/store/ledger.h"
#include "coordinator/verdicts/backfill.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "quorate/duration.h"

#define BEAT_MS    10000
#define GAP_S      30
#define NOTES_MAX  500
#define RECENTLY_S 10

static int64_t wall_s(void)
{
	return clock_wall_ms() / 1000;
}

/* Also a refusal is an answer: alerts go on without the disk. */
static void store_answered(void *arg, enum store_error error UNUSED)
{
	struct verdicts *v = arg;

	v->worked_at_ms = clock_now_ms();
}

static void submit(struct verdicts *v, enum store_mode mode)
{
	if (v->notes)
		store_submit(v->c->store, v->notes, mode, store_answered, v);
	v->notes = NULL;
	v->n_notes = 0;
}

struct store_batch *ledger_batch(struct verdicts *v)
{
	if (v->n_notes >= NOTES_MAX)
		submit(v, STORE_EVENTUALLY);
	if (!v->notes)
		v->notes = store_batch_new(v->c->store);
	v->n_notes++;
	return v->notes;
}

static void note(struct verdicts *v, const struct id *monitor, enum ledger_state state,
	int64_t from_s, const char *alert_case)
{
	struct store_span span = {*monitor, from_s, (int)state, alert_case};

	store_begin_span(ledger_batch(v), &span);
	if (v->follow)
		v->follow(v->follow_arg, monitor, from_s, state);
}

void verdicts_follow_ledger(struct verdicts *v, ledger_fn fn, void *arg)
{
	v->follow = fn;
	v->follow_arg = arg;
}

void verdicts_write_ledger(struct verdicts *v, store_done_fn done, void *arg)
{
	store_beat(ledger_batch(v), v->ledger_wall_s);
	store_submit(v->c->store, v->notes, STORE_EVENTUALLY, done, arg);
	v->notes = NULL;
	v->n_notes = 0;
}

/* ---- states */

static enum ledger_state state_of(const struct watched_monitor *wd)
{
	static const enum ledger_state states[] = {
		[STATE_PENDING] = LEDGER_NOT_WATCHED,
		[STATE_UP] = LEDGER_UP,
		[STATE_DEGRADED] = LEDGER_DEGRADED,
		[STATE_DOWN] = LEDGER_DOWN,
		[STATE_UNDETERMINED] = LEDGER_UNDETERMINED,
	};
	enum ledger_state state = states[shown_state(wd)];

	if (maintenance_now_excuses(wd))
		return LEDGER_MAINTENANCE;
	if ((state == LEDGER_NOT_WATCHED || state == LEDGER_UNDETERMINED) &&
		outage_of(wd->w, wd->v->started_at_ms, clock_now_ms()).phase >= OUTAGE_DOWN)
		return LEDGER_DOWN_UNSEEN;
	return state;
}

static bool is_down(enum ledger_state state)
{
	return state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;
}

int64_t ledger_open_past_s(struct verdicts *v, int64_t at_ms)
{
	int64_t now_s = wall_s(), at_s = clock_to_wall_ms(at_ms) / 1000;

	if (now_s - at_s < HOUR_MS / 1000) /* a month cannot be sealed sooner */
		return at_s < now_s ? at_s : now_s;
	OBJECTS_FOREACH (v->c->registry, &seal_type, const struct sealed_month, seal)
		if (seal->to_wall_ms / 1000 > at_s)
			at_s = seal->to_wall_ms / 1000;
	return at_s;
}

/* When STATE began. CHANGED: `down` has just changed, which the checks date earlier. */
static int64_t began_s(const struct watched_monitor *wd, enum ledger_state state, bool changed)
{
	int64_t now_s = wall_s(), from_s = now_s;
	const struct maintenance *mt = NULL;
	/* A maintenance follows an outage only from the recovery on. */
	bool window_begins = state == LEDGER_MAINTENANCE && !is_down(wd->written);

	if (window_begins)
		mt = registry_maintenance_of(wd->v->c->registry, &wd->entry->m);
	if (mt && now_s - mt->window.from_wall_ms / 1000 < RECENTLY_S)
		from_s = mt->window.from_wall_ms / 1000;
	else if (!window_begins && changed)
		from_s = ledger_open_past_s(
			wd->v, wd->w->down ? wd->w->down_since_ms : wd->w->up_since_ms);
	if (from_s < wd->written_from_s)
		from_s = wd->written_from_s;
	return from_s < now_s ? from_s : now_s;
}

static const char *case_of(const struct watched_monitor *wd)
{
	return alerts_case(wd->v->c->alerts, ALERT_DOWN, &wd->id);
}

void ledger_rewrite(struct watched_monitor *wd, const struct span *spans, size_t n, int64_t from_s)
{
	for (const struct span *s = spans; s < spans + n; s++) {
		if (s->to_s <= from_s)
			continue;
		/* The store would not begin a span with the state of the lasting one. */
		note(wd->v, &wd->id, LEDGER_NOT_WATCHED, from_s, NULL);
		note(wd->v, &wd->id, s->state, from_s, s->alert_case[0] ? s->alert_case : NULL);
		from_s = s->to_s;
	}
}

void ledger_follow(struct watched_monitor *wd, int64_t now_ms)
{
	enum ledger_state state = state_of(wd);
	const char *alert_case = is_down(state) ? case_of(wd) : NULL;
	bool changed = wd->w->decided_at_ms == now_ms;

	if (state != wd->written || (alert_case && !wd->written_case))
		backfill_outdate(wd);
	if (state == wd->written) {
		if (alert_case && !wd->written_case)
			store_name_span(ledger_batch(wd->v), &wd->id, alert_case);
		wd->written_case |= alert_case != NULL;
		return;
	}
	/* An outage that is confirmed within the window but began before it covers its start. */
	if (wd->written == LEDGER_MAINTENANCE && !wd->maintained)
		wd->written_from_s = wall_s();
	note(wd->v, &wd->id, state, began_s(wd, state, changed), alert_case);
	/* After a crash, the ledger must have the start and the end of each alert's outage, or the next outage would continue the
	 * last one. In a mass outage, the rows wait for each other. */
	if ((alert_case || wd->written_case) && changed && !wd->v->ready) {
		store_beat(ledger_batch(wd->v), wd->v->ledger_wall_s);
		submit(wd->v, STORE_EVENTUALLY);
	}
	wd->written = state;
	wd->written_case = alert_case != NULL;
}

void ledger_pause(struct verdicts *v, const struct id *monitor)
{
	note(v, monitor, LEDGER_PAUSED, wall_s(), NULL);
}

void ledger_leave(struct verdicts *v, const struct id *monitor)
{
	note(v, monitor, LEDGER_NOT_WATCHED, wall_s(), NULL);
}

/* ---- the whole ledger */

static void note_paused(struct verdicts *v)
{
	const struct registered *entry = NULL;

	while ((entry = registry_follow_monitor(v->c->registry, entry)))
		if (!registry_is_checked(entry))
			ledger_pause(v, &entry->m.id);
}

static void begin(struct verdicts *v)
{
	store_end_spans(ledger_batch(v));
	submit(v, STORE_EVENTUALLY);
	if (v->follow)
		v->follow(v->follow_arg, NULL, v->ledger_wall_s, LEDGER_NOT_WATCHED);
	v->ledger_wall_s = wall_s();
	v->worked_at_ms = clock_now_ms();
	note_paused(v);
}

void ledger_start(struct verdicts *v)
{
	begin(v);
}

static void begin_one(struct watched_monitor *wd)
{
	wd->written = LEDGER_NOT_WATCHED;
	wd->written_from_s = wd->v->ledger_wall_s;
	backfill_outdate(wd);
	verdicts_evaluate(wd);
}

void ledger_session(struct verdicts *v, int64_t now_ms)
{
	int64_t now_s = wall_s(), passed_s = now_s - v->ledger_wall_s;

	if (passed_s < -1 || passed_s > GAP_S) {
		log_warning(
			"ledger.gap passed_s=%lld detail=\"the clock was changed, or this machine was stopped; this time counts as not monitored\"",
			(long long)passed_s);
		store_beat(ledger_batch(v), v->ledger_wall_s);
		begin(v);
		walk_start(v, WALK_LEDGER, begin_one, NULL);
	}
	v->ledger_wall_s = now_s;
	if (!v->notes && now_ms - v->beat_at_ms < BEAT_MS)
		return;
	/* A beat alone may be lost: the next one says the same. */
	enum store_mode mode = v->notes ? STORE_EVENTUALLY : STORE_OR_FAIL;
	store_beat(ledger_batch(v), now_s);
	submit(v, mode);
	v->beat_at_ms = now_ms;
}

void ledger_stop(struct verdicts *v)
{
	if (!v->started && !v->notes)
		return;
	store_beat(ledger_batch(v), wall_s());
	submit(v, STORE_EVENTUALLY);
}

int64_t verdicts_worked_at_ms(const struct verdicts *v)
{
	return v->worked_at_ms;
}
