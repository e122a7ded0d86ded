// SPDX-License-Identifier: MIT
/* Receives the body of an answer: counts, limits and searches it. */
#include "probe/http/http_body.h"

#include "probe/http/http_references.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <math.h>
#include <string.h>

_Static_assert(2 * PATTERNS_MAX <= 32, "a bit per text");
_Static_assert(CHARSET_HEAD_BYTES >= BODY_EXCERPT_MAX_BYTES, "the excerpt is taken from the head");

static bool needs_whole(const struct expect *e)
{
	return e->body_regex.n > 0 || e->body_not_regex.n > 0 || e->json.n > 0 ||
	       e->value.json != NULL || e->value.regex != NULL || e->same.json != NULL ||
	       e->same.regex != NULL || e->same.body;
}

static bool may_hide(const struct strings *texts)
{
	for (size_t i = 0; i < texts->n; i++)
		if (http_references_may_hide(texts->item[i]))
			return true;
	return false;
}

static size_t longest(const struct strings *texts, size_t otherwise)
{
	for (size_t i = 0; i < texts->n; i++) {
		size_t n = strlen(texts->item[i]);
		otherwise = n > otherwise ? n : otherwise;
	}
	return otherwise;
}

void http_body_init(struct http_body *b, const struct expect *expect, size_t max_bytes)
{
	b->expect = expect;
	b->type = NULL;
	b->max_bytes = max_bytes;
	b->bytes = b->tail_bytes = b->head_bytes = b->longest_bytes = 0;
	b->found = 0;
	b->cut = b->endless = false;
	b->judged_us = 0;
	b->total_bytes = UNSET;
	b->needs_whole = expect != NULL && needs_whole(expect);
	b->may_hide = expect != NULL &&
		      (may_hide(&expect->body_contains) || may_hide(&expect->body_not_contains));
	buf_init(&b->whole, max_bytes);
	if (expect != NULL)
		b->longest_bytes =
			longest(&expect->body_contains, longest(&expect->body_not_contains, 0));
	/* Cannot happen, since the schema limits the texts. */
	if (b->longest_bytes > sizeof(b->tail))
		b->longest_bytes = sizeof(b->tail);
}

void http_body_clear(struct http_body *b)
{
	buf_clear(&b->whole);
}

bool http_body_reads(const struct http_body *b)
{
	return b->needs_whole || b->longest_bytes > 0;
}

/* ---- texts */

/* Searches TEXTS. Their bits begin with FIRST. */
static uint32_t find(
	const struct strings *texts, size_t first, const char *data, size_t n, uint32_t found)
{
	for (size_t i = 0; i < texts->n; i++) {
		uint32_t bit = UINT32_C(1) << (first + i);

		if ((found & bit) == 0 &&
			memmem(data, n, texts->item[i], strlen(texts->item[i])) != NULL)
			found |= bit;
	}
	return found;
}

uint32_t http_body_find(const struct expect *expect, const char *data, size_t n, uint32_t found)
{
	found = find(&expect->body_contains, 0, data, n, found);
	return find(&expect->body_not_contains, PATTERNS_MAX, data, n, found);
}

/* Searches DATA, and the place where it joins the data before. Keeps the end, where a text may
 * begin. */
static void search(struct http_body *b, const char *data, size_t n)
{
	size_t keep = b->longest_bytes - 1, head = n < keep ? n : keep;
	char seam[2 * sizeof(b->tail)];
	size_t seam_bytes = b->tail_bytes + head;

	memcpy(seam, b->tail, b->tail_bytes);
	memcpy(seam + b->tail_bytes, data, head);
	if (b->tail_bytes > 0)
		b->found = http_body_find(b->expect, seam, seam_bytes, b->found);
	b->found = http_body_find(b->expect, data, n, b->found);
	if (n >= keep) {
		memcpy(b->tail, data + n - keep, keep);
		b->tail_bytes = keep;
	} else {
		b->tail_bytes = seam_bytes < keep ? seam_bytes : keep;
		memcpy(b->tail, seam + seam_bytes - b->tail_bytes, b->tail_bytes);
	}
}

/* ---- received data */

/* Takes N bytes after the head, which is complete now. With the first of them it is known whether
 * the whole body is needed. */
static void keep(struct http_body *b, const char *data, size_t n, bool first)
{
	if (first && http_body_reads(b) &&
		(b->needs_whole || (b->may_hide && charset_is_markup(b->type)) ||
			charset_of(b->type, b->head, b->head_bytes) != NULL))
		ensure(buf_add(&b->whole, b->head, b->head_bytes) == 0);
	if (b->whole.size_bytes > 0)
		ensure(buf_add(&b->whole, data, n) == 0);
}

int http_body_take(struct http_body *b, const char *data, size_t n)
{
	size_t left = b->max_bytes - b->bytes, room = sizeof(b->head) - b->head_bytes;

	b->cut |= n > left;
	n = n < left ? n : left;
	size_t head = n < room ? n : room;
	memcpy(b->head + b->head_bytes, data, head);
	b->head_bytes += head;
	if (b->longest_bytes > 0)
		search(b, data, n);
	if (n > head)
		keep(b, data + head, n - head, b->bytes <= sizeof(b->head));
	b->bytes += n;
	return b->cut ? -1 : 0;
}

const struct expect *http_body_whole(void)
{
	static char pointer[] = "";
	static struct json_rule rule = {.pointer = pointer, .exists = true};
	static struct expect expect = {.json = {.item = &rule, .n = 1}};

	rule.less = rule.greater = NAN;
	return &expect;
}

const char *http_body_text(const struct http_body *b, size_t *n)
{
	bool short_one = b->whole.size_bytes == 0;

	*n = short_one ? b->head_bytes : b->whole.size_bytes;
	return short_one ? b->head : buf_text(&b->whole);
}

char *http_body_excerpt(const struct http_body *b)
{
	const struct charset *set = charset_of(b->type, b->head, b->head_bytes);
	struct buf text;

	buf_init(&text, CHARSET_GROWTH * sizeof(b->head));
	if (charset_is_idle(set, b->head, utf8_whole(b->head, b->head_bytes)) ||
		charset_decode(set, b->head, b->head_bytes, &text) == -1)
		return utf8_clean(b->head, b->head_bytes, BODY_EXCERPT_MAX_BYTES);
	char *excerpt = utf8_clean(buf_text(&text), text.size_bytes, BODY_EXCERPT_MAX_BYTES);
	buf_clear(&text);
	return excerpt;
}
