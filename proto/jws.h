// SPDX-License-Identifier: MIT
/* Makes JSON web signatures (RFC 7515 and 7518). */
#ifndef QUORATE_JWS_H
#define QUORATE_JWS_H

#include <jansson.h>
#include <openssl/evp.h>

#define JWS_KEY_MAX_BITS 8192 /* limited, because signing blocks the event loop */

/* SIZE_BYTES at DATA as base64url without padding; the caller frees it. */
char *jws_encode(const void *data, size_t size_bytes);
/* The signature of TEXT by RS256, ES256 or HS256, according to the type of KEY. The caller frees
 * it. NULL: KEY cannot sign. */
char *jws_signature(EVP_PKEY *key, const char *text);
/*
 * A new object with "protected", "payload" and "signature". Takes ownership of HEADER; PAYLOAD may
 * be NULL. An organization may have supplied KEY, so a failure does not abort: the signature is
 * then empty, and the server rejects it.
 */
json_t *jws_sign(EVP_PKEY *key, json_t *header, const json_t *payload);

#endif
