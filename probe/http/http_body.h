// SPDX-License-Identifier: MIT
/*
 * The body of a response. While it arrives it is counted and limited, its beginning is kept as an
 * excerpt, and expected strings are searched in it (http_search.h). Only for regular expressions,
 * JSON and values is the whole body kept.
 *
 * Reading stops at a first limit. If an expectation is undecided there, a body that may be extended
 * is read on, up to a second limit. An expectation that is still undecided is no failure of the
 * target, but internal.limit.
 */
#ifndef QUORATE_PROBE_HTTP_BODY_H
#define QUORATE_PROBE_HTTP_BODY_H

#include "probe/http/http_search.h"
#include "proto/base/buf.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

struct http_body {
	const struct expect *expect; /* borrowed; NULL: nothing is searched */
	/* Content-Type of the response, borrowed; NULL: there is none. */
	const char *type;
	size_t bytes, max_bytes;   /* bytes read, after decompression, and their present limit */
	size_t extended_max_bytes; /* the second limit; 0: there is none */
	/* The memory that all extended bodies share: see http_body_allow(). `lent_bytes` of it are
	 * this body's. */
	size_t *shared_bytes, shared_max_bytes, lent_bytes;
	bool extended; /* `max_bytes` is the second limit */
	bool cut;      /* the rest of the body was not read */
	bool starved;  /* it was cut because the shared memory was used up */
	/* It is a stream, which is cut as soon as it can be evaluated (http_stream.c). */
	bool endless;
	int64_t evaluation_us;         /* time spent on those evaluations */
	int64_t total_bytes;           /* as declared by the response; UNSET: not declared */
	char head[CHARSET_HEAD_BYTES]; /* the beginning of the body */
	size_t head_bytes;
	/* Begins after the head, which declares the character set. NULL until then, or if there are
	 * no strings to search. */
	struct http_search *search;
	/*
	 * If the head declares no character set, up to CHARSET_LATE_BYTES are kept, to be searched
	 * again in a set that they declare. `late_set` is that set; NULL: there is none, or it is
	 * not known yet.
	 */
	struct buf undeclared;
	const struct charset *late_set;
	bool needs_whole;
	bool is_wanted; /* the caller reads the body itself, so its end is never decided early */
	/* The body as it arrived. Empty if `head` has all of it, or if it is not needed. */
	struct buf whole;
};

void http_body_init(struct http_body *b, const struct expect *expect, size_t max_bytes);
/* Keeps the whole body for the caller, whatever is expected of it. */
void http_body_want(struct http_body *b);
/* Sets the second limit. What B keeps beyond the first one is added to *SHARED_BYTES (borrowed)
 * until http_body_clear(), and that sum stays within SHARED_MAX_BYTES. */
void http_body_allow(
	struct http_body *b, size_t max_bytes, size_t *shared_bytes, size_t shared_max_bytes);
void http_body_clear(struct http_body *b);
/* Whether the content has to meet an expectation. */
bool http_body_reads(const struct http_body *b);
/* No more data will arrive. Applies a character set that was declared after the head.
 * http_body_judge() calls it. */
void http_body_end(struct http_body *b);
/* Processes N bytes. Returns 0, or -1 when the body is cut and no more data should arrive. `type`
 * must be set before. */
MUST_CHECK int http_body_take(struct http_body *b, const char *data, size_t n);
/* http_body_whole() returns an expectation that keeps the whole body, for callers that read it
 * themselves. http_body_text() returns that body. */
const struct expect *http_body_whole(void);
const char *http_body_text(const struct http_body *b, size_t *n);
/*
 * The body as UTF-8 without a byte order mark, in *TEXT and *N. DECODED, an empty buffer, holds it
 * if the body has another character set; the caller clears it. Returns OK, or why it cannot be
 * read.
 */
enum reason http_body_decode(const struct http_body *b, struct buf *decoded, const char **text,
	size_t *n, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Sets *FOUND as http_search_found() does. A body that is not cut counts as complete. Returns OK,
 * or why it cannot be read. */
enum reason http_body_found(
	struct http_body *b, uint32_t *found, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Returns the beginning of the body as UTF-8, for the result. The caller frees it. */
char *http_body_excerpt(const struct http_body *b);
/* Names the limit at which the body was cut, as a part of a sentence. Returns OUT. */
#define HTTP_BODY_LIMIT_SIZE 128
const char *http_body_limit(const struct http_body *b, char out[HTTP_BODY_LIMIT_SIZE]);

/* ---- http_body_judge.c */

/* Returns OK, or why the body is not as expected, with a DETAIL. *VALUE is the number in the body;
 * NAN: there is none. */
enum reason http_body_judge(
	struct http_body *b, double *value, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Whether the rest of a body that is still arriving cannot change the verdict. */
bool http_body_is_decided(struct http_body *b);

#endif
