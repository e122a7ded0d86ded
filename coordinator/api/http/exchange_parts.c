// SPDX-License-Identifier: MIT
/* An answer that is too long to be in memory at once: it is sent in parts, as fast as the client
 * reads them. */
#include "coordinator/api/http/parts.h"
#include "coordinator/api/http/server.h"

#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/http.h>

#define UNREAD_MAX_BYTES ((size_t)1024 * 1024)

static void begin(struct exchange *rq, const char *content_type)
{
	exchange_begin(rq, 200, content_type);
	evhttp_send_reply_start(rq->ev, 200, exchange_phrase(200));
	rq->in_parts = true;
	if (rq->conn) /* the default is 16 KiB in each turn of the loop */
		(void)bufferevent_set_max_single_write(rq->conn->bev, UNREAD_MAX_BYTES);
}

void api_reply_part(struct api_request *r, const char *content_type, struct buf *part)
{
	struct exchange *rq = exchange_of(r);
	struct evbuffer *chunk = evbuffer_new();

	ensure(chunk);
	if (!rq->in_parts)
		begin(rq, content_type);
	exchange_add(chunk, part);
	evhttp_send_reply_chunk(rq->ev, chunk);
	evbuffer_free(chunk);
	if (rq->conn)
		conn_set_phase(rq->conn, CONN_ANSWERING); /* its deadline begins anew */
}

enum api_reader api_reply_reader(const struct api_request *r)
{
	const struct exchange *rq = exchange_of(r);

	if (!rq->conn)
		return READER_GONE;
	return evbuffer_get_length(bufferevent_get_output(rq->conn->bev)) > UNREAD_MAX_BYTES
		       ? READER_SLOW
		       : READER_READY;
}

void api_reply_last(struct api_request *r)
{
	struct exchange *rq = exchange_of(r);
	struct evhttp_request *ev = rq->ev;

	ensure(rq->in_parts);
	exchange_leave(rq);
	exchange_free(rq);
	evhttp_send_reply_end(ev); /* frees EV when the client is gone */
}
