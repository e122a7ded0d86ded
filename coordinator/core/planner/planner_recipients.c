// SPDX-License-Identifier: MIT
/*
 * Resolves one escalation step to its channels, and marks the message that each of them gets (laws
 * 1, 2 and 10 of planner.h).
 */
#include "coordinator/core/planner/planner_pass.h"

#include <string.h>

/*
 * A page that awaits_critical_value() is postponed by this time in each run. It stays planned,
 * since the alert may have no other recipient, and a rise of the value causes a run at once.
 */
#define OVERSTATED_DELAY_MS MINUTE_MS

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

bool planner_is_own_side(const struct planner_pass *r, const struct planner_recipient *recipient)
{
	return !recipient->is_provider_staff &&
	       !is_on_provider_side(
		       planner_find_route(r->routing, recipient->route), recipient->target);
}

/*
 * Whether this run pages RECIPIENT again. It does not if RECIPIENT was already paged after the
 * worse outage began.
 */
static bool is_woken_again(const struct planner_pass *r, const struct planner_recipient *recipient)
{
	return r->wakes_again &&
	       (r->worse_since_wall_ms == 0 || recipient->wakes_wall_ms <= r->worse_since_wall_ms);
}

/* Updates a stored RECIPIENT from its current channel, and decides whether it needs a new page. */
static void refresh_recipient(const struct planner_pass *r, struct planner_recipient *recipient)
{
	const struct planner_route *route =
		recipient->foreign ? planner_find_route(r->routing, recipient->route) : NULL;

	if (recipient->address == 0)
		recipient->address = recipient->target->address;
	recipient->is_provider_staff = reaches_provider(route, recipient->target);
	if (is_woken_again(r, recipient) &&
		(recipient->is_provider_staff || !r->only_provider || r->only_muted))
		recipient->unwoken = true;
	if (recipient->target->reach < REACH_BOTH)
		recipient->unwoken = false;
	if (recipient->unwoken) /* this run plans the page again */
		recipient->wakes_wall_ms = 0;
}

static bool has_new_address(const struct planner_recipient *recipient)
{
	return recipient->address != 0 && recipient->target->address != 0 &&
	       recipient->address != recipient->target->address;
}

void planner_prepare_recipients(struct planner_pass *r)
{
	struct planner_history *h = r->history;
	size_t kept = 0;
	bool has_woken = false;

	for (size_t i = 0; i < r->routing->n_targets; i++)
		r->marks[i] = (struct planner_mark){0};
	for (size_t i = 0; i < h->n_recipients; i++)
		h->recipients[i].target =
			h->recipients[i].notified
				? planner_find_channel(r->routing, h->recipients[i].channel)
				: NULL;
	planner_follow_pagers(r);
	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient recipient = h->recipients[i];
		if (!recipient.notified)
			continue;
		recipient.due = MESSAGE_NONE;
		recipient.wakes = recipient.invites = recipient.on_duty = false;
		recipient.relieved = true;
		recipient.rota = NULL;
		recipient.shift = NULL;
		if (recipient.target) {
			struct planner_mark *mark =
				&r->marks[recipient.target - r->routing->targets];
			if (r->may_notify && !recipient.target->is_pager &&
				has_new_address(&recipient))
				continue;
			refresh_recipient(r, &recipient);
			if (recipient.joined)
				r->has_only_joined = true;
			else if (recipient.target->reach >= REACH_BOTH && !recipient.unwoken)
				has_woken = true;
			if (mark->recipient) { /* two recipients now name the same channel */
				if (recipient.recoveries)
					mark->recipient->recoveries = true;
				continue;
			}
			mark->recipient = &h->recipients[kept];
			recipient.channel = recipient.target->name;
		}
		h->recipients[kept++] = recipient;
	}
	h->n_recipients = kept;
	if (has_woken)
		r->has_only_joined = false;
}

/* A channel that several steps name gets its opening from the earliest one. */
static void plan_opening(
	struct planner_pass *r, struct planner_recipient *recipient, const struct step_visit *visit)
{
	int64_t at_wall_ms = visit->due ? r->now_wall_ms : visit->at_wall_ms;

	if (at_wall_ms >= recipient->at_wall_ms)
		return;
	recipient->at_wall_ms = at_wall_ms;
	recipient->route = visit->route ? visit->route->name : NULL;
	recipient->rota = visit->rota;
	recipient->shift = visit->shift;
	if (!visit->due)
		return;
	recipient->notified = true;
	recipient->due = MESSAGE_OPENING;
	r->result.stepped = true;
}

/*
 * Whether the page for CHANNEL waits only for a recheck, which is then requested. The checks must
 * be newer than WALL_MS, the time of the step, the start of the shift and the end of a mute.
 */
static bool awaits_recheck(struct planner_pass *r, const struct planner_target *channel,
	const struct step_visit *visit, int64_t wall_ms)
{
	const struct planner_recipient *recipient =
		r->marks[channel - r->routing->targets].recipient;

	if (wall_ms == 0)
		return false;
	if (visit->route && visit->at_wall_ms + visit->late_ms > wall_ms)
		wall_ms = visit->at_wall_ms + visit->late_ms;
	if (visit->shift && visit->shift->from_wall_ms > wall_ms)
		wall_ms = visit->shift->from_wall_ms;
	if (r->history->resumed_wall_ms > wall_ms)
		wall_ms = r->history->resumed_wall_ms;
	if (!r->result.active || (recipient && !recipient->unwoken))
		return false;
	if (wall_ms > r->now_wall_ms || !waking_awaits_recheck(r->alert, wall_ms))
		return false;
	if (r->result.recheck_wall_ms == 0 || wall_ms < r->result.recheck_wall_ms)
		r->result.recheck_wall_ms = wall_ms;
	return true;
}

/*
 * The earliest page after a suspension; 0: no limit. A target is often slow just after an outage,
 * so a symptom that has paged nobody waits for wake_after again when it resumes. So does an SLO
 * alert, which resumes with each outage.
 */
static int64_t resumed_wait_end(const struct planner_pass *r, const struct waking_path *path)
{
	const struct planner_recipient *recipient =
		r->marks[path->channel - r->routing->targets].recipient;

	if (r->history->resumed_wall_ms == 0)
		return 0;
	if (recipient && !recipient->unwoken)
		return 0;
	if (!outage_displaces(&r->alert->outage, r->alert->kind) &&
		!waking_requires_outage(r->alert, path))
		return 0;
	return r->history->resumed_wall_ms + waking_after_ms(r->alert, r->routing, path->route);
}

static bool has_its_page(const struct planner_pass *r, const struct planner_target *channel)
{
	const struct planner_recipient *recipient =
		r->marks[channel - r->routing->targets].recipient;

	return recipient && !recipient->unwoken;
}

/*
 * Whether the first page through PATH waits until the value is critical again. Damping keeps an
 * alert critical for minutes after a spike, which must not page by itself.
 */
static bool awaits_critical_value(const struct planner_pass *r, const struct waking_path *path)
{
	if (path->has_woken || path->has_joined || has_its_page(r, path->channel))
		return false;
	return r->may_notify && waking_requires_critical(r->alert, path) &&
	       !is_beyond_critical(r->alert);
}

/*
 * Whether CHANNEL is paged early, together with another alert (law 12). If somebody who was paged
 * in this way passes the alert on, the next person need not wait either.
 */
static bool joins_other_page(const struct planner_pass *r, const struct planner_target *channel,
	const struct step_visit *visit)
{
	const struct planner_recipient *recipient =
		r->marks[channel - r->routing->targets].recipient;

	if (recipient && !recipient->unwoken)
		return recipient->joined;
	return strings_have(&r->alert->joins, channel->name) ||
	       (r->escalated_by && r->has_only_joined && visit->is_after_paging_step);
}

/* The alert's own wait for CHANNEL ends at WALL_MS. A later relapse does not undo that. */
static void follow_own_wait(
	struct planner_pass *r, const struct planner_target *channel, int64_t wall_ms)
{
	struct planner_recipient *recipient = r->marks[channel - r->routing->targets].recipient;

	if (!recipient || !recipient->is_early)
		return;
	recipient->is_early = wall_ms > r->now_wall_ms;
	next_at(r, wall_ms);
}

/* Returns VISIT with the time at which it pages CHANNEL, which may be WAKING_NEVER. */
static struct step_visit schedule_page(
	struct planner_pass *r, const struct planner_target *channel, struct step_visit visit)
{
	bool has_woken = visit.clock && visit.clock->has_woken;
	const struct waking_path path = {.routing = r->routing,
		.route = visit.route,
		.channel = channel,
		.has_woken = has_woken && !r->has_only_joined,
		.has_joined = has_woken && r->has_only_joined,
		.episode = &r->history->episode,
		/* A dip must not move a page that was sent, or its step would be repeated. */
		.skipped_ms = has_its_page(r, channel) ? 0 : r->history->critical.skipped_ms,
		.is_last_resort = r->result.lacks_route,
		.informs_nobody = r->informs_nobody[channel->foreign]};
	int64_t earliest_wall_ms =
		channel->reach >= REACH_BOTH && !planner_episode_delays_page(r, channel)
			? waking_earliest_wall_ms(r->alert, &path)
			: WAKING_NEVER;

	bool is_disputed = r->alert->outage.clock.failing_at_ms != 0 &&
			   r->alert->outage.clock.certain_at_ms == 0;
	if (channel->reach >= REACH_BOTH && (earliest_wall_ms == WAKING_NEVER || is_disputed))
		r->withholds_waking = true;
	if (!has_woken && earliest_wall_ms < resumed_wait_end(r, &path))
		earliest_wall_ms = resumed_wait_end(r, &path);
	if (earliest_wall_ms != WAKING_NEVER && joins_other_page(r, channel, &visit)) {
		visit.is_early = earliest_wall_ms > r->now_wall_ms;
		follow_own_wait(r, channel, earliest_wall_ms);
		visit.joins = visit.is_early || (!path.has_woken && waking_awaits_recheck(r->alert,
									    earliest_wall_ms));
		earliest_wall_ms = waking_retry_wall_ms(r->alert, &path);
		if (earliest_wall_ms <= r->now_wall_ms)
			earliest_wall_ms = 0;
		if (!has_woken && !visit.is_after_paging_step &&
			visit.at_wall_ms > r->now_wall_ms &&
			visit.at_wall_ms <= r->now_wall_ms + JOIN_AHEAD_MS)
			visit.at_wall_ms = r->now_wall_ms;
	}
	if (earliest_wall_ms != 0 && earliest_wall_ms <= r->now_wall_ms &&
		awaits_critical_value(r, &path))
		earliest_wall_ms = r->now_wall_ms + OVERSTATED_DELAY_MS;
	/* A step that law 11 has brought forward is due at once. */
	if ((!path.has_woken || visit.clock->ahead_ms == 0) &&
		awaits_recheck(r, channel, &visit, earliest_wall_ms))
		earliest_wall_ms = r->now_wall_ms + WAKING_RECHECK_MS;
	if (!has_woken && earliest_wall_ms < clocks_now_wall_ms(r))
		earliest_wall_ms = clocks_now_wall_ms(r);
	visit.at_wall_ms += visit.late_ms;
	if (visit.at_wall_ms < earliest_wall_ms)
		visit.at_wall_ms = earliest_wall_ms;
	visit.due = r->may_notify && !r->alert->covered && visit.at_wall_ms <= r->now_wall_ms;
	visit.repeats = visit.due && visit.is_later &&
			visit.at_wall_ms - visit.clock->zero_wall_ms > visit.clock->done_ms;
	if (r->result.active)
		next_at(r, visit.at_wall_ms);
	return visit;
}

/* Marks a reminder for a notified RECIPIENT, if a later step or the periodic reminder is due. */
static void plan_reminder(
	struct planner_pass *r, struct planner_recipient *recipient, const struct step_visit *visit)
{
	const struct episode *e = &r->history->episode;
	bool awaits_end = e->is_open && e->works_wall_ms != 0 && planner_is_woken(recipient);
	bool is_reminder_due = r->result.reminded && !awaits_end;

	if (visit->repeats)
		r->result.stepped = true;
	if (visit->repeats || (is_reminder_due && (!visit->route || visit->route->reminders)))
		recipient->due = MESSAGE_REMINDER;
}

/* Marks the page for RECIPIENT, if it needs one. VISIT must be due. */
static void plan_page(
	struct planner_pass *r, struct planner_recipient *recipient, const struct step_visit *visit)
{
	bool needs_page = recipient->unwoken && (r->worse || !recipient->unreachable);

	if (recipient->due != MESSAGE_OPENING && recipient->due != MESSAGE_WAKING) {
		recipient->due = recipient->wakes ? recipient->due : MESSAGE_NONE;
		/* A recipient gets only one message per run, so the page follows the update. */
		if (needs_page && r->has_update && !r->worse)
			next_at(r, r->now_wall_ms + 1);
		else if (needs_page)
			recipient->due = MESSAGE_WAKING;
		else if (!planner_repeat_opening(r, recipient))
			plan_reminder(r, recipient, visit);
		if (recipient->due == MESSAGE_WAKING && !r->has_update)
			r->result.stepped = true;
	}
	recipient->wakes = recipient->due != MESSAGE_NONE;
	if (!recipient->wakes || recipient->repeats_opening)
		return;
	if (recipient->address == ADDRESS_CHANGED)
		recipient->address = recipient->target->address;
	recipient->invites = true;
	if (!r->routing->wakes_at_once && !r->history->episode.is_open && episode_applies(r->alert))
		r->history->episode = episode_begin(r->alert,
			waking_after_ms(r->alert, r->routing, visit->route), r->now_wall_ms);
	if (recipient->unwoken)
		recipient->joined = visit->joins;
	if (recipient->due == MESSAGE_OPENING && visit->is_early && recipient->target->is_pager) {
		recipient->is_early = true;
		next_at(r, r->now_wall_ms + 1); /* see follow_own_wait() */
	} else if (!recipient->joined) {
		recipient->is_early = false;
	}
	recipient->unwoken = false;
}

static void add_to_summary(const struct planner_pass *r, const struct planner_recipient *recipient,
	const struct step_visit *visit, bool wakes)
{
	struct step_audience *audience = wakes ? &visit->summary->woken : &visit->summary->informed;
	const struct planner_target *escalated_by = r->escalated_by;
	bool is_escalating =
		escalated_by && (recipient->target == escalated_by ||
					(escalated_by->person != 0 &&
						escalated_by->person == recipient->target->person));

	if (audience->at_wall_ms == 0 || visit->at_wall_ms < audience->at_wall_ms)
		audience->at_wall_ms = visit->at_wall_ms;
	if (is_escalating)
		visit->summary->has_escalating_person = true;
	else if (!recipient->unreachable)
		audience->has_responder = true;
}

static struct planner_recipient *find_or_add_recipient(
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
			.is_outsider = channel->is_routed,
			.relieved = true};
	}
	struct planner_recipient *recipient = mark->recipient;
	if (!mark->named)
		recipient->reminders = recipient->customer_links = false;
	mark->named = true;
	if (!r->result.lacks_route || mark->is_named_later)
		recipient->is_outsider = false;
	if (reaches_provider(route, channel))
		recipient->is_provider_staff = true;
	if (!route || route->recoveries)
		recipient->recoveries = true;
	if (!route || route->reminders)
		recipient->reminders = true;
	if (route && route->customer_links)
		recipient->customer_links = true;
	return recipient;
}

/* Whether CHANNEL accepts the alert from ROUTE, which is NULL for an unrouted channel. */
static bool channel_accepts(const struct planner_pass *r, const struct planner_target *channel,
	const struct planner_route *route)
{
	bool is_program = channel->reach == REACH_PROGRAM;
	unsigned kinds = is_program ? r->kinds : r->people_kinds;
	unsigned ignored =
		channel->ignored_kinds | (channel->optional_kinds & ~(route ? route->kinds : 0));

	if (route && (is_program ? r->skips_programs : r->skips_people))
		return false;
	return (kinds & ~ignored) != 0;
}

static void visit_channel(struct planner_pass *r, size_t index, const struct step_visit *visit)
{
	const struct planner_target *channel = &r->routing->targets[index];

	if (!channel_accepts(r, channel, visit->route))
		return;
	r->marks[index].is_reached = true;
	if (visit->route || channel->reach != REACH_PROGRAM)
		r->is_taken = true;
	if (is_redundant_for(r, channel)) {
		r->has_substitute = true;
		return;
	}
	if (visit->subset == (channel->waits ? TO_UNDELAYED : TO_DELAYED))
		return;
	const struct step_visit page = schedule_page(r, channel, *visit);
	bool can_wake = page.at_wall_ms != WAKING_NEVER;
	if (page.due && !visit->is_after_paging_step &&
		strings_have(&r->alert->awake, channel->name) &&
		waking_requires_outage(r->alert,
			&(struct waking_path){.route = visit->route, .channel = channel})) {
		/*
		 * The outage behind this SLO alert has already paged the channel. That counts as
		 * this step's page, so later steps keep their times.
		 */
		add_to_summary(r, &(struct planner_recipient){.target = channel}, &page, true);
		r->history->episode.woken_wall_ms = r->alert->opened_wall_ms;
		r->has_substitute = true;
		can_wake = false;
	}
	if (channel->reach == REACH_WAKES && !can_wake)
		return;
	if (!r->marks[index].recipient && strings_have(&r->alert->spared, channel->name)) {
		r->has_substitute = true;
		return;
	}
	struct planner_recipient *recipient = find_or_add_recipient(r, index, visit->route);
	const struct step_visit *effective = can_wake ? &page : visit;
	bool is_page_withheld = channel->reach >= REACH_BOTH && !can_wake;
	bool can_inform = channel->reach == REACH_INFORMS || channel->reach == REACH_BOTH;
	if (can_wake)
		r->marks[index].can_wake = true;
	if (effective->due)
		recipient->on_duty = true;
	if (r->needs_action && effective->at_wall_ms <= clocks_now_wall_ms(r) && !is_page_withheld)
		recipient->relieved = false;
	if (can_inform && !recipient->unreachable)
		r->informs[channel->foreign] = true;
	add_to_summary(r, recipient, effective, can_wake);
	bool is_earliest_page =
		recipient->wakes_wall_ms == 0 || page.at_wall_ms < recipient->wakes_wall_ms;
	if (can_wake && is_earliest_page && recipient->unwoken)
		recipient->wakes_wall_ms = page.due ? r->now_wall_ms : page.at_wall_ms;
	if (!recipient->notified)
		plan_opening(
			r, recipient, channel->reach == REACH_WAKES || page.due ? &page : visit);
	if (can_wake && page.due)
		plan_page(r, recipient, &page);
	else if (recipient->notified && recipient->due == MESSAGE_NONE && visit->due && !can_wake)
		plan_reminder(r, recipient, visit);
}

static void visit_rota(
	struct planner_pass *r, const struct planner_target *rota, struct step_visit visit)
{
	/* Even while no step is sent, a change of shift can alter `reaches_nobody`. */
	if (visit.may_advance || visit.due || !r->may_notify)
		rerun_at_boundary(r, &rota->shifts);
	visit.rota = rota;
	visit.shift = span_at(&rota->shifts, visit.at_wall_ms > r->now_wall_ms && !visit.may_advance
						     ? visit.at_wall_ms
						     : r->now_wall_ms);
	if (visit.shift)
		planner_visit_target(r, visit.shift->target, &visit);
}

/* The depth is bounded by the number of targets, since a step visits each one once. */
void planner_visit_target(struct planner_pass *r, size_t index, const struct step_visit *visit)
{
	const struct planner_target *target = &r->routing->targets[index];

	if (r->marks[index].visit == r->visit)
		return;
	r->marks[index].visit = r->visit;
	if (target->type == TARGET_CHANNEL)
		visit_channel(r, index, visit);
	else if (target->type == TARGET_ROTA)
		visit_rota(r, target, *visit);
	else
		for (size_t i = 0; i < target->members.n; i++)
			planner_visit_target(r, target->members.item[i], visit);
}

static bool is_notified_without_route(
	const struct planner_pass *r, const struct planner_target *target)
{
	if (target->type != TARGET_CHANNEL || target->foreign)
		return false;
	if (!target->unrouted && (r->has_own_routes || r->alert->is_silent[0]))
		return false;
	if (r->only_muted)
		return is_on_provider_side(NULL, target);
	return !r->only_provider || reaches_provider(NULL, target);
}

static void visit_without_route(struct planner_pass *r, size_t index)
{
	struct step_summary summary = {0};
	struct step_visit visit = {
		.at_wall_ms = clocks_now_wall_ms(r), .due = r->may_notify, .summary = &summary};

	if (r->routing->targets[index].waits && r->history->quiet_wall_ms > visit.at_wall_ms) {
		visit.at_wall_ms = r->history->quiet_wall_ms;
		visit.due = false;
		if (r->result.active)
			next_at(r, r->history->quiet_wall_ms);
	}
	visit_channel(r, index, &visit);
	if (summary.woken.at_wall_ms > r->now_wall_ms)
		r->awaits_first_step = true;
	else if (summary.woken.has_responder)
		r->result.wakes_somebody = true;
}

void planner_visit_unrouted(struct planner_pass *r)
{
	for (size_t i = 0; i < r->routing->n_targets; i++)
		if (is_notified_without_route(r, &r->routing->targets[i]))
			visit_without_route(r, i);
}

/* An outage that a route has sent is not left out when the hours of that route end. */
static bool is_left_out(const struct planner_pass *r)
{
	const struct planner_alert *alert = r->alert;

	if (!(r->people_kinds & OUTAGE_KIND_BIT) || !r->has_own_routes || r->is_taken)
		return false;
	for (size_t i = 0; i < r->history->n_recipients; i++)
		if (r->history->recipients[i].route)
			return false;
	return !r->only_provider && !alert->is_silent[0] && !alert->is_silent[1];
}

void planner_visit_last_resort(struct planner_pass *r)
{
	const struct planner_target *targets = r->routing->targets;

	if (r->alert->last_resort == LAST_RESORT_NONE || !is_left_out(r))
		return;
	r->result.lacks_route = true;
	for (size_t i = 0; i < r->routing->n_targets; i++)
		if (targets[i].is_last_resort && targets[i].reach != REACH_WAKES)
			visit_without_route(r, i);
	if (r->informs[0] || r->is_taken_later || r->alert->last_resort != LAST_RESORT_ALL)
		return;
	for (size_t i = 0; i < r->routing->n_targets; i++)
		if (targets[i].is_last_resort && targets[i].reach == REACH_WAKES)
			visit_without_route(r, i);
}
