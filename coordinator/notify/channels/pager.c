// SPDX-License-Identifier: MIT
/*
 * PagerDuty, Events API v2 (developer.pagerduty.com). Events with the same key are about one incident: it is opened, acknowledged
 * and resolved as the alert is, and an event that comes twice does no harm. PagerDuty reminds people by itself.
 */
#include "coordinator/notify/channels/pager.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define EVENTS_URL        "https://events.pagerduty.com/v2/enqueue"
#define SUMMARY_MAX_BYTES 1024 /* it may have so many characters */
#define KEY_CHARS         32

/* ---- its keys in coordinator.yml */

#define PAGER(member) offsetof(struct pager_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "pagerduty", .type = FIELD_STRING, .offset = PAGER(key), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = KEY_CHARS,
		.max = KEY_CHARS, .doc = "The integration key (Events API v2) of a PagerDuty service."},
	{.name = "events_url", .type = FIELD_STRING, .offset = PAGER(url), .fallback = "\"" EVENTS_URL "\"", .max = URL_MAX_BYTES,
		.check = post_check_url,
		.doc = "Where events are sent. Accounts in Europe: https://events.eu.pagerduty.com/v2/enqueue."},
	BULLETIN_STYLE_FIELDS(PAGER(style)),
};

static const struct schema options_schema = {.name = "pagerduty", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct pager_options)};
// clang-format on

/* ---- events */

/*
 * NULL: PagerDuty gets no event. A trigger after a resolve opens a new incident, so only messages whose incident will be
 * resolved may trigger: a comment on an acknowledged or closed alert does not.
 */
static const char *action_of(const struct alert_event *event, enum message_effect effect)
{
	static const char *const actions[EVENT_UNKNOWN + 1] = {[EVENT_ACKNOWLEDGED] = "acknowledge",
		[EVENT_CLOSED] = "resolve",
		[EVENT_RECOVERED] = "resolve"};

	if (event->type == EVENT_TEST)
		return json_is_true(json_object_get(event->data, "ended")) ? "resolve" : "trigger";
	if (event->type == EVENT_CHANGED && event->alert.state == ALERT_OPEN)
		return "trigger"; /* for the incident that is open already */
	if (effect == EFFECT_WAKES &&
		(event->type == EVENT_OPENED || event->type == EVENT_DEGRADED))
		return "trigger";
	return actions[event->type];
}

/* The dedup key: that of an alert, of one test, or of a part of the coordinator such as "channel-chat". */
static char *incident_of(const struct bulletin *bulletin)
{
	const json_t *data = bulletin->event.data;
	const char *part = notify_part_of(data);

	if (bulletin->alert)
		return mem_strdup(bulletin->alert);
	if (part)
		return mem_printf("quorate-%s-%.200s", part, value_text(data, part, ""));
	return mem_printf("quorate-tested-%.200s-%s", value_text(data, "tested", ""),
		value_text(bulletin->message, "timestamp", ""));
}

/* PagerDuty accepts critical, error, warning and info. It rejects quorate's "unknown". */
static const char *severity_of(enum severity severity)
{
	return severity >= SEVERITY_WARNING ? severity_names[severity] : "error";
}

/* What people see of the incident. */
static json_t *payload_of(const struct bulletin *bulletin)
{
	const struct alert *alert = &bulletin->event.alert;
	char *text = bulletin_text(bulletin);
	char *summary =
		utf8_clean(bulletin->headline, strlen(bulletin->headline), SUMMARY_MAX_BYTES);
	json_t *payload = json_pack("{s:s, s:s, s:s, s:s, s:{s:s}}", "summary", summary, "source",
		alert->monitor.name ? alert->monitor.name : "quorate", "severity",
		severity_of(alert->severity), "timestamp",
		value_text(bulletin->message, "timestamp", ""), "custom_details", "text", text);

	free(summary);
	free(text);
	return payload;
}

char *pager_event(const struct pager_options *options, const char *body)
{
	struct bulletin *bulletin = bulletin_new(body, &options->style);
	const char *action = bulletin ? action_of(&bulletin->event, bulletin->effect) : NULL;
	char *out = NULL;

	if (action) {
		char *incident = incident_of(bulletin);
		json_t *event = json_pack("{s:s, s:s, s:s}", "routing_key", options->key,
			"event_action", action, "dedup_key", incident);
		if (strcmp(action, "trigger") == 0)
			json_object_set_new(event, "payload", payload_of(bulletin));
		if (bulletin->url)
			json_object_set_new(event, "links",
				json_pack("[{s:s, s:s}]", "href", bulletin->url, "text",
					bulletin->url_label));
		out = dump_json(event, JSON_COMPACT);
		ensure(out);
		json_decref(event);
		free(incident);
	}
	bulletin_free(bulletin);
	return out;
}

/* ---- a channel */

struct pager {
	const struct pager_options *options;
	struct curl_loop *curl;
};

static void *pager_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	struct pager *pager = mem_alloc(sizeof(*pager));

	*pager = (struct pager){options, tools->curl};
	return pager;
}

/* 202: accepted; 400: the event or its key is wrong; 429: too many; others: try again. */
static void judge(const struct post_answer *answer, struct delivery_result *out)
{
	static const char *const invalid[] = {"invalid event", NULL};

	post_judge_refusal(answer, invalid, out);
	if (answer->code == CURLE_OK && answer->status == 400 &&
		(strcasestr(answer->text, "routing key") || strstr(answer->text, "routing_key")))
		post_deny(answer, "PagerDuty does not accept the integration key", out);
}

static struct delivery *pager_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct pager *pager = state;
	char *event = pager_event(pager->options, m->body);

	if (!event)
		return NULL;
	struct post post = {.url = pager->options->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = event,
		.timeout_ms = m->timeout_ms,
		.judge = judge};
	return post_start(pager->curl, &post, done, arg);
}

/* A trigger for an incident that somebody has resolved by hand would page a recipient who is off duty. An alert that only
 * informs has no incident that a change could update. */
static bool hears(const void *options UNUSED, const struct alert_event *message)
{
	return !message->quiet &&
	       !(message->type == EVENT_CHANGED && message->alert.reason.unconfirmed);
}

/* An integration takes about 120 events a minute. */
const struct channel_type pagerduty_channel = {
	.hears = hears,
	.options = &options_schema,
	.ignores_grouping = true,
	.pages = true,
	.rate = {.interval_ms = 500, .burst = 20},
	.open = pager_open,
	.close = free,
	.start = pager_start,
	.cancel = post_cancel,
};
