// SPDX-License-Identifier: MIT
/* URLs of checks, and of the redirects that peers send. */
#ifndef QUORATE_PROBE_URL_H
#define QUORATE_PROBE_URL_H

#include "probe/net/net.h"

#include <curl/curl.h>

/* The limit of a URL that a check requests. URL_MAX_BYTES limits only what monitors and results
 * store. */
#define HTTP_URL_MAX_BYTES 262144

/*
 * Returns TEXT (relative to BASE, which may be NULL) as an absolute http or https URL without
 * fragment and credentials, with the host in lower case and punycode. The caller frees it.
 * Returns NULL and a static *WHY if the URL is invalid or longer than HTTP_URL_MAX_BYTES.
 */
char *http_url_normalize(const char *base, const char *text, const char **why);
/* Whether the normalized URLs A and B are equal except for their escapes: the letter case
 * ("%e5", "%E5"), or needless ones ("%7Ea", "~a"); RFC 3986, section 6.2.2. A request still uses
 * the server's spelling, because some servers sign their URLs byte by byte. */
bool http_url_equal(const char *a, const char *b);
/* Parses an http or https URL, and writes its host (IPv6 addresses in brackets) and port. The
 * caller frees the result. NULL: the URL is invalid. */
CURLU *http_url_parse(const char *url, char host[NET_HOST_SIZE], int *port);
/* Like http_url_parse(), for only the host and the port. Returns 0 or -1. */
MUST_CHECK int http_url_split(const char *url, char host[NET_HOST_SIZE], int *port);
/* Whether data meant for A may also be sent to B: the same host, and no downgrade from https or
 * change to another port. */
bool http_url_same_host(const char *a, const char *b);
bool http_url_is_https(const char *url);

#endif
