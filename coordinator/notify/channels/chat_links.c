// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/chat_links.h"

#include "coordinator/messages/notification_words.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <string.h>

#define HOST_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-."
#define URL_CHARS  HOST_CHARS "_~:/?#&=%+,;!$@"
/* Longer runs of such characters are no links. The limit keeps the search in a long text linear. */
#define LINK_MAX_BYTES 4096
#define HOST_MAX_BYTES 255

bool chat_links_is_url_char(char c)
{
	return c && strchr(URL_CHARS, c);
}

/* How many of CHARS are at TEXT + FROM, plus FROM. Punctuation at the end belongs to the
 * sentence. */
static size_t span(const char *text, size_t from, const char *chars, size_t max_bytes)
{
	size_t n = from;
	while (n <= max_bytes && text[n] && strchr(chars, text[n]))
		n++;
	if (n > max_bytes)
		return 0;
	while (n > from && strchr(".,:;!?", text[n - 1]))
		n--;
	return n;
}

/* The length of the URL or host name with which TEXT begins. */
static size_t address_length(const char *text)
{
	if (!url_is_http(text))
		return span(text, 0, HOST_CHARS, HOST_MAX_BYTES);
	size_t n = strcspn(text, "/") + 2;
	if (text[n] == '[') {
		size_t ipv6 = strspn(text + n + 1, "0123456789abcdefABCDEF:.");
		n += text[n + 1 + ipv6] == ']' ? ipv6 + 2 : 0;
	}
	return span(text, n, URL_CHARS, LINK_MAX_BYTES);
}

size_t chat_links_match(const json_t *links, const char *text)
{
	size_t n = address_length(text);
	return n > 0 && json_object_getn(links, text, n) ? n : 0;
}

/* Adds the URLs in TEXT, their hosts, and other host names. */
static void add_all(json_t *links, const char *text)
{
	while (text && *text) {
		size_t n = address_length(text);
		if (memchr(text, '.', n) || url_is_http(text))
			json_object_setn_new(links, text, n, json_true());
		text += n == 0 ? 1 : url_is_http(text) ? strcspn(text, "/") : n;
	}
}

static void add_alert(json_t *links, const struct alert *alert)
{
	json_t *labels = json_block_load(&alert->labels), *label;
	const char *name;
	add_all(links, alert->url);
	add_all(links, alert->monitor.target);
	json_object_foreach (labels, name, label)
		add_all(links, json_string_value(label));
	json_decref(labels);
}

json_t *chat_links_new(const struct notification *notification)
{
	json_t *links = json_object();
	add_all(links, notification->url);
	add_all(links, notification->ack_url);
	add_alert(links, &notification->event.alert);
	for (size_t i = 0; i < notification->n_items; i++)
		add_alert(links, &notification->items[i].alert);
	for (size_t i = 0; i < notification->n; i++) {
		const char *label = notification->row[i].label;
		if (strcmp(label, notification_labels[LABEL_MEMO][notification->language]) == 0 ||
			strcmp(label, notification_labels[LABEL_COMMENT][notification->language]) ==
				0)
			add_all(links, notification->row[i].text);
	}
	return links;
}
