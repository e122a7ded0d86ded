// SPDX-License-Identifier: MIT
#include "coordinator/signon/request.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/curl_loop.h"

#include <stdlib.h>
#include <string.h>

#define SET(easy, option, value)                                                                   \
	ensure(curl_easy_setopt((easy), CURLOPT_##option, (value)) == CURLE_OK)

struct oidc_request {
	struct curl_loop *curl;
	CURL *easy;
	struct curl_slist *headers;
	char *url;
	struct buf body;
	char detail[CURL_ERROR_SIZE];
	void (*done)(void *arg, const struct oidc_response *response);
	void *arg;
};

void oidc_secret_free(char *text)
{
	if (text)
		explicit_bzero(text, strlen(text));
	free(text);
}

static char *escape(const char *text)
{
	char *escaped = curl_easy_escape(NULL, text, 0), *out = mem_strdup(escaped);

	ensure(escaped);
	explicit_bzero(escaped, strlen(escaped));
	curl_free(escaped);
	return out;
}

void oidc_form_add(char **text, const char *name, const char *value)
{
	char *escaped = escape(value);
	char *longer = mem_printf("%s%s%s=%s", *text ? *text : "", *text ? "&" : "", name, escaped);

	oidc_secret_free(escaped);
	oidc_secret_free(*text);
	*text = longer;
}

static void request_free(struct oidc_request *q)
{
	curl_easy_cleanup(q->easy);
	curl_slist_free_all(q->headers);
	oidc_secret_free(buf_take(&q->body));
	free(q->url);
	free(q);
}

static size_t write_cb(char *data, size_t size, size_t n, void *arg)
{
	return buf_add(arg, data, size * n) == 0 ? size * n : 0;
}

static void transfer_cb(void *arg, CURL *easy, CURLcode code)
{
	struct oidc_request *q = arg;
	json_t *body =
		json_loadb(buf_text(&q->body), q->body.size_bytes, JSON_REJECT_DUPLICATES, NULL);
	struct oidc_response response = {.url = q->url, .body = json_is_object(body) ? body : NULL};

	if (code == CURLE_WRITE_ERROR)
		response.failure = "the response is larger than 256 KiB";
	else if (code != CURLE_OK)
		response.failure = q->detail[0] ? q->detail : curl_easy_strerror(code);
	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &response.status);
	q->done(q->arg, &response);
	json_decref(body);
	request_free(q);
}

static void set_credentials(CURL *easy, const struct oidc_request_setup *setup)
{
	if (setup->bearer) {
		SET(easy, HTTPAUTH, CURLAUTH_BEARER);
		SET(easy, XOAUTH2_BEARER, setup->bearer);
	} else if (setup->user) { /* RFC 6749, section 2.3.1 */
		char *user = escape(setup->user), *password = escape(setup->password);

		SET(easy, USERNAME, user);
		SET(easy, PASSWORD, password);
		free(user);
		oidc_secret_free(password);
	}
}

struct oidc_request *oidc_request_start(struct curl_loop *curl,
	const struct oidc_request_setup *setup,
	void (*done)(void *arg, const struct oidc_response *response), void *arg)
{
	struct oidc_request *q = mem_alloc(sizeof(*q));
	CURL *easy = curl_easy_init();

	*q = (struct oidc_request){.curl = curl,
		.easy = easy,
		.headers = curl_slist_append(NULL, "Accept: application/json"),
		.url = mem_strdup(setup->url),
		.done = done,
		.arg = arg};
	ensure(easy && q->headers);
	buf_init(&q->body, OIDC_RESPONSE_MAX_BYTES);
	SET(easy, URL, q->url);
	SET(easy, PROTOCOLS_STR, "https");
	SET(easy, HTTPHEADER, q->headers);
	SET(easy, USERAGENT, "quorate/" QUORATE_VERSION);
	SET(easy, NOSIGNAL, 1L);
	SET(easy, ERRORBUFFER, q->detail);
	SET(easy, WRITEFUNCTION, write_cb);
	SET(easy, WRITEDATA, &q->body);
	SET(easy, CAPATH,
		NULL); /* with Debian's default, libcurl would not cache the authorities */
	if (setup->ca_file) {
		SET(easy, CAINFO, setup->ca_file);
		SET(easy, CA_CACHE_TIMEOUT, 0L); /* so that a replaced file is used at once */
	}
	if (setup->form)
		SET(easy, COPYPOSTFIELDS, setup->form);
	set_credentials(easy, setup);
	curl_loop_start_within(curl, easy, OIDC_TIMEOUT_MS, transfer_cb, q);
	return q;
}

void oidc_request_cancel(struct oidc_request *request)
{
	curl_loop_cancel(request->curl, request->easy);
	request_free(request);
}
