// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/urgency.h"

#include "proto/base/text.h"
#include "quorate/verdict.h"

#include <string.h>

static bool is_critical_and_open(const json_t *alert)
{
	return strcmp(value_text(alert, "severity", ""), severity_names[SEVERITY_CRITICAL]) == 0 &&
	       strcmp(value_text(alert, "state", "open"), "open") == 0;
}

static bool lists_critical(const json_t *digest)
{
	const json_t *alert;
	size_t i;
	json_array_foreach (json_object_get(digest, "alerts"), i, alert) {
		const char *event = value_text(alert, "event", "opened");
		if ((strcmp(event, "opened") == 0 || strcmp(event, "changed") == 0) &&
			is_critical_and_open(alert))
			return true;
	}
	return false;
}

enum urgency urgency_of(const struct bulletin *b)
{
	bool digest = strcmp(b->type, "alerts.digest") == 0;
	if (digest && lists_critical(b->shown))
		return URGENCY_CRITICAL;
	if (digest && json_array_size(json_object_get(b->shown, "notices")) > 0)
		return URGENCY_NOTICE;
	if (b->mood == BULLETIN_GOOD)
		return URGENCY_OVER;
	if (strncmp(b->type, "alert", 5) != 0)
		return URGENCY_NOTICE;
	return b->mood == BULLETIN_BAD &&
			       (is_critical_and_open(b->shown) || lists_critical(b->shown))
		       ? URGENCY_CRITICAL
		       : URGENCY_WARNING;
}
