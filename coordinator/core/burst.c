// SPDX-License-Identifier: MIT
/*
 * Confirmation: how votes change the confirmed state `down`. A vote that contradicts the confirmed
 * state calls for a burst, and every round of the burst has to reach the goal. Only quorum_decide()
 * knows the rule.
 */
#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/watch_internal.h"

#define SETTLE_MS   500  /* how long a round whose result is certain waits for its last votes */
#define DENIED_MS   5000 /* pause after a burst that the budget did not allow */
#define BACKOFF_MAX 8    /* intervals */
/* The longest pause between two bursts while the scheduled votes reach the goal. */
#define REACHED_WAIT_MS 60000

static enum burst_goal goal_of(const struct watch *w)
{
	return w->down ? BURST_UP : BURST_DOWN;
}

static bool reaches(enum burst_goal goal, enum decision decision)
{
	if (goal == BURST_DOWN)
		return decision == DECISION_DOWN;
	return decision == DECISION_UP || decision == DECISION_DEGRADED;
}

/* ---- one round */

struct round_look {
	bool waiting; /* at least one voter has not answered */
	bool settled; /* the missing answers cannot change the result */
	bool reached;
};

/* Whether the round reaches the goal if all voters that have not answered say VERDICT. NONE: they
 * stay silent. */
static bool round_reaches(const struct watch *w, int round, enum verdict verdict, int64_t now_ms)
{
	struct ballot ballots[VOTERS_MAX];
	/* Votes of a round do not age. */
	struct quorum_view view = {w->rule.revision, now_ms, INT64_MAX / 2};
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	watch_ballots(w, w->burst.first_round + round, ballots);
	for (int i = 0; i < w->n_voters; i++)
		if (!ballots[i].vote.present)
			ballots[i].vote = (struct vote){
				.present = true,
				.verdict = (int)verdict,
				.revision = w->rule.revision,
			};
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, fates, &tally);
	return reaches(w->burst.goal, remembered_decide(w, &view, ballots, fates, &tally));
}

static struct round_look look(const struct watch *w, int round, int64_t now_ms)
{
	struct round_look l = {.reached = round_reaches(w, round, VERDICT_NONE, now_ms)};

	for (int i = 0; i < w->n_voters; i++)
		if (!w->voter[i].round[round].present && w->voter[i].excluded == EXCLUDED_NOT)
			l.waiting = true;
	l.settled = !l.waiting || round_reaches(w, round, VERDICT_UP, now_ms) ==
					  round_reaches(w, round, VERDICT_DOWN, now_ms);
	if (l.waiting && proof_is_awaited(w))
		l.settled = false;
	return l;
}

/* How long after the start of the burst the first N voters have begun. The first one waits too,
 * because the check that called for the burst has only just ended. */
static int64_t turns_ms(const struct watch *w, int n)
{
	return (int64_t)n * w->burst.stagger_ms;
}

static int64_t gap_ms(const struct watch *w)
{
	int64_t round_ms = turns_ms(w, w->n_voters);

	return round_ms > w->rule.gap_ms ? round_ms : w->rule.gap_ms;
}

int64_t burst_round_at(const struct watch *w, int round)
{
	return w->burst.started_at_ms + turns_ms(w, w->n_voters) + round * gap_ms(w);
}

int64_t burst_deadline(const struct watch *w, int round)
{
	return burst_round_at(w, round) + w->rule.timeout_ms + ROUND_SLACK_MS;
}

/* ---- the whole burst */

static enum burst_outcome close_rounds(struct watch *w, int64_t now_ms)
{
	enum burst_outcome outcome = BURST_CONFIRMED;

	for (int i = 0; i < w->burst.rounds; i++) {
		struct round_look l = look(w, i, now_ms);
		int64_t *settled_at_ms = &w->burst.settled_at_ms[i];
		if (!l.settled)
			*settled_at_ms = 0;
		else if (*settled_at_ms == 0)
			*settled_at_ms = now_ms;
		bool closed = !l.waiting || now_ms >= burst_deadline(w, i) ||
			      (l.settled && now_ms - *settled_at_ms >= SETTLE_MS);
		if (closed && !l.reached)
			return BURST_FAILED;
		if (!closed)
			outcome = BURST_GOING_ON;
	}
	return outcome;
}

static void forget_back_off(struct watch *w)
{
	w->backoff_ms = w->no_burst_before_ms = 0;
	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].in_vain = false;
}

static void decide(struct watch *w, const struct evaluation *s, int rounds)
{
	w->down = !w->down;
	w->decided_at_ms = s->now_ms;
	w->confirmed_rounds = rounds;
	if (rounds == 0)
		w->suspected_at_ms = w->agreed_since_ms != 0 ? w->agreed_since_ms : s->now_ms;
	w->confirmed_first = rounds > 0 ? w->burst.first_round : 0;
	outage_times_record_change(w, s->now_ms);
	flapping_record_change(w, s->now_ms);
	if (w->down)
		failures_discount_outage(w);
	w->calm_since_ms = w->agreed_since_ms = w->steady_since_ms = 0;
	forget_back_off(w);
	burst_cancel(w);
}

/* After a burst in vain, the voters that called for it, and those that say the same by now, have to
 * wait before they can call again. A vote of any other voter is news, and may call at once. */
static void back_off(struct watch *w, const struct evaluation *s)
{
	int64_t most_ms = BACKOFF_MAX * w->rule.interval_ms;

	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].in_vain |= w->voter[i].called || evaluation_has_vote(s, i, !w->down);

	w->backoff_ms = w->backoff_ms == 0 ? w->rule.interval_ms : 2 * w->backoff_ms;
	if (w->backoff_ms > most_ms)
		w->backoff_ms = most_ms;
	w->no_burst_before_ms = s->now_ms + w->backoff_ms;
	burst_cancel(w);
}

void burst_cancel(struct watch *w)
{
	w->burst.goal = BURST_NONE;
}

/* Notes a burst that has no answer at the deadline of its first round: its order did not arrive. */
static void learn_of_answers(struct watch *w, int64_t now_ms)
{
	bool unanswered = !w->burst.answered && (w->unanswered || now_ms >= burst_deadline(w, 0));

	if (unanswered != w->unanswered)
		w->agreed_since_ms = 0;
	w->unanswered = unanswered;
}

/* Without bursts, the scheduled votes have to give the same decision at two evaluations that are at
 * least gap_ms apart. */
static void agree(struct watch *w, const struct evaluation *s)
{
	if (!reaches(goal_of(w), s->decision))
		w->agreed_since_ms = 0;
	else if (w->agreed_since_ms == 0)
		w->agreed_since_ms = s->now_ms;
	else if (s->now_ms - w->agreed_since_ms >= w->rule.gap_ms &&
		 (w->down || !dispute_delays_confirmation(w, s)))
		decide(w, s, 0);
}

/* Whether a vote that started after SINCE_MS contradicts the confirmed state. */
static bool called_for(const struct watch *w, const struct evaluation *s, int64_t since_ms)
{
	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, !w->down) &&
			s->ballot[i].vote.started_at_ms > since_ms)
			return true;
	return false;
}

/* Ends an early burst in which no check failed. The late check was probably just slow. */
static void not_so_early(struct watch *w, int64_t now_ms)
{
	w->no_early_before_ms = now_ms + BACKOFF_MAX * w->rule.interval_ms;
	burst_cancel(w);
}

static void conclude(struct watch *w, struct evaluation *s)
{
	enum burst_outcome outcome = close_rounds(w, s->now_ms);

	if (w->burst.goal == BURST_DOWN)
		outcome = dispute_decide_burst(w, s, outcome);
	switch (outcome) {
	case BURST_GOING_ON:
		break;
	case BURST_CONFIRMED:
		decide(w, s, w->burst.rounds);
		break;
	case BURST_FAILED:
		if (w->burst.goal == BURST_DOWN)
			w->looked_at_ms = w->burst.started_at_ms;
		if (w->burst.asked) /* no vote was wrong */
			burst_cancel(w);
		else if (w->burst.early && !called_for(w, s, w->decided_at_ms))
			not_so_early(w, s->now_ms);
		else
			back_off(w, s);
		break;
	}
}

void burst_advance(struct watch *w, struct evaluation *s)
{
	if (w->burst.goal != BURST_NONE && w->burst.revision != w->rule.revision)
		burst_cancel(w);
	if (w->burst.goal != BURST_NONE) {
		learn_of_answers(w, s->now_ms);
		conclude(w, s);
	}
	if (confirm_pace_update_override(w, s))
		decide(w, s, 0);
	else if (!confirm_pace_allows_bursts(w) || w->unanswered)
		agree(w, s);
	else
		w->agreed_since_ms = 0;
	dispute_end_if_over(w, s);
}

/* ---- when a burst begins */

/* Whether a check of V is late, but its result is not overdue yet. */
static bool waits(const struct watch *w, const struct watch_voter *v, int64_t now_ms)
{
	return v->waits_since_ms != 0 && v->excluded == EXCLUDED_NOT &&
	       now_ms < v->waits_since_ms + w->rule.timeout_ms + ROUND_SLACK_MS;
}

/* Whether voter I calls for a burst at AT_MS: by its vote, or by a late check, if its result has
 * not arrived by then. */
static bool calls(const struct watch *w, const struct evaluation *s, int i, int64_t at_ms)
{
	const struct watch_voter *v = &w->voter[i];

	if (evaluation_has_vote(s, i, !w->down) &&
		s->ballot[i].vote.started_at_ms > w->decided_at_ms)
		return true;
	return !w->down && at_ms >= w->no_early_before_ms && waits(w, v, at_ms) &&
	       v->waits_since_ms > w->decided_at_ms;
}

/* When there will have been no call for a burst for as long as the longest back-off. The back-off
 * is then forgotten. */
static int64_t calm_at(const struct watch *w)
{
	return w->calm_since_ms != 0 ? w->calm_since_ms + BACKOFF_MAX * w->rule.interval_ms
				     : INT64_MAX;
}

static void calm(struct watch *w, const struct evaluation *s)
{
	if (s->now_ms >= calm_at(w))
		forget_back_off(w);
	if (called_for(w, s, INT64_MIN))
		w->calm_since_ms = 0;
	else if (w->calm_since_ms == 0)
		w->calm_since_ms = s->now_ms;
}

/* When voters that have called in vain may call again. */
static int64_t back_off_ends_at(const struct watch *w, const struct evaluation *s)
{
	int64_t at_ms = w->no_burst_before_ms;

	if (reaches(goal_of(w), s->decision) && w->backoff_ms > REACHED_WAIT_MS)
		at_ms -= w->backoff_ms - REACHED_WAIT_MS;
	return at_ms < calm_at(w) ? at_ms : calm_at(w);
}

/* Whether the scheduled votes have reached the goal since the last burst failed. That allows one
 * more burst at once, even for voters that called in vain. */
static bool reached_anew(const struct watch *w, const struct evaluation *s)
{
	int64_t failed_at_ms = w->no_burst_before_ms - w->backoff_ms;

	return !w->burst.reached && reaches(goal_of(w), s->decision) &&
	       reaches(goal_of(w), evaluation_decision_since(w, s, failed_at_ms));
}

/* Whether a burst is due at AT_MS, from what is known now. */
static bool is_due(const struct watch *w, const struct evaluation *s, int64_t at_ms)
{
	int64_t dispute_at_ms = s->decision == DECISION_DOWN ? dispute_due_at(w) : 0;
	bool anybody = at_ms >= back_off_ends_at(w, s) || reached_anew(w, s) ||
		       (dispute_at_ms != 0 && at_ms >= dispute_at_ms);

	if (w->burst.goal != BURST_NONE || !confirm_pace_allows_bursts(w) ||
		at_ms < w->denied_until_ms || confirm_pace_blocks_burst(w, at_ms))
		return false;
	for (int i = 0; i < w->n_voters; i++)
		if ((anybody || !w->voter[i].in_vain) && calls(w, s, i, at_ms))
			return true;
	return false;
}

static struct watch_action *order(
	struct watch *w, struct evaluation *s, enum watch_action_type type)
{
	struct watch_action *action = evaluation_act(s, type);

	action->rounds = w->burst.rounds;
	action->first_round = w->burst.first_round;
	action->gap_ms = gap_ms(w);
	return action;
}

/* When the next voter of a staggered burst gets its order; 0: none is left. */
static int64_t next_turn_at(const struct watch *w)
{
	const struct burst *b = &w->burst;

	if (b->goal == BURST_NONE || b->stagger_ms == 0 || b->ordered >= w->n_voters)
		return 0;
	return b->started_at_ms + turns_ms(w, b->ordered + 1);
}

void burst_begin(struct watch *w, struct evaluation *s)
{
	if (next_turn_at(w) != 0 && s->now_ms >= next_turn_at(w))
		order(w, s, WATCH_ORDER_VOTER)->voter = w->burst.ordered++;
	calm(w, s);
	bool due = is_due(w, s, s->now_ms);
	/* For a child; the back-off does not matter. */
	bool asked = w->asked && w->burst.goal == BURST_NONE && !w->down &&
		     confirm_pace_allows_bursts(w);
	bool rechecks = s->now_ms >= recheck_burst_at(w, s->now_ms);
	w->asked = false;
	if (!due && !asked && !rechecks)
		return;
	if (!w->down)
		w->suspected_at_ms = s->now_ms;
	w->burst = (struct burst){
		.goal = goal_of(w),
		.revision = w->rule.revision,
		.first_round = w->next_round,
		.rounds = w->rule.rounds < ROUNDS_MAX ? w->rule.rounds : ROUNDS_MAX,
		.early = due && !called_for(w, s, w->decided_at_ms),
		.asked = !due,
		.rechecks = rechecks,
		.reached = reaches(goal_of(w), s->decision),
		.started_at_ms = s->now_ms,
		.stagger_ms = (int32_t)confirm_pace_stagger_ms(w),
	};
	w->next_round += w->burst.rounds;
	for (int i = 0; i < w->n_voters; i++) {
		w->voter[i].called = due && calls(w, s, i, s->now_ms);
		for (int r = 0; r < w->round_room; r++)
			w->voter[i].round[r] = (struct vote){0};
	}
	/* If many voters are excluded, the result may be certain already. */
	close_rounds(w, s->now_ms);
	order(w, s, WATCH_ORDER_BURST)->staggered = w->burst.stagger_ms > 0;
}

void watch_deny_burst(struct watch *w, int64_t now_ms)
{
	if (w->burst.asked)
		w->looked_at_ms = now_ms; /* the child has to decide without this answer */
	burst_cancel(w);
	if (!w->unanswered)
		w->agreed_since_ms = 0;
	w->unanswered = true;
	w->denied_until_ms = now_ms + DENIED_MS;
}

/* A late check calls for a burst only until its result is overdue, so no later instant needs to be
 * considered. */
static void wake_to_begin(const struct watch *w, const struct evaluation *s, int64_t *next_ms)
{
	const int64_t ends_at_ms[] = {back_off_ends_at(w, s), w->no_early_before_ms,
		w->denied_until_ms, dispute_due_at(w)};

	for (size_t i = 0; i < sizeof(ends_at_ms) / sizeof(ends_at_ms[0]); i++)
		if (is_due(w, s, ends_at_ms[i]))
			next_at(ends_at_ms[i], s->now_ms, next_ms);
}

/* Timers that do not run are 0. They result in instants of the past, which next_at() ignores. */
void burst_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms)
{
	wake_to_begin(w, s, next_ms);
	dispute_next_at(w, s->now_ms, next_ms);
	confirm_pace_next_at(w, s->now_ms, next_ms);
	if (next_turn_at(w) != 0) /* it is in the past if the caller was late for several turns */
		next_at(next_turn_at(w) > s->now_ms ? next_turn_at(w) : s->now_ms + 1, s->now_ms,
			next_ms);
	next_at(w->agreed_since_ms + (w->rule.gap_ms > 0 ? w->rule.gap_ms : 1), s->now_ms, next_ms);
	for (int i = 0; w->burst.goal != BURST_NONE && i < w->burst.rounds; i++) {
		next_at(burst_deadline(w, i), s->now_ms, next_ms);
		next_at(w->burst.settled_at_ms[i] + SETTLE_MS, s->now_ms, next_ms);
	}
}
