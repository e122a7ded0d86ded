// SPDX-License-Identifier: MIT
/*
 * Writes an alert's document, the object that the API, the stream and all channels show, from the
 * facts of a change.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/explain/alert_story.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#include <stdio.h>

#define SUPERSEDED_MAX 16 /* so that a message stays small */

static void set_member(json_t *doc, const char *name, json_t *borrowed)
{
	if (borrowed)
		json_object_set(doc, name, borrowed);
	else if (!json_object_get(doc, name))
		json_object_set_new(doc, name, json_null());
}

/*
 * Receivers route by the code and its class. The text says what was seen, and "ja" is the Japanese
 * sentence.
 */
static json_t *reason_document(const struct alert_facts *f)
{
	json_t *out = json_pack("{s:s, s:s}", "code", f->reason_code, "text", f->reason_text);
	enum reason reason = reason_find(f->reason_code);

	if (f->blocked)
		json_object_set_new(out, "blocked", json_true());
	if (reason == REASON_COUNT) /* the reason of a quorum or a probe, not of a check */
		return out;
	json_object_set_new(out, "class", json_string(reason_class_names[reason_class(reason)]));
	json_object_set_new(out, "ja", json_string(reason_text_ja(reason)));
	return out;
}

/* The members of DOC by which a receiver such as Alertmanager may identify the alert; a new reference. */
static json_t *identity_of(const json_t *doc)
{
	static const char *const members[] = {"kind", "severity", "organization", "labels"};
	static const char *const inner[][2] = {{"monitor", "name"}, {"monitor", "target"},
		{"monitor", "service"}, {"probe", "name"}, {"probe", "region"},
		{"objective", "name"}};
	json_t *out = json_object(), *value;

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if ((value = json_object_get(doc, members[i])))
			json_object_set(out, members[i], value);
	for (size_t i = 0; i < ARRAY_LEN(inner); i++) {
		value = json_object_get(json_object_get(doc, inner[i][0]), inner[i][1]);
		if (!json_is_string(value))
			continue;
		if (!json_object_get(out, inner[i][0]))
			json_object_set_new(out, inner[i][0], json_object());
		json_object_set(json_object_get(out, inner[i][0]), inner[i][1], value);
	}
	return out;
}

/* Appends BEFORE to the list "superseded" if DOC has another identity now. The list is replaced, since events share it. */
static void keep_superseded(json_t *doc, const json_t *before)
{
	json_t *now = identity_of(doc), *earlier;
	bool same = json_equal(now, before);
	size_t i;

	json_decref(now);
	if (same)
		return;
	json_t *list = json_array(), *entry = json_deep_copy(before);
	json_array_foreach (json_object_get(doc, "superseded"), i, earlier) {
		json_t *identity = identity_of(earlier);
		if (!json_equal(identity, before))
			json_array_append(list, earlier);
		json_decref(identity);
	}
	if (json_array_size(list) >= SUPERSEDED_MAX)
		json_array_remove(list, 0);
	json_object_set_new(entry, "until", json_time(clock_wall_ms()));
	json_array_append_new(list, entry);
	json_object_set_new(doc, "superseded", list);
}

void alert_fill_document(
	const struct alerts *a, struct open_alert *alert, const struct alert_facts *f)
{
	json_t *doc = alert->document;
	json_t *before = json_object_get(doc, "opened_at") ? identity_of(doc) : NULL;
	char url[512];

	json_object_set_new(doc, "severity", json_string(severity_names[f->severity]));
	json_object_set_new(doc, "kind", json_string(alert_kind_names[f->kind]));
	set_member(doc, "monitor", f->monitor);
	set_member(doc, "probe", f->probe);
	if (f->objective)
		json_object_set(doc, "objective", f->objective);
	if (f->reason_code)
		json_object_set_new(doc, "reason", reason_document(f));
	if (f->started_wall_ms != UNSET)
		json_object_set_new(doc, "started_at", json_time(f->started_wall_ms));
	if (!json_object_get(doc, "opened_at")) {
		json_object_set_new(doc, "opened_at", json_time(clock_wall_ms()));
		json_object_set_new(doc, "acknowledged_at", json_null());
		json_object_set_new(doc, "acknowledged_by", json_null());
		json_object_set_new(doc, "closed_at", json_null());
		json_object_set_new(doc, "closed_by", json_null());
		json_object_set_new(doc, "held_ms", json_integer(f->held_ms));
	}
	set_member(doc, "observed", f->observed);
	set_member(doc, "quorum", f->quorum);
	snprintf(url, sizeof(url), "%s/alerts/%s", a->url, alert->case_id);
	json_object_set_new(doc, "url", json_string(url));
	set_member(doc, "labels", f->labels);
	if (f->monitors)
		json_object_set(doc, "monitors", f->monitors);
	if (f->votes)
		json_object_set(doc, "votes", f->votes);
	else if (!json_object_get(doc, "votes")) /* about a probe: nobody votes on that */
		json_object_set_new(doc, "votes", json_array());
	if (before)
		keep_superseded(doc, before);
	json_decref(before);
}

void alert_change_document(
	const struct alerts *a, struct open_alert *alert, const struct alert_facts *f)
{
	alert_keep_opening(alert->document);
	json_object_set_new(alert->document, "changed_at", json_time(clock_wall_ms()));
	alert_fill_document(a, alert, f);
}

void alert_rename_monitor(const struct alerts *a, struct open_alert *alert, const char *name)
{
	json_t *monitor = json_object_get(alert->document, "monitor");

	if (!name || strcmp(value_text(monitor, "name", name), name) == 0)
		return;
	/* A copy, because events share the member. */
	const struct alert_facts present = {.kind = alert->kind,
		.severity = alert_view_of(alert->document).severity,
		.monitor = json_copy(monitor),
		.started_wall_ms = UNSET};

	json_object_set_new(present.monitor, "name", json_string(name));
	alert_fill_document(a, alert, &present);
	json_decref(present.monitor);
}

void alerts_restate(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_unpack(a, alert_find(a->open, f->kind, &f->subject));

	if (!alert)
		return;
	json_t *doc = alert->document, *reason = f->reason_code ? reason_document(f) : NULL;
	if ((reason && !json_equal(reason, json_object_get(doc, "reason"))) ||
		!json_equal(f->monitor, json_object_get(doc, "monitor"))) {
		alert_change_document(a, alert, f);
		alert->fingerprint = 0; /* routes can select by the reason */
	}
	json_decref(reason);
}

bool alert_refresh_document(struct open_alert *alert, const struct alert_facts *f)
{
	json_t *doc = alert->document, *reason = reason_document(f);
	bool is_new = !json_equal(reason, json_object_get(doc, "reason")) ||
		      !json_equal(f->objective, json_object_get(doc, "objective"));

	if (is_new) {
		alert_keep_opening(doc);
		json_object_set(doc, "reason", reason);
		json_object_set(doc, "objective", f->objective);
	}
	json_decref(reason);
	return is_new;
}
