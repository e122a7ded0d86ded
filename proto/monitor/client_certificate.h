// SPDX-License-Identifier: MIT
/* The TLS client certificate of a check, and its private key, as one PEM text. */
#ifndef QUORATE_PROTO_CLIENT_CERTIFICATE_H
#define QUORATE_PROTO_CLIENT_CERTIFICATE_H

#include "quorate/attr.h"

#include <openssl/ssl.h>

/*
 * Makes the connection SSL use the content of PEM: the first certificate, the following ones as
 * its chain, and the key. Returns 0, or -1 and in *WHY what is wrong with PEM, as the end of a
 * sentence about it.
 */
MUST_CHECK int client_certificate_use(SSL *ssl, const char *pem, const char **why);
/* What is wrong with PEM; NULL: nothing. */
const char *client_certificate_problem(const char *pem);

#endif
