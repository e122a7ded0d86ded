// SPDX-License-Identifier: MIT
/*
 * A channel of c-ares on the event loop. It queries one name server for the addresses of a host,
 * one address family at a time. Only resolver.c uses it.
 *
 * A channel has no timeouts and does not retransmit: a query stays open until it has a response or
 * an error, or is abandoned. The timing is therefore the same with every version of c-ares.
 */
#ifndef QUORATE_PROBE_RESOLVER_CHANNEL_H
#define QUORATE_PROBE_RESOLVER_CHANNEL_H

#include "probe/net/addresses.h"
#include "proto/base/loop.h"
#include "quorate/attr.h"
#include "quorate/limits.h"
#include "quorate/reason.h"

/* A query stays open at least this long, which is more than any check takes. */
#define CHANNEL_PATIENCE_MS (TIMEOUT_MAX_MS + 1000)

struct resolver_channel;
struct channel_query;

/* The caller owns this struct, and calls resolver_request_abandon() before freeing it. It can be
 * sent several times, and on several channels. */
struct resolver_request {
	const char *host; /* borrowed; always an absolute name */
	int family;       /* AF_INET or AF_INET6 */
	bool sorted;      /* as in struct address_records */
	/* A query on CHANNEL has ended. FOUND has at least one address if REASON is REASON_OK, and
	 * is NULL otherwise. */
	void (*done)(void *arg, const struct resolver_channel *channel, enum reason reason,
		const struct addresses *found);
	void *arg;
	struct channel_query *open; /* the list of its open queries, kept by the channels */
};

/* SERVER, which has its port and scope, is borrowed. PATH is resolv.conf, whose options c-ares
 * reads. Returns NULL after logging why. */
struct resolver_channel *resolver_channel_new(
	struct loop *loop, const char *path, const struct sockaddr_storage *server);
/* Drops the open queries without calling them. NULL is allowed. */
void resolver_channel_free(struct resolver_channel *c);
/* Sends a query for REQUEST. DONE is called once for it, possibly before this function returns. */
void resolver_channel_send(struct resolver_channel *c, struct resolver_request *request);
/* Whether C has so many open queries that new requests need another channel. c-ares cannot cancel a
 * single query, so abandoned ones count until no other is open. */
bool resolver_channel_is_full(const struct resolver_channel *c);
/* Ends all callbacks for the queries of REQUEST that were sent so far. */
void resolver_request_abandon(struct resolver_request *request);

#endif
