// SPDX-License-Identifier: MIT
/*
 * The TLS client of all check types: protocol versions, ciphers, groups, workarounds for old
 * servers, SNI, ALPN and the end of the stream are decided here, for libcurl's connections and for
 * the others alike.
 *
 * Every handshake is full and fresh: no session is kept, no ticket used. certs.h verifies the
 * certificate, guard.h limits what a server may cost, and tls_judge.h compares the outcome with the
 * monitor's expectations.
 *
 *   with libcurl:    tls_setup_init, tls_setup_attach in CURLOPT_SSL_CTX_FUNCTION,
 *                    tls_setup_established
 *   with OpenSSL:    probe/checks/tls_stream.h
 *   after a failure: cert_check_failure
 *   in the end:      cert_check_clear
 */
#ifndef QUORATE_PROBE_TLS_SETUP_H
#define QUORATE_PROBE_TLS_SETUP_H

#include "probe/tls/certs.h"
#include "probe/tls/guard.h"
#include "quorate/monitor.h"

/* Prepares CHECK for a handshake of M with HOST. The client certificate is a credential, so the
 * caller says whether HOST may see it. M and HOST are borrowed. */
void tls_setup_init(
	struct cert_check *check, const struct monitor *m, const char *host, bool with_identity);
/* Configures CTX, which serves only CHECK's connection. libcurl adds SNI and the ALPN names of
 * HTTP. The connection may outlive CHECK: cert_check_clear() separates them. */
void tls_setup_attach(struct certs *certs, SSL_CTX *ctx, struct cert_check *check);
/* Makes SSL, whose context was attached to an earlier check, report to CHECK. */
void tls_setup_reuse(struct certs *certs, const SSL *ssl, struct cert_check *check);
/* Returns a connection in the connect state and without a BIO. The caller frees it with
 * SSL_free(). */
SSL *tls_setup_client(struct certs *certs, struct cert_check *check);
/* Call it after a successful handshake. Adds version, cipher, group and ALPN to CHECK's facts. */
void tls_setup_established(struct cert_check *check, SSL *ssl);

#endif
