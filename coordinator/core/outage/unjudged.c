// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/unjudged.h"

#include "coordinator/core/tolerance.h"
#include "coordinator/core/watch_internal.h"

bool unjudged_most_fail(const struct watch *w, const struct tally *tally)
{
	int others = tally->up + tally->warning + tally->split, kind = w->rule.proof.down_kind;

	return tally->down > others &&
	       (others == 0 || kind == SHARE_MAJORITY || kind == SHARE_AUTO);
}

bool unjudged_applies(const struct watch *w, enum decision decision, const struct tally *tally)
{
	if (decision == DECISION_UNDETERMINED || tolerance_margin(&w->rule.quorum, tally) < 0)
		return true;
	return decision != DECISION_DOWN && unjudged_most_fail(w, tally);
}

int64_t unjudged_silent_since(const struct watch *w)
{
	int64_t at_ms = INT64_MIN;

	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].last_counted;
		if (vote->present && vote->started_at_ms > at_ms)
			at_ms = vote->started_at_ms;
	}
	return at_ms != INT64_MIN ? at_ms + w->rule.interval_ms : 0;
}

bool unjudged_has_no_up_vote(enum decision decision, const struct tally *tally)
{
	return decision == DECISION_UNDETERMINED && tally->up + tally->warning == 0;
}

static bool has_valid_down_vote(const struct watch *w)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].excluded == EXCLUDED_NOT &&
			w->voter[i].last_counted.verdict == VERDICT_DOWN)
			return true;
	return false;
}

/* Whether the remaining votes show an outage, which makes the alert critical (rule 3). */
static bool is_seen_down(struct watch *w, const struct evaluation *s)
{
	struct outage_reading clock = outage_clock_read(w);
	int64_t wait_ms = w->rule.undetermined_after_ms;
	bool lacks_up = s->tally.up + s->tally.warning == 0;

	if (w->slot[ALERT_UNDETERMINED].severity == SEVERITY_CRITICAL) {
		if (s->tally.down > 0)
			return lacks_up || clock.failing_at_ms != 0;
		return lacks_up && remembered_count_down_seats(w, s) > 0 && has_valid_down_vote(w);
	}
	if (s->tally.down == 0)
		return false;
	if (outage_clock_wait_ms(w) < wait_ms)
		wait_ms = outage_clock_wait_ms(w);
	return !watch_is_blocked(w) &&
	       outage_clock_confirm_due(w, outage_clock_full_at(clock, wait_ms), s->now_ms);
}

/* The number of voters from which a first result can still be expected. */
static int count_awaited_voters(const struct watch *w)
{
	int n = 0;

	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		if (v->suspect != SUSPECT_NOT || v->excluded != EXCLUDED_NOT)
			continue;
		if (!v->scheduled.present || v->inherited ||
			v->scheduled.revision != w->rule.revision)
			n++;
	}
	return n;
}

/*
 * Whether an outage opens the alert before undetermined_after. Votes that are about to arrive, as
 * after an edit, are awaited.
 */
static bool may_open_early(const struct watch *w, int64_t now_ms)
{
	if (now_ms < unjudged_awaits_votes_until(w))
		return false;
	if (w->down && w->slot[ALERT_FLAPPING].open)
		return false;
	return w->rule.undetermined_after_ms <=
	       watch_undetermined_after_ms(w->rule.interval_ms, -1);
}

/*
 * Allows the time of two checks. After a start, the other voters may not check until the first
 * failure triggers a burst, so the wait then counts from that failure.
 */
int64_t unjudged_awaits_votes_until(const struct watch *w)
{
	int64_t from_ms = w->undetermined_since_ms;

	if (from_ms == 0)
		return INT64_MAX;
	if (w->split_since_ms > from_ms && count_awaited_voters(w) > 0)
		from_ms = w->split_since_ms;
	return from_ms + 2 * (w->rule.timeout_ms + ROUND_SLACK_MS);
}

enum severity unjudged_decide_alert_severity(struct watch *w, const struct evaluation *s)
{
	bool stays_open =
		w->undetermined_since_ms != 0 && w->has_votes && w->slot[ALERT_UNDETERMINED].open;
	bool is_due = stays_open ||
		      lasted(w->undetermined_since_ms, w->rule.undetermined_after_ms, s->now_ms);

	if ((is_due || may_open_early(w, s->now_ms)) && is_seen_down(w, s))
		return SEVERITY_CRITICAL;
	return is_due ? SEVERITY_UNKNOWN : SEVERITY_NONE;
}

bool unjudged_lacks_quorum(const struct watch *w, int margin, int64_t seated_at_ms, int64_t now_ms)
{
	if (margin < 0 && now_ms - seated_at_ms <= watch_fresh_ms(&w->rule))
		margin += count_awaited_voters(w);
	return margin < 0;
}
