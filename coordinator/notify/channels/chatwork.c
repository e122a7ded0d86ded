// SPDX-License-Identifier: MIT
/* Chatwork, API v2 (developer.chatwork.com). It cannot recognize a repeated message, so the text
 * says when one may be. */
#include "coordinator/notify/channels/chatwork.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define API_URL "https://api.chatwork.com/v2"

/* ---- its keys in coordinator.yml */

/* The token becomes a header. */
static int check_token(const void *value, const char **why)
{
	const char *token = *(char *const *)value;
	*why = "a token of letters and digits";
	return !token || token[strspn(token, "0123456789abcdefghijklmnopqrstuvwxyz"
					     "ABCDEFGHIJKLMNOPQRSTUVWXYZ_-")] == '\0'
		       ? 0
		       : -1;
}

#define OPTION(member) offsetof(struct chatwork_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "chatwork", .type = FIELD_STRING, .offset = OPTION(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = 256, .check = check_token, .doc = "The API token of the Chatwork account that posts the messages."},
	{.name = "room", .type = FIELD_INT, .offset = OPTION(room), .flags = FIELD_REQUIRED, .min = 1,
		.max = INT64_C(999999999999999), .doc = "The Chatwork room to post to: the number after #!rid in its URL."},
	POST_API_URL_FIELD(OPTION(api_url), API_URL),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct chatwork_options)

static const struct schema options_schema = {.name = "chatwork",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct chatwork_options),
	.check = check_style};

/* ---- a channel */

struct chatwork {
	const struct chatwork_options *options;
	char *url;
	struct curl_loop *curl;
};

static void *chatwork_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	struct chatwork *c = mem_alloc(sizeof(*c));
	c->options = options;
	c->url = mem_printf("%s/rooms/%" PRId64 "/messages", c->options->api_url, c->options->room);
	c->curl = tools->curl;
	return c;
}

static void chatwork_close(void *state)
{
	struct chatwork *c = state;
	free(c->url);
	free(c);
}

static struct delivery *chatwork_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct chatwork *c = state;
	struct notification *notification = notification_of(m->message, &c->options->style);
	if (!notification)
		return NULL;
	char *text = chat_text(notification, &chat_chatwork);
	struct post_pair form[] = {{"body", text}};
	struct post post = {.url = c->url,
		.headers = post_header(NULL, mem_printf("X-ChatWorkToken: %s", c->options->token)),
		.body = post_form(form, ARRAY_LEN(form)),
		.timeout_ms = m->timeout_ms,
		.classify = chat_classify};
	free(text);
	notification_free(notification);
	return post_start(c->curl, &post, done, arg);
}

NOTIFICATION_HEARS(struct chatwork_options)

/* A room accepts 10 messages in 10 s, and an account may send 300 requests in 5 minutes. */
const struct channel_type chatwork_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.hears = hears,
	.rate = {.interval_ms = 1500, .burst = 3},
	.open = chatwork_open,
	.close = chatwork_close,
	.start = chatwork_start,
	.cancel = post_cancel,
};
