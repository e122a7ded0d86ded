// SPDX-License-Identifier: MIT
#include "coordinator/alerts/companions.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/routing.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/text.h"

#define RECHECK_AHEAD_MS 5000 /* enough to confirm a recovery */
/* Over all causes, so that the smallest budget of a probe still allows the rechecks for which pages wait. */
#define RECHECKS_MAX 20

static bool is_companion(const struct alerts *a, struct open_alert *alert, struct open_alert *other)
{
	if (other == alert || other->kind != alert->kind || !other->history ||
		other->history->stopped_wall_ms != 0 ||
		(alert->kind != ALERT_DOWN &&
			!text_same(other->doc.organization, alert->doc.organization)))
		return false;
	return id_equal(&other->root, &alert->root) ||
	       (*causes_host(a, alert) && text_same(causes_host(a, other), alert->host) &&
		       (alert->kind == ALERT_DOWN ||
			       text_same(other->doc.reason.code, alert->doc.reason.code)));
}

/* Whether the next run for ALERT has CHANNEL among its recipients. */
static bool will_name(struct alerts *a, const struct open_alert *alert, const char *channel)
{
	struct planner_history h;

	alert_plan_ahead(a, alert, 0, &h);
	bool is_named = history_find(&h, channel) != NULL;
	routing_clear_history(&h);
	return is_named;
}

/*
 * The planner decides, but an alert that runs as a companion takes no companions of its own, so only those of CHANNELS run.
 * A plan that awaits its review may lack a step that law 11 brings forward, a new channel, or the new address of a channel.
 */
static bool may_join(struct alerts *a, const struct open_alert *alert,
	const struct open_alert *leader, const struct strings *channels)
{
	const struct planner_history *h = alert->history;
	int64_t wall_ms = leader->history->run_wall_ms;
	/* A host can have thousands of customers, each with a channel of its own. */
	bool is_near = text_same(alert->doc.organization, leader->doc.organization);

	for (size_t i = 0; i < channels->n; i++) {
		const struct planner_recipient *one = history_find(h, channels->item[i]);
		const struct planner_recipient *own =
			history_find(leader->history, channels->item[i]);
		if (own->due == MESSAGE_OPENING &&
			(one ? one->address != own->address
			     : is_near && will_name(a, alert, channels->item[i])))
			return true;
		if (one && one->unwoken && one->wakes_wall_ms != 0 &&
			(one->wakes_wall_ms <= wall_ms + JOIN_AHEAD_MS ||
				alert->next_wall_ms == 0 || history_woken_wall_ms(h) == 0))
			return true;
	}
	return false;
}

void companions_find(struct alerts *a, struct open_alert *alert, struct companions *out)
{
	const struct planner_history *h = alert->history;
	bool has_any = false;

	out->channels = (struct strings){0};
	out->n = 0;
	for (size_t i = 0; i < h->n_recipients && HASH_COUNT(a->open) <= FRESH_RUNS_MAX; i++) {
		const char *channel = h->recipients[i].channel;
		if (h->recipients[i].invites &&
			(notify_has_digests(a->notify, channel) ||
				(alert->kind == ALERT_DOWN &&
					h->recipients[i].due == MESSAGE_OPENING &&
					notify_shares_incidents(a->notify, channel))))
			strings_add(&out->channels, (char *)(uintptr_t)channel);
	}
	for (struct open_alert *other = a->open;
		other && out->channels.n > 0 && out->n < COMPANIONS_MAX; other = other->hh.next) {
		if (!is_companion(a, alert, other))
			continue;
		has_any = true;
		if (may_join(a, other, alert, &out->channels))
			out->alert[out->n++] = other;
	}
	for (size_t i = 0; has_any && i < out->channels.n; i++)
		notify_hold(a->notify, out->channels.item[i]);
}

/* When the outage ALERT is going to wake for the first time; INT64_MAX: it has done so, or will not. */
static int64_t first_wake_wall_ms(const struct open_alert *alert)
{
	const struct planner_history *h = alert->history;
	int64_t wall_ms = INT64_MAX;

	if (alert->kind != ALERT_DOWN || !h || h->stopped_wall_ms != 0 ||
		history_woken_wall_ms(h) != 0)
		return INT64_MAX;
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->unwoken && one->wakes_wall_ms != 0 && one->wakes_wall_ms < wall_ms)
			wall_ms = one->wakes_wall_ms;
	}
	return wall_ms;
}

static bool has_wake_after(struct alerts *a, const struct open_alert *alert)
{
	for (size_t i = 0; i < alert->history->n_recipients; i++)
		if (alert_has_wake_after(a, alert, alert->history->recipients[i].channel))
			return true;
	return false;
}

void companions_recheck(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	if (!a->recheck || HASH_COUNT(a->open) > FRESH_RUNS_MAX)
		return;
	int64_t own_wall_ms = first_wake_wall_ms(alert),
		from_wall_ms = own_wall_ms - RECHECK_AHEAD_MS;
	const struct id *later[RECHECKS_MAX];
	int n = 0, n_waiting = 0;

	if (from_wall_ms <= alert->reviewed_wall_ms || from_wall_ms > wall_ms ||
		!has_wake_after(a, alert))
		return;
	for (struct open_alert *other = a->open; other && n_waiting < RECHECKS_MAX;
		other = other->hh.next) {
		int64_t other_wall_ms = first_wake_wall_ms(other);
		n_waiting += other_wall_ms != INT64_MAX;
		if (other_wall_ms == INT64_MAX || !is_companion(a, alert, other))
			continue;
		if (other_wall_ms < own_wall_ms)
			return; /* that one has just asked */
		if (other_wall_ms > own_wall_ms)
			later[n++] = &other->subject;
	}
	for (int i = 0; i < n; i++)
		a->recheck(a->condition_arg, later[i], clock_now_ms());
}
