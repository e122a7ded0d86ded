// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/recheck.h"

#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

int64_t recheck_done_at(const struct watch *w)
{
	int64_t at_ms = watch_timing(w)->recheck.done_at_ms;

	if (w->rule.rounds == 0 || (!w->has_votes && !confirm_pace_allows_bursts(w)))
		return INT64_MAX;
	return at_ms != 0 ? at_ms : INT64_MIN;
}

/* Uses the votes and not w->burst, which may already be a later burst. */
bool recheck_has_timed_out(const struct watch *w)
{
	int64_t at_ms = recheck_done_at(w);
	/* During an outage only down votes count: one success does not recheck the other seats. */
	bool fails = watch_timing(w)->clock.failing.from_ms != 0;

	if (at_ms == INT64_MAX)
		return w->rule.rounds > 0;
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].last_counted;
		if (vote->present && vote->ended_at_ms >= at_ms &&
			(!fails || vote->verdict == VERDICT_DOWN))
			return false;
	}
	return at_ms != INT64_MIN;
}

void recheck_request(struct watch *w, int64_t at_ms)
{
	struct recheck *r = &watch_notes(w)->timing.recheck;

	if (r->requested_at_ms == 0 || at_ms > r->requested_at_ms)
		r->requested_at_ms = at_ms;
}

bool recheck_confirm_due(struct watch *w, int64_t at_ms, int64_t now_ms)
{
	struct recheck *r = &watch_notes(w)->timing.recheck;

	if (at_ms <= now_ms && at_ms <= recheck_done_at(w))
		return true;
	if (at_ms != INT64_MAX && (r->needed_at_ms == 0 || at_ms < r->needed_at_ms))
		r->needed_at_ms = at_ms;
	return false;
}

/*
 * The start of the newest burst; INT64_MIN: there is none, or it was cancelled by a budget, a rate
 * limit or w->held.
 */
static int64_t burst_started_at(const struct watch *w)
{
	return w->burst.rounds > 0 && w->denied_until_ms <= w->burst.started_at_ms
		       ? w->burst.started_at_ms
		       : INT64_MIN;
}

void recheck_update(struct watch *w, const struct evaluation *s)
{
	struct watch_timing *t = &watch_notes(w)->timing;
	uint64_t voters = t->clock.failing.from_ms != 0 ? s->down : s->down | s->working;
	int64_t at_ms = voters != 0 ? INT64_MAX : INT64_MIN;

	if (w->burst.goal == BURST_UP && s->decision != DECISION_DOWN && s->working != 0)
		return; /* the burst may yet confirm a recovery */
	for (int i = 0; i < w->n_voters; i++)
		if (voters >> i & 1 && s->ballot[i].vote.started_at_ms < at_ms)
			at_ms = s->ballot[i].vote.started_at_ms;
	if (burst_started_at(w) > at_ms && s->now_ms >= burst_deadline(w, 0))
		at_ms = burst_started_at(w);
	if (at_ms > recheck_done_at(w))
		t->recheck.done_at_ms = at_ms;
}

/* The earliest time after AFTER_MS whose recheck is needed or requested; INT64_MAX: none. */
static int64_t next_awaited_at(const struct watch *w, int64_t after_ms)
{
	const struct recheck *r = &watch_timing(w)->recheck;
	int64_t at_ms = INT64_MAX;

	if (r->needed_at_ms != 0)
		next_at(r->needed_at_ms, after_ms, &at_ms);
	if (r->requested_at_ms != 0)
		next_at(r->requested_at_ms, after_ms, &at_ms);
	return at_ms;
}

/*
 * Whether a recheck would replace the scheduled votes that are about to open an outage
 * (confirm_pace.h). In a partial outage other bursts fail by chance, and a recheck shows soonest
 * that it has become total, so there the previous recheck must have been in vain.
 */
static bool would_veto_outage(const struct watch *w, int64_t now_ms)
{
	return !w->down && confirm_pace_blocks_burst(w, now_ms) &&
	       (w->burst.rechecks || !partial_is_ongoing(w));
}

int64_t recheck_burst_at(const struct watch *w, int64_t now_ms)
{
	int64_t done_ms = recheck_done_at(w);
	int64_t at_ms = next_awaited_at(w, max_i64(burst_started_at(w), done_ms));

	if (w->burst.goal != BURST_NONE || !confirm_pace_allows_bursts(w) ||
		would_veto_outage(w, now_ms))
		return INT64_MAX;
	return max_i64(at_ms, w->denied_until_ms);
}

void recheck_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	next_at(watch_timing(w)->recheck.needed_at_ms, now_ms, next_ms);
	if (next_awaited_at(w, recheck_done_at(w)) == INT64_MAX)
		return;
	int64_t at_ms = recheck_burst_at(w, now_ms);
	next_at(at_ms > now_ms ? at_ms : now_ms + 1, now_ms, next_ms);
	next_at(burst_deadline(w, 0), now_ms, next_ms);
}
