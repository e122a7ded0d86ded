// SPDX-License-Identifier: MIT
/* The TLS layer of DNS over TLS (RFC 7858), on a socket that dns.c has connected and keeps. */
#ifndef QUORATE_PROBE_DNS_TLS_H
#define QUORATE_PROBE_DNS_TLS_H

#include "probe/engine/check.h"

#include <sys/types.h>

/* A read of this size leaves no data inside of OpenSSL, of which the event loop would not know. */
#define DNS_TLS_READ_BYTES 16384

struct dns_tls;

/* FD and WATCH, which watches it, are borrowed. */
struct dns_tls *dns_tls_new(struct check *check, int fd, struct loop_fd *watch);
void dns_tls_free(struct dns_tls *t); /* accepts NULL; to be called before FD is closed */

/*
 * These work like the calls of a non-blocking socket; the handshake returns 1 when it is complete.
 * With EAGAIN the watch is set to what TLS needs. A failure of TLS itself, such as an invalid
 * certificate, ends the check and is EAGAIN, too: another address of the server must not hide it.
 */
int dns_tls_handshake(struct dns_tls *t);
ssize_t dns_tls_read(struct dns_tls *t, void *data, size_t size_bytes);
ssize_t dns_tls_write(struct dns_tls *t, const void *data, size_t size_bytes);
/* Moves the certificate to the result, and applies expect.certificate_days. */
void dns_tls_keep_certificate(struct dns_tls *t);

#endif
