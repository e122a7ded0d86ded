// SPDX-License-Identifier: MIT
/*
 * Connects a check to a host by name: resolves it, applies the address policy, and runs the
 * connector. Sets the phases `resolve` and `connect` and the address of the result, and applies
 * expect.connect_time. The check type decides what is sent.
 *
 * A struct connect is embedded in the state of a check. After connect_stop() there is no callback.
 */
#ifndef QUORATE_PROBE_CONNECT_H
#define QUORATE_PROBE_CONNECT_H

#include "probe/engine/connector.h"
#include "probe/net/resolver.h"

/* FD is connected and non-blocking, and now belongs to the called function. If that sends data, it
 * should call net_want_icmp_errors() before. */
typedef void (*connect_done_fn)(void *arg, int fd);
/* There are no more addresses. REASON is the most useful one of all failures. CONTACTED: an address
 * was tried. Otherwise the failure concerns the name or the address policy. */
typedef void (*connect_failed_fn)(
	void *arg, enum reason reason, bool contacted, const char *detail);

struct connect {
	struct check *check;
	connect_done_fn connected;
	connect_failed_fn failed;
	void *arg;
	char host[NET_HOST_SIZE]; /* may have brackets */
	int port;
	struct resolver_query *query;
	struct connector connector;
};

/* HOST is copied. May call back before it returns. */
void connect_start(struct connect *c, struct check *check, const char *host, int port,
	connect_done_fn connected, connect_failed_fn failed, void *arg);
void connect_stop(struct connect *c);
/* To be called at the deadline if there was no callback. Returns the reason for the present phase.
 * If an address did not respond, FAILED is called first. */
enum reason connect_expired(struct connect *c);

#endif
