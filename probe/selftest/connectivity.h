// SPDX-License-Identifier: MIT
/*
 * Determines by control queries (control_query.h) whether this probe's connection to the Internet
 * (its line) works. Pure.
 *
 * A result is no vote if and only if
 *
 *   - it says "down" only because public addresses were silent,
 *   - a query has worked before, so this is no closed network,
 *   - the last query has failed, or the check began before the query that ended the failure, and
 *   - during that failure no response has come from the network of such an address, nor from two
 *     other public networks of its family. One other network is not enough: it may be this host's.
 */
#ifndef QUORATE_PROBE_CONNECTIVITY_H
#define QUORATE_PROBE_CONNECTIVITY_H

#include "proto/messages.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

#define CONNECTIVITY_EVERY_MS 3600000
/* A query also serves checks that begin this long after it. This limits the rate of queries without
 * delaying any result, and is too short for a confirmed outage. */
#define CONNECTIVITY_FRESH_MS 1000

struct connectivity {
	bool proven;  /* a query has worked, possibly before a restart */
	bool failing; /* the last query has failed */
	/* The start of the last query that has ended, and of the first of those that have
	 * failed. */
	int64_t tested_at_ms, failing_since_ms;
	int64_t trusted_from_ms; /* the start of the query that ended the last failure */
	int64_t discarded_at_ms; /* the start of the last check that lost its vote */
	/* For IPv4 and IPv6: the public networks that have responded during the last failure. */
	struct connectivity_reach {
		int networks; /* 0, 1, or 2 for any more */
		uint64_t first;
	} reach[2];
};
#define CONNECTIVITY_NEW                                                                           \
	((struct connectivity){.tested_at_ms = INT64_MIN,                                          \
		.trusted_from_ms = INT64_MIN,                                                      \
		.discarded_at_ms = INT64_MIN})

/* In all functions, R is the result of a check of M that began at BEGAN_AT_MS. */

/* Whether M's host is a name of a public address. */
bool connectivity_is_used(const struct monitor *m, const struct result *r);
/* Notes the outcome of the query that began at BEGAN_AT_MS. */
void connectivity_tested(struct connectivity *l, bool worked, int64_t began_at_ms);
/* Notes a response. Returns whether it is a new sign that the failure is over. */
bool connectivity_note(struct connectivity *l, const struct monitor *m, const struct result *r,
	int64_t began_at_ms);
/* Whether R has to wait for another query. */
bool connectivity_awaits(const struct connectivity *l, const struct monitor *m,
	const struct result *r, int64_t began_at_ms);
/* Whether R loses its vote, which is then noted. */
bool connectivity_discards(struct connectivity *l, const struct monitor *m, const struct result *r,
	int64_t began_at_ms);
/* The time from the last query to the next one, if no result waits. It grows during a failure. */
int64_t connectivity_pause_ms(const struct connectivity *l);
/* A failure that costs no votes is SELF_NOT_JUDGED, so that it does not exclude the probe. */
enum self_test connectivity_state(const struct connectivity *l);

#endif
