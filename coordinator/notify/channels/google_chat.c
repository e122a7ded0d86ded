// SPDX-License-Identifier: MIT
/* Google Chat, method spaces.messages.create (developers.google.com/workspace/chat). The case is
 * the key of a thread. */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

// clang-format off
static const struct field option_fields[] = {
	{.name = "google_chat", .type = FIELD_STRING, .offset = offsetof(struct chat_options, url),
		.flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1, .max = URL_MAX_BYTES, .check = post_check_url,
		.doc = "The URL of a Google Chat incoming webhook."},
	NOTIFICATION_STYLE_FIELDS(offsetof(struct chat_options, style)),
	NOTIFICATION_TEXT_FIELD(offsetof(struct chat_options, style)),
};
// clang-format on

NOTIFICATION_CHECK(struct chat_options)

static const struct schema options_schema = {.name = "google_chat",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct chat_options),
	.check = check_style};

/* Without messageReplyOption, Google ignores the key of the thread. The caller frees the URL. */
static char *make_url(const char *url, bool threaded)
{
	size_t n = strcspn(url, "#");
	if (!threaded || strstr(url, "messageReplyOption="))
		return mem_strdup(url);
	return mem_printf("%.*s%cmessageReplyOption=REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD", (int)n,
		url, memchr(url, '?', n) ? '&' : '?');
}

/* Members who follow only the main conversation are not notified of replies, so a message that
 * wakes is no reply. */
static bool is_in_thread(const struct notification *b)
{
	return b->case_id && (b->effect == EFFECT_INFORMS || b->event.type == EVENT_OPENED);
}

static char *make_body(const struct notification *notification)
{
	char *text = chat_text(notification, &chat_google);
	json_t *message = json_pack("{s:s}", "text", text);
	if (is_in_thread(notification))
		json_object_set_new(
			message, "thread", json_pack("{s:s}", "threadKey", notification->case_id));
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	json_decref(message);
	free(text);
	return body;
}

static struct delivery *google_chat_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct post_channel *chat = state;
	const struct chat_options *options = chat->options;
	struct notification *notification = notification_of(m->message, &options->style);
	if (!notification)
		return NULL;
	char *url = make_url(options->url, is_in_thread(notification));
	struct post post = {.url = url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = make_body(notification),
		.timeout_ms = m->timeout_ms,
		.classify = chat_classify};
	struct delivery *d = post_start(chat->curl, &post, done, arg);
	free(url);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct chat_options)

/* All webhooks of a space share one request a second. */
const struct channel_type google_chat_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.hears = hears,
	.rate = {.interval_ms = 1000, .burst = 1},
	.open = post_channel_open,
	.close = free,
	.start = google_chat_start,
	.cancel = post_cancel,
};
