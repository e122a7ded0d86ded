// SPDX-License-Identifier: MIT
/* The channel type for PagerDuty: an incident for each alert or cause, which ends with it. */
#ifndef QUORATE_NOTIFY_PAGER_H
#define QUORATE_NOTIFY_PAGER_H

#include "coordinator/notify/channels/paging.h"

struct pager_options {
	char *key; /* SECRET: of an integration of PagerDuty */
	char *url;
	enum pager_incidents incidents;
	struct notification_style style;
};

extern const struct channel_type pagerduty_channel;

/* MESSAGE as an event for PagerDuty; the caller frees it. NULL: the message is not for a pager. */
char *pager_event(const struct pager_options *options, json_t *message);

#endif
