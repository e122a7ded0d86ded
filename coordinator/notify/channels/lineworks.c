// SPDX-License-Identifier: MIT
/*
 * LINE WORKS, API 2.0 (developers.worksmobile.com, "Authentication with a Service Account" and
 * "Send messages"). An access token is valid for a day. It is requested when there is none, and
 * again when LINE WORKS does not accept it any more.
 */
#include "coordinator/notify/channels/lineworks.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/jwt.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/percent.h"
#include "quorate/limits.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define API_URL          "https://www.worksapis.com/v1.0"
#define AUTH_URL         "https://auth.worksmobile.com/oauth2/v2.0/token"
#define SECRET_MAX_BYTES 8192

/* ---- its keys in coordinator.yml */

#define OPTION(member) offsetof(struct lineworks_options, member)
// clang-format off
#define TEXT(key, member, words) \
	{.name = (key), .type = FIELD_STRING, .offset = OPTION(member), .flags = FIELD_REQUIRED, .min = 1, .max = 256, \
		.doc = (words)}

static const struct field option_fields[] = {
	TEXT("lineworks", room, "The ID of a LINE WORKS message room."),
	{.name = "bot", .type = FIELD_INT, .offset = OPTION(bot), .flags = FIELD_REQUIRED, .min = 1, .max = INT64_C(999999999999),
		.doc = "The id of the bot that posts the messages; it must be in the room."},
	TEXT("client_id", client_id, "The client ID of the app in the Developer Console."),
	CHANNEL_SECRET_FIELDS("client_secret", OPTION(client_secret), CHANNEL_SECRET_REQUIRED,
		SECRET_MAX_BYTES - 1, "The client secret of the app"),
	TEXT("service_account", service_account, "The service account of the app."),
	CHANNEL_SECRET_FIELDS("private_key", OPTION(private_key), CHANNEL_SECRET_REQUIRED,
		SECRET_MAX_BYTES - 1, "The private RSA key of the service account (PEM)"),
	POST_API_URL_FIELD(OPTION(api_url), API_URL),
	POST_URL_FIELD("auth_url", OPTION(auth_url), 0, AUTH_URL, "The token endpoint."),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

static void check_options(const void *object, const char *path, struct problems *problems)
{
	const struct lineworks_options *o = object;
	EVP_PKEY *key = o->private_key.value ? jwt_key_parse(o->private_key.value) : NULL;
	notification_check_style(&o->style, path, problems);
	if (o->private_key.value && !key)
		problems_add_at(problems, path, "private_key", "accepted: a private RSA key (PEM)");
	EVP_PKEY_free(key);
}

static const struct schema options_schema = {.name = "lineworks",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct lineworks_options),
	.check = check_options};

/* ---- a channel */

struct lineworks {
	const struct lineworks_options *options;
	struct curl_loop *curl;
	char *url;                     /* for messages */
	char secret[SECRET_MAX_BYTES]; /* SECRET: of the client */
	EVP_PKEY *key;                 /* of the service account */
	char *token;                   /* SECRET; NULL: there is none */
	struct delivery *deliveries;
};

struct delivery {
	struct delivery *prev, *next; /* in lineworks.deliveries */
	struct lineworks *lineworks;  /* NULL: the channel was closed meanwhile */
	struct curl_loop *curl;
	char *url, *body; /* of the message */
	char *token;      /* SECRET; NULL: there is none yet */
	/* the running request, for the token or with the message */
	struct delivery *request;
	int64_t timeout_ms;
	delivery_fn done;
	void *arg;
};

static void wipe_secret(char **secret)
{
	if (*secret)
		OPENSSL_cleanse(*secret, strlen(*secret));
	free(*secret);
	*secret = NULL;
}

static void lineworks_close(void *state)
{
	struct lineworks *l = state;
	for (struct delivery *d = l->deliveries; d; d = d->next)
		d->lineworks = NULL;
	OPENSSL_cleanse(l->secret, sizeof(l->secret));
	EVP_PKEY_free(l->key);
	wipe_secret(&l->token);
	free(l->url);
	free(l);
}

static void *lineworks_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	const struct lineworks_options *o = options;
	struct lineworks *l = mem_alloc(sizeof(*l));
	l->options = o;
	l->curl = tools->curl;
	char *room = percent_encode(o->room);
	l->url = mem_printf("%s/bots/%" PRId64 "/channels/%s/messages", o->api_url, o->bot, room);
	free(room);
	l->key = jwt_key_read(&o->private_key, why);
	if (l->key &&
		channel_secret_read(&o->client_secret, l->secret, sizeof(l->secret), why) == 0)
		return l;
	lineworks_close(l);
	return NULL;
}

/* ---- an attempt */

static void delivery_free(struct delivery *d)
{
	if (d->request)
		post_cancel(d->request);
	if (d->lineworks)
		DL_DELETE(d->lineworks->deliveries, d);
	wipe_secret(&d->token);
	free(d->url);
	free(d->body);
	free(d);
}

static void finish(struct delivery *d, const struct delivery_result *result)
{
	delivery_fn done = d->done;
	void *arg = d->arg;
	delivery_free(d);
	done(arg, result);
}

/* 401: the token is not valid any more. The next attempt gets a new one. */
static void classify_message(const struct post_response *response, struct delivery_result *out)
{
	struct delivery *d = response->arg;
	chat_classify(response, out);
	if (response->code != CURLE_OK || response->status != 401)
		return;
	out->outcome = DELIVERY_FAILED;
	if (d->lineworks)
		wipe_secret(&d->lineworks->token);
}

static void on_message(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->request = NULL;
	finish(d, result);
}

static void send_message(struct delivery *d)
{
	struct curl_slist *headers =
		post_header(NULL, mem_strdup("Content-Type: application/json"));
	struct post post = {.url = d->url,
		.headers = post_header(headers, mem_printf("Authorization: Bearer %s", d->token)),
		.body = mem_strdup(d->body),
		.timeout_ms = d->timeout_ms,
		.classify = classify_message,
		.classify_arg = d};
	d->request = post_start(d->curl, &post, on_message, d);
}

/* Classifies the response to a token request, and stores the token. */
static void classify_token(const struct post_response *response, struct delivery_result *out)
{
	struct delivery *d = response->arg;
	chat_classify(response, out);
	if (out->outcome == DELIVERY_DEAD || out->outcome == DELIVERY_DENIED)
		post_deny(response, "LINE WORKS issued no access token for this service account",
			out);
	if (out->outcome != DELIVERY_DONE)
		return;
	json_t *body = json_loads(response->text, 0, NULL);
	const char *token = value_text(body, "access_token", NULL);
	if (token && !strpbrk(token, " \r\n")) {
		d->token = mem_strdup(token);
	} else {
		out->outcome = DELIVERY_FAILED;
		snprintf(out->error, sizeof(out->error),
			"the response of LINE WORKS has no access token");
	}
	json_decref(body);
}

static void on_token(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->request = NULL;
	if (result->outcome != DELIVERY_DONE) {
		finish(d, result);
		return;
	}
	if (d->lineworks) {
		wipe_secret(&d->lineworks->token);
		d->lineworks->token = mem_strdup(d->token);
	}
	send_message(d);
}

static void request_access_token(struct delivery *d)
{
	const struct lineworks *l = d->lineworks;
	char *assertion =
		jwt_assertion(l->key, json_pack("{s:s, s:s}", "iss", l->options->client_id, "sub",
					      l->options->service_account));
	struct post_pair form[] = {{"assertion", assertion}, {"grant_type", JWT_GRANT_TYPE},
		{"client_id", l->options->client_id}, {"client_secret", l->secret},
		{"scope", "bot"}};
	struct post post = {.url = l->options->auth_url,
		.body = post_form(form, ARRAY_LEN(form)),
		.timeout_ms = d->timeout_ms,
		.classify = classify_token,
		.classify_arg = d};
	d->request = post_start(d->curl, &post, on_token, d);
	wipe_secret(&assertion);
}

static struct delivery *lineworks_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct lineworks *l = state;
	struct notification *notification = notification_of(m->message, &l->options->style);
	if (!notification)
		return NULL;
	char *text = chat_text(notification, &chat_lineworks);
	json_t *message = json_pack("{s:{s:s, s:s}}", "content", "type", "text", "text", text);
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.lineworks = l,
		.curl = l->curl,
		.url = mem_strdup(l->url),
		.body = dump_json(message, JSON_COMPACT),
		.token = l->token ? mem_strdup(l->token) : NULL,
		.timeout_ms = m->timeout_ms,
		.done = done,
		.arg = arg};
	ensure(d->body);
	DL_APPEND(l->deliveries, d);
	if (d->token)
		send_message(d);
	else
		request_access_token(d);
	json_decref(message);
	free(text);
	notification_free(notification);
	return d;
}

/* A bot may send 240 messages a minute, and half of that as a sustained rate. */
NOTIFICATION_HEARS(struct lineworks_options)

const struct channel_type lineworks_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.hears = hears,
	.rate = {.interval_ms = 500, .burst = 5},
	.open = lineworks_open,
	.close = lineworks_close,
	.start = lineworks_start,
	.cancel = delivery_free,
};
