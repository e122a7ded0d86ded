// SPDX-License-Identifier: MIT
/*
 * Alertmanager, API v2 (prometheus.io, "Alerts API"). The labels of an alert are its identity, so
 * each set of labels that was sent needs an end of its own. Alertmanager forgets an alert that is
 * not repeated.
 */
#include "coordinator/notify/channels/alertmanager.h"

#include "coordinator/messages/notification_words.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"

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

/* Older labels have expired by Alertmanager's default resolve_timeout. */
#define RECENTLY_MS (5 * MINUTE_MS)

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

/* Alertmanager accepts letters, digits and '_' in the name of a label, and no digit at its
 * beginning. */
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

/* The monitor's labels are set first, so that ours override those with the same name. */
static json_t *labels_of(const struct alert *alert, enum alert_kind kind, enum severity severity)
{
	json_t *out = json_object(), *own = json_block_load(&alert->labels), *value;
	const char *name;
	json_object_foreach (own, name, value)
		set_label(out, name, json_string_value(value));
	json_decref(own);
	set_label(out, "monitor", alert->monitor.name);
	set_label(out, "instance", alert->monitor.target);
	set_label(out, "service", alert->monitor.service);
	set_label(out, "probe", alert->probe.name);
	set_label(out, "region", alert->probe.region);
	set_label(out, "objective", alert->objective.name);
	set_label(out, "organization", alert->organization);
	set_label(out, "alertname", kind < ALERT_KIND_COUNT ? alert_kind_names[kind] : "alert");
	set_label(out, "severity", severity != SEVERITY_NONE ? severity_names[severity] : NULL);
	return out;
}

/* ---- alerts */

/* The annotations of B, which people read. */
static json_t *annotations_of(const struct notification *b)
{
	struct notification once = *b;
	once.repeated = NULL; /* Alertmanager knows an alert by its labels */
	char *text = notification_text(&once);
	json_t *out = json_pack("{s:s, s:s, s:s*}", "summary", b->headline, "description", text,
		"case", b->case_id);
	free(text);
	return out;
}

/* Takes ownership of LABELS. ENDS_WALL_MS is UNSET if the alert lasts. */
static void add_alert(
	json_t *list, json_t *labels, const struct notification *b, int64_t ends_wall_ms)
{
	int64_t starts_wall_ms = notification_began_wall_ms(&b->event.alert);
	json_t *alert = json_pack("{s:o, s:o}", "labels", labels, "annotations", annotations_of(b));
	if (starts_wall_ms == UNSET)
		starts_wall_ms = b->event.wall_ms;
	if (starts_wall_ms != UNSET)
		json_object_set_new(alert, "startsAt", json_time(starts_wall_ms));
	if (ends_wall_ms != UNSET)
		json_object_set_new(alert, "endsAt", json_time(ends_wall_ms));
	if (b->url)
		json_object_set_new(alert, "generatorURL", json_string(b->url));
	json_array_append_new(list, alert);
}

/* An alert that changed under an older version has no list "superseded". Only its first kind and
 * severity are known. */
static void end_opening(json_t *list, const struct notification *b)
{
	const struct alert *alert = &b->event.alert;
	const struct alert_opening *first = &alert->opening;
	if ((int)first->kind < 0 || (int)first->severity < 0 ||
		(first->kind == alert->kind && first->severity == alert->severity))
		return;
	add_alert(list, labels_of(alert, first->kind, first->severity), b,
		alert->changed_wall_ms != UNSET ? alert->changed_wall_ms : b->event.wall_ms);
}

/* Ends the labels that the latest change has replaced by PRESENT. The closing ends ALL earlier
 * ones, because a channel need not have got every change. */
static void end_superseded(
	json_t *list, const json_t *present, const struct notification *b, bool all)
{
	json_t *superseded = json_block_load(&b->event.alert.superseded);
	size_t n = json_array_size(superseded);
	for (size_t i = all || n == 0 ? 0 : n - 1; i < n; i++) {
		const json_t *item = json_array_get(superseded, i);
		struct alert earlier;
		int64_t until_wall_ms;
		(void)alert_decode(item, &earlier);
		if (time_parse(value_text(item, "until", ""), &until_wall_ms) == -1)
			until_wall_ms = UNSET;
		json_t *labels = labels_of(&earlier, earlier.kind, earlier.severity);
		if (json_equal(labels, present))
			json_decref(labels);
		else
			add_alert(list, labels, b, until_wall_ms);
		alert_clear(&earlier);
	}
	json_decref(superseded);
}

static void add_document(json_t *list, const struct notification *b)
{
	const struct alert *alert = &b->event.alert;
	bool closing = b->event.type == EVENT_CLOSED;
	/* A comment on an alert that has ended already. */
	if (alert->closed.wall_ms != UNSET && !closing)
		return;
	json_t *labels = labels_of(alert, alert->kind, alert->severity);
	if (closing || b->event.type == EVENT_CHANGED) {
		if (alert->superseded.text)
			end_superseded(list, labels, b, closing);
		else
			end_opening(list, b);
	}
	add_alert(list, labels, b, alert->closed.wall_ms);
}

/* A rename supersedes labels without an event for this channel, so the repetitions that follow end
 * them. */
static void end_recently_superseded(json_t *list, const struct notification *b, int64_t wall_ms)
{
	const struct alert *alert = &b->event.alert;
	json_t *superseded = json_block_load(&alert->superseded);
	const json_t *last = json_array_get(superseded, json_array_size(superseded) - 1);
	int64_t until_wall_ms;
	if (time_parse(value_text(last, "until", ""), &until_wall_ms) == 0 &&
		wall_ms - until_wall_ms < RECENTLY_MS) {
		json_t *labels = labels_of(alert, alert->kind, alert->severity);
		end_superseded(list, labels, b, false);
		json_decref(labels);
	}
	json_decref(superseded);
}

/* All open alerts. Each gets the text of an alert that has just opened or closed. */
static void add_open(json_t *list, const struct notification *all)
{
	const json_t *documents = json_object_get(all->event.data, "alerts");
	for (size_t i = 0; i < all->n_items; i++) {
		enum event_type type =
			all->items[i].alert.closed.wall_ms != UNSET ? EVENT_CLOSED : EVENT_OPENED;
		json_t *message = json_pack("{s:s, s:O}", "type", event_type_names[type], "data",
			json_array_get(documents, i));
		struct notification *one = notification_of(message, &notification_for_programs);
		if (type == EVENT_OPENED)
			end_recently_superseded(list, one, all->event.wall_ms);
		add_document(list, one);
		notification_free(one);
		json_decref(message);
	}
}

/* A message about the coordinator, or a test. It is not repeated, so it says itself how long it
 * lasts. */
static void add_own(json_t *list, const struct notification *b)
{
	const json_t *data = b->event.data;
	bool test = b->event.type == EVENT_TEST,
	     ended = b->event.type == EVENT_RECOVERED ||
		     json_is_true(json_object_get(data, "ended"));
	const char *part = notify_part_of(data);
	json_t *labels = json_pack("{s:s, s:s*}", "alertname", test ? "test" : "coordinator",
		"severity", test ? NULL : "warning");
	set_label(labels, "channel", value_text(data, "tested", NULL));
	if (part)
		set_label(labels, part, value_text(data, part, NULL));
	add_alert(list, labels, b,
		ended ? b->event.wall_ms : clock_wall_ms() + (test ? MINUTE_MS : DAY_MS));
}

json_t *alertmanager_list(const struct notification *b)
{
	json_t *list = json_array();
	if (b->event.type == EVENT_STILL_OPEN)
		add_open(list, b);
	else if (b->event.topic == TOPIC_ALERT)
		add_document(list, b);
	else if (b->event.topic == TOPIC_COORDINATOR || b->event.type == EVENT_TEST)
		add_own(list, b);
	return list;
}

char *alertmanager_alerts(json_t *message)
{
	struct notification *b = notification_of(message, &notification_for_programs);
	json_t *list = b ? alertmanager_list(b) : NULL;
	char *out = json_array_size(list) > 0 ? dump_json(list, JSON_COMPACT) : NULL;
	json_decref(list);
	notification_free(b);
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

/* Alertmanager has 400 for an alert that fails its validation, and also for plain HTTP on a port
 * with TLS. */
static void classify_alertmanager(const struct post_response *response, struct delivery_result *out)
{
	static const char *const invalid[] = {
		"invalid label", "invalid annotations", "label pair", "start time", NULL};
	post_classify_rejection(response, invalid, out);
}

static struct delivery *alertmanager_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct alertmanager *a = state;
	char *alerts = alertmanager_alerts(m->message);
	if (!alerts)
		return NULL;
	struct post post = {.url = a->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = alerts,
		.timeout_ms = m->timeout_ms,
		.classify = classify_alertmanager};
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
