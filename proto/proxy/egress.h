// SPDX-License-Identifier: MIT
/*
 * Restricts a transfer to a server that someone other than the operator has chosen. Only permitted
 * addresses are contacted:
 *
 * - Without a proxy, libcurl asks for permission right before it connects to an address.
 * - With a proxy, libcurl first resolves the server's name, without connecting. Then the proxy is
 *   asked for a tunnel to exactly one of the addresses that are permitted, and to the next one if
 *   it cannot reach that. The proxy never learns the name, so it cannot find another address for
 *   it. TLS and the header `Host` still use the name.
 */
#ifndef QUORATE_PROTO_EGRESS_H
#define QUORATE_PROTO_EGRESS_H

#include "proto/proxy/proxy.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

/* The address filter and the proxy. Transfers borrow the rules, which may change meanwhile: each
 * address and each tunnel follows the current rules. */
struct egress_rules {
	bool (*permit)(void *arg, const struct sockaddr *address);
	void *arg;
	const struct proxy *proxy; /* NULL, or without an address: connections are direct */
};

#define EGRESS_ADDRESSES_MAX 6

/* The state of one transfer. */
struct egress {
	const struct egress_rules *rules;
	int64_t until_ms;    /* the deadline of the transfer */
	bool searching;      /* libcurl is resolving the name, and must not connect yet */
	bool refused, tried; /* whether any address was denied, and any was permitted */
	struct sockaddr_storage found[EGRESS_ADDRESSES_MAX]; /* the permitted ones */
	size_t n, next;                                      /* their number, and the next to try */
	struct curl_slist *tunnel; /* the end of the tunnel, for libcurl */
};

/* Prepares EASY, whose other options are set, for a transfer of TIMEOUT_MS at most. */
void egress_start(
	struct egress *egress, const struct egress_rules *rules, CURL *easy, int64_t timeout_ms);
/* Handles the completion of EASY with *CODE. Returns true if that was an intermediate step, and
 * EASY must be restarted. Returns false if the transfer is over; *CODE is then
 * CURLE_REMOTE_ACCESS_DENIED if no address was permitted. */
bool egress_continues(struct egress *egress, CURL *easy, CURLcode *code);
/* Call this when EASY is no longer in use. */
void egress_clear(struct egress *egress, CURL *easy);

/* Whether libcurl may open a socket to ADDRESS. egress_start() installs a callback that calls
 * this. Any CURLOPT_OPENSOCKETFUNCTION that replaces that callback must call it, too. */
bool egress_permits(struct egress *egress, const struct sockaddr *address);

#endif
