// SPDX-License-Identifier: MIT
/* The options of libcurl that all of our own HTTP requests share. Checks and SMTP set theirs. */
#ifndef QUORATE_PROTO_HTTP_REQUEST_H
#define QUORATE_PROTO_HTTP_REQUEST_H

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <curl/curl.h>

#define CURL_SET(easy, option, value)                                                              \
	ensure(curl_easy_setopt((easy), CURLOPT_##option, (value)) == CURLE_OK)

struct http_response {
	struct buf body; /* the caller sets its limit; beyond it, the result is CURLE_WRITE_ERROR */
	char error[CURL_ERROR_SIZE];
};

/* How long a client keeps the address of a coordinator. libcurl's default is a minute, whatever the
 * TTL is, which would delay a failover by DNS. */
#define COORDINATOR_DNS_CACHE_S 2L

/* Only the URL is required, and it may be set later. */
struct http_call {
	const char *url;
	bool https_only;
	const char *ca_file; /* replaces the trusted certificates of the system */
	/* Trusts the system's directory of certificates besides its bundle, as curl(1) does. This
	 * is too slow for a daemon. */
	bool trusts_ca_directory;
	/* These are borrowed until the transfer ends. */
	struct curl_slist *headers;
	const char *body;               /* makes it a POST */
	struct http_response *response; /* NULL: the caller sets CURLOPT_WRITEFUNCTION */
};

/* Returns a handle, which the caller frees. Redirects are not followed. */
CURL *http_request_new(const struct http_call *request);
/* Replaces all options of EASY by those of REQUEST. EASY keeps its connections. */
void http_request_reset(CURL *easy, const struct http_call *request);
/* Empties RESPONSE, and lets EASY write to it. */
void http_response_attach(CURL *easy, struct http_response *response);
/* Describes CODE, which is not CURLE_OK. */
const char *http_response_error(const struct http_response *response, CURLcode code);

#endif
