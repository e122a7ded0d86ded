// SPDX-License-Identifier: MIT
/*
 * The key exchange groups that a TLS client offers. From 3.5 on, OpenSSL sends a post-quantum key
 * by default, so that its ClientHello needs two packets. That fails on paths that lose large
 * packets, and with some old servers, so only checks that stand for a browser send it.
 *
 * Both functions return a list for SSL_CTX_set1_groups_list() or CURLOPT_SSL_EC_CURVES, or NULL if
 * the running OpenSSL has no post-quantum group. Its ClientHello is then always small.
 */
#ifndef QUORATE_PROTO_TLS_GROUPS_H
#define QUORATE_PROTO_TLS_GROUPS_H

const char *tls_groups_classical(void);
const char *tls_groups_post_quantum(void);

#endif
