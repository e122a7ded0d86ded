// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/pager_defaults.h"

#include "proto/base/member.h"
#include "proto/base/text.h"

static bool is_pager(const json_t *channel)
{
	return json_object_get(channel, "pagerduty") ||
	       (json_object_get(channel, "webhook") &&
		       text_same(member_text(channel, "format"), "pager"));
}

static void give_pagers(json_t *channels, const char *incidents)
{
	json_t *channel;
	size_t i;

	json_array_foreach (channels, i, channel) {
		const json_t *given = json_object_get(channel, "incidents");

		if (is_pager(channel) && (!given || json_is_null(given)))
			json_object_set_new(channel, "incidents", json_string(incidents));
	}
}

void pager_defaults_fill_in(json_t *channels, const json_t *old)
{
	json_t *channel;
	size_t i;

	/* An edit that makes it another type sends back the value that it has read. */
	json_array_foreach (channels, i, channel) {
		const json_t *before =
			item_with(old, "name", member_text_or_empty(channel, "name"));

		if (is_pager(before) && !is_pager(channel) &&
			json_equal(json_object_get(before, "incidents"),
				json_object_get(channel, "incidents")))
			json_object_del(channel, "incidents");
	}
	give_pagers(channels, "per_cause");
}

void pager_defaults_complete_stored(json_t *channels)
{
	give_pagers(channels, "per_alert");
}
