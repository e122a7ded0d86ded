// SPDX-License-Identifier: MIT
/* The channel types for chats that accept a message with one POST to a secret URL, their "incoming
 * webhooks". */
#ifndef QUORATE_NOTIFY_CHAT_H
#define QUORATE_NOTIFY_CHAT_H

#include "coordinator/notify/channels/post.h"
#include "coordinator/messages/notification.h"

struct chat_options {
	char *url; /* SECRET */
	struct notification_style style;
};

extern const struct channel_type slack_channel, mattermost_channel, discord_channel, teams_channel;

/* Maps a chat service's response to a delivery result. */
void chat_classify(const struct post_response *response, struct delivery_result *out);

#endif
