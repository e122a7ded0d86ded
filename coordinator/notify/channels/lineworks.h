// SPDX-License-Identifier: MIT
/* The channel type for LINE WORKS: a bot posts the messages to a message room. */
#ifndef QUORATE_NOTIFY_LINEWORKS_H
#define QUORATE_NOTIFY_LINEWORKS_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/post.h"

struct lineworks_options {
	char *room; /* the id of a message room */
	int64_t bot;
	char *client_id, *service_account;
	struct channel_secret client_secret, private_key;
	char *api_url, *auth_url;
	struct notification_style style;
};

#endif
