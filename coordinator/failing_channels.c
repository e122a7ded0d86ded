// SPDX-License-Identifier: MIT
#include "coordinator/failing_channels.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/fallback.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/coordinator.h"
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

/* An unhandled critical alert that was sent to the channel of DATA, preferably the one that DATA names. Borrowed, or NULL. */
static const struct alert *find_critical(const struct coordinator *c, const json_t *data)
{
	return alerts_find_urgent(c->alerts, value_text(data, "channel", ""),
		value_text(data, "critical_alert.case", ""));
}

bool failing_channel_is_worse(const struct coordinator *c, const json_t *announced)
{
	const struct alert *alert = find_critical(c, announced);

	return alert &&
	       strcmp(alert->case_id, value_text(announced, "critical_alert.case", "")) != 0;
}

struct candidate {
	const struct notify *notify;
	const json_t *message;
};

static bool is_usable(void *arg, const char *channel)
{
	const struct candidate *candidate = arg;

	return !notify_has_trouble(candidate->notify, channel) &&
	       notify_accepts_notice(candidate->notify, channel, candidate->message);
}

/* CRITICAL may be NULL. */
static json_t *choose_recipients(
	const struct coordinator *c, json_t *data, const struct alert *critical)
{
	const char *organization = value_text(data, "organization", "");
	int64_t wall_ms = clock_wall_ms();
	struct planner_routing *routing = routing_new(NULL, organization,
		registry_receivers(c->registry, organization), ROUTING_NO_DELAYS, wall_ms);
	json_t *message =
		json_pack("{s:s, s:O}", "type", event_type_names[EVENT_DEGRADED], "data", data);
	struct planner_alert alert = {.kind = critical ? critical->kind : ALERT_KIND_COUNT,
		.severity = SEVERITY_CRITICAL,
		.reason = critical ? critical->reason.code : NULL};

	routing_describe_document(&alert, critical);
	json_t *recipients = fallback_recipients(routing, critical ? &alert : NULL, is_usable,
		&(struct candidate){c->notify, message}, wall_ms);
	routing_forget(&alert);
	json_decref(message);
	routing_free(routing);
	return recipients;
}

void failing_channel_route(const struct coordinator *c, json_t *data)
{
	const struct alert *critical = find_critical(c, data);

	if (critical)
		json_object_set_new(data, "critical_alert",
			json_pack("{s:s, s:s?}", "case", critical->case_id, "name",
				alert_subject_name(critical)));
	if (json_object_get(data, "organization"))
		json_object_set_new(data, "recipients", choose_recipients(c, data, critical));
}
