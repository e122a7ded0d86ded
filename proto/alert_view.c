// SPDX-License-Identifier: MIT
#include "proto/alert_view.h"

#include "proto/base/member.h"

#define EVENT_TYPE_NAME(e, name) name,
const char *const event_type_names[] = {EVENT_TYPE_ROWS(EVENT_TYPE_NAME) NULL};

struct alert_view alert_view_of(const json_t *document)
{
	return (struct alert_view){
		.kind = member_enum(document, "kind", alert_kind_names, ALERT_KIND_COUNT),
		.state = member_enum(document, "state", alert_state_names, ALERT_OPEN),
		.severity = member_enum(document, "severity", severity_names, SEVERITY_NONE)};
}

enum event_topic event_topic_of(const char *type)
{
	static const char *const prefixes[] = {[TOPIC_ALERT] = "alert.",
		[TOPIC_MANY_ALERTS] = "alerts.",
		[TOPIC_COORDINATOR] = "coordinator."};

	for (enum event_topic t = TOPIC_ALERT; type && t <= TOPIC_COORDINATOR; t++)
		if (strncmp(type, prefixes[t], strlen(prefixes[t])) == 0)
			return t;
	return TOPIC_OTHER;
}
