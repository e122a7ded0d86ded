// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/jwt.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/jws.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>

#define ASSERTION_S   600 /* how long it may be exchanged for a token */
#define PEM_MAX_BYTES 8192

EVP_PKEY *jwt_key_parse(const char *pem)
{
	static char none[] = ""; /* no password is asked for */
	BIO *in = BIO_new_mem_buf(pem, -1);
	EVP_PKEY *key = in ? PEM_read_bio_PrivateKey(in, NULL, NULL, none) : NULL;
	BIO_free(in);
	ERR_clear_error();
	bool fits = key && EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA &&
		    EVP_PKEY_get_bits(key) <= JWS_KEY_MAX_BITS;
	char *sample = fits ? jws_signature(key, "sample") : NULL;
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
	int64_t now_s = clock_wall_ms() / 1000;
	json_object_set_new(claims, "iat", json_integer(now_s));
	json_object_set_new(claims, "exp", json_integer(now_s + ASSERTION_S));
	json_t *jws = jws_sign(key, json_pack("{s:s, s:s}", "alg", "RS256", "typ", "JWT"), claims);
	char *out = mem_printf("%s.%s.%s", member_text_or_empty(jws, "protected"),
		member_text_or_empty(jws, "payload"), member_text_or_empty(jws, "signature"));
	json_decref(claims);
	json_decref(jws);
	return out;
}
