// SPDX-License-Identifier: MIT
/*
 * Makes a request use HTTP/1.1 unless its server offers only HTTP/2. If an HTTP/2 response precedes
 * the request's body, libcurl 7.88 may omit the body and still report success.
 *
 * A server that offers only HTTP/2 either fails the TLS handshake or selects no protocol in it. The
 * request then starts again, before any of it was sent. A server without ALPN selects none either,
 * so those are remembered.
 */
#ifndef QUORATE_PROTO_HTTP1_FIRST_H
#define QUORATE_PROTO_HTTP1_FIRST_H

#include <curl/curl.h>
#include <stdint.h>

/* The most recent origins without ALPN; zeroed at first. */
struct http1_origins {
	uint64_t hash[256];
	size_t n_added;
};

struct http1_first {
	CURL *easy; /* NULL: the transfer chooses its own version */
	struct http1_origins *without_alpn;
	int64_t until_ms;
	bool offers_http2;
};

/* H and WITHOUT_ALPN are borrowed until the transfer ends. TIMEOUT_MS covers both attempts. */
void http1_first_start(
	struct http1_first *h, CURL *easy, struct http1_origins *without_alpn, int64_t timeout_ms);
/* Whether the transfer, which has ended with CODE, is prepared to start again with HTTP/2. */
bool http1_first_repeats(struct http1_first *h, CURLcode code);

#endif
