// SPDX-License-Identifier: MIT
#include "tests/whole/twin.h"

#include "proto/base/text.h"
#include "tests/whole/recipients.h"

static bool is_twin;

void twin_begin(void)
{
	is_twin = true;
}

const char *twin_pager_secret(void)
{
	return is_twin ? RECIPIENTS_URL "pager" : "00000000000000000000000000000000";
}

json_t *twin_convert(json_t *file)
{
	json_t *channel;
	size_t i;

	json_array_foreach (json_object_get(file, "channels"), i, channel) {
		if (!is_twin || !json_object_get(channel, "pagerduty"))
			continue;
		json_object_set(channel, "webhook", json_object_get(channel, "pagerduty"));
		json_object_set_new(channel, "format", json_string("pager"));
		json_object_del(channel, "pagerduty");
		json_object_del(channel, "events_url");
	}
	return file;
}

/* NULL: ENTRY is no request that the pager has accepted. */
static const json_t *accepted_body(const json_t *entry)
{
	if (value_int(entry, "to", -1) == TO_PAGER)
		return json_object_get(entry, "body");
	return value_int(entry, "service", -1) == SERVICE_WORKS ? json_object_get(entry, "event")
								: NULL;
}

json_t *twin_pages(const json_t *record)
{
	json_t *pages = json_array(), *entry;
	size_t i;

	json_array_foreach (record, i, entry) {
		const json_t *body = accepted_body(entry);
		if (!body)
			continue;
		const char *action = value_text(body, is_twin ? "action" : "event_action", ""),
			   *key = value_text(body, is_twin ? "key" : "dedup_key", ""),
			   *title = value_text(body, is_twin ? "title" : "payload.summary", "");
		json_array_append_new(pages,
			json_sprintf("%lld ms: %s %s %s", (long long)value_int(entry, "at_ms", 0),
				action, key, text_same(action, "trigger") ? title : ""));
	}
	return pages;
}
