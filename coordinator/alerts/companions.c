// SPDX-License-Identifier: MIT
#include "coordinator/alerts/companions.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/plan.h"
#include "coordinator/alerts/routing.h"
#include "proto/base/clock.h"
#include "proto/base/leaky_bucket.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

/* Companions are rechecked this long before the page, which is enough to confirm a recovery. */
#define RECHECK_AHEAD_MS 5000
/*
 * The burst size and refill interval of the rate limit on these rechecks, across all causes. Even
 * the smallest probe budget then has enough left for the rechecks that a page requires.
 */
#define RECHECKS_MAX    20
#define RECHECK_COST_MS 1500

struct companion {
	struct open_alert *alert;
	struct alert_plan plan;
};

/* Whether OTHER, which shares a cause with ALERT, can be paged together with it. */
static bool is_companion(
	const struct alerts *a, const struct open_alert *alert, const struct open_alert *other)
{
	if (other->dismissed || !other->history || other->history->stopped_wall_ms != 0)
		return false;
	if (alert_carries_outage(a, alert))
		return alert_carries_outage(a, other);
	return other->kind == alert->kind &&
	       text_same(other->doc.organization, alert->doc.organization) &&
	       (id_equal(&other->root, &alert->root) ||
		       text_same(other->doc.reason.code, alert->doc.reason.code));
}

/* Whether the next planner run for ALERT will have CHANNEL among its recipients. */
static bool will_have_recipient(
	struct alerts *a, const struct open_alert *alert, const char *channel)
{
	struct planner_history h;

	alert_plan_dry_run(a, alert, 0, &h);
	bool is_named = history_find(&h, channel) != NULL;
	routing_clear_history(&h);
	return is_named;
}

/*
 * Whether ALERT may join the page of LEADER on one of CHANNELS. This is only a filter, and the
 * planner decides. It is needed because an alert that is planned as a companion cannot gather
 * companions of its own.
 *
 * The history of ALERT can be outdated until its next review: it may lack a step that law 11 brings
 * forward, a new channel, or a channel's new address.
 */
static bool may_join(struct alerts *a, const struct open_alert *alert,
	const struct open_alert *leader, const struct strings *channels, bool is_event)
{
	const struct planner_history *h = alert->history;
	int64_t wall_ms = leader->history->run_wall_ms;
	/*
	 * Search for a new route only in the leader's organization, and not at an event, which
	 * explains the leader's opening by itself. Each search is a dry run, and a host can have
	 * thousands of customers.
	 */
	bool may_have_new_route =
		!is_event && text_same(alert->doc.organization, leader->doc.organization);

	for (size_t i = 0; i < channels->n; i++) {
		const struct planner_recipient *one = history_find(h, channels->item[i]);
		const struct planner_recipient *of_leader =
			history_find(leader->history, channels->item[i]);
		if (of_leader->due == MESSAGE_OPENING &&
			(one ? one->address != of_leader->address
			     : may_have_new_route &&
						will_have_recipient(a, alert, channels->item[i])))
			return true;
		if (!one || !one->unwoken || one->wakes_wall_ms == 0)
			continue;
		bool is_due_soon = one->wakes_wall_ms <= wall_ms + JOIN_AHEAD_MS;
		bool is_plan_outdated = alert->next_wall_ms == 0;
		if (is_due_soon || is_plan_outdated || history_woken_wall_ms(h) == 0)
			return true;
	}
	return false;
}

/*
 * Returns the channels that the last run of ALERT pages, and on which other alerts can join. Sets
 * *HAS_SHARED_CHANNEL if one also serves other organizations. The caller frees only `item`.
 */
static struct strings groupable_page_channels(
	const struct alerts *a, const struct open_alert *alert, bool *has_shared_channel)
{
	struct strings channels = {0};

	for (size_t i = 0; i < alert->history->n_recipients; i++) {
		const struct planner_recipient *one = &alert->history->recipients[i];
		bool opens_incident = one->due == MESSAGE_OPENING && one->incident != 0;
		if (!one->invites ||
			!(opens_incident || notify_has_digests(a->notify, one->channel)))
			continue;
		strings_add(&channels, (char *)(uintptr_t)one->channel);
		if (one->foreign || !strchr(one->channel, '/'))
			*has_shared_channel = true;
	}
	return channels;
}

static struct companions plan_companions(struct alerts *a, const struct open_alert *alert,
	const struct strings *channels, bool is_event)
{
	struct open_alert *members[CAUSE_VISITS_MAX];
	size_t n = causes_list_related_alerts(alert, members, CAUSE_VISITS_MAX);
	struct companions c = {0};
	bool has_companions = false;

	for (size_t i = 0; i < n; i++) {
		struct open_alert *other = members[i];
		if (!is_companion(a, alert, other))
			continue;
		has_companions = true;
		if (!may_join(a, other, alert, channels, is_event))
			continue;
		/*
		 * An alert raised by a->invite() was planned after the leader, and its planner time
		 * must not go backwards.
		 */
		int64_t wall_ms = max_i64(alert->history->run_wall_ms,
			min_i64(other->history->run_wall_ms, clock_wall_ms()));
		struct plan_inputs in = plan_gather_inputs(a, other, wall_ms);
		in.alert.joins = *channels;
		if (!c.item)
			c.item = mem_array(n, sizeof(*c.item));
		c.item[c.n++] = (struct companion){other, plan_run(a, other, &in, wall_ms)};
		/*
		 * Replan at the next review: the planned times assume that later steps also page
		 * early.
		 */
		other->next_wall_ms = 0;
	}
	for (size_t i = 0; has_companions && i < channels->n; i++)
		notify_hold(a->notify, channels->item[i]);
	return c;
}

struct companions companions_gather(struct alerts *a, struct open_alert *alert, bool is_event)
{
	bool has_shared_channel = false;
	struct strings channels = groupable_page_channels(a, alert, &has_shared_channel);
	struct companions c = {0};

	/*
	 * Do not recurse. If a leader is already set, ALERT was raised by the a->invite() below,
	 * and joins that leader's page.
	 */
	if (channels.n > 0 && !a->leader) {
		a->leader = alert;
		if (a->invite && alert_carries_outage(a, alert))
			a->invite(a->condition_arg, &alert->subject, has_shared_channel);
		c = plan_companions(a, alert, &channels, is_event);
		a->leader = NULL;
	}
	free(channels.item);
	return c;
}

void companions_commit(struct alerts *a, struct companions *c)
{
	for (size_t i = 0; i < c->n; i++) {
		struct open_alert *alert = c->item[i].alert;
		alert_commit_due(a, alert, c->item[i].plan, alert->history->run_wall_ms);
	}
	free(c->item);
}

void alerts_set_host_outages_callback(struct alerts *a, alert_invite_fn invite)
{
	a->invite = invite;
}

/* When ALERT is going to wake for the first time; INT64_MAX: it has done so, or will not. */
static int64_t first_wake_wall_ms(const struct open_alert *alert)
{
	const struct planner_history *h = alert->history;
	int64_t wall_ms = INT64_MAX;

	if (!h || h->stopped_wall_ms != 0 || history_woken_wall_ms(h) != 0)
		return INT64_MAX;
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->unwoken && one->wakes_wall_ms != 0 && one->wakes_wall_ms < wall_ms)
			wall_ms = one->wakes_wall_ms;
	}
	return wall_ms;
}

void companions_recheck(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	int64_t own_wall_ms = first_wake_wall_ms(alert),
		from_wall_ms = own_wall_ms - RECHECK_AHEAD_MS;
	struct open_alert *members[CAUSE_VISITS_MAX];
	size_t n_later = 0;
	bool has_become_due = from_wall_ms > alert->reviewed_wall_ms && from_wall_ms <= wall_ms;

	if (!a->recheck || !has_become_due || !alert_carries_outage(a, alert))
		return;
	size_t n = causes_list_related_alerts(alert, members, CAUSE_VISITS_MAX);
	for (size_t i = 0; i < n && n_later < RECHECKS_MAX; i++) {
		int64_t other_wall_ms = first_wake_wall_ms(members[i]);
		if (other_wall_ms == INT64_MAX || !is_companion(a, alert, members[i]))
			continue;
		if (other_wall_ms < own_wall_ms)
			return; /* that alert pages first, and requested the rechecks */
		if (other_wall_ms > own_wall_ms)
			members[n_later++] = members[i];
	}
	for (size_t i = 0; i < n_later; i++)
		if (leaky_bucket_admit(
			    &a->companions_debt_ms, clock_now_ms(), RECHECKS_MAX, RECHECK_COST_MS))
			a->recheck(a->condition_arg, &members[i]->subject, clock_now_ms());
}
