// SPDX-License-Identifier: MIT
/*
 * Telegram, method sendMessage of the Bot API (core.telegram.org/bots/api). The bot's token is a part of the URL, so no error
 * contains the URL. Messages have no parse_mode, and so no markup.
 */
#include "coordinator/notify/channels/telegram.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/urgency.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define API_URL    "https://api.telegram.org"
#define DIGITS     "0123456789"
#define NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_" DIGITS

/* ---- its keys in coordinator.yml */

static bool consists_of(const char *text, const char *chars)
{
	return text[0] && text[strspn(text, chars)] == '\0';
}

static int check_token(const void *value, const char **why)
{
	const char *token = *(char *const *)value;
	if (!token)
		return 0;
	size_t n = strspn(token, DIGITS);
	*why = "the token of a bot as BotFather shows it: digits, ':', and then letters, digits, "
	       "'_' and '-'";
	return n > 0 && token[n] == ':' && consists_of(token + n + 1, NAME_CHARS "-") ? 0 : -1;
}

static int check_chat(const void *value, const char **why)
{
	const char *to = *(char *const *)value;
	if (!to)
		return 0;
	*why = "the id of a chat, as \"-1001234567890\", or the name of a public one, as \"@name\"";
	if (to[0] == '@')
		return consists_of(to + 1, NAME_CHARS) ? 0 : -1;
	return consists_of(to + (to[0] == '-'), DIGITS) ? 0 : -1;
}

#define OPTION(member) offsetof(struct telegram_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "telegram", .type = FIELD_STRING, .offset = OPTION(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1,
		.max = 256, .check = check_token, .doc = "The token of a Telegram bot, as BotFather shows it."},
	{.name = "to", .type = FIELD_STRING, .offset = OPTION(to), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
		.check = check_chat, .doc = "The id of the chat that gets the messages, or the @name of a public one."},
	{.name = "topic", .type = FIELD_INT, .offset = OPTION(topic), .min = 1, .max = INT32_MAX,
		.doc = "The id of a topic, if the chat is a forum."},
	POST_API_URL_FIELD(OPTION(api_url), API_URL),
	NOTIFICATION_STYLE_FIELDS(OPTION(style)),
	NOTIFICATION_TEXT_FIELD(OPTION(style)),
};
// clang-format on

NOTIFICATION_CHECK(struct telegram_options)

static const struct schema options_schema = {.name = "telegram",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct telegram_options),
	.check = check_style};

/* ---- responses */

#define NO_RIGHTS "the bot was removed from the chat, is blocked, or may not post"
#define NO_TOPIC  "the chat has no open topic with the id in 'topic'"

/* Telegram documents no descriptions, and errors never repeat a response. These are parts of those that its server has. */
static const struct {
	const char *part;
	enum delivery_outcome outcome;
	const char *meaning;
} descriptions[] = {
	{"rights", DELIVERY_DENIED, NO_RIGHTS},
	{"CHAT_WRITE_FORBIDDEN", DELIVERY_DENIED, NO_RIGHTS},
	{"CHAT_RESTRICTED", DELIVERY_DENIED, NO_RIGHTS},
	{"chat not found", DELIVERY_DENIED, "the bot cannot find a chat with the id in 'to'"},
	{"thread not found", DELIVERY_DENIED, NO_TOPIC},
	{"TOPIC_CLOSED", DELIVERY_DENIED, NO_TOPIC},
	{"too long", DELIVERY_DEAD, "the message is too long for Telegram"},
	{"text is empty", DELIVERY_DEAD, "the message is empty"},
	{"must be non-empty", DELIVERY_DEAD, "the message is empty"},
};

/* Telegram has the status 400 for a wrong message and for a wrong chat. Only the description tells them apart. */
static void judge_refusal(
	const struct post_answer *answer, const json_t *body, struct delivery_result *out)
{
	const char *description = value_text(body, "description", "");
	int64_t new_id = value_int(json_object_get(body, "parameters"), "migrate_to_chat_id", 0);
	char moved[100];
	snprintf(
		moved, sizeof(moved), "the chat has a new id; set to: \"%lld\"", (long long)new_id);
	if (new_id != 0 || answer->status == 403) {
		post_deny(answer, new_id != 0 ? moved : NO_RIGHTS, out);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(descriptions); i++) {
		if (!strstr(description, descriptions[i].part))
			continue;
		post_deny(answer, descriptions[i].meaning, out);
		out->outcome = descriptions[i].outcome;
		return;
	}
	/* A message without markup can hardly be wrong in another way. */
	post_deny(answer, "Telegram does not let the bot post in this chat", out);
}

void telegram_judge(const struct post_answer *answer, struct delivery_result *out)
{
	json_t *body = answer->code == CURLE_OK ? json_loads(answer->text, 0, NULL) : NULL;
	int64_t wait_s = value_int(json_object_get(body, "parameters"), "retry_after", 0);
	struct post_answer whole = *answer;
	if (wait_s > 0)
		whole.retry_after_s = wait_s;
	chat_judge(&whole, out);
	if (body && (answer->status == 400 || answer->status == 403))
		judge_refusal(answer, body, out);
	json_decref(body);
}

/* ---- a channel */

struct telegram {
	const struct telegram_options *options;
	struct curl_loop *curl;
};

static void *telegram_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	struct telegram *telegram = mem_alloc(sizeof(*telegram));
	*telegram = (struct telegram){options, tools->curl};
	return telegram;
}

static char *make_body(const struct telegram_options *o, const struct notification *notification)
{
	char *text = chat_text(notification, &chat_telegram);
	json_t *message = json_pack("{s:s, s:s, s:{s:b}, s:b}", "chat_id", o->to, "text", text,
		"link_preview_options", "is_disabled", 1, "disable_notification",
		urgency_of(notification) < URGENCY_NOTICE);
	if (o->topic > 0)
		json_object_set_new(message, "message_thread_id", json_integer(o->topic));
	char *body = dump_json(message, JSON_COMPACT);
	ensure(body);
	json_decref(message);
	free(text);
	return body;
}

static struct delivery *telegram_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct telegram *telegram = state;
	const struct telegram_options *o = telegram->options;
	struct notification *notification = notification_of(m->message, &o->style);
	if (!notification)
		return NULL;
	char *url = mem_printf("%s/bot%s/sendMessage", o->api_url, o->token);
	struct post post = {.url = url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = make_body(o, notification),
		.timeout_ms = m->timeout_ms,
		.judge = telegram_judge};
	struct delivery *d = post_start(telegram->curl, &post, done, arg);
	free(url);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct telegram_options)

/* A bot may send 20 messages a minute to a group. The burst counts towards these. */
const struct channel_type telegram_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_BOTH,
	.hears = hears,
	.rate = {.interval_ms = 3400, .burst = 3},
	.open = telegram_open,
	.close = free,
	.start = telegram_start,
	.cancel = post_cancel,
};
