// SPDX-License-Identifier: MIT
#include "proto/http1_first.h"

#include "proto/base/clock.h"
#include "proto/base/url.h"
#include "proto/http_request.h"
#include "quorate/id.h"

#include <openssl/ssl.h>
#include <stdlib.h>

static bool is_tls_without_protocol(CURL *easy)
{
	const struct curl_tlssessioninfo *tls = NULL;
	const unsigned char *protocol;
	unsigned size_bytes;

	if (curl_easy_getinfo(easy, CURLINFO_TLS_SSL_PTR, &tls) != CURLE_OK ||
		tls->backend != CURLSSLBACKEND_OPENSSL || tls->internals == NULL)
		return false;
	SSL_get0_alpn_selected(tls->internals, &protocol, &size_bytes);
	return size_bytes == 0;
}

static uint64_t hash_origin(CURL *easy)
{
	const char *url = "";

	(void)curl_easy_getinfo(easy, CURLINFO_EFFECTIVE_URL, &url);
	const struct url_part part = url_split(url).host_port;
	char *origin = mem_strndup(part.at, part.n);
	uint64_t hash = hash_text(origin);
	free(origin);
	return hash;
}

/* Runs after the handshake, and before the request is sent. */
static int connected_cb(void *arg, char *peer UNUSED, char *local UNUSED, int peer_port UNUSED,
	int local_port UNUSED)
{
	const struct http1_first *h = arg;
	struct http1_origins *known = h->without_alpn;

	if (!is_tls_without_protocol(h->easy))
		return CURL_PREREQFUNC_OK;
	uint64_t hash = hash_origin(h->easy);
	for (size_t i = 0; i < ARRAY_LEN(known->hash); i++)
		if (known->hash[i] == hash)
			return CURL_PREREQFUNC_OK;
	if (!h->offers_http2)
		return CURL_PREREQFUNC_ABORT;
	known->hash[known->n_added++ % ARRAY_LEN(known->hash)] = hash;
	return CURL_PREREQFUNC_OK;
}

void http1_first_start(
	struct http1_first *h, CURL *easy, struct http1_origins *without_alpn, int64_t timeout_ms)
{
	*h = (struct http1_first){.easy = easy,
		.without_alpn = without_alpn,
		.until_ms = clock_now_ms() + timeout_ms};
	CURL_SET(easy, HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	CURL_SET(easy, PREREQFUNCTION, connected_cb);
	CURL_SET(easy, PREREQDATA, h);
}

bool http1_first_repeats(struct http1_first *h, CURLcode code)
{
	if (h->easy == NULL || h->offers_http2)
		return false;
	if (code != CURLE_SSL_CONNECT_ERROR && code != CURLE_ABORTED_BY_CALLBACK)
		return false;
	int64_t left_ms = h->until_ms - clock_now_ms();
	h->offers_http2 = true;
	CURL_SET(h->easy, HTTP_VERSION, (long)CURL_HTTP_VERSION_NONE);
	CURL_SET(h->easy, FRESH_CONNECT, 1L);
	CURL_SET(h->easy, FORBID_REUSE, 1L);
	CURL_SET(h->easy, TIMEOUT_MS, left_ms > 0 ? (long)left_ms : 1L);
	return true;
}
