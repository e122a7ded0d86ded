// SPDX-License-Identifier: MIT
/*
 * States and alerts. The confirmed state (w->down) and the scheduled votes become signals, and
 * alert_step() turns signals into actions. An evaluation works in this order: state, down
 * (promoting the regional alert), regional, undetermined, thresholds, failures, flapping.
 */
#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/outage/unjudged.h"
#include "coordinator/core/watch_internal.h"

/* ---- state */

/* A monitor that is new, or whose burst is under way, keeps its state, because its decision will
 * soon be known. That ends when an alert would report it as undetermined. */
static enum monitor_state undecided_state(const struct watch *w, int64_t now_ms)
{
	bool about_to_be_known = w->state == STATE_PENDING || w->burst.goal != BURST_NONE;

	if (about_to_be_known &&
		!lasted(w->undetermined_since_ms, w->rule.undetermined_after_ms, now_ms))
		return w->state;
	return STATE_UNDETERMINED;
}

static enum monitor_state next_state(const struct watch *w, const struct evaluation *s)
{
	enum decision decision = s->decision;

	if (decision == DECISION_UNDETERMINED)
		return undecided_state(w, s->now_ms);
	if (w->down)
		return STATE_DOWN;     /* the recovery is not confirmed yet */
	if (decision == DECISION_DOWN) /* the outage is not confirmed yet */
		return w->state == STATE_DOWN ? STATE_UP : w->state;
	return decision == DECISION_UP ? STATE_UP : STATE_DEGRADED;
}

/* The most frequent reason among the votes that say down (DOWN) or work. On a tie it is the first
 * in the table of reasons. */
int alerting_reason(const struct watch *w, const struct evaluation *s, bool down)
{
	int count[REASON_COUNT] = {0}, best = REASON_OK;

	for (int i = 0; i < w->n_voters; i++) {
		int reason = s->ballot[i].vote.reason;
		if (evaluation_has_vote(s, i, down) && reason > REASON_OK && reason < REASON_COUNT)
			count[reason]++;
	}
	for (int r = 0; r < REASON_COUNT; r++)
		if (count[r] > count[best])
			best = r;
	return best;
}

static void apply_state(struct watch *w, struct evaluation *s)
{
	enum monitor_state to = next_state(w, s);

	if (to == w->state)
		return;
	struct watch_action *action = evaluation_act(s, WATCH_STATE);
	action->from = w->state;
	action->to = to;
	if (to == STATE_DOWN || to == STATE_DEGRADED)
		action->reason = alerting_reason(w, s, to == STATE_DOWN);
	w->state = to;
}

void alerting_learn(struct watch *w, struct evaluation *s)
{
	if (w->state == STATE_PENDING)
		apply_state(w, s);
}

/* ---- timers: start of a condition; 0: it does not hold */

static int64_t split_after_ms(const struct watch *w)
{
	return 2 * w->rule.interval_ms + w->rule.timeout_ms;
}

static void run_timer(int64_t *since_ms, bool on, int64_t now_ms)
{
	if (!on)
		*since_ms = 0;
	else if (*since_ms == 0)
		*since_ms = now_ms;
}

static int64_t first_start(const struct watch *w, const struct evaluation *s)
{
	int64_t first_ms = s->now_ms;

	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, true) && s->ballot[i].vote.started_at_ms < first_ms)
			first_ms = s->ballot[i].vote.started_at_ms;
	return first_ms;
}

static void run_timers(struct watch *w, const struct evaluation *s)
{
	bool split = !w->down && s->tally.down > 0;

	if (split && w->split_since_ms == 0)
		w->split_started_ms = first_start(w, s);
	run_timer(&w->split_since_ms, split, s->now_ms);
	run_timer(
		&w->undetermined_since_ms, unjudged_applies(w, s->decision, &s->tally), s->now_ms);
}

/* ---- alerts */

static int64_t all_new_at(const struct watch *w)
{
	return w->released_at_ms + watch_fresh_ms(&w->rule);
}

/* Whether all votes are newer than the release. After their usual time, missing votes are not
 * waited for. */
static bool all_new(const struct watch *w, const struct evaluation *s)
{
	if (s->now_ms >= all_new_at(w))
		return true;
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].scheduled;
		if (w->voter[i].excluded == EXCLUDED_NOT &&
			(vote->revision != w->rule.revision ||
				vote->started_at_ms <= w->released_at_ms))
			return false;
	}
	return w->n_voters > 0;
}

/* Ends the release when alerts may open again that a parent's outage or a maintenance held back. */
static void end_release(struct watch *w, const struct evaluation *s)
{
	if (w->released_at_ms == 0 || w->block >= BLOCK_PARENT)
		return;
	if (w->down && s->decision != DECISION_UNDETERMINED
			? evaluation_decision_since(w, s, w->released_at_ms) == DECISION_DOWN
			: all_new(w, s)) {
		w->released_at_ms = 0;
		w->check_after_maintenance = false;
	}
}

/* A doubt ends when newer checks agree with the confirmed state, or when its time is over. */
static void end_doubt(struct watch *w, const struct evaluation *s)
{
	enum decision again;

	if (w->doubt_since_ms == 0)
		return;
	again = evaluation_decision_since(w, s, w->doubt_since_ms + DOUBT_PAUSE_MS);
	if ((again != DECISION_UNDETERMINED && (again == DECISION_DOWN) == w->down) ||
		s->now_ms - w->doubt_since_ms >= DOUBT_MAX_MS)
		w->doubt_since_ms = 0;
}

/* Whether an open alert already reports the cause for which an alert of KIND would open. */
static bool is_told(const struct watch *w, const struct evaluation *s, enum alert_kind kind)
{
	/* All seats answer, and some of them say down. This is regional and, with a high u, also
	 * undetermined. */
	bool disagree = s->tally.absent == 0;

	if (kind == ALERT_UNDETERMINED)
		return disagree && w->slot[ALERT_REGIONAL].open &&
		       !unjudged_has_no_up_vote(s->decision, &s->tally);
	if (kind != ALERT_REGIONAL)
		return false;
	return (w->slot[ALERT_FAILURES].open && !failure_share_applies(w)) ||
	       thresholds_explain_failures(w, s) || (disagree && w->slot[ALERT_UNDETERMINED].open);
}

static bool works(enum decision decision)
{
	return decision == DECISION_UP || decision == DECISION_DEGRADED;
}

/*
 * Whether the votes show a recovery that is not confirmed yet: they say that the target works, or a burst is checking what a voter
 * says that failed in this outage. A failed burst marks all such voters as `in_vain`, so the next one does not prolong the wait.
 */
static bool is_recovering(const struct watch *w, const struct evaluation *s)
{
	for (int i = 0; w->burst.goal == BURST_UP && i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		if (evaluation_has_vote(s, i, false) && !v->in_vain && v->failing.last_ms != 0 &&
			v->failing.last_ms >= w->down_since_ms)
			return true;
	}
	return works(s->decision);
}

/* Whether an alert of KIND must not open now. */
static bool held_back(const struct watch *w, const struct evaluation *s, enum alert_kind kind)
{
	if (w->block != BLOCK_NONE)
		return true;
	/* An outage that the flapping alert has reported is not reported again while its recovery is being confirmed. */
	if (kind == ALERT_DOWN && w->slot[ALERT_FLAPPING].open &&
		(s->decision == DECISION_UP || s->decision == DECISION_DEGRADED))
		return true;
	if (kind == ALERT_DOWN)
		return w->flapping || w->restored || w->released_at_ms != 0 ||
		       w->doubt_since_ms != 0 || is_recovering(w, s);
	return (w->released_at_ms != 0 && !all_new(w, s)) || is_told(w, s, kind);
}

/* Whether the alert is neither open nor about to open, so that a signal which is off changes
 * nothing. */
static bool is_idle(const struct alert_slot *slot)
{
	return !slot->open && slot->since_ms == 0;
}

/* Takes out of SIGNAL what would close the alert of KIND, or lower its severity, too early. */
static void damp(struct watch *w, enum alert_kind kind, struct alert_signal *signal, int64_t now_ms)
{
	enum severity shown = w->slot[kind].open ? w->slot[kind].severity : SEVERITY_NONE;
	bool unknown = signal->severity == SEVERITY_NONE && !signal->clear;
	struct damping rule = watch_damping(&w->rule);
	struct damper *d = &w->damper[kind];

	/* These have their own rules: `flapping` replaces `down`, and a rate has its window. */
	if (kind == ALERT_DOWN || kind == ALERT_FLAPPING || kind == ALERT_FAILURES)
		return;
	/* The outage clock limits how often this becomes critical, and the end of an outage has to be reported. */
	bool ends_outage = kind == ALERT_UNDETERMINED && shown == SEVERITY_CRITICAL;
	if (ends_outage)
		shown = SEVERITY_UNKNOWN;
	(void)damper_step(
		d, &rule, shown, unknown || signal->superseded ? shown : signal->severity, now_ms);
	if (!d->holds)
		return;
	signal->clear = false;
	if (signal->severity != SEVERITY_NONE || ends_outage)
		signal->severity = shown;
}

/* When the cause of the alert KIND ended, if the alert closes now. Damping and clear_after_ms delay only the alert. */
static int64_t cause_ended_at(const struct watch *w, enum alert_kind kind, int64_t now_ms)
{
	if (kind == ALERT_DOWN || kind == ALERT_FLAPPING)
		return w->down ? 0 : w->up_since_ms;
	if (w->damper[kind].holds)
		return w->damper[kind].fell_at_ms;
	return w->slot[kind].clear_since_ms != 0 ? w->slot[kind].clear_since_ms : now_ms;
}

struct watch_action *alerting_report(struct watch *w, struct evaluation *s, enum alert_kind kind,
	const struct alert_signal *signal, int64_t after_ms)
{
	static const enum watch_action_type type_of[] = {
		[ALERT_STEP_OPEN] = WATCH_OPEN,
		[ALERT_STEP_CHANGE] = WATCH_CHANGE,
		[ALERT_STEP_CLOSE] = WATCH_CLOSE,
	};
	struct alert_signal judged = *signal;

	if (signal->severity == SEVERITY_NONE && is_idle(&w->slot[kind]))
		return NULL;
	judged.held = signal->held || held_back(w, s, kind);
	int64_t ended_at_ms = signal->superseded ? 0 : cause_ended_at(w, kind, s->now_ms);
	damp(w, kind, &judged, s->now_ms);
	int64_t since_ms = w->slot[kind].since_ms != 0 ? w->slot[kind].since_ms : s->now_ms;
	enum alert_step step = alert_step(&w->slot[kind], &judged, after_ms, s->now_ms);

	if (step == ALERT_STEP_NONE)
		return NULL;
	struct watch_action *action = evaluation_act(s, type_of[step]);
	s->reported[kind] = action;
	action->kind = kind;
	action->severity = w->slot[kind].severity;
	if (step == ALERT_STEP_OPEN)
		action->held_ms = s->now_ms - since_ms - after_ms;
	if (step == ALERT_STEP_CLOSE)
		action->ended_at_ms = ended_at_ms;
	return action;
}

static struct watch_action *report_explained(struct watch *w, struct evaluation *s, bool explained)
{
	struct watch_action *action = evaluation_act(s, explained ? WATCH_OPEN : WATCH_CLOSE);

	w->explained = explained;
	action->kind = ALERT_REGIONAL;
	action->severity = explained ? SEVERITY_WARNING : SEVERITY_NONE;
	action->explained = true;
	return action;
}

static struct alert_signal down_signal(const struct watch *w, const struct evaluation *s)
{
	struct alert_signal signal = {/* matters for opening only: an open alert stays open */
		.held = held_back(w, s, ALERT_DOWN)};

	signal.clear = !w->down && w->doubt_since_ms == 0;
	signal.clear_after_ms = w->rule.recovered_after_ms;
	if (!w->down)
		return signal;
	const struct alert_slot *slot = &w->slot[ALERT_DOWN];
	bool is_undetermined = s->decision == DECISION_UNDETERMINED;
	bool becomes_unknown = is_undetermined && lasted(w->undetermined_since_ms,
							  w->rule.undetermined_after_ms, s->now_ms);
	/* Votes for a recovery that is not confirmed yet are no reason to wake people again. */
	bool stays_unknown = slot->severity == SEVERITY_UNKNOWN && s->decision != DECISION_DOWN;
	if (slot->open && (becomes_unknown || stays_unknown))
		signal.severity = SEVERITY_UNKNOWN;
	else if (!is_undetermined || !slot->open)
		signal.severity = SEVERITY_CRITICAL;
	signal.held |= is_undetermined; /* alert.after goes on counting */
	return signal;
}

/* Whether the undetermined alert reports an outage that only lacks its quorum. */
static bool precedes_down(const struct watch *w)
{
	const struct alert_slot *slot = &w->slot[ALERT_UNDETERMINED];

	return slot->open && slot->severity == SEVERITY_CRITICAL && !w->slot[ALERT_FLAPPING].open &&
	       !watch_is_blocked(w) && outage_clock_read(w).failing_at_ms != 0;
}

/* Closes the regional alert (or the one that a probe's alert explained). It continues as the down
 * alert of the next action, unless the undetermined alert does. */
static void promote(struct watch *w, struct evaluation *s)
{
	static const struct alert_signal over = {.clear = true, .superseded = true};

	if (w->explained)
		report_explained(w, s, false);
	struct watch_action *action = alerting_report(w, s, ALERT_REGIONAL, &over, 0);
	if (precedes_down(w))
		action = alerting_report(w, s, ALERT_UNDETERMINED, &over, 0);
	if (action)
		action->promoted = true;
}

static void apply_down(struct watch *w, struct evaluation *s)
{
	struct alert_signal signal = down_signal(w, s);
	struct alert_slot trial = w->slot[ALERT_DOWN];
	int64_t since_ms = precedes_down(w) ? outage_times_clamp_start(
						      w, watch_timing(w)->clock.failing.from_ms)
					    : INT64_MAX;

	if (alert_step(&trial, &signal, w->rule.after_ms, s->now_ms) == ALERT_STEP_OPEN)
		promote(w, s);
	struct watch_action *action = alerting_report(w, s, ALERT_DOWN, &signal, w->rule.after_ms);
	if (!action)
		return;
	action->rounds = w->confirmed_rounds;
	action->first_round = w->confirmed_first;
	action->started_at_ms = since_ms < w->down_since_ms ? since_ms : w->down_since_ms;
	if (action->type != WATCH_CLOSE)
		action->reason = alerting_reason(w, s, true);
}

/* ---- regional and undetermined */

/* Whether the probes of all voters that say down have an open alert which says that they are wrong.
 * False if no voter says down. */
static bool regional_explained(const struct watch *w, const struct evaluation *s)
{
	int responsible = 0, suspects = 0;

	for (int i = 0; i < w->n_voters; i++) {
		if (!evaluation_has_vote(s, i, true))
			continue;
		responsible++;
		suspects += w->voter[i].suspect == SUSPECT_WRONG;
	}
	return responsible > 0 && suspects == responsible;
}

/* Whether all votes say down, and only the confirmation is missing. That is no matter of regions. */
static bool is_unanimous(const struct watch *w, const struct evaluation *s)
{
	return s->decision == DECISION_DOWN && s->working == 0 &&
	       !(w->opinions && w->opinions->overruled);
}

/* Since when one of the voters that say down has failed without a break. */
static int64_t first_failure(const struct watch *w, const struct evaluation *s)
{
	int64_t first_ms = first_start(w, s);

	for (int i = 0; i < w->n_voters; i++) {
		int64_t since_ms = w->voter[i].failing.first_ms;
		if (evaluation_has_vote(s, i, true) && since_ms != 0 && since_ms < first_ms)
			first_ms = since_ms;
	}
	return first_ms;
}

static void apply_regional(struct watch *w, struct evaluation *s)
{
	/* A recovering target also has some votes that say down, and its down alert is still
	 * open. */
	bool part_of_down = w->slot[ALERT_DOWN].open, on = !part_of_down && w->split_since_ms != 0;
	bool was_open = w->slot[ALERT_REGIONAL].open;
	bool explained = !w->shared.has_held && regional_explained(w, s);
	bool is_share = !w->shared.has_held && !w->down && failure_share_explains(w, s->now_ms);
	int64_t after_ms = w->shared.has_held ? 0 : split_after_ms(w);
	struct alert_signal signal = {.superseded = part_of_down,
		.clear = !w->down && works(s->decision) && remembered_count_down_seats(w, s) == 0};
	struct watch_action *action = NULL;

	if (is_share) {
		signal.clear |= w->slot[ALERT_FAILURES].open && works(s->decision);
		w->split_started_ms = first_failure(w, s);
	}
	if (w->explained && (signal.clear || (on && !explained))) {
		report_explained(w, s, false);
		if (on) /* The monitor's own alert has to wait for its full time again. */
			w->split_since_ms = s->now_ms;
	}
	bool due = on && !is_share && lasted(w->split_since_ms, after_ms, s->now_ms) &&
		   w->burst.goal == BURST_NONE && !is_unanimous(w, s) &&
		   !unjudged_has_no_up_vote(s->decision, &s->tally);
	if (due && explained)
		signal.clear = signal.superseded = true;
	else if (due)
		signal.severity = SEVERITY_WARNING;
	if (!w->explained)
		action = alerting_report(w, s, ALERT_REGIONAL, &signal, 0);
	if (due && explained && !w->explained)
		action = report_explained(w, s, true);
	if (action && action->type != WATCH_CLOSE) {
		action->started_at_ms = outage_times_clamp_start(w, w->split_started_ms);
		action->reason = alerting_reason(w, s, true);
	}
	shared_fault_report(w, s, was_open);
}

static void apply_undetermined(struct watch *w, struct evaluation *s)
{
	/* While a down alert is open, its severity changes instead. */
	bool part_of_down = w->slot[ALERT_DOWN].open;
	bool is_known = w->undetermined_since_ms == 0 && w->state != STATE_UNDETERMINED;
	const struct alert_signal signal = {
		.severity = part_of_down ? SEVERITY_NONE : unjudged_decide_alert_severity(w, s),
		.clear = part_of_down || (is_known && !precedes_down(w)),
		.superseded = part_of_down};
	struct watch_action *action = alerting_report(w, s, ALERT_UNDETERMINED, &signal, 0);

	if (!action || action->type == WATCH_CLOSE)
		return;
	action->started_at_ms = outage_times_clamp_start(w, w->undetermined_since_ms);
	if (action->severity != SEVERITY_CRITICAL)
		return;
	action->reason = alerting_reason(w, s, true);
	action->worse_since_ms = watch_timing(w)->clock.failing.from_ms;
	action->is_relapse = true;
}

/* With alert.recovered_after, the alert of a brief outage may have been acknowledged before a long one began. */
static void report_relapse(struct watch *w, struct evaluation *s)
{
	const struct alert_slot *slot = &w->slot[ALERT_DOWN];

	if (slot->open && w->decided_at_ms > slot->opened_at_ms)
		worsening_report(w, s, ALERT_DOWN, w->down_since_ms)->is_relapse = true;
}

/* Awaiting the end of the wait also orders the recheck that a page needs, which confirms an outage whose bursts are backing off. */
static void apply_clock(struct watch *w, struct evaluation *s)
{
	struct outage_clock *clock = &watch_notes(w)->timing.clock;
	int64_t at_ms = outage_clock_full_at(outage_clock_read(w), outage_clock_wait_ms(w));

	/* A burst that only lacked answers, as while probes reconnect, has refuted nothing. Its back-off would part the outage from its host. */
	if (!w->down && s->decision == DECISION_DOWN && clock->failing.from_ms != 0 &&
		clock->reached_at_ms < w->burst.started_at_ms)
		(void)recheck_confirm_due(w, clock->failing.from_ms, s->now_ms);
	if (!clock->was_full && recheck_confirm_due(w, at_ms, s->now_ms) &&
		(w->down || w->slot[ALERT_UNDETERMINED].severity == SEVERITY_CRITICAL)) {
		clock->was_full = true;
		clock->was_unsteady =
			outage_clock_is_unsteady(outage_clock_break_ms(w), w->wake_after_ms);
		report_relapse(w, s);
	}
	outage_clock_reset_if_over(w, s->now_ms);
}

void alerting_apply(struct watch *w, struct evaluation *s)
{
	apply_state(w, s);
	run_timers(w, s);
	if (w->down && !is_recovering(w, s))
		flapping_count_outage(w, s->now_ms);
	flapping_accept_revision(w, s);
	flapping_end_if_stable(w, s);
	end_release(w, s);
	end_doubt(w, s);
	apply_down(w, s);
	apply_regional(w, s);
	apply_undetermined(w, s);
	thresholds_update_alerts(w, s);
	failures_update_alert(w, s);
	apply_clock(w, s);
	flapping_update_alert(w, s);
	outage_clock_reset_if_over(w, s->now_ms);
	worsening_update_alerts(w, s);
}

/* Timers that do not run are 0. They result in instants of the past, which next_at() ignores. */
void alerting_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms)
{
	struct damping damping = watch_damping(&w->rule);

	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		if (w->damper[kind].holds)
			next_at(damper_ends_at(&w->damper[kind], &damping), s->now_ms, next_ms);
	next_at(alert_next_at(&w->slot[ALERT_DOWN], w->rule.after_ms, w->rule.recovered_after_ms),
		s->now_ms, next_ms);
	next_at(w->doubt_since_ms + DOUBT_PAUSE_MS, s->now_ms, next_ms);
	next_at(w->doubt_since_ms + DOUBT_MAX_MS, s->now_ms, next_ms);
	next_at(outage_clock_over_at(w), s->now_ms, next_ms);
	next_at(all_new_at(w), s->now_ms, next_ms);
	next_at(w->split_since_ms + split_after_ms(w), s->now_ms, next_ms);
	next_at(unjudged_awaits_votes_until(w), s->now_ms, next_ms);
	next_at(w->undetermined_since_ms + w->rule.undetermined_after_ms, s->now_ms, next_ms);
	if (w->split_since_ms != 0 && w->undetermined_since_ms != 0)
		next_at(w->split_since_ms + w->rule.undetermined_after_ms, s->now_ms, next_ms);
}
