// SPDX-License-Identifier: MIT
/*
 * The outbox's callbacks (struct notify_planner). They report whether a queued notification is
 * still due, and correct the history of an alert by the outcome of each delivery.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/pager_changes.h"
#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/notify/offline_message.h"
#include "proto/base/clock.h"

/*
 * A page that starts at least this late gets its real time in the history. A smaller error is not
 * worth a write.
 */
#define PAGE_LATE_MS 5000

static bool may_still_page(void *arg, const char *id, const char *channel)
{
	const struct open_alert *alert = alert_find_by_id_or_case(arg, id);

	return alert && alert_may_still_page(arg, alert, channel);
}

/*
 * Adds the corrected history to B, and makes the next review run the planner, which updates the
 * alert's document.
 */
static void store_correction(struct store_batch *b, struct open_alert *alert)
{
	alert_put_history(b, alert);
	alert->next_wall_ms = 0;
}

static void retract_notification(void *arg, struct store_batch *b, const char *id,
	const char *channel, enum due_retraction what)
{
	struct open_alert *alert = alert_find_by_id_or_case(arg, id);
	struct planner_recipient *one = alert ? history_find(alert->history, channel) : NULL;

	if (!one)
		return;
	one->unwoken = true;
	/*
	 * Only a delivery clears `unreachable`, and a channel that only pages has nothing left to
	 * deliver. So clear the flag here.
	 */
	if (notify_only_wakes(((struct alerts *)arg)->notify, channel))
		one->unreachable = false;
	if (what == RETRACT_OPENING)
		one->notified = false;
	shared_incidents_recount(arg, alert);
	store_correction(b, alert);
}

static void record_delivery(void *arg, const char *id, const char *channel, bool is_reached)
{
	struct alerts *a = arg;
	struct open_alert *alert = alert_find_by_id_or_case(a, id);
	struct planner_recipient *one = alert ? history_find(alert->history, channel) : NULL;

	if (one && is_reached && planner_is_woken(one))
		alert->is_first_page_pending = false;
	if (!one || one->unreachable != is_reached)
		return;
	struct store_batch *b = store_batch_new(a->store);
	one->unreachable = !is_reached;
	/*
	 * The delivery may have succeeded because the channel's address was corrected. Forget the
	 * old address, so that the planner does not see a new recipient.
	 */
	if (is_reached)
		one->address = 0;
	store_correction(b, alert);
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/*
 * Replaces the time at which the page became due with the time of its first attempt. This is
 * skipped in a large outage, because every alert would be stored again.
 */
static void record_page_start(void *arg, struct store_batch *b, const char *id, const char *channel)
{
	struct alerts *a = arg;
	struct open_alert *alert = alert_find_by_id_or_case(a, id);
	struct planner_recipient *one = alert ? history_find(alert->history, channel) : NULL;
	int64_t wall_ms = clock_wall_ms();

	if (one)
		alert->is_first_page_pending = false;
	if (!one || one->wakes_wall_ms < one->at_wall_ms ||
		wall_ms - one->wakes_wall_ms < PAGE_LATE_MS ||
		HASH_COUNT(a->open) > LARGE_OUTAGE_ALERTS)
		return;
	if (one->at_wall_ms == one->wakes_wall_ms)
		one->at_wall_ms = wall_ms;
	one->wakes_wall_ms = wall_ms;
	store_correction(b, alert);
}

void alert_force_closings(const struct alerts *a, struct open_alert *alert)
{
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; alert->history && i < alert->history->n_recipients; i++) {
		struct planner_recipient *one = &alert->history->recipients[i];
		if (one->notified && !one->recoveries && one->address != 0)
			one->recoveries = notify_has_opening(
				a->notify, one->channel, id_format(&alert->doc.id, id));
	}
}

static bool has_next_step(void *a, const char *id, const char *channel)
{
	return alerts_has_next_step(a, id, channel);
}

static bool has_notified(void *a, const char *id, const char *channel)
{
	const struct open_alert *alert = alert_find_by_id_or_case(a, id);

	return alert && history_has_notified(alert->history, channel);
}

static bool has_woken(void *a, const char *id, const char *channel)
{
	const struct open_alert *alert = alert_find_by_id_or_case(a, id);
	const struct planner_recipient *one = alert ? history_find(alert->history, channel) : NULL;

	return one && !one->unwoken;
}

void alerts_report_offline(struct alerts *a, int64_t from_at_ms)
{
	offline_message_begin(a->notify, from_at_ms);
}

void alerts_report_online(struct alerts *a)
{
	offline_message_end(a->notify);
}

static bool has_incident(void *a, int64_t key)
{
	return shared_incidents_is_open(a, key);
}

static size_t count_incidents(void *a, const char *channel)
{
	return alerts_count_incidents(a, channel);
}

static bool is_key_held(void *a, const char *id)
{
	const struct open_alert *alert = alert_find_by_id_or_case(a, id);

	return alert && pager_changes_is_key_held(a, alert);
}

struct notify_planner alerts_outbox_callbacks(struct alerts *a)
{
	return (struct notify_planner){.needs = may_still_page,
		.retract = retract_notification,
		.reached = record_delivery,
		.waking = record_page_start,
		.has_next_step = has_next_step,
		.has_notified = has_notified,
		.has_woken = has_woken,
		.has_incident = has_incident,
		.count_incidents = count_incidents,
		.is_key_held = is_key_held,
		.arg = a};
}
