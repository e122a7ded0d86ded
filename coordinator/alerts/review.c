// SPDX-License-Identifier: MIT
/*
 * Runs the planner for an open alert when an input has changed or a planned time is reached, and
 * commits the notifications that are due. This is how a page goes out when wake_after ends. After
 * each pass, episodes_review() ends the incidents that have outlasted their alerts.
 *
 * The review polls the inputs instead of listening for changes, so no source of changes can be
 * forgotten.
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

/* This many unchanged alerts take less than a millisecond. */
#define REVIEWS_PER_CALL 64

/*
 * Pages this close together count as one escalation step. The recipients of one step can become due
 * in consecutive reviews, which are a second apart.
 */
#define SAME_STEP_MS 2000

/*
 * The interval of rechecks while a failing channel delays a page. It equals the longest pause
 * between the retries of a channel.
 */
#define RECHECK_INTERVAL_MS 30000
/*
 * The limit on these rechecks per interval, over all alerts. It is a small part of a probe's
 * budget.
 */
#define RECHECKS_MAX 15
/*
 * A channel counts as failing for this long after a failure, because probes reconnect later than
 * channels recover.
 */
#define RECENT_FAILURE_MS (2 * MINUTE_MS)

static void drop_messages(struct alert_plan *plan, enum planner_message type)
{
	plan->to[type][false].n = plan->to[type][true].n = 0;
}

/* Commits the updates and closings of PLAN as one event, and removes them from PLAN. */
static void commit_withheld_updates(
	struct alerts *a, struct open_alert *alert, struct alert_plan *plan, int64_t wall_ms)
{
	struct alert_plan updates = {.result = plan->result};

	memcpy(updates.to[MESSAGE_UPDATE], plan->to[MESSAGE_UPDATE], sizeof(plan->to[0]));
	memcpy(updates.to[MESSAGE_CLOSING], plan->to[MESSAGE_CLOSING], sizeof(plan->to[0]));
	drop_messages(plan, MESSAGE_UPDATE);
	drop_messages(plan, MESSAGE_CLOSING);
	plan->result.caught_up_lapse = false;
	alert_log(alert, event_type_names[EVENT_CHANGED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_CHANGED, &updates, wall_ms);
}

static void commit_escalation(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.reminded) /* commit_reminder() sends the reminders */
		drop_messages(&plan, MESSAGE_REMINDER);
	alert_log(alert, event_type_names[EVENT_ESCALATED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_ESCALATED, &plan, wall_ms);
}

static void commit_reminder(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	struct alert *doc = &alert->doc;

	drop_messages(&plan, MESSAGE_OPENING);
	drop_messages(&plan, MESSAGE_WAKING);
	doc->reminded_wall_ms = wall_ms;
	doc->reminders = doc->reminders == UNSET ? 1 : doc->reminders + 1;
	alert_log(alert, event_type_names[EVENT_REMINDER], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_REMINDER, &plan, wall_ms);
}

static bool is_set_and_changed(int64_t at_ms, int64_t old_at_ms)
{
	return at_ms != 0 && at_ms != old_at_ms;
}

/*
 * Whether the wait before a page may end earlier than the last planner run expected. A later end
 * needs no extra run, since one follows at the planned time.
 */
static bool is_wait_shorter(const struct open_alert *alert, const struct outage *o)
{
	const struct outage_reading *old = &alert->clock;

	if (alert->recheck_at_ms != 0 && o->rechecked_at_ms >= alert->recheck_at_ms)
		return true;
	return is_set_and_changed(o->clock.failing_at_ms, old->failing_at_ms) ||
	       is_set_and_changed(o->clock.total_at_ms, old->total_at_ms) ||
	       is_set_and_changed(o->clock.certain_at_ms, old->certain_at_ms);
}

/*
 * Whether IN differs from the inputs of the last planner run. The start of a recovery is ignored:
 * it only suppresses notifications that become due, and the planner runs then anyway. This saves
 * one run per alert at the end of a large outage.
 */
static bool inputs_have_changed(const struct open_alert *alert, struct plan_inputs in)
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

static bool was_paged_in_earlier_step(
	const struct planner_recipient *one, const struct planner_recipient *next)
{
	return !one->unwoken && !one->joined && one->wakes_wall_ms != 0 &&
	       one->wakes_wall_ms + SAME_STEP_MS < next->wakes_wall_ms;
}

/*
 * Before a later escalation step pages, sends the pages of earlier steps that are still waiting in
 * a digest.
 */
static void flush_earlier_pages(struct alerts *a, const struct open_alert *alert)
{
	const struct planner_recipient *first = alert->history->recipients,
				       *end = first + alert->history->n_recipients;
	char id[ID_TEXT_SIZE];

	for (const struct planner_recipient *next = first; next < end; next++)
		for (const struct planner_recipient *one = first;
			next->wakes && next->wakes_wall_ms != 0 && one < end; one++)
			if (was_paged_in_earlier_step(one, next) &&
				notify_hurry(
					a->notify, one->channel, id_format(&alert->doc.id, id)))
				notify_hold(a->notify, next->channel);
}

void alert_commit_due(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.stepped)
		flush_earlier_pages(a, alert);
	if (a->restate && (plan.result.caught_up || plan.result.stepped || plan.result.reminded))
		a->restate(a->condition_arg, alert->kind, &alert->subject);
	if (plan.result.caught_up)
		commit_withheld_updates(a, alert, &plan, wall_ms);
	if (plan.result.stepped)
		commit_escalation(a, alert, plan, wall_ms);
	if (plan.result.reminded)
		commit_reminder(a, alert, plan, wall_ms);
	if (plan.changed && !plan.result.stepped && !plan.result.reminded)
		alert_save(a, alert);
	alert_plan_clear(&plan);
}

/*
 * Runs the planner without an event, also for the companions of ALERT, and commits what has become
 * due.
 */
static void plan_and_commit(
	struct alerts *a, struct open_alert *alert, struct plan_inputs *in, int64_t wall_ms)
{
	struct alert_plan plan = plan_run(a, alert, in, wall_ms);
	struct companions c = companions_gather(a, alert, false);

	alert_commit_due(a, alert, plan, wall_ms);
	companions_commit(a, &c);
}

void alerts_escalate_now(struct alerts *a, const char *id_or_case, const char *channel)
{
	struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);
	int64_t wall_ms = clock_wall_ms();

	if (!alert || alert->dismissed)
		return;
	struct plan_inputs in = plan_gather_inputs(a, alert, wall_ms);
	in.alert.passed_on_by = channel;
	plan_and_commit(a, alert, &in, wall_ms);
}

static bool awaits_failing_channel(
	struct alerts *a, const struct open_alert *alert, int64_t wall_ms)
{
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		if (one->wakes_wall_ms == 0 ||
			wall_ms - notify_failed_wall_ms(a->notify, one->channel) >=
				RECENT_FAILURE_MS)
			continue;
		bool is_page_pending = one->unwoken || notify_has_waking(a->notify, one->channel,
							       id_format(&alert->doc.id, id));
		if (is_page_pending)
			return true;
	}
	return false;
}

/*
 * Requests a recheck while a failing channel delays the page. With a long check interval, a retry
 * would otherwise rely on votes that are minutes old. Retries do not wait for the result.
 */
static void recheck_if_page_is_delayed(
	struct alerts *a, struct open_alert *alert, const struct plan_inputs *in, int64_t wall_ms)
{
	int64_t now_ms = clock_now_ms();

	if (!a->recheck || !in->monitor || in->monitor->interval_ms <= 2 * RECHECK_INTERVAL_MS)
		return;
	bool reports_outage =
		alert->kind == in->alert.outage.view && alert->clock.failing_at_ms != 0;
	if (!reports_outage || !provider_or_customer_must_acknowledge(alert))
		return;
	if (now_ms - alert->refreshed_at_ms < RECHECK_INTERVAL_MS ||
		!awaits_failing_channel(a, alert, wall_ms))
		return;
	if (!leaky_bucket_admit(
		    &a->refresh_debt_ms, now_ms, RECHECKS_MAX, RECHECK_INTERVAL_MS / RECHECKS_MAX))
		return;
	alert->refreshed_at_ms = now_ms;
	a->recheck(a->condition_arg, &alert->subject, now_ms);
}

/* Returns whether the review was expensive, so that the caller should yield to the event loop. */
static bool review_alert(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	bool is_due = wall_ms < alert->reviewed_wall_ms || wall_ms >= alert->next_wall_ms;
	int64_t pause_s = HASH_COUNT(a->open) / REVIEWS_PER_S;

	if (pause_s > REVIEW_MAX_S)
		pause_s = REVIEW_MAX_S;
	if (!is_due && wall_ms - alert->reviewed_wall_ms < pause_s * 1000)
		return false;
	companions_recheck(a, alert, wall_ms);
	struct plan_inputs in = plan_gather_inputs(a, alert, wall_ms);

	causes_index_by_root(a, alert, &in.root);
	recheck_if_page_is_delayed(a, alert, &in, wall_ms);
	if (!is_due && !inputs_have_changed(alert, in)) {
		alert->reviewed_wall_ms = wall_ms;
		return alert_traits(alert->kind)->follows_outages ||
		       causes_report_outages_while_covered(a, alert, &in.alert.outage);
	}
	if (alert_continue_episode(a, alert)) /* this can free in.routing */
		in = plan_gather_inputs(a, alert, wall_ms);
	plan_and_commit(a, alert, &in, wall_ms);
	return true;
}

bool alerts_review(struct alerts *a, int64_t wall_ms)
{
	struct open_alert *alert = a->review_cursor ? a->review_cursor : a->open;

	for (int i = 0; alert && i < REVIEWS_PER_CALL; i++, alert = a->review_cursor) {
		a->review_cursor = alert->hh.next;
		if (review_alert(a, alert, wall_ms))
			break;
	}
	if (a->review_cursor)
		return true;
	routing_cache_expire(a, wall_ms);
	alerts_prune_outages(a, false);
	episodes_review(a, wall_ms);
	return false;
}
