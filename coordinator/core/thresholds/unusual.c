// SPDX-License-Identifier: MIT
#include "coordinator/core/thresholds/unusual.h"

#include "quorate/duration.h"
#include "quorate/minmax.h"

/* ---- limits */

/*
 * The usual times change an hour after midnight UTC, when the last results of the day have been
 * rolled up.
 */
struct unusual_span unusual_span_at(const struct monitor *m, int64_t wall_ms)
{
	int64_t to_s = (wall_ms - HOUR_MS) / DAY_MS * DAY_S, from_s = to_s - UNUSUAL_DAYS * DAY_S;
	int64_t retargeted_s = (m->retargeted_wall_ms + HOUR_MS - 1) / HOUR_MS * HOUR_S;
	int64_t until_ms = to_s * 1000 + DAY_MS + HOUR_MS;

	if (m->retargeted_wall_ms <= wall_ms && retargeted_s > from_s)
		from_s = min_i64(retargeted_s, to_s);
	else if (m->retargeted_wall_ms > wall_ms && m->retargeted_wall_ms < until_ms)
		until_ms = m->retargeted_wall_ms;
	return (struct unusual_span){from_s, to_s, until_ms};
}

int unusual_hour_of(int64_t wall_ms)
{
	return (int)((wall_ms % DAY_MS + DAY_MS) % DAY_MS / HOUR_MS);
}

bool unusual_is_on(const struct unusual_policy *policy)
{
	return policy->factor > 0 && policy->for_ms > 0;
}

int64_t unusual_limit_us(const struct unusual_policy *policy, int64_t usual_us)
{
	int64_t scaled_us = (int64_t)((double)usual_us * policy->factor);

	if (usual_us < 0)
		return usual_us;
	return max_i64(scaled_us, usual_us + UNUSUAL_MARGIN_US);
}

/* ---- one voter */

/*
 * Adds a check to the window of VOTER. Returns whether the median has contradicted its state for
 * long enough.
 */
static bool update_window(struct unusual_voter *voter, const struct watch *w,
	const struct unusual_sample *sample, const struct vote *vote)
{
	int64_t gap_ms = vote->started_at_ms - voter->last_at_ms;

	voter->was_above = sample->response_us > sample->limit_us;
	if (sample->limit_us == UNUSUAL_NONE) {
		voter->contradicting = 0;
		return voter->slow;
	}
	/*
	 * Nothing is known about a long silence or outage, so it does not count as time beyond the
	 * limit.
	 */
	if (gap_ms > sample->for_ms && gap_ms > 2 * watch_fresh_ms(&w->rule))
		voter->contradicting = 0;
	if (voter->was_above == voter->slow) {
		if (voter->contradicting > 0 && ++voter->agreeing >= voter->contradicting)
			voter->contradicting = 0;
		return false;
	}
	if (voter->contradicting++ == 0) {
		voter->agreeing = 0;
		voter->window_at_ms = vote->started_at_ms;
	}
	return voter->contradicting >= UNUSUAL_CHECKS &&
	       vote->ended_at_ms - voter->window_at_ms >= sample->for_ms;
}

static enum unusual_change count_sample(struct unusual_voter *voter, const struct watch *w,
	const struct unusual_sample *sample, const struct vote *vote)
{
	bool has_changed = update_window(voter, w, sample, vote);

	voter->last_at_ms = vote->started_at_ms;
	if (has_changed) {
		voter->slow = !voter->slow;
		voter->since_ms = voter->window_at_ms;
		voter->contradicting = 0;
	}
	if (voter->slow && (has_changed || voter->first_limit_us == 0))
		voter->first_limit_us = sample->limit_us;
	if (!has_changed)
		return UNUSUAL_SAME;
	if (voter->slow)
		return UNUSUAL_BEGAN;
	bool limit_has_risen =
		sample->limit_us == UNUSUAL_NONE ||
		(voter->first_limit_us > 0 && sample->response_us > voter->first_limit_us);
	return limit_has_risen ? UNUSUAL_LIMIT_RAISED : UNUSUAL_RECOVERED;
}

/* A fixed threshold that was crossed keeps its severity and its reason. */
static void add_slow_warning(struct vote *vote)
{
	if (vote->severity[THRESHOLD_SLOW] >= SEVERITY_WARNING)
		return;
	vote->unusual = true;
	vote->severity[THRESHOLD_SLOW] = SEVERITY_WARNING;
	if (vote->verdict == VERDICT_UP) {
		vote->verdict = VERDICT_WARNING;
		vote->reason = REASON_SLOW_UNUSUAL;
	}
}

enum unusual_change unusual_evaluate(struct unusual_voter *voter, const struct watch *w,
	const struct unusual_sample *sample, bool scheduled, struct vote *vote)
{
	bool works = vote->verdict == VERDICT_UP || vote->verdict == VERDICT_WARNING;
	enum unusual_change change = UNUSUAL_SAME;

	if (sample->for_ms == 0 || !works || vote->revision != w->rule.revision)
		return UNUSUAL_SAME;
	if (!voter->known)
		*voter = (struct unusual_voter){.known = true,
			.slow = w->slot[ALERT_SLOW].open && sample->limit_us != UNUSUAL_NONE,
			.last_at_ms = vote->started_at_ms - 1};
	if (scheduled && sample->response_us >= 0 && sample->limit_us != UNUSUAL_PENDING &&
		vote->started_at_ms > voter->last_at_ms)
		change = count_sample(voter, w, sample, vote);
	if (voter->slow && (voter->was_above || w->slot[ALERT_SLOW].open))
		add_slow_warning(vote);
	return change;
}
