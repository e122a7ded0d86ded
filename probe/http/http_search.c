// SPDX-License-Identifier: MIT
/*
 * A body has up to four readings: as it arrives and converted to UTF-8, each with and without its
 * references. Whether the declared character set is true shows only at the end, so both forms are
 * searched.
 */
#include "probe/http/http_search.h"

#include "proto/base/html_references.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define PIECE_BYTES 16384
/* A converted piece, and what the piece before has left. */
#define BUFFER_BYTES (2 * CHARSET_GROWTH * (size_t)PIECE_BYTES)

static_assert(2 * PATTERNS_MAX <= 32, "a bit per string");

/* The body as UTF-8, in one of its two forms. */
struct text {
	/* The end of the text so far, because a string may be divided between two pieces: as it is
	 * written, and with characters in place of references. */
	struct buf written, visible;
	struct buf pending; /* not in `visible` yet, because a reference may be incomplete */
	uint32_t found;
};

struct http_search {
	const struct expect *expect;
	size_t longest_bytes;
	bool undoes_references;
	struct charset_reader *reader; /* NULL: the body is UTF-8 */
	struct buf piece;              /* the output of `reader` */
	struct text received, converted;
};

static uint32_t find(
	const struct strings *strings, size_t first, const struct buf *window, uint32_t found)
{
	for (size_t i = 0; i < strings->n; i++) {
		uint32_t bit = UINT32_C(1) << (first + i);
		const char *wanted = strings->item[i];

		if ((found & bit) == 0 && memmem(buf_text(window), window->size_bytes, wanted,
						  strlen(wanted)) != NULL)
			found |= bit;
	}
	return found;
}

static void keep_last(struct buf *b, size_t n)
{
	if (b->size_bytes <= n)
		return;
	memmove(b->data, b->data + b->size_bytes - n, n + 1); /* includes the NUL */
	b->size_bytes = n;
}

static void search_window(const struct http_search *s, struct text *t, struct buf *window)
{
	t->found = find(&s->expect->body_contains, 0, window, t->found);
	t->found = find(&s->expect->body_not_contains, PATTERNS_MAX, window, t->found);
	keep_last(window, s->longest_bytes);
}

static void search_text(
	const struct http_search *s, struct text *t, const char *data, size_t n, bool last)
{
	ensure(buf_add(&t->written, data, n) == 0);
	search_window(s, t, &t->written);
	if (!s->undoes_references)
		return;
	ensure(buf_add(&t->pending, data, n) == 0);
	data = buf_text(&t->pending);
	n = last ? t->pending.size_bytes : html_references_whole(data, t->pending.size_bytes);
	if (!html_references_undo(data, n, &t->visible))
		ensure(buf_add(&t->visible, data, n) == 0);
	keep_last(&t->pending, t->pending.size_bytes - n);
	search_window(s, t, &t->visible);
}

static void search_piece(struct http_search *s, const char *data, size_t n, bool last)
{
	search_text(s, &s->received, data, n, last);
	if (s->reader == NULL)
		return;
	buf_reset(&s->piece);
	charset_reader_feed(s->reader, data, n, last, &s->piece);
	search_text(s, &s->converted, buf_text(&s->piece), s->piece.size_bytes, last);
}

void http_search_feed(struct http_search *s, const char *data, size_t n)
{
	for (size_t at = 0; at < n; at += PIECE_BYTES)
		search_piece(s, data + at, n - at < PIECE_BYTES ? n - at : PIECE_BYTES, false);
}

void http_search_end(struct http_search *s)
{
	search_piece(s, "", 0, true);
}

uint32_t http_search_found(const struct http_search *s)
{
	return s->reader == NULL || charset_reader_is_ignored(s->reader) ? s->received.found
									 : s->converted.found;
}

static void note_strings(struct http_search *s, const struct strings *strings, bool markup)
{
	for (size_t i = 0; i < strings->n; i++) {
		size_t n = strlen(strings->item[i]);

		s->longest_bytes = n > s->longest_bytes ? n : s->longest_bytes;
		s->undoes_references |= markup && html_references_may_hide(strings->item[i]);
	}
}

static void text_init(struct text *t, size_t max_bytes)
{
	buf_init(&t->written, max_bytes);
	buf_init(&t->visible, max_bytes);
	buf_init(&t->pending, max_bytes);
}

static void text_clear(struct text *t)
{
	buf_clear(&t->written);
	buf_clear(&t->visible);
	buf_clear(&t->pending);
}

struct http_search *http_search_new(
	const struct expect *expect, const struct charset *set, bool markup)
{
	struct charset_reader *reader = set != NULL ? charset_reader_new(set) : NULL;

	if (set != NULL && reader == NULL)
		return NULL;
	struct http_search *s = mem_alloc(sizeof(*s));
	s->expect = expect;
	s->reader = reader;
	note_strings(s, &expect->body_contains, markup);
	note_strings(s, &expect->body_not_contains, markup);
	buf_init(&s->piece, BUFFER_BYTES);
	text_init(&s->received, BUFFER_BYTES + s->longest_bytes);
	text_init(&s->converted, BUFFER_BYTES + s->longest_bytes);
	return s;
}

void http_search_free(struct http_search *s)
{
	if (s == NULL)
		return;
	charset_reader_free(s->reader);
	buf_clear(&s->piece);
	text_clear(&s->received);
	text_clear(&s->converted);
	free(s);
}
