// SPDX-License-Identifier: MIT
/* A notification in Slack's Block Kit: the headline, and below it the rows and the links beside a
 * colored bar. */
#ifndef QUORATE_NOTIFY_SLACK_BLOCKS_H
#define QUORATE_NOTIFY_SLACK_BLOCKS_H

#include "coordinator/messages/notification.h"

/* Adds "blocks" and "attachments" to MESSAGE. Slack then uses its "text" only for push
 * notifications and screen readers. */
void slack_blocks_add(json_t *message, const struct notification *notification);

#endif
