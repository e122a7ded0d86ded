// SPDX-License-Identifier: MIT
/*
 * The goodbye: the command that ends a session, such as QUIT. Servers log a client that disconnects
 * without it, and some block its address. Pure: bytes in, bytes out. probe/engine/closing.h has the
 * connection.
 *
 * A goodbye contains no credential, so it can be sent to a server whose certificate was rejected.
 */
#ifndef QUORATE_PROBE_GOODBYE_H
#define QUORATE_PROBE_GOODBYE_H

#include "probe/dialogue/starttls.h"

#include <stdint.h>

#define GOODBYE_MAX_BYTES 384

enum goodbye_state {
	GOODBYE_NONE,     /* the protocol is unknown, or has no goodbye */
	GOODBYE_GREETING, /* `out` must not be sent before the server has greeted */
	GOODBYE_REPLY,    /* `out` is due, and the server's reply may need another message */
	GOODBYE_LAST,     /* `out` is due, and then the server closes the connection */
};

/* A plain value that may be copied. Zeroed, it is GOODBYE_NONE. */
struct goodbye {
	enum goodbye_state state;
	enum starttls_protocol protocol;
	char out[GOODBYE_MAX_BYTES]; /* the caller removes what it has sent */
	size_t out_bytes;
	uint8_t head[32];  /* the beginning of the line or packet that is arriving */
	size_t n_received; /* bytes of that line or packet */
	bool continued;    /* a greeting of several lines has begun */
	int replies;
};

/* Prepares the goodbye after the negotiation S, which has led to TLS (SECURED) or to a refusal. */
void goodbye_after_starttls(struct goodbye *g, const struct starttls *s, bool secured);
/* Prepares the goodbye for a monitor that names no protocol. TLS says that the connection begins
 * with a handshake. */
void goodbye_at_port(struct goodbye *g, int port, bool tls);
/* The protocol whose standard port is PORT, with or without TLS from the start; -1: none. */
int goodbye_protocol_at(int port, bool tls);
/* Processes N bytes from the server. */
void goodbye_feed(struct goodbye *g, const void *data, size_t n);

#endif
