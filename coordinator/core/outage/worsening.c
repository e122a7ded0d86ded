// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/worsening.h"

#include "coordinator/core/outage/unjudged.h"
#include "coordinator/core/watch_internal.h"

/* Reuses the alert's action if there is one, so that an evaluation emits one event per alert. */
struct watch_action *worsening_report(
	const struct watch *w, struct evaluation *s, enum alert_kind kind, int64_t worse_since_ms)
{
	struct watch_action *action = s->reported[kind];

	if (!action) {
		action = s->reported[kind] = evaluation_act(s, WATCH_CHANGE);
		action->kind = kind;
		action->severity = w->slot[kind].severity;
		action->reason = alerting_reason(w, s, true);
	}
	action->worse_since_ms = worse_since_ms;
	action->is_relapse = false;
	return action;
}

static bool most_failures_are_bans(const struct watch *w, const struct evaluation *s)
{
	int balance = 0;

	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, true))
			balance += vote_is_ban(&s->ballot[i].vote) ? 1 : -1;
	return balance > 0;
}

/*
 * Whether this evaluation reports the outage anew, which sets the baseline for "worse". A down
 * alert that replaces a flapping one does not page again, so it must not reset a pending worsening.
 */
static bool sets_baseline(
	const struct evaluation *s, const struct worsening *state, enum alert_kind kind)
{
	const struct watch_action *action = s->reported[kind];

	return action &&
	       (kind != ALERT_DOWN || (action->type == WATCH_OPEN && state->severe_since_ms == 0));
}

static void report_worse_outage(struct watch *w, struct evaluation *s, struct watch_timing *t)
{
	struct worsening *state = &t->worsening;
	enum alert_kind kind = w->slot[ALERT_DOWN].open ? ALERT_DOWN
			       : state->is_announced    ? ALERT_FLAPPING
							: ALERT_UNDETERMINED;
	bool is_certain = t->clock.certain.from_ms != 0, ban = most_failures_are_bans(w, s);

	if (kind == ALERT_UNDETERMINED && w->slot[kind].severity != SEVERITY_CRITICAL) {
		/* A flapping alert can be acknowledged during a ban that it has not announced. */
		state->is_ban = w->slot[ALERT_FLAPPING].open && w->down && (state->is_ban || ban);
		state->is_disputed = false;
		state->severe_since_ms = 0;
		return;
	}
	if (sets_baseline(s, state, kind)) {
		state->is_ban = ban || (kind == ALERT_FLAPPING && state->is_ban);
		/* Only a success after the start of the outage disputes it. */
		state->is_disputed =
			!is_certain && t->clock.reached_at_ms > t->clock.failing.from_ms;
	}
	bool is_worse = (state->is_ban && !ban) || (state->is_disputed && is_certain);
	if (!is_worse || t->clock.failing.from_ms == 0)
		state->severe_since_ms = 0;
	else if (state->severe_since_ms == 0 && s->down != 0)
		state->severe_since_ms = s->now_ms;
	if (state->severe_since_ms == 0 || w->block != BLOCK_NONE ||
		!recheck_confirm_due(w, state->severe_since_ms + w->wake_after_ms, s->now_ms))
		return;
	worsening_report(w, s, kind, state->severe_since_ms);
	state->is_ban = ban;
	if (is_certain)
		state->is_disputed = false;
	state->severe_since_ms = 0;
}

/*
 * The outage clock without the outages that were already announced. It stays full for long after an
 * announcement, so from then on only the current outage counts.
 */
static struct outage_reading unannounced_reading(
	const struct watch *w, const struct worsening *state)
{
	struct outage_reading r = outage_clock_read(w);

	if (state->recovered_at_ms == 0)
		return r;
	if (r.failing_at_ms != 0 && r.failing_at_ms < w->down_since_ms)
		r.failing_at_ms = w->down_since_ms;
	if (r.certain_at_ms != 0 && r.certain_at_ms < w->down_since_ms)
		r.certain_at_ms = w->down_since_ms;
	return r;
}

static int64_t announcement_at(const struct watch *w, const struct worsening *state)
{
	return outage_clock_full_at(unannounced_reading(w, state), outage_clock_wait_ms(w));
}

int64_t worsening_due_at(const struct watch *w, int64_t *since_ms)
{
	const struct worsening *state = &watch_timing(w)->worsening;

	*since_ms = state->severe_since_ms;
	if (w->slot[ALERT_DOWN].open || state->is_announced)
		return *since_ms != 0 ? *since_ms + w->wake_after_ms : INT64_MAX;
	*since_ms = w->down_since_ms;
	return announcement_at(w, state);
}

static void report_flapping_outage(struct watch *w, struct evaluation *s, struct worsening *state)
{
	if (!w->slot[ALERT_FLAPPING].open) {
		state->is_announced = false;
	} else if (state->is_announced && !w->down) {
		state->is_announced = false;
		state->recovered_at_ms = s->now_ms;
		worsening_report(w, s, ALERT_FLAPPING, 0);
	} else if (!state->is_announced && w->down && !watch_is_blocked(w)) {
		state->is_announced =
			outage_clock_confirm_due(w, announcement_at(w, state), s->now_ms);
		if (state->is_announced)
			worsening_report(w, s, ALERT_FLAPPING, w->down_since_ms)->is_relapse = true;
	}
	if (!watch_timing(w)->clock.was_full)
		state->recovered_at_ms = 0;
}

/* Updates `reason` and `is_blocked`. The first success of a recovery does not end a ban. */
static void update_reason(
	const struct watch *w, const struct evaluation *s, struct worsening *state)
{
	bool was_blocked = state->is_blocked;

	if (!w->down && outage_clock_read(w).failing_at_ms == 0) {
		state->reason = REASON_OK;
		state->is_blocked = false;
		return;
	}
	if (s->down != 0 && s->working == 0)
		state->is_blocked = true;
	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, true) && !vote_is_ban(&s->ballot[i].vote))
			state->is_blocked = false;
	bool is_unblocked = was_blocked && !state->is_blocked;
	bool ban_became_error = state->is_ban && !most_failures_are_bans(w, s) && s->down != 0;
	if (state->reason == REASON_OK || is_unblocked || ban_became_error)
		state->reason = alerting_reason(w, s, true);
}

static void report_loss_of_votes(struct watch *w, struct evaluation *s, struct worsening *state)
{
	state->had_votes = w->slot[ALERT_UNDETERMINED].severity == SEVERITY_UNKNOWN &&
			   (state->had_votes || w->has_votes);
	if (!state->had_votes || w->has_votes || w->block != BLOCK_NONE ||
		!recheck_confirm_due(w, unjudged_silent_since(w) + w->wake_after_ms, s->now_ms))
		return;
	state->had_votes = false;
	worsening_report(w, s, ALERT_UNDETERMINED, unjudged_silent_since(w));
}

void worsening_update_alerts(struct watch *w, struct evaluation *s)
{
	struct watch_timing *t = &watch_notes(w)->timing;

	update_reason(w, s, &t->worsening);
	report_flapping_outage(w, s, &t->worsening);
	report_worse_outage(w, s, t);
	report_loss_of_votes(w, s, &t->worsening);
}
