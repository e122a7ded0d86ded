// SPDX-License-Identifier: MIT
/*
 * Repeats a request with HTTP/1.1 if its response by HTTP/2 had a header that RFC 9113, section 8.2.2 forbids, but Chromium ignores.
 * Browsers do not repeat a request after any other fault of HTTP/2, so those remain failures.
 *
 * libcurl 8.14 names the header in its message. libcurl 7.88 only says that the response was invalid. The repeated request then
 * counts only if its response has such a header too.
 */
#include "probe/http/http_chain.h"

#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define ORIGIN_SIZE (NET_HOST_SIZE + 16)

/* Chromium rejects Transfer-Encoding. Test: tolerance in tests/e2e. */
static const char *const tolerated[] = {
	"Upgrade", "Keep-Alive", "Proxy-Connection", "TE", "Connection"};

/* Undocumented: the message of nghttp2 that libcurl passes on. AT is NULL if it names no header. Test: tolerance in tests/e2e. */
static struct url_part rejected_header(const struct http_hop *hop)
{
	static const char before[] = ", name: [";
	const char *at = strstr(hop->error, before);
	if (at == NULL)
		return (struct url_part){0};
	at += strlen(before);
	return (struct url_part){at, strcspn(at, "]")};
}

static const char *find_tolerated(struct url_part name)
{
	for (size_t i = 0; i < ARRAY_LEN(tolerated); i++)
		if (url_part_is(name, tolerated[i]))
			return tolerated[i];
	return NULL;
}

/* The repeated request has "Connection: close", so HTTP/1.1 itself is the reason only for one such line in the response. */
static const char *shown_header(const struct http_hop *hop)
{
	struct curl_header *h;
	for (size_t i = 0; hop->status != UNSET && i < ARRAY_LEN(tolerated); i++)
		if (curl_easy_header(hop->easy, tolerated[i], 0, CURLH_HEADER, -1, &h) ==
				CURLHE_OK &&
			(strcmp(tolerated[i], "Connection") != 0 || h->amount > 1 ||
				strcasecmp(h->value, "close") != 0))
			return tolerated[i];
	return NULL;
}

static bool states_version(const struct http_chain *chain)
{
	const struct expect *expect = chain->rules.expect;
	return chain->check->monitor->request->http_version > HTTP_ANY ||
	       (expect != NULL && expect->http_version > HTTP_ANY);
}

static const char *origin_of(const char *url, char out[ORIGIN_SIZE])
{
	snprintf(out, ORIGIN_SIZE, "%.*s", (int)(url_split(url).path.at - url), url);
	return out;
}

bool http_fallback_applies(const struct http_chain *chain)
{
	const struct http_fallback *f = &chain->fallback;
	char origin[ORIGIN_SIZE];
	return f->failure != NULL ||
	       (f->origins.n > 0 && !states_version(chain) &&
		       strings_have(&f->origins, origin_of(chain->url, origin)));
}

bool http_fallback_begin(struct http_chain *chain, enum reason reason, const char *detail)
{
	struct http_fallback *f = &chain->fallback;
	const struct http_hop *hop = &chain->hop;
	if (!hop->http2_rejected || reason_class(reason) != REASON_CLASS_DOWN ||
		(chain->method != METHOD_GET && chain->method != METHOD_HEAD) ||
		states_version(chain) || http_fallback_applies(chain))
		return false;
	struct url_part name = rejected_header(hop);
	f->named = find_tolerated(name);
	if (name.at != NULL && f->named == NULL)
		return false;
	f->reason = reason;
	f->failure = mem_strdup(detail != NULL ? detail : reason_text_en(reason));
	check_trace(chain->check, "the response by HTTP/2 is invalid; trying HTTP/1.1");
	return true;
}

bool http_fallback_end(
	struct http_chain *chain, enum reason *reason, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct http_fallback *f = &chain->fallback;
	char origin[ORIGIN_SIZE];
	if (f->failure == NULL)
		return true;
	const char *header = f->named != NULL ? f->named : shown_header(&chain->hop);
	bool counts = header != NULL || reason_class(*reason) == REASON_CLASS_INTERNAL;
	if (header != NULL) {
		strings_add(&f->origins, mem_strdup(origin_of(chain->url, origin)));
		f->header = f->header != NULL ? f->header : header;
	} else if (!counts) {
		*reason = f->reason;
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "%s", f->failure);
		chain->hop.status = chain->hop.bytes = UNSET;
	}
	mem_set(&f->failure, NULL);
	return counts;
}

void http_fallback_warn(const struct http_chain *chain)
{
	const struct http_fallback *f = &chain->fallback;
	if (f->header != NULL)
		check_warn(chain->check, REASON_HTTP_FORBIDDEN_HEADER,
			"%.80s sends the header %s, which HTTP/2 forbids; Chromium ignores it, but curl fails. "
			"HTTP/1.1 works: remove the header, or set request.http_version: 1.1",
			f->origins.item[0], f->header);
}

void http_fallback_clear(struct http_fallback *f)
{
	for (size_t i = 0; i < f->origins.n; i++)
		free(f->origins.item[i]);
	free(f->origins.item);
	free(f->failure);
}
