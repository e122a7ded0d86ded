// SPDX-License-Identifier: MIT
/* A hash table of a fixed size. */
#include "probe/tls/cert_cache.h"

#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

struct entry {
	UT_hash_handle hh;
	struct cert_key key;
	struct cert_dates dates;
	int64_t kept_at_ms;
	struct certificate facts;
	struct crl_question question;
	size_t index; /* its index in cert_cache.entry */
	size_t bytes;
};

struct cert_cache {
	int64_t lifetime_ms;
	EVP_MD *sha256; /* fetched once: that costs more than the hashing */
	EVP_MD_CTX *hash;
	struct entry *table;
	struct entry *entry[CERT_CACHE_MAX];
	size_t n, bytes;
};

struct cert_cache *cert_cache_new(int64_t lifetime_ms)
{
	struct cert_cache *cache = mem_alloc(sizeof(*cache));
	cache->sha256 = EVP_MD_fetch(NULL, "SHA256", NULL);
	cache->hash = EVP_MD_CTX_new();
	ensure(cache->sha256 != NULL && cache->hash != NULL);
	cert_cache_set_lifetime(cache, lifetime_ms);
	return cache;
}

static void evict(struct cert_cache *cache, struct entry *e)
{
	struct entry *last = cache->entry[--cache->n];
	cache->entry[e->index] = last;
	last->index = e->index;
	cache->bytes -= e->bytes;
	HASH_DEL(cache->table, e);
	cert_facts_clear(&e->facts);
	free(e);
}

void cert_cache_flush(struct cert_cache *cache)
{
	while (cache->n > 0)
		evict(cache, cache->entry[cache->n - 1]);
}

void cert_cache_free(struct cert_cache *cache)
{
	if (cache == NULL)
		return;
	cert_cache_flush(cache);
	EVP_MD_CTX_free(cache->hash);
	EVP_MD_free(cache->sha256);
	free(cache);
}

void cert_cache_set_lifetime(struct cert_cache *cache, int64_t lifetime_ms)
{
	cache->lifetime_ms = lifetime_ms < CERT_CACHE_MAX_MS ? lifetime_ms : CERT_CACHE_MAX_MS;
	if (cache->lifetime_ms <= 0)
		cert_cache_flush(cache);
}

size_t cert_cache_count(const struct cert_cache *cache)
{
	return cache->n;
}

/* ---- keys */

/* Hashes DATA with its length, so that different lists of parts never give the same input. */
static bool add(struct cert_cache *cache, const void *data, size_t n_bytes)
{
	uint64_t n = n_bytes;
	return EVP_DigestUpdate(cache->hash, &n, sizeof(n)) == 1 &&
	       EVP_DigestUpdate(cache->hash, data, n_bytes) == 1;
}

static bool add_certificate(struct cert_cache *cache, const X509 *x)
{
	unsigned char *der = NULL;
	int n = i2d_X509(x, &der);
	bool ok = n > 0 && add(cache, der, (size_t)n);
	OPENSSL_free(der);
	return ok;
}

static int finish(struct cert_cache *cache, bool ok, struct cert_key *out)
{
	unsigned n = 0;
	return ok && EVP_DigestFinal_ex(cache->hash, out->byte, &n) == 1 && n == sizeof(out->byte)
		       ? 0
		       : -1;
}

int cert_cache_key(
	struct cert_cache *cache, STACK_OF(X509) * chain, const char *host, struct cert_key *out)
{
	int n = sk_X509_num(chain);
	if (cache->lifetime_ms <= 0 || n <= 0)
		return -1;
	bool ok = EVP_DigestInit_ex(cache->hash, cache->sha256, NULL) == 1 &&
		  add(cache, host, strlen(host));
	for (int i = 0; i < n && ok; i++)
		ok = add_certificate(cache, sk_X509_value(chain, i));
	return finish(cache, ok, out);
}

int cert_cache_key_with(struct cert_cache *cache, const struct cert_key *of, const void *data,
	size_t n_bytes, struct cert_key *out)
{
	if (cache->lifetime_ms <= 0)
		return -1;
	bool ok = EVP_DigestInit_ex(cache->hash, cache->sha256, NULL) == 1 &&
		  add(cache, of, sizeof(*of)) && add(cache, data, n_bytes);
	return finish(cache, ok, out);
}

/* ---- entries */

static struct entry *find(struct cert_cache *cache, const struct cert_key *key)
{
	struct entry *e;
	HASH_FIND(hh, cache->table, key, sizeof(*key), e);
	return e;
}

const struct certificate *cert_cache_find(
	struct cert_cache *cache, const struct cert_key *key, int64_t now_ms, int64_t now_wall_ms)
{
	struct entry *e = find(cache, key);
	if (e == NULL)
		return NULL;
	if (now_ms - e->kept_at_ms < cache->lifetime_ms && now_wall_ms >= e->dates.from_wall_ms &&
		now_wall_ms < e->dates.until_wall_ms)
		return &e->facts;
	evict(cache, e);
	return NULL;
}

struct crl_question *cert_cache_question(struct cert_cache *cache, const struct cert_key *key)
{
	struct entry *e = find(cache, key);
	ensure(e != NULL);
	return &e->question;
}

void cert_cache_store(struct cert_cache *cache, const struct cert_key *key,
	const struct cert_dates *dates, const struct certificate *facts, int64_t now_ms)
{
	struct entry *e = find(cache, key);
	if (e != NULL)
		evict(cache, e);
	size_t bytes = sizeof(*e) + cert_facts_bytes(facts);
	while (cache->n == CERT_CACHE_MAX ||
		(cache->n > 0 && cache->bytes + bytes > CERT_CACHE_BYTES))
		evict(cache, cache->entry[rand_below(cache->n)]);
	e = mem_alloc(sizeof(*e));
	e->bytes = bytes;
	cache->bytes += bytes;
	e->key = *key;
	e->dates = *dates;
	e->kept_at_ms = now_ms;
	cert_facts_copy(facts, &e->facts);
	e->index = cache->n;
	cache->entry[cache->n++] = e;
	HASH_ADD(hh, cache->table, key, sizeof(e->key), e);
}
