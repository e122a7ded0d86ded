// SPDX-License-Identifier: MIT
/*
 * PagerDuty, Events API v2 (developer.pagerduty.com). Events with the same key are about one
 * incident: it is opened, acknowledged and resolved as the alert is, and an event that comes twice
 * does no harm.
 *
 * An acknowledged incident notifies nobody again, and quorate does not learn of an acknowledgement
 * in PagerDuty. So a new reason to wake people resolves the incident, and then triggers another
 * one. Both have the same key, so no state is needed to find the incident later. An interrupted
 * attempt is repeated whole: it may page twice, but cannot stay silent.
 */
#include "coordinator/notify/channels/pager.h"

#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/outage_facts.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/notify/channels/incident_key.h"
#include "coordinator/notify/notify.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define EVENTS_URL        "https://events.pagerduty.com/v2/enqueue"
#define SUMMARY_MAX_BYTES 1024 /* PagerDuty's limit, in characters */
#define KEY_CHARS         32

/* ---- its keys in coordinator.yml */

#define PAGER(member) offsetof(struct pager_options, member)

static const char *const incidents_names[] = {"per_alert", "per_cause", NULL};

// clang-format off
static const struct field option_fields[] = {
	{.name = "pagerduty", .type = FIELD_STRING, .offset = PAGER(key), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = KEY_CHARS,
		.max = KEY_CHARS, .doc = "The integration key (Events API v2) of a PagerDuty service."},
	{.name = "events_url", .type = FIELD_STRING, .offset = PAGER(url), .flags = CHANNEL_RECEIVER_URL, .fallback = "\"" EVENTS_URL "\"", .max = URL_MAX_BYTES,
		.check = post_check_url,
		.doc = "Where events are sent. Accounts in Europe: https://events.eu.pagerduty.com/v2/enqueue."},
	{.name = "incidents", .type = FIELD_ENUM, .offset = PAGER(incidents), .names = incidents_names, .fallback = "\"per_alert\"",
		.doc = "per_alert: each alert has its own incident. per_cause: the outages of one host or parent that wake together share one; this needs wake_after."},
	NOTIFICATION_STYLE_FIELDS(PAGER(style)),
};

static const struct schema options_schema = {.name = "pagerduty", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct pager_options)};
// clang-format on

/* ---- events */

/*
 * NULL: PagerDuty gets no event. A trigger after a resolve opens a new incident, so only messages
 * whose incident will be resolved may trigger: a comment on an acknowledged or closed alert does
 * not. Somebody may have resolved the incident in PagerDuty, so with wake_after exactly those
 * messages trigger that may wake. That includes a reminder, which an open incident ignores.
 */
static const char *action_of(const struct notification *n)
{
	const struct alert_event *event = &n->event;
	enum message_effect effect = n->effect;
	static const char *const actions[EVENT_UNKNOWN + 1] = {[EVENT_ACKNOWLEDGED] = "acknowledge",
		[EVENT_CLOSED] = "resolve",
		[EVENT_RECOVERED] = "resolve"};

	if ((event->alert.state != ALERT_OPEN || event->type == EVENT_CLOSED) &&
		value_int(event->incident, "open", 0) > 0)
		return NULL;
	if (event->type == EVENT_CLOSED && value_int(event->incident, "acknowledged", 0) > 0)
		return "acknowledge";
	if (event->type == EVENT_TEST)
		return json_is_true(json_object_get(event->data, "ended")) ? "resolve" : "trigger";
	if ((event->type == EVENT_CHANGED || event->type == EVENT_REMINDER) &&
		event->alert.state == ALERT_OPEN &&
		json_is_true(json_object_get(n->message, URGENCY_PLANNED_MEMBER)))
		return effect == EFFECT_WAKES ? "trigger" : NULL;
	if (event->type == EVENT_CHANGED && event->alert.state == ALERT_OPEN)
		return "trigger"; /* for the incident that is open already */
	if (effect == EFFECT_WAKES &&
		(event->type == EVENT_OPENED || event->type == EVENT_DEGRADED))
		return "trigger";
	return actions[event->type];
}

/* Whether the message wakes people although its incident may exist already. */
static bool needs_new_incident(const struct notification *notification)
{
	const struct alert_event *event = &notification->event;

	if (notification->effect != EFFECT_WAKES)
		return false;
	/*
	 * A failing channel is reported again for another critical alert. The incident of a
	 * database outage is still open if the coordinator exited before it could store it.
	 */
	if (event->type == EVENT_DEGRADED)
		return json_object_get(event->data, "critical_alert") ||
		       text_same(value_text(event->data, "store", NULL), NOTIFY_STORE_CONNECTION);
	return event->type == EVENT_CHANGED && event->alert.state == ALERT_OPEN;
}

/* PagerDuty accepts critical, error, warning and info. It rejects quorate's "unknown". */
static const char *severity_of(enum severity severity)
{
	return severity >= SEVERITY_WARNING ? severity_names[severity] : "error";
}

/* An incident that stands for several alerts begins with what they share. The caller frees the
 * text. */
static char *title_of(const struct pager_options *options, const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	long long count = value_int(n->event.incident, "open", 0);
	bool ja = n->language == NOTIFICATION_JAPANESE,
	     is_blind = alert->kind == ALERT_UNDETERMINED && alert->severity == SEVERITY_UNKNOWN;
	bool is_partial = alert->kind == ALERT_FAILURES;
	bool is_per_cause =
		options->incidents == INCIDENTS_PER_CAUSE && n->event.topic == TOPIC_ALERT;
	char *reason =
		count > 1 || is_blind || is_per_cause ? short_reason(alert, n->language) : NULL;
	const char *host = n->for_customer ? "" : value_text(n->event.incident, "host", ""),
		   *children = notification_row_text(n, LABEL_CHILDREN);
	char *title = mem_strdup("");

	if (count > 1 && ja)
		mem_append(&title, "%s%sモニター%lld件%sしています: ", host, *host ? "上の" : "",
			count, is_partial ? "でエラーが発生" : "が停止");
	else if (count > 1)
		mem_append(&title, "%lld monitors%s%s are %s: ", count, *host ? " on " : "", host,
			is_partial ? "failing" : "down");
	if (!reason || strstr(n->headline, reason))
		mem_append(&title, "%s", n->headline);
	else if (count > 1 || is_blind)
		mem_append(&title, ja ? "%s。%s" : "%s; %s", reason, n->headline);
	else
		mem_append(&title, "%s: %s", n->headline, reason);
	if (children && *children)
		mem_append(&title, ja ? "。影響先: %s" : ". Also affected: %s", children);
	free(reason);
	return title;
}

/* What people see of the incident. */
static json_t *payload_of(
	const struct pager_options *options, const struct notification *notification)
{
	const struct alert *alert = &notification->event.alert;
	char *text = notification_text(notification), *title = title_of(options, notification);
	char *summary = utf8_clean(title, strlen(title), SUMMARY_MAX_BYTES);
	json_t *payload = json_pack("{s:s, s:s, s:s, s:s, s:{s:s}}", "summary", summary, "source",
		alert->monitor.name ? alert->monitor.name : "quorate", "severity",
		severity_of(alert->severity), "timestamp",
		value_text(notification->message, "timestamp", ""), "custom_details", "text", text);

	free(summary);
	free(title);
	free(text);
	return payload;
}

static json_t *event_new(const struct pager_options *options,
	const struct notification *notification, const char *action)
{
	char *incident = incident_key_of(notification);
	json_t *event = json_pack("{s:s, s:s, s:s}", "routing_key", options->key, "event_action",
		action, "dedup_key", incident);

	free(incident);
	return event;
}

/* Takes ownership of EVENT. */
static char *text_of(json_t *event)
{
	char *text = dump_json(event, JSON_COMPACT);

	ensure(text);
	json_decref(event);
	return text;
}

char *pager_event(const struct pager_options *options, json_t *message)
{
	struct notification *notification = notification_of(message, &options->style);
	const char *action = notification ? action_of(notification) : NULL;
	char *out = NULL;

	if (action) {
		json_t *event = event_new(options, notification, action);
		if (strcmp(action, "trigger") == 0)
			json_object_set_new(event, "payload", payload_of(options, notification));
		if (notification->url)
			json_object_set_new(event, "links",
				json_pack("[{s:s, s:s}]", "href", notification->url, "text",
					notification->url_label));
		out = text_of(event);
	}
	notification_free(notification);
	return out;
}

/* The event that has to precede that of MESSAGE; the caller frees it. NULL: there is none. */
static char *preceding_event(const struct pager_options *options, json_t *message)
{
	struct notification *notification = notification_of(message, &options->style);
	char *out = notification && needs_new_incident(notification)
			    ? text_of(event_new(options, notification, "resolve"))
			    : NULL;

	notification_free(notification);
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
static void classify_pagerduty(const struct post_response *response, struct delivery_result *out)
{
	static const char *const invalid[] = {"invalid event", NULL};

	post_classify_rejection(response, invalid, out);
	if (response->code == CURLE_OK && response->status == 400 &&
		(strcasestr(response->text, "routing key") ||
			strstr(response->text, "routing_key")))
		post_deny(response, "PagerDuty does not accept the integration key", out);
}

struct delivery {
	struct curl_loop *curl;
	char *url;
	int64_t timeout_ms;
	struct delivery *request;
	char *next; /* the event that follows the one under way; NULL: none */
	delivery_fn done;
	void *arg;
};

static void delivery_free(struct delivery *d)
{
	free(d->url);
	free(d->next);
	free(d);
}

static void on_response(void *arg, const struct delivery_result *result);

/* Takes ownership of EVENT. */
static void send_event(struct delivery *d, char *event)
{
	struct post post = {.url = d->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = event,
		.timeout_ms = d->timeout_ms,
		.classify = classify_pagerduty};

	d->request = post_start(d->curl, &post, on_response, d);
}

static void on_response(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	delivery_fn done = d->done;
	void *done_arg = d->arg;

	if (result->outcome == DELIVERY_DONE && d->next) {
		send_event(d, d->next);
		d->next = NULL;
		return;
	}
	delivery_free(d);
	done(done_arg, result);
}

static struct delivery *pager_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct pager *pager = state;
	char *event = pager_event(pager->options, m->message);

	if (!event)
		return NULL;
	char *first = preceding_event(pager->options, m->message);
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.curl = pager->curl,
		.url = mem_strdup(pager->options->url),
		.timeout_ms = m->timeout_ms,
		.next = first ? event : NULL,
		.done = done,
		.arg = arg};
	send_event(d, first ? first : event);
	return d;
}

static void pager_cancel(struct delivery *d)
{
	post_cancel(d->request);
	delivery_free(d);
}

/*
 * A trigger for an incident that somebody has resolved by hand would page a recipient who is off
 * duty, or for a recovery. An alert that only informs has no incident that a change could update.
 */
static bool hears(const void *options UNUSED, const struct alert_event *message)
{
	return !message->quiet && !outage_facts_is_recovery(message) &&
	       !(message->type == EVENT_CHANGED && message->alert.reason.unconfirmed);
}

static bool shares_incidents(const void *options)
{
	return ((const struct pager_options *)options)->incidents == INCIDENTS_PER_CAUSE;
}

/* An integration takes about 120 events a minute. */
const struct channel_type pagerduty_channel = {
	.hears = hears,
	.options = &options_schema,
	.ignores_grouping = true,
	.shares_incidents = shares_incidents,
	.reach = REACH_WAKES,
	.rate = {.interval_ms = 500, .burst = 20},
	.open = pager_open,
	.close = free,
	.start = pager_start,
	.cancel = pager_cancel,
};
