// SPDX-License-Identifier: MIT
/*
 * The pin of a public key: "sha256//" and the base64 of the SHA-256 of its SubjectPublicKeyInfo, as
 * curl writes it (--pinnedpubkey). A client with the pin authenticates the server without a
 * certificate authority, and also after the certificate of the same key was renewed.
 */
#ifndef QUORATE_PROTO_PIN_H
#define QUORATE_PROTO_PIN_H

#define PIN_PREFIX "sha256//"
#define PIN_SIZE   53 /* the prefix, 44 characters of base64, NUL */

struct evp_pkey_st; /* OpenSSL's EVP_PKEY */
struct ssl_ctx_st;  /* OpenSSL's SSL_CTX */

/* Returns 0, or -1 with an empty PIN if KEY is NULL or OpenSSL cannot encode it. */
int pin_of_key(const struct evp_pkey_st *key, char pin[PIN_SIZE]);
/* Whether TEXT has the form of a pin. */
bool pin_is_valid(const char *text);
/*
 * Makes an HTTP client ask for a certificate with one of PINS, which ";" separates. The pins are
 * offered as protocols (ALPN) after http/1.1, so other servers ignore them, and proxies can still
 * route by the host name. libcurl's own ALPN must be off. Returns 0, or -1.
 */
int pin_ask(struct ssl_ctx_st *context, const char *pins);

#endif
