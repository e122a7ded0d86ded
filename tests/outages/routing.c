// SPDX-License-Identifier: MIT
/* Gives the planner the alerts of a watch, as coordinator/alerts does, and notes what it sends. Nobody acknowledges. */
#include "tests/outages/routing.h"

#include "quorate/monitor.h"

static const struct planner_target channels[CHANNELS] = {
	[CHAT] = {.name = "chat", .unrouted = true, .waits = true, .reach = REACH_INFORMS},
	[PAGER] = {.name = "pager", .unrouted = true, .waits = true, .reach = REACH_WAKES},
};

/* Notes the last message to CHANNEL, if there is one. It has been current until now. */
static void note_sent(struct routing *r, struct routed_alert *a, ptrdiff_t channel, int64_t now_ms)
{
	if (a->sent_ms[channel] != 0 && r->outdated)
		r->outdated(r->arg, (enum routed_channel)channel, a->sent_ms[channel], now_ms);
	a->sent_ms[channel] = 0;
}

static void close_alert(struct routing *r, struct routed_alert *a, int64_t now_ms)
{
	note_sent(r, a, CHAT, now_ms);
	note_sent(r, a, PAGER, now_ms);
	a->is_open = false;
	if (a->history.episode.is_open && outage_may_be_carried_by(a->alert.kind) && r->may_outlast)
		r->loose = *a;
	a->history.episode.is_open = false;
}

/* ---- episodes that pass from one alert to the next, as in coordinator/alerts/episodes.c */

/* The alert that has the open episode of the outages; NULL: there is none. */
static struct routed_alert *episode_holder(struct routing *r)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		if (r->of_kind[kind].history.episode.is_open && outage_may_be_carried_by(kind))
			return &r->of_kind[kind];
	return r->loose.history.episode.is_open ? &r->loose : NULL;
}

/* Removes the pager from the recipients of A, and returns it; without a target if A has none. */
static struct planner_recipient take_pager(struct routed_alert *a)
{
	for (size_t i = 0; i < a->history.n_recipients; i++) {
		struct planner_recipient one = a->recipients[i];
		if (one.target != &channels[PAGER])
			continue;
		a->recipients[i] = a->recipients[--a->history.n_recipients];
		return one;
	}
	return (struct planner_recipient){0};
}

static void continue_episode(struct routing *r, struct routed_alert *a)
{
	struct routed_alert *holder = episode_holder(r);

	if (!holder || holder == a || !r->may_outlast ||
		!outage_is_carried_by(&a->alert.outage, a->alert.kind, a->alert.severity))
		return;
	struct planner_recipient pager = take_pager(holder);
	(void)take_pager(a);
	if (pager.target)
		a->recipients[a->history.n_recipients++] = pager;
	a->history.episode = holder->history.episode;
	holder->history.episode.is_open = false;
}

static void note_episode(struct routing *r, const struct routed_alert *a)
{
	const struct episode *e = &a->history.episode;

	if (!e->is_open || e->woken_wall_ms == r->woken_wall_ms ||
		!outage_may_be_carried_by(a->alert.kind))
		return;
	r->woken_wall_ms = e->woken_wall_ms;
	r->may_outlast = episode_may_outlast_alert(e, &a->alert.outage);
}

/* Returns when time alone can end the episode. */
static int64_t follow_loose(struct routing *r, const struct watch *w, int64_t now_ms)
{
	struct episode *e = &r->loose.history.episode;

	if (!e->is_open)
		return INT64_MAX;
	const struct outage o = outage_of(w, 0, now_ms);
	(void)episode_update(e, o.is_failing, o.is_partial, now_ms);
	return e->works_wall_ms + e->calm_ms > now_ms ? e->works_wall_ms + e->calm_ms : INT64_MAX;
}

/* ---- alerts */

static void open_alert(struct routed_alert *a, const struct watch_action *action, int64_t now_ms)
{
	if (!a->is_open) /* otherwise it continues another alert */
		*a = (struct routed_alert){
			.is_open = true, .alert = {.state = ALERT_OPEN, .opened_wall_ms = now_ms}};
	else
		a->alert.got_worse = a->alert.severity != SEVERITY_CRITICAL;
	a->alert.kind = action->kind;
	a->alert.severity = action->severity;
	a->alert.has_news = true;
	a->started_at_ms = action->started_at_ms;
}

/* An outage is critical even while its severity is unknown. */
static void change_alert(struct routed_alert *a, const struct watch_action *action)
{
	a->alert.only_resumed = action->is_relapse || action->worse_since_ms == 0;
	a->alert.got_worse = action->worse_since_ms > a->sent_ms[PAGER] ||
			     (action->kind != ALERT_DOWN && action->severity == SEVERITY_CRITICAL &&
				     a->alert.severity != SEVERITY_CRITICAL);
	a->alert.severity = action->severity;
	a->alert.has_news = true;
}

static bool informs_only(const struct watch *w, enum alert_kind kind)
{
	return (kind == ALERT_REGIONAL && w->shared.informs_only) ||
	       (kind == ALERT_FAILURES && failure_share_of(w)->has_alert &&
		       !partial_has_critical_alert(w));
}

static void take(struct routing *r, const struct watch_action *action, int64_t now_ms)
{
	struct routed_alert *a = &r->of_kind[action->kind];

	if (action->explained)
		return;
	if (action->type == WATCH_OPEN) {
		open_alert(a, action, now_ms);
	} else if (action->type == WATCH_CHANGE) {
		change_alert(a, action);
	} else if (action->type == WATCH_CLOSE && action->promoted &&
		   !r->of_kind[ALERT_FLAPPING].is_open) {
		r->of_kind[ALERT_DOWN] = *a;
		*a = (struct routed_alert){0};
	} else if (action->type == WATCH_CLOSE) {
		close_alert(r, a, now_ms);
	}
}

static int64_t plan(struct routing *r, struct routed_alert *a, struct watch *w, int64_t now_ms)
{
	const struct planner_routing routing = {.targets = channels,
		.n_targets = CHANNELS,
		.regional_delay_ms = REGIONAL_DELAY_DEFAULT_MS,
		.wake_after_ms = w->wake_after_ms};
	struct planner_mark marks[CHANNELS];

	a->alert.outage = outage_of(w, 0, now_ms);
	a->alert.informs_only = informs_only(w, a->alert.kind);
	a->alert.blind = a->alert.kind == ALERT_UNDETERMINED;
	a->alert.began_wall_ms = a->started_at_ms;
	a->history.recipients = a->recipients;
	a->history.clocks = a->clocks;
	continue_episode(r, a);
	struct planner_result result = planner_run(&a->alert, &routing, &a->history, marks, now_ms);
	int64_t next_ms = result.next_wall_ms;
	note_episode(r, a);
	if (result.recheck_wall_ms != 0) {
		recheck_request(w, result.recheck_wall_ms);
		recheck_next_at(w, now_ms, &next_ms);
	}
	a->alert.has_news = a->alert.got_worse = false;
	for (size_t i = 0; i < a->history.n_recipients; i++) {
		const struct planner_recipient *one = &a->recipients[i];
		ptrdiff_t channel = one->target - channels;
		if (one->due == MESSAGE_NONE || (channel == PAGER && !one->wakes))
			continue;
		r->sent[channel] |= 1U << a->alert.kind;
		if (one->due == MESSAGE_OPENING)
			r->opened[channel] |= 1U << a->alert.kind;
		note_sent(r, a, channel, now_ms);
		a->sent_ms[channel] = now_ms;
	}
	return next_ms;
}

int64_t routing_follow(
	struct routing *r, struct watch *w, const struct watch_actions *actions, int64_t now_ms)
{
	w->wake_after_ms = r->wake_after_ms;
	r->sent[CHAT] = r->sent[PAGER] = r->opened[CHAT] = r->opened[PAGER] = 0;
	for (int i = 0; i < actions->n; i++)
		take(r, &actions->item[i], now_ms);
	int64_t next_ms = follow_loose(r, w, now_ms);
	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		int64_t at_ms = r->of_kind[kind].is_open ? plan(r, &r->of_kind[kind], w, now_ms)
							 : INT64_MAX;
		next_ms = at_ms < next_ms ? at_ms : next_ms;
	}
	return next_ms;
}
