// SPDX-License-Identifier: MIT
/*
 * Access tokens with which the mail channel logs in to Microsoft 365 or Gmail (XOAUTH2). Microsoft
 * issues them for client credentials (RFC 6749, 4.4), and Google for a refresh token (section 6) or
 * a service account (RFC 7523). A token is cached until shortly before it expires.
 */
#ifndef QUORATE_NOTIFY_OAUTH_H
#define QUORATE_NOTIFY_OAUTH_H

#include "coordinator/notify/channels/channel_secret.h"

#define OAUTH_SECRET_MAX_BYTES 8191

enum oauth_provider : int { OAUTH_NONE, OAUTH_MICROSOFT, OAUTH_GOOGLE };
extern const char *const oauth_provider_names[];

struct oauth_options {
	enum oauth_provider provider;
	char *tenant, *client_id, *service_account;
	struct channel_secret client_secret, refresh_token, private_key;
	char *auth_url; /* NULL: that of the provider */
};

/* Adds a problem for each key that the provider needs and OPTIONS lack, and for each that it does
 * not use. */
void oauth_check(const struct oauth_options *options, const char *path, struct problems *problems);

struct oauth;
/* Tokens for the mailbox USER. The arguments are copied. NULL and WHY: a credential cannot be
 * read. */
struct oauth *oauth_new(
	const struct oauth_options *options, const char *user, char why[CHANNEL_WHY_SIZE]);
/* No request may be running. NULL: nothing happens. */
void oauth_free(struct oauth *o);

/* The cached token, borrowed until control returns to the loop; NULL: there is none, or it expires
 * soon. */
const char *oauth_token(const struct oauth *o);
/* Requests a token; post_cancel() ends the request. After DELIVERY_DONE, oauth_newest() has the
 * token. */
struct delivery *oauth_request(
	struct oauth *o, struct curl_loop *curl, int64_t timeout_ms, delivery_fn done, void *arg);
/* The token that was issued last, whatever its lifetime; borrowed until control returns to the
 * loop. */
const char *oauth_newest(const struct oauth *o);
/* The mail server has rejected the cached token. */
void oauth_expire(struct oauth *o);

#endif
