// SPDX-License-Identifier: MIT
/* The channel type for SMS, by way of Twilio. */
#ifndef QUORATE_NOTIFY_SMS_H
#define QUORATE_NOTIFY_SMS_H

#include "coordinator/notify/channel.h"

extern const struct channel_type sms_channel;

#endif
