// SPDX-License-Identifier: MIT
/* The channel type for the Alertmanager of Prometheus, which groups, silences and routes the alerts
 * itself. */
#ifndef QUORATE_NOTIFY_ALERTMANAGER_H
#define QUORATE_NOTIFY_ALERTMANAGER_H

#include "coordinator/notify/channels/post.h"
#include "coordinator/messages/notification.h"

struct alertmanager_options {
	char *url;         /* SECRET, since it may have a password; without /api/v2/alerts */
	int64_t repeat_ms; /* how often open alerts are sent again */
};

extern const struct channel_type alertmanager_channel;

/* The Alertmanager alerts for the message of NOTIFICATION: a new array, which may be empty. */
json_t *alertmanager_list(const struct notification *notification);
/* MESSAGE as a JSON array of alerts for Alertmanager; the caller frees it. NULL: the message is
 * about no alert. */
char *alertmanager_alerts(json_t *message);

#endif
