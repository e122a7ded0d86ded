// SPDX-License-Identifier: MIT
/* Reports to the outbox that the coordinator has lost its Internet connection, so that people get
 * one message about the loss. */
#ifndef QUORATE_NOTIFY_OFFLINE_MESSAGE_H
#define QUORATE_NOTIFY_OFFLINE_MESSAGE_H

#include <stdint.h>

struct notify;

void offline_message_begin(struct notify *n, int64_t from_at_ms);
void offline_message_end(struct notify *n);

#endif
