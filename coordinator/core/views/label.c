// SPDX-License-Identifier: MIT
#include "coordinator/core/views/label.h"

#include <stddef.h>

const char *const monitor_label_names[] = {"down", "missed", "failed", "undetermined", "flapping",
	"recovering", "partly_down", "unstable", "slow", "packet_loss", "threshold", "expiring",
	"differs", "changed", "forecast", "degraded", "pending", "maintenance", "paused", "up",
	NULL};
static_assert(sizeof(monitor_label_names) / sizeof(*monitor_label_names) == LABEL_COUNT + 1,
	"each label has a name");

/*
 * The label that an alert of KIND gives a monitor that is not down. There is no default case, so
 * that the compiler reports a new kind.
 */
static enum monitor_label label_of_alert(enum alert_kind kind, enum check_kind type)
{
	switch (kind) {
	case ALERT_DOWN:
		return LABEL_RECOVERING;
	case ALERT_UNDETERMINED:
		return LABEL_UNDETERMINED;
	case ALERT_FLAPPING:
		return LABEL_FLAPPING;
	case ALERT_REGIONAL:
	case ALERT_ADDRESSES:
		return LABEL_PARTLY_DOWN;
	case ALERT_FAILURES:
		return LABEL_UNSTABLE;
	case ALERT_SLOW:
		return LABEL_SLOW;
	case ALERT_LOSS:
		return LABEL_PACKET_LOSS;
	case ALERT_VALUE:
		return check_traits(type)->counts_days ? LABEL_EXPIRING : LABEL_THRESHOLD;
	case ALERT_CERTIFICATE:
		return LABEL_EXPIRING;
	case ALERT_DIFFERS:
		return LABEL_DIFFERS;
	case ALERT_CHANGED:
		return LABEL_CHANGED;
	case ALERT_FORECAST:
		return LABEL_FORECAST;
	case ALERT_PROBE:
	case ALERT_OBJECTIVE:
	case ALERT_KIND_COUNT:
		break;
	}
	return LABEL_UP;
}

static enum monitor_label label_of_outage(const struct label_facts *f)
{
	if (!check_traits(f->type)->witnessed || f->reason == REASON_OK)
		return LABEL_DOWN;
	return f->reason == REASON_HEARTBEAT_MISSING ? LABEL_MISSED : LABEL_FAILED;
}

/* The label of the worst alert, if that is worse than LABEL. */
static enum monitor_label worst_of(const struct label_facts *f, enum monitor_label label)
{
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		if (f->has[kind] && label_of_alert(kind, f->type) < label)
			label = label_of_alert(kind, f->type);
	return label;
}

enum monitor_label label_decide(const struct label_facts *f)
{
	switch (f->state) {
	case STATE_PAUSED:
		return LABEL_PAUSED;
	case STATE_MAINTENANCE:
		return LABEL_MAINTENANCE;
	case STATE_UNDETERMINED:
		return LABEL_UNDETERMINED;
	case STATE_DOWN:
		return label_of_outage(f);
	case STATE_PENDING: /* After a restart, an outage lasts until votes say otherwise. */
		return f->has[ALERT_DOWN] ? LABEL_DOWN : worst_of(f, LABEL_PENDING);
	case STATE_DEGRADED:
		/* A partial outage opens and closes other alerts by chance. */
		if (f->is_partial && !f->has[ALERT_UNDETERMINED])
			return LABEL_UNSTABLE;
		return worst_of(f, LABEL_DEGRADED);
	case STATE_UP:
		break;
	}
	return worst_of(f, LABEL_UP);
}
