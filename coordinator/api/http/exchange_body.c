// SPDX-License-Identifier: MIT
/* The body of a request: JSON, a form, or just text. A large one is parsed in a thread, because
 * that would hold the loop: 2 MB take 80 ms. */
#include "coordinator/api/http/server.h"

#include "proto/base/thread_task.h"
#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/http.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define APART_BYTES 65536 /* 3 ms */
/* "{}," takes 75 times its size in memory. This allows 20 objects and lists for each monitor of the
 * largest apply. */
#define CONTAINERS_MAX 400000

struct parsing {
	struct exchange *rq;
	struct thread_task *thread; /* NULL: this needs no thread */
	char *text;
	size_t size;
	size_t containers;
	json_t *body;
	json_error_t error;
};

/* The objects and lists in TEXT, if it is JSON. */
static size_t count_containers(const char *text, size_t size)
{
	bool quoted = false;
	size_t n = 0;

	for (size_t i = 0; i < size; i++) {
		if (text[i] == '"')
			quoted = !quoted;
		else if (quoted)
			i += text[i] == '\\';
		else
			n += text[i] == '{' || text[i] == '[';
	}
	return n;
}

static void parse(void *arg)
{
	struct parsing *p = arg;

	p->containers = count_containers(p->text, p->size);
	if (p->containers <= CONTAINERS_MAX)
		p->body = json_loadb(p->text, p->size, JSON_REJECT_DUPLICATES, &p->error);
}

static void parsing_free(struct parsing *p)
{
	json_decref(p->body);
	free(p->text);
	free(p);
}

/* The key is looked at again, since it may have been removed meanwhile. */
static void parsed(void *arg)
{
	struct parsing *p = arg;
	struct exchange *rq = p->rq;
	json_error_t error = p->error;
	size_t containers = p->containers;

	rq->parsing = NULL;
	rq->body = json_incref(p->body);
	parsing_free(p);
	if (rq->body)
		exchange_handle(rq);
	else if (containers > CONTAINERS_MAX)
		exchange_refuse(rq, 413, "too-large",
			"the body has %zu objects and lists; accepted: at most %d", containers,
			CONTAINERS_MAX);
	else
		exchange_refuse(rq, 400, "bad-json",
			"the body is not valid JSON: line %d, column %d: %.300s", error.line,
			error.column, error.text);
}

static void start_parsing(struct exchange *rq, struct evbuffer *in)
{
	struct parsing *p = mem_alloc(sizeof(*p));

	*p = (struct parsing){.rq = rq, .size = evbuffer_get_length(in)};
	p->text = mem_alloc(p->size);
	ensure(evbuffer_remove(in, p->text, p->size) == (int)p->size);
	rq->parsing = p;
	if (p->size > APART_BYTES) {
		p->thread = thread_task_start(rq->api->coordinator->loop, parse, parsed, p);
		return;
	}
	parse(p);
	parsed(p);
}

void exchange_free_body(struct exchange *rq)
{
	if (rq->parsing) {
		thread_task_join(rq->parsing->thread);
		parsing_free(rq->parsing);
	}
	json_decref(rq->body);
}

/* ---- forms */

static void take_form(struct exchange *rq, struct evbuffer *in)
{
	size_t size = evbuffer_get_length(in);
	char *text = mem_alloc(size + 1);

	ensure(evbuffer_remove(in, text, size) == (int)size);
	rq->body = strlen(text) == size ? form_parse(text) : NULL;
	free(text);
	if (rq->body)
		exchange_handle(rq);
	else
		exchange_refuse(rq, 400, "bad-form", "the body is not a valid form");
}

/* ---- texts */

static void take_text(struct exchange *rq, struct evbuffer *in)
{
	size_t size = evbuffer_get_length(in);

	if (size > BODY_TEXT_BYTES)
		evbuffer_drain(in, size - BODY_TEXT_BYTES);
	rq->r.text = (const char *)evbuffer_pullup(in, -1); /* it lives as long as the request */
	rq->r.text_bytes = evbuffer_get_length(in);
	exchange_handle(rq);
}

/* ---- all bodies */

static bool is_type(const char *type, const char *wanted)
{
	size_t n = strlen(wanted);

	return type && strncasecmp(type, wanted, n) == 0 && strchr("; \t", type[n]);
}

static bool check_size(struct exchange *rq, size_t size)
{
	const struct route *route = rq->route;

	if (route->body_max_bytes == 0 && size > 0)
		exchange_refuse(rq, 400, "unexpected-body", "%s %s takes no body", rq->r.method,
			route->pattern);
	else if (size > route->body_max_bytes)
		exchange_refuse(rq, 413, "too-large",
			"the body has %zu bytes; accepted: at most %zu", size,
			route->body_max_bytes);
	else if (size == 0 && route->body_max_bytes > 0 && !route->body_optional)
		exchange_refuse(rq, 400, "missing-body", "%s %s needs a JSON body", rq->r.method,
			route->pattern);
	else
		return true;
	return false;
}

void exchange_take_body(struct exchange *rq)
{
	struct evbuffer *in = evhttp_request_get_input_buffer(rq->ev);
	size_t size = evbuffer_get_length(in);
	const char *type = api_header(&rq->r, "Content-Type");
	const char *wanted =
		rq->route->form ? "application/x-www-form-urlencoded" : "application/json";

	if (!check_size(rq, size))
		return;
	if (size == 0)
		exchange_handle(rq);
	else if (rq->route->text)
		take_text(rq, in);
	else if (!is_type(type, wanted))
		exchange_refuse(rq, 415, "wrong-type",
			"the body's Content-Type is '%.100s'; accepted: %s", type ? type : "",
			wanted);
	else if (rq->route->form)
		take_form(rq, in);
	else
		start_parsing(rq, in);
}
