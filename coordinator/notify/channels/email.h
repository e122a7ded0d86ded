// SPDX-License-Identifier: MIT
/* The channel type for mail: each message is submitted to a mail server (RFC 6409). */
#ifndef QUORATE_NOTIFY_EMAIL_H
#define QUORATE_NOTIFY_EMAIL_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/oauth.h"
#include "coordinator/notify/channels/submission.h"

struct email_options {
	struct strings email; /* the recipients */
	char *from, *from_name, *reply_to;
	char *server; /* HOST or HOST:PORT */
	int tls;      /* of email_tls_names */
	char *user;
	struct channel_secret password;
	enum submission_auth auth;
	struct oauth_options oauth;
	char *ca_file; /* trusted instead of the system's CAs; NULL: use the system's */
	int64_t subscribers_a_day;
	struct notification_style style;
	char *subject, *html; /* templates, as style.text is; NULL: the defaults */
};

extern const struct channel_type email_channel;

#endif
