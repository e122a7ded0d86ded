// SPDX-License-Identifier: MIT
/*
 * A server may respond before it has read the request's body (RFC 9113, section 8.1). Over HTTP/2,
 * libcurl 7.88 then discards the response and reports an error, so the body has to go by HTTP/1.1.
 *
 * The request is repeated at once only if a confirmation would repeat it anyway. Otherwise the check
 * is no vote, and the monitor's later checks use HTTP/1.1 for as long as the server accepts that.
 * For a server that offers only HTTP/2, there is no remedy, and libcurl's error stands.
 */
#include "probe/http/http_chain.h"

#include "proto/base/text.h"
#include "proto/base/url.h"

#include <openssl/ssl.h>
#include <string.h>

#define FIXED_LIBCURL 0x080500 /* the oldest version that was seen to work */

/*
 * Undocumented: the fault leaves part of the body unsent, and has no message, or that of HAProxy's
 * CANCEL. Any other reset of the stream is a failure of the server. Tests: loading_early* in tests/e2e.
 */
static bool has_lost_response(const struct http_chain *chain)
{
	const struct http_hop *hop = &chain->hop;
	curl_off_t sent_bytes = 0;

	if (!hop->http2_failed || hop->request.body == NULL || http_fallback_states_version(chain))
		return false;
	if (hop->error[0] != '\0' && strstr(hop->error, "CANCEL") == NULL)
		return false;
	(void)curl_easy_getinfo(hop->easy, CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
	return (size_t)sent_bytes < strlen(hop->request.body) &&
	       curl_version_info(CURLVERSION_NOW)->version_num < FIXED_LIBCURL;
}

/* The request has not reached the application. Node.js 18 sends status 403 in place of the alert. */
static bool refuses_http1(const struct http_hop *hop)
{
	return !hop->reused && (hop->cert.alert_received == TLS1_AD_NO_APPLICATION_PROTOCOL ||
				       (hop->status == 403 && url_is_https(hop->request.url) &&
					       !text_same(hop->cert.facts.alpn, "http/1.1")));
}

static bool accepts_http1(const struct http_hop *hop)
{
	return hop->reused || text_same(hop->cert.facts.alpn, "http/1.1") ||
	       (hop->status != UNSET && hop->status < 400);
}

bool http_early_avoids_http2(const struct http_chain *chain)
{
	return (chain->bodies_avoid_http2 || chain->check->job->bodies_avoid_http2) &&
	       chain->with_body && !http_fallback_states_version(chain);
}

bool http_early_repeats(struct http_chain *chain, enum reason *reason, const char **detail)
{
	const struct http_hop *hop = &chain->hop;
	struct job *job = chain->check->job;

	if (hop->request.http_version == HTTP_1_1) {
		if (http_early_avoids_http2(chain) && refuses_http1(hop)) {
			chain->bodies_avoid_http2 = job->bodies_avoid_http2 = false;
			job->needs_http2 = true;
			return true;
		}
		if (chain->with_body && !accepts_http1(hop))
			job->bodies_avoid_http2 = false;
		return false;
	}
	if (job->needs_http2 || reason_class(*reason) != REASON_CLASS_DOWN ||
		!has_lost_response(chain))
		return false;
	if (job->may_repeat) {
		chain->bodies_avoid_http2 = true;
		chain->check->lost_us += hop->phases.total_us;
		check_trace(
			chain->check, "HTTP/2 failed before the body was sent; trying HTTP/1.1");
		return true;
	}
	job->bodies_avoid_http2 = true;
	if (hop->status < 500) { /* an error page shows an outage even without its body */
		*reason = REASON_INTERNAL_LIMIT;
		*detail =
			"this libcurl cannot read an HTTP/2 response that precedes the request's body; set request.http_version: 1.1";
	}
	return false;
}
