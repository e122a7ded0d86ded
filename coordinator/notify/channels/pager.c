// SPDX-License-Identifier: MIT
/* The requests and responses of PagerDuty's Events API v2 (developer.pagerduty.com). paging.h
 * decides which are sent. */
#include "coordinator/notify/channels/pager.h"

#include "coordinator/notify/channels/incident_key.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define EVENTS_URL "https://events.pagerduty.com/v2/enqueue"
#define KEY_CHARS  32

/* ---- its keys in coordinator.yml */

#define PAGER(member) offsetof(struct pager_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "pagerduty", .type = FIELD_STRING, .offset = PAGER(key), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = KEY_CHARS,
		.max = KEY_CHARS, .doc = "The integration key (Events API v2) of a PagerDuty service."},
	{.name = "events_url", .type = FIELD_STRING, .offset = PAGER(url), .flags = CHANNEL_RECEIVER_URL, .fallback = "\"" EVENTS_URL "\"", .max = URL_MAX_BYTES,
		.check = post_check_url,
		.doc = "Where events are sent. Accounts in Europe: https://events.eu.pagerduty.com/v2/enqueue."},
	{.name = "incidents", .type = FIELD_ENUM, .offset = PAGER(incidents), .names = paging_incidents_names, .input_fallback = "\"per_cause\"",
		.doc = "per_cause: the outages of one host or parent that wake together share an incident. per_alert: each alert has its own."},
	NOTIFICATION_STYLE_FIELDS(PAGER(style)),
};

static const struct schema options_schema = {.name = "pagerduty", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct pager_options)};
// clang-format on

/* ---- events */

/* The alert of NOTIFICATION has only what its audience may see. */
static json_t *details_of(const struct notification *notification)
{
	const struct alert *alert = &notification->event.alert;
	char *text = notification_text(notification);
	json_t *observed = json_block_load(&alert->observed);
	json_t *details = json_pack("{s:s, s:o*, s:o*, s:O*}", "text", text, "regions",
		json_block_load(&alert->regions), "changes", json_block_load(&alert->changes),
		"response_headers", json_object_get(observed, "response_headers"));

	json_decref(observed);
	free(text);
	return details;
}

/* What people see of the incident. */
static json_t *payload_of(const struct notification *notification)
{
	const struct alert *alert = &notification->event.alert;
	char *summary = paging_title(notification, PAGE_TRIGGER);
	json_t *payload = json_pack("{s:s, s:s, s:s, s:s, s:o}", "summary", summary, "source",
		alert->monitor.name ? alert->monitor.name : "quorate", "severity",
		paging_severity(alert->severity), "timestamp",
		value_text(notification->message, "timestamp", ""), "custom_details",
		details_of(notification));

	free(summary);
	return payload;
}

static char *event_of(const struct pager_options *options, const struct paging_event *page)
{
	const struct notification *notification = page->notification;
	char *incident = incident_key_of(notification);
	json_t *event = json_pack("{s:s, s:s, s:s}", "routing_key", options->key, "event_action",
		paging_action_names[page->action], "dedup_key", incident);

	if (page->action == PAGE_TRIGGER)
		json_object_set_new(event, "payload", payload_of(notification));
	if (notification->url && !page->precedes_trigger)
		json_object_set_new(event, "links",
			json_pack("[{s:s, s:s}]", "href", notification->url, "text",
				notification->url_label));
	char *text = dump_json(event, JSON_COMPACT);

	ensure(text);
	json_decref(event);
	free(incident);
	return text;
}

char *pager_event(const struct pager_options *options, json_t *message)
{
	struct notification *n = notification_of(message, &options->style);
	const struct paging_event page = {
		.notification = n, .action = n ? paging_action(n) : PAGE_NONE};
	char *out = page.action == PAGE_NONE ? NULL : event_of(options, &page);

	notification_free(n);
	return out;
}

/* ---- a channel */

/* 202: accepted; 400: the event or its key is wrong; 429: too many; others: try again. */
static void classify_pagerduty(const struct post_response *response, struct delivery_result *out)
{
	static const char *const invalid[] = {"invalid event", NULL};

	post_classify_rejection(response, invalid, out);
	if (response->code == CURLE_OK && response->status == 400 &&
		(strcasestr(response->text, "routing key") ||
			strstr(response->text, "routing_key")))
		post_deny(response, "PagerDuty does not accept the integration key", out);
}

static struct post request_of(const void *arg, const struct paging_event *page)
{
	const struct pager_options *options = arg;

	return (struct post){.url = options->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = event_of(options, page),
		.classify = classify_pagerduty};
}

static struct delivery *pager_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct post_channel *channel = state;
	const struct pager_options *options = channel->options;
	const struct paging_tool tool = {.curl = channel->curl,
		.style = &options->style,
		.request = request_of,
		.arg = options};

	return paging_start(&tool, m, done, arg);
}

static bool shares_incidents(const void *options)
{
	return ((const struct pager_options *)options)->incidents != INCIDENTS_PER_ALERT;
}

const struct channel_type pagerduty_channel = {
	PAGING_TRAITS,
	.options = &options_schema,
	.shares_incidents = shares_incidents,
	.open = post_channel_open,
	.close = free,
	.start = pager_start,
};
