// SPDX-License-Identifier: MIT
#include "coordinator/core/confirm_pace.h"

#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

/*
 * The gap between staggered checks. The minimum suits a limit of one request a second, and the
 * maximum bounds the delay of a confirmation.
 */
#define STAGGER_MIN_MS 1000
#define STAGGER_MAX_MS 5000
/* Scheduled checks override bursts after this time, in which each voter checks twice. */
#define STEADY_INTERVALS 2

/* ---- the pace */

/* Divides the time between two scheduled checks among the checks of a burst. */
static int64_t available_gap_ms(const struct watch *w)
{
	int64_t voters = w->n_voters > 0 ? w->n_voters : 1;

	return w->rule.interval_ms / voters / (w->rule.rounds * voters + 1);
}

int64_t confirm_pace_stagger_ms(const struct watch *w)
{
	int64_t ms = available_gap_ms(w);

	if (w->pace == PACE_TOGETHER)
		return 0;
	return max_i64(STAGGER_MIN_MS, min_i64(ms, STAGGER_MAX_MS));
}

bool confirm_pace_allows_bursts(const struct watch *w)
{
	return w->rule.rounds > 0 &&
	       (w->pace == PACE_TOGETHER ||
		       (w->pace == PACE_STAGGERED && available_gap_ms(w) >= STAGGER_MIN_MS));
}

/* The pace TRIED has overloaded the target: switches to the next slower one. */
static void slow_down(struct watch *w, enum confirm_pace tried, int64_t now_ms)
{
	if (tried < w->pace || tried == PACE_SCHEDULED)
		return;
	w->pace = (uint8_t)(tried + 1);
	w->paced_at_ms = now_ms;
}

/* ---- votes */

/* When the checks of the newest burst have all begun, even if it was cancelled. */
static int64_t burst_sent_at(const struct watch *w)
{
	return w->burst.rounds > 0 ? burst_round_at(w, w->burst.rounds - 1) + ROUND_SLACK_MS : 0;
}

/*
 * Handles a status 429 in a burst: slows the pace and cancels the burst. A staggered burst
 * tolerates a few, because its checks can coincide with scheduled ones by chance.
 */
static void handle_throttled_round(struct watch *w, int64_t now_ms)
{
	bool staggered = w->burst.stagger_ms > 0;

	if (staggered && ++w->burst.throttled < w->n_voters)
		return;
	slow_down(w, staggered ? PACE_STAGGERED : PACE_TOGETHER, now_ms);
	w->was_throttled = true;
	w->denied_until_ms = burst_sent_at(w);
	burst_cancel(w);
}

bool confirm_pace_filter_vote(struct watch *w, const struct watch_voter *v, int64_t round,
	struct vote *vote, int64_t now_ms)
{
	if (!vote_is_throttled(vote))
		return true;
	if (round != 0) {
		if (w->burst.goal != BURST_NONE && round >= w->burst.first_round)
			handle_throttled_round(w, now_ms);
		return false;
	}
	/* A voter's first check is unscheduled, except after a start of the coordinator. */
	if (!w->held && (!v->scheduled.present || v->scheduled.revision != w->rule.revision)) {
		slow_down(w, PACE_TOGETHER, now_ms);
		vote->verdict = VERDICT_NONE;
		vote->reason = REASON_INTERNAL_RATE_LIMITED;
		return true;
	}
	return vote->started_at_ms <= w->burst.started_at_ms ||
	       vote->started_at_ms >= burst_sent_at(w);
}

/* ---- scheduled checks that override bursts */

/* Whether the scheduled checks that began after SINCE_MS contradict the confirmed state. */
static bool scheduled_contradict_state(
	const struct watch *w, int64_t since_ms, int64_t now_ms, struct tally *tally)
{
	struct quorum_view view = watch_view(w, now_ms);
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	bool any = false;

	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].regular_verdict != VERDICT_NONE &&
			(w->voter[i].regular_verdict == VERDICT_DOWN) != w->down)
			any = true;
	if (!any)
		return false;
	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		ballots[i] = (struct ballot){v->seat, v->excluded,
			{.present = v->regular_started_ms > since_ms,
				.verdict = v->regular_verdict,
				.ended_at_ms = v->regular_started_ms + w->rule.timeout_ms,
				.revision = w->rule.revision}};
	}
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, fates, tally);
	enum decision decision = remembered_decide(w, &view, ballots, fates, tally);
	if (w->down)
		return decision == DECISION_UP || decision == DECISION_DEGRADED;
	return decision == DECISION_DOWN && tally->up + tally->warning == 0;
}

static int64_t override_at(const struct watch *w)
{
	return w->steady_since_ms + STEADY_INTERVALS * w->rule.interval_ms;
}

bool confirm_pace_blocks_burst(const struct watch *w, int64_t at_ms)
{
	return w->steady_since_ms != 0 && w->backoff_ms != 0 &&
	       at_ms >= override_at(w) - w->rule.interval_ms;
}

bool confirm_pace_update_override(struct watch *w, const struct evaluation *s)
{
	struct tally tally;

	if (w->pace != PACE_TOGETHER && w->burst.goal == BURST_NONE &&
		s->now_ms >= w->paced_at_ms + PACE_LASTS_MS) {
		w->pace = PACE_TOGETHER;
		w->was_throttled = false;
	}
	if (!confirm_pace_allows_bursts(w) ||
		!scheduled_contradict_state(w, w->decided_at_ms, s->now_ms, &tally)) {
		w->steady_since_ms = 0;
		return false;
	}
	if (w->steady_since_ms == 0)
		w->steady_since_ms = s->now_ms;
	if (s->now_ms < override_at(w) || w->burst.goal != BURST_NONE)
		return false;
	/*
	 * With a short interval, old votes are still fresh, so require checks that began after the
	 * contradiction did. The newest votes, including those of bursts, must agree too, because
	 * the alert cites them.
	 */
	if (s->decision == DECISION_UNDETERMINED || (s->decision == DECISION_DOWN) == w->down ||
		!scheduled_contradict_state(w, w->steady_since_ms, s->now_ms, &tally))
		return false;
	/* In a partial outage, bursts fail to confirm a recovery at any pace. */
	if (w->down && w->backoff_ms != 0 && tally.down == 0 && !partial_is_ongoing(w))
		slow_down(w, (enum confirm_pace)w->pace, s->now_ms);
	return true;
}

void confirm_pace_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	if (w->pace != PACE_TOGETHER)
		next_at(w->paced_at_ms + PACE_LASTS_MS, now_ms, next_ms);
	if (w->steady_since_ms == 0)
		return;
	next_at(override_at(w), now_ms, next_ms);
	for (int i = 0; i < w->n_voters; i++)
		next_at(w->voter[i].regular_started_ms + w->rule.timeout_ms +
				watch_fresh_ms(&w->rule) + 1,
			now_ms, next_ms);
}
