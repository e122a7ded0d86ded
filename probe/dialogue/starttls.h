// SPDX-License-Identifier: MIT
/*
 * Requests TLS from a server in its own protocol: smtp (RFC 3207), lmtp (RFC 2033), imap (RFC
 * 9051), pop3 (RFC 2595), ftp (RFC 4217), nntp (RFC 4642), sieve (RFC 5804), xmpp (RFC 6120), ldap
 * (RFC 4511), postgres (SSLRequest), mysql (protocol 10). Pure: bytes in, bytes out. The caller has
 * the connection.
 *
 * Nothing is sent that is not needed for TLS. If the server sends more data after it has agreed,
 * the check fails, because an attacker on the path could have injected it.
 */
#ifndef QUORATE_PROBE_STARTTLS_H
#define QUORATE_PROBE_STARTTLS_H

#include "proto/base/buf.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#define STARTTLS_MAX_BYTES 16384 /* limit of what a server may send before TLS */

enum starttls_state { STARTTLS_WAIT, STARTTLS_READY, STARTTLS_FAILED };

struct starttls {
	enum starttls_protocol protocol;
	const char *host; /* borrowed: the host name for the server */
	const char *self; /* borrowed: the name that a mail client without a host name gives */
	int step;
	bool offered;       /* the server offers TLS */
	char reply[4];      /* code of an unfinished reply with several lines */
	struct buf in;      /* data that was not read yet */
	size_t n_received;  /* bytes received in total */
	enum reason reason; /* valid after STARTTLS_FAILED */
	char detail[RESULT_DETAIL_MAX_BYTES];
};

/* SELF is the client's own address, "[192.0.2.1]" or "[IPv6:2001:db8::1]" (RFC 5321, section
 * 4.1.3). Some servers look up the name of a client and reject one that does not exist. */
void starttls_init(
	struct starttls *s, enum starttls_protocol protocol, const char *host, const char *self);
void starttls_clear(struct starttls *s);
/* Processes N bytes from the server, and adds to OUT what is to be sent. To be called with N = 0 at
 * the beginning. */
enum starttls_state starttls_feed(struct starttls *s, const void *data, size_t n, struct buf *out);

#endif
