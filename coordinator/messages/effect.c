// SPDX-License-Identifier: MIT
#include "coordinator/messages/effect.h"

#include "coordinator/explain/audience.h"

static bool has_become_worse(const struct alert_event *event)
{
	const struct alert *alert = &event->alert;

	if (event->lapsed)
		return true;
	if (alert->state != ALERT_OPEN || audience_is_comment(event))
		return false;
	return alert->opening.reason.unconfirmed ||
	       ((int)alert->opening.severity >= 0 && alert->severity == SEVERITY_CRITICAL &&
		       alert->opening.severity != SEVERITY_CRITICAL);
}

/* There is no default case, so that the compiler asks for the effect of a new type. */
static bool wakes(const struct alert_event *event)
{
	if (event->topic == TOPIC_ALERT && event->alert.reason.unconfirmed)
		return false;
	switch (event->type) {
	case EVENT_OPENED:
	case EVENT_ESCALATED:
	case EVENT_REMINDER:
	case EVENT_BUNDLE_OPENED:
	case EVENT_TEST:
		return true;
	case EVENT_CHANGED:
		return has_become_worse(event);
	case EVENT_DEGRADED: /* a failing channel is as urgent as the alerts that depend on it */
		/* Nobody has chosen the recipients in `default` for the coordinator's problems, so
		 * these only inform them. */
		return (!json_object_get(event->data, "channel") &&
			       !json_object_get(event->data, "recipients")) ||
		       json_object_get(event->data, "critical_alert");
	case EVENT_ACKNOWLEDGED:
	case EVENT_ACTION:
	case EVENT_CLOSED:
	case EVENT_BUNDLE_CLOSED:
	case EVENT_DIGEST:
	case EVENT_STILL_OPEN:
	case EVENT_RECOVERED:
	case EVENT_JUMPED:
	case EVENT_DIRECT_MAIL:
	case EVENT_UNKNOWN:
		break;
	}
	return false;
}

enum message_effect effect_of(const struct alert_event *message)
{
	return message->wakes || (!message->quiet && wakes(message)) ? EFFECT_WAKES
								     : EFFECT_INFORMS;
}

void effect_mark(struct alert_event *message, bool must_wake)
{
	message->wakes = false;
	message->quiet = !must_wake && wakes(message);
	message->wakes = must_wake && !wakes(message);
}
