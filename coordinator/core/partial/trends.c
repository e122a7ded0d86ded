// SPDX-License-Identifier: MIT
/*
 * The `failures` alert, for a target that fails intermittently. It follows either the rates of
 * expect.failures (failures.h), or the default rules (failure_share.h and partial.h).
 */
#include "coordinator/core/watch_internal.h"

/*
 * The alert closes after half a window below the thresholds. A shorter time would let a rate near a
 * threshold open alert after alert.
 */
#define CLEAR_WINDOW_DIVISOR 2

void failures_count_check(struct watch *w, struct watch_voter *v, int64_t now_ms)
{
	int verdict = v->scheduled.verdict;

	if (w->rule.failures.window_ms == 0 || w->down || v->excluded != EXCLUDED_NOT)
		return;
	if (verdict < VERDICT_UP || verdict > VERDICT_DOWN)
		return;
	if (w->failures_from_ms == 0)
		w->failures_from_ms = now_ms;
	failures_add(v->failures, &w->rule.failures, now_ms - w->failures_from_ms,
		verdict == VERDICT_DOWN);
}

void failures_discount_outage(struct watch *w)
{
	failure_share_forget(w, false);
	partial_discount_outage(w);
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].failures)
			failures_undo_last(w->voter[i].failures);
}

void failures_forget(struct watch *w)
{
	failure_share_forget(w, true);
	w->failures_from_ms = 0;
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].failures)
			*w->voter[i].failures = (struct failure_ring){0};
}

struct failure_sum watch_failures(const struct watch *w, int index, int64_t now_ms)
{
	if (w->rule.failures.window_ms == 0)
		return (struct failure_sum){0, 0};
	return failures_in_window(
		w->voter[index].failures, &w->rule.failures, now_ms - w->failures_from_ms);
}

/* Turns each voter's rate of failures into a vote about a threshold, so that the quorum judges it
 * like any other. A voter with too few checks counts as silent. */
static void failures_ballots(struct watch *w, const struct evaluation *s,
	struct ballot ballots[VOTERS_MAX], enum fate fates[VOTERS_MAX])
{
	for (int i = 0; i < w->n_voters; i++) {
		struct failure_sum sum = watch_failures(w, i, s->now_ms);
		enum severity severity = failures_severity(&w->rule.failures, &sum);
		ballots[i] = (struct ballot){
			.seat = w->voter[i].seat,
			.excluded = w->voter[i].excluded,
			.vote = {.present = sum.checks >= FAILURE_SAMPLES_MIN,
				.verdict = VERDICT_UP,
				.ended_at_ms = s->now_ms,
				.revision = w->rule.revision},
		};
		ballots[i].vote.severity[0] = (uint8_t)severity;
		fates[i] = ballots[i].vote.present ? s->fate[i] : FATE_ABSENT;
		if (fate_is_valid_vote(fates[i]))
			w->voter[i].last_failing = severity;
	}
}

static int64_t failures_clear_ms(const struct failure_rule *rule)
{
	return rule->window_ms / CLEAR_WINDOW_DIVISOR;
}

static struct alert_signal rates_signal(struct watch *w, const struct evaluation *s)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];

	if (w->rule.failures.window_ms == 0)
		return (struct alert_signal){.clear = true};
	failures_ballots(w, s, ballots, fates);
	struct alert_signal signal =
		remembered_signal(w, s->now_ms, ALERT_FAILURES, ballots, fates);
	signal.clear_after_ms = failures_clear_ms(&w->rule.failures);
	return signal;
}

/*
 * Applies the phase of a partial outage to SIGNAL: LIKELY is a warning, and OUTAGE is critical. If
 * another alert is already paging for a confirmed outage, that stays the carrier until the
 * recovery.
 */
static void apply_partial_phase(const struct watch *w, struct alert_signal *signal)
{
	bool is_outage = partial_of(w)->phase == PARTIAL_OUTAGE;
	bool has_carrier = w->down && watch_timing(w)->clock.was_full;
	bool has_just_failed =
		partial_of(w)->successes == 0 && partial_of(w)->failed_at_ms > w->decided_at_ms;

	if (partial_has_critical_alert(w))
		*signal = (struct alert_signal){
			.clear = partial_of(w)->phase < PARTIAL_LIKELY, .superseded = w->down};
	else if (partial_of(w)->phase < PARTIAL_LIKELY || !partial_has_measured_share(w))
		return;
	else if (is_outage && has_just_failed && !has_carrier && !watch_is_blocked(w))
		*signal = (struct alert_signal){.severity = SEVERITY_CRITICAL};
	else
		*signal = (struct alert_signal){
			.severity = SEVERITY_WARNING, .held = w->down || !has_just_failed};
}

/*
 * Discards the failures and changes of a partial outage whose alert closes. Recipients are notified
 * that it is over, so these must not open or prolong another alert.
 */
static void end_partial_outage(struct watch *w, struct watch_action *closing)
{
	failure_share_forget(w, true);
	if (w->down)
		return;
	closing->ended_at_ms = partial_of(w)->failed_at_ms;
	flapping_forget(w);
	w->flapping = false;
}

void failures_update_alert(struct watch *w, struct evaluation *s)
{
	const struct alert_slot *slot = &w->slot[ALERT_FAILURES];
	struct failure_share *share = &watch_notes(w)->share;
	bool by_share = failure_share_applies(w), was_outage = partial_has_critical_alert(w);
	struct alert_signal signal = by_share ? failure_share_signal(w, s) : rates_signal(w, s);

	if (w->down || s->decision == DECISION_DOWN)
		signal.held = true;
	apply_partial_phase(w, &signal);
	/*
	 * An edit that switches between expect.failures and the default rules closes the alert,
	 * because they page differently.
	 */
	if (slot->open && share->has_alert != by_share)
		signal = (struct alert_signal){.clear = true};
	/* The severity of an open alert never falls, because a rate close to a threshold crosses it
	 * again and again. */
	if (signal.severity != SEVERITY_NONE && slot->open && slot->severity > signal.severity)
		signal.severity = slot->severity;
	struct watch_action *action = alerting_report(w, s, ALERT_FAILURES, &signal, 0);
	if (action && action->type == WATCH_CLOSE && was_outage)
		end_partial_outage(w, action);
	if (!action || action->type == WATCH_CLOSE)
		return;
	share->has_alert = by_share;
	action->reason = by_share ? share->reason : alerting_reason(w, s, true);
	action->started_at_ms = by_share ? outage_times_clamp_start(w, share->first_ms) : s->now_ms;
	if (!partial_has_measured_share(w))
		return;
	action->is_relapse = true;
	action->reason = partial_of(w)->reason;
	action->started_at_ms = outage_times_clamp_start(w, partial_of(w)->since_ms);
}

/* ---- the time of the next evaluation */

static bool any_failed(const struct watch *w, int64_t now_ms)
{
	for (int i = 0; i < w->n_voters; i++)
		if (watch_failures(w, i, now_ms).failed > 0)
			return true;
	return false;
}

void trends_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms)
{
	if (failure_share_applies(w)) {
		failure_share_next_at(w, s->now_ms, next_ms);
		return;
	}
	next_at(alert_next_at(&w->slot[ALERT_FAILURES], 0, failures_clear_ms(&w->rule.failures)),
		s->now_ms, next_ms);
	if (any_failed(w, s->now_ms))
		next_at(w->failures_from_ms + failures_next_ms(&w->rule.failures,
						      s->now_ms - w->failures_from_ms),
			s->now_ms, next_ms);
}
