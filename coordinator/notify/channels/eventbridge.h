// SPDX-License-Identifier: MIT
/* The channel type for Amazon EventBridge, whose rules lead events to other services of AWS. */
#ifndef QUORATE_NOTIFY_EVENTBRIDGE_H
#define QUORATE_NOTIFY_EVENTBRIDGE_H

#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/post.h"

struct eventbridge_options {
	char *bus; /* the name or the ARN of an event bus */
	char *region;
	char *access_key;
	struct channel_secret secret_key;
	char *endpoint; /* NULL: that of the region */
};

#endif
