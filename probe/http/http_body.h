// SPDX-License-Identifier: MIT
/*
 * The body of an answer. While it arrives it is counted and limited, its beginning is kept for
 * people, and expected texts are searched in it. In UTF-8 that needs no copy of the body. For
 * patterns, JSON, numbers, other character sets and texts that HTML may write differently, the
 * whole body is kept, up to the limit. What comes after the limit is not read. It matters only if
 * an expectation cannot be decided without it.
 */
#ifndef QUORATE_PROBE_HTTP_BODY_H
#define QUORATE_PROBE_HTTP_BODY_H

#include "probe/http/http_charset.h"
#include "proto/base/buf.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

struct http_body {
	const struct expect *expect; /* borrowed; NULL: nothing is searched */
	/* Content-Type of the answer, borrowed; NULL: there is none. */
	const char *type;
	size_t bytes, max_bytes; /* bytes read, after decompression, and their limit */
	bool cut;                /* the body is longer than the limit */
	bool endless; /* it is a stream, which is cut as soon as it can be judged (http_stream.c) */
	int64_t judged_us;   /* time spent on trying that */
	int64_t total_bytes; /* as the answer itself says; UNSET: it does not say */
	uint32_t found;      /* result of http_body_find() if the body is UTF-8 */
	/* The end of the data so far, because a text may be divided between two pieces. */
	char tail[PATTERN_MAX_BYTES];
	size_t tail_bytes, longest_bytes;
	char head[CHARSET_HEAD_BYTES]; /* the beginning of the body */
	size_t head_bytes;
	bool needs_whole; /* needed whole, whatever its character set is */
	bool may_hide;    /* HTML may write an expected text differently (see http_references.h) */
	/* The body as it arrived. Empty if `head` has all of it, or if it is not needed. */
	struct buf whole;
};

void http_body_init(struct http_body *b, const struct expect *expect, size_t max_bytes);
void http_body_clear(struct http_body *b);
/* Whether the content has to meet an expectation. */
bool http_body_reads(const struct http_body *b);
/* Takes N bytes. Returns 0, or -1 when the limit is reached and no more data should arrive. `type`
 * must be set before. */
MUST_CHECK int http_body_take(struct http_body *b, const char *data, size_t n);
/* An expectation for which all of the body is kept, for callers that read it by themselves; and all of it. */
const struct expect *http_body_whole(void);
const char *http_body_text(const struct http_body *b, size_t *n);
/* The body as UTF-8 without a byte order mark, in *TEXT and *N. DECODED, an empty buffer, holds it if the
 * body has another character set; the caller clears it. Returns OK, or why it cannot be read. */
enum reason http_body_decode(const struct http_body *b, struct buf *decoded, const char **text,
	size_t *n, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Searches the N bytes at DATA. Returns FOUND with an additional bit for each text that was found:
 * first those of body_contains, and from PATTERNS_MAX on those of body_not_contains. */
uint32_t http_body_find(const struct expect *expect, const char *data, size_t n, uint32_t found);
/* Returns the beginning of the body as UTF-8, for people. The caller frees it. */
char *http_body_excerpt(const struct http_body *b);
/* Returns OK, or why the body is not as expected, with a DETAIL. *VALUE is the number in the body;
 * NAN: there is none. */
enum reason http_body_judge(
	const struct http_body *b, double *value, char detail[RESULT_DETAIL_MAX_BYTES]);

#endif
