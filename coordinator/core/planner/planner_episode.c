// SPDX-License-Identifier: MIT
/* Updates the episode of an alert in one run of the planner (law 13 of planner.h). */
#include "coordinator/core/planner/planner_pass.h"

/*
 * With the default settings, a down alert replaces a flapping one just as EPISODE_STEADY_MS ends.
 * The page waits this much longer, so that the replacement does not interrupt its call.
 */
#define REPLACEMENT_GRACE_MS 20000

static bool is_failing(const struct planner_alert *alert)
{
	if (waking_is_threshold_alert(alert))
		return is_beyond_critical(alert);
	/* An outage that loses its votes has not improved. */
	return alert->outage.is_failing ||
	       (alert->blind && !alert->outage.has_votes && alert->outage.is_watched);
}

/*
 * Returns the start of the outage if it pages again now (episode.h), otherwise 0. A run for an
 * event defers this to the next one, because a recipient gets only one message per run.
 */
static int64_t worse_outage_since(struct planner_pass *r, const struct episode *e)
{
	const struct planner_alert *alert = r->alert;
	const struct outage *o = &alert->outage;
	int64_t wall_ms = episode_worse_wall_ms(e, o, alert->wall_ahead_ms);
	bool is_steady = wall_ms == e->resumed_wall_ms + EPISODE_STEADY_MS;

	if (wall_ms == INT64_MAX || outage_suspends(o, alert->kind) ||
		!outage_is_carried_by(o, alert->kind, alert->severity) ||
		o->clock.failing_at_ms == 0)
		return 0;
	wall_ms += is_steady ? REPLACEMENT_GRACE_MS : 0;
	if (wall_ms > r->now_wall_ms || alert->has_news) {
		next_at(r, wall_ms > r->now_wall_ms ? wall_ms : r->now_wall_ms + 1);
		return 0;
	}
	if (!waking_awaits_recheck(alert, wall_ms))
		return is_steady ? e->resumed_wall_ms : o->clock.total_at_ms + alert->wall_ahead_ms;
	r->result.recheck_wall_ms = wall_ms;
	next_at(r, r->now_wall_ms + WAKING_RECHECK_MS);
	return 0;
}

/* Whether a person acknowledges the alert in this run, with effect for all paged recipients. */
static bool is_being_acknowledged(const struct planner_pass *r)
{
	const struct planner_history *h = r->history;

	for (size_t i = 0; r->alert->by_customer && i < h->n_recipients; i++)
		if (h->recipients[i].is_provider_staff && planner_is_woken(&h->recipients[i]))
			return false;
	return r->alert->by_person && h->state == ALERT_OPEN &&
	       r->alert->state == ALERT_ACKNOWLEDGED;
}

/*
 * Reconstructs the episode of an alert that an older version stored, so that the same failure does
 * not page again after an upgrade.
 */
static struct episode reconstruct_episode(const struct planner_pass *r)
{
	const struct planner_history *h = r->history;
	bool flaps = alert_traits(r->alert->kind)->stands_for_down;

	for (size_t i = 0; i < h->n_recipients && (flaps || episode_applies(r->alert)); i++) {
		int64_t wait_ms = waking_after_ms(r->alert, r->routing, NULL);
		if (!planner_is_woken(&h->recipients[i]))
			continue;
		struct episode e = episode_begin(r->alert, wait_ms, h->recipients[i].wakes_wall_ms);
		if (flaps)
			e.calm_ms = wait_ms;
		return e;
	}
	return (struct episode){0};
}

void planner_update_episode(struct planner_pass *r)
{
	struct episode *e = &r->history->episode;

	if (e->is_unknown)
		*e = reconstruct_episode(r);
	if (r->alert->state == ALERT_CLOSED)
		*e = (struct episode){0};
	if (!e->is_open || r->alert->outage.unconfirmed)
		return;
	/*
	 * The timer alone must not end the episode: a damped alert cannot report the end yet, and
	 * the votes do not show whether a partial outage is over.
	 */
	bool stays_open = episode_applies(r->alert) ||
			  (r->alert->outage.is_partial && !waking_is_threshold_alert(r->alert));
	r->result.episode_ended =
		episode_update(e, is_failing(r->alert), stays_open, r->now_wall_ms);
	if (e->works_wall_ms != 0)
		next_at(r, e->works_wall_ms + e->calm_ms);
	r->worse_since_wall_ms = worse_outage_since(r, e);
	r->result.unbroken = r->worse_since_wall_ms != 0;
	if (r->result.unbroken && r->alert->outage.clock.total_at_ms != 0)
		e->was_total = true;
	/* Recipients now know the outage as partial, so a total one may page again. */
	if (outage_is_partial_kind(r->alert->kind) &&
		outage_supports(&r->alert->outage, r->alert->kind))
		e->was_total = false;
	if (r->result.unbroken || is_being_acknowledged(r)) {
		e->resumed_wall_ms = 0;
		e->known_wall_ms = r->now_wall_ms;
	}
}

bool planner_episode_delays_page(const struct planner_pass *r, const struct planner_target *channel)
{
	const struct planner_recipient *recipient =
		r->marks[channel - r->routing->targets].recipient;
	const struct outage *o = &r->alert->outage;

	if (!r->history->episode.is_open || r->history->episode.resumed_wall_ms == 0)
		return false;
	if (recipient && !recipient->unwoken)
		return false;
	return outage_is_carried_by(o, r->alert->kind, r->alert->severity) && !o->has_lasted &&
	       !o->is_partial;
}

bool planner_episode_withholds_update(
	const struct planner_pass *r, const struct planner_recipient *recipient)
{
	const struct episode *e = &r->history->episode;

	if (!e->is_open || !planner_is_woken(recipient))
		return false;
	if (recipient->wakes || r->alert->by_person)
		return false;
	return e->works_wall_ms != 0 || recipient->target->reach == REACH_WAKES;
}

void planner_end_episode(struct planner_pass *r)
{
	for (size_t i = 0; i < r->routing->n_targets; i++) {
		struct planner_recipient *recipient = r->marks[i].recipient;
		if (!recipient || !planner_is_woken(recipient) || recipient->wakes)
			continue;
		if (!recipient->target->is_pager && recipient->recoveries)
			recipient->due = MESSAGE_UPDATE;
		if (r->marks[i].can_wake) /* the lower severity pages this recipient too */
			continue;
		recipient->unwoken = true;
		recipient->joined = false;
		recipient->wakes_wall_ms = 0;
	}
}
