// SPDX-License-Identifier: MIT
/*
 * The types of events, and a view of the enums in the document of an alert. The view is for code
 * that passes documents on, and only selects them; all other code decodes them (alert.h).
 * tests/lint/layers.awk rejects comparisons of these members as strings.
 */
#ifndef QUORATE_ALERT_VIEW_H
#define QUORATE_ALERT_VIEW_H

#include "quorate/verdict.h"

#include <jansson.h>

// clang-format off
#define EVENT_TYPE_ROWS(X) \
	X(OPENED, "alert.opened") \
	X(CHANGED, "alert.changed") \
	X(ACKNOWLEDGED, "alert.acknowledged") \
	X(ACTION, "alert.action") \
	X(ESCALATED, "alert.escalated") \
	X(REMINDER, "alert.reminder") \
	X(CLOSED, "alert.closed") \
	X(BUNDLE_OPENED, "alerts.opened") /* of one organization in a mass flip */ \
	X(BUNDLE_CLOSED, "alerts.closed") \
	X(DIGEST, "alerts.digest") \
	X(STILL_OPEN, "alerts.open")      /* repeated for receivers that let alerts expire */ \
	X(DEGRADED, "coordinator.degraded") \
	X(RECOVERED, "coordinator.recovered") \
	X(JUMPED, "organization.jumped") \
	X(TEST, "channel.test") \
	X(DIRECT_MAIL, "mail.direct")
// clang-format on

#define EVENT_TYPE_ENUM(e, name) EVENT_##e,
enum event_type { EVENT_TYPE_ROWS(EVENT_TYPE_ENUM) EVENT_UNKNOWN };
#undef EVENT_TYPE_ENUM
extern const char *const event_type_names[]; /* by enum event_type; NULL for EVENT_UNKNOWN */

/* The kind of data in an event. It follows from the prefix of the type, also for a type of a later
 * version. */
enum event_topic { TOPIC_OTHER, TOPIC_ALERT, TOPIC_MANY_ALERTS, TOPIC_COORDINATOR };
enum event_topic event_topic_of(const char *type); /* TYPE may be NULL */

struct alert_view {
	enum alert_kind kind;   /* ALERT_KIND_COUNT: absent or unknown */
	enum alert_state state; /* ALERT_OPEN if absent */
	enum severity severity; /* SEVERITY_NONE if absent */
};

/* DOCUMENT may be NULL, or lack any member. */
struct alert_view alert_view_of(const json_t *document);

#endif
