// SPDX-License-Identifier: MIT
/*
 * Gotify, POST /message. The server limits neither the rate nor the size, but MySQL stores at most
 * 64 kB of a text.
 */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <stdlib.h>

struct gotify_options {
	char *token; /* SECRET */
	char *server_url;
	struct notification_style style;
};

#define OPTION(member) offsetof(struct gotify_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "gotify", .type = FIELD_STRING, .offset = OPTION(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = 1024, .check = post_check_token, .doc = "The token of a Gotify application."},
	POST_SERVER_URL_FIELD(OPTION(server_url), "The URL of the Gotify server, for example https://gotify.example.net."),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct gotify_options)

static const struct schema options_schema = {.name = "gotify",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct gotify_options),
	.check = check_style};

static char *make_body(const struct notification *notification)
{
	/* The Android app is silent up to 3, and interrupts from 8. */
	int priority = notification_is_loud(notification) ? 8 : 2;
	const char *click = notification->ack_url ? notification->ack_url : notification->url;
	char *title = chat_title(notification, &chat_plain),
	     *text = chat_text(notification, &chat_plain);
	json_t *extras = json_pack("{s:{s:s}, s:o*}", "client::display", "contentType",
		"text/plain", "client::notification",
		click ? json_pack("{s:{s:s}}", "click", "url", click) : NULL);
	json_t *message = json_pack("{s:s, s:s, s:i, s:o}", "title", title, "message", text,
		"priority", priority, "extras", extras);
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	json_decref(message);
	free(text);
	free(title);
	return body;
}

static struct delivery *gotify_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct post_channel *channel = state;
	const struct gotify_options *o = channel->options;
	struct notification *notification = notification_of(m->message, &o->style);
	if (!notification)
		return NULL;
	char *url = post_join_url(o->server_url, "/message");
	struct curl_slist *headers =
		post_header(NULL, mem_strdup("Content-Type: application/json"));
	const struct post post = {.url = url,
		.headers = post_header(headers, mem_printf("X-Gotify-Key: %s", o->token)),
		.body = make_body(notification),
		.timeout_ms = m->timeout_ms,
		.classify = chat_classify};
	struct delivery *d = post_start(channel->curl, &post, done, arg);
	free(url);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct gotify_options)

const struct channel_type gotify_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_BOTH,
	.hears = hears,
	.rate = {.interval_ms = 1000, .burst = 10},
	.open = post_channel_open,
	.close = free,
	.start = gotify_start,
	.cancel = post_cancel,
};
