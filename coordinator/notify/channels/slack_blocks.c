// SPDX-License-Identifier: MIT
/*
 * Slack's markup has no escape for '*', '_', '~' and '`', so text from monitors and targets is
 * always plain_text. Markup is used for links only. They are no buttons, because Slack reports each
 * click on a button to the app, and a webhook cannot receive that.
 */
#include "coordinator/notify/channels/slack_blocks.h"

#include "coordinator/notify/channels/chat_links.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_CHARS 3000 /* of one text object; Slack rejects the whole message for more */

static const char *color_of(const struct notification *b)
{
	enum notification_mood mood = notification_color(b);
	if (mood != NOTIFICATION_BAD)
		return mood == NOTIFICATION_GOOD ? "#2b8a3e" : "#60646c";
	return b->event.alert.severity == SEVERITY_WARNING ? "#e8a317" : "#d13415";
}

/* Slack rejects an empty text, too. Without "emoji": false, a name such as ":fire:" would become a
 * picture. */
static void add_plain(json_t *blocks, const char *text, size_t n)
{
	if (n > 0)
		json_array_append_new(
			blocks, json_pack("{s:s, s:{s:s, s:s%, s:b}}", "type", "section", "text",
					"type", "plain_text", "text", text, n, "emoji", 0));
}

/* Adds a line with a link to the N bytes of URL, if OUT has room for it and lacks it. LABEL NULL:
 * the link shows its address. */
static void add_link(
	struct buf *out, const struct notification *b, const char *url, size_t n, const char *label)
{
	char *raw = mem_strndup(url, n), *escaped = chat_escape(b, &chat_slack, raw, CHAT_VALUE);
	char *line =
		label ? mem_printf("*<%s|%s>*\n", escaped, label) : mem_printf("<%s>\n", escaped);
	if (!strstr(buf_text(out), line) && strlen(buf_text(out)) + strlen(line) <= TEXT_MAX_CHARS)
		ensure(buf_add(out, line, strlen(line)) == 0);
	free(line);
	free(escaped);
	free(raw);
}

/* Plain text has no links, so the permitted URLs of the rows, such as a runbook in the memo, are
 * repeated. */
static void add_row_links(struct buf *out, const struct notification *b)
{
	json_t *permitted = chat_links_new(b);
	for (size_t i = 0; i < b->n; i++)
		for (const char *at = b->row[i].text; *at;) {
			size_t n = url_is_http(at) ? chat_links_match(permitted, at) : 0;
			if (n > 0)
				add_link(out, b, at, n, NULL);
			at += n > 0 ? n : 1;
		}
	json_decref(permitted);
}

/* With "verbatim", Slack finds no further links and mentions in the text. */
static void add_links(json_t *blocks, const struct notification *b)
{
	struct buf out;
	buf_init(&out, TEXT_MAX_CHARS + 1);
	if (b->ack_url)
		add_link(&out, b, b->ack_url, strlen(b->ack_url), b->ack_label);
	if (b->url)
		add_link(&out, b, b->url, strlen(b->url), NULL);
	add_row_links(&out, b);
	size_t n = strlen(buf_text(&out));
	if (n > 0)
		json_array_append_new(blocks,
			json_pack("{s:s, s:{s:s, s:s%, s:b}}", "type", "section", "text", "type",
				"mrkdwn", "text", buf_text(&out), n - 1, "verbatim", 1));
	buf_clear(&out);
}

void slack_blocks_add(json_t *message, const struct notification *notification)
{
	struct notification without_links = *notification;
	struct chat_markup markup = chat_slack;
	json_t *top = json_array(), *details = json_array();
	without_links.url = without_links.ack_url = NULL;
	markup.max_chars = TEXT_MAX_CHARS;
	char *text = chat_text(&without_links, &markup);
	size_t headline = strcspn(text, "\n");
	const char *rows = text + headline + (text[headline] == '\n');

	add_plain(top, text, headline);
	add_plain(details, rows, strlen(rows));
	add_links(details, notification);
	json_object_set_new(message, "blocks", top);
	/* Only an attachment can have a color. */
	if (json_array_size(details) > 0)
		json_object_set_new(message, "attachments",
			json_pack("[{s:s, s:O}]", "color", color_of(notification), "blocks",
				details));
	json_decref(details);
	free(text);
}
