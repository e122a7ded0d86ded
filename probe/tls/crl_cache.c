// SPDX-License-Identifier: MIT
#include "probe/tls/crl_cache.h"

#include "probe/tls/crl.h"
#include "proto/base/mem.h"

#include <openssl/evp.h>

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define LEEWAY_MS 300000 /* between the issuer's clock and ours */

struct crl_source {
	UT_hash_handle hh;
	struct cert_key key;
	char *url;
	unsigned char *issuer; /* DER, which is a fraction of the parsed certificate */
	int issuer_bytes;
	bool has_list, loading;
	struct crl list;
	char *failure; /* of the last download; NULL: there was none */
	int64_t due_at_ms, used_at_ms;
};

struct crl_cache {
	struct crl_source *table;
	size_t bytes, max_bytes;
};

struct crl_cache *crl_cache_new(size_t max_bytes)
{
	struct crl_cache *cache = mem_alloc(sizeof(*cache));
	cache->max_bytes = max_bytes;
	return cache;
}

static size_t list_bytes(const struct crl *list)
{
	return list->n * sizeof(*list->serial);
}

static size_t source_bytes(const struct crl_source *s)
{
	return sizeof(*s) + strlen(s->url) + (size_t)s->issuer_bytes + list_bytes(&s->list);
}

static void source_free(struct crl_source *s)
{
	crl_clear(&s->list);
	OPENSSL_free(s->issuer);
	free(s->url);
	free(s->failure);
	free(s);
}

void crl_cache_free(struct crl_cache *cache)
{
	if (cache == NULL)
		return;
	struct crl_source *s = cache->table;
	HASH_CLEAR(hh, cache->table);
	for (struct crl_source *next; s != NULL; s = next) {
		next = s->hh.next;
		source_free(s);
	}
	free(cache);
}

static bool has_room(const struct crl_cache *cache, size_t sources, size_t bytes)
{
	return HASH_COUNT(cache->table) + sources <= CRL_CACHE_MAX &&
	       cache->bytes + bytes <= cache->max_bytes;
}

static bool make_room(struct crl_cache *cache, size_t sources, size_t bytes, int64_t now_ms)
{
	struct crl_source *s = cache->table;
	for (struct crl_source *next; s != NULL && !has_room(cache, sources, bytes); s = next) {
		next = s->hh.next;
		if (s->loading || now_ms - s->used_at_ms < CRL_UNUSED_MS)
			continue;
		cache->bytes -= source_bytes(s);
		HASH_DEL(cache->table, s);
		source_free(s);
	}
	return has_room(cache, sources, bytes);
}

/* ---- questions */

struct crl_source *crl_cache_find(
	struct crl_cache *cache, const struct crl_question *q, int64_t now_ms)
{
	struct crl_source *s;
	HASH_FIND(hh, cache->table, &q->source, sizeof(q->source), s);
	if (s != NULL)
		s->used_at_ms = now_ms;
	return s;
}

/* The issuer is part of the key, so that no certificate can put a list in the place of another
 * issuer's. */
static void make_key(struct crl_source *s)
{
	EVP_MD_CTX *hash = EVP_MD_CTX_new();
	ensure(hash != NULL && EVP_DigestInit_ex(hash, EVP_sha256(), NULL) == 1 &&
		EVP_DigestUpdate(hash, s->url, strlen(s->url) + 1) == 1 &&
		EVP_DigestUpdate(hash, s->issuer, (size_t)s->issuer_bytes) == 1 &&
		EVP_DigestFinal_ex(hash, s->key.byte, NULL) == 1);
	EVP_MD_CTX_free(hash);
}

void crl_cache_make_query(struct crl_cache *cache, const X509 *leaf, const X509 *issuer,
	int64_t now_ms, struct crl_question *out)
{
	char *url = crl_url_of(leaf);
	*out = (struct crl_question){0};
	if (url == NULL)
		return;
	struct crl_source *s = mem_alloc(sizeof(*s));
	s->url = url;
	s->issuer_bytes = i2d_X509(issuer, &s->issuer);
	ensure(s->issuer_bytes > 0);
	s->due_at_ms = s->used_at_ms = now_ms;
	make_key(s);
	*out = (struct crl_question){true, s->key, crl_serial(X509_get0_serialNumber(leaf))};
	if (crl_cache_find(cache, out, now_ms) != NULL ||
		!make_room(cache, 1, source_bytes(s), now_ms)) {
		source_free(s);
		return;
	}
	cache->bytes += source_bytes(s);
	HASH_ADD(hh, cache->table, key, sizeof(s->key), s);
}

enum crl_answer crl_source_answer(const struct crl_source *s, const struct crl_question *q,
	int64_t now_wall_ms, const char **why)
{
	*why = "the probe's cache of lists is full";
	if (s == NULL)
		return CRL_UNKNOWN;
	if (crl_has(&s->list, q->serial))
		return CRL_REVOKED;
	if (s->has_list && now_wall_ms - LEEWAY_MS < s->list.next_update_wall_ms)
		return CRL_GOOD;
	*why = s->failure != NULL ? s->failure : "it has not arrived yet";
	return CRL_UNKNOWN;
}

/* ---- downloads */

const char *crl_source_begin(struct crl_source *s, int64_t now_ms)
{
	if (s->loading || now_ms < s->due_at_ms)
		return NULL;
	s->loading = true;
	return s->url;
}

bool crl_source_is_loading_without_failure(const struct crl_source *s)
{
	return s->loading && s->failure == NULL;
}

void crl_source_fail(struct crl_source *s, const char *why, int64_t now_ms)
{
	mem_set(&s->failure, why);
	s->loading = false;
	s->due_at_ms = now_ms + CRL_RETRY_MS;
}

static const char *read_list(const struct crl_source *s, const void *data, size_t n_bytes,
	int64_t now_wall_ms, struct crl *out)
{
	const unsigned char *der = s->issuer;
	X509 *issuer = d2i_X509(NULL, &der, s->issuer_bytes);
	ensure(issuer != NULL);
	const char *why = crl_read(data, n_bytes, issuer, out);
	X509_free(issuer);
	if (why != NULL)
		return why;
	if (out->this_update_wall_ms > now_wall_ms + LEEWAY_MS)
		return "it is not yet valid";
	if (out->next_update_wall_ms <= now_wall_ms - LEEWAY_MS)
		return "it is out of date";
	/* An old copy from a cache on the way must not undo a revocation. */
	if (s->has_list && out->this_update_wall_ms < s->list.this_update_wall_ms)
		return "it is older than the one before";
	return NULL;
}

void crl_cache_store(struct crl_cache *cache, struct crl_source *s, const void *data,
	size_t n_bytes, int64_t now_ms, int64_t now_wall_ms)
{
	struct crl list;
	const char *why = read_list(s, data, n_bytes, now_wall_ms, &list);
	if (why == NULL && list.n > s->list.n &&
		!make_room(cache, 0, list_bytes(&list) - list_bytes(&s->list), now_ms))
		why = "the probe's cache of lists is full";
	if (why != NULL) {
		crl_clear(&list);
		crl_source_fail(s, why, now_ms);
		return;
	}
	cache->bytes = cache->bytes - list_bytes(&s->list) + list_bytes(&list);
	crl_clear(&s->list);
	s->list = list;
	s->has_list = true;
	s->loading = false;
	mem_set(&s->failure, NULL);
	int64_t left_ms = list.next_update_wall_ms - now_wall_ms;
	s->due_at_ms = now_ms + (left_ms > CRL_REFRESH_MS     ? CRL_REFRESH_MS
					: left_ms > LEEWAY_MS ? left_ms
							      : LEEWAY_MS);
}
