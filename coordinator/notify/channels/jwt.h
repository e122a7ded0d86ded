// SPDX-License-Identifier: MIT
/* The signed assertion that a service account exchanges for an access token (RFC 7523), with
 * RS256. */
#ifndef QUORATE_NOTIFY_JWT_H
#define QUORATE_NOTIFY_JWT_H

#include "coordinator/notify/channels/channel_secret.h"

#include <jansson.h>
#include <openssl/evp.h>

#define JWT_GRANT_TYPE "urn:ietf:params:oauth:grant-type:jwt-bearer"

/* The private RSA key in PEM, which the caller frees; NULL: PEM has none that can sign. */
EVP_PKEY *jwt_key_parse(const char *pem);
/* The same for the key in SECRET. NULL and WHY: there is none. */
EVP_PKEY *jwt_key_read(const struct channel_secret *secret, char why[CHANNEL_WHY_SIZE]);
/* The assertion with CLAIMS and the current times. Takes ownership of CLAIMS. KEY is from
 * jwt_key_parse(). The caller wipes and frees the text. */
char *jwt_assertion(EVP_PKEY *key, json_t *claims);

#endif
