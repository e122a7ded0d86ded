// SPDX-License-Identifier: MIT
/* The cache of revocation lists over time, and at its limit. tests/e2e/checks/test_revocation.py has the lists that are refused. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/tls/crl_cache.h"
#include "tests/unit/pki.h"

#define WALL_MS INT64_C(1800000000000)
#define WEEK_MS (INT64_C(7) * 86400000)

static struct pki_cert ca;

static struct pki_cert leaf_with(const char *point)
{
	struct pki_cert leaf = pki_make("leaf", "DNS:a.test", &ca, -PKI_DAY, PKI_DAY);
	pki_extension(leaf.x509, ca.x509, NID_crl_distribution_points, point);
	return leaf;
}

static void add_serial(X509_CRL *list, long serial, ASN1_TIME *at)
{
	X509_REVOKED *entry = X509_REVOKED_new();
	ASN1_INTEGER *number = ASN1_INTEGER_new();
	ASN1_INTEGER_set(number, serial);
	X509_REVOKED_set_serialNumber(entry, number);
	X509_REVOKED_set_revocationDate(entry, at);
	X509_CRL_add0_revoked(list, entry);
	ASN1_INTEGER_free(number);
}

/* Downloads, at NOW_MS, a list of ISSUED_MS that has N serial numbers from that of LEAF on. */
static void deliver(struct crl_cache *cache, struct crl_source *s, int64_t now_ms,
	int64_t issued_ms, const X509 *leaf, int n)
{
	X509_CRL *list = X509_CRL_new();
	ASN1_TIME *from = ASN1_TIME_set(NULL, (WALL_MS + issued_ms) / 1000);
	ASN1_TIME *to = ASN1_TIME_set(NULL, (WALL_MS + issued_ms + WEEK_MS) / 1000);
	unsigned char *der = NULL;
	X509_CRL_set_issuer_name(list, X509_get_subject_name(ca.x509));
	X509_CRL_set1_lastUpdate(list, from);
	X509_CRL_set1_nextUpdate(list, to);
	for (int i = 0; i < n; i++)
		add_serial(list, ASN1_INTEGER_get(X509_get0_serialNumber(leaf)) + i, from);
	assert_true(X509_CRL_sign(list, ca.key, EVP_sha256()) > 0);
	int n_bytes = i2d_X509_CRL(list, &der);
	assert_non_null(crl_source_begin(s, now_ms));
	assert_null(crl_source_begin(s, now_ms));
	crl_cache_store(cache, s, der, (size_t)n_bytes, now_ms, WALL_MS + now_ms);
	OPENSSL_free(der);
	ASN1_TIME_free(from);
	ASN1_TIME_free(to);
	X509_CRL_free(list);
}

static enum crl_answer answer(struct crl_cache *cache, const struct crl_question *q, int64_t now_ms)
{
	const char *why;
	return crl_source_answer(crl_cache_find(cache, q, now_ms), q, WALL_MS + now_ms, &why);
}

static void a_list_over_time(void **state UNUSED)
{
	struct crl_cache *cache = crl_cache_new(CRL_CACHE_BYTES);
	struct pki_cert leaf = leaf_with("URI:http://ca.test/1.crl");
	struct crl_question q;
	crl_cache_make_query(cache, leaf.x509, ca.x509, 0, &q);
	struct crl_source *s = crl_cache_find(cache, &q, 0);
	assert_int_equal(answer(cache, &q, 0), CRL_UNKNOWN);
	deliver(cache, s, 0, 0, leaf.x509, 0);
	assert_null(crl_source_begin(s, CRL_REFRESH_MS - 1));

	assert_non_null(crl_source_begin(s, CRL_REFRESH_MS));
	assert_true(crl_source_is_loading_without_failure(s));
	crl_source_fail(s, "refused", CRL_REFRESH_MS);
	assert_int_equal(answer(cache, &q, CRL_REFRESH_MS), CRL_GOOD);
	assert_null(crl_source_begin(s, CRL_REFRESH_MS + CRL_RETRY_MS - 1));
	assert_non_null(crl_source_begin(s, CRL_REFRESH_MS + CRL_RETRY_MS));
	assert_false(crl_source_is_loading_without_failure(
		s)); /* no result waits for a server that has failed */
	crl_source_fail(s, "refused", CRL_REFRESH_MS + CRL_RETRY_MS);
	assert_int_equal(answer(cache, &q, 2 * WEEK_MS), CRL_UNKNOWN);

	int64_t now_ms = 2 * WEEK_MS;
	deliver(cache, s, now_ms, now_ms, leaf.x509, 3);
	assert_int_equal(answer(cache, &q, now_ms), CRL_REVOKED);
	deliver(cache, s, now_ms + CRL_REFRESH_MS, now_ms - 1000, leaf.x509, 0); /* an older one */
	assert_int_equal(answer(cache, &q, 9 * WEEK_MS), CRL_REVOKED);
	deliver(cache, s, 9 * WEEK_MS, 9 * WEEK_MS, leaf.x509, 0); /* it was on hold only */
	assert_int_equal(answer(cache, &q, 9 * WEEK_MS), CRL_GOOD);
	pki_free(&leaf);
	crl_cache_free(cache);
}

static void only_unused_lists_make_room(void **state UNUSED)
{
	struct crl_cache *cache = crl_cache_new(12000);
	struct pki_cert a = leaf_with("URI:http://ca.test/a.crl"),
			b = leaf_with("URI:http://ca.test/b.crl");
	struct crl_question qa, qb;
	crl_cache_make_query(cache, a.x509, ca.x509, 0, &qa);
	crl_cache_make_query(cache, b.x509, ca.x509, 0, &qb);
	deliver(cache, crl_cache_find(cache, &qa, 0), 0, 0, a.x509, 1000);
	deliver(cache, crl_cache_find(cache, &qb, 0), 0, 0, b.x509, 1000);
	assert_int_equal(answer(cache, &qa, 0), CRL_REVOKED);
	assert_int_equal(answer(cache, &qb, 0), CRL_UNKNOWN);
	deliver(cache, crl_cache_find(cache, &qb, CRL_UNUSED_MS), CRL_UNUSED_MS, 0, b.x509, 1000);
	assert_int_equal(answer(cache, &qb, CRL_UNUSED_MS), CRL_REVOKED);
	assert_null(crl_cache_find(cache, &qa, CRL_UNUSED_MS));
	pki_free(&a);
	pki_free(&b);
	crl_cache_free(cache);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_list_over_time), cmocka_unit_test(only_unused_lists_make_room)};
	ca = pki_make("CA", NULL, NULL, -PKI_DAY, PKI_DAY);
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	pki_free(&ca);
	return failed;
}
