// SPDX-License-Identifier: MIT
/*
 * Tries the addresses of a host until one responds (RFC 8305, "Happy Eyeballs"). The address
 * families alternate. An attempt starts when the previous one has failed, or has been pending for
 * ADDRESSES_ATTEMPT_DELAY_MS. Earlier attempts continue, and the first response wins. The only time
 * limit is the check's deadline.
 *
 * The race writes the phase `resolve`, the address and the failed addresses to the result, and
 * keeps the time before the winning attempt out of the response time. Its client does the I/O, and
 * decides what a response is.
 */
#ifndef QUORATE_PROBE_RACE_H
#define QUORATE_PROBE_RACE_H

#include "probe/engine/check.h"
#include "probe/net/addresses.h"
#include "probe/net/net.h"

/* Pending attempts at a time. A further one replaces the oldest of its family. */
#define RACE_PENDING_MAX 4

/* The first member of the client's state for one address. The race allocates it, and frees it in
 * race_stop(). */
struct race_attempt {
	struct race *race;
	const struct sockaddr *to; /* with the port */
	char at[NET_ADDRESS_SIZE]; /* `to` as text */
	int index;                 /* in the order of the attempts */
	int64_t began_at_us;
	bool is_pending;           /* it was started and not stopped */
	enum reason reason;        /* REASON_OK: it has not failed */
	char *detail;              /* of the failure; owned */
	char by[NET_ADDRESS_SIZE]; /* the sender of the ICMP error that it failed with, or "" */
};

struct race_client {
	size_t attempt_bytes; /* of the struct that begins with a struct race_attempt */
	/* Starts A, whose other members are zero. May call race_fail() at once. */
	void (*start)(struct race_attempt *a);
	/* Releases the sockets and timers of A. Called once for each attempt. */
	void (*stop)(struct race_attempt *a);
	/* The race gives up A. Returns the reason for the missing response, and in *DETAIL a text
	 * that the race frees. */
	enum reason (*explain)(struct race_attempt *a, char **detail);
	/* All attempts, or the winner, have failed. A has the failure to report. NULL: the check
	 * ends with it. */
	void (*lost)(struct race_attempt *a);
};

struct race {
	/* The delay between attempts, which the client may set after race_init(). 0: only a failure
	 * starts the next one. */
	int64_t delay_us;
	/* The check does not wait for this race alone, so `lost_us` stays in its response time. */
	bool is_concurrent;
	/* The host is not the check's own, so the result does not list its failed addresses. */
	bool is_third_party;
	struct check *check; /* NULL: race_init() was not called */
	const struct race_client *client;
	void *arg; /* of the client */

	const char *role, *host; /* of race_resolve() */
	int port;
	struct resolver_query *lookup;
	union net_address address[ADDRESSES_MAX];
	struct race_attempt *attempt[ADDRESSES_MAX];
	int n, started;
	struct race_attempt *winner, *reported; /* NULL: none has responded; none has failed */
	int64_t lost_us; /* from the first attempt to the start of the one that won */
	struct timer next;
};

/* RACE must be zeroed, except for its two flags. CLIENT is borrowed. */
void race_init(struct race *race, struct check *check, const struct race_client *client, void *arg);
/*
 * Resolves HOST, applies the address policy, and tries the permitted addresses at PORT (0: none).
 * Ends the check if there is none; ROLE ("the name server ", or "") then precedes HOST in the
 * detail. Both strings are borrowed.
 */
void race_resolve(struct race *race, const char *role, const char *host, int port);
/* For a client that resolves names itself: sets the PERMITTED addresses, which race_run() then
 * tries at PORT. */
void race_enter(struct race *race, const struct addresses *permitted, int port);
void race_run(struct race *race);
/* Tries N addresses with their ports, in the given order and without the policy. */
void race_start(struct race *race, const struct sockaddr_storage *addresses, int n);
/* A has a sign of life, but no response yet. The next attempt waits for an equal share of the
 * remaining time. */
void race_hold(struct race_attempt *a);
/* Whether an attempt other than the pending A may still respond. */
bool race_has_alternative(const struct race_attempt *a);
/* A has responded: stops all other attempts. May be called again. */
void race_win(struct race_attempt *a);
/* A has failed, and is stopped. Takes ownership of DETAIL. */
void race_fail(struct race_attempt *a, enum reason reason, char *detail);
/* Fails A and returns true if the probe's own unit would drop its packets (unit_filter.h). Call it
 * before connecting by TCP; for a datagram, the kernel reports EPERM. */
bool race_fail_if_filtered(struct race_attempt *a);
/* To be called at the deadline. Gives up the pending attempts, and returns the reason. */
enum reason race_expire(struct race *race);
/* Frees everything, and prevents further callbacks. Accepts zeroed memory. */
void race_stop(struct race *race);

#endif
