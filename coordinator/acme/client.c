// SPDX-License-Identifier: MIT
#include "coordinator/acme/client.h"

#include "proto/base/mem.h"
#include "proto/curl_loop.h"
#include "proto/http_request.h"

#include <stdlib.h>

#define TIMEOUT_MS 30000

struct acme_client {
	struct acme_order order;
	struct acme_hooks hooks;
	struct curl_loop *curl;
	char *ca_file;
	struct timer pause; /* before the next request */
	CURL *easy;         /* NULL: no request is under way */
	struct curl_slist *headers;
	struct http_response response;
};

void acme_client_stop(struct acme_client *c)
{
	if (!c)
		return;
	if (c->easy)
		curl_loop_cancel(c->curl, c->easy);
	curl_easy_cleanup(c->easy);
	curl_slist_free_all(c->headers);
	timer_clear(&c->pause);
	buf_clear(&c->response.body);
	acme_order_clear(&c->order);
	free(c->ca_file);
	free(c);
}

/* A copy, since libcurl reuses its memory for the next header. */
static char *copy_header(CURL *easy, const char *name)
{
	struct curl_header *header;

	return curl_easy_header(easy, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK
		       ? mem_strdup(header->value)
		       : NULL;
}

static void take_response(struct acme_client *c)
{
	char *nonce = copy_header(c->easy, "Replay-Nonce");
	char *location = copy_header(c->easy, "Location");
	struct acme_response r = {
		.nonce = nonce, .location = location, .body = buf_text(&c->response.body)};
	curl_off_t retry_after_s = 0;

	(void)curl_easy_getinfo(c->easy, CURLINFO_RESPONSE_CODE, &r.status);
	(void)curl_easy_getinfo(c->easy, CURLINFO_RETRY_AFTER, &retry_after_s);
	r.retry_after_s = retry_after_s;
	acme_order_take(&c->order, &r);
	free(nonce);
	free(location);
}

static void transfer_cb(void *arg, CURL *easy, CURLcode code)
{
	struct acme_client *c = arg;
	struct acme_order *o = &c->order;
	enum acme_step before = o->step;

	if (code == CURLE_OK)
		take_response(c);
	else if (code == CURLE_WRITE_ERROR)
		acme_order_abort(o, "the response is larger than 64 KiB");
	else
		acme_order_abort(o, http_response_error(&c->response, code));
	curl_easy_cleanup(easy);
	c->easy = NULL;
	if (o->step >= ACME_ISSUED) {
		c->hooks.done(c->hooks.arg, o);
		acme_client_stop(c);
	} else if (o->step == ACME_CHALLENGE && before != ACME_CHALLENGE) {
		timer_set(&c->pause, c->hooks.challenge(c->hooks.arg, o->key_authorization));
	} else {
		timer_set(&c->pause, o->wait_ms);
	}
}

static void send_cb(void *arg)
{
	struct acme_client *c = arg;
	char *body = acme_order_body(&c->order);

	c->easy = http_request_new(&(struct http_call){.url = c->order.url,
		.https_only = true,
		.ca_file = c->ca_file,
		.headers = body ? c->headers : NULL,
		.response = &c->response});
	if (body)
		CURL_SET(c->easy, COPYPOSTFIELDS, body);
	free(body);
	curl_loop_start_within(c->curl, c->easy, TIMEOUT_MS, transfer_cb, c);
}

struct acme_client *acme_client_start(struct loop *loop, struct curl_loop *curl,
	const struct acme_setup *setup, const char *ca_file, const struct acme_hooks *hooks)
{
	struct acme_client *c = mem_alloc(sizeof(*c));

	c->hooks = *hooks;
	c->curl = curl;
	c->headers = curl_slist_append(NULL, "Content-Type: application/jose+json");
	ensure(c->headers);
	mem_set(&c->ca_file, ca_file);
	acme_order_init(&c->order, setup);
	buf_init(&c->response.body, ACME_RESPONSE_MAX_BYTES);
	timer_init(&c->pause, loop, send_cb, c);
	timer_set(&c->pause, 0);
	return c;
}
