// SPDX-License-Identifier: MIT
/*
 * Matrix, "Sending events to a room" in the client-server API (spec.matrix.org). Messages are plain
 * text, and not end-to-end encrypted. The homeserver posts only once for each transaction id.
 */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/percent.h"
#include "quorate/limits.h"
#include "quorate/sentence.h"

#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>

#define TRANSACTION_BYTES 16

struct matrix_options {
	char *token; /* SECRET */
	char *server_url, *room_id;
	struct notification_style style;
};

/* From room version 12, an id has no server name. */
static int check_room(const void *value, const char **why)
{
	const char *id = *(char *const *)value;
	*why = "the ID of a room, such as \"!abcdef:example.net\", and not its address with '#'";
	return !id || (id[0] == '!' && id[1] && !strpbrk(id, " \t\r\n")) ? 0 : -1;
}

#define OPTION(member) offsetof(struct matrix_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "matrix", .type = FIELD_STRING, .offset = OPTION(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = 2048, .check = post_check_token, .doc = "The access token of a Matrix account that has joined the room."},
	POST_SERVER_URL_FIELD(OPTION(server_url), "The URL of the account's homeserver, for example https://matrix.example.net."),
	{.name = "room_id", .type = FIELD_STRING, .offset = OPTION(room_id), .flags = FIELD_REQUIRED, .min = 1, .max = 255,
		.check = check_room, .doc = "The ID of the room, which begins with '!'. Messages are not end-to-end encrypted."},
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct matrix_options)

static const struct schema options_schema = {.name = "matrix",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct matrix_options),
	.check = check_style};

/* Before version 1.10 of the specification, only the body says how long to wait. */
static void classify_matrix(const struct post_response *response, struct delivery_result *out)
{
	json_t *body = response->code == CURLE_OK ? json_loads(response->text, 0, NULL) : NULL;
	int64_t wait_ms = value_int(body, "retry_after_ms", 0);
	struct post_response whole = *response;
	if (whole.retry_after_s == 0 && wait_ms > 0)
		whole.retry_after_s = (wait_ms - 1) / 1000 + 1;
	chat_classify(&whole, out);
	if (text_same(value_text(body, "errcode", NULL), "M_FORBIDDEN"))
		post_deny(response, SAY_MATRIX_FORBIDDEN, out);
	json_decref(body);
}

/* The Matrix Authentication Service gives this prefix to tokens that a client has to refresh. */
static bool is_short_lived(const char *token)
{
	return strncmp(token, "mat_", strlen("mat_")) == 0;
}

static void classify_short_lived(const struct post_response *response, struct delivery_result *out)
{
	classify_matrix(response, out);
	if (out->outcome == DELIVERY_DONE)
		out->warning =
			"a token that begins with mat_ expires, by default after 5 minutes; use one from a login by password, or from 'mas-cli manage issue-compatibility-token'";
}

/* KEY is stored with the message, so its transaction id outlasts a restart. */
static char *make_url(const struct matrix_options *o, const char *key)
{
	unsigned char hash[SHA256_DIGEST_LENGTH];
	char transaction[2 * TRANSACTION_BYTES + 1], *room = percent_encode(o->room_id);
	SHA256((const unsigned char *)key, strlen(key), hash);
	hex_encode(transaction, hash, TRANSACTION_BYTES);
	char *path =
		mem_printf("/_matrix/client/v3/rooms/%s/send/m.room.message/%s", room, transaction);
	char *url = post_join_url(o->server_url, path);
	free(path);
	free(room);
	return url;
}

/* By default, an m.notice notifies nobody. An empty m.mentions turns off the search for names in
 * the text. */
static char *make_body(const struct notification *notification)
{
	char *text = chat_text(notification, &chat_matrix);
	json_t *message =
		json_pack("{s:s, s:s, s:{}}", "msgtype", "m.text", "body", text, "m.mentions");
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	json_decref(message);
	free(text);
	return body;
}

static struct delivery *matrix_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct post_channel *channel = state;
	const struct matrix_options *o = channel->options;
	struct notification *notification = notification_of(m->message, &o->style);
	if (!notification)
		return NULL;
	char *url = make_url(o, m->key);
	struct curl_slist *headers =
		post_header(NULL, mem_strdup("Content-Type: application/json"));
	const struct post post = {.method = "PUT",
		.url = url,
		.headers = post_header(headers, mem_printf("Authorization: Bearer %s", o->token)),
		.body = make_body(notification),
		.timeout_ms = m->timeout_ms,
		.classify = is_short_lived(o->token) ? classify_short_lived : classify_matrix};
	struct delivery *d = post_start(channel->curl, &post, done, arg);
	free(url);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct matrix_options)

/* The rate is Synapse's default. */
const struct channel_type matrix_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.deduplicates = true,
	.hears = hears,
	.rate = {.interval_ms = 5000, .burst = 10},
	.open = post_channel_open,
	.close = free,
	.start = matrix_start,
	.cancel = post_cancel,
};
