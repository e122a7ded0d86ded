// SPDX-License-Identifier: MIT
#include "coordinator/alerts/own_recipients.h"

#include "coordinator/alerts/fallback.h"
#include "coordinator/alerts/routing.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"

struct recipient_search {
	const struct notify *notify;
	json_t *message, *data;
	bool is_accepted; /* by a channel of coordinator.yml */
};

static void try_operator_channel(
	void *arg, const struct channel_conf *conf, unsigned ignored UNUSED)
{
	struct recipient_search *s = arg;

	if (notify_accepts_notice(s->notify, conf->name, s->message))
		s->is_accepted = true;
}

/* An organization's channel accepts a problem only if "recipients" lists that channel. */
static bool accepts_if_listed(void *arg, const char *channel)
{
	struct recipient_search *s = arg;

	json_object_set_new(s->data, "recipients", json_pack("[s]", channel));
	bool accepted = notify_accepts_notice(s->notify, channel, s->message);
	json_object_del(s->data, "recipients");
	return accepted;
}

static bool may_name_customer_alert(const json_t *data)
{
	return json_object_get(data, "channel") || json_object_get(data, "notifications");
}

void own_recipients_add(const struct alerts *a, json_t *data)
{
	const struct receivers *rc =
		a->registry ? registry_receivers(a->registry, ORGANIZATION_DEFAULT) : NULL;

	if (!rc || !notify_part_of(data) || may_name_customer_alert(data) ||
		json_object_get(data, "recipients"))
		return;
	struct recipient_search s = {a->notify,
		json_pack("{s:s, s:O}", "type", event_type_names[EVENT_DEGRADED], "data", data),
		data, false};
	notify_each_operator_channel(a->notify, ORGANIZATION_DEFAULT, try_operator_channel, &s);
	if (!s.is_accepted) {
		int64_t wall_ms = clock_wall_ms();
		struct planner_routing *routing =
			routing_new(NULL, ORGANIZATION_DEFAULT, rc, ROUTING_NO_DELAYS, wall_ms);
		json_object_set_new(data, "recipients",
			fallback_recipients(routing, NULL, accepts_if_listed, &s, wall_ms));
		routing_free(routing);
	}
	json_decref(s.message);
}
