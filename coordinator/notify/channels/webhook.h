// SPDX-License-Identifier: MIT
/* The channel type for programs: Standard Webhooks 1.0.0. Two formats reach people instead. */
#ifndef QUORATE_NOTIFY_WEBHOOK_H
#define QUORATE_NOTIFY_WEBHOOK_H

#include "coordinator/notify/channels/formats.h"
#include "coordinator/notify/channels/paging.h"

struct webhook_options {
	char *webhook;     /* http:// or https:// URL */
	char *secret;      /* "whsec_…"; SECRET; NULL: see secret_file */
	char *secret_file; /* or read from this 0600 file; NULL, too: messages are not signed */
	enum webhook_format format;
	json_t *body;         /* a custom body (own_request.h); NULL: the format's body */
	struct pairs headers; /* custom headers; SECRET */
	int method;           /* of webhook_methods */
	/* The others are only for FORMAT_PAGER. An enum that is not given is UNSET. */
	struct webhook_actions {
		char *name[PAGE_NONE]; /* by enum page_action; all NULL: the usual names */
	} actions;
	enum pager_incidents incidents;
	enum notification_language language;
	enum notification_audience audience;
};

extern const struct channel_type webhook_channel;
/* A webhook with the format pushover, which people read. It is not in channel_types. */
extern const struct channel_type pushover_channel;
/* Likewise for the format pager. */
extern const struct channel_type webhook_pager_channel;

/* Maps a response to a delivery result, according to Standard Webhooks. */
void webhook_classify(const struct post_response *response, struct delivery_result *out);

#endif
