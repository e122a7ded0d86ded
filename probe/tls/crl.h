// SPDX-License-Identifier: MIT
/*
 * A certificate revocation list (RFC 5280, section 5), verified and reduced to the serial numbers
 * in it. Only complete lists that the issuer of a certificate has signed itself are accepted: no
 * delta and no indirect ones.
 */
#ifndef QUORATE_PROBE_CRL_H
#define QUORATE_PROBE_CRL_H

#include <openssl/x509.h>
#include <stdint.h>

/* Parsing blocks the loop, and needs several times the list's size in memory. */
#define CRL_MAX_BYTES     (4 << 20)
#define CRL_URL_MAX_BYTES 512

struct crl {
	/* next: INT64_MAX if the list names none */
	int64_t this_update_wall_ms, next_update_wall_ms;
	uint64_t *serial; /* owned; by crl_serial(), ascending */
	size_t n;
};

/* Reads a list in DER or PEM that ISSUER has signed. Returns NULL, or a static text that says what
 * is wrong with the list. */
const char *crl_read(const void *data, size_t n_bytes, X509 *issuer, struct crl *out);
void crl_clear(struct crl *crl);
/* 64 bits of the SHA-256 of a serial number, which itself has up to 20 bytes. */
uint64_t crl_serial(const ASN1_INTEGER *number);
bool crl_has(const struct crl *crl, uint64_t serial);
/* The first http:// URL among the distribution points of CERTIFICATE. The caller frees it. NULL:
 * there is none. */
char *crl_url_of(const X509 *certificate);

#endif
