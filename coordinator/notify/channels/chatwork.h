// SPDX-License-Identifier: MIT
/* The channel type for Chatwork, whose API takes a form with a token, and not JSON at a secret URL
 * as other chats do. */
#ifndef QUORATE_NOTIFY_CHATWORK_H
#define QUORATE_NOTIFY_CHATWORK_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/post.h"

struct chatwork_options {
	char *token; /* SECRET */
	int64_t room;
	char *api_url;
	struct notification_style style;
};

extern const struct channel_type chatwork_channel;

#endif
