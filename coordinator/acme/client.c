// SPDX-License-Identifier: MIT
#include "coordinator/acme/client.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/curl_loop.h"

#include <stdlib.h>

#define TIMEOUT_MS 30000

#define SET(easy, option, value)                                                                   \
	ensure(curl_easy_setopt((easy), CURLOPT_##option, (value)) == CURLE_OK)

struct acme_client {
	struct acme_order order;
	struct acme_hooks hooks;
	struct curl_loop *curl;
	char *ca_file;
	struct timer pause; /* before the next request */
	CURL *easy;         /* NULL: no request is under way */
	struct curl_slist *headers;
	struct buf body;
	char detail[CURL_ERROR_SIZE];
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
	buf_clear(&c->body);
	acme_order_clear(&c->order);
	free(c->ca_file);
	free(c);
}

static size_t write_cb(char *data, size_t size, size_t n, void *arg)
{
	return buf_add(arg, data, size * n) == 0 ? size * n : 0;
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
	struct acme_response r = {.nonce = nonce, .location = location, .body = buf_text(&c->body)};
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
		acme_order_abort(o, c->detail[0] ? c->detail : curl_easy_strerror(code));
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
	CURL *easy = c->easy = curl_easy_init();

	ensure(easy);
	buf_reset(&c->body);
	c->detail[0] = '\0';
	SET(easy, URL, c->order.url);
	SET(easy, PROTOCOLS_STR, "https");
	SET(easy, USERAGENT, "quorate/" QUORATE_VERSION);
	SET(easy, NOSIGNAL, 1L);
	SET(easy, ERRORBUFFER, c->detail);
	SET(easy, WRITEFUNCTION, write_cb);
	SET(easy, WRITEDATA, &c->body);
	SET(easy, CAPATH, NULL); /* with Debian's default, libcurl would not cache the roots */
	if (c->ca_file) {
		SET(easy, CAINFO, c->ca_file);
		SET(easy, CA_CACHE_TIMEOUT, 0L); /* so that a replaced file is used at once */
	}
	if (body) {
		SET(easy, HTTPHEADER, c->headers);
		SET(easy, COPYPOSTFIELDS, body);
	}
	free(body);
	curl_loop_start_within(c->curl, easy, TIMEOUT_MS, transfer_cb, c);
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
	buf_init(&c->body, ACME_RESPONSE_MAX_BYTES);
	timer_init(&c->pause, loop, send_cb, c);
	timer_set(&c->pause, 0);
	return c;
}
