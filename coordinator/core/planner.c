// SPDX-License-Identifier: MIT
/* Nothing is planned ahead and kept: each run derives the recipients from the present routing. */
#include "coordinator/core/planner.h"

#include "coordinator/core/waking.h"

#include <string.h>

/* The arguments and the result of planner_run(). */
struct run {
	const struct planner_alert *alert;
	const struct planner_routing *routing;
	struct planner_history *history;
	struct planner_mark *marks;
	int64_t now_wall_ms;
	size_t visit;      /* counts the steps, so that a step follows each target once */
	bool has_update;   /* the recipients get an update in this run */
	bool worse;        /* that update wakes those on duty */
	bool wakes;        /* the alert is active, and the votes support it */
	bool needs_people; /* it is neither handled nor recovering */
	bool has_own_routes;
	/* These two have one element for the organization's own recipients, and one for the foreign ones. */
	bool informs[2];                     /* one of them can be informed */
	bool informs_nobody[2];              /* an earlier pass over the routes has found none */
	bool withholds_waking;               /* a channel is not woken for an alert like this one */
	const struct planner_target *passer; /* law 11; NULL: nobody passes the alert on */
	bool outlasts_causes;                /* law 5: only first steps are carried out */
	bool awaits_first_step;              /* a first step is still to come */
	unsigned kinds, severities;          /* that selectors match: 1 << value for each one */
	struct planner_result result;
};

/* Law 8 can make a step due at two times, each for a part of its channels. */
enum lead_part { TO_ALL, TO_PROMPT, TO_WAITING };

/* Whom a step reaches in one way: by waking or by informing. */
struct step_audience {
	int64_t at_wall_ms; /* the earliest time; 0: it reaches nobody in this way */
	bool has_other; /* one of them is reachable, and is not the person who passes the alert on */
};

struct step_summary {
	struct step_audience woken, informed;
	bool has_passer;
};

/* A step on its way to the channels. */
struct lead {
	enum lead_part part;
	const struct planner_route *route; /* NULL: to an unrouted channel */
	const struct planner_clock *clock; /* of that route */
	int64_t at_wall_ms;                /* when it is due */
	int64_t late_ms;                   /* law 10: it wakes so much later */
	bool due;                          /* the alert wakes, and the delay is over */
	bool is_later;                     /* it is not the first step */
	bool repeats;                      /* it is a later step, and carried out in this run */
	const struct planner_target *rota;
	const struct planner_span *shift;
	struct step_summary *summary;
};

static void wake_at(struct run *r, int64_t wall_ms)
{
	if (wall_ms > r->now_wall_ms && wall_ms < r->result.next_wall_ms)
		r->result.next_wall_ms = wall_ms;
}

/* The span that contains WALL_MS, or else the next one; NULL: there is neither. */
static const struct planner_span *span_from(const struct planner_spans *spans, int64_t wall_ms)
{
	for (size_t i = 0; i < spans->n; i++)
		if (spans->item[i].to_wall_ms > wall_ms)
			return &spans->item[i];
	return NULL;
}

static const struct planner_span *span_at(const struct planner_spans *spans, int64_t wall_ms)
{
	const struct planner_span *span = span_from(spans, wall_ms);

	return span && span->from_wall_ms <= wall_ms ? span : NULL;
}

static void wake_at_boundary(struct run *r, const struct planner_spans *spans)
{
	const struct planner_span *span = span_from(spans, r->now_wall_ms);

	if (!span)
		return;
	wake_at(r, span->from_wall_ms);
	wake_at(r, span->to_wall_ms);
}

/* ---- whether the alert is active */

static bool covers(const struct planner_cover *cover, const struct planner_alert *alert)
{
	return cover->kind == alert->kind && cover->severity >= alert->severity;
}

/* The state of the alert, after an acknowledgement that no longer covers it has lapsed. */
static enum alert_state judge_acknowledgement(struct run *r)
{
	const struct planner_alert *alert = r->alert;
	struct planner_cover *cover = &r->history->acknowledged;

	if (alert->state == ALERT_ACKNOWLEDGED && cover->severity == SEVERITY_NONE)
		*cover = (struct planner_cover){
			alert->kind, outage_severity(&alert->outage, alert->kind, alert->severity)};
	if (alert->state == ALERT_ACKNOWLEDGED && covers(cover, alert))
		return ALERT_ACKNOWLEDGED;
	*cover = (struct planner_cover){0};
	r->result.lapsed = alert->state == ALERT_ACKNOWLEDGED;
	return r->result.lapsed ? ALERT_OPEN : alert->state;
}

/* The alert of an objective outlasts its outages, and must not escalate because they have ended. */
static bool follows_causes(struct run *r)
{
	const struct planner_alert *alert = r->alert;
	struct planner_cover *cover = &r->history->followed;
	bool unhandled = alert->causes.unhandled + alert->causes.unconfirmed > 0;

	if (!unhandled && alert->causes.handled > 0)
		*cover = (struct planner_cover){alert->kind, alert->severity};
	if (unhandled || !covers(cover, alert))
		*cover = (struct planner_cover){0};
	if (!alert_traits(alert->kind)->follows_outages && alert->causes.handled == 0 &&
		!alert->informs_only)
		*cover = (struct planner_cover){0}; /* law 5 */
	return cover->severity != SEVERITY_NONE;
}

static bool outlasts_causes(const struct planner_alert *alert)
{
	const struct planner_causes *c = &alert->causes;

	return alert_traits(alert->kind)->follows_outages &&
	       c->handled + c->unconfirmed + c->unhandled == 0;
}

/* An event that no person has caused comes from the present votes. */
static bool is_supported(const struct planner_alert *alert)
{
	if (alert->causes.unconfirmed > 0 && alert->causes.unhandled == 0)
		return false;
	return outage_supports(&alert->outage, alert->kind) ||
	       (alert->has_news && !alert->by_person);
}

/* A restart leaves the votes unconfirmed for a while, which must not take back a call that was due before it. */
static bool needs_people(const struct run *r)
{
	const struct planner_alert *alert = r->alert;

	return r->history->state == ALERT_OPEN && !outage_suspends(&alert->outage, alert->kind) &&
	       !(r->result.follows_causes && alert->causes.handled > 0) &&
	       (alert->outage.unconfirmed || outage_supports(&alert->outage, alert->kind));
}

/* ---- time */

static void move_clocks(struct planner_history *h, int64_t by_ms)
{
	for (size_t i = 0; i < h->n_clocks; i++)
		h->clocks[i].zero_wall_ms += by_ms;
	if (h->quiet_wall_ms != 0)
		h->quiet_wall_ms += by_ms;
}

static void follow_wall_clock(struct planner_history *h, int64_t now_wall_ms)
{
	int64_t back_ms = h->run_wall_ms - now_wall_ms;

	h->run_wall_ms = now_wall_ms;
	if (back_ms <= 0)
		return;
	h->reminded_wall_ms -= back_ms;
	if (h->stopped_wall_ms == 0)
		move_clocks(h, -back_ms);
}

static void start_or_stop_clocks(struct planner_history *h, bool active, int64_t now_wall_ms)
{
	if (active && h->stopped_wall_ms != 0) {
		move_clocks(h, now_wall_ms - h->stopped_wall_ms);
		h->stopped_wall_ms = 0;
	} else if (!active && h->stopped_wall_ms == 0) {
		h->stopped_wall_ms = now_wall_ms;
	}
}

/* The instant at which the clocks are read. */
static int64_t reading_wall_ms(const struct run *r)
{
	return r->result.active ? r->now_wall_ms : r->history->stopped_wall_ms;
}

/* The delay begins with the first run. Afterwards it can only become shorter. */
static void judge_quiet(struct run *r, bool first_run)
{
	int64_t delay_ms = waking_delay_ms(r->alert, r->routing);
	int64_t latest_wall_ms = reading_wall_ms(r) + delay_ms;

	if (first_run ? delay_ms > 0 : r->history->quiet_wall_ms > latest_wall_ms)
		r->history->quiet_wall_ms = latest_wall_ms;
}

static void judge_reminder(struct run *r)
{
	struct planner_history *h = r->history;
	int64_t every_ms = r->alert->remind_ms;

	if (!r->wakes || r->outlasts_causes || every_ms <= 0)
		return;
	if (r->now_wall_ms - h->reminded_wall_ms < every_ms) {
		wake_at(r, h->reminded_wall_ms + every_ms);
	} else if (r->has_update) { /* a recipient gets one message in a run */
		wake_at(r, r->now_wall_ms + 1);
	} else {
		r->result.reminded = true;
		h->reminded_wall_ms = r->now_wall_ms;
		wake_at(r, r->now_wall_ms + every_ms);
	}
}

/* ---- which routes match */

static bool has_any(unsigned selector, unsigned values)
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

static bool has_reason(const struct planner_alert *alert, const struct strings *wanted)
{
	for (size_t i = 0; i < wanted->n && alert->reason; i++) {
		const char *pattern = wanted->item[i], *star = strchr(pattern, '*');
		if (star ? strncmp(pattern, alert->reason, (size_t)(star - pattern)) == 0
			 : strcmp(pattern, alert->reason) == 0)
			return true;
	}
	return wanted->n == 0 || (alert->blocked && strings_have(wanted, "blocked"));
}

/* Whether ROUTE matches the alert during its hours. */
static bool selects(const struct run *r, const struct planner_route *route)
{
	const struct planner_alert *alert = r->alert;

	for (size_t i = 0; i < route->labels.n; i++)
		if (!has_label(alert, &route->labels.item[i]))
			return false;
	return has_any(route->kinds, r->kinds) && has_any(route->severities, r->severities) &&
	       has_service(alert, &route->services) && has_reason(alert, &route->reasons);
}

static bool matches(struct run *r, const struct planner_route *route)
{
	if (!selects(r, route))
		return false;
	if (!route->has_hours)
		return true;
	wake_at_boundary(r, &route->hours);
	return span_at(&route->hours, r->now_wall_ms) != NULL;
}

/* ---- recipients */

/* The channel that has the name NAME, or else had it; NULL: there is none. */
static const struct planner_target *find_channel(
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

static bool has_moved(const struct planner_recipient *one)
{
	return one->address != 0 && one->target->address != 0 &&
	       one->address != one->target->address;
}

/* Keeps the recipients that have got an opening, under the present names of their channels. */
static void recall_recipients(struct run *r)
{
	struct planner_history *h = r->history;
	size_t kept = 0;

	for (size_t i = 0; i < r->routing->n_targets; i++)
		r->marks[i] = (struct planner_mark){0};
	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient one = h->recipients[i];
		if (!one.notified)
			continue;
		one.target = find_channel(r->routing, one.channel);
		one.due = MESSAGE_NONE;
		one.wakes = one.on_duty = false;
		one.relieved = true;
		one.rota = NULL;
		one.shift = NULL;
		if (one.target) {
			struct planner_mark *mark = &r->marks[one.target - r->routing->targets];
			if (r->wakes && has_moved(&one))
				continue;
			if (one.address == 0)
				one.address = one.target->address;
			one.unwoken = one.target->reach >= REACH_BOTH && (one.unwoken || r->worse);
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
}

/* A channel that several steps name gets its opening from the earliest one. */
static void plan_opening(struct run *r, struct planner_recipient *one, const struct lead *lead)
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

/* LEAD as it applies to waking CHANNEL. Its time is WAKING_NEVER if it does not. */
static struct lead waking_lead(
	struct run *r, const struct planner_target *channel, struct lead lead)
{
	const struct waking_way way = {.routing = r->routing,
		.route = lead.route,
		.channel = channel,
		.has_woken = lead.clock && lead.clock->has_woken,
		.informs_nobody = r->informs_nobody[channel->foreign]};
	int64_t earliest_wall_ms =
		channel->reach >= REACH_BOTH ? waking_wall_ms(r->alert, &way) : WAKING_NEVER;

	r->withholds_waking |= channel->reach >= REACH_BOTH && earliest_wall_ms == WAKING_NEVER;
	if (!way.has_woken && waking_option(r->alert, r->routing, lead.route)->is_set &&
		earliest_wall_ms < reading_wall_ms(r))
		earliest_wall_ms = reading_wall_ms(r);
	lead.at_wall_ms += lead.late_ms;
	if (lead.at_wall_ms < earliest_wall_ms)
		lead.at_wall_ms = earliest_wall_ms;
	lead.due = r->wakes && !r->alert->covered && lead.at_wall_ms <= r->now_wall_ms;
	lead.repeats = lead.due && lead.is_later &&
		       lead.at_wall_ms - lead.clock->zero_wall_ms > lead.clock->done_ms;
	if (r->result.active)
		wake_at(r, lead.at_wall_ms);
	return lead;
}

/* Sends ONE, which has its opening, what the step or the periodic reminder adds. */
static void remind(struct run *r, struct planner_recipient *one, const struct lead *lead)
{
	r->result.stepped |= lead->repeats;
	if (lead->repeats || (r->result.reminded && (!lead->route || lead->route->reminders)))
		one->due = MESSAGE_REMINDER;
}

/* LEAD is due, and may wake ONE. */
static void wake(struct run *r, struct planner_recipient *one, const struct lead *lead)
{
	bool owed = one->unwoken && (r->worse || !one->unreachable);

	if (one->due != MESSAGE_OPENING && one->due != MESSAGE_WAKING) {
		one->due = one->wakes ? one->due : MESSAGE_NONE;
		if (owed && r->has_update && !r->worse) /* a recipient gets one message in a run */
			wake_at(r, r->now_wall_ms + 1);
		else if (owed)
			one->due = MESSAGE_WAKING;
		else
			remind(r, one, lead);
		r->result.stepped |= one->due == MESSAGE_WAKING && !r->has_update;
	}
	one->wakes = one->due != MESSAGE_NONE;
	one->unwoken &= !one->wakes;
}

static void summarize(const struct run *r, const struct planner_recipient *one,
	const struct lead *lead, bool wakes)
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
	struct run *r, size_t index, const struct planner_route *route)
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
	one->recoveries |= !route || route->recoveries;
	one->reminders |= !route || route->reminders;
	one->customer_links |= route && route->customer_links;
	return one;
}

static void reach_channel(struct run *r, size_t index, const struct lead *lead)
{
	const struct planner_target *channel = &r->routing->targets[index];

	if ((r->kinds & ~channel->ignored_kinds) == 0)
		return;
	if (lead->part == (channel->waits ? TO_PROMPT : TO_WAITING))
		return;
	const struct lead waking = waking_lead(r, channel, *lead);
	bool can_wake = waking.at_wall_ms != WAKING_NEVER;
	if (channel->reach == REACH_WAKES && !can_wake)
		return;
	struct planner_recipient *one = name_recipient(r, index, lead->route);
	const struct lead *duty = can_wake ? &waking : lead;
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
		plan_opening(r, one, channel->reach == REACH_WAKES ? &waking : lead);
	if (can_wake && waking.due)
		wake(r, one, &waking);
	else if (one->notified && one->due == MESSAGE_NONE && lead->due && !can_wake)
		remind(r, one, lead);
}

static void reach(struct run *r, size_t index, const struct lead *lead);

static void reach_rota(struct run *r, const struct planner_target *rota, struct lead lead)
{
	/* While no step is sent, a hand-over can change whether the alert reaches nobody. */
	if (lead.due || !r->wakes)
		wake_at_boundary(r, &rota->shifts);
	lead.rota = rota;
	lead.shift = span_at(
		&rota->shifts, lead.at_wall_ms > r->now_wall_ms ? lead.at_wall_ms : r->now_wall_ms);
	if (lead.shift)
		reach(r, lead.shift->target, &lead);
}

/* The depth is bounded by the number of targets, since a step visits each one once. */
static void reach(struct run *r, size_t index, const struct lead *lead)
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
			reach(r, target->members.item[i], lead);
}

static void reach_unrouted(struct run *r)
{
	for (size_t i = 0; i < r->routing->n_targets; i++) {
		const struct planner_target *target = &r->routing->targets[i];
		struct step_summary summary = {0};
		struct lead lead = {
			.at_wall_ms = reading_wall_ms(r), .due = r->wakes, .summary = &summary};
		if (target->type != TARGET_CHANNEL || target->foreign ||
			(!target->unrouted && r->has_own_routes))
			continue;
		if (target->waits && r->history->quiet_wall_ms > lead.at_wall_ms) {
			lead.at_wall_ms = r->history->quiet_wall_ms;
			lead.due = false;
			if (r->result.active)
				wake_at(r, r->history->quiet_wall_ms);
		}
		reach_channel(r, i, &lead);
	}
}

/* ---- routes */

/* Moves the clock of ROUTE to the place N, behind those that this run has used, or starts it there. */
static struct planner_clock *take_clock(struct run *r, const struct planner_route *route, size_t n)
{
	struct planner_history *h = r->history;
	struct planner_clock clock = {.zero_wall_ms = reading_wall_ms(r), .done_ms = -1};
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
	h->clocks[n] = clock;
	return &h->clocks[n];
}

/* What the steps of a route have reached so far, and law 11's choice of the next one. */
struct progress {
	int64_t done_ms, late_ms;
	bool can_wake, has_woken;
	bool is_passed_on, is_stuck; /* the steps that are due give a reason to go on */
	bool current_wakes;          /* one of those steps wakes */
	int64_t next_woken_wall_ms,
		next_informed_wall_ms; /* 0: no later step reaches somebody else */
};

static void note_step(const struct run *r, struct progress *p, const struct lead *lead)
{
	const struct step_summary *s = lead->summary;
	bool wakes = s->woken.at_wall_ms != 0;
	const struct step_audience *audience = wakes ? &s->woken : &s->informed;

	if (wakes && !p->can_wake && !lead->clock->has_woken)
		p->late_ms = s->woken.at_wall_ms - lead->at_wall_ms;
	p->can_wake |= wakes;
	if (audience->at_wall_ms == 0)
		return;
	if (audience->at_wall_ms <= r->now_wall_ms) {
		p->is_passed_on |= s->has_passer;
		if (wakes || !p->current_wakes)
			p->is_stuck = !audience->has_other;
		p->current_wakes |= wakes;
	} else if (s->woken.has_other && p->next_woken_wall_ms == 0) {
		p->next_woken_wall_ms = lead->at_wall_ms + lead->late_ms;
	} else if (s->informed.has_other && p->next_informed_wall_ms == 0) {
		p->next_informed_wall_ms = lead->at_wall_ms;
	}
	if (!wakes || !r->wakes || r->alert->covered || s->woken.at_wall_ms > r->now_wall_ms)
		return;
	p->has_woken = true;
	if (s->woken.at_wall_ms - lead->clock->zero_wall_ms > p->done_ms)
		p->done_ms = s->woken.at_wall_ms - lead->clock->zero_wall_ms;
}

/* Follows the steps for PART of their channels, each LATE_MS after its delay. */
static struct progress follow_steps(struct run *r, const struct planner_route *route,
	const struct planner_clock *clock, enum lead_part part, int64_t late_ms)
{
	const struct planner_span *hours = route->has_hours && !route->fallback
						   ? span_at(&route->hours, r->now_wall_ms)
						   : NULL;
	struct progress p = {.done_ms = clock->done_ms, .late_ms = clock->late_ms};

	for (size_t i = 0; i < route->n_steps; i++) {
		const struct planner_step *step = &route->steps[i];
		int64_t delay_ms = late_ms + step->delay_ms;
		struct step_summary summary = {0};
		delay_ms -= clock->ahead_ms;
		struct lead lead = {.part = part,
			.route = route,
			.clock = clock,
			.at_wall_ms = clock->zero_wall_ms + delay_ms,
			.late_ms = p.late_ms,
			.is_later = i > 0,
			.summary = &summary};
		if (hours && r->result.active && lead.at_wall_ms >= hours->to_wall_ms)
			break;
		if (r->outlasts_causes && step->delay_ms > route->steps[0].delay_ms)
			break;
		lead.due = r->wakes && lead.at_wall_ms <= r->now_wall_ms;
		lead.repeats = lead.due && i > 0 && delay_ms > clock->done_ms;
		if (lead.due && delay_ms > p.done_ms)
			p.done_ms = delay_ms;
		if (r->result.active)
			wake_at(r, lead.at_wall_ms);
		r->visit++;
		for (size_t k = 0; k < step->to.n; k++)
			reach(r, step->to.item[k], &lead);
		r->awaits_first_step |=
			i == 0 && (!lead.due || summary.woken.at_wall_ms > r->now_wall_ms);
		note_step(r, &p, &lead);
	}
	return p;
}

/* Returns by how much law 11 brings the steps forward. */
static int64_t follow_parts(
	struct run *r, const struct planner_route *route, struct planner_clock *clock)
{
	int64_t late_ms = r->history->quiet_wall_ms - clock->zero_wall_ms;
	bool is_split = late_ms > 0 && !(route->kinds & 1U << ALERT_REGIONAL);
	struct progress prompt = {.done_ms = -1};

	if (is_split)
		prompt = follow_steps(r, route, clock, TO_PROMPT, 0);
	struct progress p = follow_steps(
		r, route, clock, is_split ? TO_WAITING : TO_ALL, is_split ? late_ms : 0);
	clock->done_ms = prompt.done_ms > p.done_ms ? prompt.done_ms : p.done_ms;
	clock->can_wake |= prompt.can_wake || p.can_wake;
	if (!clock->has_woken && (prompt.has_woken || p.has_woken) &&
		waking_option(r->alert, r->routing, route)->is_set) {
		clock->has_woken = true;
		clock->late_ms = p.has_woken ? p.late_ms : prompt.late_ms;
	}
	int64_t next_wall_ms =
		p.next_woken_wall_ms ? p.next_woken_wall_ms : p.next_informed_wall_ms;
	if (!(p.is_passed_on || p.is_stuck) || !r->needs_people || next_wall_ms <= r->now_wall_ms)
		return 0;
	r->result.passed_on |= p.is_passed_on;
	return next_wall_ms - r->now_wall_ms;
}

static void follow_route(
	struct run *r, const struct planner_route *route, struct planner_clock *clock)
{
	int64_t ahead_ms = follow_parts(r, route, clock);

	if (ahead_ms == 0)
		return;
	clock->ahead_ms += ahead_ms;
	clock->done_ms =
		r->now_wall_ms - clock->zero_wall_ms - 1; /* skipped steps repeat nothing */
	(void)follow_parts(r, route, clock);
}

/* The fallback routes of the organization and of its provider do not depend on each other. */
static void follow_routes(struct run *r)
{
	const struct planner_route *routes = r->routing->routes;
	bool matched[2] = {false, false};
	size_t n = 0;

	for (size_t i = 0; i < r->routing->n_routes; i++)
		if (!routes[i].fallback && matches(r, &routes[i])) {
			matched[routes[i].foreign] = true;
			follow_route(r, &routes[i], take_clock(r, &routes[i], n++));
		}
	for (size_t i = 0; i < r->routing->n_routes; i++)
		if (routes[i].fallback && !matched[routes[i].foreign])
			follow_route(r, &routes[i], take_clock(r, &routes[i], n++));
	r->history->n_clocks = n;
}

static void reach_all(struct run *r)
{
	struct planner_history *h = r->history;

	for (size_t i = 0; i < r->routing->n_routes; i++)
		r->has_own_routes |= !r->routing->routes[i].foreign;
	for (size_t i = 0; i < h->n_clocks; i++)
		h->clocks[i].can_wake = false;
	if (r->alert->passed_on_by)
		r->passer = find_channel(r->routing, r->alert->passed_on_by);
	reach_unrouted(r);
	follow_routes(r);
	/* Only the first pass shows whether anybody can be informed. A second one sends nothing twice. */
	if (r->withholds_waking && !r->result.passed_on && !(r->informs[0] && r->informs[1])) {
		r->informs_nobody[0] = !r->informs[0];
		r->informs_nobody[1] = !r->informs[1];
		reach_unrouted(r);
		follow_routes(r);
	}
	/* If the alert gets worse again, the first person has the whole time of her step again. */
	for (size_t i = 0; i < h->n_clocks; i++)
		if (!h->clocks[i].can_wake) {
			h->clocks[i].has_woken = false;
			h->clocks[i].late_ms = 0;
		}
}

/* ---- a run */

static void send_closings(struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++)
		if (h->recipients[i].recoveries)
			h->recipients[i].due = MESSAGE_CLOSING;
}

/* LAPSES: the alert was acknowledged before this run, and is open now. */
static bool judge_update(struct run *r, bool lapses)
{
	const struct planner_alert *alert = r->alert;
	struct planner_history *h = r->history;
	bool withheld = h->withheld;
	bool quiet = outage_suspends(&alert->outage, alert->kind) || !is_supported(alert);

	r->result.caught_up_lapse = !quiet && h->withheld_lapse && h->state == ALERT_OPEN;
	h->withheld = quiet && alert->state != ALERT_CLOSED &&
		      (withheld || (alert->has_news && !alert->by_person));
	h->withheld_lapse = h->withheld && (h->withheld_lapse || (lapses && !alert->by_person));
	return quiet ? alert->has_news && alert->by_person : alert->has_news || withheld;
}

static bool is_worse(const struct run *r)
{
	const struct planner_alert *alert = r->alert;

	return r->has_update && r->history->state == ALERT_OPEN &&
	       (r->result.lapsed || r->result.caught_up_lapse || alert->lapsed ||
		       (alert->got_worse && !alert->by_person));
}

/* Law 5: the first steps of an alert whose causes have ended are done. */
static void rest(struct run *r)
{
	r->history->followed = (struct planner_cover){r->alert->kind, r->alert->severity};
	r->history->stopped_wall_ms = r->now_wall_ms;
	r->result.follows_causes = true;
	wake_at(r, r->now_wall_ms + 1); /* the planned steps move */
}

static void send_updates(struct run *r)
{
	struct planner_history *h = r->history;

	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient *one = &h->recipients[i];
		if (one->notified && one->target && one->due != MESSAGE_OPENING) {
			one->due = MESSAGE_UPDATE;
			r->result.caught_up = !r->alert->has_news;
		}
	}
}

/* A program or a chat is never quiet or loud, but its message says whether it asks for action. */
static void mark_urgent(const struct run *r)
{
	for (size_t i = 0; i < r->history->n_recipients; i++) {
		struct planner_recipient *one = &r->history->recipients[i];
		if (one->due == MESSAGE_NONE || one->target->reach >= REACH_BOTH)
			continue;
		one->wakes = !r->alert->informs_only && !r->alert->covered &&
			     (one->due != MESSAGE_UPDATE || (r->worse && one->on_duty));
	}
}

struct planner_result planner_run(const struct planner_alert *alert,
	const struct planner_routing *routing, struct planner_history *history,
	struct planner_mark *marks, int64_t now_wall_ms)
{
	struct run r = {.alert = alert,
		.routing = routing,
		.history = history,
		.marks = marks,
		.now_wall_ms = now_wall_ms,
		.kinds = outage_kinds(&alert->outage, alert->kind),
		.severities = waking_severities(alert),
		.result.next_wall_ms = INT64_MAX};
	enum alert_state before = history->state, state = judge_acknowledgement(&r);

	history->state = state;
	r.result.follows_causes = follows_causes(&r);
	r.outlasts_causes = outlasts_causes(alert) || alert->informs_only;
	r.result.active = state == ALERT_OPEN && !outage_suspends(&alert->outage, alert->kind) &&
			  !r.result.follows_causes;
	r.wakes = r.result.active && is_supported(alert);
	r.has_update = judge_update(&r, before == ALERT_ACKNOWLEDGED && state == ALERT_OPEN);
	r.worse = is_worse(&r);
	r.needs_people = needs_people(&r);
	follow_wall_clock(history, now_wall_ms);
	start_or_stop_clocks(history, r.result.active, now_wall_ms);
	judge_quiet(&r, history->reminded_wall_ms == 0);
	if (history->reminded_wall_ms == 0 || (state == ALERT_OPEN && before != ALERT_OPEN))
		history->reminded_wall_ms = now_wall_ms;
	if (before == ALERT_CLOSED && state != ALERT_CLOSED)
		history->n_recipients = 0;
	recall_recipients(&r);
	if (state == ALERT_CLOSED) {
		if (before != ALERT_CLOSED)
			send_closings(history);
		return r.result;
	}
	judge_reminder(&r);
	reach_all(&r);
	if (r.has_update)
		send_updates(&r);
	mark_urgent(&r);
	if (r.wakes && r.outlasts_causes && !r.awaits_first_step)
		rest(&r);
	r.result.reaches_nobody = history->n_recipients == 0;
	return r.result;
}
