// SPDX-License-Identifier: MIT
/*
 * LINE, Messaging API (developers.line.biz). A request with a retry key that LINE has accepted
 * before is rejected with 409, so nobody gets a message twice.
 */
#include "coordinator/notify/channels/line.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>

#define API_URL "https://api.line.me/v2/bot"

/* ---- its keys in coordinator.yml */

static int check_token(const void *value, const char **why)
{
	const char *token = *(char *const *)value;
	*why = "a channel access token, without spaces";
	return !token || !strpbrk(token, " \t\r\n") ? 0 : -1;
}

#define OPTION(member) offsetof(struct line_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "line", .type = FIELD_STRING, .offset = OPTION(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = 1024, .check = check_token, .doc = "The channel access token of a LINE Official Account (Messaging API)."},
	{.name = "to", .type = FIELD_STRING, .offset = OPTION(to), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
		.doc = "The id of the person, group or room on LINE that gets the messages."},
	POST_API_URL_FIELD(OPTION(api_url), API_URL),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct line_options)

static const struct schema options_schema = {.name = "line",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct line_options),
	.check = check_style};

/* ---- a channel */

/* 409: LINE has accepted the message before. 429 with "monthly limit" can be temporary: a large
 * broadcast of the same account reserves messages while it runs. */
void line_classify(const struct post_response *response, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;
	chat_classify(response, out);
	if (status == 409) {
		*out = (struct delivery_result){.outcome = DELIVERY_DONE};
	} else if (status == 429 && strstr(response->text, "monthly limit")) {
		post_deny(response, "the account has reached its monthly message limit", out);
	}
}

/* The header with the retry key, which must be a UUID: a hash of KEY. */
static char *make_retry_key(const char *key)
{
	unsigned char hash[SHA256_DIGEST_LENGTH];
	char hex[33];
	SHA256((const unsigned char *)key, strlen(key), hash);
	hex_encode(hex, hash, 16);
	return mem_printf("X-Line-Retry-Key: %.8s-%.4s-8%.3s-a%.3s-%.12s", hex, hex + 8, hex + 13,
		hex + 17, hex + 20);
}

static struct delivery *line_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct post_channel *line = state;
	const struct line_options *options = line->options;
	struct notification *notification = notification_of(m->message, &options->style);
	if (!notification)
		return NULL;
	notification->repeated = NULL; /* LINE recognizes a repeated message */
	char *text = chat_text(notification, &chat_plain),
	     *url = mem_printf("%s/message/push", options->api_url);
	json_t *message = json_pack("{s:s, s:[{s:s, s:s}]}", "to", options->to, "messages", "type",
		"text", "text", text);
	struct curl_slist *headers =
		post_header(NULL, mem_strdup("Content-Type: application/json"));
	headers = post_header(headers, mem_printf("Authorization: Bearer %s", options->token));
	struct post post = {.url = url,
		.headers = post_header(headers, make_retry_key(m->key)),
		.body = dump_json(message, JSON_COMPACT),
		.timeout_ms = m->timeout_ms,
		.classify = line_classify};
	ensure(post.body);
	struct delivery *d = post_start(line->curl, &post, done, arg);
	json_decref(message);
	free(url);
	free(text);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct line_options)

const struct channel_type line_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.deduplicates = true,
	.hears = hears,
	.rate = {.interval_ms = 200, .burst = 5},
	.open = post_channel_open,
	.close = free,
	.start = line_start,
	.cancel = post_cancel,
};
