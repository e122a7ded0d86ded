// SPDX-License-Identifier: MIT
#include "proto/alert.h"

#include "proto/alert_former.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/schema/wire.h"
#include "quorate/monitor.h"

#include <stdlib.h>

/* generous, because each text is limited where it enters an alert */
#define TEXT_MAX_BYTES (1 << 20)
#define USUAL_BYTES    4000 /* the typical size of a document */

static_assert(sizeof(enum alert_kind) == sizeof(int), "FIELD_ENUM is an int");

// clang-format off
#define ROW(key, member, ...) {.name = key, .offset = offsetof(struct OF, member), __VA_ARGS__}
#define TEXT(key, member, how)  ROW(key, member, .type = FIELD_STRING, .max = TEXT_MAX_BYTES, .flags = (how))
#define TIME(key, member, how)  ROW(key, member, .type = FIELD_TIME, .flags = (how))
#define BLOCK(key, member, how) ROW(key, member, .type = FIELD_CUSTOM, .custom = &json_block_custom, .flags = (how))
#define COUNT(key, member)      ROW(key, member, .type = FIELD_INT, .flags = FIELD_SPARSE, .fallback = "0")
#define OTHERS BLOCK("", others, FIELD_OTHERS)
#define SCHEMA(title, table) {.name = (title), .fields = (table), .n_fields = ARRAY_LEN(table), .size_bytes = sizeof(struct OF)}

#define OF alert_monitor
static const struct field monitor_fields[] = {
	ROW("id", id, .type = FIELD_ID), TEXT("name", name, 0), TEXT("type", type, 0), TEXT("target", target, 0),
	ROW("other_hosts", other_hosts, .type = FIELD_STRINGS, .max = HOST_LIST_MAX, .flags = FIELD_SPARSE),
	TEXT("service", service, FIELD_ALWAYS), TEXT("external_id", external_id, FIELD_ALWAYS), TEXT("memo", memo, 0), OTHERS};
const struct schema alert_monitor_schema = SCHEMA("alert_monitor", monitor_fields);
#undef OF

#define OF alert_probe
static const struct field probe_fields[] = {
	ROW("id", id, .type = FIELD_ID), TEXT("name", name, 0), TEXT("region", region, 0), TEXT("fault", fault, 0),
	COUNT("silent", silent), COUNT("total", total), OTHERS};
const struct schema alert_probe_schema = SCHEMA("alert_probe", probe_fields);
#undef OF

#define OF alert_objective
static const struct field objective_fields[] = {
	ROW("id", id, .type = FIELD_ID), TEXT("name", name, 0), ROW("target", target, .type = FIELD_NUMBER), TEXT("period", period, 0),
	TEXT("title", title, 0), BLOCK("services", services, 0), ROW("exhausted", exhausted, .type = FIELD_BOOL, .flags = FIELD_ALWAYS), OTHERS};
const struct schema alert_objective_schema = SCHEMA("alert_objective", objective_fields);
#undef OF

#define OF alert_reason
static const struct field reason_fields[] = {
	TEXT("code", code, 0), TEXT("text", text, 0), ROW("blocked", blocked, .type = FIELD_BOOL), TEXT("class", class, 0),
	TEXT("ja", ja, 0), TEXT("pattern", pattern, 0), ROW("unconfirmed", unconfirmed, .type = FIELD_BOOL),
	COUNT("status", status), ROW("packet_loss", packet_loss, .type = FIELD_BOOL), OTHERS};
static const struct schema reason_schema = SCHEMA("alert_reason", reason_fields);
#undef OF

#define OF alert_certificate
static const struct field certificate_fields[] = {
	TEXT("fingerprint", fingerprint, 0), TEXT("name", name, 0), TIME("expires_at", expires_wall_ms, 0), TEXT("probe", probe, 0),
	TEXT("region", region, 0), ROW("partial", partial, .type = FIELD_BOOL), ROW("intermittent", intermittent, .type = FIELD_BOOL),
	ROW("longest_gap", longest_gap, .type = FIELD_INT), OTHERS};
const struct schema alert_certificate_schema = SCHEMA("alert_certificate", certificate_fields);
#undef OF

#define OF alert_opening
static const struct field opening_fields[] = {
	TIME("at", wall_ms, 0), ROW("kind", kind, .type = FIELD_ENUM, .names = alert_kind_names),
	ROW("severity", severity, .type = FIELD_ENUM, .names = severity_names),
	ROW("reason", reason, .type = FIELD_OBJECT, .sub = &reason_schema),
	BLOCK("quorum", quorum, FIELD_ALWAYS), BLOCK("votes", votes, 0), OTHERS};
static const struct schema opening_schema = SCHEMA("alert_opening", opening_fields);
#undef OF

#define OF alert_past_action
static const struct field past_action_fields[] = {
	TEXT("what", what, 0), TIME("at", action.wall_ms, 0), TEXT("by", action.by, 0), OTHERS};
static const struct schema past_action_schema = SCHEMA("alert_past_action", past_action_fields);
#undef OF

#define OF alert_comment
static const struct field comment_fields[] = {TIME("at", action.wall_ms, 0), TEXT("by", action.by, 0), TEXT("text", text, 0), OTHERS};
static const struct schema comment_schema = SCHEMA("alert_comment", comment_fields);
#undef OF

#define OF alert
static const struct field alert_fields[] = {
	ROW("id", id, .type = FIELD_ID), TEXT("case", case_id, 0), TEXT("organization", organization, 0),
	ROW("state", state, .type = FIELD_ENUM, .names = alert_state_names),
	ROW("severity", severity, .type = FIELD_ENUM, .names = severity_names),
	ROW("kind", kind, .type = FIELD_ENUM, .names = alert_kind_names),
	ROW("monitor", monitor, .type = FIELD_OBJECT, .sub = &alert_monitor_schema, .flags = FIELD_ALWAYS),
	ROW("probe", probe, .type = FIELD_OBJECT, .sub = &alert_probe_schema, .flags = FIELD_ALWAYS),
	ROW("objective", objective, .type = FIELD_OBJECT, .sub = &alert_objective_schema),
	ROW("reason", reason, .type = FIELD_OBJECT, .sub = &reason_schema),
	ROW("certificate", certificate, .type = FIELD_OBJECT, .sub = &alert_certificate_schema),
	TIME("started_at", started_wall_ms, 0), TIME("opened_at", opened_wall_ms, 0),
	TIME("acknowledged_at", acknowledged.wall_ms, FIELD_ALWAYS), TEXT("acknowledged_by", acknowledged.by, FIELD_ALWAYS),
	TIME("ended_at", ended_wall_ms, 0), TIME("closed_at", closed.wall_ms, FIELD_ALWAYS), TEXT("closed_by", closed.by, FIELD_ALWAYS),
	ROW("held_ms", held_ms, .type = FIELD_INT),
	BLOCK("observed", observed, FIELD_ALWAYS), BLOCK("quorum", quorum, FIELD_ALWAYS), TEXT("url", url, 0),
	BLOCK("labels", labels, FIELD_ALWAYS), BLOCK("monitors", monitors, 0), BLOCK("votes", votes, 0),
	BLOCK("receivers", receivers, 0), TIME("delayed_until", delayed_until_wall_ms, 0), TIME("down_since", down_since_wall_ms, 0),
	ROW("lacks_route", lacks_route, .type = FIELD_BOOL), ROW("lacks_details", lacks_details, .type = FIELD_BOOL),
	ROW("reaches_nobody", reaches_nobody, .type = FIELD_BOOL), ROW("follows_outages", follows_outages, .type = FIELD_BOOL),
	ROW("still_failing", still_failing, .type = FIELD_BOOL), ROW("own_group", own_group, .type = FIELD_BOOL),
	ROW("seen_by_customer", seen_by_customer, .type = FIELD_BOOL), ROW("muted_by_customer", muted_by_customer, .type = FIELD_BOOL),
	TIME("muted_until", muted_until_wall_ms, 0), ROW("holds_back", holds_back, .type = FIELD_STRINGS),
	BLOCK("regions", regions, 0), BLOCK("changes", changes, 0), BLOCK("paths", paths, 0), BLOCK("picture", picture, 0),
	ROW("opening", opening, .type = FIELD_OBJECT, .sub = &opening_schema), TIME("changed_at", changed_wall_ms, 0),
	BLOCK("superseded", superseded, 0), TIME("reminded_at", reminded_wall_ms, 0), ROW("reminders", reminders, .type = FIELD_INT),
	TIME("action_requested_at", action_requested.wall_ms, 0), TEXT("action_requested_by", action_requested.by, 0),
	TIME("reopened_at", reopened.wall_ms, 0), TEXT("reopened_by", reopened.by, 0),
	ROW("past_acts", past_actions, .type = FIELD_LIST, .sub = &past_action_schema),
	ROW("comments", comments, .type = FIELD_LIST, .sub = &comment_schema),
	BLOCK("recovery", recovery, 0), TEXT("closed_because", closed_because, 0), TEXT("time_zone", time_zone, 0), OTHERS};
const struct schema alert_schema = SCHEMA("alert", alert_fields);
#undef OF
// clang-format on

/* The table decodes an absent enum as -1. */
static void complete_enums(struct alert *a)
{
	if ((int)a->state < 0)
		a->state = ALERT_OPEN;
	if ((int)a->severity < 0)
		a->severity = SEVERITY_NONE;
	if ((int)a->kind < 0)
		a->kind = ALERT_KIND_COUNT;
}

void alert_init(struct alert *a)
{
	schema_defaults(&alert_schema, a);
	complete_enums(a);
}

bool alert_decode_unchanged(const json_t *document, struct alert *out)
{
	struct problems problems;

	problems.n = problems.total = 0;
	bool valid = schema_decode(&alert_schema, SCHEMA_WIRE, document ? document : json_null(),
			     out, &problems) == 0;
	complete_enums(out);
	return valid;
}

bool alert_decode(const json_t *document, struct alert *out)
{
	bool valid = alert_decode_unchanged(document, out);

	alert_former_complete(out);
	return valid;
}

void alert_clear(struct alert *a)
{
	schema_release(&alert_schema, a);
}

json_t *alert_encode(const struct alert *a)
{
	return schema_encode(&alert_schema, SCHEMA_WIRE, a);
}

char *alert_text(const struct alert *a)
{
	struct buf out;

	buf_init(&out, SIZE_MAX / 2);
	buf_expect(&out, USUAL_BYTES);
	ensure(a->kind != ALERT_KIND_COUNT && wire_write(&out, &alert_schema, a) == 0);
	return buf_take(&out);
}

const struct id *alert_subject_id(const struct alert *a)
{
	return !id_is_zero(&a->monitor.id) ? &a->monitor.id
	       : !id_is_zero(&a->probe.id) ? &a->probe.id
					   : &a->objective.id;
}

const char *alert_subject_name(const struct alert *a)
{
	return a->monitor.name ? a->monitor.name
	       : a->probe.name ? a->probe.name
			       : a->objective.name;
}

bool alert_awaits_provider(const struct alert *a)
{
	return a->state == ALERT_ACKNOWLEDGED && a->seen_by_customer;
}

enum alert_state alert_state_for(const struct alert *a, bool customer)
{
	return !customer && alert_awaits_provider(a) ? ALERT_OPEN : a->state;
}

/* ---- events */

void alert_event_decode(const json_t *message, struct alert_event *out)
{
	const char *type = member_text(message, "type");
	const json_t *data = json_object_get(message, "data");

	*out = (struct alert_event){.type = name_index(event_type_names, type, EVENT_UNKNOWN),
		.topic = event_topic_of(type),
		.mass_flip = json_object_get(message, "mass_flip"),
		.incident = json_object_get(message, "incident"),
		.lapsed = member_is_true(message, "acknowledgement_lapsed"),
		.brief = member_is_true(message, "brief"),
		.repeats_trigger = member_is_true(message, "repeats_trigger"),
		.wakes = member_is_true(message, EVENT_WAKES_MEMBER),
		.quiet = json_is_false(json_object_get(message, EVENT_WAKES_MEMBER))};
	if (time_parse(member_text_or_empty(message, "timestamp"), &out->wall_ms) == -1)
		out->wall_ms = UNSET;
	if (out->topic == TOPIC_ALERT) {
		(void)alert_decode(data, &out->alert);
		return;
	}
	alert_init(&out->alert);
	out->data = data;
}

void alert_event_clear(struct alert_event *e)
{
	alert_clear(&e->alert);
}

char *alert_event_text(const struct alert_event *e, const char *data)
{
	char at[TIME_TEXT_SIZE], *flip = e->mass_flip ? wire_tree(e->mass_flip) : NULL;
	char *incident = e->incident ? wire_tree(e->incident) : NULL;
	const char *const parts[] = {"{\"type\":\"", event_type_names[e->type],
		"\",\"timestamp\":\"", time_format(e->wall_ms, at), "\",\"data\":", data,
		flip ? ",\"mass_flip\":" : "", flip ? flip : "", incident ? ",\"incident\":" : "",
		incident ? incident : "", e->lapsed ? ",\"acknowledgement_lapsed\":true" : "",
		e->brief ? ",\"brief\":true" : "",
		e->repeats_trigger ? ",\"repeats_trigger\":true" : "",
		e->wakes ? ",\"" EVENT_WAKES_MEMBER "\":true" : "",
		e->quiet ? ",\"" EVENT_WAKES_MEMBER "\":false" : "", "}"};
	size_t size_bytes = 1;

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		size_bytes += strlen(parts[i]);
	char *text = mem_resize(NULL, size_bytes, 1), *end = text;
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		end = stpcpy(end, parts[i]);
	free(flip);
	free(incident);
	return text;
}
