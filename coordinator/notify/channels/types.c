// SPDX-License-Identifier: MIT
/* The table of the channel types, in the order in which the documentation names them. A row stands
 * for NAME_channel. */
#include "coordinator/notify/channel.h"

// clang-format off
#define CHANNEL_TYPES(X) \
	X(webhook) \
	X(email) \
	X(slack) \
	X(mattermost) \
	X(discord) \
	X(teams) \
	X(google_chat) \
	X(telegram) \
	X(matrix) \
	X(ntfy) \
	X(gotify) \
	X(chatwork) \
	X(line) \
	X(lineworks) \
	X(pagerduty) \
	X(phone) \
	X(sms) \
	X(alertmanager) \
	X(eventbridge)

#define DECLARE(name) extern const struct channel_type name##_channel;
#define ADDRESS(name) &name##_channel,

CHANNEL_TYPES(DECLARE)

const struct channel_type *const channel_types[] = {CHANNEL_TYPES(ADDRESS) NULL};
// clang-format on
