// SPDX-License-Identifier: MIT
#include "coordinator/core/worsening.h"

#include "coordinator/core/unjudged.h"
#include "coordinator/core/watch_internal.h"

/* One evaluation makes at most one event for each alert. */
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

static bool is_ban(const struct watch *w, const struct evaluation *s)
{
	int balance = 0;

	for (int i = 0; i < w->n_voters; i++)
		if (evaluation_says(s, i, true))
			balance += vote_is_ban(&s->ballot[i].vote) ? 1 : -1;
	return balance > 0;
}

/* A down alert that replaces a flapping one wakes nobody again, so a change for the worse that is waiting has to outlast that. */
static bool begins_report(
	const struct evaluation *s, const struct worsening *n, enum alert_kind kind)
{
	const struct watch_action *action = s->reported[kind];

	return action &&
	       (kind != ALERT_DOWN || (action->type == WATCH_OPEN && n->severe_since_ms == 0));
}

static void follow_outage(struct watch *w, struct evaluation *s, struct watch_timing *t)
{
	struct worsening *n = &t->worsening;
	enum alert_kind kind = w->slot[ALERT_DOWN].open ? ALERT_DOWN
			       : n->is_announced        ? ALERT_FLAPPING
							: ALERT_UNDETERMINED;
	bool is_certain = t->clock.certain.from_ms != 0, ban = is_ban(w, s);

	if (kind == ALERT_UNDETERMINED && w->slot[kind].severity != SEVERITY_CRITICAL) {
		n->is_ban = n->is_disputed = false;
	} else if (begins_report(s, n, kind)) {
		n->is_ban = ban;
		/* A seat that has not checked since the beginning disputes nothing. */
		n->is_disputed = !is_certain && t->clock.reached_at_ms > t->clock.failing.from_ms;
	}
	bool is_worse = (n->is_ban && !ban) || (n->is_disputed && is_certain);
	if (!is_worse || t->clock.failing.from_ms == 0)
		n->severe_since_ms = 0;
	else if (n->severe_since_ms == 0 && s->down != 0)
		n->severe_since_ms = s->now_ms;
	if (n->severe_since_ms == 0 || w->block != BLOCK_NONE ||
		!recheck_await(w, n->severe_since_ms + w->wake.after_ms, s->now_ms))
		return;
	worsening_report(w, s, kind, n->severe_since_ms);
	n->is_ban = ban;
	n->is_disputed &= !is_certain;
	n->severe_since_ms = 0;
}

/* After the first announcement the clock stays full for long, so only the present outage counts. */
static struct outage_reading unannounced(const struct watch *w, const struct worsening *n)
{
	struct outage_reading r = outage_clock_read(w);

	if (n->recovered_at_ms == 0)
		return r;
	if (r.failing_at_ms != 0 && r.failing_at_ms < w->down_since_ms)
		r.failing_at_ms = w->down_since_ms;
	if (r.certain_at_ms != 0 && r.certain_at_ms < w->down_since_ms)
		r.certain_at_ms = w->down_since_ms;
	return r;
}

static int64_t announcement_at(const struct watch *w, const struct worsening *n)
{
	return outage_clock_full_at(unannounced(w, n), outage_clock_wait_ms(w));
}

int64_t worsening_due_at(const struct watch *w, int64_t *since_ms)
{
	const struct worsening *n = &watch_timing(w)->worsening;

	*since_ms = n->severe_since_ms;
	if (w->slot[ALERT_DOWN].open || n->is_announced)
		return *since_ms != 0 ? *since_ms + w->wake.after_ms : INT64_MAX;
	*since_ms = w->down_since_ms;
	return w->wake.is_set ? announcement_at(w, n) : INT64_MAX;
}

static void follow_flapping(struct watch *w, struct evaluation *s, struct worsening *n)
{
	if (!w->slot[ALERT_FLAPPING].open) {
		n->is_announced = false;
	} else if (n->is_announced && !w->down) {
		n->is_announced = false;
		n->recovered_at_ms = s->now_ms;
		worsening_report(w, s, ALERT_FLAPPING, 0);
	} else if (!n->is_announced && w->down && !watch_is_blocked(w)) {
		n->is_announced = outage_clock_await(w, announcement_at(w, n), s->now_ms);
		if (n->is_announced)
			worsening_report(w, s, ALERT_FLAPPING, w->down_since_ms)->is_relapse = true;
	}
	if (!watch_timing(w)->clock.was_full)
		n->recovered_at_ms = 0;
}

/* The first success of a recovery does not end a ban. */
static void follow_reason(const struct watch *w, const struct evaluation *s, struct worsening *n)
{
	bool was_blocked = n->is_blocked;

	if (!w->down && outage_clock_read(w).failing_at_ms == 0) {
		n->reason = REASON_OK;
		n->is_blocked = false;
		return;
	}
	n->is_blocked |= s->down != 0 && s->working == 0;
	for (int i = 0; i < w->n_voters; i++)
		n->is_blocked &= !evaluation_says(s, i, true) || vote_is_ban(&s->ballot[i].vote);
	if (n->reason == REASON_OK || (was_blocked && !n->is_blocked) ||
		(n->is_ban && !is_ban(w, s) && s->down != 0))
		n->reason = alerting_reason(w, s, true);
}

static void follow_undetermined(struct watch *w, struct evaluation *s, struct worsening *n)
{
	n->had_votes = w->slot[ALERT_UNDETERMINED].severity == SEVERITY_UNKNOWN &&
		       (n->had_votes || w->has_votes);
	if (!n->had_votes || w->has_votes || w->block != BLOCK_NONE ||
		!recheck_await(w, unjudged_silent_since(w) + w->wake.after_ms, s->now_ms))
		return;
	n->had_votes = false;
	worsening_report(w, s, ALERT_UNDETERMINED, unjudged_silent_since(w));
}

void worsening_apply(struct watch *w, struct evaluation *s)
{
	struct watch_timing *t = &watch_notes(w)->timing;

	if (!w->wake.is_set) {
		t->worsening = (struct worsening){0};
		return;
	}
	follow_reason(w, s, &t->worsening);
	follow_flapping(w, s, &t->worsening);
	follow_outage(w, s, t);
	follow_undetermined(w, s, &t->worsening);
}
