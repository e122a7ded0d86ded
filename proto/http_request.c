// SPDX-License-Identifier: MIT
#include "proto/http_request.h"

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

void http_request_reset(CURL *easy, const struct http_call *request)
{
	curl_easy_reset(easy);
	CURL_SET(easy, URL, request->url);
	CURL_SET(easy, PROTOCOLS_STR, request->https_only ? "https" : "http,https");
	CURL_SET(easy, USERAGENT, "quorate/" QUORATE_VERSION);
	CURL_SET(easy, NOSIGNAL, 1L);
	CURL_SET(easy, HTTPHEADER, request->headers);
	/* With Debian's default, libcurl parses the CA certificates for each connection: 95 ms of
	 * CPU. */
	if (!request->trusts_ca_directory)
		CURL_SET(easy, CAPATH, NULL);
	if (request->ca_file) {
		CURL_SET(easy, CAINFO, request->ca_file);
		CURL_SET(easy, CA_CACHE_TIMEOUT, 0L); /* so that a replaced file is used at once */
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
