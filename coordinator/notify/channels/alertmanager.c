// SPDX-License-Identifier: MIT
/*
 * Alertmanager, API v2 (prometheus.io, "Alerts API"). The labels of an alert are its identity, so each set of labels
 * that was sent needs an end of its own. Alertmanager forgets an alert that is not repeated.
 */
#include "coordinator/notify/channels/alertmanager.h"

#include "coordinator/explain/bulletin.h"
#include "coordinator/notify/channels/webhook.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- its keys in coordinator.yml */

static int check_url(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	if (post_check_url(value, why) == 0 && (!text || !strpbrk(text, "?#")))
		return 0;
	*why = "an http:// or https:// URL without '?' and '#', for example "
	       "http://alertmanager.example.com:9093";
	return -1;
}

#define OPTION(member) offsetof(struct alertmanager_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "alertmanager", .type = FIELD_STRING, .offset = OPTION(url), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = URL_MAX_BYTES, .check = check_url,
		.doc = "The URL of a Prometheus Alertmanager, for example http://alertmanager.example.com:9093."},
	{.name = "repeat", .type = FIELD_DURATION, .offset = OPTION(repeat_ms), .min = 1000, .max = 60 * MINUTE_MS,
		.fallback = "\"1m\"",
		.doc = "How often open alerts are sent to Alertmanager again. This must be much "
			"less than its resolve_timeout, which is 5 minutes by default."},
};

static const struct schema options_schema = {.name = "alertmanager", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct alertmanager_options)};
// clang-format on

/* ---- labels */

/* Alertmanager accepts letters, digits and '_' in the name of a label, and no digit at its beginning. */
static void set_label(json_t *labels, const char *name, const char *value)
{
	if (!value || !value[0])
		return;
	char *safe = mem_printf("%s%s", isdigit((unsigned char)name[0]) ? "_" : "", name);
	for (char *c = safe; *c; c++)
		if (!isalnum((unsigned char)*c))
			*c = '_';
	json_object_set_new(labels, safe, json_string(value));
	free(safe);
}

/* The labels of a monitor go first: ours are right if both have the same name. */
static json_t *labels_of(const json_t *alert, const char *kind, const char *severity)
{
	static const char *const paths[][2] = {{"monitor", "monitor.name"},
		{"instance", "monitor.target"}, {"service", "monitor.service"},
		{"probe", "probe.name"}, {"region", "probe.region"},
		{"objective", "objective.name"}, {"organization", "organization"}};
	json_t *out = json_object(), *value;
	const char *name;
	json_object_foreach (json_object_get(alert, "labels"), name, value)
		set_label(out, name, json_string_value(value));
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		set_label(out, paths[i][0], value_text(alert, paths[i][1], NULL));
	set_label(out, "alertname", kind);
	set_label(out, "severity", severity);
	return out;
}

/* ---- alerts */

/* What people read of MESSAGE, which has the members "type" and "data". */
static json_t *annotations_of(const json_t *message)
{
	static const struct bulletin_style style = {
		.language = BULLETIN_ENGLISH, .audience = BULLETIN_FOR_OPERATORS};
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	struct bulletin *bulletin = bulletin_new(body, &style);
	ensure(bulletin);          /* operators may see everything */
	bulletin->repeated = NULL; /* Alertmanager knows an alert by its labels */
	char *text = bulletin_text(bulletin);
	json_t *out = json_pack("{s:s, s:s}", "summary", bulletin->headline, "description", text);
	if (bulletin->case_id)
		json_object_set_new(out, "case", json_string(bulletin->case_id));
	free(text);
	bulletin_free(bulletin);
	free(body);
	return out;
}

static void add_alert(json_t *list, json_t *labels, const json_t *message, const char *ends_at)
{
	const json_t *data = json_object_get(message, "data");
	const char *url = value_text(data, "url", NULL),
		   *starts_at = value_text(data, "started_at",
			   value_text(data, "opened_at", value_text(message, "timestamp", NULL)));
	json_t *alert =
		json_pack("{s:o, s:o}", "labels", labels, "annotations", annotations_of(message));
	if (starts_at)
		json_object_set_new(alert, "startsAt", json_string(starts_at));
	if (ends_at)
		json_object_set_new(alert, "endsAt", json_string(ends_at));
	if (url)
		json_object_set_new(alert, "generatorURL", json_string(url));
	json_array_append_new(list, alert);
}

/* An alert that changed under an older version has no list "superseded". Only its first kind and severity are known. */
static void end_opening(json_t *list, const json_t *data, const json_t *message)
{
	const char *kind = value_text(data, "opening.kind", NULL),
		   *severity = value_text(data, "opening.severity", NULL);
	struct alert_view first = alert_view_of(json_object_get(data, "opening")),
			  now = alert_view_of(data);
	if (!kind || !severity || (first.kind == now.kind && first.severity == now.severity))
		return;
	add_alert(list, labels_of(data, kind, severity), message,
		value_text(data, "changed_at", value_text(message, "timestamp", NULL)));
}

static json_t *present_labels(const json_t *alert)
{
	return labels_of(
		alert, value_text(alert, "kind", "alert"), value_text(alert, "severity", NULL));
}

/* Ends the labels that the latest change has replaced by PRESENT. The closing ends ALL earlier ones, because a channel need
 * not have got every change. */
static void end_superseded(json_t *list, const json_t *present, const json_t *message, bool all)
{
	const json_t *superseded = value_at(message, "data.superseded");
	size_t n = json_array_size(superseded);
	for (size_t i = all || n == 0 ? 0 : n - 1; i < n; i++) {
		const json_t *earlier = json_array_get(superseded, i);
		json_t *labels = present_labels(earlier);
		if (json_equal(labels, present))
			json_decref(labels);
		else
			add_alert(list, labels, message, value_text(earlier, "until", NULL));
	}
}

static void add_document(json_t *list, const json_t *message, enum event_type type)
{
	const json_t *data = json_object_get(message, "data");
	const char *closed_at = value_text(data, "closed_at", NULL);
	bool closing = type == EVENT_CLOSED;
	if (closed_at && !closing) /* a comment on an alert that has ended already */
		return;
	json_t *labels = present_labels(data);
	if (closing || type == EVENT_CHANGED) {
		if (json_object_get(data, "superseded"))
			end_superseded(list, labels, message, closing);
		else
			end_opening(list, data, message);
	}
	add_alert(list, labels, message, closed_at);
}

/* All open alerts. Each gets the text of an alert that has just opened or closed. */
static void add_open(json_t *list, const json_t *data)
{
	json_t *alert;
	size_t i;
	json_array_foreach (json_object_get(data, "alerts"), i, alert) {
		enum event_type type =
			value_text(alert, "closed_at", NULL) ? EVENT_CLOSED : EVENT_OPENED;
		json_t *message =
			json_pack("{s:s, s:O}", "type", event_type_names[type], "data", alert);
		add_document(list, message, type);
		json_decref(message);
	}
}

/* A message about the coordinator, or a test. It is not repeated, so it says itself how long it lasts. */
static void add_own(json_t *list, const json_t *message, enum event_type type)
{
	const json_t *data = json_object_get(message, "data");
	bool test = type == EVENT_TEST,
	     ended = type == EVENT_RECOVERED || json_is_true(json_object_get(data, "ended"));
	const char *part = notify_part_of(data);
	char later[TIME_TEXT_SIZE];
	time_format(clock_wall_ms() + (test ? MINUTE_MS : DAY_MS), later);
	json_t *labels = labels_of(NULL, test ? "test" : "coordinator", test ? NULL : "warning");
	set_label(labels, "channel", value_text(data, "tested", NULL));
	if (part)
		set_label(labels, part, value_text(data, part, NULL));
	add_alert(list, labels, message, ended ? value_text(message, "timestamp", NULL) : later);
}

json_t *alertmanager_list(const json_t *message)
{
	json_t *list = json_array();
	struct event_view event = event_view_of(message);
	if (event.type == EVENT_STILL_OPEN)
		add_open(list, event.data);
	else if (event.topic == TOPIC_ALERT)
		add_document(list, message, event.type);
	else if (event.topic == TOPIC_COORDINATOR || event.type == EVENT_TEST)
		add_own(list, message, event.type);
	return list;
}

char *alertmanager_alerts(const char *body)
{
	json_t *message = json_loads(body, 0, NULL), *list = alertmanager_list(message);
	char *out = NULL;
	if (json_array_size(list) > 0)
		out = dump_json(list, JSON_COMPACT);
	json_decref(list);
	json_decref(message);
	return out;
}

/* ---- a channel */

struct alertmanager {
	char *url; /* SECRET */
	struct curl_loop *curl;
};

static bool is_single(const void *options UNUSED)
{
	return true;
}

static int64_t repeat_ms(const void *options)
{
	return ((const struct alertmanager_options *)options)->repeat_ms;
}

static void *alertmanager_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	const char *url = ((const struct alertmanager_options *)options)->url;
	struct alertmanager *a = mem_alloc(sizeof(*a));
	size_t n = strlen(url);
	while (n > 0 && url[n - 1] == '/')
		n--;
	a->url = mem_printf("%.*s/api/v2/alerts", (int)n, url);
	a->curl = tools->curl;
	return a;
}

static void alertmanager_close(void *state)
{
	struct alertmanager *a = state;
	free(a->url);
	free(a);
}

/* 200: it has the alerts; 400: it never takes them; others: try again. */
static void judge(const struct post_answer *answer, struct delivery_result *out)
{
	webhook_judge(answer, out);
	if (answer->code != CURLE_OK || answer->status != 400)
		return;
	out->outcome = DELIVERY_DEAD;
	post_explain(out, "Alertmanager does not accept this alert");
}

static struct delivery *alertmanager_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct alertmanager *a = state;
	char *alerts = alertmanager_alerts(m->body);
	if (!alerts)
		return NULL;
	struct post post = {.url = a->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = alerts,
		.timeout_ms = m->timeout_ms,
		.judge = judge};
	return post_start(a->curl, &post, done, arg);
}

const struct channel_type alertmanager_channel = {
	.options = &options_schema,
	.is_single = is_single,
	.repeat_ms = repeat_ms,
	.open = alertmanager_open,
	.close = alertmanager_close,
	.start = alertmanager_start,
	.cancel = post_cancel,
};
