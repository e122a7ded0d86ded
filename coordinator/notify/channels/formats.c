// SPDX-License-Identifier: MIT
/*
 * The fields of each format are those of its documents: cloudevents.io (spec 1.0.2), prometheus.io
 * ("webhook_config") and mackerel.io ("Webhook notifications").
 */
#include "coordinator/notify/channels/formats.h"

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/alertmanager.h"
#include "coordinator/notify/channels/incident_key.h"
#include "coordinator/notify/channels/pushover.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/monitor.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

const char *const webhook_formats[] = {
	"standard", "cloudevents", "alertmanager", "mackerel", "pushover", "pager", NULL};

/* Sets the member NAME of OUT to VALUE, if there is one. */
static void set_text(json_t *out, const char *name, const char *value)
{
	if (value)
		json_object_set_new(out, name, json_string(value));
}

/* Receivers that show messages to people expect the words in "text". */
static json_t *make_standard(const char *id UNUSED, const struct notification *notification)
{
	json_t *out = json_copy(notification->message);
	char *text = notification_text(notification);
	set_text(out, "text", text);
	free(text);
	return out;
}

/* ---- CloudEvents */

static json_t *make_cloudevent(const char *id, const struct notification *notification)
{
	json_t *message = notification->message;
	char *type = mem_printf("quorate.%s", value_text(message, "type", "event"));
	json_t *data = make_standard(id, notification);
	json_t *out = json_pack("{s:s, s:s, s:s, s:s, s:s, s:o}", "specversion", "1.0", "id", id,
		"source", "/quorate", "type", type, "datacontenttype", "application/json", "data",
		data);
	set_text(out, "time", value_text(message, "timestamp", NULL));
	set_text(out, "subject", notification->event.alert.monitor.name);
	free(type);
	return out;
}

/* ---- Alertmanager */

#define NEVER "0001-01-01T00:00:00Z" /* the end time of an alert that is still firing */

/* The FNV-1a hash of the labels. */
static void set_fingerprint(json_t *alert)
{
	char *text = dump_json(json_object_get(alert, "labels"), JSON_COMPACT | JSON_SORT_KEYS),
	     hex[17];
	ensure(text);
	snprintf(hex, sizeof(hex), "%016" PRIx64, hash_text(text));
	set_text(alert, "fingerprint", hex);
	free(text);
}

/* Adds the fields that Alertmanager itself would add to ALERT. Returns whether it is firing. */
static bool complete_alert(json_t *alert)
{
	const char *end = value_text(alert, "endsAt", NULL);
	int64_t end_wall_ms;
	bool lasts = !end || time_parse(end, &end_wall_ms) == -1 || end_wall_ms > clock_wall_ms();
	set_text(alert, "status", lasts ? "firing" : "resolved");
	if (lasts)
		set_text(alert, "endsAt", NEVER);
	if (!json_object_get(alert, "generatorURL"))
		set_text(alert, "generatorURL", "");
	set_fingerprint(alert);
	return lasts;
}

/*
 * A receiver may keep one incident for each group, and resolve it with any of its alerts. So the
 * key is unique, and does not depend on labels, which can change. The incident of an alert that
 * 0.8.0 or older has opened is found only by the key of its KIND.
 */
static char *group_key_of(const struct notification *notification, const char *kind)
{
	if (notification->event.topic == TOPIC_ALERT && !notification->event.alert.own_group)
		return mem_printf("{}:{alertname=\"%s\"}", kind);
	char *incident = incident_key_of(notification);
	char *key = mem_printf("{}:{incident=\"%s\"}", incident);
	free(incident);
	return key;
}

static json_t *make_alertmanager(const char *id UNUSED, const struct notification *notification)
{
	json_t *alerts = alertmanager_list(notification), *alert;
	bool firing = false;
	size_t i;
	if (json_array_size(alerts) == 0) {
		json_decref(alerts);
		return NULL;
	}
	json_array_foreach (alerts, i, alert)
		firing |= complete_alert(alert);
	/*
	 * The last entry is the alert as it is now, and the others only end its earlier labels.
	 * Receivers route by the common labels, so those must not be limited to what has stayed.
	 */
	json_t *present = json_array_get(alerts, json_array_size(alerts) - 1);
	char *key = group_key_of(
		notification, value_text(json_array_get(alerts, 0), "labels.alertname", ""));
	json_t *out = json_pack("{s:s, s:s, s:i, s:s, s:s, s:{s:s}, s:O, s:O, s:s, s:O}", "version",
		"4", "groupKey", key, "truncatedAlerts", 0, "status",
		firing ? "firing" : "resolved", "receiver", "quorate", "groupLabels", "alertname",
		value_text(present, "labels.alertname", ""), "commonLabels",
		json_object_get(present, "labels"), "commonAnnotations",
		json_object_get(present, "annotations"), "externalURL",
		value_text(present, "generatorURL", ""), "alerts", alerts);
	json_decref(alerts);
	free(key);
	return out;
}

/* ---- Mackerel */

static void set_instant(json_t *out, const char *name, int64_t wall_ms)
{
	if (wall_ms != UNSET)
		json_object_set_new(out, name, json_integer(wall_ms / 1000));
}

/* Mackerel has the statuses ok, warning, critical and unknown. */
static const char *status_of(const struct notification *notification)
{
	enum severity severity = notification->event.alert.severity;
	if (!notification->alert)
		return notification->mood == NOTIFICATION_BAD ? "warning" : "ok";
	if (notification->mood == NOTIFICATION_GOOD)
		return "ok";
	return severity_names[severity == SEVERITY_NONE ? SEVERITY_UNKNOWN : severity];
}

static json_t *make_mackerel(const char *id, const struct notification *notification)
{
	const struct alert *a = &notification->event.alert;
	const json_t *data = notification->event.data;
	const char *status = status_of(notification), *name = alert_subject_name(a);
	/* The channels of customers get no names of people. */
	bool by_hand = a->closed.by || text_same(a->closed_because, CLOSED_BY_HAND);
	/* A test has the status "ok" from the start. */
	if (json_is_true(json_object_get(data, "ended")))
		return NULL;
	json_t *alert = json_pack("{s:s, s:s, s:b, s:s, s:s}", "id",
		notification->alert ? notification->alert : id, "status", status, "isOpen",
		strcmp(status, "ok") != 0, "trigger", by_hand ? "manual close" : "monitor",
		"monitorName", name ? name : "quorate");
	set_text(alert, "url", notification->url);
	set_instant(alert, "openedAt", a->opened_wall_ms);
	if (a->opened_wall_ms != UNSET)
		json_object_set_new(alert, "createdAt", json_integer(a->opened_wall_ms));
	set_instant(alert, "closedAt", a->closed.wall_ms);
	set_instant(alert, "statusChangedAt", notification->event.wall_ms);
	return json_pack("{s:s, s:s, s:s, s:s, s:s, s:n, s:o}", "orgName",
		a->organization ? a->organization : value_text(data, "organization", "quorate"),
		"event", "alert", "type", "external", "message", notification->headline, "memo",
		a->monitor.memo ? a->monitor.memo : "", "imageUrl", "alert", alert);
}

/* ---- the table of formats */

typedef json_t *(*make_fn)(const char *id, const struct notification *notification);

static const struct {
	const char *content_type;
	make_fn make; /* NULL: the message depends on other options of the channel */
	bool single;
} formats[FORMATS] = {
	[FORMAT_STANDARD] = {"application/json", make_standard, false},
	[FORMAT_CLOUDEVENTS] = {"application/cloudevents+json", make_cloudevent, false},
	[FORMAT_ALERTMANAGER] = {"application/json", make_alertmanager, true},
	[FORMAT_MACKEREL] = {"application/json", make_mackerel, true},
	[FORMAT_PUSHOVER] = {"application/json", NULL, false},
	[FORMAT_PAGER] = {"application/json", NULL, true},
};

char *format_message(enum webhook_format format, const char *id, json_t *message, json_t *own)
{
	struct notification *notification = notification_of(message, &notification_for_programs);
	ensure(notification);
	if (format != FORMAT_PUSHOVER)
		notification->repeated = NULL; /* the receiver knows this from the id */
	json_t *out = format == FORMAT_PUSHOVER ? pushover_message(notification, own)
						: formats[format].make(id, notification);
	json_decref(own);
	char *text = out ? dump_json(out, JSON_COMPACT) : NULL;
	json_decref(out);
	notification_free(notification);
	return text;
}

const char *format_content_type(enum webhook_format format)
{
	return formats[format].content_type;
}

bool format_is_single(enum webhook_format format)
{
	return formats[format].single;
}
