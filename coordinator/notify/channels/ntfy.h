// SPDX-License-Identifier: MIT
/* The channel type for ntfy, which sends push notifications to the subscribers of a topic. */
#ifndef QUORATE_NOTIFY_NTFY_H
#define QUORATE_NOTIFY_NTFY_H

#include "coordinator/notify/channel.h"

extern const struct channel_type ntfy_channel;

#endif
