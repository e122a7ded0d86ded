// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/chat_markup.h"

#include "proto/base/html.h"

/* Slack acts upon three characters only, since its messages say "mrkdwn": false (docs.slack.dev,
 * "Formatting text"). */
static const char *escape_slack(char c)
{
	return c == '"' ? NULL : html_replacement(c, 0);
}

/* In Markdown a backslash escapes a character. It does not help against "@all", which notifies
 * everybody, so a zero-width space follows the "@". */
static const char *escape_markdown(char c)
{
	static const char *const escaped[] = {
		"\\\\", "\\`", "\\*", "\\_", "\\[", "\\]", "\\<", "\\>", "\\~", "\\|", "\\#", NULL};
	if (c == '@')
		return "@\u200b";
	for (const char *const *e = escaped; *e; e++)
		if ((*e)[1] == c)
			return *e;
	return NULL;
}

/* Chatwork interprets words in brackets, such as [toall], and has no escape for them. So a
 * zero-width space follows the bracket. */
static const char *escape_chatwork(char c)
{
	return c == '[' ? "[\u200b" : NULL;
}

/* Google Chat acts upon <users/all> and <URL|text>, and LINE WORKS upon <m userId="all">. Neither
 * has an escape. */
static const char *escape_tags(char c)
{
	return c == '<' ? "<\u200b" : NULL;
}

/* Also in plain text, Telegram makes links of @name, #tag and /command. */
static const char *escape_telegram(char c)
{
	return c == '@' ? "@\u200b" : c == '#' ? "#\u200b" : c == '/' ? "/\u200b" : NULL;
}

/* Older Matrix servers notify everybody of "@room", and clients make links of @user:server and
 * #room:server. */
static const char *escape_matrix(char c)
{
	return c == '/' ? NULL : escape_telegram(c);
}

static const char *escape_html(char c)
{
	return html_replacement(c, HTML_APOSTROPHES | HTML_LINE_BREAKS);
}

/* ntfy limits the bytes of the text, and those of the JSON around it. The bytes in JSON are never
 * fewer. */
static size_t json_bytes(uint32_t c)
{
	if (c == '"' || c == '\\' || c == '\n' || c == '\r' || c == '\t')
		return 2;
	return c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
}

/* Slack splits longer messages, and so does Mattermost if its database is an old one. */
const struct chat_markup chat_slack = {
	.max_chars = 4000, .escape = escape_slack, .escape_in_links = escape_slack};
const struct chat_markup chat_markdown = {.max_chars = 4000, .escape = escape_markdown};
const struct chat_markup chat_mattermost = {
	.max_chars = 4000, .escape = escape_markdown, .has_plain_snake_case = true};
const struct chat_markup chat_discord = {.max_chars = 2000, .escape = escape_markdown};
const struct chat_markup chat_chatwork = {.max_chars = 4000, .escape = escape_chatwork};
const struct chat_markup chat_plain = {.max_chars = 4000};
const struct chat_markup chat_lineworks = {.max_chars = 2000, .escape = escape_tags};
const struct chat_markup chat_google = {.max_chars = 4000, .escape = escape_tags};
const struct chat_markup chat_telegram = {.max_chars = 4000, .escape = escape_telegram};
const struct chat_markup chat_matrix = {.max_chars = 4000, .escape = escape_matrix};
const struct chat_markup chat_ntfy = {.max_chars = 4000, .width = json_bytes};
const struct chat_markup chat_html = {
	.max_chars = SIZE_MAX, .escape = escape_html, .escape_in_links = escape_html};
