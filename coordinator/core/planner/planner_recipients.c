// SPDX-License-Identifier: MIT
/* Follows one step to its channels, and marks the message that each of them gets (laws 1, 2 and 10 of planner.h). */
#include "coordinator/core/planner/planner_pass.h"

#include <string.h>

const struct planner_target *planner_find_channel(
	const struct planner_routing *routing, const char *name)
{
	const struct planner_target *successor = NULL;

	for (size_t i = 0; i < routing->n_targets; i++) {
		const struct planner_target *target = &routing->targets[i];
		if (target->type != TARGET_CHANNEL)
			continue;
		if (strcmp(target->name, name) == 0)
			return target;
		if (!successor && strings_have(&target->formerly, name))
			successor = target;
	}
	return successor;
}

const struct planner_route *planner_find_route(
	const struct planner_routing *routing, const char *name)
{
	for (size_t i = 0; name && i < routing->n_routes; i++)
		if (strcmp(routing->routes[i].name, name) == 0)
			return &routing->routes[i];
	return NULL;
}

static bool has_moved(const struct planner_recipient *one)
{
	return one->address != 0 && one->target->address != 0 &&
	       one->address != one->target->address;
}

/* An unbroken outage is no news to somebody who has been woken during it. */
static bool is_woken_again(const struct planner_pass *r, const struct planner_recipient *one)
{
	return r->wakes_again &&
	       (r->unbroken_wall_ms == 0 || one->wakes_wall_ms <= r->unbroken_wall_ms);
}

void planner_recall_recipients(struct planner_pass *r)
{
	struct planner_history *h = r->history;
	size_t kept = 0;
	bool has_woken = false;

	for (size_t i = 0; i < r->routing->n_targets; i++)
		r->marks[i] = (struct planner_mark){0};
	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient one = h->recipients[i];
		if (!one.notified)
			continue;
		one.target = planner_find_channel(r->routing, one.channel);
		one.due = MESSAGE_NONE;
		one.wakes = one.invites = one.on_duty = false;
		one.relieved = true;
		one.rota = NULL;
		one.shift = NULL;
		if (one.target) {
			struct planner_mark *mark = &r->marks[one.target - r->routing->targets];
			if (r->wakes && has_moved(&one))
				continue;
			if (one.address == 0)
				one.address = one.target->address;
			one.is_providers = reaches_provider(
				one.foreign ? planner_find_route(r->routing, one.route) : NULL,
				one.target);
			one.unwoken |=
				is_woken_again(r, &one) && (one.is_providers || !r->only_provider);
			one.unwoken &= one.target->reach >= REACH_BOTH;
			r->has_only_joined |= one.joined;
			has_woken |= one.target->reach >= REACH_BOTH && !one.unwoken && !one.joined;
			if (one.unwoken) /* this run plans it anew */
				one.wakes_wall_ms = 0;
			if (mark->recipient) { /* two channels have become one */
				mark->recipient->recoveries |= one.recoveries;
				continue;
			}
			mark->recipient = &h->recipients[kept];
			one.channel = one.target->name;
		}
		h->recipients[kept++] = one;
	}
	h->n_recipients = kept;
	r->has_only_joined &= !has_woken;
}

/* A channel that several steps name gets its opening from the earliest one. */
static void plan_opening(
	struct planner_pass *r, struct planner_recipient *one, const struct planner_lead *lead)
{
	int64_t at_wall_ms = lead->due ? r->now_wall_ms : lead->at_wall_ms;

	if (at_wall_ms >= one->at_wall_ms)
		return;
	one->at_wall_ms = at_wall_ms;
	one->route = lead->route ? lead->route->name : NULL;
	one->rota = lead->rota;
	one->shift = lead->shift;
	if (!lead->due)
		return;
	one->notified = true;
	one->due = MESSAGE_OPENING;
	r->result.stepped = true;
}

/* Whether LEAD could wake CHANNEL, but no check has followed the end of the wait: WALL_MS, the step, a shift or a mute. Requests the check. */
static bool awaits_recheck(struct planner_pass *r, const struct planner_target *channel,
	const struct planner_lead *lead, int64_t wall_ms)
{
	const struct planner_recipient *one = r->marks[channel - r->routing->targets].recipient;

	if (wall_ms == 0)
		return false;
	if (lead->route && lead->at_wall_ms + lead->late_ms > wall_ms)
		wall_ms = lead->at_wall_ms + lead->late_ms;
	if (lead->shift && lead->shift->from_wall_ms > wall_ms)
		wall_ms = lead->shift->from_wall_ms;
	if (r->history->resumed_wall_ms > wall_ms)
		wall_ms = r->history->resumed_wall_ms;
	if (wall_ms > r->now_wall_ms || !r->result.active || (one && !one->unwoken) ||
		!waking_awaits_recheck(r->alert, wall_ms))
		return false;
	if (r->result.recheck_wall_ms == 0 || wall_ms < r->result.recheck_wall_ms)
		r->result.recheck_wall_ms = wall_ms;
	return true;
}

/*
 * A target is often slow just after an outage, so a symptom that has woken nobody waits anew when it resumes. So does the alert of
 * an objective, which resumes with each outage. 0: it need not.
 */
static int64_t settled_wall_ms(const struct planner_pass *r, const struct waking_way *way)
{
	const struct planner_recipient *one =
		r->marks[way->channel - r->routing->targets].recipient;
	const struct planner_wake *wake = waking_option(r->alert, r->routing, way->route);

	if (!wake->is_set ||
		!(outage_displaces(&r->alert->outage, r->alert->kind) ||
			waking_follows_outages(r->alert, way)) ||
		r->history->resumed_wall_ms == 0 || (one && !one->unwoken))
		return 0;
	return r->history->resumed_wall_ms + wake->after_ms;
}

/* Law 12. The person who passes an alert on has heard of it, so the next one need not wait either. */
static bool joins(const struct planner_pass *r, const struct planner_target *channel,
	const struct planner_lead *lead)
{
	const struct planner_recipient *one = r->marks[channel - r->routing->targets].recipient;

	if (one && !one->unwoken)
		return one->joined;
	return strings_have(&r->alert->joins, channel->name) ||
	       (r->passer && r->has_only_joined && lead->follows_waking);
}

/* LEAD as it applies to waking CHANNEL. Its time is WAKING_NEVER if it does not. */
static struct planner_lead waking_lead(
	struct planner_pass *r, const struct planner_target *channel, struct planner_lead lead)
{
	bool has_woken = lead.clock && lead.clock->has_woken;
	const struct waking_way way = {.routing = r->routing,
		.route = lead.route,
		.channel = channel,
		.has_woken = has_woken && !r->has_only_joined,
		.has_joined = has_woken && r->has_only_joined,
		.episode = &r->history->episode,
		.informs_nobody = r->informs_nobody[channel->foreign]};
	int64_t earliest_wall_ms =
		channel->reach >= REACH_BOTH && !planner_episode_spares(r, channel)
			? waking_wall_ms(r->alert, &way)
			: WAKING_NEVER;

	r->withholds_waking |= channel->reach >= REACH_BOTH &&
			       (earliest_wall_ms == WAKING_NEVER ||
				       (r->alert->outage.clock.failing_at_ms != 0 &&
					       r->alert->outage.clock.certain_at_ms == 0));
	if (!has_woken && earliest_wall_ms < settled_wall_ms(r, &way))
		earliest_wall_ms = settled_wall_ms(r, &way);
	if (earliest_wall_ms != WAKING_NEVER && joins(r, channel, &lead)) {
		lead.joins = earliest_wall_ms > r->now_wall_ms ||
			     (!way.has_woken && waking_awaits_recheck(r->alert, earliest_wall_ms));
		earliest_wall_ms = waking_retry_wall_ms(r->alert, &way);
		if (earliest_wall_ms <= r->now_wall_ms)
			earliest_wall_ms = 0;
		if (!has_woken && !lead.follows_waking && lead.at_wall_ms > r->now_wall_ms &&
			lead.at_wall_ms <= r->now_wall_ms + JOIN_AHEAD_MS)
			lead.at_wall_ms = r->now_wall_ms;
	}
	/* A step that law 11 has brought forward is due at once. */
	if ((!way.has_woken || lead.clock->ahead_ms == 0) &&
		awaits_recheck(r, channel, &lead, earliest_wall_ms))
		earliest_wall_ms = r->now_wall_ms + WAKING_RECHECK_MS;
	if (!has_woken && waking_option(r->alert, r->routing, lead.route)->is_set &&
		earliest_wall_ms < reading_wall_ms(r))
		earliest_wall_ms = reading_wall_ms(r);
	lead.at_wall_ms += lead.late_ms;
	if (lead.at_wall_ms < earliest_wall_ms)
		lead.at_wall_ms = earliest_wall_ms;
	lead.due = r->wakes && !r->alert->covered && lead.at_wall_ms <= r->now_wall_ms;
	lead.repeats = lead.due && lead.is_later &&
		       lead.at_wall_ms - lead.clock->zero_wall_ms > lead.clock->done_ms;
	if (r->result.active)
		next_at(r, lead.at_wall_ms);
	return lead;
}

/* Sends ONE, which has its opening, what the step or the periodic reminder adds. */
static void remind(
	struct planner_pass *r, struct planner_recipient *one, const struct planner_lead *lead)
{
	const struct episode *e = &r->history->episode;
	bool awaits_end = e->is_open && e->works_wall_ms != 0 && planner_is_woken(one);
	bool is_time = r->result.reminded && !awaits_end;

	r->result.stepped |= lead->repeats;
	if (lead->repeats || (is_time && (!lead->route || lead->route->reminders)))
		one->due = MESSAGE_REMINDER;
}

/* LEAD is due, and may wake ONE. */
static void wake(
	struct planner_pass *r, struct planner_recipient *one, const struct planner_lead *lead)
{
	bool owed = one->unwoken && (r->worse || !one->unreachable);

	if (one->due != MESSAGE_OPENING && one->due != MESSAGE_WAKING) {
		one->due = one->wakes ? one->due : MESSAGE_NONE;
		if (owed && r->has_update && !r->worse) /* a recipient gets one message in a run */
			next_at(r, r->now_wall_ms + 1);
		else if (owed)
			one->due = MESSAGE_WAKING;
		else
			remind(r, one, lead);
		r->result.stepped |= one->due == MESSAGE_WAKING && !r->has_update;
	}
	one->wakes = one->due != MESSAGE_NONE;
	const struct planner_wake *option = waking_option(r->alert, r->routing, lead->route);
	one->invites |= one->wakes && option->is_set;
	if (one->wakes && option->is_set && !r->history->episode.is_open &&
		episode_applies(r->alert))
		r->history->episode = episode_begin(r->alert, option->after_ms, r->now_wall_ms);
	if (one->wakes && one->unwoken)
		one->joined = lead->joins;
	one->unwoken &= !one->wakes;
}

static void summarize(const struct planner_pass *r, const struct planner_recipient *one,
	const struct planner_lead *lead, bool wakes)
{
	struct step_audience *audience = wakes ? &lead->summary->woken : &lead->summary->informed;
	const struct planner_target *passer = r->passer;
	bool is_passer =
		passer && (one->target == passer ||
				  (passer->person != 0 && passer->person == one->target->person));

	if (audience->at_wall_ms == 0 || lead->at_wall_ms < audience->at_wall_ms)
		audience->at_wall_ms = lead->at_wall_ms;
	audience->has_other |= !is_passer && !one->unreachable;
	lead->summary->has_passer |= is_passer;
}

static struct planner_recipient *name_recipient(
	struct planner_pass *r, size_t index, const struct planner_route *route)
{
	const struct planner_target *channel = &r->routing->targets[index];
	struct planner_mark *mark = &r->marks[index];

	if (!mark->recipient) {
		mark->recipient = &r->history->recipients[r->history->n_recipients++];
		*mark->recipient = (struct planner_recipient){.channel = channel->name,
			.target = channel,
			.at_wall_ms = INT64_MAX,
			.address = channel->address,
			.foreign = channel->foreign,
			.unwoken = channel->reach >= REACH_BOTH,
			.relieved = true};
	}
	struct planner_recipient *one = mark->recipient;
	if (!mark->named)
		one->reminders = one->customer_links = false;
	mark->named = true;
	one->is_providers |= reaches_provider(route, channel);
	one->recoveries |= !route || route->recoveries;
	one->reminders |= !route || route->reminders;
	one->customer_links |= route && route->customer_links;
	return one;
}

static void reach_channel(struct planner_pass *r, size_t index, const struct planner_lead *lead)
{
	const struct planner_target *channel = &r->routing->targets[index];
	bool is_program = channel->reach == REACH_PROGRAM;
	unsigned ignored = channel->ignored_kinds |
			   (channel->optional_kinds & ~(lead->route ? lead->route->kinds : 0));

	if (((is_program ? r->kinds : r->people_kinds) & ~ignored) == 0 ||
		(lead->route && (is_program ? r->skips_programs : r->skips_people)))
		return;
	if (is_absorbed_for(r, channel)) {
		r->is_represented = true;
		return;
	}
	if (lead->part == (channel->waits ? TO_PROMPT : TO_WAITING))
		return;
	const struct planner_lead waking = waking_lead(r, channel, *lead);
	bool can_wake = waking.at_wall_ms != WAKING_NEVER;
	if (waking.due && !lead->follows_waking && strings_have(&r->alert->awake, channel->name) &&
		waking_follows_outages(
			r->alert, &(struct waking_way){.route = lead->route, .channel = channel})) {
		/* The page for the outage counts as this alert's, so later steps keep their times. */
		summarize(r, &(struct planner_recipient){.target = channel}, &waking, true);
		r->history->episode.woken_wall_ms = r->alert->opened_wall_ms;
		r->is_represented = true;
		can_wake = false;
	}
	if (channel->reach == REACH_WAKES && !can_wake)
		return;
	if (!r->marks[index].recipient && strings_have(&r->alert->spared, channel->name)) {
		r->is_represented = true;
		return;
	}
	struct planner_recipient *one = name_recipient(r, index, lead->route);
	const struct planner_lead *duty = can_wake ? &waking : lead;
	r->marks[index].can_wake |= can_wake;
	one->on_duty |= duty->due;
	one->relieved &= !r->needs_people || duty->at_wall_ms > reading_wall_ms(r) ||
			 (channel->reach >= REACH_BOTH && !can_wake);
	r->informs[channel->foreign] |= !one->unreachable && (channel->reach == REACH_INFORMS ||
								     channel->reach == REACH_BOTH);
	summarize(r, one, duty, can_wake);
	if (can_wake && (one->wakes_wall_ms == 0 || waking.at_wall_ms < one->wakes_wall_ms) &&
		one->unwoken)
		one->wakes_wall_ms = waking.due ? r->now_wall_ms : waking.at_wall_ms;
	if (!one->notified)
		plan_opening(r, one, channel->reach == REACH_WAKES || waking.due ? &waking : lead);
	if (can_wake && waking.due)
		wake(r, one, &waking);
	else if (one->notified && one->due == MESSAGE_NONE && lead->due && !can_wake)
		remind(r, one, lead);
}

static void reach_rota(
	struct planner_pass *r, const struct planner_target *rota, struct planner_lead lead)
{
	/* While no step is sent, a hand-over can change whether the alert reaches nobody. */
	if (lead.may_advance || lead.due || !r->wakes)
		wake_at_boundary(r, &rota->shifts);
	lead.rota = rota;
	lead.shift = span_at(&rota->shifts, lead.at_wall_ms > r->now_wall_ms && !lead.may_advance
						    ? lead.at_wall_ms
						    : r->now_wall_ms);
	if (lead.shift)
		planner_follow_lead(r, lead.shift->target, &lead);
}

/* The depth is bounded by the number of targets, since a step visits each one once. */
void planner_follow_lead(struct planner_pass *r, size_t index, const struct planner_lead *lead)
{
	const struct planner_target *target = &r->routing->targets[index];

	if (r->marks[index].visit == r->visit)
		return;
	r->marks[index].visit = r->visit;
	if (target->type == TARGET_CHANNEL)
		reach_channel(r, index, lead);
	else if (target->type == TARGET_ROTA)
		reach_rota(r, target, *lead);
	else
		for (size_t i = 0; i < target->members.n; i++)
			planner_follow_lead(r, target->members.item[i], lead);
}

void planner_reach_unrouted(struct planner_pass *r)
{
	for (size_t i = 0; i < r->routing->n_targets; i++) {
		const struct planner_target *target = &r->routing->targets[i];
		struct step_summary summary = {0};
		struct planner_lead lead = {
			.at_wall_ms = reading_wall_ms(r), .due = r->wakes, .summary = &summary};
		if (target->type != TARGET_CHANNEL || target->foreign ||
			(!target->unrouted && (r->has_own_routes || r->alert->is_silent[0])) ||
			(r->only_provider && !reaches_provider(NULL, target)))
			continue;
		if (target->waits && r->history->quiet_wall_ms > lead.at_wall_ms) {
			lead.at_wall_ms = r->history->quiet_wall_ms;
			lead.due = false;
			if (r->result.active)
				next_at(r, r->history->quiet_wall_ms);
		}
		reach_channel(r, i, &lead);
		r->awaits_first_step |= summary.woken.at_wall_ms > r->now_wall_ms;
		r->result.wakes_somebody |=
			summary.woken.has_other && summary.woken.at_wall_ms <= r->now_wall_ms;
	}
}
