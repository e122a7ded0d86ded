// SPDX-License-Identifier: MIT
/*
 * The revocation lists that this probe has, one for each pair of URL and issuer. The cache says
 * when a list is due, and downloads nothing itself. When it is full it evicts only lists that were
 * unused for an hour: targets are checked in turn, so any other rule would download a list for each
 * check.
 */
#ifndef QUORATE_PROBE_CRL_CACHE_H
#define QUORATE_PROBE_CRL_CACHE_H

#include "probe/tls/certs.h"

#define CRL_CACHE_MAX   4096
#define CRL_CACHE_BYTES (16 << 20)
#define CRL_REFRESH_MS  (INT64_C(4) * 3600000)
#define CRL_RETRY_MS    (INT64_C(10) * 60000)
#define CRL_UNUSED_MS   INT64_C(3600000)

struct crl_cache;
struct crl_source;

/* NOW_MS is monotonic in all functions, and NOW_WALL_MS the clock that certificates are verified
 * against. */
struct crl_cache *crl_cache_new(size_t max_bytes);
void crl_cache_free(struct crl_cache *cache);

/* Builds the revocation query for LEAF, which a trusted ISSUER has signed. out->asked is false if
 * LEAF names no list. */
void crl_cache_make_query(struct crl_cache *cache, const X509 *leaf, const X509 *issuer,
	int64_t now_ms, struct crl_question *out);
/* The source that can answer Q, borrowed until the next call that takes CACHE, or while it is
 * loading. NULL: the cache is full. */
struct crl_source *crl_cache_find(
	struct crl_cache *cache, const struct crl_question *q, int64_t now_ms);

/* If a download is due, marks it as started and returns its URL, and otherwise NULL. The caller
 * ends it with crl_cache_store() or crl_source_fail(). */
const char *crl_source_begin(struct crl_source *source, int64_t now_ms);
/* Ends a download with its data. A list that cannot be used counts as a failure. */
void crl_cache_store(struct crl_cache *cache, struct crl_source *source, const void *data,
	size_t n_bytes, int64_t now_ms, int64_t now_wall_ms);
/* Ends a download that has failed. The previous list stays in use. */
void crl_source_fail(struct crl_source *source, const char *why, int64_t now_ms);
/* Whether a download is running, and the one before has not failed. */
bool crl_source_is_loading_without_failure(const struct crl_source *source);

enum crl_answer { CRL_GOOD, CRL_REVOKED, CRL_UNKNOWN };
/* SOURCE may be NULL. With CRL_UNKNOWN, *WHY is a text that is borrowed from the source. A
 * certificate stays revoked when its list is out of date. */
enum crl_answer crl_source_answer(const struct crl_source *source, const struct crl_question *q,
	int64_t now_wall_ms, const char **why);

#endif
