// SPDX-License-Identifier: MIT
/* The cookies that a site has set, as libcurl lists them, and those that a monitor sets in a
 * header. */
#ifndef QUORATE_PROBE_HTTP_COOKIES_H
#define QUORATE_PROBE_HTTP_COOKIES_H

#include <curl/curl.h>

/* A line of CURLINFO_COOKIELIST has these fields, with tabs between them. */
enum cookie_field {
	COOKIE_DOMAIN,
	COOKIE_SUBDOMAINS,
	COOKIE_PATH,
	COOKIE_SECURE,
	COOKIE_EXPIRES,
	COOKIE_NAME,
	COOKIE_VALUE
};

/* The rest of LINE from FIELD on; NULL: it has fewer fields. */
const char *http_cookie_field(const char *line, enum cookie_field field);

struct cookie_request {
	const char *host; /* canonical */
	const char *path; /* may be followed by a query */
	bool https;
};

/* The value of a Cookie header with the *N cookies of JAR that belong to REQUEST. The caller frees
 * it. NULL: it has more than MAX_BYTES. */
char *http_cookies_header(const struct curl_slist *jar, const struct cookie_request *request,
	size_t max_bytes, size_t *n);
/* STATED, the value of a Cookie header, without the cookies that one of JAR replaces in REQUEST.
 * The caller frees it. */
char *http_cookies_not_replaced(
	const char *stated, const struct curl_slist *jar, const struct cookie_request *request);

#endif
