// SPDX-License-Identifier: MIT
/*
 * Transfers an alert that was notified while the database was unavailable to another coordinator
 * process. The snapshot has these fields:
 *
 *   alert     the alert's document
 *   history   the planner's history, so that the same recipients get the closing
 *   event     the id of the opening event, so that a resent message has the same key
 *   unopened  the channels that are not known to have received the opening
 *   behind    the channels for which only later messages are queued
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/registry/registry.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdio.h>
#include <stdlib.h>

static void add_pending_channel(void *snapshot, const char *channel, bool opening)
{
	json_array_append_new(
		json_object_get(snapshot, opening ? "unopened" : "behind"), json_string(channel));
}

json_t *alerts_snapshot(struct alerts *a, const struct id *monitor)
{
	const struct open_alert *alert = alert_find(a->open, ALERT_DOWN, monitor);
	char text[ID_TEXT_SIZE];
	json_t *snapshot;

	if (!alert)
		return NULL;
	snapshot = json_pack("{s:o, s:o?, s:s, s:[], s:[]}", "alert", alert_encode(&alert->doc),
		"history", alert->history ? history_encode(alert->history) : NULL, "event",
		id_format(&alert->opening_event, text), "unopened", "behind");
	notify_each_waiting(
		a->notify, id_format(&alert->doc.id, text), add_pending_channel, snapshot);
	return snapshot;
}

/*
 * Publishes the event T of ALERT, which goes as a message of the kind MESSAGE to the channels in
 * the list NAMES.
 */
static void republish_event(struct alerts *a, struct open_alert *alert, struct transition t,
	enum planner_message message, const json_t *names)
{
	struct alert_plan plan = {0};
	struct strings *to = &plan.to[message][message == MESSAGE_OPENING];
	const json_t *name;
	size_t i;

	to->item = mem_array(json_array_size(names) + 1, sizeof(*to->item));
	json_array_foreach (names, i, name)
		if (json_is_string(name))
			to->item[to->n++] = (char *)(uintptr_t)json_string_value(name);
	t.plan = &plan;
	t.wall_ms = clock_wall_ms();
	alert_publish(a, alert, &t);
	alert_plan_clear(&plan);
}

/* Whether SNAPSHOT has all required fields. Sets *ID and *MONITOR from its alert. */
static bool is_valid_snapshot(const json_t *snapshot, struct id *id, struct id *monitor)
{
	const json_t *document = json_object_get(snapshot, "alert");

	if (id_parse(member_text_or_empty(document, "id"), id) != 0 ||
		id_parse(member_text_or_empty(json_object_get(document, "monitor"), "id"),
			monitor) != 0)
		return false;
	if (!member_text(document, "state") || !member_text(document, "opened_at") ||
		!member_text(document, "severity"))
		return false;
	return alert_view_of(document).kind == ALERT_DOWN &&
	       json_is_object(json_object_get(snapshot, "history"));
}

/*
 * If MAY_WITHDRAW is set, closes the outage alerts of MONITOR that are older than the alert ID:
 * they had ended, but their closing was never committed. Returns an outage alert that remains, or
 * NULL.
 */
static const struct open_alert *withdraw_older_outages(
	struct alerts *a, const struct id *monitor, const struct id *id, bool may_withdraw)
{
	static const enum alert_kind kinds[] = {ALERT_REGIONAL, ALERT_DOWN};
	const struct open_alert *remaining = NULL;

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		const struct open_alert *other = alert_find(a->open, kinds[i], monitor);
		if (!other)
			other = alert_find(a->dismissed, kinds[i], monitor);
		if (other && may_withdraw && id_compare(&other->doc.id, id) < 0)
			alerts_withdraw(a, kinds[i], monitor,
				"it ended while the database was unavailable");
		else if (other)
			remaining = other;
	}
	return remaining;
}

bool alerts_adopt(struct alerts *a, const json_t *snapshot, bool goes_on)
{
	struct transition opening = {.type = EVENT_OPENED};
	const json_t *behind = json_object_get(snapshot, "behind");
	char why[64] = "another coordinator has taken over";
	struct open_alert *alert;
	struct id id, monitor;

	if (!is_valid_snapshot(snapshot, &id, &monitor) ||
		id_parse(member_text_or_empty(snapshot, "event"), &opening.event) == -1) {
		log_error("alert.memo_unreadable");
		return false;
	}
	if (a->registry && !registry_monitor(a->registry, &monitor))
		return false; /* its organization may have been purged */
	HASH_FIND(hh_id, a->ids, &id, sizeof(id), alert);
	if (alert)
		return true;
	const struct open_alert *other = withdraw_older_outages(a, &monitor, &id, goes_on);
	if (other)
		snprintf(why, sizeof(why), "it continues as case %s", other->doc.case_id);
	if (!(alert = alert_load(a, &id, json_object_get(snapshot, "alert"))))
		return false;
	alert->history = history_decode(json_object_get(snapshot, "history"));
	shared_incidents_recount(a, alert);
	alert_log(alert, "alert.adopted", NULL, NULL);
	republish_event(a, alert, opening, MESSAGE_OPENING, json_object_get(snapshot, "unopened"));
	if (json_array_size(behind) > 0)
		republish_event(a, alert, (struct transition){.type = EVENT_CHANGED},
			MESSAGE_UPDATE, behind);
	if (other || !goes_on)
		alert_withdraw(a, alert, why);
	return true;
}
