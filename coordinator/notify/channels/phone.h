// SPDX-License-Identifier: MIT
/* The channel type for telephones, by way of Twilio: people are called one after the other until a
 * key settles the alerts. */
#ifndef QUORATE_NOTIFY_PHONE_H
#define QUORATE_NOTIFY_PHONE_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/post.h"

#define PHONE_NUMBERS_MAX 10

struct phone_options {
	struct strings phone;        /* the numbers to call, in this order */
	char *from;                  /* a number of the Twilio account */
	char *account;               /* its SID */
	struct channel_secret token; /* of the account */
	char *callback_url;          /* the address at which Twilio reaches the coordinator */
	char *api_url;
	struct notification_style style;
};

extern const struct channel_type phone_channel;

#endif
