// SPDX-License-Identifier: MIT
/*
 * The text of a bundle. It lists monitors and their cases, as JSON for programs and as a sentence
 * for people, and counts those for which there is no room: receivers expect less than 20 kB.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/buf.h"
#include "proto/base/dump.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LISTED_MAX       50
#define LISTED_MAX_BYTES 17000
#define TEXT_MAX_BYTES   65536

/* The buffer cannot overflow, because LISTED_MAX_BYTES is far below its limit. */
#define append_text(text, ...) ensure(buf_printf((text), __VA_ARGS__) == 0)

/* The list's entry for ALERT; a new reference. */
static json_t *list_entry(const json_t *alert)
{
	static const char *const members[] = {
		"case", "kind", "severity", "reason", "held_ms", "url", NULL};
	json_t *entry = json_pick(alert, members), *monitor = json_object_get(alert, "monitor");

	json_object_set_new(entry, "monitor",
		json_pack("{s:O?, s:O?, s:O?}", "id", json_object_get(monitor, "id"), "name",
			json_object_get(monitor, "name"), "target",
			json_object_get(monitor, "target")));
	return entry;
}

/* Appends the alert with this DOCUMENT to LIST and its name to TEXT, unless that would be too
 * much. */
static bool list_add(json_t *list, struct buf *text, const json_t *document,
	const struct alert *alert, size_t *used_bytes)
{
	json_t *entry = list_entry(document);
	const char *name = alert->monitor.name, *id = alert->case_id;
	size_t size_bytes =
		json_dumpb(entry, NULL, 0, JSON_COMPACT) + (name ? 2 * strlen(name) : 0);

	if (json_array_size(list) > 0 && *used_bytes + size_bytes > LISTED_MAX_BYTES) {
		json_decref(entry);
		return false;
	}
	*used_bytes += size_bytes;
	append_text(text, "%s%s (%s)", json_array_size(list) > 0 ? ", " : "", name ? name : "?",
		id ? id : "?");
	json_array_append_new(list, entry);
	return true;
}

static json_t *list_all(const char *const *body, size_t n, struct buf *text)
{
	json_t *list = json_array();
	size_t used_bytes = 0;

	for (size_t i = 0; i < n && i < LISTED_MAX; i++) {
		json_t *event = json_loads(body[i], 0, NULL);
		const json_t *document = json_object_get(event, "data");
		struct alert alert;

		(void)alert_decode(document, &alert);
		bool fits = list_add(list, text, document, &alert, &used_bytes);
		alert_clear(&alert);
		json_decref(event);
		if (!fits)
			break;
	}
	return list;
}

/* The URL of the list of alerts, derived from the URL of one: ".../alerts/K7F-2QX". A new
 * reference. */
static json_t *list_url(const char *url)
{
	const char *slash = url ? strrchr(url, '/') : NULL;

	return slash ? json_stringn(url, (size_t)(slash - url)) : json_null();
}

static void text_begin(struct buf *text, size_t n, const char *organization, bool closed)
{
	append_text(
		text, "%zu monitors of %s are %s: ", n, organization, closed ? "up again" : "down");
}

static void text_end(struct buf *text, size_t more, int64_t held_ms, const char *url)
{
	if (more > 0)
		append_text(text, " and %zu more", more);
	append_text(text,
		". So many changed at once that each was checked again before this notification");
	if (held_ms > 0)
		append_text(text, ", for up to %lld s", (long long)(held_ms + 999) / 1000);
	append_text(text, ".%s%s", url ? " " : "", url ? url : "");
}

char *bundle_compose(const char *const *body, size_t n, int64_t held_ms)
{
	json_t *first = json_loads(body[0], 0, NULL), *last = json_loads(body[n - 1], 0, NULL);
	struct alert_event event;
	struct buf text;
	char *out, plural[40];

	alert_event_decode(first, &event);
	const char *organization = event.alert.organization ? event.alert.organization : "?";
	bool closed = event.type == EVENT_CLOSED;
	json_t *url = list_url(event.alert.url), *list, *data;
	buf_init(&text, TEXT_MAX_BYTES);
	text_begin(&text, n, organization, closed);
	list = list_all(body, n, &text);
	text_end(&text, n - json_array_size(list), closed ? 0 : held_ms, json_string_value(url));
	snprintf(plural, sizeof(plural), "alerts%s",
		event.type != EVENT_UNKNOWN ? strchr(event_type_names[event.type], '.') : "");
	data = json_pack("{s:s, s:I, s:I, s:O?, s:s, s:o, s:I, s:o}", "organization", organization,
		"count", (json_int_t)n, "held_ms", (json_int_t)(closed ? 0 : held_ms), "mass_flip",
		event.mass_flip, "text", buf_text(&text), "alerts", list, "more",
		(json_int_t)(n - json_array_size(list)), "url", url);
	json_t *message = json_pack("{s:s, s:O?, s:o}", "type", plural, "timestamp",
		json_object_get(last, "timestamp"), "data", data);
	out = dump_json(message, JSON_COMPACT);
	ensure(out);
	json_decref(message);
	alert_event_clear(&event);
	json_decref(first);
	json_decref(last);
	buf_clear(&text);
	return out;
}
