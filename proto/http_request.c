// SPDX-License-Identifier: MIT
#include "proto/http_request.h"

#include "proto/base/clock.h"
#include "proto/tls_groups.h"

#include <sys/stat.h>

#define CA_CACHE_MAX_S     86400 /* libcurl's default */
#define CA_CACHE_UNDATED_S 300   /* for a file from the future, after the clock was set back */

static size_t write_cb(char *data, size_t size, size_t n, void *body)
{
	return buf_add(body, data, size * n) == 0 ? size * n : 0;
}

void http_response_attach(CURL *easy, struct http_response *response)
{
	buf_reset(&response->body);
	response->error[0] = '\0';
	CURL_SET(easy, WRITEFUNCTION, write_cb);
	CURL_SET(easy, WRITEDATA, &response->body);
	CURL_SET(easy, ERRORBUFFER, response->error);
}

const char *http_response_error(const struct http_response *response, CURLcode code)
{
	return response->error[0] ? response->error : curl_easy_strerror(code);
}

/*
 * libcurl keeps the system's CA certificates for a day, whether or not their file changes. With the
 * file's age as the limit, only a copy that is older than the file expires early.
 */
static void limit_ca_cache(CURL *easy)
{
	char *path = NULL;
	struct stat st;

	if (curl_easy_getinfo(easy, CURLINFO_CAINFO, &path) != CURLE_OK || !path ||
		stat(path, &st) == -1)
		return;
	int64_t age_ms =
		clock_wall_ms() - (int64_t)st.st_ctim.tv_sec * 1000 - st.st_ctim.tv_nsec / 1000000;
	int64_t limit_s = age_ms < 0 ? CA_CACHE_UNDATED_S : age_ms / 1000;

	if (limit_s < CA_CACHE_MAX_S)
		CURL_SET(easy, CA_CACHE_TIMEOUT, (long)limit_s);
}

void http_request_reset(CURL *easy, const struct http_call *request)
{
	curl_easy_reset(easy);
	CURL_SET(easy, URL, request->url);
	CURL_SET(easy, PROTOCOLS_STR, request->https_only ? "https" : "http,https");
	CURL_SET(easy, USERAGENT, "quorate/" QUORATE_VERSION);
	CURL_SET(easy, NOSIGNAL, 1L);
	CURL_SET(easy, SSL_EC_CURVES, tls_groups_classical());
	CURL_SET(easy, HTTPHEADER, request->headers);
	/* With Debian's default, libcurl parses the CA certificates for each connection: 95 ms of
	 * CPU. */
	if (!request->trusts_ca_directory)
		CURL_SET(easy, CAPATH, NULL);
	if (request->ca_file) {
		CURL_SET(easy, CAINFO, request->ca_file);
		CURL_SET(easy, CA_CACHE_TIMEOUT, 0L); /* so that a replaced file is used at once */
	} else {
		limit_ca_cache(easy);
	}
	if (request->body)
		CURL_SET(easy, POSTFIELDS, request->body);
	if (request->response)
		http_response_attach(easy, request->response);
}

CURL *http_request_new(const struct http_call *request)
{
	CURL *easy = curl_easy_init();

	ensure(easy);
	http_request_reset(easy, request);
	return easy;
}
