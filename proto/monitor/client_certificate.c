// SPDX-License-Identifier: MIT
#include "proto/monitor/client_certificate.h"

#include <openssl/err.h>
#include <openssl/pem.h>

/* Without this callback, OpenSSL would prompt for the passphrase on the terminal. */
static int no_passphrase(char *out UNUSED, int room UNUSED, int writing UNUSED, void *arg)
{
	*(bool *)arg = true;
	return 0;
}

static int use_certificates(SSL *ssl, BIO *in, const char **why)
{
	X509 *first = PEM_read_bio_X509(in, NULL, NULL, NULL), *next;
	int used = first ? SSL_use_certificate(ssl, first) : 0;

	X509_free(first);
	*why = first ? "has a certificate that cannot be used" : "has no certificate";
	while (used == 1 && (next = PEM_read_bio_X509(in, NULL, NULL, NULL)))
		if (SSL_add0_chain_cert(ssl, next) != 1) {
			X509_free(next);
			return -1;
		}
	return used == 1 ? 0 : -1;
}

static int use_key(SSL *ssl, BIO *in, const char **why)
{
	bool locked = false;
	EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, no_passphrase, &locked);
	int used = key ? SSL_use_PrivateKey(ssl, key) : 0;

	EVP_PKEY_free(key);
	*why = locked ? "has a private key with a passphrase"
	       : key  ? "has a private key that belongs to another certificate"
		      : "has no private key";
	return used == 1 && SSL_check_private_key(ssl) == 1 ? 0 : -1;
}

int client_certificate_use(SSL *ssl, const char *pem, const char **why)
{
	BIO *certificates = BIO_new_mem_buf(pem, -1), *key = BIO_new_mem_buf(pem, -1);
	int result = -1;

	*why = "cannot be read";
	if (certificates && key && use_certificates(ssl, certificates, why) == 0)
		result = use_key(ssl, key, why);
	BIO_free(certificates);
	BIO_free(key);
	ERR_clear_error(); /* reaching the end of PEM leaves an error in the queue */
	return result;
}

const char *client_certificate_problem(const char *pem)
{
	SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());
	SSL *ssl = ctx ? SSL_new(ctx) : NULL;
	const char *why = "cannot be read";
	int result = ssl ? client_certificate_use(ssl, pem, &why) : -1;

	SSL_free(ssl);
	SSL_CTX_free(ctx);
	return result == 0 ? NULL : why;
}
