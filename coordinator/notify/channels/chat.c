// SPDX-License-Identifier: MIT
/*
 * Chats. Their hooks differ in the markup of texts and in a few members of the message; each is a
 * row of `kinds`. A chat cannot recognize a repeated message, so the text says when one may be.
 */
#include "coordinator/notify/channels/chat.h"

#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/slack_blocks.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* What differs between the chats. */
struct chat_kind {
	const struct chat_markup *markup;
	/* The message with TEXT, which is UTF-8; a new reference. */
	json_t *(*message)(const char *text);
	/* Without wait=true in the URL, the chat reports success before it has saved the
	 * message. */
	bool needs_wait;
	/* Adds a layout to the message, unless a template has written its text. NULL: the chat
	 * shows the text. */
	void (*add_layout)(json_t *message, const struct notification *notification);
	/* Lets the mentions in the channel's template notify. NULL: they do so anyway, or the chat
	 * has none. */
	void (*allow_mentions)(json_t *message, const char *template);
};

/* ---- the chats */

/* Without "mrkdwn": false a name such as "*shop*" would lose its stars. */
static json_t *slack_message(const char *text)
{
	return json_pack("{s:s, s:b}", "text", text, "mrkdwn", 0);
}

static json_t *mattermost_message(const char *text)
{
	return json_pack("{s:s}", "text", text);
}

/* allowed_mentions is empty, so that a name such as "@everyone" notifies nobody. */
static json_t *discord_message(const char *text)
{
	return json_pack("{s:s, s:{s:[]}}", "content", text, "allowed_mentions", "parse");
}

#define DISCORD_IDS_MAX       100 /* in a list of allowed_mentions */
#define DISCORD_ID_DIGITS_MAX 19

/* Adds the ids that TEMPLATE has between MARK and ">" to ALLOWED, as its member NAME. */
static void discord_allow_ids(
	json_t *allowed, const char *name, const char *mark, const char *template)
{
	json_t *seen = json_object();
	for (const char *at = template;
		json_object_size(seen) < DISCORD_IDS_MAX && (at = strstr(at, mark));) {
		at += strlen(mark);
		size_t n = strspn(at, "0123456789");
		if (n == 0 || n > DISCORD_ID_DIGITS_MAX || at[n] != '>' ||
			json_object_getn(seen, at, n))
			continue;
		json_object_setn_new(seen, at, n, json_true());
		json_array_append_new(
			member_or_add(allowed, name, json_array), json_stringn(at, n));
	}
	json_decref(seen);
}

/* The template is read without its values, so no name or response can add an id. */
static void discord_allow(json_t *message, const char *template)
{
	json_t *allowed = json_object_get(message, "allowed_mentions");
	discord_allow_ids(allowed, "roles", "<@&", template);
	discord_allow_ids(allowed, "users", "<@", template);
}

#define CARD_BLOCKS_MAX 50 /* a card may have 28 kB */

/* Teams accepts cards. Each line is a block, because a card joins the lines of one text. */
static json_t *teams_message(const char *text)
{
	json_t *blocks = json_array();
	for (size_t n; *text; text += n + (text[n] == '\n')) {
		n = json_array_size(blocks) < CARD_BLOCKS_MAX ? strcspn(text, "\n") : strlen(text);
		json_array_append_new(
			blocks, json_pack("{s:s, s:s%, s:b, s:s}", "type", "TextBlock", "text",
					text, n, "wrap", 1, "spacing", "None"));
	}
	return json_pack("{s:s, s:[{s:s, s:{s:s, s:s, s:o}}]}", "type", "message", "attachments",
		"contentType", "application/vnd.microsoft.card.adaptive", "content", "type",
		"AdaptiveCard", "version", "1.4", "body", blocks);
}

static const struct chat_kind slack = {&chat_slack, slack_message, false, slack_blocks_add, NULL},
			      mattermost = {&chat_mattermost, mattermost_message, false, NULL,
				      NULL},
			      discord = {&chat_discord, discord_message, true, NULL, discord_allow},
			      teams = {&chat_markdown, teams_message, false, NULL, NULL};

/* ---- their keys in coordinator.yml */

NOTIFICATION_CHECK(struct chat_options)

/* The table of a type, whose first key has the type's name. */
// clang-format off
#define CHAT_SCHEMA(chat, words) \
	static const struct field chat##_fields[] = { \
		{.name = #chat, .type = FIELD_STRING, .offset = offsetof(struct chat_options, url), \
			.flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1, .max = URL_MAX_BYTES, .check = post_check_url, .doc = words}, \
		NOTIFICATION_STYLE_FIELDS(offsetof(struct chat_options, style)), \
		NOTIFICATION_TEXT_FIELD(offsetof(struct chat_options, style))}; \
	static const struct schema chat##_schema = {.name = #chat, .fields = chat##_fields, .n_fields = ARRAY_LEN(chat##_fields), \
		.size_bytes = sizeof(struct chat_options), .check = check_style}
// clang-format on

CHAT_SCHEMA(slack, "The URL of a Slack incoming webhook.");
CHAT_SCHEMA(mattermost, "The URL of a Mattermost incoming webhook.");
CHAT_SCHEMA(discord,
	"The URL of a Discord webhook. For a forum, add ?thread_id= and the id of a post.");
CHAT_SCHEMA(teams, "The URL of a Microsoft Teams workflow that posts cards.");

/* ---- a channel */

struct chat {
	const struct chat_kind *kind;
	const struct chat_options *options;
	struct curl_loop *curl;
};

static void *chat_open(
	const struct chat_kind *kind, const void *options, const struct channel_tools *tools)
{
	struct chat *chat = mem_alloc(sizeof(*chat));
	*chat = (struct chat){kind, options, tools->curl};
	return chat;
}

static void *slack_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	return chat_open(&slack, options, tools);
}

static void *mattermost_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	return chat_open(&mattermost, options, tools);
}

static void *discord_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	return chat_open(&discord, options, tools);
}

static void *teams_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	return chat_open(&teams, options, tools);
}

/* ---- an attempt */

/* The parts of responses that concern one message. Teams, Chatwork and LINE WORKS have none that
 * could not be about the account. */
// clang-format off
static const char *const message_errors[] = {
	"invalid_payload", "invalid_blocks", "no_text", "too_many_attachments", "msg_too_long", /* Slack */
	"incoming_webhook.text.app_error", "incoming_webhook.split_props_length", /* Mattermost; newer versions have one id for all errors */
	"Cannot send an empty message", "or fewer in length", "blocked by automatic moderation", "harmful links filter", /* Discord */
	"Invalid JSON payload", /* Google Chat */
	"\"messages[", /* LINE names the invalid property */
	"must be UTF-8 encoded", /* ntfy */
	"'message' is required", /* Gotify */
	"M_TOO_LARGE", "M_BAD_JSON", /* Matrix */
	NULL};
// clang-format on

/* Rejections of the account with the status 400 for which there is better advice than the general
 * one. */
static const struct {
	const char *code, *meaning;
} account_errors[] = {
	{"web.incoming_webhook.invalid.app_error", "the Mattermost webhook does not exist"},
	{"WorkflowTriggerIsNotEnabled", "the Teams workflow is turned off or deleted"},
	{"API key not valid", "Google Chat does not accept the key in the URL"},
	{"220001", "the Discord webhook belongs to a forum; add thread_id to its URL"},
};

/*
 * Slack documents: 400, the message is wrong or its user is gone; 403 and 404, the hook may not
 * post, or its room is gone; 410, the room is archived; 429 with Retry-After, too many messages;
 * 500, try again. While a hook is rejected, its messages wait for an operator, who can repair it.
 */
void chat_classify(const struct post_response *response, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;
	post_classify_rejection(response, message_errors, out);
	if (status == 401 || status == 403 || status == 404)
		post_deny(response, "the chat does not accept this URL or token", out);
	/* Discord restricts an IP address that keeps using a deleted webhook. */
	if (status == 404 && strstr(response->text, "Unknown Webhook"))
		out->pause_ms = 24 * HOUR_MS;
	for (size_t i = 0; status == 400 && i < ARRAY_LEN(account_errors); i++)
		if (strstr(response->text, account_errors[i].code))
			post_deny(response, account_errors[i].meaning, out);
}

/* The caller frees the URL. Parameters of the user, such as thread_id, are kept. */
static char *make_url(const struct chat *chat)
{
	const char *url = chat->options->url;
	if (!chat->kind->needs_wait || strstr(url, "?wait=") || strstr(url, "&wait="))
		return mem_strdup(url);
	size_t n = strcspn(url, "#");
	return mem_printf("%.*s%cwait=true", (int)n, url, memchr(url, '?', n) ? '&' : '?');
}

static struct delivery *chat_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct chat *chat = state;
	struct notification *notification = notification_of(m->message, &chat->options->style);
	if (!notification)
		return NULL;
	char *text = chat_text(notification, chat->kind->markup), *url = make_url(chat);
	json_t *message = chat->kind->message(text);
	if (chat->kind->add_layout && !notification->own_text)
		chat->kind->add_layout(message, notification);
	if (chat->kind->allow_mentions && notification->own_text)
		chat->kind->allow_mentions(message, chat->options->style.text);
	struct post post = {.url = url,
		.headers = post_header(NULL, mem_strdup("Content-Type: application/json")),
		.body = dump_json(message, JSON_COMPACT),
		.timeout_ms = m->timeout_ms,
		.classify = chat_classify};
	ensure(post.body);
	struct delivery *d = post_start(chat->curl, &post, done, arg);
	free(url);
	json_decref(message);
	free(text);
	notification_free(notification);
	return d;
}

NOTIFICATION_HEARS(struct chat_options)

/* All chats accept one message a second, and a few more at once (docs.slack.dev, "Rate limits"). */
#define CHAT_CHANNEL(type)                                                                         \
	const struct channel_type type##_channel = {.options = &type##_schema,                     \
		.hears = hears,                                                                    \
		.rate = {.interval_ms = 1000, .burst = 3},                                         \
		.for_people = true,                                                                \
		.reach = REACH_INFORMS,                                                            \
		.open = type##_open,                                                               \
		.close = free,                                                                     \
		.start = chat_start,                                                               \
		.cancel = post_cancel}

CHAT_CHANNEL(slack);
CHAT_CHANNEL(mattermost);
CHAT_CHANNEL(discord);
CHAT_CHANNEL(teams);
