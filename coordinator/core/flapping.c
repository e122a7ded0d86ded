// SPDX-License-Identifier: MIT
/*
 * Counts the changes between up and down, and decides about the flapping alert. FLAPPING in watch.h
 * has the rules.
 */
#include "coordinator/core/watch_internal.h"

/* ---- counting */

int watch_changes(const struct watch *w, int64_t now_ms)
{
	const int64_t *at_ms = w->flaps->changed_at_ms;
	int n = 0;

	while (n < FLAPPING_CHANGES_MAX && at_ms[n] != 0 &&
		now_ms - at_ms[n] < w->rule.flap_window_ms)
		n++;
	return n;
}

/* Inserts AT_MS into a list that has the newest change first. A full list loses its oldest one. */
static void insert_change(int64_t list[FLAPPING_CHANGES_MAX], int64_t at_ms)
{
	for (int i = 0; i < FLAPPING_CHANGES_MAX; i++) {
		int64_t listed_ms = list[i];
		if (at_ms > listed_ms) {
			list[i] = at_ms;
			at_ms = listed_ms;
		}
	}
}

static void count_change(struct watch *w, int64_t at_ms, int64_t now_ms)
{
	insert_change(w->flaps->changed_at_ms, at_ms);
	if (at_ms > w->flap_from_ms)
		w->flap_from_ms = at_ms;
	/*
	 * With flap_changes 0 (never) this is always true, but flapping_end_if_stable() resets it
	 * before it has an effect.
	 */
	if (watch_changes(w, now_ms) >= w->rule.flap_changes)
		w->flapping = true;
}

static bool is_crash_loop(const struct watch *w, int64_t now_ms)
{
	return downtime_recent_ms(&watch_rare_notes(w)->brief.downtime, now_ms) >=
	       DOWNTIME_CRASH_LOOP_MS;
}

/*
 * Counts the brief outages of a crash loop as changes. Their list has a pair of times for each
 * outage: its end, then its start.
 */
static void count_brief_outages(struct watch *w, int64_t now_ms)
{
	int64_t *at_ms = watch_rare_notes(w)->brief.changed_at_ms;

	for (int i = 0; i + 1 < FLAPPING_CHANGES_MAX; i += 2) {
		if (at_ms[i] != 0 && now_ms - at_ms[i] < DOWNTIME_WINDOW_MS) {
			count_change(w, at_ms[i + 1], now_ms);
			count_change(w, at_ms[i], now_ms);
		}
		at_ms[i] = at_ms[i + 1] = 0;
	}
}

static void record_outage_start(struct watch *w, int64_t now_ms)
{
	if (w->rule.after_ms == 0 || w->flapping)
		count_change(w, now_ms, now_ms);
	else
		w->flaps->undecided_at_ms = now_ms;
}

static void record_outage_end(struct watch *w, int64_t now_ms)
{
	struct flapping_notes *f = w->flaps;
	struct brief_outages *brief = &watch_rare_notes(w)->brief;

	if (f->undecided_at_ms == 0) {
		count_change(w, now_ms, now_ms);
		return;
	}
	downtime_add(&brief->downtime, w->down_since_ms, w->up_since_ms);
	insert_change(brief->changed_at_ms, f->undecided_at_ms);
	insert_change(brief->changed_at_ms, now_ms);
	f->undecided_at_ms = 0;
	if (is_crash_loop(w, now_ms))
		count_brief_outages(w, now_ms);
}

void flapping_record_change(struct watch *w, int64_t now_ms)
{
	bool is_edit = w->is_revised && !w->flapping;

	w->is_revised = false;
	if (is_edit)
		w->flaps->undecided_at_ms = 0;
	else if (w->down)
		record_outage_start(w, now_ms);
	else
		record_outage_end(w, now_ms);
}

void flapping_accept_revision(struct watch *w, const struct evaluation *s)
{
	if (s->decision != DECISION_UNDETERMINED && (s->decision == DECISION_DOWN) == w->down)
		w->is_revised = false;
}

/*
 * When the current outage has lasted for alert.after; INT64_MAX: never. This uses the timer of the
 * down alert, which continues after a restart.
 */
static int64_t outage_counts_at(const struct watch *w)
{
	int64_t since_ms = w->slot[ALERT_DOWN].since_ms;

	return w->flaps->undecided_at_ms != 0 && since_ms != 0 ? since_ms + w->rule.after_ms
							       : INT64_MAX;
}

void flapping_count_outage(struct watch *w, int64_t now_ms)
{
	if (now_ms < outage_counts_at(w))
		return;
	count_change(w, w->flaps->undecided_at_ms, now_ms);
	w->flaps->undecided_at_ms = 0;
}

void flapping_restart_hold_down(struct watch *w, int64_t now_ms)
{
	w->flap_from_ms = now_ms;
}

void flapping_forget(struct watch *w)
{
	*w->flaps = (struct flapping_notes){0};
	watch_rare_notes(w)->brief = (struct brief_outages){0};
	if (!w->slot[ALERT_FLAPPING].open)
		w->flapping = false;
}

/* ---- the alert */

int64_t watch_hold_down_ms(const struct watch_rule *rule)
{
	return rule->flap_window_ms / DAMPING_HOLD_DOWN_DIVISOR;
}

struct damping watch_damping(const struct watch_rule *rule)
{
	return damping_of(rule->flap_changes, rule->flap_window_ms, rule->interval_ms);
}

static int64_t flapping_ends_at(const struct watch *w)
{
	return w->flap_from_ms + watch_hold_down_ms(&w->rule);
}

/* Call before the down alert is evaluated, which cannot open while the monitor flaps. */
void flapping_end_if_stable(struct watch *w, const struct evaluation *s)
{
	if (w->rule.flap_changes == 0 || s->now_ms >= flapping_ends_at(w))
		w->flapping = false;
}

void flapping_update_alert(struct watch *w, struct evaluation *s)
{
	/* The alert keeps reporting an outage until the down alert replaces it. */
	struct alert_signal signal = {
		.clear = !w->flapping && (!w->down || w->slot[ALERT_DOWN].open)};

	if (w->flapping && !w->slot[ALERT_DOWN].open)
		signal.severity = SEVERITY_CRITICAL;
	struct watch_action *action = alerting_report(w, s, ALERT_FLAPPING, &signal, 0);
	if (!action || action->type == WATCH_CLOSE)
		return;
	/* The count is 0 if the alert was suppressed for longer than the window. */
	int n = watch_changes(w, s->now_ms);
	action->reason = alerting_reason(w, s, true);
	action->started_at_ms = w->flaps->changed_at_ms[n > 0 ? n - 1 : 0];
}

void flapping_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	next_at(outage_counts_at(w), now_ms, next_ms);
	if (w->flapping)
		next_at(flapping_ends_at(w), now_ms, next_ms);
}
