// SPDX-License-Identifier: MIT
#include "coordinator/notify/deadman.h"

#include "coordinator/notify/transfer_error.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/http_request.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS 8000 /* shorter than the shortest interval, so that no request is left out */
/* The coordinator counts as unhealthy after this long without progress. */
#define HEALTHY_WITHIN_MS 30000

struct service {
	struct deadman *all;
	char *url, *host;
	int64_t every_ms;
	struct timer timer; /* the next request */
	CURL *easy;         /* the request under way; NULL: none */
	int64_t taken_wall_ms;
	char *problem;
};

struct deadman {
	struct loop *loop;
	struct curl_loop *curl;
	deadman_worked_fn worked;
	void *arg;
	struct service *service;
	size_t n;
	const char *withheld; /* why no requests are sent; NULL: they are */
};

/* ---- configuration */

static char *part_of(const char *url, CURLUPart part)
{
	CURLU *parsed = curl_url();
	char *found = NULL, *copy = NULL;

	ensure(parsed);
	if (curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
		curl_url_get(parsed, part, &found, 0) == CURLUE_OK)
		copy = mem_strdup(found);
	curl_free(found);
	curl_url_cleanup(parsed);
	return copy;
}

static int check_url(const void *value, const char **why)
{
	const char *url = *(char *const *)value;
	char *scheme = url ? part_of(url, CURLUPART_SCHEME) : NULL;
	bool valid = !url || (scheme && strncmp(scheme, "http", 4) == 0);

	free(scheme);
	*why = "an http:// or https:// URL";
	return valid ? 0 : -1;
}

// clang-format off
static const struct field heartbeat_conf_fields[] = {
	{.name = "url", .type = FIELD_STRING, .offset = offsetof(struct deadman_conf, url), .flags = FIELD_REQUIRED, .min = 1,
		.max = 2000, .check = check_url, .doc = "The URL that receives a GET request."},
	{.name = "every", .type = FIELD_DURATION, .offset = offsetof(struct deadman_conf, every_ms), .min = 10000, .max = 3600000,
		.fallback = "\"30s\"", .doc = "The time between two requests."},
};
const struct schema deadman_conf_schema = {.name = "heartbeat", .fields = heartbeat_conf_fields,
	.n_fields = ARRAY_LEN(heartbeat_conf_fields), .size_bytes = sizeof(struct deadman_conf)};
// clang-format on

/* ---- requests */

/* Takes ownership of PROBLEM, which is NULL if the request succeeded. A change is logged once. */
static void record_result(struct service *b, char *problem)
{
	if (problem && !b->problem)
		log_warning("heartbeat.failed host=%s error=%s", log_quote(b->host),
			log_quote(problem));
	else if (!problem && b->problem)
		log_info("heartbeat.works host=%s", log_quote(b->host));
	free(b->problem);
	b->problem = problem;
	if (!problem)
		b->taken_wall_ms = clock_wall_ms();
}

static void on_service_response(void *arg, CURL *easy, CURLcode code)
{
	struct service *b = arg;
	long status = 0;

	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
	if (status == 0)
		record_result(b, mem_strdup(transfer_error(code, transfer_verify_result(easy))));
	else
		record_result(b, status / 100 == 2 ? NULL : mem_printf(SAY_HTTP_STATUS, status));
	curl_easy_cleanup(easy);
	b->easy = NULL;
}

/* The status has arrived, and nothing else of the response is needed. */
static size_t on_body(char *data UNUSED, size_t one UNUSED, size_t n UNUSED, void *arg UNUSED)
{
	return 0;
}

static void request(struct service *b)
{
	b->easy = http_request_new(&(struct http_call){.url = b->url});
	CURL_SET(b->easy, WRITEFUNCTION, on_body);
	curl_loop_start_within(b->all->curl, b->easy, TIMEOUT_MS, on_service_response, b);
}

static void service_timer_cb(void *arg)
{
	struct service *b = arg;
	struct deadman *h = b->all;

	timer_set(&b->timer, b->every_ms);
	if (clock_now_ms() - h->worked(h->arg) > HEALTHY_WITHIN_MS)
		record_result(b,
			mem_strdup(
				"withheld, because monitors are not being evaluated or the store does not respond"));
	else if (h->withheld)
		record_result(b, mem_printf("withheld, because %s", h->withheld));
	else if (!b->easy) /* a service has one request at a time */
		request(b);
}

/* ---- the list of services */

struct deadman *deadman_new(
	struct loop *loop, struct curl_loop *curl, deadman_worked_fn worked, void *arg)
{
	struct deadman *h = mem_alloc(sizeof(*h));

	*h = (struct deadman){.loop = loop, .curl = curl, .worked = worked, .arg = arg};
	return h;
}

static void clear(struct deadman *h)
{
	for (size_t i = 0; i < h->n; i++) {
		struct service *b = &h->service[i];
		timer_clear(&b->timer);
		if (b->easy) {
			curl_loop_cancel(h->curl, b->easy);
			curl_easy_cleanup(b->easy);
		}
		free(b->url);
		free(b->host);
		free(b->problem);
	}
	free(h->service);
	h->service = NULL;
	h->n = 0;
}

void deadman_free(struct deadman *h)
{
	if (!h)
		return;
	clear(h);
	free(h);
}

void deadman_configure(struct deadman *h, const struct deadman_conf *conf, size_t n)
{
	clear(h);
	h->service = mem_array(n ? n : 1, sizeof(*h->service));
	h->n = n;
	for (size_t i = 0; i < n; i++) {
		struct service *b = &h->service[i];
		*b = (struct service){.all = h,
			.url = mem_strdup(conf[i].url),
			.host = part_of(conf[i].url, CURLUPART_HOST),
			.every_ms = conf[i].every_ms};
		timer_init(&b->timer, h->loop, service_timer_cb, b);
		timer_set(&b->timer, 0);
	}
	if (n == 0)
		log_warning(
			"heartbeats.none detail=\"a failure of this coordinator would go unnoticed; see `heartbeats` in quorate-coordinator(8)\"");
}

void deadman_withhold(struct deadman *h, const char *why)
{
	h->withheld = why;
}

void deadman_each(const struct deadman *h, void (*fn)(void *arg, const struct deadman_facts *facts),
	void *arg)
{
	for (size_t i = 0; i < h->n; i++) {
		const struct service *b = &h->service[i];
		struct deadman_facts facts = {b->host, b->taken_wall_ms, b->problem};
		fn(arg, &facts);
	}
}
