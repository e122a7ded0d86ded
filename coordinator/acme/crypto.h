// SPDX-License-Identifier: MIT
/* The keys, signatures and certificates of ACME (RFC 8555 and 8737). All key pairs are P-256. The
 * caller frees each result. */
#ifndef QUORATE_ACME_CRYPTO_H
#define QUORATE_ACME_CRYPTO_H

#include <jansson.h>
#include <openssl/x509.h>
#include <stdint.h>

#define ACME_CHAIN_MAX_BYTES 16384

/* A new private key as a JSON string in PEM format. */
json_t *acme_key_generate(void);
/* NULL: PEM, which may be NULL, is no P-256 key. */
EVP_PKEY *acme_key_parse(const char *pem);
/* The HMAC key of an external account. NULL: TEXT is neither base64url nor base64. */
EVP_PKEY *acme_eab_key_parse(const char *text);

/* The body of a request to URL (RFC 8555, 6.2). ACCOUNT is the account's URL, or NULL before it is
 * known. PAYLOAD NULL makes a POST-as-GET. */
char *acme_sign(EVP_PKEY *key, const char *account, const char *url, const char *nonce,
	const json_t *payload);
/* The value of `externalAccountBinding` in a request to URL (RFC 8555, 7.3.4). */
json_t *acme_eab(EVP_PKEY *eab_key, const char *key_id, const char *url, EVP_PKEY *account_key);
/* RFC 8555, 8.1 */
char *acme_key_authorization(EVP_PKEY *account_key, const char *token);
/* A certificate request for NAME, in base64url. */
char *acme_csr(EVP_PKEY *key, const char *name);
/* The self-signed certificate that proves control of NAME (RFC 8737, 3). */
X509 *acme_challenge_certificate(EVP_PKEY *key, const char *name, const char *key_authorization);

struct acme_chain {
	X509 *leaf;
	STACK_OF(X509) * issuers;
	int64_t not_before_wall_ms, not_after_wall_ms;
	/* Of the leaf, for renewal information; NULL: it has no authority key identifier. */
	char *id;
};
/* Reads the certificates in PEM, of which the first must be for NAME and KEY. Returns NULL, or a
 * static text that says what is wrong. OUT must be cleared in both cases. */
const char *acme_chain_parse(
	struct acme_chain *out, const char *pem, const char *name, EVP_PKEY *key);
void acme_chain_clear(struct acme_chain *chain);

#endif
