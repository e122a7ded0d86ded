// SPDX-License-Identifier: MIT
/*
 * A request over UDP and its response, for the types udp and ntp. The addresses of the host take
 * part in a race (probe/engine/race.h). Packets get lost, so each address gets the request up to
 * three times. The sockets are connected: packets of other hosts never arrive, and errors that
 * routers report do.
 *
 * An exchange is embedded in the state of a check, which calls race_expire() and race_stop() for
 * its race.
 */
#ifndef QUORATE_PROBE_EXCHANGE_H
#define QUORATE_PROBE_EXCHANGE_H

#include "probe/engine/race.h"

#define EXCHANGE_TRIES 3 /* for each address */

/* The exchange with one address. */
struct exchange_attempt {
	struct race_attempt base;
	int fd; /* -1: there is none */
	struct loop_fd watch;
	struct timer repeat, wait_timer;
	int64_t repeat_ms;
	/* requests that were sent, and datagrams that did not end the attempt */
	int tries, answers;
	bool was_silent; /* the address timed out without an error */
};

/* The callbacks of the check type. ARG is the exchange's `arg`. */
struct exchange_client {
	/* Returns the request, and its length in *N. It is called before each transmission, and
	 * may call race_fail() and return NULL instead. */
	const void *(*make_request)(void *arg, struct exchange_attempt *a, size_t *n);
	/* Handles a datagram of N bytes, and calls race_win() if it is a response. Unless it ends
	 * the check or calls race_fail(), the exchange waits for further datagrams. */
	void (*on_receive)(void *arg, struct exchange_attempt *a, const void *data, size_t n);
	/* No address is left, and A has the failure to report. Ends the check. */
	void (*failed)(void *arg, const struct exchange_attempt *a);
};

struct datagram_exchange {
	struct race race;
	const struct exchange_client *client;
	void *arg;
	char host[NET_HOST_SIZE];
	/* If not 0, an address wins by causing no error for so long, and only an error leads to the
	 * next address. */
	int64_t silence_us;
};

/* Starts X, in which silence_us may be set, and all else is zero. HOST is copied. May call back
 * before it returns. */
void exchange_start(struct datagram_exchange *x, struct check *check, const char *host, int port,
	const struct exchange_client *client, void *arg);
/* Stops sending, and waits at most WAIT_US for another datagram of A, the winning attempt. */
void exchange_finish_within(struct exchange_attempt *a, int64_t wait_us);

#endif
