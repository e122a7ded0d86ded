// SPDX-License-Identifier: MIT
/* Shared by the files that deal with certificates: cert_facts.c, cert_judge.c, cert_staple.c,
 * certs.c, and tls_*.c. */
#ifndef QUORATE_PROBE_CERTS_INTERNAL_H
#define QUORATE_PROBE_CERTS_INTERNAL_H

#include "probe/tls/certs.h"

#include <openssl/x509.h>

/* ---- certs.c: verification during a handshake */

/* Installs the callbacks in a client's CTX. An info callback that is there already is still
 * called. */
void certs_set_callbacks(SSL_CTX *ctx);
/* Makes these callbacks verify for CHECK: on every connection of CTX until cert_check_clear(), or
 * on SSL alone. */
void certs_verify_context(struct certs *certs, SSL_CTX *ctx, struct cert_check *check);
void certs_verify_connection(struct certs *certs, SSL *ssl, struct cert_check *check);
/* The place of the context that all connections share which offer the same as CHECK. It holds
 * NULL at first; CERTS frees it. */
SSL_CTX **certs_shared_context(struct certs *certs, const struct cert_check *check);

/* ---- cert_failure.c */

/* Returns REASON_TLS_ALPN, and writes DETAIL. CHECK has offered names. */
enum reason cert_check_no_alpn(
	const struct cert_check *check, char detail[RESULT_DETAIL_MAX_BYTES]);

/* ---- cert_facts.c: the details of certificates, which are untrusted and bounded */

/* Fills OUT, which must be CERTIFICATE_NONE, from LEAF and the chain that was SENT (leaf
 * included; may be NULL). The days, the staple and the details of the connection are not set. */
void cert_facts(X509 *leaf, STACK_OF(X509) * sent, struct certificate *out);
/* Adds to OUT when its verified chain ends. FIRST: the certificate of the chain that ends first. */
void cert_chain_end(const X509 *first, struct certificate *out);
/* A copy that owns its texts. */
void cert_facts_copy(const struct certificate *from, struct certificate *to);
/* The approximate heap size of a copy. */
size_t cert_facts_bytes(const struct certificate *facts);
void cert_facts_clear(struct certificate *facts);
/* Whole days from NOW_WALL_MS until its chain ends, rounded down. */
int64_t cert_days(const struct certificate *facts, int64_t now_wall_ms);
/* Returns UNSET if TIME is invalid. */
int64_t cert_wall_ms(const ASN1_TIME *time);
/* Formats NAME as UTF-8 of at most MAX_BYTES. Owned by the caller. */
char *cert_name_text(const X509_NAME *name, size_t max_bytes);

/* As many of LEAF's alternative names as fit, comma-separated. Owned by the caller. */
char *cert_names_text(const X509 *leaf);

/* ---- cert_judge.c: chain verification */

/* The period in which all certificates from the leaf to the trusted one are valid. */
struct cert_dates {
	int64_t from_wall_ms, until_wall_ms; /* until: exclusive */
	const X509 *first; /* the first to expire; borrowed from the verification */
};
/*
 * Verifies the chain of CTX (made by libssl: purpose and depth are set) for HOST at NOW_WALL_MS.
 * Returns REASON_OK with DATES, or the worst flaw; DETAIL lists all flaws.
 */
enum reason cert_judge(X509_STORE_CTX *ctx, const char *host, int64_t now_wall_ms,
	struct cert_dates *dates, char detail[RESULT_DETAIL_MAX_BYTES]);

/* ---- cert_staple.c: the stapled OCSP response */

/* Fills OUT from the N_BYTES at DER, the response to whether LEAF, one of SENT, is revoked. STORE
 * has the trusted certificates. */
void cert_staple(const unsigned char *der, long n_bytes, X509 *leaf, STACK_OF(X509) * sent,
	X509_STORE *store, struct ocsp_facts *out);

#endif
