// SPDX-License-Identifier: MIT
/* Follows the alerts and the timers of the routes, and says who needs which alert. */
#include "tests/whole/last_mile/laws.h"

#include "proto/base/text.h"
#include "tests/whole/message.h"

#include <string.h>

#define REPORT_S                                                                                   \
	300 /* for which the report about a channel, or about its recovery, may wait and ring */

bool needs_wakes(enum way way)
{
	return way_medium(way) != BY_EMAIL && way_medium(way) != BY_CHAT;
}

int needs_on_call(const struct court *c)
{
	return world_channels(&c->world, BIT(TO_ONCALL), c->now_s) == BIT(TO_KEN);
}

int needs_backup(const struct court *c)
{
	return c->now_s < HANDOVER_S;
}

static bool is_silenced(const struct court *c, int monitor)
{
	return world_is_silenced(&c->world, monitor, c->now_s);
}

bool needs_is_handled(const struct court *c, int monitor)
{
	const struct trouble *t = &c->trouble[monitor];

	return !t->open || t->acknowledged || t->ack_due_s != NEVER || is_silenced(c, monitor);
}

bool needs_is_routed(const struct court *c, int monitor)
{
	return !last_mile_is_customers(&c->world, monitor) || c->world.with[WITH_PROVIDER];
}

/* Whether the time of the first step has come. The route of the pager names the kind regional. */
static bool has_begun(const struct court *c, const struct trouble *t, enum way way, int slack_s)
{
	if (!c->world.with[WITH_WAKE_AFTER] && needs_wakes(way))
		return t->down || way == WAY_PAGER;
	if (!needs_wakes(way))
		return t->down || t->delay_s + slack_s >= REGIONAL_DELAY_S;
	if (!t->down)
		return way == WAY_PAGER && (slack_s > 0 || c->now_s >= t->started_s + WAKE_AFTER_S);
	if (slack_s > 0 && (t->resumes || (t->may_join && way != WAY_PAGER)))
		return true;
	return c->now_s + slack_s + (slack_s > 0 ? t->earlier_s : 0) >= t->started_s + WAKE_AFTER_S;
}

int needs_step(const struct court *c, int monitor, enum way way, bool surely)
{
	const struct trouble *t = &c->trouble[monitor];
	const struct span *span = needs_wakes(way) ? &t->waking : &t->informing;
	int person = way_person(way);

	if (!t->open || !has_begun(c, t, way, surely ? 0 : SLACK_S))
		return 0;
	/* A covered alert informs nobody who comes on duty after its opening. */
	bool has_new_shift = person != -1 && t->worse_s < HANDOVER_S && c->now_s >= HANDOVER_S;
	if (surely && t->covered && !needs_wakes(way) &&
		(t->tie[way].needing_s < c->now_s - t->worse_s || (t->resumes && has_new_shift)))
		return 0;
	if (way == WAY_CLINIC)
		return last_mile_is_customers(&c->world, monitor);
	if (!needs_is_routed(c, monitor))
		return 0;
	if (person == needs_backup(c) &&
		(surely ? t->passed || span->least_s >= STEP_S
			: t->may_be_passed || span->most_s + SLACK_S >= STEP_S))
		return 2;
	return person == -1 || person == needs_on_call(c);
}

bool needs_lately(const struct court *c, int monitor, enum way way)
{
	return c->now_s <= c->trouble[monitor].tie[way].needed_s + SLACK_S;
}

bool needs_has_report(const struct court *c)
{
	for (enum way way = 0; way < WAYS; way++)
		if (c->line[way].failing || c->now_s < c->line[way].failed_s + REPORT_S)
			return true;
	return false;
}

/* ---- events of the log */

/* An outage that was too short to wake is forgotten in four times its length. */
static int left_of(const struct trouble *before, int started_s)
{
	if (!before->case_id[0])
		return 0;
	int lasted_s = before->down ? before->closed_s - before->started_s : 0;
	int level_s = before->earlier_s + lasted_s;
	int left_s = (level_s < WAKE_AFTER_S ? level_s : WAKE_AFTER_S) -
		     (started_s - before->closed_s) / 4;
	bool was_full = lasted_s >= WAKE_AFTER_S + 2 * SLACK_S && !before->interrupted;

	return left_s > 0 && !was_full ? left_s : 0;
}

/* The next alert of a failure that is not over continues its escalation and its acknowledgement. */
static void follow_earlier_alert(
	const struct court *c, struct trouble *t, const struct trouble *before)
{
	t->over_s = before->over_s;
	t->resumes = c->now_s < before->over_s;
	t->calm_s = WAKE_AFTER_S;
	if (!t->resumes)
		return;
	t->was_acknowledged = before->acknowledged || before->was_acknowledged;
	t->may_be_passed = before->may_be_passed;
	t->informing.most_s = before->informing.most_s + c->now_s - before->closed_s;
	t->waking.most_s = before->waking.most_s + c->now_s - before->closed_s;
	for (enum way way = 0; way < WAYS; way++) {
		const struct tie *old = &before->tie[way];
		t->tie[way].stays_woken =
			needs_wakes(way) && (old->has || old->stays_woken || way == WAY_PAGER);
		t->tie[way].may_know = t->tie[way].stays_woken;
	}
}

static void open_alert(struct court *c, struct trouble *t, const json_t *body)
{
	struct trouble before = *t;

	*t = (struct trouble){.open = true,
		.closed_s = before.closed_s,
		.earlier_s =
			left_of(&before, message_second(value_text(body, "data.started_at", ""))),
		.ack_may_s = NEVER,
		.ack_due_s = NEVER,
		.worse_s = c->now_s,
		.opened_s = message_second(value_text(body, "data.opened_at", ""))};
	/* If its mute has ended during a stop, its steps count from the start, but its opening waits for votes. */
	if (t->opened_s < c->world.started_s && c->now_s < c->world.started_s + UNDETERMINED_S)
		t->informing.most_s = t->waking.most_s = c->now_s - c->world.started_s;
	if (before.ack_may_s >= t->opened_s)
		t->ack_may_s = before.ack_may_s;
	snprintf(t->case_id, sizeof(t->case_id), "%s", value_text(body, "data.case", ""));
	for (enum way way = 0; way < WAYS; way++) {
		const struct tie *old = &before.tie[way];
		t->tie[way] = (struct tie){.needed_s = old->needed_s,
			.owed = old->owed,
			.may_close = old->may_close,
			.waiting_s = old->owed ? old->waiting_s : 0};
	}
	follow_earlier_alert(c, t, &before);
}

/* A way that only informs also learns of an outage whose opening it has missed. */
static void close_alert(struct court *c, int monitor)
{
	struct trouble *t = &c->trouble[monitor];

	for (enum way way = 0; way < WAYS; way++) {
		struct tie *tie = &t->tie[way];
		bool lacks = !needs_wakes(way) && !tie->has && tie->needing_s > 2 * SLACK_S &&
			     needs_step(c, monitor, way, true);
		if (way_medium(way) == BY_PHONE || way == WAY_PAGER)
			continue;
		/* After a start, a step that has become due meanwhile waits for votes. */
		lacks &= (tie->step == 1 && tie->needing_s >= c->now_s - t->worse_s) ||
			 c->now_s >= c->world.started_s + UNDETERMINED_S;
		tie->owed |= tie->knows || (lacks && !tie->refused);
		tie->may_close |= tie->may_know || tie->missed || c->line[way].failing;
		/* A shift may have begun in this second. */
		tie->may_close |= !needs_wakes(way) && needs_step(c, monitor, way, true) &&
				  !needs_is_handled(c, monitor);
		tie->knows = tie->may_know = false;
	}
	if (c->action_s == c->now_s) /* the closing may precede the keys of its second */
		c->actions_due = 0;
	if (t->calm_s > 0 && (t->resumes || t->waking.most_s > 0))
		t->over_s = c->now_s + t->calm_s;
	t->interrupted = c->world.started_s > t->started_s;
	t->open = false;
	t->closed_s = c->now_s;
}

/* A regional alert that becomes an outage is news for everybody. */
static void worsen(struct court *c, struct trouble *t)
{
	t->worse_s = c->now_s;
	t->covered = false;
	t->ack_due_s = NEVER;
	for (enum way way = 0; way < WAYS; way++) {
		t->tie[way].has = t->tie[way].declined = false;
		t->tie[way].calls = 0;
		t->tie[way].counts_s = c->now_s;
	}
}

void needs_take_event(struct court *c, const json_t *body)
{
	int monitor = world_find(monitor_names, value_text(body, "data.monitor.name", "")),
	    finding = FINDS_503;
	const char *state = value_text(body, "data.state", ""),
		   *kind = value_text(body, "data.kind", "");
	bool down = strcmp(kind, kind_names[KIND_DOWN]) == 0,
	     seen = strcmp(value_text(body, "data.acknowledged_by", ""), CUSTOMER) == 0,
	     acknowledged = strcmp(state, "acknowledged") == 0 && !seen;

	if (monitor != -1 && strcmp(kind, kind_names[KIND_FAILURES]) == 0) {
		c->has_partial_outage = true;
		return;
	}
	court_require(c, LAW_RUNS,
		monitor != -1 && (down || strcmp(kind, kind_names[KIND_REGIONAL]) == 0),
		"the judge of the last mile cannot follow an alert of the kind %s", kind);
	if (monitor == -1)
		return;
	struct trouble *t = &c->trouble[monitor];
	bool same = strcmp(t->case_id, value_text(body, "data.case", "")) == 0;

	if (strcmp(state, "closed") == 0) {
		if (same && t->open)
			close_alert(c, monitor);
		return;
	}
	if (!same && t->open)
		close_alert(c, monitor);
	if (!same)
		open_alert(c, t, body);
	else if (down && !t->down)
		worsen(c, t);
	while (finding < FINDS_TIMEOUT &&
		!strstr(value_text(body, "data.reason.text", ""), finding_details[finding]))
		finding++;
	t->reasons |= BIT(finding);
	t->down = down;
	t->started_s = message_second(value_text(body, "data.started_at", ""));
	/* A restart before the opening moves the start of the alert, but not that of the wait. */
	if (!same && c->worked_s[monitor] < c->world.started_s &&
		c->world.started_s <= t->started_s)
		t->earlier_s += t->started_s - c->worked_s[monitor];
	int window_s = c->world.set.monitor[monitor].window_until_s;
	if (!same && t->started_s < window_s + 4 * WAKE_AFTER_S)
		t->earlier_s += c->unreported_s[monitor];
	if (!same)
		keys_take_opening(c, monitor);
	if (acknowledged && !t->acknowledged)
		keys_take_acknowledgement(c, monitor);
	t->covered &= acknowledged || !t->acknowledged;
	t->acknowledged = acknowledged;
	t->seen = seen;
}

/* ---- time */

/* The second step is due at once if neither an SMS nor a call can reach the person on call. */
static void follow_refusals(struct court *c, int monitor)
{
	struct trouble *t = &c->trouble[monitor];
	bool surely = true, perhaps = true;

	for (enum medium medium = BY_SMS; medium <= BY_PHONE; medium++) {
		enum way way = way_of(needs_on_call(c), medium);
		surely &= t->tie[way].refused && !t->tie[way].may_know &&
			  c->world.service[way] >= SERVICE_DENIES &&
			  needs_step(c, monitor, way, true);
		perhaps &= c->line[way].failing;
	}
	t->passed |= surely && t->tie[way_of(needs_on_call(c), BY_PHONE)].needing_s > 2 * SLACK_S;
	t->may_be_passed |= perhaps || t->passed;
}

/* An alert that a key has covered from its start still informs those who have the first step then. */
static bool is_needed(const struct court *c, int monitor, enum way way)
{
	const struct trouble *t = &c->trouble[monitor];
	int step = needs_step(c, monitor, way, false);

	if (t->open && t->covered && !needs_wakes(way) && !is_silenced(c, monitor))
		return (step == 1 || (step == 2 && t->resumes)) &&
		       (c->now_s <= t->worse_s + SLACK_S || t->tie[way].may_know);
	return !needs_is_handled(c, monitor) && !(t->seen && way == WAY_CLINIC) && step > 0;
}

static bool is_about_to_wake(const struct court *c, int monitor)
{
	for (enum way way = 0; way < WAYS; way++) {
		const struct tie *tie = &c->trouble[monitor].tie[way];
		bool wakes_again = tie->step == 2 && c->now_s <= tie->counts_s + 2 * SLACK_S;
		if (needs_wakes(way) && way != WAY_PAGER && is_needed(c, monitor, way) &&
			(!tie->has || wakes_again))
			return true;
	}
	return false;
}

static void follow_server(struct court *c, int monitor)
{
	for (int m = 0; m < MONITORS && c->trouble[monitor].down; m++)
		if (m != monitor &&
			world_server(&c->world, m) == world_server(&c->world, monitor) &&
			needs_is_routed(c, monitor))
			c->trouble[monitor].may_join |= is_about_to_wake(c, m);
}

/* A failure that has resumed wakes again when it has lasted ten minutes. */
static bool may_become_unbroken(const struct court *c, const struct trouble *t)
{
	int late_s = c->now_s - t->started_s - UNBROKEN_S;

	return t->resumes && late_s >= 0 && late_s <= INTERVAL_S;
}

void needs_follow(struct court *c)
{
	for (int m = 0; m < MONITORS; m++) {
		if (!needs_is_handled(c, m))
			follow_refusals(c, m);
		follow_server(c, m);
		for (enum way way = 0; way < WAYS; way++) {
			struct tie *tie = &c->trouble[m].tie[way];
			int step = needs_step(c, m, way, false);
			/* The second step may begin at any time until it surely has. */
			bool is_new = step != tie->step || may_become_unbroken(c, &c->trouble[m]) ||
				      (step == 2 && needs_step(c, m, way, true) == 1);
			if (is_new)
				tie->declined = false;
			if (is_new || !needs_lately(c, m, way)) {
				tie->calls = 0;
				tie->counts_s = c->now_s;
			}
			tie->step = step;
			if (!is_needed(c, m, way))
				continue;
			tie->needed_s = c->now_s;
			tie->may_know |= !needs_wakes(way);
		}
	}
}

/*
 * Whether a stop has come before the first page, which then waits for the votes after the start.
 * Later steps count from that page (law 10 of the planner). Only an SMS shows what a page is about.
 */
static bool stop_delays_first_page(const struct court *c, const struct trouble *t)
{
	for (int person = 0; person < 2; person++) {
		const struct tie *tie = &t->tie[way_of(person, BY_SMS)];
		if (tie->may_know || tie->missed)
			return false;
	}
	return t->opened_s < c->world.started_s && c->now_s < c->world.started_s + UNDETERMINED_S;
}

static void advance(struct span *span, bool surely)
{
	span->most_s++;
	span->least_s += surely;
}

void needs_pass_second(struct court *c)
{
	bool runs = c->now_s >= c->world.started_s;

	for (int m = 0; m < MONITORS; m++) {
		struct trouble *t = &c->trouble[m];
		if (c->world.site[m] == SITE_UP || c->world.site[m] == SITE_CUT_ONCE)
			c->worked_s[m] = c->now_s;
		else if (t->open) /* the reason of an alert changes without an event */
			t->reasons |= BIT(world_finding(&c->world, 0, m));
		int window_s = c->world.set.monitor[m].window_until_s;
		if (window_s != 0 && c->worked_s[m] < window_s && window_s <= c->now_s)
			c->unreported_s[m] = t->open ? 0 : c->now_s - window_s + SLACK_S;
		if (c->now_s < t->over_s && c->worked_s[m] < c->now_s)
			t->over_s = c->now_s + t->calm_s + INTERVAL_S;
		t->handled_at_stop = needs_is_handled(c, m) || (!runs && t->handled_at_stop);
		for (enum way way = 0; way < WAYS; way++)
			t->tie[way].needing_s =
				t->tie[way].needed_s == c->now_s ? t->tie[way].needing_s + 1 : 0;
		if (needs_is_handled(c, m))
			continue;
		if (has_begun(c, t, WAY_YUKI_EMAIL, 0))
			advance(&t->informing, !t->handled_at_stop);
		if (has_begun(c, t, WAY_YUKI_PHONE, 0))
			advance(&t->waking, !t->handled_at_stop && !stop_delays_first_page(c, t));
		else if ((t->earlier_s > 0 || t->may_join || t->resumes) &&
			 has_begun(c, t, WAY_YUKI_PHONE, 1))
			advance(&t->waking, false);
		t->delay_s++;
	}
}
