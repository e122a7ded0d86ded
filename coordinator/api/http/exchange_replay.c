// SPDX-License-Identifier: MIT
/*
 * Keeps the responses to successful requests with an Idempotency-Key, so that a client that has
 * lost one can repeat its request without repeating the change. They are in memory only, because
 * some contain a new secret. A request whose response is gone is handled like any other.
 */
#include "coordinator/api/http/server.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <event2/buffer.h>
#include <event2/http.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define REPLAY_KEEP_MS    (10 * MINUTE_MS)
#define REPLAYS_MAX       1000
#define REPLAYS_MAX_BYTES ((size_t)8 << 20)

struct replay {
	char *request; /* see exchange.replay_id */
	int status;
	char *content_type, *etag, *body; /* each may be NULL; the last is SECRET */
	size_t size_bytes;
	int64_t kept_at_ms;
	struct replay *prev, *next;
};

static void drop_oldest(struct api *api)
{
	struct replay *old = api->replays;

	DL_DELETE(api->replays, old);
	api->n_replays--;
	api->replays_bytes -= old->size_bytes;
	free(old->request);
	free(old->content_type);
	free(old->etag);
	mem_free_secret(old->body);
	free(old);
}

void replays_expire(struct api *api, int64_t now_ms)
{
	while (api->replays && now_ms - api->replays->kept_at_ms >= REPLAY_KEEP_MS)
		drop_oldest(api);
}

void replays_free(struct api *api)
{
	while (api->replays)
		drop_oldest(api);
}

void replay_keep(struct exchange *rq, int status, const char *content_type, struct evbuffer *body)
{
	struct api *api = rq->api;
	size_t body_bytes = evbuffer_get_length(body);

	if (!rq->replay_id || status / 100 != 2 || body_bytes > REPLAYS_MAX_BYTES / 2)
		return;
	struct replay *kept = mem_alloc(sizeof(*kept));

	*kept = (struct replay){.request = mem_strdup(rq->replay_id),
		.status = status,
		.content_type = mem_strdup(content_type),
		.etag = mem_strdup(
			evhttp_find_header(evhttp_request_get_output_headers(rq->ev), "ETag")),
		.body = mem_alloc(body_bytes + 1),
		.size_bytes = body_bytes + strlen(rq->replay_id),
		.kept_at_ms = clock_now_ms()};
	evbuffer_copyout(body, kept->body, body_bytes);
	DL_APPEND(api->replays, kept);
	api->n_replays++;
	api->replays_bytes += kept->size_bytes;
	while (api->n_replays > REPLAYS_MAX || api->replays_bytes > REPLAYS_MAX_BYTES)
		drop_oldest(api);
}

/*
 * The API key is a part of it, so nobody gets the response to another's request. So is the body, so
 * that a reused header loses no change.
 */
static char *replay_id_of(const struct exchange *rq)
{
	const char *chosen = api_header(&rq->r, "Idempotency-Key");
	char key[ID_TEXT_SIZE];

	if (!chosen || rq->route->role < 0 ||
		!(text_same(rq->r.method, "POST") || text_same(rq->r.method, "PUT")))
		return nullptr;
	char *body =
		rq->body ? dump_json(rq->body, JSON_COMPACT | JSON_ENCODE_ANY) : mem_strdup("");
	char *id = mem_printf("%s %s %s %" PRIx64 " %s", id_format(&rq->r.key->id, key),
		rq->r.method, evhttp_request_get_uri(rq->ev), hash_text(body), chosen);

	mem_free_secret(body);
	return id;
}

static bool is_running(const struct api *api, const char *replay_id)
{
	for (const struct exchange *other = api->requests; other; other = other->next)
		if (text_same(other->replay_id, replay_id))
			return true;
	return false;
}

bool replay_answer(struct exchange *rq)
{
	char *id = replay_id_of(rq);
	const struct replay *kept = rq->api->replays;

	if (!id)
		return false;
	while (kept && strcmp(kept->request, id) != 0)
		kept = kept->next;
	if (!kept && !is_running(rq->api, id)) {
		rq->replay_id = id;
		return false;
	}
	free(id);
	if (!kept) {
		exchange_refuse(rq, 503, "busy",
			"the first attempt of this request is still running; try again in a few seconds");
		return true;
	}
	if (kept->etag)
		api_set_header(&rq->r, "ETag", kept->etag);
	exchange_answer(rq, kept->status, kept->content_type, kept->body);
	return true;
}
