// SPDX-License-Identifier: MIT
/* One X509_STORE for all checks, and the callbacks that verify a handshake against it. */
#include "probe/tls/cert_cache.h"

#include "probe/net/system_ca.h"
#include "probe/tls/crl_cache.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/client_certificate.h"
#include "quorate/monitor.h"

#include <openssl/err.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct certs {
	char *path;
	X509_STORE *store; /* NULL: no bundle could be read yet */
	struct stat seen;
	int64_t clock_offset_ms;
	struct cert_cache *cache;
	struct crl_cache *crls;
	SSL_CTX *shared[2 * (TLS_VERSION_1_2 + 1)]; /* see certs_shared_context() */
};

/* ---- the store */

static void load(struct certs *certs)
{
	X509_STORE *store = X509_STORE_new();
	ensure(store != NULL);
	int64_t began_us = clock_now_us();
	if (X509_STORE_load_file(store, certs->path) != 1) {
		ERR_clear_error();
		X509_STORE_free(store);
		log_error("certs.unreadable file=%s kept_old=%s", log_quote(certs->path),
			certs->store != NULL ? "yes" : "no");
		return;
	}
	/* as libcurl and browsers: a trusted intermediate, or a trusted server's own certificate,
	 * will do */
	X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
	X509_STORE_free(certs->store);
	certs->store = store;
	cert_cache_flush(certs->cache);
	log_debug("certs.loaded file=%s took_us=%lld", log_quote(certs->path),
		(long long)(clock_now_us() - began_us));
}

static void load_if_changed(struct certs *certs)
{
	struct stat now;
	if (stat(certs->path, &now) == -1)
		memset(&now, 0, sizeof(now));
	if (now.st_ino == certs->seen.st_ino && now.st_dev == certs->seen.st_dev &&
		now.st_size == certs->seen.st_size &&
		now.st_mtim.tv_sec == certs->seen.st_mtim.tv_sec &&
		now.st_mtim.tv_nsec == certs->seen.st_mtim.tv_nsec)
		return;
	certs->seen = now;
	load(certs);
}

struct certs *certs_new(const char *path)
{
	struct certs *certs = mem_alloc(sizeof(*certs));
	certs->path = mem_strdup(path != NULL ? path : system_ca_file());
	certs->cache = cert_cache_new(CERT_CACHE_MAX_MS);
	certs->crls = crl_cache_new(CRL_CACHE_BYTES);
	certs->seen.st_size = -1; /* differs from any, the absent file included */
	return certs;
}

void certs_warm(struct certs *certs)
{
	load_if_changed(certs);
}

void certs_free(struct certs *certs)
{
	if (certs == NULL)
		return;
	for (size_t i = 0; i < ARRAY_LEN(certs->shared); i++)
		SSL_CTX_free(certs->shared[i]);
	X509_STORE_free(certs->store);
	cert_cache_free(certs->cache);
	crl_cache_free(certs->crls);
	free(certs->path);
	free(certs);
}

void certs_set_clock(struct certs *certs, int64_t offset_ms)
{
	certs->clock_offset_ms = offset_ms;
}

int64_t certs_clock_offset_ms(const struct certs *certs)
{
	return certs->clock_offset_ms;
}

void certs_set_cache_lifetime(struct certs *certs, int64_t lifetime_ms)
{
	cert_cache_set_lifetime(certs->cache, lifetime_ms);
}

size_t certs_remembered(const struct certs *certs)
{
	return cert_cache_count(certs->cache);
}

struct crl_cache *certs_crls(struct certs *certs)
{
	return certs->crls;
}

/* ---- what OpenSSL calls during a handshake */

static int index_in_ssl = -1; /* of a check in its ex data */

/* NULL: the connection has outlived its check. It then gets no further handshake, and no client certificate. */
static struct cert_check *check_of(const SSL *ssl)
{
	struct cert_check *check = SSL_get_ex_data(ssl, index_in_ssl);
	return check != NULL ? check : tls_owner_data(ssl);
}

int64_t certs_now_wall_ms(const struct certs *certs)
{
	return clock_wall_ms() + certs->clock_offset_ms;
}

static void take_facts(struct cert_check *check, const struct certificate *facts)
{
	cert_facts_clear(&check->facts); /* of an attempt before */
	cert_facts_copy(facts, &check->facts);
}

/* The whole verification; what holds is remembered. */
static void examine(struct cert_check *check, X509_STORE_CTX *ctx)
{
	struct certs *certs = check->certs;
	struct cert_dates dates;
	cert_facts_clear(&check->facts);
	cert_facts(
		X509_STORE_CTX_get0_cert(ctx), X509_STORE_CTX_get0_untrusted(ctx), &check->facts);
	if (check->reason == REASON_OK)
		check->reason = cert_judge(
			ctx, check->host, certs_now_wall_ms(certs), &dates, check->detail);
	if (check->reason != REASON_OK)
		return;
	if (dates.first != NULL)
		cert_chain_end(dates.first, &check->facts);
	const STACK_OF(X509) *chain = X509_STORE_CTX_get0_chain(ctx);
	if (sk_X509_num(chain) > 1)
		crl_cache_make_query(certs->crls, sk_X509_value(chain, 0), sk_X509_value(chain, 1),
			clock_now_ms(), &check->crl);
	if (!check->keyed)
		return;
	cert_cache_store(certs->cache, &check->key, &dates, &check->facts, clock_now_ms());
	*cert_cache_question(certs->cache, &check->key) = check->crl;
}

static void recall_or_examine(struct cert_check *check, X509_STORE_CTX *ctx)
{
	struct certs *certs = check->certs;
	struct cert_key *key = &check->key;
	const struct certificate *facts = NULL;
	check->keyed = certs->store != NULL &&
		       cert_cache_key(certs->cache, X509_STORE_CTX_get0_untrusted(ctx), check->host,
			       key) == 0;
	if (check->keyed)
		facts = cert_cache_find(
			certs->cache, key, clock_now_ms(), certs_now_wall_ms(certs));
	if (facts != NULL) {
		take_facts(check, facts);
		check->crl = *cert_cache_question(certs->cache, key);
	} else {
		examine(check, ctx);
	}
	check->seen = true;
	check->facts.days = cert_days(&check->facts, certs_now_wall_ms(certs));
}

static int verify_cb(X509_STORE_CTX *ctx, void *arg UNUSED)
{
	const SSL *ssl = X509_STORE_CTX_get_ex_data(ctx, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct cert_check *check = check_of(ssl);
	X509 *leaf = X509_STORE_CTX_get0_cert(ctx);
	if (check == NULL)
		return 0;
	if (leaf == NULL)
		return check->verify ? 0 : 1;
	recall_or_examine(check, ctx);
	bool pass = !cert_check_rejects(check) || check->finishes;
	X509_STORE_CTX_set_error(ctx, pass ? X509_V_OK : X509_V_ERR_APPLICATION_VERIFICATION);
	return pass ? 1 : 0;
}

/* A staple that said "good" moments ago, of the same chain, says so again until it is out of date. */
static void read_staple(struct cert_check *check, SSL *ssl, const unsigned char *der, long n_bytes)
{
	struct certs *certs = check->certs;
	struct ocsp_facts *out = &check->facts.ocsp;
	struct cert_key key;
	const struct certificate *kept = NULL;
	bool keyed = check->keyed && cert_cache_key_with(certs->cache, &check->key, der,
					     (size_t)n_bytes, &key) == 0;
	if (keyed)
		kept = cert_cache_find(
			certs->cache, &key, clock_now_ms(), certs_now_wall_ms(certs));
	if (kept != NULL) {
		*out = kept->ocsp;
		return;
	}
	cert_staple(der, n_bytes, SSL_get0_peer_certificate(ssl), SSL_get_peer_cert_chain(ssl),
		certs->store, out);
	if (!keyed || out->status != OCSP_GOOD)
		return;
	struct certificate facts = CERTIFICATE_NONE;
	struct cert_dates dates = {INT64_MIN,
		out->next_update_wall_ms != UNSET ? out->next_update_wall_ms : INT64_MAX, NULL};
	facts.ocsp = *out;
	cert_cache_store(certs->cache, &key, &dates, &facts, clock_now_ms());
}

static void note_revoked(struct cert_check *check)
{
	size_t n = strlen(check->detail), room = sizeof(check->detail);
	snprintf(check->detail + n, room - n, "%s been revoked by its issuer",
		check->reason == REASON_OK ? "the certificate has" : "; it has");
	if (check->reason == REASON_OK)
		check->reason = REASON_TLS_REVOKED;
}

/* Comes after verify_cb(), also when nothing was stapled. 1: go on; 0: refuse the certificate. */
static int staple_cb(SSL *ssl, void *arg UNUSED)
{
	struct cert_check *check = check_of(ssl);
	const unsigned char *der = NULL;
	long n_bytes = SSL_get_tlsext_status_ocsp_resp(ssl, &der);
	if (check == NULL || (check->finishes && cert_check_rejects(check)))
		return 1; /* verify_cb() has decided */
	if (n_bytes <= 0 || der == NULL || !check->seen || check->certs->store == NULL)
		return 1;
	read_staple(check, ssl, der, n_bytes);
	if (check->facts.ocsp.status == OCSP_REVOKED)
		note_revoked(check);
	return cert_check_rejects(check) && !check->finishes ? 0 : 1;
}

/* Called when the server asks for a client certificate. 1: go on, with or without one. */
static int client_certificate_cb(SSL *ssl, void *arg UNUSED)
{
	struct cert_check *check = check_of(ssl);
	const char *why;
	if (check == NULL || cert_check_rejects(check))
		return 1;
	check->client_certificate = true;
	if (check->identity == NULL || SSL_get_certificate(ssl) != NULL)
		return 1;
	if (client_certificate_use(ssl, check->identity, &why) == -1)
		return 0; /* cannot happen: the monitor was accepted with it */
	const X509 *own = SSL_get_certificate(ssl);
	check->identity_from_wall_ms = cert_wall_ms(X509_get0_notBefore(own));
	check->identity_until_wall_ms = cert_wall_ms(X509_get0_notAfter(own));
	return 1;
}

/* An SSL_CTX has one such callback: whoever was there before (guard.c) is told, too. */
typedef void (*info_fn)(const SSL *ssl, int where, int value);
static info_fn told_before;

static void info_cb(const SSL *ssl, int where, int value)
{
	if (told_before != NULL)
		told_before(ssl, where, value);
	if ((where & SSL_CB_ALERT) == 0 || value >> 8 != SSL3_AL_FATAL)
		return;
	struct cert_check *check = check_of(ssl);
	if ((where & SSL_CB_READ) != 0 && check != NULL)
		check->alert_received = value & 0xff;
}

/* ---- connections */

void cert_check_init(struct cert_check *check, const char *host, bool verify)
{
	memset(check, 0, sizeof(*check));
	check->host = host;
	check->verify = verify;
	check->oldest_version = TLS_VERSION_1_2;
	check->facts = CERTIFICATE_NONE;
	check->alert_received = UNSET;
}

void cert_check_clear(struct cert_check *check)
{
	tls_owner_detach(&check->owner);
	cert_facts_clear(&check->facts);
}

bool cert_check_rejects(const struct cert_check *check)
{
	return check->verify && check->seen && check->reason != REASON_OK;
}

void certs_release_connection(SSL *ssl)
{
	SSL_set_ex_data(ssl, index_in_ssl, NULL);
	SSL_set_options(ssl, SSL_OP_NO_RENEGOTIATION);
}

void certs_set_callbacks(SSL_CTX *ctx)
{
	if (index_in_ssl == -1)
		index_in_ssl = SSL_get_ex_new_index(0, NULL, NULL, NULL, NULL);
	SSL_CTX_set_cert_verify_callback(ctx, verify_cb, NULL);
	SSL_CTX_set_tlsext_status_type(ctx, TLSEXT_STATUSTYPE_ocsp);
	SSL_CTX_set_tlsext_status_cb(ctx, staple_cb);
	SSL_CTX_set_cert_cb(ctx, client_certificate_cb, NULL);
	if (SSL_CTX_get_info_callback(ctx) != NULL)
		told_before = SSL_CTX_get_info_callback(ctx);
	SSL_CTX_set_info_callback(ctx, info_cb);
}

static void begin(struct certs *certs, struct cert_check *check)
{
	load_if_changed(certs);
	check->certs = certs;
	if (certs->store != NULL || !check->verify)
		return;
	check->reason = REASON_INTERNAL_ERROR;
	strcpy(check->detail, "the probe has no trusted certificates");
}

void certs_verify_context(struct certs *certs, SSL_CTX *ctx, struct cert_check *check)
{
	begin(certs, check);
	if (certs->store != NULL)
		SSL_CTX_set1_verify_cert_store(ctx, certs->store);
	tls_owner_attach(&check->owner, ctx, check);
	SSL_CTX_set_verify(ctx, check->verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
}

void certs_verify_connection(struct certs *certs, SSL *ssl, struct cert_check *check)
{
	begin(certs, check);
	if (certs->store != NULL)
		SSL_set1_verify_cert_store(ssl, certs->store);
	SSL_set_ex_data(ssl, index_in_ssl, check);
	SSL_set_verify(ssl, check->verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
}

SSL_CTX **certs_shared_context(struct certs *certs, const struct cert_check *check)
{
	size_t i = 2 * (size_t)check->oldest_version + check->post_quantum;
	ensure(i < ARRAY_LEN(certs->shared));
	return &certs->shared[i];
}
