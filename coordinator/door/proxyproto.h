// SPDX-License-Identifier: MIT
/*
 * Parses the header in which a reverse proxy (a "front": HAProxy, nginx) names the client of a
 * TCP connection: the PROXY protocol, versions 1 (text) and 2 (binary), as specified in
 * haproxy.org's proxy-protocol.txt. It does no I/O, and consumes nothing after the header, since
 * the following bytes belong to TLS.
 */
#ifndef QUORATE_PROXYPROTO_H
#define QUORATE_PROXYPROTO_H

#include <netinet/in.h>
#include <stddef.h>

#define PROXYPROTO_V1_MAX 107 /* with CR LF */
/* Of version 2: addresses, and what a front may add about the client, its certificate for
 * example. */
#define PROXYPROTO_MAX 4096

enum proxyproto_state {
	PROXYPROTO_MORE,
	PROXYPROTO_CLIENT, /* the connection is from `client` */
	PROXYPROTO_FRONT,  /* from the front itself (a health check), or from an unknown client */
	PROXYPROTO_BAD
};

struct proxyproto {
	unsigned char bytes[PROXYPROTO_MAX];
	size_t n;
	struct in6_addr client; /* IPv4: mapped */
};

/* How many of the next N bytes, DATA, may be consumed: at least 1, unless the header is complete or
 * bad. */
size_t proxyproto_wants(const struct proxyproto *p, const unsigned char *data, size_t n);
/* Consumes N bytes, at most as many as proxyproto_wants() has returned. */
enum proxyproto_state proxyproto_feed(struct proxyproto *p, const unsigned char *data, size_t n);

#endif
