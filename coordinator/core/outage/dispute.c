// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/dispute.h"

#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/core/watch_internal.h"

/* A longer wait would filter out more network faults, but delay the alerts of real outages. */
#define DISPUTE_DEFAULT_MS 60000

void dispute_resolve_policy(const struct quorum_policy *policy, struct watch_rule *rule)
{
	bool majority = policy->down.kind == SHARE_MAJORITY || policy->down.kind == SHARE_AUTO;
	bool defaults = majority && policy->second_opinion == OPTION_UNSET;

	rule->waits_for_shared = majority && policy->dispute_ms != 0;
	rule->dispute_ms = policy->dispute_ms != UNSET ? policy->dispute_ms
			   : defaults                  ? DISPUTE_DEFAULT_MS
						       : 0;
	rule->opinions = OPINIONS_NONE;
	if (rule->rounds > 0 && defaults)
		rule->opinions = OPINIONS_DELAY;
	if (rule->rounds > 0 && policy->second_opinion == OPTION_TRUE)
		rule->opinions = OPINIONS_DECIDE;
}

bool dispute_is_path_error(const struct vote *vote)
{
	return reason_cause(vote->reason) >= REASON_CAUSE_PATH || vote->refusal != REFUSAL_NONE;
}

/* ---- what the seats say */

struct dispute_seats {
	uint32_t doubtful[SEATS_MAX]; /* for a seat with a path error, its voter's key; else 0 */
	bool awaited[SEATS_MAX];      /* the seat is not down, but its last round is pending */
	int target_errors;            /* the number of seats with a target error */
	bool is_shared;               /* see shared_fault.h */
};

/* Fills SEATS, except `awaited`. Returns whether the outage is disputed. */
static bool is_disputed(const struct watch *w, const struct ballot *ballots, const enum fate *fates,
	const struct tally *tally, struct dispute_seats *seats)
{
	if (tally->down < w->rule.quorum.down || tally->up + tally->warning == 0)
		return false;
	seats->is_shared = shared_fault_of(w, ballots, fates).place != SHARED_NOTHING;
	for (int i = 0; i < w->n_voters; i++) {
		if (fates[i] != FATE_COUNTED || ballots[i].vote.verdict != VERDICT_DOWN)
			continue;
		seats->awaited[ballots[i].seat] = false;
		if (dispute_is_path_error(&ballots[i].vote))
			seats->doubtful[ballots[i].seat] = w->voter[i].key;
		else
			seats->target_errors++;
	}
	/* One target error normally ends the dispute. With OPINIONS_DECIDE it takes a quorum. */
	return seats->target_errors <
	       (w->rule.opinions == OPINIONS_DECIDE ? w->rule.quorum.down : 1);
}

static bool burst_is_disputed(const struct watch *w, int64_t now_ms, struct dispute_seats *seats)
{
	struct quorum_view view = {w->rule.revision, now_ms, INT64_MAX / 2};
	int last = w->burst.rounds - 1;
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	*seats = (struct dispute_seats){0};
	watch_ballots(w, w->burst.first_round + last, ballots);
	for (int i = 0; i < w->n_voters; i++) {
		struct ballot *b = &ballots[i];
		if (!b->vote.present && b->excluded == EXCLUDED_NOT &&
			now_ms < burst_deadline(w, last))
			seats->awaited[b->seat] = true;
		for (int r = last - 1; r >= 0 && !b->vote.present; r--)
			b->vote = w->voter[i].round[r];
	}
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, fates, &tally);
	return is_disputed(w, ballots, fates, &tally, seats);
}

int64_t dispute_since(const struct watch *w)
{
	int64_t since_ms = outage_clock_read(w).failing_at_ms;

	return since_ms != 0 ? since_ms : w->burst.started_at_ms;
}

/* ---- with bursts */

/* Whether the last round of the newest burst begins when the dispute has lasted for AFTER_MS. */
static bool burst_is_after(const struct watch *w, int64_t after_ms)
{
	return burst_round_at(w, w->burst.rounds - 1) >= dispute_since(w) + after_ms;
}

/* When a check after the newest burst found a failure that no path can cause; 0: none did. */
static int64_t target_error_at(const struct watch *w)
{
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].scheduled;
		if (w->voter[i].excluded == EXCLUDED_NOT && vote->verdict == VERDICT_DOWN &&
			!dispute_is_path_error(vote) &&
			vote->started_at_ms >
				burst_round_at(w, w->burst.rounds - 1) + ROUND_SLACK_MS)
			return vote->ended_at_ms;
	}
	return 0;
}

int64_t dispute_due_at(const struct watch *w)
{
	if (!w->is_disputed)
		return 0;
	if (w->shared.has_held && target_error_at(w) != 0)
		return target_error_at(w);
	if (!burst_is_after(w, w->rule.dispute_ms))
		return dispute_since(w) + w->rule.dispute_ms;
	if (w->rule.opinions == OPINIONS_DELAY && !burst_is_after(w, DISPUTE_MAX_MS))
		return dispute_since(w) + DISPUTE_MAX_MS;
	if (w->shared.has_held && !burst_is_after(w, SHARED_FAULT_WAIT_MS))
		return dispute_since(w) + SHARED_FAULT_WAIT_MS;
	return 0;
}

/*
 * Decides a disputed burst from the seats and their second opinions. A seat whose check is still
 * running may yet replace one that was overruled. Otherwise a slow failure could be left out of
 * every confirmation.
 */
static enum burst_outcome decide_disputed_burst(
	struct watch *w, const struct dispute_seats *seats, int64_t now_ms)
{
	int standing = seats->target_errors, waiting = 0, pending = 0, q = w->rule.quorum.down;

	for (int seat = 0; seat < SEATS_MAX; seat++) {
		enum opinion_state state = second_opinion_of_seat(w, seat, now_ms);

		if (state == OPINION_OVERRULES)
			continue;
		if (seats->doubtful[seat] == 0)
			pending += seats->awaited[seat];
		else if (state == OPINION_PENDING)
			pending++;
		else if ((state == OPINION_CONFIRMS && w->rule.opinions == OPINIONS_DECIDE) ||
			 burst_is_after(w, w->rule.dispute_ms))
			standing++;
		else
			waiting++;
	}
	if (standing >= q)
		return BURST_CONFIRMED;
	if (standing + pending >= q)
		return BURST_GOING_ON;
	w->is_disputed = true;
	if (w->opinions && standing + pending + waiting < q)
		w->opinions->overruled = true;
	return BURST_FAILED;
}

enum burst_outcome dispute_decide_burst(
	struct watch *w, struct evaluation *s, enum burst_outcome outcome)
{
	struct dispute_seats seats;

	/*
	 * Request second opinions only from the last round on, so that they and its votes describe
	 * the same moment.
	 */
	if (outcome == BURST_FAILED ||
		(outcome == BURST_GOING_ON && s->now_ms < burst_round_at(w, w->burst.rounds - 1)) ||
		!burst_is_disputed(w, s->now_ms, &seats))
		return outcome;
	if (seats.is_shared && !burst_is_after(w, SHARED_FAULT_WAIT_MS)) {
		if (outcome == BURST_GOING_ON)
			return outcome;
		w->is_disputed = w->shared.has_held = true;
		return BURST_FAILED;
	}
	if (w->rule.opinions != OPINIONS_DECIDE && burst_is_after(w, DISPUTE_MAX_MS))
		return outcome;
	if (w->opinions)
		second_opinion_request(w, s, seats.doubtful);
	return outcome == BURST_GOING_ON ? outcome : decide_disputed_burst(w, &seats, s->now_ms);
}

/* ---- without bursts */

/*
 * Whether a seat has reached the target since the first failure. Older successes do not count:
 * seats check in turn, so at the start of every outage some have not noticed it yet.
 */
static bool has_newer_success(const struct watch *w, const struct evaluation *s)
{
	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, false) &&
			s->ballot[i].vote.started_at_ms > w->split_started_ms)
			return true;
	return false;
}

bool dispute_delays_confirmation(struct watch *w, const struct evaluation *s)
{
	struct dispute_seats seats = {0};

	if (!is_disputed(w, s->ballot, s->fate, &s->tally, &seats))
		return false;
	/*
	 * A provider's fault affects so many monitors that it can exhaust the budget for bursts. So
	 * a fault that looks shared waits for the next scheduled check of the seat outside.
	 */
	if (!has_newer_success(w, s))
		return seats.is_shared;
	if (seats.is_shared) {
		w->is_disputed = w->shared.has_held = true;
		return evaluation_decision_since(w, s, dispute_since(w) + SHARED_FAULT_WAIT_MS) !=
		       DECISION_DOWN;
	}
	if (w->rule.dispute_ms == 0)
		return false;
	w->is_disputed = true;
	return s->now_ms < dispute_since(w) + DISPUTE_MAX_MS &&
	       evaluation_decision_since(w, s, dispute_since(w) + w->rule.dispute_ms) !=
		       DECISION_DOWN;
}

/* ---- time */

void dispute_end_if_over(struct watch *w, const struct evaluation *s)
{
	if (w->down || s->decision == DECISION_UP || s->decision == DECISION_DEGRADED) {
		w->is_disputed = false;
		w->shared.has_held = w->shared.is_reported = false;
	}
	if (w->opinions && (w->down || s->decision != DECISION_DOWN))
		w->opinions->overruled = false;
}

void dispute_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	if (w->is_disputed && w->agreed_since_ms != 0)
		next_at(dispute_since(w) + DISPUTE_MAX_MS, now_ms, next_ms);
	if (!w->opinions || w->burst.goal != BURST_DOWN)
		return;
	next_at(burst_round_at(w, w->burst.rounds - 1), now_ms, next_ms);
	for (int i = 0; i < w->opinions->n; i++)
		if (!w->opinions->item[i].vote.present)
			next_at(second_opinion_deadline(w, i), now_ms, next_ms);
}
