// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/jwt.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define ASSERTION_S   600 /* how long it may be exchanged for a token */
#define PEM_MAX_BYTES 8192
#define KEY_MAX_BITS  8192 /* signatures are made in the loop */

/* SIZE_BYTES at DATA as base64url without padding; the caller frees it. */
static char *encode(const void *data, size_t size_bytes)
{
	char *out = mem_alloc(BASE64_SIZE(size_bytes));
	base64url_encode(out, data, size_bytes);
	return out;
}

/* NULL: KEY cannot sign. */
static char *sign(EVP_PKEY *key, const char *text)
{
	unsigned char signature[KEY_MAX_BITS / 8];
	size_t n = sizeof(signature);
	EVP_MD_CTX *context = EVP_MD_CTX_new();
	ensure(context);
	bool made = EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
		    EVP_DigestSign(
			    context, signature, &n, (const unsigned char *)text, strlen(text)) == 1;
	EVP_MD_CTX_free(context);
	ERR_clear_error();
	return made ? encode(signature, n) : NULL;
}

EVP_PKEY *jwt_key_parse(const char *pem)
{
	static char none[] = ""; /* no password is asked for */
	BIO *in = BIO_new_mem_buf(pem, -1);
	EVP_PKEY *key = in ? PEM_read_bio_PrivateKey(in, NULL, NULL, none) : NULL;
	BIO_free(in);
	ERR_clear_error();
	bool fits = key && EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA &&
		    EVP_PKEY_get_bits(key) <= KEY_MAX_BITS;
	char *sample = fits ? sign(key, "sample") : NULL;
	if (!sample) {
		EVP_PKEY_free(key);
		return NULL;
	}
	free(sample);
	return key;
}

EVP_PKEY *jwt_key_read(const struct channel_secret *secret, char why[CHANNEL_WHY_SIZE])
{
	char text[PEM_MAX_BYTES];
	if (channel_secret_read(secret, text, sizeof(text), why) == -1)
		return NULL;
	EVP_PKEY *key = jwt_key_parse(text);
	OPENSSL_cleanse(text, sizeof(text));
	if (!key)
		snprintf(why, CHANNEL_WHY_SIZE, "%.100s does not hold a private RSA key (PEM)",
			secret->file ? secret->file : "private_key");
	return key;
}

char *jwt_assertion(EVP_PKEY *key, json_t *claims)
{
	static const char head[] = "{\"alg\":\"RS256\",\"typ\":\"JWT\"}";
	int64_t now_s = clock_wall_ms() / 1000;
	json_object_set_new(claims, "iat", json_integer(now_s));
	json_object_set_new(claims, "exp", json_integer(now_s + ASSERTION_S));
	char *text = dump_json(claims, JSON_COMPACT);
	ensure(text);
	/* An organization supplies the key, so a failure must not abort: the server rejects the empty signature. */
	char *first = encode(head, strlen(head)), *second = encode(text, strlen(text)),
	     *both = mem_printf("%s.%s", first, second), *third = sign(key, both),
	     *out = mem_printf("%s.%s", both, third ? third : "");
	json_decref(claims);
	free(text);
	free(first);
	free(second);
	free(both);
	free(third);
	return out;
}
