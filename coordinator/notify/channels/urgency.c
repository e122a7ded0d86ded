// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/urgency.h"

#include "coordinator/notify/channel.h"
#include "proto/base/member.h"

#include <string.h>

static bool is_critical_and_open(const struct alert *alert)
{
	return alert->severity == SEVERITY_CRITICAL && alert->state == ALERT_OPEN;
}

static bool lists_critical(const struct notification *b)
{
	for (size_t i = 0; i < b->n_items; i++) {
		const char *event = b->items[i].event;
		if ((!event || strcmp(event, "opened") == 0 || strcmp(event, "worse") == 0 ||
			    strcmp(event, "changed") == 0) &&
			is_critical_and_open(&b->items[i].alert))
			return true;
	}
	return false;
}

enum urgency urgency_of(const struct notification *b)
{
	/* Phones override Do Not Disturb for each priority, so only that of a wake-up shows whether
	 * one would ring. */
	if (b->event.type == EVENT_TEST)
		return member_is_true(b->event.data, "quiet") ? URGENCY_OVER : URGENCY_CRITICAL;
	if (member_is_true(b->message, URGENCY_PLANNED_MEMBER))
		return b->effect == EFFECT_WAKES ? URGENCY_CRITICAL : URGENCY_OVER;
	if (b->effect == EFFECT_INFORMS)
		return b->mood == NOTIFICATION_GOOD || notification_color(b) == NOTIFICATION_GOOD
			       ? URGENCY_OVER
			       : URGENCY_WARNING;
	if (is_critical_and_open(&b->event.alert) || lists_critical(b) ||
		json_object_get(b->event.data, "critical_alert"))
		return URGENCY_CRITICAL;
	if (b->event.topic != TOPIC_ALERT && b->event.topic != TOPIC_MANY_ALERTS)
		return URGENCY_NOTICE;
	return json_array_size(json_object_get(b->event.data, "notices")) > 0 ? URGENCY_NOTICE
									      : URGENCY_WARNING;
}
