// SPDX-License-Identifier: MIT
/*
 * A text is read as a sequence of pieces: a link, or one character. A piece is escaped, measured,
 * and then added wholly or not at all. Rows and the values in a template take the same path, so no
 * text from a monitor or a target avoids the escaping.
 */
#include "coordinator/notify/channels/chat_text.h"

#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/chat_links.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define TITLE_MAX_CHARS 250
#define ROW_MIN_CHARS   40         /* no row is cut to less */
#define TEXT_MAX_BYTES  (4u << 20) /* the longest message, with every character escaped */

struct writer {
	const struct chat_markup *markup;
	json_t *links; /* of chat_links_new() */
	struct buf out;
	struct buf piece; /* the last one that was read, as the chat gets it */
};

static void writer_init(
	struct writer *w, const struct notification *notification, const struct chat_markup *markup)
{
	*w = (struct writer){.markup = markup, .links = chat_links_new(notification)};
	buf_init(&w->out, TEXT_MAX_BYTES);
	buf_init(&w->piece, TEXT_MAX_BYTES);
}

/* Clears W and returns its text, which the caller frees. */
static char *writer_take(struct writer *w)
{
	json_decref(w->links);
	buf_clear(&w->piece);
	return buf_take(&w->out);
}

static void add(struct buf *out, const char *text)
{
	ensure(buf_add(out, text, strlen(text)) == 0);
}

size_t chat_width(const struct chat_markup *markup, const char *text)
{
	size_t n = 0;
	uint32_t c;
	while (*text) {
		text += utf8_decode(text, &c);
		n += markup->width ? markup->width(c) : c > 0xffff ? 2 : 1;
	}
	return n;
}

/* ---- pieces */

struct reader {
	const char *start, *at;
	bool marked;   /* the text is the result of a template, with marks around its values */
	bool in_value; /* the text at `at` is not the template author's */
};

static struct reader reader_of(const char *text, bool marked)
{
	return (struct reader){.start = text, .at = text, .marked = marked, .in_value = !marked};
}

/* Skips marks. Returns whether a character follows. */
static bool has_more(struct reader *r)
{
	for (; r->marked && (*r->at == NOTIFICATION_VALUE || *r->at == NOTIFICATION_VALUE_END);
		r->at++)
		r->in_value = *r->at == NOTIFICATION_VALUE;
	return *r->at != '\0';
}

static void read_char(struct writer *w, struct reader *r, const char *(*escape)(char c))
{
	uint32_t c;
	size_t n = utf8_decode(r->at, &c);
	const char *escaped = escape ? escape(*r->at) : NULL;
	ensure(buf_add(&w->piece, escaped ? escaped : r->at, escaped ? strlen(escaped) : n) == 0);
	r->at += n;
}

static void read_percent_encoded(struct writer *w, struct reader *r)
{
	ensure(buf_printf(&w->piece, "%%%02X", (unsigned char)*r->at++) == 0);
}

/* Reads a permitted link of N bytes. Mattermost finds "@channel" also inside of a URL. */
static void read_link(struct writer *w, struct reader *r, size_t n)
{
	for (const char *end = r->at + n; r->at < end;)
		if (*r->at == '@')
			read_percent_encoded(w, r);
		else
			read_char(w, r, w->markup->escape_in_links);
}

/* Reads a URL that the author of a template has begun. The values in it are encoded, so that they
 * cannot end it. */
static void read_own_link(struct writer *w, struct reader *r)
{
	while (has_more(r) && (r->in_value || chat_links_is_url_char(*r->at)))
		if (!r->in_value)
			read_char(w, r, NULL);
		else if (*r->at != '@' && chat_links_is_url_char(*r->at))
			read_char(w, r, w->markup->escape_in_links);
		else
			read_percent_encoded(w, r);
}

static bool is_letter(char c)
{
	return isalpha((unsigned char)c) || (unsigned char)c >= 0x80;
}

/* Whether R is at the colon of "://", or at a dot before what may be a top-level domain. */
static bool is_in_address(const struct reader *r)
{
	const char *c = r->at;
	if (c == r->start || isspace((unsigned char)c[-1]))
		return false;
	return url_find_authority(c, 3) || (c[0] == '.' && is_letter(c[1]) && is_letter(c[2]));
}

static void read_value(struct writer *w, struct reader *r)
{
	bool in_word = r->at > r->start && isalnum((unsigned char)r->at[-1]);
	size_t link_bytes = in_word ? 0 : chat_links_match(w->links, r->at);
	if (link_bytes > 0) {
		read_link(w, r, link_bytes);
		return;
	}
	bool split = is_in_address(r), is_plain = w->markup->has_plain_snake_case && in_word &&
						  *r->at == '_' && isalnum((unsigned char)r->at[1]);
	read_char(w, r, is_plain ? NULL : w->markup->escape);
	if (split)
		add(&w->piece, w->markup->separator ? w->markup->separator : "\u200b");
}

/* Reads the next piece into W. Returns false at the end of the text. */
static bool read_piece(struct writer *w, struct reader *r)
{
	if (!has_more(r))
		return false;
	buf_reset(&w->piece);
	if (r->in_value)
		read_value(w, r);
	else if (url_is_http(r->at))
		read_own_link(w, r);
	else
		read_char(w, r, NULL);
	return true;
}

/* ---- one text */

static size_t measure(struct writer *w, struct reader r)
{
	size_t chars = 0;
	while (read_piece(w, &r))
		chars += chat_width(w->markup, buf_text(&w->piece));
	return chars;
}

/* Adds the text of R in at most MAX_CHARS, which include the ellipsis. */
static void add_cut(struct writer *w, struct reader r, size_t max_chars)
{
	const char *ellipsis = w->markup->ellipsis ? w->markup->ellipsis : "…";
	size_t used = measure(w, r) <= max_chars ? 0 : chat_width(w->markup, ellipsis);
	while (read_piece(w, &r)) {
		used += chat_width(w->markup, buf_text(&w->piece));
		if (used > max_chars) {
			add(&w->out, ellipsis);
			return;
		}
		add(&w->out, buf_text(&w->piece));
	}
}

char *chat_escape(const struct notification *notification, const struct chat_markup *markup,
	const char *text, enum chat_source source)
{
	struct writer w;
	writer_init(&w, notification, markup);
	add_cut(&w, reader_of(text, source == CHAT_TEMPLATE), markup->max_chars);
	return writer_take(&w);
}

char *chat_title(const struct notification *notification, const struct chat_markup *markup)
{
	struct chat_markup shorter = *markup;
	shorter.max_chars = TITLE_MAX_CHARS;
	char *plain = notification_title(notification),
	     *title = chat_escape(notification, &shorter, plain, CHAT_VALUE);
	free(plain);
	return title;
}

/* ---- the whole text */

/* The length budget of the headline and of each row. */
struct shares {
	size_t chars[NOTIFICATION_ROWS_MAX + 1], n, total;
	bool has_optional_rows;
};

/* Cuts the excess from the longest texts. The others, such as the case, stay whole. */
static void shorten(struct shares *s, size_t max_chars)
{
	while (s->total > max_chars) {
		size_t longest = 0, over = s->total - max_chars, old;
		for (size_t i = 1; i < s->n; i++)
			if (s->chars[i] > s->chars[longest])
				longest = i;
		old = s->chars[longest];
		if (old <= ROW_MIN_CHARS)
			return;
		s->chars[longest] = old > over + ROW_MIN_CHARS ? old - over : ROW_MIN_CHARS;
		s->total -= old - s->chars[longest];
	}
}

/* The length of the line "LABEL: TEXT" with its line break, where TEXT has CHARS. */
static size_t row_chars(const struct writer *w, const char *label, size_t chars)
{
	return chat_width(w->markup, "\n: ") + chat_width(w->markup, label) + chars;
}

static size_t link_chars(struct writer *w, const char *label, const char *url)
{
	return url ? row_chars(w, label, measure(w, reader_of(url, false))) : 0;
}

static size_t repeated_chars(const struct writer *w, const struct notification *notification)
{
	const char *text = notification->repeated;
	return text ? chat_width(w->markup, "\n") + chat_width(w->markup, text) : 0;
}

static struct shares allot_lengths(
	struct writer *w, const struct notification *notification, bool has_optional_rows)
{
	struct shares s = {.n = notification->n + 1, .has_optional_rows = has_optional_rows};
	s.chars[0] = measure(w, reader_of(notification->headline, false));
	s.total = s.chars[0] + 1;
	for (size_t i = 0; i < notification->n; i++) {
		if (notification->row[i].is_optional && !has_optional_rows)
			continue;
		s.chars[i + 1] = measure(w, reader_of(notification->row[i].text, false));
		s.total += row_chars(w, notification->row[i].label, s.chars[i + 1]);
	}
	s.total += link_chars(w, notification->ack_label, notification->ack_url) +
		   link_chars(w, notification->url_label, notification->url) +
		   repeated_chars(w, notification);
	shorten(&s, w->markup->max_chars);
	return s;
}

static void add_row(struct writer *w, const char *label, const char *text, size_t max_chars)
{
	ensure(buf_printf(&w->out, "\n%s: ", label) == 0);
	add_cut(w, reader_of(text, false), max_chars);
}

static void add_usual_text(struct writer *w, const struct notification *notification)
{
	struct shares s = allot_lengths(w, notification, true);
	if (s.total > w->markup->max_chars)
		s = allot_lengths(w, notification, false);
	add_cut(w, reader_of(notification->headline, false), s.chars[0]);
	for (size_t i = 0; i < notification->n; i++)
		if (s.has_optional_rows || !notification->row[i].is_optional)
			add_row(w, notification->row[i].label, notification->row[i].text,
				s.chars[i + 1]);
	if (notification->ack_url)
		add_row(w, notification->ack_label, notification->ack_url, SIZE_MAX);
	if (notification->url)
		add_row(w, notification->url_label, notification->url, SIZE_MAX);
}

/* A template such as {{text}} ends with the link to acknowledge, which a cut must not remove. */
static void add_own_text(struct writer *w, const struct notification *notification)
{
	const char *link = notification->ack_url;
	struct reader text = reader_of(notification->own_text, true);
	size_t max_chars = w->markup->max_chars - repeated_chars(w, notification),
	       link_row_chars = link_chars(w, notification->ack_label, link);
	const char *link_at = link ? strstr(notification->own_text, link) : NULL;

	if (!link_at || measure(w, text) <= max_chars ||
		link_row_chars + ROW_MIN_CHARS > max_chars) {
		add_cut(w, text, max_chars);
		return;
	}
	char *before = mem_strndup(
		notification->own_text, (size_t)(link_at - notification->own_text) + strlen(link));
	bool survives = measure(w, reader_of(before, true)) + ROW_MIN_CHARS <= max_chars;

	free(before);
	add_cut(w, text, survives ? max_chars : max_chars - link_row_chars);
	if (!survives)
		add_row(w, notification->ack_label, link, SIZE_MAX);
}

char *chat_text(const struct notification *notification, const struct chat_markup *markup)
{
	struct writer w;
	writer_init(&w, notification, markup);
	if (notification->own_text)
		add_own_text(&w, notification);
	else
		add_usual_text(&w, notification);
	if (notification->repeated && !strstr(buf_text(&w.out), notification->repeated))
		ensure(buf_printf(&w.out, "\n%s", notification->repeated) == 0);
	return writer_take(&w);
}
