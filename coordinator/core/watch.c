// SPDX-License-Identifier: MIT
/*
 * Takes the votes of a watch in, and says when to evaluate them next. The decisions
 * are made in quorum.c (the rule), burst.c (confirmation) and alerting.c (states and alerts).
 * Invariant: the vote of the check that started last wins, in whatever order votes arrive.
 */
#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/core/watch_internal.h"

#include <assert.h>

#define FRESH_SLACK_MS      5000
#define UNDETERMINED_MIN_MS 120000

/* ---- parents, maintenance */

void watch_block(struct watch *w, enum watch_block block, int64_t now_ms)
{
	/* A witnessed vote is never out of date, so no new check has to follow a maintenance. */
	bool current = w->rule.witnessed && w->block == BLOCK_MAINTENANCE;

	if (w->block >= BLOCK_PARENT && block < BLOCK_PARENT && !current)
		w->released_at_ms = now_ms;
	/* A service often starts some time after its parent, so it gets the whole wait. */
	if (w->block == BLOCK_PARENT && block < BLOCK_PARENT && !w->slot[ALERT_DOWN].open)
		watch_notes(w)->timing.clock = (struct outage_clock){
			.failing.until_ms = now_ms, .certain.until_ms = now_ms - 1};
	if (w->block == BLOCK_MAINTENANCE && block != BLOCK_MAINTENANCE) {
		w->check_after_maintenance = !current;
		failures_forget(w);
		flapping_forget(w);
		if (!w->slot[ALERT_DOWN].open)
			watch_notes(w)->timing.clock = (struct outage_clock){0};
	}
	w->block = block;
}

int64_t watch_suspects_since(const struct watch *w)
{
	if (w->down)
		return w->slot[ALERT_DOWN].open ? INT64_MAX : w->suspected_at_ms;
	if (w->burst.goal == BURST_DOWN)
		return w->suspected_at_ms;
	return w->agreed_since_ms != 0 ? w->agreed_since_ms : INT64_MAX;
}

bool watch_owes_look(const struct watch *w, int64_t since_ms)
{
	return !w->down && !w->held && confirm_pace_allows_bursts(w) && w->looked_at_ms < since_ms;
}

bool watch_ask(struct watch *w, int64_t since_ms)
{
	if (watch_is_looking(w) || !watch_owes_look(w, since_ms))
		return false;
	w->asked = true;
	return true;
}

bool watch_is_looking(const struct watch *w)
{
	return w->asked || w->burst.goal == BURST_DOWN;
}

bool watch_is_released(const struct watch *w)
{
	return w->released_at_ms != 0;
}

bool watch_is_blocked(const struct watch *w)
{
	return w->block != BLOCK_NONE || watch_is_released(w);
}

bool watch_holds_children(const struct watch *w)
{
	return w->down ||
	       (w->state == STATE_UNDETERMINED && outage_clock_read(w).certain_at_ms != 0);
}

void watch_doubt(struct watch *w, int64_t now_ms)
{
	if (w->doubt_since_ms == 0)
		w->doubt_since_ms = now_ms;
}

bool watch_wants_look(const struct watch *w, int64_t now_ms)
{
	if (w->held || w->burst.goal != BURST_NONE)
		return false;
	if (w->check_after_maintenance && w->block < BLOCK_PARENT)
		return true;
	return w->doubt_since_ms != 0 && now_ms >= w->doubt_since_ms + DOUBT_PAUSE_MS;
}

/* ---- what the votes say */

int64_t watch_undetermined_after_ms(int64_t interval_ms, int64_t asked_ms)
{
	if (asked_ms >= 0)
		return asked_ms;
	return 2 * interval_ms > UNDETERMINED_MIN_MS ? 2 * interval_ms : UNDETERMINED_MIN_MS;
}

int64_t watch_fresh_ms(const struct watch_rule *rule)
{
	return rule->interval_ms + rule->timeout_ms + FRESH_SLACK_MS;
}

struct quorum_view watch_view(const struct watch *w, int64_t now_ms)
{
	return (struct quorum_view){
		.revision = w->rule.revision,
		.now_ms = now_ms,
		.fresh_ms = watch_fresh_ms(&w->rule),
	};
}

/* The index of round NUMBER in the present burst, or -1. */
static int round_index(const struct watch *w, int64_t number)
{
	int64_t i = number - w->burst.first_round;

	return i >= 0 && i < w->burst.rounds ? (int)i : -1;
}

void watch_ballots(const struct watch *w, int64_t number, struct ballot *out)
{
	int round = round_index(w, number);

	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		out[i] = (struct ballot){
			.seat = v->seat,
			.excluded = v->excluded,
			.vote = round >= 0 ? v->round[round] : v->scheduled,
		};
	}
}

enum decision watch_explain(
	const struct watch *w, int64_t now_ms, enum fate *fates, struct tally *tally)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate own[VOTERS_MAX];
	struct quorum_view view = watch_view(w, now_ms);

	if (!fates)
		fates = own;
	watch_ballots(w, 0, ballots);
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, fates, tally);
	return remembered_decide(w, &view, ballots, fates, tally);
}

static void decide(const struct watch *w, struct evaluation *s)
{
	struct quorum_view view = watch_view(w, s->now_ms);

	s->decision = remembered_decide(w, &view, s->ballot, s->fate, &s->tally);
}

static void count_votes(const struct watch *w, struct evaluation *s, int64_t now_ms)
{
	struct quorum_view view = watch_view(w, now_ms);

	s->now_ms = now_ms;
	watch_ballots(w, 0, s->ballot);
	quorum_count(&w->rule.quorum, &view, s->ballot, w->n_voters, s->fate, &s->tally);
	s->down = s->working = 0;
	for (int i = 0; i < w->n_voters; i++)
		// NOLINTNEXTLINE(clang-analyzer-core.CallAndMessage): quorum_count() set it
		if (fate_is_valid_vote(s->fate[i]))
			*(s->ballot[i].vote.verdict == VERDICT_DOWN ? &s->down : &s->working) |=
				UINT64_C(1) << i;
}

static void evaluate(
	struct watch *w, struct evaluation *s, int64_t now_ms, struct watch_actions *actions)
{
	s->actions = actions;
	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		s->reported[kind] = NULL;
	count_votes(w, s, now_ms);
	w->has_votes = s->tally.absent < w->rule.quorum.seats;
	remembered_record_votes(w, s);
	decide(w, s);
	failure_share_update(w, s);
}

int watch_reason(const struct watch *w, enum alert_kind kind, int64_t now_ms)
{
	struct evaluation s;

	count_votes(w, &s, now_ms);
	if (kind >= ALERT_SLOW && kind < ALERT_SLOW + THRESHOLD_COUNT)
		return thresholds_reason(w, &s, (enum threshold)(kind - ALERT_SLOW));
	return alerting_reason(w, &s, true);
}

struct watch_action *evaluation_act(struct evaluation *s, enum watch_action_type type)
{
	assert(s->actions->n < WATCH_ACTIONS_MAX);
	struct watch_action *action = &s->actions->item[s->actions->n++];

	*action = (struct watch_action){.type = type};
	return action;
}

enum decision evaluation_decision_since(
	const struct watch *w, const struct evaluation *s, int64_t since_ms)
{
	struct quorum_view view = watch_view(w, s->now_ms);
	struct ballot ballots[VOTERS_MAX];
	struct tally tally;

	for (int i = 0; i < w->n_voters; i++) {
		ballots[i] = s->ballot[i];
		if (ballots[i].vote.started_at_ms <= since_ms)
			ballots[i].vote.present = false;
	}
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, NULL, &tally);
	return quorum_decide(&w->rule.quorum, &tally);
}

static bool has_say(const struct watch *w, const struct watch_voter *v, int64_t now_ms)
{
	return (v->excluded == EXCLUDED_NOT || v->excluded == EXCLUDED_QUARANTINE ||
		       v->excluded == EXCLUDED_REPLACED) &&
	       !v->inherited && v->scheduled.present && v->scheduled.revision == w->rule.revision &&
	       v->scheduled.ended_at_ms + watch_fresh_ms(&w->rule) >= now_ms &&
	       v->scheduled.verdict != VERDICT_NONE;
}

bool watch_heard_all(const struct watch *w, int64_t now_ms)
{
	int heard = 0;

	for (int i = 0; i < w->n_voters; i++) {
		if (has_say(w, &w->voter[i], now_ms))
			heard++;
		else if (w->voter[i].excluded == EXCLUDED_NOT)
			return false;
	}
	return heard > 0;
}

void watch_stances(const struct watch *w, int64_t now_ms, enum stance *stances, struct tally *tally)
{
	enum decision decision = watch_explain(w, now_ms, NULL, tally);

	if (decision == DECISION_DOWN && shared_fault_now(w, now_ms).place != SHARED_NOTHING)
		decision = DECISION_UNDETERMINED;
	/* Opinions that only delay must not cost the failing seats their votes. */
	if (decision == DECISION_DOWN && w->rule.opinions == OPINIONS_DECIDE && w->opinions &&
		w->opinions->overruled)
		decision = DECISION_UP;
	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		stances[i] = STANCE_NONE;
		if (decision != DECISION_UNDETERMINED && has_say(w, v, now_ms))
			stances[i] = (v->scheduled.verdict == VERDICT_DOWN) ==
						     (decision == DECISION_DOWN)
					     ? STANCE_AGREES
					     : STANCE_DISSENTS;
	}
}

/* ---- evaluation */

void next_at(int64_t at_ms, int64_t now_ms, int64_t *next_ms)
{
	if (at_ms > now_ms && at_ms < *next_ms)
		*next_ms = at_ms;
}

static int64_t next_look(const struct watch *w, const struct evaluation *s)
{
	int64_t next_ms = INT64_MAX;

	for (int i = 0; i < w->n_voters; i++)
		if (fate_is_valid_vote(s->fate[i]))
			next_at(s->ballot[i].vote.ended_at_ms + watch_fresh_ms(&w->rule) + 1,
				s->now_ms, &next_ms);
		else if (w->voter[i].last_counted.present)
			next_at(w->voter[i].last_counted.ended_at_ms + REMEMBERED_MS + 1, s->now_ms,
				&next_ms);
	burst_next_at(w, s, &next_ms);
	recheck_next_at(w, s->now_ms, &next_ms);
	partial_next_at(w, s->now_ms, &next_ms);
	next_at(watch_timing(w)->sampling.due_at_ms, s->now_ms, &next_ms);
	alerting_next_at(w, s, &next_ms);
	flapping_next_at(w, s->now_ms, &next_ms);
	trends_next_at(w, s, &next_ms);
	certificate_alert_next_at(w, s->now_ms, &next_ms);
	return next_ms;
}

int64_t watch_tick(struct watch *w, int64_t now_ms, struct watch_actions *actions)
{
	struct evaluation s;
	bool was_down = w->down;

	if (w->held) {
		if (w->burst.goal != BURST_NONE)
			w->denied_until_ms = now_ms;
		burst_cancel(w);
		w->asked = false;
		flapping_restart_hold_down(w, now_ms);
		evaluate(w, &s, now_ms, actions);
		alerting_learn(w, &s);
		return INT64_MAX;
	}
	evaluate(w, &s, now_ms, actions);
	outage_times_update(w, &s);
	outage_clock_update(w, &s);
	burst_advance(w, &s);
	/* Silent voters count only while the monitor is down, so the decision may have changed. */
	if (w->down != was_down) {
		decide(w, &s);
		outage_clock_update(w, &s);
	}
	recheck_update(w, &s);
	burst_begin(w, &s);
	watch_notes(w)->timing.recheck.needed_at_ms = 0;
	partial_update_phase(w, &s);
	w->turning = w->state != STATE_PENDING && s.decision != DECISION_UNDETERMINED &&
		     (s.decision == DECISION_DOWN) != w->down;
	w->restored &=
		s.decision == DECISION_UNDETERMINED || (s.decision == DECISION_DOWN) != w->down;
	alerting_apply(w, &s);
	sampling_order_if_due(w, &s);
	return next_look(w, &s);
}

/* ---- votes coming in */

static bool replaces(const struct watch *w, const struct vote *held, const struct vote *vote)
{
	return !held->present || held->revision != w->rule.revision ||
	       vote->started_at_ms > held->started_at_ms;
}

static bool take_scheduled(const struct watch *w, struct watch_voter *v, const struct vote *vote)
{
	if (!v->inherited && !replaces(w, &v->scheduled, vote))
		return false;
	v->scheduled = *vote;
	v->certificate = 0;
	v->is_unsighted = true;
	v->waits_since_ms = 0;
	v->inherited = false;
	return true;
}

static bool take_round(
	struct watch *w, struct watch_voter *v, int64_t number, const struct vote *vote)
{
	int i = round_index(w, number);

	if (w->burst.goal == BURST_NONE || i < 0 ||
		vote->started_at_ms < w->burst.started_at_ms - ROUND_SKEW_MS ||
		!(v->inherited || replaces(w, &v->round[i], vote)))
		return false;
	v->round[i] = *vote;
	w->burst.answered = true;
	return true;
}

static struct vote not_after(const struct vote *vote, int64_t now_ms)
{
	struct vote taken = *vote;

	taken.present = true;
	if (taken.ended_at_ms > now_ms)
		taken.ended_at_ms = now_ms;
	if (taken.started_at_ms > now_ms)
		taken.started_at_ms = now_ms;
	return taken;
}

/* Turns a vote that crosses a critical threshold into one that says down, if the threshold counts
 * as down. The vote then says nothing about the threshold itself, because the down alert reports
 * it. */
static void count_as_down(const struct watch_rule *rule, struct vote *vote)
{
	for (int t = 0; t < THRESHOLD_COUNT; t++) {
		if (!(rule->counts_as_down & (1U << t)) || vote->severity[t] < SEVERITY_CRITICAL ||
			vote->verdict == VERDICT_NONE)
			continue;
		vote->verdict = VERDICT_DOWN;
		vote->severity[t] = SEVERITY_NONE;
	}
}

struct vote watch_admit(const struct watch *w, const struct vote *vote, int64_t now_ms)
{
	struct vote taken = not_after(vote, now_ms);

	count_as_down(&w->rule, &taken);
	return taken;
}

bool watch_take(
	struct watch *w, uint32_t key, int64_t round, const struct vote *vote, int64_t now_ms)
{
	int i = watch_find(w, key);

	if (i < 0 || vote->revision != w->rule.revision)
		return false;
	struct vote taken = watch_admit(w, vote, now_ms);
	struct watch_voter *v = &w->voter[i];
	if (!sampling_filter_vote(w, v, round, &taken))
		return false;
	partial_count_check(w, v, &taken, round != 0 && !round_is_sample(round));
	if (round_is_sample(round))
		return true;
	if (!confirm_pace_filter_vote(w, v, round, &taken, now_ms))
		return false;
	bool in_round = take_round(w, v, round, &taken);
	bool newest = take_scheduled(w, v, &taken);
	/* A vote that only a threshold turns into down has reached the target. */
	if (newest || in_round)
		proof_record_vote(w, v, taken.verdict == VERDICT_NONE ? &taken : vote);
	if (newest || in_round)
		outage_times_record(w, v, &taken);
	if (newest && round == 0) {
		v->regular_verdict = taken.verdict;
		v->regular_started_ms = taken.started_at_ms;
		failures_count_check(w, v, now_ms);
	}
	if (newest)
		failure_share_record_vote(w, v, round == 0);
	return newest || in_round;
}

bool watch_suspicion(struct watch *w, uint32_t key, int64_t revision, int64_t now_ms)
{
	int i = watch_find(w, key);

	if (i < 0 || revision != w->rule.revision)
		return false;
	w->voter[i].waits_since_ms = now_ms;
	return true;
}

bool watch_vote(struct watch *w, uint32_t key, int64_t round, const struct vote *vote,
	int64_t now_ms, struct watch_actions *actions)
{
	bool taken = watch_take(w, key, round, vote, now_ms);

	if (taken || vote_is_throttled(vote))
		watch_tick(w, now_ms, actions);
	return taken;
}
