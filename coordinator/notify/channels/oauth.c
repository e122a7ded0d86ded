// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/oauth.h"

#include "coordinator/notify/channels/jwt.h"
#include "coordinator/notify/channels/post.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MICROSOFT_URL   "https://login.microsoftonline.com/%s/oauth2/v2.0/token"
#define MICROSOFT_SCOPE "https://outlook.office365.com/.default"
#define GOOGLE_URL      "https://oauth2.googleapis.com/token"
#define GOOGLE_SCOPE    "https://mail.google.com/"
#define LIFETIME_MAX_S  86400
#define RENEW_EARLY_S   300 /* a token must outlast the attempt that uses it */

const char *const oauth_provider_names[] = {"none", "microsoft", "google", NULL};

enum grant { GRANT_NONE, GRANT_CLIENT, GRANT_REFRESH, GRANT_ACCOUNT };

static enum grant grant_of(const struct oauth_options *o)
{
	if (o->provider != OAUTH_GOOGLE)
		return o->provider == OAUTH_MICROSOFT ? GRANT_CLIENT : GRANT_NONE;
	return o->service_account || channel_secret_is_set(&o->private_key) ? GRANT_ACCOUNT
									    : GRANT_REFRESH;
}

/* ---- the keys */

static void check_key(const struct oauth_options *o, const char *path, struct problems *problems)
{
	EVP_PKEY *key = o->private_key.value ? jwt_key_parse(o->private_key.value) : NULL;
	if (o->private_key.value && !key)
		problems_add_at(problems, path, "private_key", "accepted: a private RSA key (PEM)");
	EVP_PKEY_free(key);
}

void oauth_check(const struct oauth_options *o, const char *path, struct problems *problems)
{
	static const char *const needs[] = {
		[GRANT_CLIENT] =
			"oauth: microsoft requires client_id, client_secret, and tenant or auth_url",
		[GRANT_REFRESH] =
			"oauth: google requires client_id, client_secret and refresh_token, or service_account and private_key",
		[GRANT_ACCOUNT] =
			"oauth: google with a service account requires service_account and private_key"};
	enum grant grant = grant_of(o);
	bool client = grant == GRANT_CLIENT || grant == GRANT_REFRESH;
	const struct {
		const char *name;
		bool given, needed;
	} keys[] = {
		{"tenant", o->tenant, grant == GRANT_CLIENT && !o->auth_url},
		{"client_id", o->client_id, client},
		{"client_secret", channel_secret_is_set(&o->client_secret), client},
		{"refresh_token", channel_secret_is_set(&o->refresh_token), grant == GRANT_REFRESH},
		{"service_account", o->service_account, grant == GRANT_ACCOUNT},
		{"private_key", channel_secret_is_set(&o->private_key), grant == GRANT_ACCOUNT},
		{"auth_url", o->auth_url, o->auth_url && grant != GRANT_NONE},
	};
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		if (keys[i].given == keys[i].needed)
			continue;
		if (grant == GRANT_NONE) {
			problems_add_at(problems, path, "oauth",
				"missing, but %s is given; accepted: microsoft or google",
				keys[i].name);
			return;
		}
		problems_add_at(problems, path, keys[i].name, "%s; %s",
			keys[i].given ? "is not used" : "missing", needs[grant]);
	}
	check_key(o, path, problems);
}

/* ---- the credentials */

struct oauth {
	enum grant grant;
	char *url, *user;
	char *client;                             /* the client ID, or the service account */
	char secret[OAUTH_SECRET_MAX_BYTES + 1];  /* SECRET: of the client */
	char refresh[OAUTH_SECRET_MAX_BYTES + 1]; /* SECRET */
	EVP_PKEY *key;                            /* of the service account */
	char *token;                              /* SECRET; NULL: there is none yet */
	int64_t renew_at_ms;
};

static void wipe(char *text)
{
	if (text)
		OPENSSL_cleanse(text, strlen(text));
	free(text);
}

void oauth_free(struct oauth *o)
{
	if (!o)
		return;
	wipe(o->token);
	EVP_PKEY_free(o->key);
	free(o->url);
	free(o->user);
	free(o->client);
	OPENSSL_cleanse(o, sizeof(*o));
	free(o);
}

static char *make_url(const struct oauth_options *options)
{
	if (options->auth_url)
		return mem_strdup(options->auth_url);
	return options->tenant ? mem_printf(MICROSOFT_URL, options->tenant)
			       : mem_strdup(GOOGLE_URL);
}

struct oauth *oauth_new(
	const struct oauth_options *options, const char *user, char why[CHANNEL_WHY_SIZE])
{
	struct oauth *o = mem_alloc(sizeof(*o));
	o->grant = grant_of(options);
	o->url = make_url(options);
	o->user = mem_strdup(user);
	o->client = mem_strdup(options->client_id ? options->client_id : options->service_account);
	if (channel_secret_read(&options->client_secret, o->secret, sizeof(o->secret), why) == 0 &&
		channel_secret_read(&options->refresh_token, o->refresh, sizeof(o->refresh), why) ==
			0 &&
		(o->grant != GRANT_ACCOUNT || (o->key = jwt_key_read(&options->private_key, why))))
		return o;
	oauth_free(o);
	return NULL;
}

/* ---- tokens */

const char *oauth_token(const struct oauth *o)
{
	return clock_now_ms() < o->renew_at_ms ? o->token : NULL;
}

const char *oauth_newest(const struct oauth *o)
{
	return o->token;
}

void oauth_expire(struct oauth *o)
{
	o->renew_at_ms = 0;
}

/* The token becomes a part of a SASL message, so it may have visible ASCII characters only. */
static bool is_token(const char *text)
{
	const char *c = text;
	while (c && *c > ' ' && *c < 0x7f)
		c++;
	return c && c != text && *c == '\0';
}

/* Stores the token of BODY; false: there is none. One without a lifetime is used once. */
static bool store_token(struct oauth *o, const json_t *body)
{
	const char *token = json_string_value(json_object_get(body, "access_token"));
	int64_t lifetime_s = strtoll(value_text(body, "expires_in", "0"), NULL, 10);
	if (!is_token(token))
		return false;
	if (lifetime_s < 0 || lifetime_s > LIFETIME_MAX_S)
		lifetime_s = lifetime_s < 0 ? 0 : LIFETIME_MAX_S;
	wipe(o->token);
	o->token = mem_strdup(token);
	o->renew_at_ms = clock_now_ms() + 1000 * (lifetime_s - RENEW_EARLY_S);
	return true;
}

/* Only the codes of RFC 6749, section 5.2, are shown: other parts of a response may repeat a
 * credential. */
static void add_error_code(const json_t *body, struct delivery_result *out)
{
	static const char *const codes[] = {"invalid_request", "invalid_client", "invalid_grant",
		"unauthorized_client", "unsupported_grant_type", "invalid_scope"};
	for (size_t i = 0; i < ARRAY_LEN(codes); i++)
		if (strcmp(value_text(body, "error", ""), codes[i]) == 0)
			post_explain(out, codes[i]);
}

/* Without a token no message can be sent, so no failure is the fault of a message. */
static void classify_token_response(
	const struct post_response *response, struct delivery_result *out)
{
	json_t *body = json_loads(response->text, 0, NULL);
	post_classify(response, out);
	if (out->outcome != DELIVERY_DONE || !store_token(response->arg, body)) {
		struct delivery_result cause = {0};
		post_error(response, &cause);
		add_error_code(body, &cause);
		snprintf(out->error, sizeof(out->error), "no OAuth access token: %.200s",
			cause.error);
		if (response->status == 400 || response->status == 401)
			out->outcome = DELIVERY_DENIED; /* RFC 6749, section 5.2 */
		else if (out->outcome != DELIVERY_BUSY)
			out->outcome = DELIVERY_FAILED;
	}
	json_decref(body);
}

static char *make_form(const struct oauth *o)
{
	if (o->grant == GRANT_ACCOUNT) {
		char *assertion = jwt_assertion(
			o->key, json_pack("{s:s, s:s, s:s, s:s}", "iss", o->client, "sub", o->user,
					"scope", GOOGLE_SCOPE, "aud", GOOGLE_URL));
		const struct post_pair form[] = {
			{"grant_type", JWT_GRANT_TYPE}, {"assertion", assertion}};
		char *out = post_form(form, ARRAY_LEN(form));
		wipe(assertion);
		return out;
	}
	bool refresh = o->grant == GRANT_REFRESH;
	const struct post_pair form[] = {
		{"grant_type", refresh ? "refresh_token" : "client_credentials"},
		{"client_id", o->client}, {"client_secret", o->secret},
		{refresh ? "refresh_token" : "scope", refresh ? o->refresh : MICROSOFT_SCOPE}};
	return post_form(form, ARRAY_LEN(form));
}

struct delivery *oauth_request(
	struct oauth *o, struct curl_loop *curl, int64_t timeout_ms, delivery_fn done, void *arg)
{
	const struct post post = {.url = o->url,
		.body = make_form(o),
		.timeout_ms = timeout_ms,
		.classify = classify_token_response,
		.classify_arg = o};
	return post_start(curl, &post, done, arg);
}
