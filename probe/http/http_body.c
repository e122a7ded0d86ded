// SPDX-License-Identifier: MIT
/* Receives the body of a response: counts, limits and searches it. */
#include "probe/http/http_body.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

static_assert(CHARSET_HEAD_BYTES >= BODY_EXCERPT_MAX_BYTES, "the excerpt is taken from the head");

static bool has_strings(const struct expect *e)
{
	return e != NULL && (e->body_contains.n > 0 || e->body_not_contains.n > 0);
}

void http_body_init(struct http_body *b, const struct expect *e, size_t max_bytes)
{
	*b = (struct http_body){.expect = e, .max_bytes = max_bytes, .total_bytes = UNSET};
	buf_init(&b->whole, max_bytes);
	buf_init(&b->undeclared, CHARSET_LATE_BYTES);
	if (e == NULL)
		return;
	b->needs_whole = e->body_regex.n > 0 || e->body_not_regex.n > 0 || e->json.n > 0 ||
			 e->value.json != NULL || e->value.regex != NULL;
	if (e->same.json != NULL || e->same.regex != NULL || e->same.body)
		http_body_want(b);
}

void http_body_want(struct http_body *b)
{
	b->needs_whole = b->is_wanted = true;
}

void http_body_allow(
	struct http_body *b, size_t max_bytes, size_t *shared_bytes, size_t shared_max_bytes)
{
	b->extended_max_bytes = max_bytes;
	b->shared_bytes = shared_bytes;
	b->shared_max_bytes = shared_max_bytes;
}

void http_body_clear(struct http_body *b)
{
	buf_clear(&b->whole);
	buf_clear(&b->undeclared);
	http_search_free(b->search);
	b->search = NULL;
	if (b->lent_bytes > 0)
		*b->shared_bytes -= b->lent_bytes;
	b->lent_bytes = 0;
}

bool http_body_reads(const struct http_body *b)
{
	return b->needs_whole || has_strings(b->expect);
}

/* ---- received data */

static const struct charset *set_of(const struct http_body *b)
{
	return b->late_set != NULL ? b->late_set : charset_of(b->type, b->head, b->head_bytes);
}

/* Begins a search with the first N bytes of the body. Returns NULL if the character set cannot be
 * converted. */
static struct http_search *search_from(const struct http_body *b, const char *data, size_t n)
{
	struct http_search *s = http_search_new(b->expect, set_of(b), charset_is_markup(b->type));

	if (s != NULL)
		http_search_feed(s, data, n);
	return s;
}

static void apply_late_set(struct http_body *b)
{
	const char *data = buf_text(&b->undeclared);
	size_t n = b->undeclared.size_bytes;

	b->late_set = charset_of(b->type, data, n);
	if (b->late_set != NULL && has_strings(b->expect)) {
		http_search_free(b->search);
		b->search = search_from(b, data, n);
	}
	buf_clear(&b->undeclared);
}

void http_body_end(struct http_body *b)
{
	if (b->undeclared.size_bytes > 0)
		apply_late_set(b);
}

/* Searches N bytes that come after the head. */
static void search(struct http_body *b, const char *data, size_t n)
{
	size_t room =
		b->undeclared.size_bytes > 0 ? CHARSET_LATE_BYTES - b->undeclared.size_bytes : 0;
	size_t kept = n < room ? n : room;

	if (kept > 0) {
		ensure(buf_add(&b->undeclared, data, kept) == 0);
		if (b->search != NULL)
			http_search_feed(b->search, data, kept);
		if (kept == room)
			apply_late_set(b);
	}
	if (b->search != NULL)
		http_search_feed(b->search, data + kept, n - kept);
}

/* Adds N bytes, which are within the limit. */
static void add(struct http_body *b, const char *data, size_t n)
{
	size_t room = sizeof(b->head) - b->head_bytes, head = n < room ? n : room;
	bool first = b->bytes <= sizeof(b->head); /* no byte has come after the head yet */

	memcpy(b->head + b->head_bytes, data, head);
	b->head_bytes += head;
	b->bytes += n;
	if (n == head)
		return;
	if (first && has_strings(b->expect))
		b->search = search_from(b, b->head, b->head_bytes);
	if (first && http_body_reads(b) && charset_is_undeclared(b->type, b->head, b->head_bytes))
		ensure(buf_add(&b->undeclared, b->head, b->head_bytes) == 0);
	search(b, data + head, n - head);
	if (first && b->needs_whole)
		ensure(buf_add(&b->whole, b->head, b->head_bytes) == 0);
	if (b->needs_whole)
		ensure(buf_add(&b->whole, data + head, n - head) == 0);
}

/* Moves on to the second limit, if there is one and the rest of the body is needed. */
static bool extend(struct http_body *b)
{
	if (b->extended_max_bytes <= b->max_bytes || (!b->is_wanted && http_body_is_decided(b)))
		return false;
	b->extended = true;
	b->max_bytes = b->whole.max_bytes = b->extended_max_bytes;
	return true;
}

static bool borrow(struct http_body *b, size_t n)
{
	b->starved = *b->shared_bytes + n > b->shared_max_bytes;
	if (b->starved)
		return false;
	*b->shared_bytes += n;
	b->lent_bytes += n;
	return true;
}

/* Returns whether more data is accepted. */
static bool feed_body(struct http_body *b, const char *data, size_t n)
{
	do {
		size_t left = b->max_bytes - b->bytes, part = n < left ? n : left;

		/* Strings are cheap to decide at each piece; the other expectations read the whole
		 * body again. */
		if (b->extended && (b->needs_whole ? !borrow(b, part) : http_body_is_decided(b)))
			return false;
		add(b, data, part);
		data += part;
		n -= part;
	} while (n > 0 && extend(b));
	return n == 0;
}

int http_body_take(struct http_body *b, const char *data, size_t n)
{
	if (!b->cut && n > 0)
		b->cut = !feed_body(b, data, n);
	return b->cut ? -1 : 0;
}

/* ---- what was received */

static enum reason not_convertible(const struct http_body *b, char detail[RESULT_DETAIL_MAX_BYTES])
{
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the body is in %s, which this machine cannot convert", charset_name(set_of(b)));
	return REASON_INTERNAL_ERROR;
}

enum reason http_body_found(
	struct http_body *b, uint32_t *found, char detail[RESULT_DETAIL_MAX_BYTES])
{
	*found = 0;
	if (!has_strings(b->expect))
		return REASON_OK;
	bool only_head = b->bytes == b->head_bytes;
	struct http_search *s = only_head ? search_from(b, b->head, b->head_bytes) : b->search;
	if (s == NULL)
		return not_convertible(b, detail);
	if (!b->cut)
		http_search_end(s);
	*found = http_search_found(s);
	if (only_head)
		http_search_free(s);
	return REASON_OK;
}

enum reason http_body_decode(const struct http_body *b, struct buf *decoded, const char **text,
	size_t *n, char detail[RESULT_DETAIL_MAX_BYTES])
{
	static const char mark[] = "\xef\xbb\xbf";
	const struct charset *set = set_of(b);

	*text = http_body_text(b, n);
	if (b->cut)
		*n = utf8_whole(*text, *n);
	if (!charset_needs_no_conversion(set, *text, *n)) {
		buf_init(decoded, CHARSET_GROWTH * *n);
		if (charset_decode(set, *text, *n, decoded) == -1)
			return not_convertible(b, detail);
		*text = buf_text(decoded);
		*n = decoded->size_bytes;
	}
	if (*n >= strlen(mark) && memcmp(*text, mark, strlen(mark)) == 0) {
		*text += strlen(mark);
		*n -= strlen(mark);
	}
	return REASON_OK;
}

const char *http_body_limit(const struct http_body *b, char out[HTTP_BODY_LIMIT_SIZE])
{
	char all[24] = "more";

	if (b->total_bytes > (int64_t)b->bytes)
		snprintf(all, sizeof(all), "%" PRId64, b->total_bytes);
	if (b->starved)
		snprintf(out, HTTP_BODY_LIMIT_SIZE,
			"the probe's memory for bodies beyond body_max was used up after %zu bytes",
			b->bytes);
	else
		snprintf(out, HTTP_BODY_LIMIT_SIZE,
			"this probe reads %zu bytes of one (body_max), and it has %s", b->bytes,
			all);
	return out;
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
	const struct charset *set = set_of(b);
	struct buf text;

	buf_init(&text, CHARSET_GROWTH * sizeof(b->head));
	if (charset_needs_no_conversion(set, b->head, utf8_whole(b->head, b->head_bytes)) ||
		charset_decode(set, b->head, b->head_bytes, &text) == -1)
		return utf8_clean(b->head, b->head_bytes, BODY_EXCERPT_MAX_BYTES);
	char *excerpt = utf8_clean(buf_text(&text), text.size_bytes, BODY_EXCERPT_MAX_BYTES);
	buf_clear(&text);
	return excerpt;
}
