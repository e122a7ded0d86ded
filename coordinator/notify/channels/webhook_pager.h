// SPDX-License-Identifier: MIT
/*
 * The format pager of a webhook: its options, its bodies, and the meaning of the responses.
 * paging.h decides which requests are sent, and webhook.c signs them.
 */
#ifndef QUORATE_NOTIFY_WEBHOOK_PAGER_H
#define QUORATE_NOTIFY_WEBHOOK_PAGER_H

#include "coordinator/notify/channels/webhook.h"

extern const struct schema webhook_actions_schema;

/* Adds a problem for each mistake in the options of a pager. With another format, each of these
 * options is a mistake. PATH is that of the channel. */
void webhook_pager_check(
	const struct webhook_options *options, const char *path, struct problems *problems);
struct notification_style webhook_pager_style(const struct webhook_options *options);
/* The tool's name for ACTION. NULL: the tool lacks it. */
const char *webhook_pager_action(const struct webhook_options *options, enum page_action action);
/* The body, the custom headers and the classifier of the request for PAGE. */
struct post webhook_pager_request(
	const struct webhook_options *options, const struct paging_event *page);

#endif
