// SPDX-License-Identifier: MIT
/* Describes a transfer to a receiver that has failed. */
#ifndef QUORATE_NOTIFY_TRANSFER_ERROR_H
#define QUORATE_NOTIFY_TRANSFER_ERROR_H

#include <curl/curl.h>

/* OpenSSL's result of verifying the certificate in the last transfer of EASY. */
long transfer_verify_result(CURL *easy);
/* Whether the certificate was rejected because its chain leads to no trusted CA. */
bool transfer_is_untrusted(CURLcode code, long verify_result);
/*
 * A static sentence for CODE. For a rejected certificate it has the fault and the remedy. It quotes
 * nothing of the receiver, because an organization may read it.
 */
const char *transfer_error(CURLcode code, long verify_result);
/*
 * Whether EASY has got an error status from a public address, or through the tunnel of a proxy. An
 * error of the proxy itself, or of a relay in the local network, may be due to a lost connection.
 */
bool transfer_has_public_error(CURL *easy);

#endif
