// SPDX-License-Identifier: MIT
/*
 * Inspects and verifies the certificates of peers, and explains failed handshakes, both for
 * libcurl's connections and for plain OpenSSL ones. The trusted certificates are parsed once (95
 * ms) and shared by all checks; the bundle is reloaded when its file changes. A failed
 * verification still yields the certificate's details, and distinguishes the possible failures.
 * If a certificate has several faults, all are reported.
 *
 * Only the verification of a recently verified chain may be cached (cert_cache.h). Connections
 * are made with tls_setup.h.
 */
#ifndef QUORATE_PROBE_CERTS_H
#define QUORATE_PROBE_CERTS_H

#include "proto/tls_owner.h"
#include "quorate/attr.h"
#include "quorate/limits.h"
#include "quorate/reason.h"
#include "quorate/result.h"

#include <openssl/ssl.h>

struct certs;

/* Creates a trust store from the bundle at PATH. With NULL it uses SSL_CERT_FILE, or else the
 * system's bundle. Never returns NULL: without a bundle every verification ends in
 * internal.error; this is logged here, and again when the file appears. The first handshake, or
 * certs_warm(), loads the bundle. */
struct certs *certs_new(const char *path);
void certs_warm(struct certs *certs);
void certs_free(struct certs *certs);
/* Validity periods are checked against this machine's clock plus OFFSET_MS (initially 0), which
 * gives the coordinator's time. */
void certs_set_clock(struct certs *certs, int64_t offset_ms);
int64_t certs_clock_offset_ms(const struct certs *certs);
int64_t certs_now_wall_ms(const struct certs *certs);
/* Sets how long a successful chain verification is cached: at most ten minutes, which is the
 * default. 0 disables the cache. */
void certs_set_cache_lifetime(struct certs *certs, int64_t lifetime_ms);
size_t certs_remembered(const struct certs *certs);

struct cert_key {
	unsigned char byte[32];
};

/* A query whether a certificate is in its issuer's revocation list; crl_cache.h resolves it. */
struct crl_question {
	bool asked; /* false: the certificate names no list, or its chain is not trusted */
	struct cert_key source;
	uint64_t serial;
};
/* Returns the revocation lists of the issuers seen so far, borrowed. */
struct crl_cache *certs_crls(struct certs *certs);

/* The settings and the outcome of one handshake. It is embedded in another struct, and must
 * outlive a connection that uses a shared context. */
struct cert_check {
	const char *host; /* borrowed: the expected name or literal address (brackets allowed) */
	bool verify;      /* false: only record the details, never fail */
	const char *identity; /* borrowed: a client certificate with its key (PEM); NULL: none */
	enum tls_version oldest_version; /* the oldest one that is offered */
	bool has_version_option;    /* the monitor's type has expect.tls_version, which lowers it */
	bool post_quantum;          /* the ClientHello is as large as a browser's */
	const struct strings *alpn; /* borrowed: request.alpn; NULL: none */
	/* If set, a rejected certificate does not abort the handshake, so that the session can
	 * be closed cleanly. The caller must call cert_check_rejects() after each step. The
	 * server then gets no client certificate. */
	bool finishes;
	/* Output. */
	bool seen;          /* a certificate was received */
	enum reason reason; /* OK, tls.* or internal.error; judged also when VERIFY is false */
	char detail[RESULT_DETAIL_MAX_BYTES];
	struct certificate facts; /* owned; cert_check_clear. May be moved out: then zero it */
	struct crl_question crl;
	/* Details of the handshake. */
	bool client_certificate;                               /* the server asked for one */
	int64_t identity_from_wall_ms, identity_until_wall_ms; /* of the one sent; 0: none was */
	int alert_received; /* the number of a fatal TLS alert; UNSET: none */
	/* Private. */
	struct certs *certs;
	struct tls_owner owner; /* of a context that serves only this check */
	struct cert_key key;    /* of the chain, in the cache */
	bool keyed;
};
void cert_check_init(struct cert_check *check, const char *host, bool verify);
void cert_check_clear(struct cert_check *check);
/* Whether the server has sent a certificate that fails the check. */
bool cert_check_rejects(const struct cert_check *check);
/* Lets SSL, a connection of tls_setup_client(), outlive its cert_check. */
void certs_release_connection(SSL *ssl);

/* Frees the list of certificates that the server sent, but keeps their number. */
void cert_chain_clear(struct certificate *facts);

/*
 * Returns the reason why a handshake failed (never REASON_OK), and writes the message to DETAIL.
 * This includes a failure after the handshake: only then does a TLS 1.3 server reject a client
 * without a certificate. ERROR is from OpenSSL's queue (ERR_peek_last_error(), or
 * cert_error_of() for libcurl's message); 0 means that the peer closed the connection. The
 * caller must first check errno, for example for a reset.
 */
enum reason cert_check_failure(
	const struct cert_check *check, unsigned long error, char detail[RESULT_DETAIL_MAX_BYTES]);
/* Writes a suffix for an error message, if the server asked for a client certificate: "; the client certificate expired on
 * 2026-03-01". Otherwise "". Returns OUT. */
#define CERT_IDENTITY_NOTE_SIZE 80
const char *cert_check_identity_note(
	const struct cert_check *check, char out[CERT_IDENTITY_NOTE_SIZE]);
/* OpenSSL's error code in libcurl's error text ("… error:0A000102:SSL routines::…"); 0: none. */
unsigned long cert_error_of(const char *text);

#endif
