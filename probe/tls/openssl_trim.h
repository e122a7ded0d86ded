// SPDX-License-Identifier: MIT
/*
 * Speeds up OpenSSL 3.0 by hiding the algorithms that no check needs. For each public key that
 * it reads, it goes through every decoder and key type of its default provider (1.2 million
 * instructions per certificate, of 6.3 million for a whole check). Each SSL_CTX, of which
 * libcurl makes one per connection, goes through every group. A separate library context, whose
 * provider offers only what a TLS client meets, saves a million of that. The cryptographic
 * implementations are the same, and only public interfaces are used: OSSL_LIB_CTX, a built-in
 * provider, and queries to the default provider.
 */
#ifndef QUORATE_PROBE_OPENSSL_TRIM_H
#define QUORATE_PROBE_OPENSSL_TRIM_H

/*
 * Makes that context this thread's default for every OpenSSL call that names no library context,
 * libcurl's connections included, until the process ends; the second call does nothing. Returns
 * false, and changes nothing, with any other version than 3.0, and where the machine's
 * configuration loads other providers, demands FIPS or names a group that is left out: its
 * administrator's choice stands. No private key can be read from a file in this thread afterwards,
 * unless the global context is named: no check needs that.
 */
bool openssl_trim_use(void);

#endif
