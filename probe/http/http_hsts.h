// SPDX-License-Identifier: MIT
/*
 * HTTP Strict Transport Security (RFC 6797) within one check. Nothing is kept for the next check,
 * and there is no preload list, so each check is a browser's first visit. libcurl's own HSTS is not
 * used: it would change the URL after the address policy has seen it.
 */
#ifndef QUORATE_PROBE_HTTP_HSTS_H
#define QUORATE_PROBE_HTTP_HSTS_H

#include <stddef.h>
#include <stdint.h>

/* Zeroed before its use. Each response adds one host at most, so the limits of redirects and steps
 * bound it. */
struct http_hsts {
	struct hsts_host *host;
	size_t n;
};

/* VALUE is the first header Strict-Transport-Security of a response from HOST, whose certificate
 * was verified. An invalid one is ignored. */
void http_hsts_note(struct http_hsts *hsts, const char *host, const char *value, int64_t now_ms);
/* If the normalized *URL must be requested with https, replaces it and returns true. */
bool http_hsts_upgrade(const struct http_hsts *hsts, char **url, int64_t now_ms);
void http_hsts_clear(struct http_hsts *hsts);

#endif
