// SPDX-License-Identifier: MIT
/*
 * Responses that are complete for a browser while libcurl still waits:
 *
 * - Browsers do not wait for the body of a redirect. It gets a short time here, because a complete
 *   transfer keeps its connection for the next request, and does not end it with a reset.
 * - With "Transfer-Encoding: identity" or "none", libcurl 7.88 ignores the Content-Length and reads
 *   until the server closes.
 */
#include "probe/http/http_hop.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define REDIRECT_BODY_MS 250

bool http_status_redirects(int64_t status)
{
	return status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
}

/* The value of the header NAME; "": there is none, or more than one. */
static const char *only_header(const struct http_hop *hop, const char *name)
{
	struct curl_header *header;
	return curl_easy_header(hop->easy, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK &&
			       header->amount == 1
		       ? http_header_value(header)
		       : "";
}

static bool is_unread_redirect(const struct http_hop *hop, long status)
{
	struct curl_header *header;
	return http_status_redirects(status) &&
	       (hop->request.follows || !http_body_reads(&hop->body)) &&
	       curl_easy_header(hop->easy, "Location", 0, CURLH_HEADER, -1, &header) == CURLHE_OK &&
	       *http_header_value(header) != '\0';
}

/* libcurl itself discards the body of a digest challenge, and repeats the request. */
static bool delivers_body(const struct http_hop *hop, long status)
{
	return status >= 200 && status != 204 && status != 304 &&
	       hop->request.method != METHOD_HEAD &&
	       (status != 401 || hop->check->monitor->request->auth.scheme != AUTH_DIGEST);
}

bool http_ending_begin(struct http_hop *hop)
{
	long status = 0;
	curl_easy_getinfo(hop->easy, CURLINFO_RESPONSE_CODE, &status);
	if (is_unread_redirect(hop, status)) {
		if (hop->redirect_body.loop == NULL)
			timer_init(&hop->redirect_body, hop->check->loop, http_hop_skip_body, hop);
		timer_set(&hop->redirect_body, REDIRECT_BODY_MS);
	}
	const char *coding = only_header(hop, "Transfer-Encoding");
	if ((strcasecmp(coding, "identity") != 0 && strcasecmp(coding, "none") != 0) ||
		!delivers_body(hop, status))
		return false;
	const char *length = only_header(hop, "Content-Length");
	hop->counts_length = isdigit((unsigned char)*length) != 0;
	hop->length_left_bytes = strtoull(length, NULL, 10);
	return http_ending_is_reached(hop);
}

size_t http_ending_take(struct http_hop *hop, size_t n)
{
	if (!hop->counts_length)
		return n;
	n = n < hop->length_left_bytes ? n : (size_t)hop->length_left_bytes;
	hop->length_left_bytes -= n;
	return n;
}

bool http_ending_is_reached(const struct http_hop *hop)
{
	return hop->counts_length && hop->length_left_bytes == 0;
}
