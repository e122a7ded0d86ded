// SPDX-License-Identifier: MIT
#include "coordinator/health/failing_channels.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/fallback.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/coordinator.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"

#include <string.h>

json_t *failing_channel_data(const char *channel, const char *why)
{
	const char *slash = strchr(channel, '/');

	return json_pack("{s:s, s:s?, s:o*}", "channel", channel, "detail", why, "organization",
		slash ? json_stringn(channel, (size_t)(slash - channel)) : NULL);
}

const struct alert *failing_channel_alert(const struct coordinator *c, const json_t *data)
{
	return alerts_find_needing_fallback(c->alerts, value_text(data, "channel", ""),
		value_text(data, "critical_alert.case", ""));
}

struct candidate {
	const struct notify *notify;
	const json_t *message;
	bool must_inform; /* a channel that can only wake is not usable */
};

static bool is_usable(void *arg, const char *channel)
{
	const struct candidate *candidate = arg;

	return !notify_has_trouble(candidate->notify, channel) &&
	       !(candidate->must_inform && notify_only_wakes(candidate->notify, channel)) &&
	       notify_accepts_notice(candidate->notify, channel, candidate->message);
}

/* Takes ROUTING. CRITICAL may be NULL. */
static json_t *choose_in(const struct coordinator *c, struct planner_routing *routing, json_t *data,
	const struct alert *critical, int64_t wall_ms)
{
	json_t *message =
		json_pack("{s:s, s:O}", "type", event_type_names[EVENT_DEGRADED], "data", data);
	struct planner_alert alert = {.kind = critical ? critical->kind : ALERT_KIND_COUNT,
		.severity = SEVERITY_CRITICAL,
		.reason = critical ? critical->reason.code : NULL};

	routing_set_document_attributes(&alert, critical);
	struct candidate candidate = {c->notify, message, .must_inform = !critical};
	json_t *recipients = fallback_recipients(
		routing, critical ? &alert : NULL, is_usable, &candidate, wall_ms);
	if (json_array_size(recipients) == 0 && !critical) {
		json_decref(recipients);
		candidate.must_inform = false;
		recipients = fallback_recipients(routing, NULL, is_usable, &candidate, wall_ms);
	}
	routing_clear_alert(&alert);
	json_decref(message);
	routing_free(routing);
	return recipients;
}

/* For a customer's alert, the provider's channels that may know of it are preferred. */
static json_t *choose_recipients(
	const struct coordinator *c, json_t *data, const struct alert *critical)
{
	const char *owner = value_text(data, "organization", ""),
		   *customer = value_text(data, "critical_alert.organization", NULL);
	int64_t wall_ms = clock_wall_ms();

	if (customer) {
		struct planner_routing *routing =
			routing_new(NULL, customer, NULL, ROUTING_NO_DELAYS, wall_ms);
		routing_add_provider(routing, customer, customer_routes_of(c->registry, customer));
		json_t *recipients = choose_in(c, routing, data, critical, wall_ms);
		if (json_array_size(recipients) > 0)
			return recipients;
		json_decref(recipients);
	}
	return choose_in(c,
		routing_new(NULL, owner, registry_receivers(c->registry, owner), ROUTING_NO_DELAYS,
			wall_ms),
		data, critical, wall_ms);
}

void failing_channel_route(const struct coordinator *c, json_t *data)
{
	const struct alert *critical = failing_channel_alert(c, data);
	const char *owner = value_text(data, "organization", NULL);

	if (critical)
		json_object_set_new(data, "critical_alert",
			json_pack("{s:s, s:s?, s:s*}", "case", critical->case_id, "name",
				alert_subject_name(critical), "organization",
				owner && !text_same(owner, critical->organization)
					? critical->organization
					: NULL));
	if (owner)
		json_object_set_new(data, "recipients", choose_recipients(c, data, critical));
}
