// SPDX-License-Identifier: MIT
/*
 * A short-lived cache of successful chain verifications. Verification is a function of the chain
 * as it was sent, the host name, the trusted certificates and the time. If the first three are
 * the same, its result is reused until a certificate's validity changes, and for ten minutes at
 * most. Handshakes are not affected: each is a full one, and the server proves its key each
 * time.
 *
 * The cache key is the SHA-256 of all inputs except the time. Eviction is random, because
 * targets are checked cyclically, which defeats a cache that evicts the oldest entry.
 */
#ifndef QUORATE_PROBE_CERT_CACHE_H
#define QUORATE_PROBE_CERT_CACHE_H

#include "probe/tls/certs_internal.h"

#define CERT_CACHE_MAX    8192
#define CERT_CACHE_BYTES  (6 << 20) /* of entries of about 1 KiB */
#define CERT_CACHE_MAX_MS 600000

struct cert_cache;

/* Creates a cache whose entries last LIFETIME_MS, at most CERT_CACHE_MAX_MS; 0 disables it. */
struct cert_cache *cert_cache_new(int64_t lifetime_ms);
void cert_cache_free(struct cert_cache *cache);
void cert_cache_set_lifetime(struct cert_cache *cache, int64_t lifetime_ms);
/* Empties the cache, because the trusted certificates have changed. */
void cert_cache_flush(struct cert_cache *cache);
size_t cert_cache_count(const struct cert_cache *cache);

/* Computes the cache key of CHAIN for HOST. Returns 0, or -1 if the cache is disabled or there
 * is no chain. */
MUST_CHECK int cert_cache_key(
	struct cert_cache *cache, STACK_OF(X509) * chain, const char *host, struct cert_key *out);
/* Computes the cache key of N_BYTES at DATA, which accompany the item with the key OF. */
MUST_CHECK int cert_cache_key_with(struct cert_cache *cache, const struct cert_key *of,
	const void *data, size_t n_bytes, struct cert_key *out);

/* Returns the certificate details cached under KEY, borrowed until the next call; or NULL if
 * none are valid at NOW_MS (monotonic) and NOW_WALL_MS. */
const struct certificate *cert_cache_find(
	struct cert_cache *cache, const struct cert_key *key, int64_t now_ms, int64_t now_wall_ms);
/* Returns the revocation query of the chain that was just found or stored under KEY. */
struct crl_question *cert_cache_question(struct cert_cache *cache, const struct cert_key *key);
/* Stores a successful verification under KEY. FACTS are copied. */
void cert_cache_store(struct cert_cache *cache, const struct cert_key *key,
	const struct cert_dates *dates, const struct certificate *facts, int64_t now_ms);

#endif
