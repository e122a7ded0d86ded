// SPDX-License-Identifier: MIT
/* Token buckets by the generic cell rate algorithm, which keeps one instant for each; and a table
 * of them by host. */
#include "probe/engine/rate_limit.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define SWEEP_AT_LEAST 256

struct destination {
	UT_hash_handle hh;
	struct buckets buckets;
	char host[];
};

struct rate rate_of(int64_t per_second)
{
	int64_t period_us = 1000000 / per_second;
	return (struct rate){.period_us = period_us, .depth_us = period_us * per_second};
}

/* The instant at which the bucket is full again if one token is taken at NOW_US. */
static int64_t full_at_us(const struct bucket *b, const struct rate *rate, int64_t now_us)
{
	return (b->full_at_us > now_us ? b->full_at_us : now_us) + rate->period_us;
}

int64_t bucket_next_us(const struct bucket *b, const struct rate *rate, int64_t now_us)
{
	int64_t at_us = full_at_us(b, rate, now_us) - rate->depth_us;
	return at_us > now_us ? at_us : now_us;
}

void bucket_take(struct bucket *b, const struct rate *rate, int64_t now_us)
{
	b->full_at_us = full_at_us(b, rate, now_us);
}

/* Pointers to buckets that places have kept from before are invalid from now on. Epochs are unique
 * in the process, so a place never mistakes one table for another. */
static void new_epoch(struct host_limits *host_limits)
{
	static uint64_t last;
	host_limits->epoch = ++last;
}

static void sweep(struct host_limits *host_limits, int64_t now_us)
{
	struct destination *d, *next;
	if (HASH_COUNT(host_limits->destinations) < host_limits->sweep_at)
		return;
	HASH_ITER (hh, host_limits->destinations, d, next) {
		if (d->buckets.scheduled.full_at_us > now_us ||
			d->buckets.confirming.full_at_us > now_us)
			continue;
		HASH_DEL(host_limits->destinations, d);
		free(d);
	}
	host_limits->sweep_at = 2 * (size_t)HASH_COUNT(host_limits->destinations) + SWEEP_AT_LEAST;
	new_epoch(host_limits);
}

struct place *place_of_host(const char *name)
{
	char host[MONITOR_HOST_SIZE];
	host_canonical(name, strlen(name), host);
	struct place *place = mem_alloc(sizeof(*place) + strlen(host) + 1);
	memcpy(place->host, host, strlen(host) + 1);
	return place;
}

struct place *place_new(const struct monitor *m)
{
	char host[MONITOR_HOST_SIZE];
	int port;
	monitor_named_host(m, host, &port);
	/* A dns check without a server of its own counts by the name that it asks for. */
	return place_of_host(*host != '\0' ? host : m->target);
}

static struct destination *look_up(
	struct host_limits *host_limits, const char *host, int64_t now_us)
{
	struct destination *d;
	size_t n = strlen(host);
	HASH_FIND_STR(host_limits->destinations, host, d);
	if (d != NULL)
		return d;
	sweep(host_limits, now_us);
	d = mem_alloc(sizeof(*d) + n + 1);
	memcpy(d->host, host, n);
	HASH_ADD_STR(host_limits->destinations, host, d);
	return d;
}

struct buckets *host_limits_find(
	struct host_limits *host_limits, struct place *place, int64_t now_us)
{
	if (place->epoch != host_limits->epoch || host_limits->epoch == 0) {
		place->buckets = &look_up(host_limits, place->host, now_us)->buckets;
		place->epoch = host_limits->epoch;
	}
	return place->buckets;
}

void host_limits_clear(struct host_limits *host_limits)
{
	struct destination *d, *next;
	HASH_ITER (hh, host_limits->destinations, d, next) {
		HASH_DEL(host_limits->destinations, d);
		free(d);
	}
	host_limits->epoch = 0;
}
