// SPDX-License-Identifier: MIT
#include "probe/http/http_identity.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

/* Request ids come first, because they matter most if not all headers fit. */
// clang-format off
static const char *const names[] = {
	"X-Request-Id", "Request-Id", "X-Correlation-Id",
	"CF-Ray",                                             /* Cloudflare */
	"X-Amz-Cf-Id", "X-Amzn-RequestId", "X-Amz-Request-Id", /* CloudFront, API Gateway, S3 */
	"Apigw-Requestid",                                    /* API Gateway's HTTP APIs */
	"CDN-RequestId",                                      /* bunny.net */
	"x-ms-request-id", "X-GitHub-Request-Id",
	"X-Azure-Ref", "X-Cloud-Trace-Context", "Akamai-GRN",
	"X-Vercel-Id", "X-NF-Request-Id", "Fly-Request-Id", "X-Varnish",
	"Server", "Retry-After", "X-Served-By",
	"Cache-Status", "CF-Cache-Status", "X-Cache", "X-Cache-Status", "Via",
};
// clang-format on

/* Returns the values of all headers called NAME as one line, or NULL. The caller frees it. */
static char *joined_value(const struct http_hop *hop, const char *name)
{
	struct curl_header *header;
	char *all = NULL;

	for (size_t i = 0;
		(!all || strlen(all) < RESPONSE_HEADER_MAX_BYTES) &&
		curl_easy_header(hop->easy, name, i, CURLH_HEADER, -1, &header) == CURLHE_OK;
		i++) {
		const char *value = http_header_value(header);
		if (*value && all)
			mem_append(&all, ", %.*s", RESPONSE_HEADER_MAX_BYTES, value);
		else if (*value)
			all = mem_strndup(value, strnlen(value, RESPONSE_HEADER_MAX_BYTES));
	}
	char *clean = all ? utf8_clean(all, strlen(all), RESPONSE_HEADER_MAX_BYTES) : NULL;

	free(all);
	return clean;
}

void http_identity_write(const struct http_hop *hop, struct result *result)
{
	struct response_header *headers = NULL;
	size_t n = 0, used_bytes = 0;

	if (!hop->easy || hop->status == UNSET || result->response_headers.n > 0)
		return;
	for (size_t i = 0; i < ARRAY_LEN(names) && n < RESPONSE_HEADERS_MAX; i++) {
		char *value = joined_value(hop, names[i]);
		size_t size_bytes = value ? strlen(names[i]) + strlen(value) : 0;
		if (!value || used_bytes + size_bytes > RESPONSE_HEADERS_MAX_BYTES) {
			free(value);
			continue;
		}
		used_bytes += size_bytes;
		headers = mem_resize(headers, n + 1, sizeof(*headers));
		headers[n++] = (struct response_header){mem_strdup(names[i]), value};
	}
	result->response_headers = (struct list){.item = headers, .n = n};
}
