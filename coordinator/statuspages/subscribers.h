// SPDX-License-Identifier: MIT
/*
 * Subscriptions to status pages by email. Anybody may request one, so nothing that a visitor gets
 * depends on who is subscribed, and requests are limited by client, by page and by mailbox. Changes
 * take effect in memory, and are stored with STORE_EVENTUALLY.
 */
#ifndef QUORATE_STATUSPAGES_SUBSCRIBERS_H
#define QUORATE_STATUSPAGES_SUBSCRIBERS_H

#include "coordinator/statuspages/statuspages.h"

#include <netinet/in.h>

#define SUBSCRIBERS_MAX     1000 /* confirmed ones of a page */
#define SUBSCRIPTION_PREFIX "/subscription/"

/* What a visitor is shown. */
enum subscription_state {
	SUBSCRIPTION_REQUESTED, /* whether or not a mail was sent */
	SUBSCRIPTION_BAD_ADDRESS,
	SUBSCRIPTION_LIMITED,
	SUBSCRIPTION_PAUSED, /* see subscription_paused_until() */
	SUBSCRIPTION_FULL,
	SUBSCRIPTION_PENDING,
	SUBSCRIPTION_CONFIRMED, /* just now */
	SUBSCRIPTION_ACTIVE,
	SUBSCRIPTION_NONE,
	SUBSCRIPTION_STATE_COUNT
};

/* PAGE has an email channel. NETWORK identifies the client, see client_network(). */
enum subscription_state subscription_request(struct statuspages *s, const struct status_page *page,
	const char *address, const struct in6_addr *network);
/* The wall time until which that PAGE accepts no requests; 0: it accepts them. */
int64_t subscription_paused_until(struct statuspages *s, const struct status_page *page);
/* These three take the secret of a link in a mail. The first sets *PAGE, to NULL with
 * SUBSCRIPTION_NONE. */
enum subscription_state subscription_find(
	struct statuspages *s, const char *token, const struct status_page **page);
enum subscription_state subscription_confirm(struct statuspages *s, const char *token);
void subscription_cancel(struct statuspages *s, const char *token);

/* The HTML for STATE, which the caller frees. JAPANESE counts only if PAGE is NULL. TOKEN is needed
 * for the states with a button. */
char *subscription_page(struct statuspages *s, const struct status_page *page,
	enum subscription_state state, const char *token, bool japanese);

/* The confirmed subscribers of PAGE: [{"id", "address", "created_at"}], a new reference. */
json_t *subscribers_list(struct statuspages *s, const struct status_page *page);
/* Does nothing if PAGE has no subscriber ID. */
void subscribers_remove(struct statuspages *s, const struct status_page *page, const struct id *id);
/* Adds {"what", "name"} to LIST for each subscription of ADDRESS. */
void subscribers_describe(struct statuspages *s, const char *address, json_t *list);
void subscribers_forget(struct statuspages *s, const char *address, struct store_batch *b);

#endif
