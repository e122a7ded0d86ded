// SPDX-License-Identifier: MIT
/* The channel type for incoming webhooks of Google Chat. */
#ifndef QUORATE_NOTIFY_GOOGLE_CHAT_H
#define QUORATE_NOTIFY_GOOGLE_CHAT_H

#include "coordinator/notify/channel.h"

extern const struct channel_type google_chat_channel;

#endif
