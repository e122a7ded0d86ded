// SPDX-License-Identifier: MIT
/*
 * Finds the routes that match an alert, and the times of their steps (laws 4, 8, 10 and 11 of
 * planner.h).
 */
#include "coordinator/core/planner/planner_pass.h"

#include "quorate/minmax.h"

#include <string.h>

/* ---- which routes match */

static bool selector_matches(unsigned selector, unsigned values)
{
	return selector == 0 || (selector & values) != 0;
}

static bool has_service(const struct planner_alert *alert, const struct strings *wanted)
{
	for (size_t i = 0; i < alert->services.n; i++)
		if (strings_have(wanted, alert->services.item[i]))
			return true;
	return wanted->n == 0;
}

static bool has_label(const struct planner_alert *alert, const struct pair *wanted)
{
	for (size_t i = 0; i < alert->labels.n; i++)
		if (strcmp(alert->labels.item[i].name, wanted->name) == 0)
			return strcmp(alert->labels.item[i].value, wanted->value) == 0;
	return false;
}

static bool has_reason(const struct strings *wanted, const char *reason, bool blocked)
{
	for (size_t i = 0; i < wanted->n && reason; i++) {
		const char *pattern = wanted->item[i], *star = strchr(pattern, '*');
		if (star ? strncmp(pattern, reason, (size_t)(star - pattern)) == 0
			 : strcmp(pattern, reason) == 0)
			return true;
	}
	return wanted->n == 0 || (blocked && strings_have(wanted, "blocked"));
}

/* Routes in users' files select a late paint by the reason "slow.response". No migration can
 * change them, because the next `apply` writes them again. */
static bool has_former_reason(const struct strings *wanted, const struct planner_alert *alert)
{
	return alert->kind == ALERT_SLOW && alert->reason &&
	       strcmp(alert->reason, "slow.paint") == 0 && strings_have(wanted, "slow.response");
}

/* Whether the kinds and reasons of ROUTE select the alert, which counts as each of KINDS. */
static bool selects_alert(
	const struct planner_pass *r, const struct planner_route *route, unsigned kinds)
{
	return waking_selects_legacy_reason(r->alert, route) ||
	       (selector_matches(route->kinds, kinds) &&
		       (has_reason(&route->reasons, r->alert->reason, r->alert->blocked) ||
			       has_former_reason(&route->reasons, r->alert)));
}

/* Whether ROUTE would select the outage that the alert carries, if that had a down alert. */
static bool selects_outage(const struct planner_pass *r, const struct planner_route *route)
{
	const struct outage *o = &r->alert->outage;

	return r->carries_outage && selector_matches(route->kinds, OUTAGE_KIND_BIT) &&
	       has_reason(&route->reasons, o->reason, o->blocked);
}

/* Whether ROUTE selects the alert, regardless of its hours. */
static bool route_selects(const struct planner_pass *r, const struct planner_route *route)
{
	for (size_t i = 0; i < route->labels.n; i++)
		if (!has_label(r->alert, &route->labels.item[i]))
			return false;
	return selector_matches(route->severities, r->severities) &&
	       has_service(r->alert, &route->services) &&
	       (selects_alert(r, route, r->people_kinds) || selects_outage(r, route));
}

static bool route_matches(struct planner_pass *r, const struct planner_route *route)
{
	if (!route_selects(r, route))
		return false;
	if (!route->has_hours)
		return true;
	rerun_at_boundary(r, &route->hours);
	return span_at(&route->hours, r->now_wall_ms) != NULL;
}

static void mark_named_later(struct planner_pass *r, size_t index)
{
	const struct planner_target *target = &r->routing->targets[index];

	if (r->marks[index].is_named_later)
		return;
	r->marks[index].is_named_later = true;
	if (target->type == TARGET_CHANNEL && target->reach >= REACH_BOTH)
		r->history->pages_at_other_hours = true;
	for (size_t k = 0; k < target->members.n; k++)
		mark_named_later(r, target->members.item[k]);
	for (size_t k = 0; k < target->shifts.n; k++)
		mark_named_later(r, target->shifts.item[k].target);
}

/* Finds the routes that select the alert at other hours, and their targets. */
static void find_later_routes(struct planner_pass *r)
{
	r->history->pages_at_other_hours = false;
	for (size_t i = 0; i < r->routing->n_routes; i++) {
		const struct planner_route *route = &r->routing->routes[i];
		if (route->fallback || !route->has_hours || r->alert->is_silent[route->foreign] ||
			!route_selects(r, route) || span_at(&route->hours, r->now_wall_ms))
			continue;
		r->is_taken_later = true;
		for (size_t k = 0; k < route->n_steps; k++)
			for (size_t m = 0; m < route->steps[k].to.n; m++)
				mark_named_later(r, route->steps[k].to.item[m]);
	}
}

bool planner_matches_provider_route(struct planner_pass *r, bool *has_unshared)
{
	bool has_match = false;

	*has_unshared = false;
	for (int fallback = 0; fallback < 2 && !has_match && !r->alert->is_silent[1]; fallback++)
		for (size_t i = 0; i < r->routing->n_routes; i++) {
			const struct planner_route *route = &r->routing->routes[i];
			if (!route->foreign || route->fallback != fallback)
				continue;
			if (!route->fallback && !route_matches(r, route))
				continue;
			has_match = true;
			*has_unshared = *has_unshared || !route->shared_ack;
		}
	return has_match;
}

/* ---- the steps of a route */

/*
 * Whether ROUTE has paged under release 0.3.0, which paged with each opening, and recorded that
 * neither for recipients nor for clocks.
 */
static bool has_woken_unrecorded(const struct planner_history *h, const struct planner_route *route)
{
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *recipient = &h->recipients[i];
		if (!recipient->target || recipient->target->reach < REACH_BOTH)
			continue;
		bool is_unrecorded = !recipient->unwoken && recipient->wakes_wall_ms == 0;
		if (is_unrecorded && recipient->route && strcmp(recipient->route, route->name) == 0)
			return true;
	}
	return false;
}

/*
 * Returns the clock of ROUTE, or a new one. It is moved to index N, after the clocks that this run
 * has already used.
 */
static struct planner_clock *find_or_start_clock(
	struct planner_pass *r, const struct planner_route *route, size_t n)
{
	struct planner_history *h = r->history;
	struct planner_clock clock = {.zero_wall_ms = clocks_now_wall_ms(r), .done_ms = -1};
	size_t i = n;

	while (i < h->n_clocks && strcmp(h->clocks[i].route, route->name) != 0)
		i++;
	if (i < h->n_clocks)
		clock = h->clocks[i];
	else
		h->n_clocks++;
	if (i != n)
		h->clocks[i] = h->clocks[n];
	clock.route = route->name;
	clock.has_woken = clock.has_woken || has_woken_unrecorded(h, route);
	h->clocks[n] = clock;
	return &h->clocks[n];
}

/* The result of a route's steps so far, and the step that law 11 would bring forward. */
struct route_progress {
	int64_t done_ms, late_ms;
	bool can_wake, has_woken;
	/*
	 * The two reasons to escalate early: a recipient of a due step has passed the alert on, or
	 * no recipient of the current step can respond.
	 */
	bool is_passed_on, lacks_responder;
	bool current_wakes; /* a step that is due pages somebody */
	/* The next steps that page and that inform another person; 0: there is none. */
	int64_t next_woken_wall_ms, next_informed_wall_ms;
};

static void record_step(
	const struct planner_pass *r, struct route_progress *p, const struct step_visit *visit)
{
	const struct step_summary *s = visit->summary;
	bool wakes = s->woken.at_wall_ms != 0;
	const struct step_audience *audience = wakes ? &s->woken : &s->informed;

	if (wakes && !p->can_wake && !visit->clock->has_woken)
		p->late_ms = s->woken.at_wall_ms - visit->at_wall_ms;
	if (wakes)
		p->can_wake = true;
	if (audience->at_wall_ms == 0)
		return;
	if (audience->at_wall_ms <= r->now_wall_ms) {
		if (s->has_escalating_person)
			p->is_passed_on = true;
		if (wakes || !p->current_wakes)
			p->lacks_responder = !audience->has_responder;
		if (wakes)
			p->current_wakes = true;
	} else if (s->woken.has_responder && p->next_woken_wall_ms == 0) {
		p->next_woken_wall_ms = visit->at_wall_ms + visit->late_ms;
	} else if (s->informed.has_responder && p->next_informed_wall_ms == 0) {
		p->next_informed_wall_ms = visit->at_wall_ms;
	}
	if (!wakes || !r->may_notify || r->alert->covered || s->woken.at_wall_ms > r->now_wall_ms)
		return;
	p->has_woken = true;
	if (s->woken.at_wall_ms - visit->clock->zero_wall_ms > p->done_ms)
		p->done_ms = s->woken.at_wall_ms - visit->clock->zero_wall_ms;
}

/* Visits the steps of ROUTE for a SUBSET of their channels, each LATE_MS after its delay. */
static struct route_progress visit_steps(struct planner_pass *r, const struct planner_route *route,
	const struct planner_clock *clock, enum channel_subset subset, int64_t late_ms)
{
	const struct planner_span *hours = route->has_hours && !route->fallback
						   ? span_at(&route->hours, r->now_wall_ms)
						   : NULL;
	struct route_progress p = {.done_ms = clock->done_ms, .late_ms = clock->late_ms};

	for (size_t i = 0; i < route->n_steps; i++) {
		const struct planner_step *step = &route->steps[i];
		int64_t delay_ms = late_ms + step->delay_ms;
		struct step_summary summary = {0};
		delay_ms -= clock->ahead_ms;
		struct step_visit visit = {.subset = subset,
			.route = route,
			.clock = clock,
			.at_wall_ms = clock->zero_wall_ms + delay_ms,
			.late_ms = p.late_ms,
			.is_later = i > 0,
			.is_after_paging_step = p.can_wake,
			.may_advance = (p.is_passed_on || p.lacks_responder) && r->needs_action &&
				       p.next_woken_wall_ms == 0,
			.summary = &summary};
		if (hours && r->result.active && visit.at_wall_ms >= hours->to_wall_ms)
			break;
		if (r->only_first_steps && step->delay_ms > route->steps[0].delay_ms)
			break;
		visit.due = r->may_notify && visit.at_wall_ms <= r->now_wall_ms;
		visit.repeats = visit.due && i > 0 && delay_ms > clock->done_ms;
		if (visit.due && delay_ms > p.done_ms)
			p.done_ms = delay_ms;
		if (r->result.active)
			next_at(r, visit.at_wall_ms);
		r->visit++;
		for (size_t k = 0; k < step->to.n; k++)
			planner_visit_target(r, step->to.item[k], &visit);
		if (i == 0 && (!visit.due || summary.woken.at_wall_ms > r->now_wall_ms))
			r->awaits_first_step = true;
		record_step(r, &p, &visit);
	}
	return p;
}

/*
 * Visits the steps for the channels without and with the regional delay, and updates CLOCK. Returns
 * the time by which law 11 brings the steps forward.
 */
static int64_t visit_subsets(
	struct planner_pass *r, const struct planner_route *route, struct planner_clock *clock)
{
	int64_t late_ms = r->history->quiet_wall_ms - clock->zero_wall_ms;
	bool is_split = late_ms > 0 && !(route->kinds & 1U << ALERT_REGIONAL);
	struct route_progress undelayed = {.done_ms = -1};

	if (is_split)
		undelayed = visit_steps(r, route, clock, TO_UNDELAYED, 0);
	struct route_progress p = visit_steps(
		r, route, clock, is_split ? TO_DELAYED : TO_ALL, is_split ? late_ms : 0);
	clock->done_ms = max_i64(undelayed.done_ms, p.done_ms);
	if (p.current_wakes && !p.lacks_responder)
		r->result.wakes_somebody = true;
	if (undelayed.can_wake || p.can_wake)
		clock->can_wake = true;
	if (!clock->has_woken && (undelayed.has_woken || p.has_woken)) {
		clock->has_woken = true;
		clock->late_ms = p.has_woken ? p.late_ms : undelayed.late_ms;
	}
	int64_t next_wall_ms =
		p.next_woken_wall_ms ? p.next_woken_wall_ms : p.next_informed_wall_ms;
	if (!(p.is_passed_on || p.lacks_responder) || !r->needs_action ||
		next_wall_ms <= r->now_wall_ms)
		return 0;
	if (p.is_passed_on)
		r->result.passed_on = true;
	return next_wall_ms - r->now_wall_ms;
}

/* Pauses CLOCK while the customer handles the alert, and resumes it afterwards (law 14). */
static void pause_or_resume(const struct planner_pass *r, struct planner_clock *clock, bool pauses)
{
	if (pauses && !clock->is_paused)
		clock->paused_ms = clocks_now_wall_ms(r) - clock->zero_wall_ms;
	if (!pauses && clock->is_paused)
		clock->zero_wall_ms = clocks_now_wall_ms(r) - clock->paused_ms;
	clock->is_paused = pauses;
	if (pauses && clock->has_woken)
		clock->can_wake = true;
}

static void visit_route(
	struct planner_pass *r, const struct planner_route *route, struct planner_clock *clock)
{
	pause_or_resume(r, clock, r->only_provider && (!route->foreign || route->shared_ack));
	int64_t ahead_ms = clock->is_paused ? 0 : visit_subsets(r, route, clock);

	if (ahead_ms == 0)
		return;
	clock->ahead_ms += ahead_ms;
	/* Skipped steps count as done, so they send no reminders. */
	clock->done_ms = r->now_wall_ms - clock->zero_wall_ms - 1;
	(void)visit_subsets(r, route, clock);
}

/* Law 13: the episode is open, and its failure has ceased at least once. */
static bool is_episode_interrupted(const struct planner_pass *r)
{
	return r->history->episode.is_open &&
	       (!episode_applies(r->alert) || r->history->episode.resumed_wall_ms != 0);
}

/* The fallback routes of the organization and of its provider do not depend on each other. */
static void visit_routes(struct planner_pass *r)
{
	const struct planner_route *routes = r->routing->routes;
	struct planner_history *h = r->history;
	/* Whether a route has matched: [0] of the organization, [1] of its provider. */
	bool for_programs[2] = {false, false}, for_people[2] = {false, false};
	size_t n = 0;

	for (size_t i = 0; i < r->routing->n_routes; i++) {
		if (routes[i].fallback || r->alert->is_silent[routes[i].foreign] ||
			!route_matches(r, &routes[i]))
			continue;
		r->skips_programs = !selects_alert(r, &routes[i], r->kinds);
		r->skips_people = false;
		if (!r->skips_programs)
			for_programs[routes[i].foreign] = true;
		if (r->carries_outage ? selects_outage(r, &routes[i]) : !r->skips_programs)
			for_people[routes[i].foreign] = true;
		visit_route(r, &routes[i], find_or_start_clock(r, &routes[i], n++));
	}
	for (size_t i = 0; i < r->routing->n_routes; i++) {
		r->skips_programs = for_programs[routes[i].foreign];
		r->skips_people = for_people[routes[i].foreign];
		if (routes[i].fallback && !r->alert->is_silent[routes[i].foreign] &&
			!(r->skips_programs && r->skips_people))
			visit_route(r, &routes[i], find_or_start_clock(r, &routes[i], n++));
	}
	for (size_t i = n; i < h->n_clocks && is_episode_interrupted(r); i++)
		if (h->clocks[i].has_woken)
			h->clocks[n++] = h->clocks[i];
	h->n_clocks = n;
}

void planner_visit_all(struct planner_pass *r)
{
	struct planner_history *h = r->history;

	for (size_t i = 0; i < r->routing->n_routes; i++)
		if (!r->routing->routes[i].foreign)
			r->has_own_routes = true;
	for (size_t i = 0; i < h->n_clocks; i++)
		h->clocks[i].can_wake = false;
	if (r->alert->passed_on_by)
		r->escalated_by = planner_find_channel(r->routing, r->alert->passed_on_by);
	planner_visit_unrouted(r);
	visit_routes(r);
	/*
	 * An alert pages sooner if nobody can be notified quietly, which is known only now. So
	 * visit the routes again; that sends no message twice.
	 */
	if (r->withholds_waking && !r->result.passed_on && !(r->informs[0] && r->informs[1])) {
		r->informs_nobody[0] = !r->informs[0];
		r->informs_nobody[1] = !r->informs[1];
		planner_visit_unrouted(r);
		visit_routes(r);
	}
	find_later_routes(r);
	planner_visit_last_resort(r);
	/*
	 * Reset the routes that no longer page, so that their first step gets its full time if the
	 * alert becomes worse again.
	 */
	for (size_t i = 0; i < h->n_clocks; i++)
		if (!h->clocks[i].can_wake && !is_episode_interrupted(r)) {
			h->clocks[i].has_woken = false;
			h->clocks[i].late_ms = 0;
		}
}
