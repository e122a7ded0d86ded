// SPDX-License-Identifier: MIT
/* The channel type for Telegram, by way of a bot. */
#ifndef QUORATE_NOTIFY_TELEGRAM_H
#define QUORATE_NOTIFY_TELEGRAM_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/post.h"

struct telegram_options {
	char *token;   /* SECRET: of the bot */
	char *to;      /* the id of a chat, or the @name of a public one */
	int64_t topic; /* in a forum; 0 or UNSET: none */
	char *api_url;
	struct notification_style style;
};

/* Maps a response to a delivery result, according to the Bot API documentation. */
void telegram_classify(const struct post_response *response, struct delivery_result *out);

#endif
