// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/mail_html.h"

#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/buf.h"
#include "proto/base/html.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define HTML_MAX_BYTES (3u << 20)

#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

/* Programs that ignore the style sheet show the colours of the attributes: dark text on a light
 * ground. */
static const char style[] =
	"body{margin:0;padding:16px;font:15px/1.5 sans-serif;background:#fff;color:#1c2024}"
	"h1{margin:0 0 12px;padding:10px 14px;font-size:17px;border-left:5px solid}"
	"th{padding:3px 14px 3px 0;text-align:left;vertical-align:top;font-weight:normal;"
	"white-space:nowrap;color:#60646c}"
	"td{padding:3px 0;vertical-align:top;overflow-wrap:anywhere}"
	"a{color:#0b62c4}p{color:#60646c}"
	".button{display:inline-block;padding:10px "
	"18px;border-radius:6px;background:#0b62c4;color:#fff;text-decoration:none}"
	".bad{border-color:#d13415;background:#fdeeea}"
	".good{border-color:#2b8a3e;background:#e9f6ec}"
	".neutral{border-color:#60646c;background:#f0f0f3}"
	"@media(prefers-color-scheme:dark){body{background:#17181a;color:#edeef0}"
	"th,p{color:#b0b4ba}a{color:#7cb8ff}.button{background:#0b62c4;color:#fff}"
	".bad{background:#4a1d14}.good{background:#183d22}.neutral{background:#2e3035}}";

static const char *const moods[] = {"bad", "good", "neutral"};

/* Adds TEXT so that nothing in it is markup. */
static void put_text(struct buf *out, const char *text)
{
	ensure(html_escape(out, text, HTML_LINE_BREAKS) == 0);
}

/* Mail programs make links of addresses in the text, as chats do. */
static void put_value(struct buf *out, const struct notification *b, const char *text)
{
	char *escaped = chat_escape(b, &chat_html, text, CHAT_VALUE);
	put(out, "%s", escaped);
	free(escaped);
}

static void put_row(
	struct buf *out, const struct notification *b, const struct notification_row *row)
{
	put(out, "<tr><th>%s</th><td>", row->label);
	put_value(out, b, row->text);
	put(out, "</td></tr>\n");
}

/* The link that a person wants at night is a button, which a thumb can hit. */
static void put_button(struct buf *out, const char *label, const char *url)
{
	put(out, "<p><a class=\"button\" href=\"");
	put_text(out, url);
	put(out, "\">%s</a></p>\n", label);
}

static void put_link(struct buf *out, const char *label, const char *url)
{
	put(out, "<tr><th>%s</th><td><a href=\"", label);
	put_text(out, url);
	put(out, "\">");
	put_text(out, url);
	put(out, "</a></td></tr>\n");
}

char *mail_html_fill(const struct notification *b, const char *template)
{
	char *marked = notification_fill(b, template, NOTIFICATION_MARKED),
	     *html = marked ? chat_escape(b, &chat_html, marked, CHAT_TEMPLATE) : NULL;
	free(marked);
	return html;
}

char *mail_html(const struct notification *b)
{
	struct buf out;
	buf_init(&out, HTML_MAX_BYTES);
	put(&out,
		"<!DOCTYPE html>\n<html lang=\"%s\"><head><meta charset=\"utf-8\">"
		"<meta name=\"viewport\" content=\"width=device-width\">"
		"<meta name=\"color-scheme\" content=\"light "
		"dark\"><title>",
		notification_languages[b->language]);
	put_value(&out, b, b->headline);
	put(&out, "</title>\n<style>%s</style></head>\n<body><div role=\"main\"><h1 class=\"%s\">",
		style, moods[notification_color(b)]);
	put_value(&out, b, b->headline);
	put(&out, "</h1>\n");
	if (b->ack_url)
		put_button(&out, b->ack_label, b->ack_url);
	put(&out, "<table role=\"presentation\">\n");
	for (size_t i = 0; i < b->n; i++)
		put_row(&out, b, &b->row[i]);
	if (b->url)
		put_link(&out, b->url_label, b->url);
	put(&out, "</table>\n");
	if (b->repeated)
		put(&out, "<p>%s</p>\n", b->repeated);
	put(&out, "</div></body></html>\n");
	return buf_take(&out);
}
