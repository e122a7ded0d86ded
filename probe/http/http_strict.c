// SPDX-License-Identifier: MIT
/*
 * Explains responses that libcurl rejects although a browser may show them. libcurl has no options
 * to accept them.
 *
 * http_fallback.c repeats some of the requests that fail by HTTP/2.
 */
#include "probe/http/http_hop.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <string.h>

/* Whether the monitor's type has the option request.http_version, and could be a browser monitor
 * instead. */
static bool is_of_page(const struct http_hop *hop)
{
	int type = hop->check->monitor->type;
	return type == CHECK_HTTP || type == CHECK_REDIRECT || type == CHECK_JOURNEY;
}

/* libcurl 7.88 may report an invalid response by HTTP/2 as no response at all. */
static bool http2_has_failed(const struct http_hop *hop, CURLcode code)
{
	const char *alpn = hop->cert.facts.alpn;
	return code == CURLE_HTTP2 || code == CURLE_HTTP2_STREAM ||
	       (code == CURLE_GOT_NOTHING && alpn != NULL && strcmp(alpn, "h2") == 0);
}

bool http_strict_http2_failed(const struct http_hop *hop, CURLcode code)
{
	return is_of_page(hop) && http2_has_failed(hop, code);
}

/* Other errors of a stream, such as INTERNAL_ERROR, come from the server. */
bool http_strict_rejects_http2(const struct http_hop *hop, CURLcode code)
{
	return http_strict_http2_failed(hop, code) && !hop->headers_ended &&
	       (strstr(hop->error, "(err") == NULL || strstr(hop->error, "PROTOCOL") != NULL);
}

static void explain_http2(const struct http_hop *hop, CURLcode code, char *out, size_t room)
{
	snprintf(out, room,
		"no valid response over HTTP/2%s; request.http_version: 1.1 avoids HTTP/2%s%s",
		http_strict_rejects_http2(hop, code)
			? " (a reset, or a forbidden header such as Keep-Alive)"
			: "",
		hop->error[0] != '\0' ? "; libcurl: " : "", hop->error);
}

/* Undocumented: these messages of libcurl. Test: tolerance in tests/e2e. */
static const char *cause_of(const struct http_hop *hop, CURLcode code)
{
	static const char no_status[] =
		"the response does not begin with a status line (an empty line before it, or another protocol)";
	static const struct {
		const char *message, *cause;
	} causes[] = {
		{"without colon", "a header line has no colon"},
		{"HTTP/0.9", no_status},
		{"Invalid status line", no_status},
		{"Content-Length", "the Content-Length is not a valid number"},
		{"Unsupported HTTP", "the status line has an invalid HTTP version or status"},
	};
	if (code == CURLE_BAD_CONTENT_ENCODING) /* Content-Encoding is not left to libcurl */
		return "the Transfer-Encoding is not just 'chunked'";
	for (size_t i = 0; i < ARRAY_LEN(causes); i++)
		if (strstr(hop->error, causes[i].message) != NULL)
			return causes[i].cause;
	return hop->error[0] != '\0' ? hop->error : curl_easy_strerror(code);
}

bool http_strict_explain(
	const struct http_hop *hop, enum reason reason, CURLcode code, char *out, size_t room)
{
	if (!is_of_page(hop))
		return false;
	if (reason == REASON_HTTP_MALFORMED)
		snprintf(out, room,
			"invalid HTTP: %.150s; if browsers show the page, use a monitor of type browser",
			cause_of(hop, code));
	else if (http2_has_failed(hop, code))
		explain_http2(hop, code, out, room);
	else
		return false;
	return true;
}
