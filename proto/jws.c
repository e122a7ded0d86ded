// SPDX-License-Identifier: MIT
#include "proto/jws.h"

#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

#define P256_BYTES 32

char *jws_encode(const void *data, size_t size_bytes)
{
	char *out = mem_alloc(BASE64_SIZE(size_bytes));

	base64url_encode(out, data, size_bytes);
	return out;
}

static char *encode_json(const json_t *value)
{
	char *text = dump_json(value, JSON_COMPACT);

	ensure(text);
	char *out = jws_encode(text, strlen(text));
	free(text);
	return out;
}

char *jws_signature(EVP_PKEY *key, const char *text)
{
	unsigned char bytes[JWS_KEY_MAX_BITS / 8], raw[2 * P256_BYTES];
	const unsigned char *at = bytes;
	size_t n = sizeof(bytes);
	EVP_MD_CTX *context = EVP_MD_CTX_new();
	bool made =
		context && EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
		EVP_DigestSign(context, bytes, &n, (const unsigned char *)text, strlen(text)) == 1;

	EVP_MD_CTX_free(context);
	ERR_clear_error();
	if (!made)
		return NULL;
	if (!EVP_PKEY_is_a(key, "EC"))
		return jws_encode(bytes, n);
	/* OpenSSL writes the two numbers in DER, and ES256 wants them side by side. */
	ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &at, (long)n);
	ensure(pair && BN_bn2binpad(ECDSA_SIG_get0_r(pair), raw, P256_BYTES) > 0 &&
		BN_bn2binpad(ECDSA_SIG_get0_s(pair), raw + P256_BYTES, P256_BYTES) > 0);
	ECDSA_SIG_free(pair);
	return jws_encode(raw, sizeof(raw));
}

json_t *jws_sign(EVP_PKEY *key, json_t *header, const json_t *payload)
{
	char *first = encode_json(header),
	     *second = payload ? encode_json(payload) : mem_strdup("");
	char *both = mem_printf("%s.%s", first, second), *signature = jws_signature(key, both);
	json_t *jws = json_pack("{s:s, s:s, s:s}", "protected", first, "payload", second,
		"signature", signature ? signature : "");

	json_decref(header);
	free(first);
	free(second);
	free(both);
	free(signature);
	return jws;
}
