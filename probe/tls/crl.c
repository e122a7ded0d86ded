// SPDX-License-Identifier: MIT
#include "probe/tls/crl.h"

#include "probe/tls/certs_internal.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "quorate/monitor.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include <stdlib.h>
#include <string.h>

uint64_t crl_serial(const ASN1_INTEGER *number)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	uint64_t out;
	ensure(SHA256(ASN1_STRING_get0_data(number), (size_t)ASN1_STRING_length(number), digest) !=
		NULL);
	memcpy(&out, digest, sizeof(out));
	return ASN1_STRING_type(number) == V_ASN1_NEG_INTEGER ? ~out : out;
}

static int by_value(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
	return (x > y) - (x < y);
}

bool crl_has(const struct crl *crl, uint64_t serial)
{
	return crl->n > 0 &&
	       bsearch(&serial, crl->serial, crl->n, sizeof(serial), by_value) != NULL;
}

void crl_clear(struct crl *crl)
{
	free(crl->serial);
	*crl = (struct crl){0};
}

/* ---- reading */

/* OpenSSL would ask the terminal for a PEM text that claims to be encrypted. */
static int no_passphrase(char *out UNUSED, int room UNUSED, int writing UNUSED, void *arg UNUSED)
{
	return -1;
}

/* RFC 5280 wants DER, but many private authorities publish what `openssl ca -gencrl` writes. */
static X509_CRL *parse(const unsigned char *data, size_t n_bytes)
{
	if (data[0] == (V_ASN1_CONSTRUCTED | V_ASN1_SEQUENCE))
		return d2i_X509_CRL(NULL, &data, (long)n_bytes);
	BIO *in = BIO_new_mem_buf(data, (int)n_bytes);
	X509_CRL *list = in != NULL ? PEM_read_bio_X509_CRL(in, NULL, no_passphrase, NULL) : NULL;
	BIO_free(in);
	return list;
}

/* Whether LIST is neither a delta nor an indirect list, and has no unknown critical extension.
 * The issuing distribution point may narrow the scope, as that of a shard does. A serial number
 * in such a list is revoked all the same. */
static bool is_plain(const X509_CRL *list)
{
	for (int i = 0; i < X509_CRL_get_ext_count(list); i++) {
		/* No variable holds the extension: OpenSSL 4 returns it as const, which version 3
		 * does not accept. */
		int nid = OBJ_obj2nid(X509_EXTENSION_get_object(X509_CRL_get_ext(list, i)));
		bool is_critical = X509_EXTENSION_get_critical(X509_CRL_get_ext(list, i)) != 0;
		if (nid == NID_delta_crl || (is_critical && nid != NID_issuing_distribution_point))
			return false;
	}
	int found;
	ISSUING_DIST_POINT *point =
		X509_CRL_get_ext_d2i(list, NID_issuing_distribution_point, &found, NULL);
	bool plain = point != NULL ? point->indirectCRL <= 0 : found == -1;
	ISSUING_DIST_POINT_free(point);
	return plain;
}

static const char *problem_of(X509_CRL *list, X509 *issuer)
{
	EVP_PKEY *key = X509_get0_pubkey(issuer);
	if (X509_NAME_cmp(X509_CRL_get_issuer(list), X509_get_subject_name(issuer)) != 0)
		return "it is the list of another issuer";
	if ((X509_get_key_usage(issuer) & KU_CRL_SIGN) == 0)
		return "the issuer may not sign lists";
	if (key == NULL || X509_CRL_verify(list, key) != 1)
		return "its signature is invalid";
	return is_plain(list) ? NULL : "it is a delta list, an indirect one, or of an unknown kind";
}

static void extract_serials(X509_CRL *list, struct crl *out)
{
	const STACK_OF(X509_REVOKED) *revoked = X509_CRL_get_REVOKED(list);
	int64_t next_wall_ms = cert_wall_ms(X509_CRL_get0_nextUpdate(list));
	int n = sk_X509_REVOKED_num(revoked);
	out->this_update_wall_ms = cert_wall_ms(X509_CRL_get0_lastUpdate(list));
	out->next_update_wall_ms = next_wall_ms != UNSET ? next_wall_ms : INT64_MAX;
	if (n <= 0)
		return;
	out->serial = mem_resize(NULL, (size_t)n, sizeof(*out->serial));
	for (int i = 0; i < n; i++)
		out->serial[out->n++] = crl_serial(
			X509_REVOKED_get0_serialNumber(sk_X509_REVOKED_value(revoked, i)));
	qsort(out->serial, out->n, sizeof(*out->serial), by_value);
}

const char *crl_read(const void *data, size_t n_bytes, X509 *issuer, struct crl *out)
{
	*out = (struct crl){0};
	if (n_bytes > CRL_MAX_BYTES)
		return "it is larger than 4 MiB";
	X509_CRL *list = n_bytes > 0 ? parse(data, n_bytes) : NULL;
	const char *why = list != NULL ? problem_of(list, issuer) : "it is not a revocation list";
	if (why == NULL)
		extract_serials(list, out);
	X509_CRL_free(list);
	ERR_clear_error();
	return why;
}

/* ---- distribution points */

static char *http_url_of(const GENERAL_NAME *name)
{
	if (name->type != GEN_URI)
		return NULL;
	const char *text = (const char *)ASN1_STRING_get0_data(name->d.uniformResourceIdentifier);
	int n = ASN1_STRING_length(name->d.uniformResourceIdentifier);
	if (n <= 7 || n > CRL_URL_MAX_BYTES || !url_scheme_is(text, "http"))
		return NULL;
	for (int i = 0; i < n; i++)
		if (text[i] < ' ' || text[i] > '~')
			return NULL;
	return mem_strndup(text, (size_t)n);
}

char *crl_url_of(const X509 *certificate)
{
	CRL_DIST_POINTS *points =
		X509_get_ext_d2i(certificate, NID_crl_distribution_points, NULL, NULL);
	char *url = NULL;
	for (int i = 0; url == NULL && i < sk_DIST_POINT_num(points); i++) {
		const DIST_POINT *point = sk_DIST_POINT_value(points, i);
		if (point->distpoint == NULL || point->distpoint->type != 0 ||
			point->CRLissuer != NULL)
			continue;
		const GENERAL_NAMES *names = point->distpoint->name.fullname;
		for (int k = 0; url == NULL && k < sk_GENERAL_NAME_num(names); k++)
			url = http_url_of(sk_GENERAL_NAME_value(names, k));
	}
	CRL_DIST_POINTS_free(points);
	return url;
}
