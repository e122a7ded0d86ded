// SPDX-License-Identifier: MIT
/*
 * Remembers the requests of a chain of redirects to find loops. A loop is the same request again,
 * with the same method, URL, body and cookies. The same URL alone is no loop: a form may respond to
 * a POST with a redirect to itself, and a page that has set a cookie may redirect back.
 */
#ifndef QUORATE_PROBE_HTTP_TRAIL_H
#define QUORATE_PROBE_HTTP_TRAIL_H

#include "quorate/limits.h"
#include "quorate/monitor.h"

#include <curl/curl.h>
#include <stdint.h>

struct http_step {
	uint64_t url, cookies; /* hashes */
	enum http_method method;
	bool with_body;
};

/* Embedded in the state of a check, and zeroed before its use. */
struct http_trail {
	struct http_step step[HOPS_MAX + 1];
	int n;
	bool has_returned; /* some request was there before */
};

/* Adds the next request. EASY is the transfer before, whose cookies will be sent; NULL: there was
 * none. Returns how often the same request was made before. */
int http_trail_add(
	struct http_trail *trail, const char *url, int method, bool with_body, CURL *easy);

#endif
