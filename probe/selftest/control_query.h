// SPDX-License-Identifier: MIT
/*
 * The control query: shows whether this probe's resolver can reach the rest of the DNS.
 *
 * It looks up a random name below com and one below org, which have different operators. No cache
 * has these names, and since both zones use NSEC3 opt-out, a resolver cannot synthesize the denial
 * either (RFC 8198). Names below the root or `invalid` would not do: many resolvers deny those
 * without contacting their upstream.
 */
#ifndef QUORATE_PROBE_CONTROL_QUERY_H
#define QUORATE_PROBE_CONTROL_QUERY_H

#include "probe/net/resolver.h"

/* With one name server. Each further one adds the time that the resolver takes to fail over. */
#define CONTROL_TIMEOUT_MS 2000
#define CONTROL_ZONES      2

struct control_outcome {
	/* REASON_OK: the resolver returned an address or a denial. Otherwise a dns.* or internal.*
	 * reason. */
	enum reason reason;
	int64_t took_ms;
};

typedef void (*control_fn)(void *arg, const struct control_outcome *outcome);

struct control_query {
	struct control_lookup {
		struct control_query *query;
		struct resolver_query *running; /* NULL: it has ended */
	} lookup[CONTROL_ZONES];
	struct timer timeout;
	int64_t began_at_ms;
	enum reason failure; /* of the look-ups that have ended */
	control_fn done;
	void *arg;
};

void control_query_init(struct control_query *q, struct loop *loop, control_fn done, void *arg);
/* Stops Q, if it runs. To be called before the resolver is freed. */
void control_query_clear(struct control_query *q);
/* DONE is called exactly once, and not before this function returns. */
void control_query_start(struct control_query *q, struct resolver *resolver);

#endif
