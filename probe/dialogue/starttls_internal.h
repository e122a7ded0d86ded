// SPDX-License-Identifier: MIT
/* Shared by starttls.c, starttls_lines.c, starttls_packets.c and goodbye.c. */
#ifndef QUORATE_PROBE_STARTTLS_INTERNAL_H
#define QUORATE_PROBE_STARTTLS_INTERNAL_H

#include "probe/dialogue/starttls.h"

#include <stdint.h>

/* A protocol. Reads what it can of S->in, removes that with starttls_drop(), and adds to OUT what
 * is to be sent. */
typedef enum starttls_state (*starttls_fn)(struct starttls *s, struct buf *out);

/* For smtp, lmtp, ftp and nntp. */
enum starttls_state starttls_coded(struct starttls *s, struct buf *out);
enum starttls_state starttls_pop3(struct starttls *s, struct buf *out);
enum starttls_state starttls_imap(struct starttls *s, struct buf *out);
enum starttls_state starttls_sieve(struct starttls *s, struct buf *out);
enum starttls_state starttls_xmpp(struct starttls *s, struct buf *out);
enum starttls_state starttls_ldap(struct starttls *s, struct buf *out);
enum starttls_state starttls_postgres(struct starttls *s, struct buf *out);
enum starttls_state starttls_mysql(struct starttls *s, struct buf *out);

#define MYSQL_HEAD         4 /* of a packet: its length and its number */
#define MYSQL_CLIENT_BYTES 32
/* Writes the client's capabilities, with which both the request for TLS and the handshake response
 * begin. */
void starttls_mysql_client(uint8_t out[MYSQL_CLIENT_BYTES], bool tls);

/* Removes the first N bytes of the received data. */
void starttls_drop(struct starttls *s, size_t n);
enum starttls_state starttls_send(struct buf *out, const void *data, size_t n);
enum starttls_state starttls_fail(struct starttls *s, enum reason reason, const char *format, ...)
	PRINTF_LIKE(3, 4);

#endif
