// SPDX-License-Identifier: MIT
/*
 * Telegram, method sendMessage of the Bot API (core.telegram.org/bots/api). The bot's token is a
 * part of the URL, so no error contains the URL. Messages have no parse_mode, and so no markup.
 */
#include "coordinator/notify/channels/telegram.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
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
#define NEW_ID    "the chat has a new id; set to: \"%lld\""
#define NO_TOPIC  "the chat has no open topic with the id in 'topic'"

/* Telegram documents no descriptions, and errors never repeat a response. These are parts of those
 * that its server has. */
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

/* A group gets a new id when it becomes a supergroup. 0: BODY names none. */
static int64_t new_id_in(const json_t *body)
{
	return value_int(json_object_get(body, "parameters"), "migrate_to_chat_id", 0);
}

/* Telegram has the status 400 for a wrong message and for a wrong chat. Only the description tells
 * them apart. */
static void classify_telegram_rejection(
	const struct post_response *response, const json_t *body, struct delivery_result *out)
{
	const char *description = value_text(body, "description", "");
	int64_t new_id = new_id_in(body);
	char moved[100];
	snprintf(moved, sizeof(moved), NEW_ID, (long long)new_id);
	if (new_id != 0 || response->status == 403) {
		post_deny(response, new_id != 0 ? moved : NO_RIGHTS, out);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(descriptions); i++) {
		if (!strstr(description, descriptions[i].part))
			continue;
		post_deny(response, descriptions[i].meaning, out);
		out->outcome = descriptions[i].outcome;
		return;
	}
	/* A message without markup can hardly be wrong in another way. */
	post_deny(response, "Telegram does not let the bot post in this chat", out);
}

void telegram_classify(const struct post_response *response, struct delivery_result *out)
{
	json_t *body = response->code == CURLE_OK ? json_loads(response->text, 0, NULL) : NULL;
	int64_t wait_s = value_int(json_object_get(body, "parameters"), "retry_after", 0);
	struct post_response whole = *response;
	if (wait_s > 0)
		whole.retry_after_s = wait_s;
	chat_classify(&whole, out);
	if (body && (response->status == 400 || response->status == 403))
		classify_telegram_rejection(response, body, out);
	json_decref(body);
}

/* ---- a channel */

/* Deliveries go on when the configuration changes, so they share this struct. The last user frees
 * it. */
struct telegram {
	int refs;
	const struct telegram_options *options; /* borrowed until close; deliveries do not use it */
	struct curl_loop *curl;
	char *url; /* SECRET */
	/* Replaces `to`; 0: the chat has not moved. It is not stored, because Telegram names it
	 * again after a restart. */
	int64_t new_id;
};

static void telegram_unref(void *state)
{
	struct telegram *telegram = state;
	if (--telegram->refs > 0)
		return;
	free(telegram->url);
	free(telegram);
}

static void *telegram_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	struct telegram *telegram = mem_alloc(sizeof(*telegram));
	const struct telegram_options *o = options;
	*telegram = (struct telegram){.refs = 1,
		.options = o,
		.curl = tools->curl,
		.url = mem_printf("%s/bot%s/sendMessage", o->api_url, o->token)};
	return telegram;
}

/* ---- an attempt */

struct delivery {
	struct telegram *telegram;
	json_t *message;
	struct delivery *request;
	int64_t timeout_ms; /* of a request */
	int64_t new_id;     /* that the last response has named */
	bool has_followed;  /* an attempt follows only one new id */
	delivery_fn done;
	void *arg;
};

static json_t *make_message(
	const struct telegram_options *o, const struct notification *notification)
{
	char *text = chat_text(notification, &chat_telegram);
	json_t *message = json_pack("{s:s, s:s, s:{s:b}, s:b}", "chat_id", o->to, "text", text,
		"link_preview_options", "is_disabled", 1, "disable_notification",
		!notification_is_loud(notification));
	if (o->topic > 0)
		json_object_set_new(message, "message_thread_id", json_integer(o->topic));
	free(text);
	return message;
}

static void delivery_free(struct delivery *d)
{
	if (d->request)
		post_cancel(d->request);
	json_decref(d->message);
	telegram_unref(d->telegram);
	free(d);
}

static void classify_send_message(const struct post_response *response, struct delivery_result *out)
{
	struct delivery *d = response->arg;
	telegram_classify(response, out);
	json_t *body = out->outcome == DELIVERY_DENIED ? json_loads(response->text, 0, NULL) : NULL;
	d->new_id = new_id_in(body);
	json_decref(body);
}

static void on_response(void *arg, const struct delivery_result *response);

static void send_message(struct delivery *d)
{
	const struct telegram *telegram = d->telegram;
	if (telegram->new_id != 0)
		json_object_set_new(
			d->message, "chat_id", json_sprintf("%lld", (long long)telegram->new_id));
	struct post post = {.url = telegram->url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = dump_json(d->message, JSON_COMPACT),
		.timeout_ms = d->timeout_ms,
		.classify = classify_send_message,
		.classify_arg = d};
	ensure(post.body);
	d->request = post_start(telegram->curl, &post, on_response, d);
}

static void finish(struct delivery *d, struct delivery_result result)
{
	delivery_fn done = d->done;
	void *arg = d->arg;
	long long new_id = d->telegram->new_id;
	char *warning = new_id != 0 ? mem_printf(NEW_ID, new_id) : NULL;
	result.warning = warning;
	delivery_free(d);
	done(arg, &result);
	free(warning);
}

static void on_response(void *arg, const struct delivery_result *response)
{
	struct delivery *d = arg;
	d->request = NULL;
	if (d->new_id == 0 || d->has_followed) {
		finish(d, *response);
		return;
	}
	if (d->telegram->new_id != d->new_id)
		log_warning("telegram.chat_moved to=%lld", (long long)d->new_id);
	d->telegram->new_id = d->new_id;
	d->has_followed = true;
	send_message(d);
}

static struct delivery *telegram_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct telegram *telegram = state;
	struct notification *notification = notification_of(m->message, &telegram->options->style);
	if (!notification)
		return NULL;
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.telegram = telegram,
		.message = make_message(telegram->options, notification),
		.timeout_ms = m->timeout_ms,
		.done = done,
		.arg = arg};
	telegram->refs++;
	send_message(d);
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
	.close = telegram_unref,
	.start = telegram_start,
	.cancel = delivery_free,
};
