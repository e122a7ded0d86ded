// SPDX-License-Identifier: MIT
/*
 * What each customer uses of the server, which votes and all other customers need, too: time of the
 * event loop, connections, streams, and memory for bodies. An organization that has used up the
 * quota busy_ms waits for the next minute. Of the rest it gets a share, which needs no
 * configuration.
 */
#include "coordinator/api/http/server.h"

#include "coordinator/registry/organizations/quota.h"
#include "coordinator/registry/registry.h"
#include "proto/base/task.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>
#include <utlist.h>

#define SHARES 4 /* a customer gets a quarter */
/* Of bodies that are being processed, for all customers together. Parsed, they take up to 30 times
 * as much. */
#define BODIES_MAX_BYTES (SHARES * (size_t)API_BODY_MAX_BYTES)
#define SMALL_BODY_BYTES 65536 /* limited by the number of requests alone */

struct account {
	struct stopwatch busy; /* since minute_ms */
	int64_t minute_ms;
	UT_hash_handle hh;
	char organization[];
};

/* A key of several organizations counts for the first. */
static struct account *account_of(struct api *api, const char *scope)
{
	struct account *a;
	size_t n = strcspn(scope, "\n");

	HASH_FIND(hh, api->accounts, scope, n, a);
	if (a)
		return a;
	a = mem_alloc(sizeof(*a) + n + 1);
	memcpy(a->organization, scope, n);
	a->minute_ms = clock_now_ms();
	HASH_ADD_STR(api->accounts, organization, a);
	return a;
}

/* ---- the limits; each returns false after responding */

static bool check_time(struct exchange *rq)
{
	struct account *a = rq->account;
	int64_t now_ms = clock_now_ms(), quota_ms;
	char text[24];

	if (scope_is_wide(rq->scope))
		return true;
	if (now_ms - a->minute_ms >= MINUTE_MS) {
		a->minute_ms = now_ms;
		a->busy.total_us = 0;
	}
	quota_ms = quotas_of(rq->api->coordinator->registry, a->organization).busy_ms;
	rq->busy = &a->busy;
	if (quota_ms == UNSET || a->busy.total_us < quota_ms * 1000)
		return true;
	snprintf(text, sizeof(text), "%" PRId64, (a->minute_ms + MINUTE_MS - now_ms) / 1000 + 1);
	api_set_header(&rq->r, "Retry-After", text);
	exchange_refuse(rq, 429, "busy",
		"the requests of organization '%.64s' have used %" PRId64
		" ms of coordinator time in this minute, "
		"which is its quota (quotas.busy_ms in coordinator.yml)",
		a->organization, quota_ms);
	return false;
}

/* A request counts while a handler has it, even if the client has gone, and then until the client
 * has read the response. */
static bool check_requests(struct exchange *rq)
{
	size_t n = 0, share = rq->api->setup.connections_max / SHARES;
	const struct exchange *other;
	const struct conn *c;

	DL_FOREACH (rq->api->requests, other)
		n += other != rq && other->account == rq->account;
	DL_FOREACH (rq->api->conns, c)
		n += c->account == rq->account && c->phase == CONN_ANSWERING && !c->request;
	if (n < share)
		return true;
	api_set_header(&rq->r, "Retry-After", "1");
	exchange_refuse(rq, 429, "busy",
		"organization '%.64s' has %zu requests in progress, which is the limit",
		rq->account->organization, n);
	return false;
}

static bool check_body(struct exchange *rq)
{
	size_t all_bytes = 0, own_bytes = 0;
	const struct exchange *other;

	if (rq->body_bytes <= SMALL_BODY_BYTES)
		return true;
	DL_FOREACH (rq->api->requests, other) {
		if (!other->account || other->body_bytes <= SMALL_BODY_BYTES)
			continue;
		all_bytes += other->body_bytes;
		own_bytes += other->account == rq->account ? other->body_bytes : 0;
	}
	if (all_bytes <= BODIES_MAX_BYTES && own_bytes <= BODIES_MAX_BYTES / SHARES)
		return true;
	api_set_header(&rq->r, "Retry-After", "5");
	exchange_refuse(rq, 429, "busy",
		"too many large requests are in progress; send them one after the other");
	return false;
}

bool account_open(struct exchange *rq)
{
	if (!rq->scope || strcmp(rq->scope, ORGANIZATION_DEFAULT) == 0)
		return true;
	rq->account = rq->conn->account = account_of(rq->api, rq->scope);
	return check_time(rq) && check_requests(rq) && check_body(rq);
}

bool account_open_stream(struct exchange *rq)
{
	const struct api_stream *s;
	int64_t n = 0, quota;

	if (!rq->account)
		return true;
	quota = scope_is_wide(rq->scope)
			? UNSET
			: quotas_of(rq->api->coordinator->registry, rq->scope).streams;
	if (quota == UNSET)
		quota = (int64_t)(rq->api->setup.streams_max / SHARES);
	DL_FOREACH (rq->api->streams, s)
		n += s->conn && s->conn->account == rq->account;
	if (n < quota)
		return true;
	api_set_header(&rq->r, "Retry-After", "10");
	exchange_refuse(rq, 503, "too-many-streams",
		"organization '%.64s' has %" PRId64
		" event streams, which is its quota (quotas.streams in coordinator.yml)",
		rq->account->organization, n);
	return false;
}

void accounts_free(struct api *api)
{
	struct account *a, *next;

	HASH_ITER (hh, api->accounts, a, next) {
		HASH_DEL(api->accounts, a);
		free(a);
	}
}
