// SPDX-License-Identifier: MIT
/*
 * Runs the watches on real time. Votes, timers and changes of the registry go into core/watch.c,
 * and carry_out.c carries out the actions that it returns. Nothing is decided here.
 *
 * Evaluations are queued and made in slices. Otherwise ten thousand monitors that open an alert at
 * once would stop the loop, and delay the bursts and reports that the verdicts need.
 *
 * After a start, and after the loop was delayed by more than 2 s, every watch is held until all
 * probes have had the time to report: for as long as a vote is fresh, 30 s at most. After a start the
 * probes repeat their newest results, and the hold ends as soon as all voters were heard.
 */
#include "coordinator/core/outage/outage_times.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/thresholds/certificates.h"
#include "coordinator/verdicts/outage/hosts.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"
#include "coordinator/verdicts/partial/samples.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "coordinator/verdicts/outage/timing_store.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/tick.h"

#include <utlist.h>

#define HOLD_MAX_MS 30000
#define LAG_MAX_US  2000000
/* Evaluations in one turn of the loop, and the time for them: one that opens or closes an alert can take a millisecond. */
#define SLICE    100
#define SLICE_US 20000
/* Between slices while the store is behind. Evaluation slows down but never stops, so a store that hangs hides no outage. */
#define BACKLOG_PAUSE_MS 50

struct watched_monitor *verdicts_find(const struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd;

	HASH_FIND(hh, v->watched, monitor, sizeof(*monitor), wd);
	return wd;
}

/* ---- evaluating, and when */

void verdicts_hold(struct watched_monitor *wd)
{
	int64_t fresh_ms = watch_fresh_ms(&wd->w->rule);

	wd->held_from_ms = wd->v->hold_from_ms;
	wd->hold_until_ms = wd->held_from_ms + (fresh_ms < HOLD_MAX_MS ? fresh_ms : HOLD_MAX_MS);
	wd->w->held = true;
	counts_update(wd);
}

/* What a walk will tell each watch sooner or later is told before it decides anything. */
static void overtake_walks(struct watched_monitor *wd)
{
	if (wd->held_from_ms != wd->v->hold_from_ms)
		verdicts_hold(wd);
	if (wd->v->walk[WALK_MARKS].walks)
		probe_health_update_watch(wd);
}

/* After a start there are no votes from before. So when all voters have one, there is nobody left to wait for. */
static bool has_heard_all(const struct watched_monitor *wd, int64_t now_ms)
{
	return wd->held_from_ms == wd->v->started_at_ms && watch_heard_all(wd->w, now_ms);
}

static void withdraw_revised(
	struct watched_monitor *wd, const struct watch_actions *actions, int64_t now_ms)
{
	for (int i = 0; i < actions->n; i++) {
		const struct watch_action *action = &actions->item[i];

		if (action->type != WATCH_CLOSE)
			continue;
		if (action->promoted)
			wd->open_when_revised[action->kind] = false;
		revised_withdraw_if_edited(wd, action->kind, now_ms);
	}
}

/* An alert that was closed by hand returns when it gets worse. Like any opening, that waits for parents and maintenance. */
static void freeze_dismissed(struct watched_monitor *wd)
{
	bool is_blocked = watch_is_blocked(wd->w);

	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		struct alert_slot *slot = &wd->w->slot[kind];
		if (slot->open)
			slot->frozen = is_blocked && !alerts_case(wd->v->c->alerts, kind, &wd->id);
	}
}

static void attend_clock(struct watched_monitor *wd, int64_t now_ms)
{
	const struct coordinator *c = wd->v->c;
	bool runs = !outage_clock_is_empty(wd->w, now_ms);

	outage_clock_set_paging_state(wd->w,
		runs && registry_is_fully_muted(c->registry, &wd->entry->m, clock_wall_ms()),
		runs && alerts_has_pending_page(c->alerts, outage_carrier(wd->w), &wd->id));
}

static void evaluate(struct watched_monitor *wd)
{
	struct watch_actions actions = {0};
	int64_t now_ms = clock_now_ms(), next_ms;
	bool was_turning = wd->w->turning;
	bool was_down = wd->w->down, was_looking = watch_is_looking(wd->w);
	bool held_children = watch_holds_children(wd->w);
	bool was_partial = shown_state_is_partial(wd);

	wd->w->wake_after_ms = alerts_wake_after_ms(wd->v->c->alerts, &wd->entry->m);
	seating_acquire_notes(wd);
	overtake_walks(wd);
	maintenance_now_set_block(wd, now_ms);
	freeze_dismissed(wd);
	attend_clock(wd, now_ms);
	wd->w->held = now_ms < wd->hold_until_ms && !has_heard_all(wd, now_ms);
	next_ms = watch_tick(wd->w, now_ms, &actions);
	if (was_partial || shown_state_is_partial(wd))
		wd->partial_until_wall_ms = clock_wall_ms();
	counts_update(wd);
	if (wd->w->held)
		next_ms = wd->hold_until_ms;
	if (outage_times_resume_delay(wd->w, wd->v->started_at_ms, now_ms))
		verdicts_evaluate(wd);
	if (wd->w->down != was_down || (wd->w->down && wd->w->block == BLOCK_PARENT))
		alerts_record_outage(wd->v->c->alerts, &wd->id, wd->w->down);
	withdraw_revised(wd, &actions, now_ms);
	carry_out_actions(wd, &actions);
	hosts_update(wd);
	samples_sync_pause(wd);
	certificates_update(wd);
	proofs_update(wd);
	second_opinions_free_if_obsolete(wd);
	next_ms = agreements_evaluate(wd, now_ms, next_ms);
	maintenance_now_find_older_outage(wd);
	timing_store_update(wd, now_ms);
	ledger_record_state(wd, now_ms);
	mass_flips_update(wd, was_turning, now_ms);
	parents_propagate(wd, held_children, was_looking);
	seating_release_notes(wd, now_ms);
	if (next_ms == INT64_MAX)
		timer_stop(&wd->timer);
	else
		timer_set(&wd->timer, next_ms - now_ms);
}

void verdicts_unready(struct watched_monitor *wd)
{
	if (wd->ready)
		DL_DELETE(wd->v->ready, wd);
	wd->ready = false;
}

static void schedule_slice(struct verdicts *v)
{
	timer_set(&v->evaluate, alerts_has_backlog(v->c->alerts) ? BACKLOG_PAUSE_MS : 0);
}

void verdicts_evaluate_slice(void *arg)
{
	struct verdicts *v = arg;
	int64_t until_us = clock_now_us() + SLICE_US;

	for (int i = 0; i < SLICE && v->ready && clock_now_us() < until_us; i++) {
		struct watched_monitor *wd = v->ready;
		verdicts_unready(wd);
		evaluate(wd);
	}
	if (v->ready)
		schedule_slice(v);
}

void verdicts_evaluate(struct watched_monitor *wd)
{
	if (wd->ready)
		return;
	wd->ready = true;
	DL_APPEND(wd->v->ready, wd);
	if (!timer_is_set(&wd->v->evaluate))
		schedule_slice(wd->v);
}

void verdicts_evaluate_now(struct watched_monitor *wd)
{
	evaluate(wd);
}

void verdicts_evaluate_due(void *arg)
{
	verdicts_evaluate(arg);
}

/* ---- once a second */

void verdicts_session(void *arg)
{
	struct verdicts *v = arg;
	int64_t now_ms = clock_now_ms(), lag_us = loop_lag_us(v->c->loop);

	v->counts.lag_us = lag_us;
	if (lag_us > LAG_MAX_US) {
		log_warning("coordinator.lagged lag_ms=%lld detail=\"holding every decision until "
			    "votes are fresh again\"",
			(long long)lag_us / 1000);
		v->hold_from_ms = now_ms;
		walk_start(v, WALK_HOLD, verdicts_evaluate, NULL);
	}
	probe_health_evaluate_all(v, now_ms);
}

void verdicts_session_rest(void *arg)
{
	struct verdicts *v = arg;
	int64_t now_ms = clock_now_ms();

	bursts_sweep(v, now_ms);
	mass_flips_tick(v, now_ms);
	ledger_tick(v, now_ms);
	proofs_submit(v);
	registry_end_pauses(v->c->registry, clock_wall_ms());
	registry_step_maintenances(v->c->registry, clock_wall_ms());
	registry_expire_mutes(v->c->registry);
	registry_expire_shared_graphs(v->c->registry);
	carry_out_start_alert_review(v);
	tick_set(&v->session, SESSION_MS);
}

/* ---- for people */

bool verdicts_is_blind(const struct verdicts *v)
{
	return v->silence.lost;
}
