// SPDX-License-Identifier: MIT
/*
 * Searches a body for the strings of body_contains and body_not_contains while it arrives. The
 * memory does not grow with the body, and the result does not depend on how the body is divided
 * into pieces. The strings are also found in another character set than UTF-8 (http_charset.h), and
 * in HTML that writes them with references (html_references.h).
 */
#ifndef QUORATE_PROBE_HTTP_SEARCH_H
#define QUORATE_PROBE_HTTP_SEARCH_H

#include "probe/http/http_charset.h"
#include "quorate/monitor.h"

struct http_search;

/* EXPECT is borrowed. MARKUP: the body is HTML or XML. Returns NULL if this machine cannot convert
 * from SET. */
struct http_search *http_search_new(
	const struct expect *expect, const struct charset *set, bool markup);
void http_search_free(struct http_search *s);
void http_search_feed(struct http_search *s, const char *data, size_t n);
/* The body is complete. May be called again. */
void http_search_end(struct http_search *s);
/* A bit for each string that was found so far: first those of body_contains, and from PATTERNS_MAX
 * on those of body_not_contains. */
uint32_t http_search_found(const struct http_search *s);

#endif
