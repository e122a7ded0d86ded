// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/post.h"

#include "coordinator/notify/transfer_error.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/http_request.h"
#include "proto/percent.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RESPONSE_MAX_BYTES 65536
#define CONNECT_MAX_MS     10000
#define RETRY_AFTER_MAX_S  3600 /* nobody should wait a day for an alert */

struct delivery {
	struct curl_loop *curl;
	CURL *easy;
	struct curl_slist *headers;
	char *body;
	char text[POST_TEXT_SIZE]; /* the beginning of the response */
	size_t received_bytes;
	post_classify_fn classify;
	void *classify_arg;
	delivery_fn done;
	void *arg;
};

/* A very long response is cut off. */
static size_t on_answer(char *data, size_t one, size_t n, void *arg)
{
	struct delivery *d = arg;
	size_t kept = d->received_bytes, room = sizeof(d->text) - 1;
	if (kept < room)
		memcpy(d->text + kept, data, one * n < room - kept ? one * n : room - kept);
	d->received_bytes += one * n;
	return d->received_bytes <= RESPONSE_MAX_BYTES ? one * n : 0;
}

static void delivery_free(struct delivery *d)
{
	curl_easy_cleanup(d->easy);
	curl_slist_free_all(d->headers);
	free(d->body);
	free(d);
}

/* Some receivers say in X-RateLimit-Reset when they accept messages again, as a Unix time. */
static int64_t until_reset_s(CURL *easy)
{
	struct curl_header *reset;
	if (curl_easy_header(easy, "X-RateLimit-Reset", 0, CURLH_HEADER, -1, &reset) != CURLHE_OK)
		return 0;
	int64_t left_s = strtoll(reset->value, NULL, 10) - clock_wall_ms() / 1000;
	return left_s > 0 ? left_s : 0;
}

/* Google Apps Script runs the script, and then redirects to its output. */
static bool redirects_to_output(CURL *easy)
{
	static constexpr char prefix[] = "https://script.googleusercontent.com/";
	const char *location = nullptr;
	(void)curl_easy_getinfo(easy, CURLINFO_REDIRECT_URL, &location);
	return location && strncmp(location, prefix, strlen(prefix)) == 0;
}

static void on_transfer(void *arg, CURL *easy, CURLcode code)
{
	struct delivery *d = arg;
	struct delivery_result result = {0};
	curl_off_t retry_after_s = 0, sent_bytes = 0;
	struct post_response response = {.code = code, .text = d->text, .arg = d->classify_arg};
	delivery_fn done = d->done;
	void *done_arg = d->arg;
	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &response.status);
	(void)curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &retry_after_s);
	(void)curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &response.proxy_status);
	(void)curl_easy_getinfo(easy, CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
	response.verify_result = transfer_verify_result(easy);
	response.sent = sent_bytes > 0;
	response.retry_after_s = retry_after_s;
	if (response.status == 429 && retry_after_s == 0)
		response.retry_after_s = until_reset_s(easy);
	if (code == CURLE_WRITE_ERROR && d->received_bytes > RESPONSE_MAX_BYTES)
		response.code = CURLE_OK; /* we cut it off; its status counts */
	if (response.status == 302 && redirects_to_output(easy))
		response.status = 200;
	d->classify(&response, &result);
	result.is_public_error = transfer_has_public_error(easy);
	delivery_free(d);
	done(done_arg, &result);
}

struct curl_slist *post_header(struct curl_slist *headers, char *text)
{
	struct curl_slist *longer = curl_slist_append(headers, text);
	ensure(longer);
	free(text);
	return longer;
}

char *post_form(const struct post_pair *form, size_t n)
{
	struct buf out;
	buf_init(&out, INT32_MAX);
	for (size_t i = 0; i < n; i++) {
		char *value = percent_encode(form[i].value);
		ensure(buf_printf(&out, "%s%s=%s", i ? "&" : "", form[i].name, value) == 0);
		free(value);
	}
	return buf_take(&out);
}

void post_error(const struct post_response *response, struct delivery_result *out)
{
	if (response->code == CURLE_OK)
		snprintf(out->error, sizeof(out->error), SAY_HTTP_STATUS, response->status);
	else if (response->code == CURLE_REMOTE_ACCESS_DENIED)
		snprintf(out->error, sizeof(out->error), "%s", CHANNEL_NOT_PERMITTED);
	else if (response->proxy_status >= 300)
		snprintf(out->error, sizeof(out->error), CHANNEL_PROXY_REFUSES,
			response->proxy_status);
	/* A longer `timeout` would not help to connect, which has a limit of its own. */
	else if (response->code == CURLE_OPERATION_TIMEDOUT && response->sent)
		snprintf(out->error, sizeof(out->error), "%s", SAY_RECEIVER_SLOW);
	else
		snprintf(out->error, sizeof(out->error), "%s",
			transfer_error(response->code, response->verify_result));
}

void post_explain(struct delivery_result *out, const char *meaning)
{
	size_t n = strlen(out->error);
	snprintf(out->error + n, sizeof(out->error) - n, ": %s", meaning);
}

void post_deny(
	const struct post_response *response, const char *meaning, struct delivery_result *out)
{
	*out = (struct delivery_result){.outcome = DELIVERY_DENIED};
	post_error(response, out);
	post_explain(out, meaning);
}

/* Whether the receiver asks for a pause: with 429, or with 502, 503 or 504 if it says for how
 * long. */
static bool asks_for_pause(long status, int64_t retry_after_s)
{
	return status == 429 || ((status >= 502 && status <= 504) && retry_after_s > 0);
}

void post_classify(const struct post_response *response, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;
	int64_t retry_after_s = response->retry_after_s;
	out->outcome = DELIVERY_FAILED;
	if (status >= 200 && status < 300) {
		out->outcome = DELIVERY_DONE;
		return;
	}
	post_error(response, out);
	if (asks_for_pause(status, retry_after_s)) {
		out->outcome = DELIVERY_BUSY;
		out->pause_ms = 1000 * (retry_after_s < RETRY_AFTER_MAX_S ? retry_after_s
									  : RETRY_AFTER_MAX_S);
	} else if (status == 410) {
		post_deny(response, "the receiver is gone", out);
	} else if (status >= 300 && status < 400) {
		post_explain(out, SAY_REDIRECT_REFUSED);
	}
}

void post_classify_rejection(
	const struct post_response *response, const char *const *final, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;
	post_classify(response, out);
	if (status != 400 && status != 413 && status != 422)
		return;
	while (*final && !strstr(response->text, *final))
		final++;
	if (status == 413 || *final) {
		out->outcome = DELIVERY_DEAD;
		post_explain(out, "the receiver does not accept this message");
	} else {
		post_deny(response,
			"the receiver refuses the request; check the channel's settings", out);
	}
}

/* ---- the URL */

int post_check_url(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	if (!text)
		return 0;
	CURLU *url = curl_url();
	ensure(url);
	/* curl tolerates a third slash, but "https:///x" has no host. */
	bool valid = url_is_http(text) && url_split(text).host_port.n > 0 &&
		     text[strcspn(text, " \t\r\n")] == '\0' &&
		     curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK;
	curl_url_cleanup(url);
	*why = "an http:// or https:// URL";
	return valid ? 0 : -1;
}

/* The field is no secret, so it must not hold a password or a token. */
int post_check_server_url(const void *value, const char **why)
{
	const char *url = *(char *const *)value;
	if (!url)
		return 0;
	bool is_url = post_check_url(value, why) == 0;
	*why = "an http:// or https:// URL without credentials, query and fragment";
	return is_url && !strpbrk(url, "?#") && !url_split(url).user.at ? 0 : -1;
}

char *post_join_url(const char *server_url, const char *path)
{
	return mem_printf("%s%s", server_url, path + (server_url[strlen(server_url) - 1] == '/'));
}

int post_check_token(const void *value, const char **why)
{
	const char *token = *(char *const *)value;
	*why = "a token without spaces";
	return !token || !strpbrk(token, " \t\r\n") ? 0 : -1;
}

/* ---- an attempt */

void *post_channel_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE] UNUSED)
{
	struct post_channel *channel = mem_alloc(sizeof(*channel));
	*channel = (struct post_channel){options, tools->curl};
	return channel;
}

static void set_options(struct delivery *d, const struct post *post)
{
	CURL *easy = d->easy = http_request_new(
		&(struct http_call){.url = post->url, .headers = d->headers, .body = d->body});
	int64_t connect_ms = post->timeout_ms < CONNECT_MAX_MS ? post->timeout_ms : CONNECT_MAX_MS;
	if (post->method)
		CURL_SET(easy, CUSTOMREQUEST, post->method);
	CURL_SET(easy, CONNECTTIMEOUT_MS, (long)connect_ms);
	CURL_SET(easy, WRITEFUNCTION, on_answer);
	CURL_SET(easy, WRITEDATA, d);
	if (post->signer) {
		CURL_SET(easy, AWS_SIGV4, post->signer);
		CURL_SET(easy, USERNAME, post->user);
		CURL_SET(easy, PASSWORD, post->password);
	}
}

struct delivery *post_start(
	struct curl_loop *curl, const struct post *post, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));
	d->curl = curl;
	d->headers =
		post->signer ? post->headers : post_header(post->headers, mem_strdup("Expect:"));
	d->body = post->body;
	d->classify = post->classify;
	d->classify_arg = post->classify_arg;
	d->done = done;
	d->arg = arg;
	set_options(d, post);
	curl_loop_start_within(curl, d->easy, post->timeout_ms, on_transfer, d);
	return d;
}

void post_cancel(struct delivery *d)
{
	curl_loop_cancel(d->curl, d->easy);
	delivery_free(d);
}
