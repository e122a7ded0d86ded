// SPDX-License-Identifier: MIT
#include "coordinator/signon/request.h"

#include "proto/base/mem.h"
#include "proto/curl_loop.h"
#include "proto/http_request.h"
#include "proto/percent.h"

#include <stdlib.h>
#include <string.h>

struct oidc_request {
	struct curl_loop *curl;
	CURL *easy;
	struct curl_slist *headers;
	char *url;
	struct http_response response;
	void (*done)(void *arg, const struct oidc_response *response);
	void *arg;
};

void oidc_form_add(char **text, const char *name, const char *value)
{
	char *escaped = percent_encode(value);
	char *longer = mem_printf("%s%s%s=%s", *text ? *text : "", *text ? "&" : "", name, escaped);

	mem_free_secret(escaped);
	mem_free_secret(*text);
	*text = longer;
}

static void request_free(struct oidc_request *q)
{
	curl_easy_cleanup(q->easy);
	curl_slist_free_all(q->headers);
	mem_free_secret(buf_take(&q->response.body));
	free(q->url);
	free(q);
}

static void transfer_cb(void *arg, CURL *easy, CURLcode code)
{
	struct oidc_request *q = arg;
	json_t *body = json_loadb(buf_text(&q->response.body), q->response.body.size_bytes,
		JSON_REJECT_DUPLICATES, NULL);
	struct oidc_response response = {.url = q->url, .body = json_is_object(body) ? body : NULL};

	if (code == CURLE_WRITE_ERROR)
		response.failure = "the response is larger than 256 KiB";
	else if (code != CURLE_OK)
		response.failure = http_response_error(&q->response, code);
	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &response.status);
	q->done(q->arg, &response);
	json_decref(body);
	request_free(q);
}

static void set_credentials(CURL *easy, const struct oidc_request_setup *setup)
{
	if (setup->bearer) {
		CURL_SET(easy, HTTPAUTH, CURLAUTH_BEARER);
		CURL_SET(easy, XOAUTH2_BEARER, setup->bearer);
	} else if (setup->user) { /* RFC 6749, section 2.3.1 */
		char *user = percent_encode(setup->user),
		     *password = percent_encode(setup->password);

		CURL_SET(easy, USERNAME, user);
		CURL_SET(easy, PASSWORD, password);
		free(user);
		mem_free_secret(password);
	}
}

struct oidc_request *oidc_request_start(struct curl_loop *curl,
	const struct oidc_request_setup *setup,
	void (*done)(void *arg, const struct oidc_response *response), void *arg)
{
	struct oidc_request *q = mem_alloc(sizeof(*q));

	*q = (struct oidc_request){.curl = curl,
		.headers = curl_slist_append(NULL, "Accept: application/json"),
		.url = mem_strdup(setup->url),
		.done = done,
		.arg = arg};
	ensure(q->headers);
	buf_init(&q->response.body, OIDC_RESPONSE_MAX_BYTES);
	CURL *easy = q->easy = http_request_new(&(struct http_call){.url = q->url,
		.https_only = true,
		.ca_file = setup->ca_file,
		.headers = q->headers,
		.response = &q->response});
	if (setup->form)
		CURL_SET(easy, COPYPOSTFIELDS, setup->form);
	set_credentials(easy, setup);
	curl_loop_start_within(curl, easy, OIDC_TIMEOUT_MS, transfer_cb, q);
	return q;
}

void oidc_request_cancel(struct oidc_request *request)
{
	curl_loop_cancel(request->curl, request->easy);
	request_free(request);
}
