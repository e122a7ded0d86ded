// SPDX-License-Identifier: MIT
/* A request as its handler sees it, and its response. Every response leaves through exchange_answer(); a stream is one that goes on. */
#include "coordinator/api/http/server.h"

#include "proto/base/buf.h"
#include "proto/base/task.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/http_struct.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The five attempts of `curl --retry 5` then outlast a failover. */
#define RETRY_AFTER_S "5"

struct exchange *exchange_of(const struct api_request *r)
{
	return (struct exchange *)r->private_data;
}

struct secret_context {
	size_t size_bytes;
	max_align_t memory[];
};

static void release_secret(void *memory)
{
	struct secret_context *s =
		(void *)((char *)memory - offsetof(struct secret_context, memory));

	explicit_bzero(memory, s->size_bytes);
	free(s);
}

static void release_json(void *value)
{
	json_decref(value);
}

void *api_keep(struct api_request *r, void *context, void (*release)(void *context))
{
	if (r->context_free && r->context != context)
		r->context_free(r->context);
	r->context_free = release;
	return r->context = context;
}

void *api_keep_secret(struct api_request *r, size_t size_bytes)
{
	struct secret_context *s = mem_alloc(sizeof(*s) + size_bytes);

	s->size_bytes = size_bytes;
	return api_keep(r, s->memory, release_secret);
}

void api_keep_json(struct api_request *r, json_t *take)
{
	api_keep(r, take, release_json);
}

void exchange_free(struct exchange *rq)
{
	api_keep(&rq->r, NULL, NULL);
	json_decref(rq->r.warnings);
	if (rq->conn)
		rq->conn->request = NULL;
	else if (rq->ev) /* evhttp leaves the request to us when the client has gone */
		evhttp_request_free(rq->ev);
	exchange_free_body(rq);
	access_clear(&rq->access);
	free(rq->scope);
	free(rq->by);
	free(rq->user);
	free(rq->replay_id);
	target_clear(&rq->target);
	DL_DELETE(rq->api->requests, rq);
	free(rq);
}

/* ---- questions */

const char *api_query(const struct api_request *r, const char *name)
{
	return target_query(&exchange_of(r)->target, name);
}

const char *api_header(const struct api_request *r, const char *name)
{
	return evhttp_find_header(evhttp_request_get_input_headers(exchange_of(r)->ev), name);
}

void api_set_header(struct api_request *r, const char *name, const char *value)
{
	evhttp_add_header(evhttp_request_get_output_headers(exchange_of(r)->ev), name, value);
}

void api_still_working(struct api_request *r)
{
	struct exchange *rq = exchange_of(r);

	if (rq->conn)
		conn_set_phase(rq->conn, CONN_ANSWERING);
}

/* Once a response in parts has begun, the timeout limits a client that does not read. */
static void before_step_cb(void *request)
{
	if (!exchange_of(request)->in_parts)
		api_still_working(request);
}

void api_start_task(struct api_request *r, struct task *c, bool (*step)(void *arg), void *arg)
{
	task_start(c, r->coordinator->loop, step, arg);
	c->watch = exchange_of(r)->busy;
	c->catalog = api_catalog(r);
	c->before_step = before_step_cb;
	c->owner = r;
}

/* ---- answers */

const char *exchange_phrase(int status)
{
	static const struct {
		int status;
		const char *phrase;
	} phrases[] = {{200, "OK"}, {201, "Created"}, {202, "Accepted"}, {204, "No Content"},
		{301, "Moved Permanently"}, {304, "Not Modified"}, {400, "Bad Request"},
		{401, "Unauthorized"}, {403, "Forbidden"}, {404, "Not Found"},
		{405, "Method Not Allowed"}, {409, "Conflict"}, {410, "Gone"},
		{412, "Precondition Failed"}, {413, "Content Too Large"},
		{415, "Unsupported Media Type"}, {422, "Unprocessable Content"},
		{429, "Too Many Requests"}, {500, "Internal Server Error"},
		{503, "Service Unavailable"}};

	for (size_t i = 0; i < ARRAY_LEN(phrases); i++)
		if (phrases[i].status == status)
			return phrases[i].phrase;
	return "Unknown";
}

void exchange_answered(struct evhttp_request *ev UNUSED, void *arg)
{
	conn_answered(arg);
}

bool exchange_is_head(const struct exchange *rq)
{
	return evhttp_request_get_command(rq->ev) == EVHTTP_REQ_HEAD;
}

/* Where no key is needed, a secret in the address may be the permission: that of a private status page, for example. The name of a monitor may have a key of its URL. */
static const char *path_to_log(const struct exchange *rq)
{
	struct id id;
	bool names_monitor = rq->route && strstr(rq->route->pattern, "{monitor}") &&
			     rq->r.params[0] && id_parse(rq->r.params[0], &id) == -1;

	return names_monitor || (rq->route && rq->route->role < 0) ? rq->route->pattern
								   : rq->r.path;
}

void exchange_begin(struct exchange *rq, int status, const char *content_type)
{
	struct evkeyvalq *headers = evhttp_request_get_output_headers(rq->ev);

	log_debug("api.answered client=%s method=%s path=%s status=%d", rq->client_text,
		rq->r.method, log_quote(path_to_log(rq)), status);
	rq->api->counts.answers[status / 100]++;
	if (!evhttp_find_header(headers, "Cache-Control"))
		evhttp_add_header(headers, "Cache-Control", "no-store");
	if (status == 503 && !evhttp_find_header(headers, "Retry-After"))
		evhttp_add_header(headers, "Retry-After", RETRY_AFTER_S);
	evhttp_add_header(headers, "X-Content-Type-Options", "nosniff");
	if (content_type)
		evhttp_add_header(headers, "Content-Type", content_type);
}

void exchange_leave(struct exchange *rq)
{
	if (rq->conn) {
		conn_set_phase(rq->conn, CONN_ANSWERING);
		evhttp_request_set_on_complete_cb(rq->ev, exchange_answered, rq->conn);
		rq->conn->request = NULL;
	}
	rq->ev = NULL;
}

/* Every answer that is sent at once passes through this function; it frees RQ. BODY is taken. */
static void send_body(
	struct exchange *rq, int status, const char *content_type, struct evbuffer *body)
{
	struct evhttp_request *ev = rq->ev;
	char size_text[24];

	replay_keep(rq, status, content_type, body);
	exchange_begin(rq, status, content_type);
	if (content_type) {
		snprintf(size_text, sizeof(size_text), "%zu", evbuffer_get_length(body));
		evhttp_add_header(
			evhttp_request_get_output_headers(ev), "Content-Length", size_text);
		if (exchange_is_head(rq))
			evbuffer_drain(body, evbuffer_get_length(body));
	}
	exchange_leave(rq);
	evhttp_send_reply(
		ev, status, exchange_phrase(status), body); /* frees EV when the client is gone */
	evbuffer_free(body);
	exchange_free(rq);
}

void exchange_answer(struct exchange *rq, int status, const char *content_type, const char *text)
{
	struct evbuffer *body = evbuffer_new();

	ensure(body);
	if (text)
		evbuffer_add(body, text, strlen(text));
	send_body(rq, status, content_type, body);
}

static void free_part(const void *data, size_t size UNUSED, void *arg UNUSED)
{
	free((void *)(uintptr_t)data);
}

void exchange_add(struct evbuffer *to, struct buf *part)
{
	size_t size = part->size_bytes;
	char *text = buf_take(part);

	ensure(evbuffer_add_reference(to, text, size, free_part, NULL) == 0);
}

void api_reply_parts(
	struct api_request *r, int status, const char *content_type, struct buf *parts, size_t n)
{
	struct evbuffer *body = evbuffer_new();

	ensure(body);
	for (size_t i = 0; i < n; i++)
		exchange_add(body, &parts[i]);
	send_body(exchange_of(r), status, content_type, body);
}

void exchange_send_json(struct api_request *r, int status, const char *content_type, json_t *body)
{
	struct stopwatch *busy = exchange_of(r)->busy;

	stopwatch_begin(busy);
	char *text = dump_json(body, JSON_COMPACT);
	char *line = mem_printf("%s\n", text ? text : "{}");

	ensure(text); /* the text was encoded by us */
	json_decref(body);
	exchange_answer(exchange_of(r), status, content_type, line);
	free(line);
	free(text);
	stopwatch_end(busy);
}

void api_reply_json(struct api_request *r, int status, json_t *body)
{
	exchange_send_json(r, status, "application/json", body);
}

void api_reply_text(struct api_request *r, int status, const char *content_type, const char *text)
{
	exchange_answer(exchange_of(r), status, content_type, text);
}

void api_reply_empty(struct api_request *r, int status)
{
	exchange_answer(exchange_of(r), status, NULL, NULL);
}

void api_redirect(struct api_request *r, int status, char *location)
{
	api_set_header(r, "Location", location);
	api_set_header(r, "Referrer-Policy", "no-referrer");
	api_reply_empty(r, status);
	free(location);
}
