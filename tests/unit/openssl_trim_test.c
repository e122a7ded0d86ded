// SPDX-License-Identifier: MIT
/* OpenSSL with less to look at: what a client says and understands is the same as without. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/tls/openssl_trim.h"
#include "proto/base/mem.h"
#include "tests/unit/tls_kit.h"

#include <openssl/provider.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

/* Only OpenSSL 3.0 is trimmed. What a client sends and reads is tested with every version. */
static bool trim(void)
{
	bool expected = OPENSSL_version_major() == 3 && OPENSSL_version_minor() == 0;
	assert_int_equal(openssl_trim_use(), expected);
	assert_int_equal(openssl_trim_use(), expected); /* the second call does no harm */
	return expected;
}

/* ---- the first thing that a client says */

struct hello {
	unsigned char data[2048];
	int n;
};

/* Zeroes the keys in the extension key_share (RFC 8446, section 4.2.8). */
static void clear_key_shares(struct hello *h)
{
#define U16(at) (h->data[at] << 8 | h->data[(at) + 1])
	int at = 76;           /* behind the session id */
	at += 2 + U16(at);     /* cipher suites */
	at += 1 + h->data[at]; /* compression methods */
	for (at += 2; at < h->n && U16(at) != TLSEXT_TYPE_key_share;)
		at += 4 + U16(at + 2);
	assert_true(at < h->n);
	int end = at + 4 + U16(at + 2);
	for (at += 6; at < end; at += 4 + U16(at + 2))
		memset(h->data + at + 4, 0, (size_t)U16(at + 2));
}

/* Random, session id and key shares are new each time: their lengths stay. */
static void hello_of(struct hello *out)
{
	SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());
	assert_true(SSL_CTX_set_cipher_list(ctx, "ALL:COMPLEMENTOFALL:@SECLEVEL=0"));
	assert_true(SSL_CTX_set_ciphersuites(ctx,
		"TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256:TLS_AES_128_CCM_SHA256"));
	SSL *ssl = SSL_new(ctx);
	BIO *in = BIO_new(BIO_s_mem()), *sent = BIO_new(BIO_s_mem());
	SSL_set_bio(ssl, in, sent);
	char host[] = "a.test";
	SSL_set_tlsext_host_name(ssl, host);
	SSL_set_connect_state(ssl);
	(void)SSL_do_handshake(ssl);
	out->n = BIO_read(sent, out->data, sizeof(out->data));
	assert_true(out->n > 150);
	memset(out->data + 11, 0, 65);
	clear_key_shares(out);
	SSL_free(ssl);
	SSL_CTX_free(ctx);
	ERR_clear_error();
}

static void *plain_hello(void *arg) /* another thread's context is the global one */
{
	hello_of(arg);
	return NULL;
}

static void it_says_the_same(void **state)
{
	struct hello lean, plain;
	pthread_t thread;
	(void)state;
	(void)trim();
	hello_of(&lean);
	assert_int_equal(pthread_create(&thread, NULL, plain_hello, &plain), 0);
	pthread_join(thread, NULL);
	assert_int_equal(lean.n, plain.n);
	assert_memory_equal(lean.data, plain.data, (size_t)lean.n);
}

/* OpenSSL reads its configuration once in a process, so this test comes first, and uses a child. */
static void groups_of_the_configuration_are_used(void **state)
{
	static const char conf[] = "openssl_conf = init\n[init]\nssl_conf = ssl\n"
				   "[ssl]\nsystem_default = tls\n[tls]\nGroups = P-384:X25519\n";
	struct hello *hellos = mmap(NULL, 2 * sizeof(*hellos), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int fd = memfd_create("openssl.cnf", 0), status;
	char *path = mem_printf("/proc/self/fd/%d", fd);

	(void)state;
	assert_int_equal(write(fd, conf, strlen(conf)), strlen(conf));
	pid_t child = fork();
	if (child == 0) {
		setenv("OPENSSL_CONF", path, 1);
		hello_of(&hellos[0]);
		(void)openssl_trim_use();
		hello_of(&hellos[1]);
		_exit(0);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
	/* a key share of secp384r1, which has 97 bytes */
	assert_non_null(memmem(hellos[0].data, (size_t)hellos[0].n, "\0\x18\0\x61", 4));
	assert_int_equal(hellos[1].n, hellos[0].n);
	assert_memory_equal(hellos[1].data, hellos[0].data, (size_t)hellos[0].n);
	munmap(hellos, 2 * sizeof(*hellos));
	free(path);
	close(fd);
}

/* ---- the keys that it may meet */

static void *make_key(void *arg)
{
	const char *kind = *(const char **)arg;
	const struct pki_spec spec = {.cn = "leaf", .names = "DNS:a.test", .to_s = PKI_DAY};
	struct pki_cert *c = mem_alloc(sizeof(*c));
	*c = pki_make_as(&spec);
	EVP_PKEY *key = strcmp(kind, "RSA") == 0      ? EVP_RSA_gen(2048)
			: strncmp(kind, "P-", 2) == 0 ? EVP_EC_gen(kind)
						      : EVP_PKEY_Q_keygen(NULL, NULL, kind);
	assert_non_null(key);
	X509_set_pubkey(c->x509, key);
	bool edwards = strncmp(kind, "ED", 2) == 0;
	assert_true(X509_sign(c->x509, key, edwards ? NULL : EVP_sha256()) > 0);
	unsigned char *der = NULL;
	int n = i2d_X509(c->x509, &der);
	BIO *out = BIO_new(BIO_s_mem());
	BIO_write(out, der, n);
	OPENSSL_free(der);
	EVP_PKEY_free(key);
	pki_free(c);
	free(c);
	return out;
}

static void it_reads_the_keys_of_certificates(void **state)
{
	static const char *const kinds[] = {"RSA", "P-256", "P-384", "P-521", "ED25519", "ED448"};
	(void)state;
	(void)trim();
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		pthread_t thread;
		void *made;
		assert_int_equal(
			pthread_create(&thread, NULL, make_key, (void *)(uintptr_t)&kinds[i]), 0);
		pthread_join(thread, &made);
		X509 *x = d2i_X509_bio(made, NULL);
		assert_non_null(x);
		if (X509_get0_pubkey(x) == NULL || X509_verify(x, X509_get0_pubkey(x)) != 1)
			fail_msg("a key of kind %s", kinds[i]);
		X509_free(x);
		BIO_free(made);
	}
}

static void what_it_offers_is_few(void **state)
{
	int no_cache, n = 0;
	(void)state;
	if (!trim()) {
		assert_false(OSSL_PROVIDER_available(NULL, "quorate"));
		return;
	}
	assert_true(OSSL_PROVIDER_available(NULL, "quorate"));
	assert_false(OSSL_PROVIDER_available(NULL, "default"));
	OSSL_PROVIDER *p = OSSL_PROVIDER_load(NULL, "quorate");
	const OSSL_ALGORITHM *a = OSSL_PROVIDER_query_operation(p, OSSL_OP_DECODER, &no_cache);
	while (a[n].algorithm_names != NULL)
		n++;
	assert_int_equal(n, 6);
	OSSL_PROVIDER_unload(p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(groups_of_the_configuration_are_used),
		cmocka_unit_test(it_says_the_same),
		cmocka_unit_test(it_reads_the_keys_of_certificates),
		cmocka_unit_test(what_it_offers_is_few),
	};
	/* What this machine's administrator set in openssl.cnf would change the hello that ours is compared with. */
	setenv("OPENSSL_CONF", "/dev/null", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
