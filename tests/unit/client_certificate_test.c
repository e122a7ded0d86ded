// SPDX-License-Identifier: MIT
/* The PEM text of a client certificate: what can be used, and what is wrong with the rest. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/monitor/client_certificate.h"
#include "tests/unit/pki.h"

#include <openssl/pem.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Certificate and key as PEM; either may be NULL. PASSPHRASE: of the key. */
static char *pem(X509 *certificate, EVP_PKEY *key, char *passphrase)
{
	BIO *out = BIO_new(BIO_s_mem());
	char *data, *text;
	long n;

	if (certificate)
		PEM_write_bio_X509(out, certificate);
	if (key)
		PEM_write_bio_PKCS8PrivateKey(out, key, passphrase ? EVP_aes_128_cbc() : NULL,
			passphrase, passphrase ? (int)strlen(passphrase) : 0, NULL, NULL);
	n = BIO_get_mem_data(out, &data);
	text = strndup(data, (size_t)n);
	BIO_free(out);
	return text;
}

static char *joined(const char *a, const char *b)
{
	char *out = malloc(strlen(a) + strlen(b) + 1);

	assert_non_null(out);
	strcpy(out, a);
	return strcat(out, b);
}

static void test_problems(void **state)
{
	struct pki_cert ca = pki_make("CA", NULL, NULL, -PKI_DAY, PKI_DAY);
	struct pki_cert own = pki_make("client", NULL, &ca, -PKI_DAY, PKI_DAY);
	char secret[] = "secret", *only = pem(own.x509, NULL, NULL),
	     *key = pem(NULL, own.key, NULL), *other = pem(NULL, ca.key, NULL),
	     *locked = pem(NULL, own.key, secret), *issuer = pem(ca.x509, NULL, NULL),
	     *chain = joined(only, issuer);
	const struct {
		char *text;
		const char *problem;
	} rows[] = {
		{joined(only, key), NULL},
		{joined(key, only), NULL},
		{joined(chain, key), NULL},
		{strdup(only), "has no private key"},
		{strdup(key), "has no certificate"},
		{joined(only, other), "has a private key that belongs to another certificate"},
		{joined(only, locked), "has a private key with a passphrase"},
		{strdup("a password"), "has no certificate"},
		{strdup(""), "has no certificate"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		const char *problem = client_certificate_problem(rows[i].text);
		if (!problem != !rows[i].problem ||
			(problem && strcmp(problem, rows[i].problem) != 0))
			fail_msg("row %zu: %s", i, problem ? problem : "nothing is wrong");
		free(rows[i].text);
	}
	free(only), free(key), free(other), free(locked), free(issuer), free(chain);
	pki_free(&own);
	pki_free(&ca);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_problems)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
