// SPDX-License-Identifier: MIT
/*
 * A question over UDP and its answer, for check types that ask a server in this way. Looks the name
 * up, applies the address policy, and asks each permitted address in turn, with an equal share of the
 * remaining time. Packets get lost, so each address is asked up to three times. The socket is
 * connected: packets of other hosts never arrive, and errors that routers report do.
 *
 * Sets the phase `resolve` and the address of the result. An exchange is embedded in the state of a
 * check. After exchange_stop() there is no callback.
 */
#ifndef QUORATE_PROBE_EXCHANGE_H
#define QUORATE_PROBE_EXCHANGE_H

#include "probe/engine/check.h"
#include "probe/net/net.h"
#include "probe/net/resolver.h"

/* What the check type does. ARG is the exchange's. */
struct exchange_client {
	/* Returns the question, and its length in *N. It is called before each sending, and
	 * may call check_end() to prevent that. */
	const void *(*ask)(void *arg, size_t *n);
	/* Takes an answer of N bytes. It may call check_end(), which ends the exchange. Otherwise the
	 * exchange waits for other answers. */
	void (*take)(void *arg, const void *data, size_t n);
	/* There is no address left to ask. REASON is the most useful one of all addresses:
	 * udp.refused, udp.no_answer, or one of the network or of the probe. */
	void (*failed)(void *arg, enum reason reason, const char *detail);
};

struct datagram_exchange {
	struct check *check; /* NULL: never started */
	const struct exchange_client *client;
	void *arg;
	char host[NET_HOST_SIZE];
	int port;
	/* How long to wait for one address; 0: its share of the time. */
	int64_t patience_us;
	bool accepts_silence; /* the first address that does not answer ends the exchange */

	struct resolver_query *lookup;
	union net_address address[ADDRESSES_MAX]; /* those that the policy permits */
	int n, next; /* number of addresses, and index of the next one */
	int fd;      /* -1: there is none */
	struct watch_fd watch;
	struct timer turn, repeat;
	int64_t asked_at_us; /* when the last question was sent */
	int64_t repeat_ms;
	int tries, answers; /* questions to this address, and answers that were no end */
	char at[NET_ADDRESS_SIZE];
	/* The most useful failure so far. What the target did is preferred to what the probe could
	 * not do. */
	bool has_failed;
	bool was_silent; /* the last address caused no error, but its time is over */
	enum reason reason;
	char detail[RESULT_DETAIL_MAX_BYTES];
};

/* Begins with X, in which patience_us and accepts_silence may be set, and all else is zero. HOST is
 * copied. May call back before it returns. */
void exchange_start(struct datagram_exchange *x, struct check *check, const char *host, int port,
	const struct exchange_client *client, void *arg);
/* Asks no more, and waits for WAIT_US at most for another answer of this address. */
void exchange_finish_within(struct datagram_exchange *x, int64_t wait_us);
void exchange_stop(struct datagram_exchange *x);
/* To be called at the deadline. Returns the reason for the present phase, unless it has let the
 * client end the check. */
enum reason exchange_expired(struct datagram_exchange *x);

#endif
