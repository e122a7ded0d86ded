// SPDX-License-Identifier: MIT
/*
 * A segment of a long SMS has 153 characters of the GSM alphabet (3GPP TS 23.038). One other
 * character makes the whole message UCS-2, with 67 characters in a segment.
 */
#include "coordinator/notify/channels/sms_text.h"

#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

/* One less than two segments hold, because a character of two units is not split between them. */
#define GSM_MAX_SEPTETS (2 * 153 - 1)
#define UCS2_MAX_UNITS  (2 * 67 - 1)

static const char *const limit_notice[NOTIFICATION_LANGUAGES] = {
	"\nDaily limit reached: no more SMS for now.",
	"\n1日の上限に達したためSMSを一時停止します"};

static const char *const repeat_notice[NOTIFICATION_LANGUAGES] = {" (sent again)", "（再送）"};

static bool is_gsm(const char *text)
{
	static const char others[] = "\n\r£¥èéùìòÇØøÅåΔΦΓΛΩΠΨΣΘΞÆæßÉ¤¡ÄÖÑÜ§¿äöñüà€";
	for (size_t n; *text; text += n) {
		uint32_t c;
		n = utf8_decode(text, &c);
		if ((c < ' ' || c > '~' || c == '`') && !memmem(others, strlen(others), text, n))
			return false;
	}
	return true;
}

/* The characters of the extension table take two septets. */
static size_t septets(uint32_t c)
{
	return c == 0x20ac || (c < 0x80 && strchr("^{}\\[~]|", (int)c)) ? 2 : 1;
}

/* The usual separator and ellipsis are not in the GSM alphabet. */
static const struct chat_markup gsm = {
	.max_chars = GSM_MAX_SEPTETS, .width = septets, .separator = " ", .ellipsis = "..."};
static const struct chat_markup ucs2 = {.max_chars = UCS2_MAX_UNITS, .separator = " "};

/* The room for the text of NOTIFICATION before END, which is never cut. */
struct room {
	const struct notification *notification;
	struct chat_markup markup;
	const char *end;
};

static struct room room_before(
	const struct notification *notification, struct chat_markup markup, const char *end)
{
	size_t taken = chat_width(&markup, end);
	markup.max_chars = taken < markup.max_chars ? markup.max_chars - taken : 0;
	return (struct room){notification, markup, end};
}

/* Escaping lengthens a text with host names. */
static bool fits(const void *arg, const char *text)
{
	const struct room *room = arg;
	struct chat_markup unlimited = room->markup;
	if (chat_width(&room->markup, text) > room->markup.max_chars)
		return false;
	unlimited.max_chars = 4 * GSM_MAX_SEPTETS;
	char *escaped = chat_escape(room->notification, &unlimited, text, CHAT_VALUE);
	size_t width = chat_width(&room->markup, escaped);
	free(escaped);
	return width <= room->markup.max_chars;
}

static char *finish(const struct room *room, const char *text, enum chat_source source)
{
	char *head = chat_escape(room->notification, &room->markup, text, source),
	     *whole = mem_printf("%s%s", head, room->end);
	free(head);
	return whole;
}

/* NULL: there is no link, or it would take the room of a reason or an organization. */
static char *compose_linked(
	const struct notification *b, struct chat_markup markup, const char *end)
{
	bool test = b->event.type == EVENT_TEST;
	const char *url = test ? b->url : b->ack_url;
	if (!url)
		return NULL;
	char *linked = mem_printf("%s\n%s: %s", end, test ? b->url_label : b->ack_label, url);
	const struct room room = room_before(b, markup, linked);
	char *brief = notification_brief_whole(b, fits, &room),
	     *text = brief ? finish(&room, brief, CHAT_VALUE) : NULL;
	free(brief);
	free(linked);
	return text;
}

static char *compose(const struct notification *b, struct chat_markup markup, const char *end)
{
	const struct room room = room_before(b, markup, end);
	if (b->own_text)
		return finish(&room, b->own_text, CHAT_TEMPLATE);
	char *text = compose_linked(b, markup, end);
	if (text)
		return text;
	char *brief = notification_brief(b, fits, &room);
	text = finish(&room, brief, CHAT_VALUE);
	free(brief);
	return text;
}

static char *compose_encoded(const struct notification *b, const char *end)
{
	char *text = compose(b, gsm, end);
	if (is_gsm(text))
		return text;
	free(text);
	return compose(b, ucs2, end);
}

/* The text with names in the place of the organizations' titles, and with at most CHARS of the name
 * of a single monitor. */
static char *compose_shortened(const struct notification *b, const char *end, size_t chars)
{
	struct notification copy = *b;
	const char *name = b->event.topic == TOPIC_ALERT ? b->event.alert.monitor.name : NULL;
	char *cut = NULL;
	size_t size_bytes = 0;

	copy.title = NULL;
	copy.items = mem_array(b->n_items + 1, sizeof(*copy.items));
	for (size_t i = 0; i < b->n_items; i++) {
		copy.items[i] = b->items[i];
		copy.items[i].title = NULL;
	}
	for (uint32_t c; name && name[size_bytes] && chars > 0; chars--)
		size_bytes += utf8_decode(name + size_bytes, &c);
	if (name && name[size_bytes])
		copy.event.alert.monitor.name = cut = mem_printf("%.*s...", (int)size_bytes, name);
	char *text = compose_encoded(&copy, end);
	free(cut);
	free(copy.items);
	return text;
}

/* Names are shortened to make room for the link that acknowledges. They stay whole if it does not
 * fit even then. */
static char *compose_best(const struct notification *b, const char *end)
{
	static const size_t name_chars[] = {SIZE_MAX, 64, 32, 16, 8};
	char *whole = compose_encoded(b, end);

	if (!b->ack_url || b->own_text || strstr(whole, b->ack_url))
		return whole;
	for (size_t i = 0; i < (b->n_items > 0 ? 1 : ARRAY_LEN(name_chars)); i++) {
		char *text = compose_shortened(b, end, name_chars[i]);
		if (strstr(text, b->ack_url)) {
			free(whole);
			return text;
		}
		free(text);
	}
	return whole;
}

char *sms_text(const struct notification *notification, bool last)
{
	const char *case_id = notification->own_text ? NULL : notification->case_id;
	char *end = mem_printf("%s%.16s%s%s", case_id ? "\n" : "", case_id ? case_id : "",
		     member_is_true(notification->message, "repeated")
			     ? repeat_notice[notification->language]
			     : "",
		     last ? limit_notice[notification->language] : ""),
	     *text = compose_best(notification, end);
	free(end);
	return text;
}

char *sms_text_unlinked(const struct notification *notification, bool last)
{
	struct notification unlinked = *notification;
	if (!unlinked.own_text)
		unlinked.url = unlinked.ack_url = NULL;
	return sms_text(&unlinked, last);
}
