// SPDX-License-Identifier: MIT
/* A provider that forwards to the default provider, but lists only the decoders, key types,
 * ciphers and groups that a TLS client offers or can meet. */
#include "probe/tls/openssl_trim.h"

#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/provider.h>
#include <openssl/ssl.h>

#include <stddef.h>
#include <string.h>
#include <strings.h>

#define KEPT_MAX 32

static OSSL_PROVIDER *base; /* the default one, of the global context */
static OSSL_LIB_CTX *lean;
static OSSL_ALGORITHM decoders[KEPT_MAX + 1], key_kinds[KEPT_MAX + 1], ciphers[KEPT_MAX + 1];
static OSSL_PARAM *offered[KEPT_MAX]; /* groups */
static size_t n_offered;

/* The key types of certificates. */
static const char *const decoded[] = {"RSA", "RSA-PSS", "EC", "ED25519", "ED448", "DSA", NULL};
/* The key types of handshakes and of their key derivation. */
static const char *const managed[] = {"RSA", "RSA-PSS", "EC", "ED25519", "ED448", "X25519", "X448",
	"DH", "DSA", "HKDF", "TLS1-PRF", "HMAC", NULL};
/* The ciphers of all cipher suites. To read a public key, OpenSSL copies its entry for every
 * algorithm that it knows, and most of these were ciphers. */
static const char *const of_suites[] = {"AES-128-GCM", "AES-256-GCM", "AES-128-CCM", "AES-256-CCM",
	"AES-128-CBC", "AES-256-CBC", "AES-128-CBC-HMAC-SHA1", "AES-256-CBC-HMAC-SHA1",
	"AES-128-CBC-HMAC-SHA256", "AES-256-CBC-HMAC-SHA256", "ChaCha20-Poly1305", "ARIA-128-GCM",
	"ARIA-256-GCM", "CAMELLIA-128-CBC", "CAMELLIA-256-CBC", "DES-EDE3-CBC", "NULL", NULL};
/* The groups that OpenSSL's client offers by default, besides the ffdhe ones. */
static const char *const groups[] = {"x25519", "secp256r1", "x448", "secp521r1", "secp384r1", NULL};

static bool is_one_of(const char *const *names, const char *name, size_t n)
{
	for (; *names != NULL; names++)
		if (strlen(*names) == n && strncasecmp(*names, name, n) == 0)
			return true;
	return false;
}

static bool is_offered(const OSSL_PARAM *group)
{
	const char *name = NULL;
	const OSSL_PARAM *p = OSSL_PARAM_locate_const(group, OSSL_CAPABILITY_TLS_GROUP_NAME);
	return p == NULL || OSSL_PARAM_get_utf8_string_ptr(p, &name) != 1 ||
	       is_one_of(groups, name, strlen(name)) || strncmp(name, "ffdhe", 5) == 0;
}

/* Returns 0 if there is no room, which ends the list. */
static int keep_group(const OSSL_PARAM *group, void *arg UNUSED)
{
	if (!is_offered(group))
		return 1;
	if (n_offered == KEPT_MAX)
		return 0;
	offered[n_offered] = OSSL_PARAM_dup(group);
	return offered[n_offered++] != NULL;
}

/* Copies the algorithms of OPERATION that have one of NAMES and all FEATURES in their properties.
 * Returns their number. */
static size_t pick(
	int operation, const char *const *names, const char *const *features, OSSL_ALGORITHM *out)
{
	int no_cache;
	size_t n = 0;
	const OSSL_ALGORITHM *a = OSSL_PROVIDER_query_operation(base, operation, &no_cache);
	for (; a != NULL && a->algorithm_names != NULL && n < KEPT_MAX; a++) {
		/* aliases follow after a colon */
		bool wanted =
			is_one_of(names, a->algorithm_names, strcspn(a->algorithm_names, ":"));
		for (const char *const *f = features; *f != NULL && wanted; f++)
			wanted = a->property_definition != NULL &&
				 strstr(a->property_definition, *f) != NULL;
		if (wanted)
			out[n++] = *a;
	}
	return n;
}

/* ---- the provider */

static const OSSL_ALGORITHM *query(void *ctx UNUSED, int operation, int *no_cache)
{
	*no_cache = 0;
	switch (operation) {
	case OSSL_OP_DECODER:
		return decoders;
	case OSSL_OP_KEYMGMT:
		return key_kinds;
	case OSSL_OP_CIPHER:
		return ciphers;
	case OSSL_OP_ENCODER:
	case OSSL_OP_STORE:
		return NULL;
	default:
		return OSSL_PROVIDER_query_operation(base, operation, no_cache);
	}
}

/* Each handshake asks for all groups. So the wanted ones are copied once, in their order. */
static int get_capabilities(void *ctx UNUSED, const char *capability, OSSL_CALLBACK *cb, void *arg)
{
	if (strcasecmp(capability, "TLS-GROUP") != 0)
		return OSSL_PROVIDER_get_capabilities(base, capability, cb, arg);
	for (size_t i = 0; i < n_offered; i++)
		if (cb(offered[i], arg) == 0)
			return 0;
	return 1;
}

static int init(const OSSL_CORE_HANDLE *handle UNUSED, const OSSL_DISPATCH *in UNUSED,
	const OSSL_DISPATCH **out, void **ctx)
{
	static const OSSL_DISPATCH functions[] = {
		{OSSL_FUNC_PROVIDER_QUERY_OPERATION, (void (*)(void))query},
		{OSSL_FUNC_PROVIDER_GET_CAPABILITIES, (void (*)(void))get_capabilities}, {0, NULL}};
	*out = functions;
	/* Undocumented: the default provider's implementations work under another provider that
	 * passes their context on. Test: openssl_trim_test.c. */
	*ctx = OSSL_PROVIDER_get0_provider_ctx(base);
	return 1;
}

/* ---- the context */

static int count_other(OSSL_PROVIDER *provider, void *arg)
{
	if (strcmp(OSSL_PROVIDER_get0_name(provider), "default") != 0)
		++*(int *)arg;
	return 1;
}

/* Whether the machine's OpenSSL has its default configuration, so that ours differs only in
 * speed. */
static bool is_plain(void)
{
	int others = 0;
	return OSSL_PROVIDER_available(NULL, "default") == 1 &&
	       EVP_default_properties_is_fips_enabled(NULL) == 0 &&
	       OSSL_PROVIDER_do_all(NULL, count_other, &others) == 1 && others == 0;
}

/* Later versions cache the decoders, and have groups and keys that the lists above would hide. */
static bool is_version_3_0(void)
{
	return OPENSSL_version_major() == 3 && OPENSSL_version_minor() == 0;
}

/* openssl.cnf may name a group that is left out here. SSL_CTX_new() then succeeds without that
 * setting and all later ones, and only leaves an error in the queue. Test: openssl_trim_test.c. */
static bool accepts_configuration(void)
{
	ERR_clear_error();
	SSL_CTX *ctx = SSL_CTX_new_ex(lean, NULL, TLS_client_method());
	bool accepted = ctx != NULL && ERR_peek_error() == 0;
	SSL_CTX_free(ctx);
	ERR_clear_error();
	return accepted;
}

static void make_lean_context(void)
{
	static const char *const public_keys[] = {
		"input=der", "structure=SubjectPublicKeyInfo", NULL};
	static const char *const any[] = {NULL};
	base = OSSL_PROVIDER_load(NULL, "default");
	if (base == NULL ||
		pick(OSSL_OP_DECODER, decoded, public_keys, decoders) != ARRAY_LEN(decoded) - 1 ||
		pick(OSSL_OP_KEYMGMT, managed, any, key_kinds) != ARRAY_LEN(managed) - 1 ||
		pick(OSSL_OP_CIPHER, of_suites, any, ciphers) == 0 ||
		OSSL_PROVIDER_get_capabilities(base, "TLS-GROUP", keep_group, NULL) != 1)
		return; /* another OpenSSL than the one that this was written for */
	lean = OSSL_LIB_CTX_new();
	OSSL_PROVIDER *ours = lean != NULL && OSSL_PROVIDER_add_builtin(lean, "quorate", init) == 1
				      ? OSSL_PROVIDER_load(lean, "quorate")
				      : NULL;
	if (ours != NULL && accepts_configuration())
		return;
	if (ours != NULL)
		OSSL_PROVIDER_unload(ours);
	OSSL_LIB_CTX_free(lean);
	lean = NULL;
}

bool openssl_trim_use(void)
{
	static bool tried;

	if (!tried && is_version_3_0() && is_plain())
		make_lean_context();
	tried = true;
	if (lean == NULL)
		return false;
	OSSL_LIB_CTX_set0_default(lean);
	return true;
}
