// SPDX-License-Identifier: MIT
/* Notes that a channel cannot deliver, and reports this once. */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <stdio.h>
#include <string.h>

static void notify_operator(struct channel *c, const char *why)
{
	const struct notify *n = c->notify;
	c->trouble_reported = why && n->on_trouble;
	if (n->on_trouble)
		n->on_trouble(n->arg, c->name, why);
}

void channel_report_trouble(struct channel *c)
{
	int64_t lasted_ms = clock_now_ms() - c->trouble_since_ms;
	if (c->trouble[0] && !c->trouble_reported &&
		(!c->state || c->rejections >= REJECTIONS_MAX ||
			lasted_ms >= c->notify->times->tell_ms))
		notify_operator(c, c->trouble);
}

void channel_set_trouble(struct channel *c, const char *why)
{
	if (!why)
		c->rejections = 0;
	if (!why && c->trouble[0]) {
		c->trouble[0] = '\0';
		log_info("notify.recovered channel=%s", log_quote(c->name));
		if (c->trouble_reported)
			notify_operator(c, NULL);
	}
	if (!why || c->kept)
		return;
	if (!c->trouble[0]) {
		c->trouble_since_ms = clock_now_ms();
		log_warning(
			"notify.failing channel=%s error=%s", log_quote(c->name), log_quote(why));
	}
	snprintf(c->trouble, sizeof(c->trouble), "%s", why);
	channel_report_trouble(c);
}

void channel_set_denied(struct channel *c, const char *why)
{
	if (!c->state)
		return;
	c->rejections = REJECTIONS_MAX;
	channel_set_trouble(c, why);
}

void notify_resume_trouble(struct notify *n, const char *channel, const char *why)
{
	struct channel *c = channel_find(n, channel);
	if (!c || c->trouble[0] || strcmp(c->name, channel) != 0)
		return;
	c->trouble_reported = true;
	channel_set_trouble(c, why);
}

bool notify_has_trouble(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);
	return c && c->trouble[0] && strcmp(c->name, channel) == 0;
}

const char *notify_part_of(const json_t *data)
{
	static const char *const parts[] = {
		"channel", "store", "backup", "standby", "certificate", "notifications"};
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (json_is_string(json_object_get(data, parts[i])))
			return parts[i];
	return NULL;
}

void channel_note_success(struct channel *c)
{
	if (c->state && c->throttle.failures == 0)
		channel_set_trouble(c, NULL);
}
