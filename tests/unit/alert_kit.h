// SPDX-License-Identifier: MIT
/* Gives alerts and events that a test has written as JSON to functions that take structs. */
#ifndef QUORATE_TESTS_ALERT_KIT_H
#define QUORATE_TESTS_ALERT_KIT_H

#include "coordinator/notify/notify.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/schema/wire.h"

#include <stdlib.h>

/* DOCUMENT is stored as it is, whatever the other arguments say. MONITOR may be NULL. */
static inline void kit_put_alert(struct store_batch *b, const struct id *id, const char *case_id,
	bool open, int64_t opened_wall_ms, const char *kind, const char *monitor,
	const json_t *document)
{
	struct alert alert;
	char *text = wire_tree(document);

	alert_init(&alert);
	alert.id = *id;
	alert.case_id = mem_strdup(case_id);
	alert.organization = mem_strdup(member_text(document, "organization"));
	alert.state = open ? ALERT_OPEN : ALERT_CLOSED;
	alert.opened_wall_ms = opened_wall_ms;
	alert.kind = name_index(alert_kind_names, kind, ALERT_DOWN);
	ensure(!monitor || id_parse(monitor, &alert.monitor.id) == 0);
	store_put_alert(b, &alert, text);
	alert_clear(&alert);
	free(text);
}

/* ALERT may be NULL. */
static inline void kit_add_event(
	struct store_batch *b, const struct id *alert, int64_t wall_ms, const json_t *document)
{
	struct alert_event event = {.type = EVENT_OPENED, .wall_ms = wall_ms};
	char *text = wire_tree(document);

	alert_init(&event.alert);
	if (alert) {
		event.alert.id = *alert;
		event.alert.organization =
			mem_strdup(member_text(json_object_get(document, "data"), "organization"));
	}
	store_add_event(b, &event, text);
	alert_event_clear(&event);
	free(text);
}

/* KIND is that of an alert whose BODY lacks one. */
static inline struct notify_posting *kit_notify(struct notify *n, struct store_batch *b,
	const char *key, const char *kind, const json_t *body, const struct notify_choice *choice)
{
	struct alert_event message;
	char *data = wire_tree(json_object_get(body, "data"));

	alert_event_decode(body, &message);
	if (message.topic == TOPIC_ALERT && message.alert.kind == ALERT_KIND_COUNT)
		message.alert.kind = name_index(alert_kind_names, kind, ALERT_KIND_COUNT);
	struct notify_posting *posting = notify_add(n, b, key, &message, data, choice);
	alert_event_clear(&message);
	free(data);
	return posting;
}

/* TEXT as an object, which is borrowed until the next call. */
static inline json_t *kit_message(const char *text)
{
	static json_t *message;

	json_decref(message);
	return message = json_loads(text, 0, NULL);
}

/* MESSAGE as a struct, which is borrowed until the next call. */
static inline const struct alert_event *kit_event(const json_t *message)
{
	static struct alert_event event;

	alert_event_clear(&event);
	alert_event_decode(message, &event);
	return &event;
}

#endif
