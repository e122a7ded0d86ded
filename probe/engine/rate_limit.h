// SPDX-License-Identifier: MIT
/*
 * Limits of checks per second, for the engine: one for all checks, and one for each host that
 * targets name. Token buckets that hold the tokens of one second.
 */
#ifndef QUORATE_PROBE_RATE_LIMIT_H
#define QUORATE_PROBE_RATE_LIMIT_H

#include "quorate/monitor.h"

#include <stddef.h>
#include <stdint.h>

/* A number of checks per second, as the buckets use it. */
struct rate {
	int64_t period_us; /* in which one token comes back */
	int64_t depth_us;  /* in which a whole bucket is filled */
};
struct rate rate_of(int64_t per_second);

/* A zeroed bucket is full. */
struct bucket {
	int64_t full_at_us; /* the instant at which all tokens will be back */
};
/* The instant of the next token, for a bucket that is filled at RATE; NOW_US if there is one
 * already. */
int64_t bucket_next_us(const struct bucket *b, const struct rate *rate, int64_t now_us);
/* Takes a token; to be called at the instant of bucket_next_us(). */
void bucket_take(struct bucket *b, const struct rate *rate, int64_t now_us);

/* The buckets of one host. Confirmation rounds have one of their own, so that a schedule which uses
 * up the limit does not delay the confirmation of an outage. */
struct buckets {
	struct bucket scheduled, confirming;
};

struct destination;

/* The buckets of all hosts. A host whose buckets are full again is forgotten from time to time. */
struct host_limits {
	struct destination *destinations; /* hash table by host, owned */
	size_t sweep_at;                  /* number of hosts at which full buckets are looked for */
	/* Changes whenever hosts were evicted, so that each struct place looks up its buckets
	 * again. 0: the table was never used. */
	uint64_t epoch;
};

/* The host that the target of one monitor names, in lower case. It remembers where its buckets
 * are. */
struct place {
	struct buckets *buckets; /* valid while EPOCH is that of the table */
	uint64_t epoch;
	char host[];
};
/* The caller frees these with free(). */
struct place *place_new(const struct monitor *m);
struct place *place_of_host(const char *name);
/* The buckets of PLACE, which are valid until the next call. */
struct buckets *host_limits_find(
	struct host_limits *host_limits, struct place *place, int64_t now_us);
void host_limits_clear(struct host_limits *host_limits);

#endif
