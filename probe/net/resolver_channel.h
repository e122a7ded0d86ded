// SPDX-License-Identifier: MIT
/*
 * A channel of c-ares on the event loop. It queries a list of name servers for the addresses of a
 * host, one address family at a time. Only resolver.c uses it.
 */
#ifndef QUORATE_PROBE_RESOLVER_CHANNEL_H
#define QUORATE_PROBE_RESOLVER_CHANNEL_H

#include "probe/net/addresses.h"
#include "proto/base/loop.h"
#include "quorate/attr.h"
#include "quorate/reason.h"

/* The timeout of the first attempt at one server. c-ares doubles it with each round over the servers. */
#define CHANNEL_FIRST_TRY_MS 1500

struct resolver_channel;

enum resolver_channel_kind {
	/* Reports SERVFAIL, REFUSED and NOTIMP as they are, and retries after a timeout. */
	CHANNEL_EXACT,
	/* Tries each server once, and moves on to the next one after these response codes. */
	CHANNEL_FAILOVER
};

/* The caller owns this struct, and keeps it until DONE is called or the channel is freed. */
struct resolver_channel_query {
	const char *host; /* borrowed; always an absolute name */
	int family;       /* AF_INET or AF_INET6 */
	/* FOUND has at least one address if REASON is REASON_OK, and is NULL otherwise. */
	void (*done)(void *arg, enum reason reason, const struct addresses *found);
	void *arg;
	bool sorted; /* as in struct address_records */
};

/* SERVERS, which have their ports and scopes, are borrowed. PATH is resolv.conf, whose options
 * c-ares reads. Returns NULL after logging why. */
struct resolver_channel *resolver_channel_new(struct loop *loop, enum resolver_channel_kind kind,
	const char *path, const struct sockaddr_storage *servers, int n_servers);
/* Drops the open queries without calling them. NULL is allowed. */
void resolver_channel_free(struct resolver_channel *c);
/* Starts QUERY. Its DONE is called exactly once, possibly before this function returns. */
void resolver_channel_query(struct resolver_channel *c, struct resolver_channel_query *query);

#endif
