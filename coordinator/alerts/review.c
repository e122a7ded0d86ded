// SPDX-License-Identifier: MIT
/*
 * Runs the planner for an open alert when one of its inputs has changed or its time has come, and commits what has become due.
 * The review compares inputs instead of listening for changes, so no source of changes can be forgotten.
 */
#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/companions.h"
#include "coordinator/alerts/episodes.h"
#include "coordinator/alerts/plan.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/alerts/routing_cache.h"
#include "proto/base/clock.h"
#include "proto/base/leaky_bucket.h"

#include <string.h>

#define STRIDE 64 /* so many unchanged alerts take less than a millisecond */

#define SAME_STEP_MS 2000 /* the recipients of one step can become due in consecutive reviews */

#define REFRESH_MS       30000 /* the longest pause between the retries of a channel */
#define REFRESHES_MAX    15    /* in that time, which is a small part of a probe's budget */
#define FAILED_LATELY_MS (2 * MINUTE_MS) /* probes reconnect later than channels work again */

static void leave_out(struct alert_plan *plan, enum planner_message type)
{
	plan->to[type][false].n = plan->to[type][true].n = 0;
}

/* Sends the updates of PLAN, and removes them from it. */
static void commit_catch_up(
	struct alerts *a, struct open_alert *alert, struct alert_plan *plan, int64_t wall_ms)
{
	struct alert_plan updates = {.result = plan->result};

	memcpy(updates.to[MESSAGE_UPDATE], plan->to[MESSAGE_UPDATE], sizeof(plan->to[0]));
	memcpy(updates.to[MESSAGE_CLOSING], plan->to[MESSAGE_CLOSING], sizeof(plan->to[0]));
	leave_out(plan, MESSAGE_UPDATE);
	leave_out(plan, MESSAGE_CLOSING);
	plan->result.caught_up_lapse = false;
	alert_log(alert, event_type_names[EVENT_CHANGED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_CHANGED, &updates, wall_ms);
}

static void commit_step(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.reminded) /* they belong to the event that follows */
		leave_out(&plan, MESSAGE_REMINDER);
	alert_log(alert, event_type_names[EVENT_ESCALATED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_ESCALATED, &plan, wall_ms);
}

static void commit_reminder(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	struct alert *doc = &alert->doc;

	leave_out(&plan, MESSAGE_OPENING);
	leave_out(&plan, MESSAGE_WAKING);
	doc->reminded_wall_ms = wall_ms;
	doc->reminders = doc->reminders == UNSET ? 1 : doc->reminders + 1;
	alert_log(alert, event_type_names[EVENT_REMINDER], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_REMINDER, &plan, wall_ms);
}

/* Whether the wait may end earlier than at the last run. A later end needs no run: one follows at the planned time. */
static bool is_wait_shorter(const struct open_alert *alert, const struct outage *o)
{
	const struct outage_reading *old = &alert->clock;

	return (alert->recheck_at_ms != 0 && o->rechecked_at_ms >= alert->recheck_at_ms) ||
	       (o->clock.failing_at_ms != 0 && o->clock.failing_at_ms != old->failing_at_ms) ||
	       (o->clock.total_at_ms != 0 && o->clock.total_at_ms != old->total_at_ms) ||
	       (o->clock.certain_at_ms != 0 && o->clock.certain_at_ms != old->certain_at_ms);
}

/*
 * Whether IN differs from the inputs of the last run. The beginning of a recovery is no change: it only withholds what becomes due,
 * and the planner runs at that time anyway. So the end of a large outage does not run it twice for each alert.
 */
static bool has_changed(const struct open_alert *alert, struct plan_inputs in)
{
	if (is_wait_shorter(alert, &in.alert.outage))
		return true;
	if (plan_fingerprint(&in) == alert->fingerprint)
		return false;
	if (alert_traits(alert->kind)->relation != RELATION_OUTAGE ||
		in.alert.outage.phase != OUTAGE_ENDING)
		return true;
	in.alert.outage.phase = OUTAGE_DOWN;
	return plan_fingerprint(&in) != alert->fingerprint;
}

/* Before a step wakes the backup, a message that waits in a digest for an earlier recipient is sent. */
static void keep_order(struct alerts *a, const struct open_alert *alert)
{
	const struct planner_recipient *first = alert->history->recipients,
				       *end = first + alert->history->n_recipients;
	char id[ID_TEXT_SIZE];

	for (const struct planner_recipient *next = first; next < end; next++)
		for (const struct planner_recipient *one = first;
			next->wakes && next->wakes_wall_ms != 0 && one < end; one++)
			if (!one->unwoken && !one->joined && one->wakes_wall_ms != 0 &&
				one->wakes_wall_ms + SAME_STEP_MS < next->wakes_wall_ms &&
				notify_hurry(
					a->notify, one->channel, id_format(&alert->doc.id, id)))
				notify_hold(a->notify, next->channel);
}

void alert_commit_due(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.stepped)
		keep_order(a, alert);
	if (a->restate && (plan.result.caught_up || plan.result.stepped || plan.result.reminded))
		a->restate(a->condition_arg, alert->kind, &alert->subject);
	if (plan.result.caught_up)
		commit_catch_up(a, alert, &plan, wall_ms);
	if (plan.result.stepped)
		commit_step(a, alert, plan, wall_ms);
	if (plan.result.reminded)
		commit_reminder(a, alert, plan, wall_ms);
	if (plan.changed && !plan.result.stepped && !plan.result.reminded)
		alert_save(a, alert);
	alert_plan_clear(&plan);
}

/* Runs the planner without an event, also for the companions of ALERT, and commits what has become due. */
static void carry_out(
	struct alerts *a, struct open_alert *alert, struct plan_inputs *in, int64_t wall_ms)
{
	struct alert_plan plan = plan_run(a, alert, in, wall_ms);
	struct companions c = companions_gather(a, alert, false);

	alert_commit_due(a, alert, plan, wall_ms);
	companions_commit(a, &c);
}

void alerts_pass_on(struct alerts *a, const char *id_or_case, const char *channel)
{
	struct open_alert *alert = alert_find_named(a, id_or_case);
	int64_t wall_ms = clock_wall_ms();

	if (!alert || alert->dismissed)
		return;
	struct plan_inputs in = plan_gather(a, alert, wall_ms);
	in.alert.passed_on_by = channel;
	carry_out(a, alert, &in, wall_ms);
}

static bool awaits_failing_channel(
	struct alerts *a, const struct open_alert *alert, int64_t wall_ms)
{
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		if (one->wakes_wall_ms != 0 &&
			wall_ms - notify_failed_wall_ms(a->notify, one->channel) <
				FAILED_LATELY_MS &&
			(one->unwoken || notify_has_waking(a->notify, one->channel,
						 id_format(&alert->doc.id, id))) &&
			alert_has_wake_after(a, alert, one->channel))
			return true;
	}
	return false;
}

/* At a long interval, the retry of a wake-up would rest on votes that are minutes old. No retry waits for this recheck. */
static void refresh_votes(
	struct alerts *a, struct open_alert *alert, const struct plan_inputs *in, int64_t wall_ms)
{
	int64_t now_ms = clock_now_ms();

	if (!a->recheck || !in->monitor || in->monitor->interval_ms <= 2 * REFRESH_MS ||
		alert->kind != in->alert.outage.view || alert->clock.failing_at_ms == 0 ||
		!provider_or_customer_is_needed(alert) ||
		now_ms - alert->refreshed_at_ms < REFRESH_MS ||
		!awaits_failing_channel(a, alert, wall_ms) ||
		!leaky_bucket_admit(
			&a->refresh_debt_ms, now_ms, REFRESHES_MAX, REFRESH_MS / REFRESHES_MAX))
		return;
	alert->refreshed_at_ms = now_ms;
	a->recheck(a->condition_arg, &alert->subject, now_ms);
}

/* Returns whether this took more than a few lookups. */
static bool review(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	bool is_due = wall_ms < alert->reviewed_wall_ms || wall_ms >= alert->next_wall_ms;
	int64_t pause_s = HASH_COUNT(a->open) / REVIEWS_PER_S;

	if (pause_s > REVIEW_MAX_S)
		pause_s = REVIEW_MAX_S;
	if (!is_due && wall_ms - alert->reviewed_wall_ms < pause_s * 1000)
		return false;
	companions_recheck(a, alert, wall_ms);
	struct plan_inputs in = plan_gather(a, alert, wall_ms);

	causes_follow_root(a, alert, &in.root);
	refresh_votes(a, alert, &in, wall_ms);
	if (!is_due && !has_changed(alert, in)) {
		alert->reviewed_wall_ms = wall_ms;
		return alert_traits(alert->kind)->follows_outages ||
		       causes_invite_to_cover(a, alert, &in.alert.outage);
	}
	if (alert_continue_episode(a, alert)) /* its commit can free the routing */
		in = plan_gather(a, alert, wall_ms);
	carry_out(a, alert, &in, wall_ms);
	return true;
}

bool alerts_review(struct alerts *a, int64_t wall_ms)
{
	struct open_alert *alert = a->next_look ? a->next_look : a->open;

	for (int i = 0; alert && i < STRIDE; i++, alert = a->next_look) {
		a->next_look = alert->hh.next;
		if (review(a, alert, wall_ms))
			break;
	}
	if (a->next_look)
		return true;
	routing_cache_expire(a, wall_ms);
	alerts_forget_outages(a, false);
	episodes_review(a, wall_ms);
	return false;
}
