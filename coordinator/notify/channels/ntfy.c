// SPDX-License-Identifier: MIT
/*
 * ntfy (docs.ntfy.sh, "Publish as JSON"). JSON goes to the root of the server and names the topic,
 * so that no text has to fit into a header. Whoever knows a topic on a public server can read it,
 * so the topic is a secret.
 */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/channel_secret.h"
#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "quorate/limits.h"
#include "quorate/sentence.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TOPIC_CHARS     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
#define TOPIC_MAX_BYTES 64
#define TOKEN_MAX_BYTES 256

struct ntfy_options {
	char *url; /* SECRET: the server and the topic */
	struct channel_secret token;
	struct notification_style style;
};

/* ---- its keys in coordinator.yml */

static int check_url(const void *value, const char **why)
{
	const char *url = *(char *const *)value;
	if (!url)
		return 0;
	bool is_url = post_check_url(value, why) == 0 && !strpbrk(url, "?#");
	*why = "the URL of a topic, as https://ntfy.example.net/TOPIC; a topic has up to 64 "
	       "letters, digits, '_' and '-'";
	if (!is_url)
		return -1;
	const char *topic = strrchr(url, '/') + 1;
	size_t n = strspn(topic, TOPIC_CHARS);
	return topic[-2] != '/' && n > 0 && n <= TOPIC_MAX_BYTES && !topic[n] ? 0 : -1;
}

#define OPTION(member) offsetof(struct ntfy_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "ntfy", .type = FIELD_STRING, .offset = OPTION(url), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = URL_MAX_BYTES, .check = check_url,
		.doc = "The URL of an ntfy topic, for example https://ntfy.example.net/TOPIC."},
	CHANNEL_SECRET_FIELDS("token", OPTION(token), CHANNEL_SECRET_OPTIONAL, TOKEN_MAX_BYTES, "The access token for the server"),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct ntfy_options)

static const struct schema options_schema = {.name = "ntfy",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct ntfy_options),
	.check = check_style};

/* ---- a channel */

struct ntfy {
	const struct ntfy_options *options;
	struct curl_loop *curl;
	char token[TOKEN_MAX_BYTES + 1]; /* SECRET; "": the server wants none */
};

static void ntfy_close(void *state)
{
	OPENSSL_cleanse(state, sizeof(struct ntfy));
	free(state);
}

static void *ntfy_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	struct ntfy *ntfy = mem_alloc(sizeof(*ntfy));
	ntfy->options = options;
	ntfy->curl = tools->curl;
	if (channel_secret_read(&ntfy->options->token, ntfy->token, sizeof(ntfy->token), why) ==
		0) {
		if (!strpbrk(ntfy->token, " \t\r\n"))
			return ntfy;
		snprintf(why, CHANNEL_WHY_SIZE,
			"the token has a space or a line break; accepted: an access token, as tk_…");
	}
	ntfy_close(ntfy);
	return NULL;
}

/* ntfy 2.21 sometimes responds with 403 to a valid token when requests from one address overlap. So
 * this status is not reported at once. A wrong token gets 401. */
static void classify_ntfy(const struct post_response *response, struct delivery_result *out)
{
	chat_classify(response, out);
	if (response->code == CURLE_OK && response->status == 403) {
		out->outcome = DELIVERY_FAILED;
		post_error(response, out);
		post_explain(out, "the topic requires a token that may write to it");
	} else if (response->status == 429 && strstr(response->text, "daily message quota")) {
		post_deny(response, SAY_NTFY_QUOTA, out);
	}
}

/* The link that acknowledges is a button, and is not repeated in the text. */
static char *make_body(const char *topic, const struct notification *notification)
{
	int priority = notification_is_loud(notification) ? 5 : 2;
	struct notification without_button = *notification;
	without_button.ack_url = NULL;
	char *title = chat_title(notification, &chat_ntfy),
	     *text = chat_text(&without_button, &chat_ntfy);
	json_t *message = json_pack("{s:s, s:s, s:s, s:i, s:s*}", "topic", topic, "title", title,
		"message", text, "priority", priority, "click", notification->url);
	if (notification->ack_url)
		json_object_set_new(message, "actions",
			json_pack("[{s:s, s:s, s:s}]", "action", "view", "label",
				notification->ack_label, "url", notification->ack_url));
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	json_decref(message);
	free(text);
	free(title);
	return body;
}

static struct delivery *ntfy_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct ntfy *ntfy = state;
	struct notification *notification = notification_of(m->message, &ntfy->options->style);
	if (!notification)
		return NULL;
	const char *url = ntfy->options->url, *topic = strrchr(url, '/') + 1;
	char *root = mem_strndup(url, (size_t)(topic - url));
	struct post post = {.url = root,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = make_body(topic, notification),
		.timeout_ms = m->timeout_ms,
		.classify = classify_ntfy};
	if (ntfy->token[0])
		post.headers = post_header(
			post.headers, mem_printf("Authorization: Bearer %s", ntfy->token));
	struct delivery *d = post_start(ntfy->curl, &post, done, arg);
	free(root);
	notification_free(notification);
	return d;
}

/* docs.ntfy.sh, "Limitations". The quota of an account or of another server is unknown. */
static int daily_quota(const void *options)
{
	const struct ntfy_options *o = options;
	const struct url url = url_split(o->url);
	bool has_account = url.user.at || o->token.value || o->token.file;
	return url_part_is(url.host, "ntfy.sh") && !has_account ? 250 : 0;
}

NOTIFICATION_HEARS(struct ntfy_options)

/* By default a server gives a client one more request every five seconds, and its 429 has no
 * Retry-After. */
const struct channel_type ntfy_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_BOTH,
	.hears = hears,
	.rate = {.interval_ms = 5000, .burst = 10},
	.daily_quota = daily_quota,
	.open = ntfy_open,
	.close = ntfy_close,
	.start = ntfy_start,
	.cancel = post_cancel,
};
