// SPDX-License-Identifier: MIT
/*
 * Looks names up for all checks, by c-ares. A changed resolv.conf is read again at the next query.
 * A look-up outlasts the longest timeout of a check, so it ends with a response or with the check.
 */
#ifndef QUORATE_PROBE_RESOLVER_H
#define QUORATE_PROBE_RESOLVER_H

#include "probe/net/addresses.h"
#include "proto/base/loop.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

struct resolver;
struct resolver_query;

struct resolver *resolver_new(struct loop *loop); /* returns NULL after logging why */
/* The same with another resolv.conf, and with the PORT of the name servers (0: 53). For tests. */
struct resolver *resolver_new_with(struct loop *loop, const char *resolv_conf, int port);
void resolver_free(struct resolver *resolver);

/* Uses SERVERS instead of the name servers of resolv.conf; an empty list returns to those. Each
 * item has to be valid by name_server_parse(). */
void resolver_set_servers(struct resolver *resolver, const struct strings *servers);
/* Writes the name servers with their ports to OUT, at most MAX. Returns their number. */
int resolver_servers(struct resolver *resolver, struct sockaddr_storage *out, int max);
/* Whether resolv.conf had a search list at the last look-up. The resolver does not use it. */
bool resolver_has_search_list(const struct resolver *resolver);
/* How long a query takes to reach the last name server when all others are silent. */
int64_t resolver_failover_ms(const struct resolver *resolver);

/* Resolves a literal address (with or without brackets) or "localhost", without querying a name
 * server. Returns false if HOST is neither. */
bool resolver_literal(
	const char *host, enum address_family family, enum reason *reason, struct addresses *found);

/* Receives the result: REASON_OK and at least one address; or a dns.* reason; or internal.network
 * or internal.resources when the probe could not send the query.
 *
 * Names are absolute. The search list of resolv.conf is not used, since a wildcard in a local
 * domain could then answer for a name that does not exist. /etc/hosts is read first. */
typedef void (*resolver_fn)(void *arg, enum reason reason, const struct addresses *addresses);
/* Looks HOST up. DONE is called exactly once, and never before resolver_find() has returned; unless
 * the query is cancelled before. */
struct resolver_query *resolver_find(struct resolver *resolver, const char *host,
	enum address_family family, resolver_fn done, void *arg);
/* The same for a caller that cancels the query after TIMEOUT_MS. Repetitions, and the wait for a
 * second family, fit that time. */
struct resolver_query *resolver_find_within(struct resolver *resolver, const char *host,
	enum address_family family, int64_t timeout_ms, resolver_fn done, void *arg);
/* The same for a caller that uses every address. They are sorted as by addresses_add_sorted(). When
 * one family has been answered, the other one is awaited longer, up to half of TIMEOUT_MS. */
struct resolver_query *resolver_find_all(struct resolver *resolver, const char *host,
	enum address_family family, int64_t timeout_ms, resolver_fn done, void *arg);
/* For callers without a deadline: QUERY ends with dns.timeout after about ten seconds. */
void resolver_limit(struct resolver_query *query);
/* Why QUERY has found nothing by its caller's deadline: the error of a name server that has
 * responded, or else dns.timeout. QUERY may be NULL. */
enum reason resolver_expired(const struct resolver_query *query);
void resolver_cancel(struct resolver_query *query); /* NULL is allowed */

#endif
