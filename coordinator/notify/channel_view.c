// SPDX-License-Identifier: MIT
#include "coordinator/notify/channel_view.h"

#include "coordinator/explain/audience.h"
#include "coordinator/messages/notification.h"
#include "coordinator/notify/notify_internal.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

bool channel_view_is_limited(const struct channel *c)
{
	size_t size_bytes;
	return channel_owner(c, &size_bytes) &&
	       strncmp(c->name, ORGANIZATION_DEFAULT "/", size_bytes + 1) != 0;
}

/*
 * The DATA of a message with the time zone and the title of its organization; a new reference.
 * Listed alerts get their own in alerts.open, which has no "count", and where people read a digest
 * of several organizations.
 */
static json_t *with_zones(const json_t *data, const struct channel *c)
{
	struct registry *registry = c->notify->registry;
	bool each = !json_object_get(data, "count") ||
		    (c->type->for_people && json_is_null(json_object_get(data, "organization")));
	json_t *out = notification_with_zone(data, registry),
	       *alerts = json_object_get(out, "alerts");
	for (size_t i = 0; each && i < json_array_size(alerts); i++)
		json_array_set_new(
			alerts, i, notification_with_zone(json_array_get(alerts, i), registry));
	return out;
}

/* A channel of `default` learns only of those customers' alerts that are routed to it, too. DATA
 * reports a failing channel. */
static void reduce_report(const struct channel *c, json_t *data)
{
	size_t size_bytes;
	if (!channel_owner(c, &size_bytes) || channel_view_is_limited(c))
		return;
	char *scope = guard_scope_of_channel(c->notify->registry, c->name);
	guard_reduce_report(c->notify->registry, scope, data);
	free(scope);
}

/* Takes ownership of DATA, an alert or a list of them, and returns a copy without page titles. */
static json_t *without_titles(json_t *data)
{
	json_t *out = json_deep_copy(data), *alert;
	size_t i;

	json_object_del(json_object_get(out, "observed"), "title");
	json_array_foreach (json_object_get(out, "alerts"), i, alert)
		json_object_del(json_object_get(alert, "observed"), "title");
	json_decref(data);
	return out;
}

void channel_view_apply(const struct channel *c, json_t *message)
{
	if (channel_view_is_limited(c))
		json_object_update_new(message, audience_event(message));
	json_t *data = json_object_get(message, "data");
	if (json_object_get(data, "channel") && json_object_get(data, "detail"))
		reduce_report(c, data);
	if (!data)
		return;
	data = with_zones(data, c);
	json_object_set_new(
		message, "data", c->conf && !c->conf->page_title ? without_titles(data) : data);
}

static bool has_foreign_messages(const struct channel *c, const char *scope)
{
	for (const struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
		if (queue->first &&
			!registry_sees(scope, queue->first->content->facts.organization))
			return true;
	return false;
}

void notify_add_provider_channels(const struct notify *n, const char *scope, json_t *names)
{
	size_t size_bytes;
	for (const struct channel *c = n->channels; c; c = c->next)
		if (channel_owner(c, &size_bytes) && !channel_view_is_limited(c) &&
			has_foreign_messages(c, scope))
			json_object_set_new(names, c->name + size_bytes + 1, json_true());
}
