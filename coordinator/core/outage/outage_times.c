// SPDX-License-Identifier: MIT
/* Times before the boot of this machine are negative, so 0 ("none") needs a separate test. */
#include "coordinator/core/outage/outage_times.h"

#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

#define NEVER INT64_MAX

/* Maps 0 ("none") to a time before all others, for comparisons. */
static int64_t time_or_earliest(int64_t at_ms)
{
	return at_ms != 0 ? at_ms : -NEVER;
}

/* ---- the streaks of one voter */

static bool is_between(int64_t at_ms, int64_t from_ms, int64_t to_ms)
{
	return at_ms != 0 && at_ms > from_ms && at_ms < to_ms;
}

/*
 * Whether two checks with the same outcome belong to one streak. OTHER is the streak of the other
 * outcome.
 */
static bool is_same_streak(
	const struct watch *w, const struct streak *other, int64_t from_ms, int64_t to_ms)
{
	return to_ms - from_ms <= watch_fresh_ms(&w->rule) &&
	       !is_between(other->first_ms, from_ms, to_ms) &&
	       !is_between(other->last_ms, from_ms, to_ms);
}

void outage_times_record(const struct watch *w, struct watch_voter *v, const struct vote *vote)
{
	bool failed = vote->verdict == VERDICT_DOWN;
	struct streak *own = failed ? &v->failing : &v->working,
		      *other = failed ? &v->working : &v->failing;
	int64_t at_ms = vote->started_at_ms;

	if (vote->verdict < VERDICT_UP || vote->verdict > VERDICT_DOWN)
		return;
	if (at_ms > time_or_earliest(own->last_ms)) {
		if (own->last_ms == 0 || !is_same_streak(w, other, own->last_ms, at_ms))
			own->first_ms = at_ms;
		own->last_ms = at_ms;
	} else if (at_ms < own->first_ms && is_same_streak(w, other, at_ms, own->first_ms)) {
		own->first_ms = at_ms;
	}
	/*
	 * VOTE splits the other streak. Only its ends are known, so restart it at its last check.
	 */
	if (is_between(at_ms, other->first_ms, other->last_ms))
		other->first_ms = other->last_ms;
}

enum verdict outage_times_verdict(const struct watch *w, const struct vote *vote, int64_t now_ms)
{
	/*
	 * Ignore a status 429: a burst may have caused it, and that cannot be determined
	 * afterwards.
	 */
	if (vote->revision != w->rule.revision || vote_is_throttled(vote))
		return VERDICT_NONE;
	return (enum verdict)watch_admit(w, vote, now_ms).verdict;
}

void outage_times_record_late(
	struct watch *w, uint32_t key, const struct vote *vote, int64_t now_ms)
{
	int i = watch_find(w, key);

	if (i < 0 || outage_times_verdict(w, vote, now_ms) == VERDICT_NONE)
		return;
	struct vote taken = watch_admit(w, vote, now_ms);
	outage_times_record(w, &w->voter[i], &taken);
}

static bool last_check_failed(const struct watch_voter *v)
{
	return time_or_earliest(v->failing.last_ms) > time_or_earliest(v->working.last_ms);
}

static bool last_check_succeeded(const struct watch_voter *v)
{
	return time_or_earliest(v->working.last_ms) > time_or_earliest(v->failing.last_ms);
}

/* ---- seats */

/*
 * VALUES has a number for each voter. Returns the lowest limit such that the voters at or below it
 * make up SEATS seats; NEVER: there is none. With one voter per seat, this is the SEATS-th smallest
 * value.
 */
static int64_t nth_smallest_by_seat(const struct watch *w, const int64_t *values, int seats)
{
	const struct quorum_view view = {0};
	struct ballot ballots[VOTERS_MAX];
	int64_t lowest = NEVER;
	struct tally tally;

	for (int candidate = 0; candidate < w->n_voters; candidate++) {
		if (values[candidate] >= lowest)
			continue;
		for (int i = 0; i < w->n_voters; i++)
			ballots[i] = (struct ballot){w->voter[i].seat, w->voter[i].excluded,
				{.present = values[i] <= values[candidate],
					.verdict = VERDICT_DOWN}};
		quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, NULL, &tally);
		if (tally.down >= seats)
			lowest = values[candidate];
	}
	return lowest;
}

/* The latest time at or after which a quorum of seats had a failed check; -NEVER: none. */
static int64_t quorum_failed_until(const struct watch *w)
{
	int64_t negated[VOTERS_MAX];

	for (int i = 0; i < w->n_voters; i++)
		negated[i] = -time_or_earliest(w->voter[i].failing.last_ms);
	return max_i64(-nth_smallest_by_seat(w, negated, w->rule.quorum.down),
		time_or_earliest(w->failed_at_ms));
}

/* ---- the beginning */

/* Since when q of the seats that say down in S have failed. */
static int64_t quorum_failing_since(const struct watch *w, const struct evaluation *s)
{
	int64_t first_ms[VOTERS_MAX];

	for (int i = 0; i < w->n_voters; i++)
		first_ms[i] = evaluation_has_vote(s, i, true) && last_check_failed(&w->voter[i])
				      ? w->voter[i].failing.first_ms
				      : NEVER;
	return nth_smallest_by_seat(w, first_ms, w->rule.quorum.down);
}

/*
 * Records since when a quorum has failed. The streaks alone would lose that time when one seat
 * recovers while another begins to fail.
 */
static void update_onset(struct watch *w, const struct evaluation *s)
{
	int64_t since_ms = s->decision == DECISION_DOWN ? quorum_failing_since(w, s) : NEVER;

	if (since_ms == NEVER) {
		w->onset_ms = w->onset_noticed_ms = 0;
		return;
	}
	if (w->onset_ms == 0)
		w->onset_noticed_ms = s->now_ms;
	if (w->onset_ms == 0 || since_ms < w->onset_ms)
		w->onset_ms = since_ms;
}

/*
 * Discards the failures before the newest burst if second opinions have attributed them to the
 * probes (OPINIONS_DECIDE).
 */
static void forget_overruled(struct watch *w)
{
	if (w->rule.opinions != OPINIONS_DECIDE || !w->opinions || !w->opinions->overruled)
		return;
	w->onset_ms = 0;
	for (int i = 0; i < w->n_voters; i++) {
		struct streak *failing = &w->voter[i].failing;
		if (failing->last_ms <= w->burst.started_at_ms)
			failing->first_ms = failing->last_ms;
	}
}

void outage_times_update(struct watch *w, const struct evaluation *s)
{
	int64_t oldest_ms = NEVER;

	if (!w->down) {
		forget_overruled(w);
		update_onset(w, s);
	}
	if (s->decision != DECISION_DOWN)
		return;
	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, true) && s->ballot[i].vote.started_at_ms < oldest_ms)
			oldest_ms = s->ballot[i].vote.started_at_ms;
	w->failed_at_ms = max_i64(oldest_ms, time_or_earliest(w->failed_at_ms));
}

int64_t outage_times_clamp_start(const struct watch *w, int64_t at_ms)
{
	return max_i64(at_ms, time_or_earliest(w->excused_until_ms));
}

void outage_times_exclude_before(struct watch *w, int64_t at_ms)
{
	w->excused_until_ms = outage_times_clamp_start(w, at_ms);
	if (w->down && !w->slot[ALERT_DOWN].open)
		w->down_since_ms = outage_times_clamp_start(w, w->down_since_ms);
}

/* ---- the end */

static int64_t recovered_at(const struct watch *w, int64_t now_ms)
{
	const struct quorum_rule *rule = &w->rule.quorum;
	int needed = (int)max_i64(rule->up, rule->seats - rule->down + 1);
	int64_t first_ms[VOTERS_MAX], end_ms = now_ms;

	for (int i = 0; i < w->n_voters; i++)
		first_ms[i] =
			last_check_succeeded(&w->voter[i]) && w->voter[i].excluded == EXCLUDED_NOT
				? w->voter[i].working.first_ms
				: NEVER;
	/* Successes from a time when too few seats voted do not date the recovery. */
	int64_t enough_ms = nth_smallest_by_seat(w, first_ms, needed);
	int64_t after_ms = max_i64(quorum_failed_until(w),
		(enough_ms != NEVER ? enough_ms : now_ms) - watch_fresh_ms(&w->rule));
	for (int i = 0; i < w->n_voters; i++)
		if (first_ms[i] > after_ms && first_ms[i] < end_ms)
			end_ms = first_ms[i];
	return end_ms;
}

void outage_times_record_change(struct watch *w, int64_t now_ms)
{
	if (w->down) {
		int64_t since_ms = w->onset_ms != 0 ? w->onset_ms : now_ms;
		w->down_since_ms = outage_times_clamp_start(
			w, max_i64(since_ms, time_or_earliest(w->up_since_ms)));
		w->up_since_ms = 0;
		return;
	}
	/* Only outage_times_restore() sets up_since_ms during an outage. */
	if (w->up_since_ms == 0 || w->up_since_ms < quorum_failed_until(w))
		w->up_since_ms = max_i64(recovered_at(w, now_ms), w->down_since_ms);
	w->onset_ms = w->onset_noticed_ms = 0;
}

/* ---- after a restart */

bool outage_times_restore(struct watch *w, bool down, int64_t since_ms)
{
	int64_t worked_ms[VOTERS_MAX];

	if (!down) {
		if (quorum_failed_until(w) > since_ms)
			return false;
		w->up_since_ms = max_i64(since_ms, w->down_since_ms);
		return true;
	}
	if (!w->down)
		return false;
	if (since_ms >= w->down_since_ms)
		return true;
	for (int i = 0; i < w->n_voters; i++)
		worked_ms[i] = time_or_earliest(w->voter[i].working.last_ms);
	if (nth_smallest_by_seat(w, worked_ms, w->rule.quorum.down) > since_ms)
		return false;
	w->down_since_ms = since_ms;
	return true;
}

bool outage_times_resume_delay(struct watch *w, int64_t started_at_ms, int64_t now_ms)
{
	struct alert_slot *slot = &w->slot[ALERT_DOWN];
	int64_t *timer_ms = w->down ? &slot->since_ms : &slot->clear_since_ms;
	int64_t changed_ms = w->down ? w->down_since_ms : w->up_since_ms;
	int64_t delay_ms = w->down ? w->rule.after_ms : w->rule.recovered_after_ms;

	if (slot->open == w->down || *timer_ms == 0 || changed_ms == 0 ||
		changed_ms >= started_at_ms)
		return false;
	/*
	 * Backdate the timer by at most the delay, so that the coordinator's downtime is not
	 * reported as time for which the alert was suppressed.
	 */
	int64_t from_ms = max_i64(changed_ms, now_ms - delay_ms);
	if (from_ms == 0) /* 0 would mean that the timer is stopped */
		from_ms = -1;
	if (from_ms >= *timer_ms)
		return false;
	*timer_ms = from_ms;
	return true;
}
