// SPDX-License-Identifier: MIT
/*
 * How long the requests of each organization keep the event loop busy, which votes and all other customers need, too. Whoever has
 * used up the quota busy_ms waits for the next minute.
 */
#include "coordinator/api/http/server.h"

#include "coordinator/registry/quota.h"
#include "coordinator/registry/registry.h"
#include "proto/base/chore.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>

struct account {
	struct stopwatch busy; /* since minute_ms */
	int64_t minute_ms;
	UT_hash_handle hh;
	char organization[];
};

static struct account *account_of(struct api *api, const char *organization)
{
	struct account *a;
	size_t n = strlen(organization);

	HASH_FIND_STR(api->accounts, organization, a);
	if (a)
		return a;
	a = mem_alloc(sizeof(*a) + n + 1);
	memcpy(a->organization, organization, n);
	a->minute_ms = clock_now_ms();
	HASH_ADD_STR(api->accounts, organization, a);
	return a;
}

bool account_open(struct exchange *rq)
{
	const char *organization = rq->scope;
	int64_t now_ms = clock_now_ms(), quota_ms;
	char text[24];

	if (scope_is_wide(organization) || strcmp(organization, ORGANIZATION_DEFAULT) == 0)
		return true;
	struct account *a = account_of(rq->api, organization);
	if (now_ms - a->minute_ms >= MINUTE_MS) {
		a->minute_ms = now_ms;
		a->busy.total_us = 0;
	}
	quota_ms = quotas_of(rq->api->coordinator->registry, organization).busy_ms;
	rq->busy = &a->busy;
	if (quota_ms == UNSET || a->busy.total_us < quota_ms * 1000)
		return true;
	snprintf(text, sizeof(text), "%" PRId64, (a->minute_ms + MINUTE_MS - now_ms) / 1000 + 1);
	api_set_header(&rq->r, "Retry-After", text);
	exchange_refuse(rq, 429, "busy",
		"the requests of organization '%.64s' have kept the coordinator busy for %" PRId64
		" ms of this minute, which is its quota (quotas.busy_ms in coordinator.yml)",
		organization, quota_ms);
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
