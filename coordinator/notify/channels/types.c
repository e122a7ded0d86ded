// SPDX-License-Identifier: MIT
/* The table of the channel types, in the order in which the documentation names them. */
#include "coordinator/notify/channels/alertmanager.h"
#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chatwork.h"
#include "coordinator/notify/channels/email.h"
#include "coordinator/notify/channels/eventbridge.h"
#include "coordinator/notify/channels/google_chat.h"
#include "coordinator/notify/channels/line.h"
#include "coordinator/notify/channels/lineworks.h"
#include "coordinator/notify/channels/ntfy.h"
#include "coordinator/notify/channels/pager.h"
#include "coordinator/notify/channels/phone.h"
#include "coordinator/notify/channels/sms.h"
#include "coordinator/notify/channels/telegram.h"
#include "coordinator/notify/channels/webhook.h"

const struct channel_type *const channel_types[] = {
	&webhook_channel,
	&email_channel,
	&slack_channel,
	&mattermost_channel,
	&discord_channel,
	&teams_channel,
	&google_chat_channel,
	&telegram_channel,
	&ntfy_channel,
	&chatwork_channel,
	&line_channel,
	&lineworks_channel,
	&pagerduty_channel,
	&phone_channel,
	&sms_channel,
	&alertmanager_channel,
	&eventbridge_channel,
	NULL,
};
