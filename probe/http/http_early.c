// SPDX-License-Identifier: MIT
/*
 * A server may respond before it has read the request's body (RFC 9113, section 8.1). Over HTTP/2,
 * libcurl 7.88 loses that response if it has not sent the whole body by then.
 *
 * It writes the headers one turn of the loop before the body. The socket is corked meanwhile, so
 * that the server receives both together, as it does from newer versions. The cork ends after the
 * first DATA frame (16 KiB), because flow control may make the rest wait for the server.
 *
 * If the fault occurs anyway, a response that is provably complete is used. Otherwise the request
 * is repeated by HTTP/1.1, but only if a confirmation would repeat it anyway. For a server that
 * offers only HTTP/2, libcurl's error stands.
 */
#include "probe/http/http_chain.h"

#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/curl_loop.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <string.h>
#include <strings.h>

#define FIXED_LIBCURL 0x080500 /* the oldest version that was seen to work */

static bool libcurl_has_fault(void)
{
	return curl_version_info(CURLVERSION_NOW)->version_num < FIXED_LIBCURL;
}

static void set_cork(struct http_hop *hop, int on)
{
	hop->is_corked = on;
	if (hop->fd != -1)
		(void)setsockopt(hop->fd, IPPROTO_TCP, TCP_CORK, &on, sizeof(on));
}

static bool uses_http2(const SSL *ssl)
{
	const unsigned char *name = NULL;
	unsigned n = 0;

	if (ssl != NULL)
		SSL_get0_alpn_selected(ssl, &name, &n);
	return n == 2 && memcmp(name, "h2", 2) == 0;
}

/* Otherwise the kernel would hold the corked headers for 200 ms. */
static bool body_follows_at_once(const struct http_hop *hop)
{
	const struct http_request *r = &hop->request;

	if (r->body == NULL || r->body[0] == '\0' || r->method == METHOD_HEAD)
		return false;
	if (hop->check->monitor->request->auth.scheme == AUTH_DIGEST)
		return false; /* the request for the challenge has no body */
	for (const struct curl_slist *header = hop->headers; header != NULL; header = header->next)
		if (strncasecmp(header->data, "Expect:", strlen("Expect:")) == 0)
			return false;
	return true;
}

void http_early_cork(struct http_hop *hop, const SSL *ssl)
{
	if (!body_follows_at_once(hop) || !uses_http2(ssl) || !libcurl_has_fault())
		return;
	set_cork(hop, 1);
	/* The kernel's timers can send corked data before a busy loop returns to this socket. */
	curl_loop_write_again(engine_curl(hop->check->engine));
}

void http_early_uncork(struct http_hop *hop)
{
	if (hop->is_corked)
		set_cork(hop, 0);
}

/*
 * Undocumented: the fault leaves part of the body unsent, and has no message. A reset with an error
 * code has one, and is a failure of the server. Tests: loading_early* in tests/e2e.
 */
static bool is_library_fault(const struct http_hop *hop)
{
	curl_off_t sent_bytes = 0;

	if (hop->request.body == NULL || hop->error[0] != '\0')
		return false;
	(void)curl_easy_getinfo(hop->easy, CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
	return (size_t)sent_bytes < strlen(hop->request.body) && libcurl_has_fault();
}

bool http_early_is_complete(const struct http_hop *hop, CURLcode code)
{
	curl_off_t length = -1, received = 0;
	long status = 0;

	if (!http_strict_http2_failed(hop, code) || !hop->headers_ended || !is_library_fault(hop))
		return false;
	(void)curl_easy_getinfo(hop->easy, CURLINFO_RESPONSE_CODE, &status);
	(void)curl_easy_getinfo(hop->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
	(void)curl_easy_getinfo(hop->easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
	return status == 204 || received == length;
}

/* The request has not reached the application. Node.js 18 sends status 403 in place of the
 * alert. */
static bool rejects_http1(const struct http_hop *hop)
{
	return !hop->reused && (hop->cert.alert_received == TLS1_AD_NO_APPLICATION_PROTOCOL ||
				       (hop->status == 403 && url_is_https(hop->request.url) &&
					       !text_same(hop->cert.facts.alpn, "http/1.1")));
}

bool http_early_avoids_http2(const struct http_chain *chain)
{
	return chain->bodies_avoid_http2 && chain->with_body;
}

bool http_early_repeats(struct http_chain *chain, enum reason reason)
{
	const struct http_hop *hop = &chain->hop;
	struct job *job = chain->check->job;

	if (http_early_avoids_http2(chain) && rejects_http1(hop)) {
		chain->bodies_avoid_http2 = false;
		job->needs_http2 = true;
		return true;
	}
	if (!job->may_repeat || job->needs_http2 || http_fallback_states_version(chain))
		return false;
	if (chain->bodies_avoid_http2 || reason_class(reason) != REASON_CLASS_DOWN)
		return false;
	if (!hop->http2_failed || !is_library_fault(hop))
		return false;
	chain->bodies_avoid_http2 = true;
	chain->check->lost_us += hop->phases.total_us;
	check_trace(chain->check, "HTTP/2 failed before the body was sent; trying HTTP/1.1");
	return true;
}
