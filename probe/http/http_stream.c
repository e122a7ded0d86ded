// SPDX-License-Identifier: MIT
/*
 * Responses that have no end: events, cameras, radio. Reading stops as soon as the rest cannot
 * change the verdict.
 *
 * Only the media type distinguishes a stream from a page that stalls halfway, which is a failure.
 */
#include "probe/http/http_hop.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"

#include <string.h>
#include <strings.h>

#define EVENTS "text/event-stream"
/* The body is evaluated again for each piece, until that has taken this long in total. */
#define STREAM_EVALUATION_MAX_US (10 * PATTERN_BUDGET_US)

static bool begins(const char *text, const char *prefix)
{
	return strncasecmp(text, prefix, strlen(prefix)) == 0;
}

/* The Content-Type of a response that has no end; NULL: it is another one. */
static const char *stream_type(const struct http_hop *hop)
{
	static const char *const types[] = {
		EVENTS, "multipart/x-mixed-replace", "audio/", "video/", "application/ogg"};
	struct curl_header *length;
	const char *type = NULL;
	long status = 0;
	size_t i = 0;
	curl_easy_getinfo(hop->easy, CURLINFO_CONTENT_TYPE, &type);
	while (type != NULL && i < ARRAY_LEN(types) && !begins(type, types[i]))
		i++;
	if (type == NULL || i == ARRAY_LEN(types))
		return NULL;
	curl_easy_getinfo(hop->easy, CURLINFO_RESPONSE_CODE, &status);
	bool sized = curl_easy_header(hop->easy, "Content-Length", 0, CURLH_HEADER, -1, &length) ==
		     CURLHE_OK;
	return status / 100 == 2 && !sized ? type : NULL;
}

static bool stop(struct http_hop *hop)
{
	check_trace(hop->check, "the response is a stream: its rest is not read");
	hop->body.cut = true;
	return true;
}

bool http_stream_headers_suffice(struct http_hop *hop)
{
	const char *type = hop->request.keeps_body ? NULL : stream_type(hop);
	hop->body.endless = type != NULL;
	/* A source of events may be silent for hours. A camera without a picture is broken. */
	return type != NULL && begins(type, EVENTS) && !http_body_reads(&hop->body) && stop(hop);
}

bool http_stream_body_suffices(struct http_hop *hop)
{
	struct http_body *b = &hop->body;
	if (!b->endless || b->bytes == 0 || b->evaluation_us > STREAM_EVALUATION_MAX_US)
		return false;
	int64_t began_at_us = clock_now_us();
	bool decided = http_body_is_decided(b);
	b->evaluation_us += clock_now_us() - began_at_us;
	return decided && stop(hop);
}
