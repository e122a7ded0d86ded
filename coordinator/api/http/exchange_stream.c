// SPDX-License-Identifier: MIT
/* An answer that goes on: server-sent events, until the client is gone or reads too slowly. */
#include "coordinator/api/http/server.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define STREAM_READ_MAX_BYTES 16384 /* the reader of a stream need not send anything */

static void stream_send(struct api_stream *s, const char *text, size_t size_bytes)
{
	struct evbuffer *chunk = evbuffer_new();

	ensure(chunk);
	evbuffer_add(chunk, text, size_bytes);
	evhttp_send_reply_chunk(s->ev, chunk);
	evbuffer_free(chunk);
	s->sent_at_ms = clock_now_ms();
}

struct api_stream *api_stream_begin(struct api_request *r, void (*closed)(void *arg), void *arg)
{
	struct exchange *rq = exchange_of(r);
	struct api *api = rq->api;
	struct api_stream *s;

	if (!rq->conn || exchange_is_head(rq)) {
		exchange_answer(rq, 200, "text/event-stream", "");
		return NULL;
	}
	if (api->counts.streams >= api->setup.streams_max) {
		api_set_header(r, "Retry-After", "10");
		exchange_refuse(rq, 503, "too-many-streams", "%zu streams are already open",
			api->counts.streams);
		return NULL;
	}
	if (!account_open_stream(rq))
		return NULL;
	s = mem_alloc(sizeof(*s));
	*s = (struct api_stream){.api = api,
		.conn = rq->conn,
		.ev = rq->ev,
		.closed = closed,
		.arg = arg,
		.access = rq->access};
	rq->access = (struct access){0};
	conn_set_phase(s->conn, CONN_STREAMING);
	bufferevent_setwatermark(s->conn->bev, EV_READ, 0, STREAM_READ_MAX_BYTES);
	s->conn->stream = s;
	s->conn->request = NULL;
	DL_APPEND(api->streams, s);
	api->counts.streams++;
	api->counts.answers[2]++;
	log_debug("api.stream client=%s path=%s", r->client_text, log_quote(r->path));
	api_set_header(r, "Content-Type", "text/event-stream");
	api_set_header(r, "Cache-Control", "no-store");
	api_set_header(r, "X-Accel-Buffering", "no"); /* otherwise nginx would hold events back */
	evhttp_send_reply_start(s->ev, 200, exchange_phrase(200));
	rq->ev = NULL;
	exchange_free(rq);
	return s;
}

void api_stream_send_position(struct api_stream *s, int64_t after, bool as_event)
{
	char *text = mem_printf("id: %" PRId64 "\nretry: 1000\n%s\n", after,
		as_event ? "event: position\ndata: {}\n" : "");

	stream_send(s, text, strlen(text));
	free(text);
}

size_t api_stream_backlog(const struct api_stream *s)
{
	return s->conn ? evbuffer_get_length(bufferevent_get_output(s->conn->bev)) : 0;
}

/* Whether the client reads fast enough. While all clients together are too slow, only those are
 * that have more than their share of the memory. */
static bool stream_is_read(const struct api_stream *s)
{
	const struct api_setup *setup = &s->api->setup;
	size_t backlog = api_stream_backlog(s);

	return backlog <= setup->backlog_max_bytes &&
	       (s->api->unread_bytes <= setup->backlogs_max_bytes ||
		       backlog <= setup->backlogs_max_bytes / s->api->counts.streams);
}

static bool stream_check(struct api_stream *s)
{
	if (!s->conn || s->conn->doomed)
		return false;
	if (!access_holds(&s->access, s->api->coordinator)) {
		conn_doom(s->conn);
		return false;
	}
	if (stream_is_read(s))
		return true;
	s->api->counts.streams_dropped++;
	conn_doom(s->conn);
	return false;
}

int api_stream_event(struct api_stream *s, int64_t id, const char *type, const char *data)
{
	char number[32] = "", *text;

	if (!stream_check(s))
		return -1;
	if (id != 0)
		snprintf(number, sizeof(number), "id: %" PRId64 "\n", id);
	text = mem_printf("%sevent: %s\ndata: %s\n\n", number, type, data);
	stream_send(s, text, strlen(text));
	free(text);
	return 0;
}

void stream_heartbeat(struct api_stream *s, int64_t now_ms)
{
	if (s->conn && !access_holds(&s->access, s->api->coordinator))
		conn_doom(s->conn);
	else if (s->sent_at_ms + s->api->setup.heartbeat_ms <= now_ms && stream_check(s))
		stream_send(s, ": still here\n\n", 14);
}

/* Frees S; the owner of its evhttp request frees that. */
static void stream_forget(struct api_stream *s)
{
	if (s->conn)
		s->conn->stream = NULL;
	DL_DELETE(s->api->streams, s);
	s->api->counts.streams--;
	access_clear(&s->access);
	free(s);
}

void stream_lost(struct api_stream *s, bool ours)
{
	void (*closed)(void *arg) = s->closed;
	void *arg = s->arg;

	if (ours)
		evhttp_request_free(s->ev);
	stream_forget(s);
	closed(arg);
}

void api_stream_end(struct api_stream *s)
{
	struct conn *c = s->conn;
	struct evhttp_request *ev = s->ev;

	if (c) {
		conn_set_phase(c, CONN_ANSWERING);
		bufferevent_setwatermark(c->bev, EV_READ, 0, API_BODY_MAX_BYTES);
		evhttp_request_set_on_complete_cb(ev, exchange_answered, c);
	}
	stream_forget(s);
	if (c)
		evhttp_send_reply_end(ev);
}
