// SPDX-License-Identifier: MIT
/* The channel type for LINE, by way of a LINE Official Account. */
#ifndef QUORATE_NOTIFY_LINE_H
#define QUORATE_NOTIFY_LINE_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/post.h"

struct line_options {
	char *token; /* SECRET: the channel access token of the account */
	char *to;    /* the id of a person, a group or a room */
	char *api_url;
	struct notification_style style;
};

/* Maps a response to a delivery result, according to LINE's documentation. */
void line_classify(const struct post_response *response, struct delivery_result *out);

#endif
