// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/chat_text.h"

#include "coordinator/explain/bulletin_template.h"
#include "proto/base/buf.h"
#include "proto/base/html.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <string.h>

#define ELLIPSIS       "…"
#define ROW_MIN_CHARS  40 /* no row is cut to less */
#define TEXT_MAX_BYTES (1u << 20)
#define BLANKS         " \n"

/* ---- markup */

/* Slack acts upon three characters only, since its messages say "mrkdwn": false (docs.slack.dev, "Formatting text"). */
static const char *escape_slack(char c)
{
	return c == '"' ? NULL : html_replacement(c, 0);
}

/* In Markdown a backslash takes the meaning of a character away. It does not help against "@all", which calls everybody:
 * there a character without width stands behind the "@". */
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

/* Chatwork acts upon words in brackets, such as [toall], and has no way to take their meaning away. So a character without
 * width stands behind the bracket. */
static const char *escape_chatwork(char c)
{
	return c == '[' ? "[\u200b" : NULL;
}

static const char *keep(char c UNUSED)
{
	return NULL;
}

/* Slack splits longer messages, and so does Mattermost if its database is an old one. */
const struct chat_markup chat_slack = {4000, escape_slack, escape_slack},
			 chat_markdown = {4000, escape_markdown, keep},
			 chat_discord = {2000, escape_markdown, keep},
			 chat_chatwork = {4000, escape_chatwork, keep},
			 chat_plain = {4000, keep, keep}, chat_lineworks = {2000, keep, keep};

/* ---- rows */

struct writer {
	const struct chat_markup *markup;
	struct buf out;
	size_t left_chars; /* in this row */
};

static size_t count_chars(const char *text)
{
	size_t n = 0;
	uint32_t c;
	for (; *text; text += utf8_decode(text, &c))
		n += (unsigned char)*text >= 0xf0 ? 2 : 1;
	return n;
}

static void add(struct writer *w, const char *text, size_t size_bytes)
{
	ensure(buf_add(&w->out, text, size_bytes) == 0);
}

/* The first character of TEXT as the chat wants it, in OUT. Returns its length in TEXT. */
static size_t escape_one(const struct chat_markup *markup, const char *text, bool link, char out[8])
{
	uint32_t c;
	size_t n = utf8_decode(text, &c);
	const char *escaped = link ? markup->escape_in_links(*text) : markup->escape(*text);
	memset(out, 0, 8);
	memcpy(out, escaped ? escaped : text, escaped ? strlen(escaped) : n);
	return n;
}

static size_t escaped_chars(const struct chat_markup *markup, const char *text, size_t n, bool link)
{
	size_t chars = 0;
	char one[8];
	for (const char *end = text + n; text < end;) {
		text += escape_one(markup, text, link, one);
		chars += count_chars(one);
	}
	return chars;
}

static bool is_link(const char *word, size_t n)
{
	return memmem(word, n, "://", 3) != NULL;
}

/* Adds as much of a word as there is room for, but a link wholly or not at all. Returns whether all of it is there. */
static bool add_word(struct writer *w, const char *word, size_t n)
{
	bool link = is_link(word, n);
	char one[8];
	if (link && escaped_chars(w->markup, word, n, link) > w->left_chars)
		return false;
	for (const char *end = word + n; word < end;) {
		word += escape_one(w->markup, word, link, one);
		size_t chars = count_chars(one);
		if (chars > w->left_chars)
			return false;
		w->left_chars -= chars;
		add(w, one, strlen(one));
	}
	return true;
}

static size_t text_chars(const struct chat_markup *markup, const char *text)
{
	size_t chars = 0;
	while (*text) {
		size_t n = strcspn(text, BLANKS);
		if (n == 0)
			n = strspn(text, BLANKS);
		chars += escaped_chars(markup, text, n, is_link(text, n));
		text += n;
	}
	return chars;
}

/* Adds TEXT in at most MAX_CHARS, of which the ellipsis is one. */
static void add_cut(struct writer *w, const char *text, size_t max_chars)
{
	bool whole = text_chars(w->markup, text) <= max_chars;
	w->left_chars = whole ? SIZE_MAX : max_chars - 1;
	while (*text) {
		size_t n = strcspn(text, BLANKS);
		if (n == 0)
			n = strspn(text, BLANKS);
		if (!add_word(w, text, n)) {
			add(w, ELLIPSIS, strlen(ELLIPSIS));
			return;
		}
		text += n;
	}
}

/* ---- the whole text */

/* How long each text may be: the headline and the rows. */
struct shares {
	size_t chars[BULLETIN_ROWS_MAX + 1], n, total;
};

/* Takes what is too much from the longest texts. The others, such as the case, stay whole. */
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

static struct shares share_out(const struct bulletin *bulletin, const struct chat_markup *markup)
{
	struct shares s = {.n = bulletin->n + 1};
	s.chars[0] = text_chars(markup, bulletin->headline);
	s.total = s.chars[0] + 1;
	for (size_t i = 0; i < bulletin->n; i++) {
		s.chars[i + 1] = text_chars(markup, bulletin->row[i].text);
		s.total += s.chars[i + 1] + count_chars(bulletin->row[i].label) + 3;
	}
	if (bulletin->ack_url)
		s.total += text_chars(markup, bulletin->ack_url) +
			   count_chars(bulletin->ack_label) + 3;
	if (bulletin->url)
		s.total += text_chars(markup, bulletin->url) + count_chars(bulletin->url_label) + 3;
	if (bulletin->repeated)
		s.total += count_chars(bulletin->repeated) + 1;
	shorten(&s, markup->max_chars);
	return s;
}

static void add_row(struct writer *w, const char *label, const char *text, size_t chars)
{
	ensure(buf_printf(&w->out, "\n%s: ", label) == 0);
	add_cut(w, text, chars);
}

/* ---- a text of the channel's own */

/* A word of a template's result, in which some parts are values. Only these are escaped: the markup around them is the author's. */
struct own_word {
	const char *text;
	size_t n;
	bool in_value; /* at its beginning */
	bool link;
};

/* Goes through the characters of WORD as the chat gets them, and adds them to W, or only counts them (W NULL), as long as there is
 * room. Returns how many characters were used; *WHOLE: whether that was all. */
static size_t walk_word(const struct own_word *word, const struct chat_markup *markup,
	struct writer *w, size_t room_chars, bool *whole)
{
	bool in_value = word->in_value;
	size_t used = 0, n;
	char one[8];
	for (const char *c = word->text, *end = c + word->n; c < end; c += n) {
		uint32_t decoded;
		n = utf8_decode(c, &decoded);
		if (*c == BULLETIN_VALUE || *c == BULLETIN_VALUE_END) {
			in_value = *c == BULLETIN_VALUE;
			continue;
		}
		memset(one, 0, sizeof(one));
		if (in_value)
			(void)escape_one(markup, c, word->link, one);
		else
			memcpy(one, c, n);
		*whole = used + count_chars(one) <= room_chars;
		if (!*whole)
			return used;
		used += count_chars(one);
		if (w)
			add(w, one, strlen(one));
	}
	*whole = true;
	return used;
}

/* Adds TEXT, or as much of it as MAX_CHARS have room for. W NULL: only looks whether it fits. */
static bool walk_text(
	const char *text, const struct chat_markup *markup, struct writer *w, size_t max_chars)
{
	struct own_word word = {.text = text};
	bool whole = true;
	while (*word.text) {
		word.n = strcspn(word.text, BLANKS);
		if (word.n == 0)
			word.n = strspn(word.text, BLANKS);
		word.link = is_link(word.text, word.n);
		size_t used = walk_word(&word, markup, NULL, max_chars, &whole);
		if (whole || !word.link)
			(void)walk_word(&word, markup, w, max_chars, &whole);
		if (!whole)
			return false;
		max_chars -= used;
		for (size_t i = 0; i < word.n; i++)
			if (word.text[i] == BULLETIN_VALUE || word.text[i] == BULLETIN_VALUE_END)
				word.in_value = word.text[i] == BULLETIN_VALUE;
		word.text += word.n;
	}
	return true;
}

static char *own_text(const struct bulletin *bulletin, const struct chat_markup *markup)
{
	struct writer w = {.markup = markup};
	const char *repeated = bulletin->repeated;
	size_t room_chars = markup->max_chars - (repeated ? count_chars(repeated) + 1 : 0);
	buf_init(&w.out, TEXT_MAX_BYTES);
	if (walk_text(bulletin->own_text, markup, NULL, room_chars))
		(void)walk_text(bulletin->own_text, markup, &w, room_chars);
	else {
		(void)walk_text(bulletin->own_text, markup, &w, room_chars - 1);
		add(&w, ELLIPSIS, strlen(ELLIPSIS));
	}
	if (repeated && !strstr(buf_text(&w.out), repeated))
		ensure(buf_printf(&w.out, "\n%s", repeated) == 0);
	return buf_take(&w.out);
}

char *chat_text(const struct bulletin *bulletin, const struct chat_markup *markup)
{
	if (bulletin->own_text)
		return own_text(bulletin, markup);
	struct shares s = share_out(bulletin, markup);
	struct writer w = {.markup = markup};
	buf_init(&w.out, TEXT_MAX_BYTES);
	add_cut(&w, bulletin->headline, s.chars[0]);
	for (size_t i = 0; i < bulletin->n; i++)
		add_row(&w, bulletin->row[i].label, bulletin->row[i].text, s.chars[i + 1]);
	if (bulletin->ack_url)
		add_row(&w, bulletin->ack_label, bulletin->ack_url,
			text_chars(markup, bulletin->ack_url));
	if (bulletin->url)
		add_row(&w, bulletin->url_label, bulletin->url, text_chars(markup, bulletin->url));
	if (bulletin->repeated)
		ensure(buf_printf(&w.out, "\n%s", bulletin->repeated) == 0);
	return buf_take(&w.out);
}
