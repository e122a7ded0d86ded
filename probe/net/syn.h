// SPDX-License-Identifier: MIT
/*
 * Sends one TCP SYN with a small TTL, and reports who responds to it. This needs no privilege. The
 * handshake is never completed (net_stay_half_open()), and the SYN is not retransmitted. The caller
 * applies the address policy.
 */
#ifndef QUORATE_PROBE_SYN_H
#define QUORATE_PROBE_SYN_H

#include "probe/net/net.h"
#include "proto/base/loop.h"

struct syn {
	/*
	 * Called at most once for each SYN, and not if nobody responds. BY is the sender of an ICMP
	 * error, or NULL. Without one, REASON_OK means that the port accepts connections,
	 * REASON_TCP_REFUSED that it does not, and any other reason that the system hides the
	 * sender.
	 */
	void (*responded)(void *arg, enum reason reason, const char *by);
	void *arg;

	struct loop *loop;
	int fd; /* -1: no response is awaited */
	struct watch_once watch;
	struct timer expiry;
};

void syn_init(struct syn *s, struct loop *loop,
	void (*responded)(void *arg, enum reason reason, const char *by), void *arg);
/*
 * Abandons the previous SYN of S, and sends another one. SOURCE is a local address, or NULL.
 * Returns REASON_OK, or the reason for which this machine cannot send it.
 */
MUST_CHECK enum reason syn_send(
	struct syn *s, const struct sockaddr *to, const char *source, int ttl);
void syn_clear(struct syn *s);

#endif
