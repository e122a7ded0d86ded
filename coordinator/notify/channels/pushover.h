// SPDX-License-Identifier: MIT
/* The Message API of Pushover (pushover.net/api), for webhooks with the format pushover. */
#ifndef QUORATE_NOTIFY_PUSHOVER_H
#define QUORATE_NOTIFY_PUSHOVER_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/post.h"

/* The request for NOTIFICATION, as a new object. OWN has the fields of the channel's `body`, and is
 * borrowed. */
json_t *pushover_message(const struct notification *notification, json_t *own);
void pushover_classify(const struct post_response *response, struct delivery_result *out);

#endif
