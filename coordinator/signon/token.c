// SPDX-License-Identifier: MIT
#include "coordinator/signon/token.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/utf8.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <stdlib.h>
#include <string.h>

#define RSA_MIN_BITS       2048 /* RFC 7518, section 3.3 */
#define RSA_MAX_BYTES      1024 /* signatures are verified in the loop */
#define EXPONENT_MAX_BYTES 8
#define P256_BYTES         32
#define SUBJECT_MAX_BYTES  255
#define USER_MAX_BYTES     256

struct bytes {
	unsigned char *data; /* owned */
	size_t size;
};

/* Decodes N characters of base64url without padding. OUT->data must be freed in any case. */
static bool decode(const char *text, size_t n, struct bytes *out)
{
	static const char digits[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
	unsigned pending = 0, bits = 0;

	*out = (struct bytes){mem_alloc(n + 1), 0};
	for (size_t i = 0; i < n; i++) {
		const char *digit = memchr(digits, text[i], sizeof(digits) - 1);

		if (!digit)
			return false;
		pending = pending << 6 | (unsigned)(digit - digits);
		bits += 6;
		if (bits >= 8) {
			bits -= 8;
			out->data[out->size++] = (unsigned char)(pending >> bits);
			pending &= (1u << bits) - 1;
		}
	}
	return bits < 6 && pending == 0;
}

/* A new reference; NULL: the text is no encoded JSON object. */
static json_t *decode_object(const char *text, size_t n)
{
	struct bytes raw;
	json_t *out = NULL;

	if (decode(text, n, &raw))
		out = json_loadb((const char *)raw.data, raw.size, JSON_REJECT_DUPLICATES, NULL);
	free(raw.data);
	if (json_is_object(out))
		return out;
	json_decref(out);
	return NULL;
}

/* ---- keys (RFC 7518, section 6) */

static bool decode_member(const json_t *jwk, const char *name, struct bytes *out)
{
	const char *text = member_text_or_empty(jwk, name);

	return decode(text, strlen(text), out) && out->size > 0;
}

static EVP_PKEY *key_from(const char *type, OSSL_PARAM_BLD *build)
{
	EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, type, NULL);
	OSSL_PARAM *parameters = OSSL_PARAM_BLD_to_param(build);
	EVP_PKEY *key = NULL;

	if (context && parameters && EVP_PKEY_fromdata_init(context) == 1)
		(void)EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, parameters);
	OSSL_PARAM_free(parameters);
	EVP_PKEY_CTX_free(context);
	return key;
}

static BIGNUM *decode_number(const json_t *jwk, const char *name, size_t max_bytes)
{
	struct bytes raw;
	BIGNUM *out = NULL;

	/* Some providers write a leading zero. */
	if (decode_member(jwk, name, &raw) && raw.size <= max_bytes + 1)
		out = BN_bin2bn(raw.data, (int)raw.size, NULL);
	free(raw.data);
	return out;
}

static EVP_PKEY *rsa_key(const json_t *jwk, OSSL_PARAM_BLD *build)
{
	BIGNUM *n = decode_number(jwk, "n", RSA_MAX_BYTES);
	BIGNUM *e = decode_number(jwk, "e", EXPONENT_MAX_BYTES);
	EVP_PKEY *key = NULL;

	if (n && e && BN_num_bits(n) >= RSA_MIN_BITS && BN_num_bits(e) > 1 &&
		OSSL_PARAM_BLD_push_BN(build, OSSL_PKEY_PARAM_RSA_N, n) &&
		OSSL_PARAM_BLD_push_BN(build, OSSL_PKEY_PARAM_RSA_E, e))
		key = key_from("RSA", build);
	BN_free(n);
	BN_free(e);
	return key;
}

static EVP_PKEY *p256_key(const json_t *jwk, OSSL_PARAM_BLD *build)
{
	unsigned char point[1 + 2 * P256_BYTES] = {POINT_CONVERSION_UNCOMPRESSED};
	struct bytes x = {0}, y = {0};
	EVP_PKEY *key = NULL;

	if (strcmp(member_text_or_empty(jwk, "crv"), "P-256") == 0 && decode_member(jwk, "x", &x) &&
		decode_member(jwk, "y", &y) && x.size == P256_BYTES && y.size == P256_BYTES) {
		memcpy(point + 1, x.data, P256_BYTES);
		memcpy(point + 1 + P256_BYTES, y.data, P256_BYTES);
		if (OSSL_PARAM_BLD_push_utf8_string(
			    build, OSSL_PKEY_PARAM_GROUP_NAME, "prime256v1", 0) &&
			OSSL_PARAM_BLD_push_octet_string(
				build, OSSL_PKEY_PARAM_PUB_KEY, point, sizeof(point)))
			key = key_from("EC", build);
	}
	free(x.data);
	free(y.data);
	return key;
}

/* ---- signatures */

/* A token has the two numbers of ECDSA side by side, and OpenSSL wants them in DER. */
static bool ecdsa_to_der(struct bytes *signature)
{
	if (signature->size != (size_t)2 * P256_BYTES)
		return false;
	ECDSA_SIG *pair = ECDSA_SIG_new();
	ensure(pair && ECDSA_SIG_set0(pair, BN_bin2bn(signature->data, P256_BYTES, NULL),
			       BN_bin2bn(signature->data + P256_BYTES, P256_BYTES, NULL)));
	int size = i2d_ECDSA_SIG(pair, NULL);
	ensure(size > 0);
	unsigned char *end = signature->data = mem_resize(signature->data, (size_t)size, 1);
	signature->size = (size_t)i2d_ECDSA_SIG(pair, &end);
	ECDSA_SIG_free(pair);
	return true;
}

static const struct algorithm {
	const char *name, *key_type;
	EVP_PKEY *(*key)(const json_t *jwk, OSSL_PARAM_BLD *build); /* NULL: JWK is unusable */
	bool (*convert)(struct bytes *signature);
} algorithms[] = {{"RS256", "RSA", rsa_key, NULL}, {"ES256", "EC", p256_key, ecdsa_to_der}};

/* A token in its parts (RFC 7515, section 7.1). */
struct parts {
	json_t *header, *claims;
	const char *text; /* the signature covers its first signed_bytes */
	size_t signed_bytes;
	struct bytes signature;
};

static bool split(const char *token, struct parts *out)
{
	const char *first = strchr(token, '.'), *second = first ? strchr(first + 1, '.') : NULL;

	if (!second || strlen(token) > TOKEN_MAX_BYTES)
		return false;
	out->text = token;
	out->signed_bytes = (size_t)(second - token);
	out->header = decode_object(token, (size_t)(first - token));
	out->claims = decode_object(first + 1, (size_t)(second - first - 1));
	return out->header && out->claims &&
	       decode(second + 1, strlen(second + 1), &out->signature);
}

static bool is_absent_or(const json_t *object, const char *name, const char *text)
{
	return !json_object_get(object, name) ||
	       strcmp(member_text_or_empty(object, name), text) == 0;
}

static bool is_candidate(const json_t *jwk, const json_t *header, const struct algorithm *algorithm)
{
	return strcmp(member_text_or_empty(jwk, "kty"), algorithm->key_type) == 0 &&
	       is_absent_or(jwk, "use", "sig") && is_absent_or(jwk, "alg", algorithm->name) &&
	       is_absent_or(header, "kid", member_text_or_empty(jwk, "kid"));
}

static bool is_signed_by(
	const struct parts *t, const struct algorithm *algorithm, const json_t *jwk)
{
	OSSL_PARAM_BLD *build = OSSL_PARAM_BLD_new();
	EVP_MD_CTX *context = EVP_MD_CTX_new();

	ensure(build && context);
	EVP_PKEY *key = algorithm->key(jwk, build);
	bool valid = key && EVP_DigestVerifyInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
		     EVP_DigestVerify(context, t->signature.data, t->signature.size,
			     (const unsigned char *)t->text, t->signed_bytes) == 1;
	EVP_PKEY_free(key);
	EVP_MD_CTX_free(context);
	OSSL_PARAM_BLD_free(build);
	ERR_clear_error();
	return valid;
}

static enum token_verdict check_signature(struct parts *t, const struct algorithm *algorithm,
	const json_t *keys, struct oidc_error *error)
{
	bool readable = !algorithm->convert || algorithm->convert(&t->signature);
	const json_t *jwk;
	size_t i, tried = 0;

	json_array_foreach (json_object_get(keys, "keys"), i, jwk)
		if (is_candidate(jwk, t->header, algorithm) && tried++ < TOKEN_KEYS_MAX &&
			readable && is_signed_by(t, algorithm, jwk))
			return TOKEN_VALID;
	if (tried == 0) {
		oidc_fail(error, OIDC_REFUSED,
			"the ID token is signed with the key '%.64s', which the provider does not publish for %s",
			member_text_or_empty(t->header, "kid"), algorithm->name);
		return TOKEN_UNKNOWN_KEY;
	}
	oidc_fail(error, OIDC_REFUSED,
		"the signature of the ID token is invalid, or its key is neither P-256 nor RSA with 2048 to 8192 bits");
	/* Without a key id, this is also what a new key looks like. */
	return json_object_get(t->header, "kid") ? TOKEN_INVALID : TOKEN_UNKNOWN_KEY;
}

/* NULL: the header is not accepted. */
static const struct algorithm *check_header(const json_t *header, struct oidc_error *error)
{
	const char *name = member_text_or_empty(header, "alg");

	if (json_object_get(header, "crit")) {
		oidc_fail(error, OIDC_REFUSED,
			"the ID token has critical extensions ('crit'), which are not supported");
		return NULL;
	}
	for (size_t i = 0; i < ARRAY_LEN(algorithms); i++)
		if (strcmp(algorithms[i].name, name) == 0)
			return &algorithms[i];
	oidc_fail(error, OIDC_REFUSED,
		"the ID token has the algorithm '%.32s'; accepted: RS256, ES256", name);
	return NULL;
}

/* ---- claims */

bool claim_has(const json_t *value, const char *text)
{
	return list_has_text(value, text) ||
	       (json_is_string(value) && strcmp(json_string_value(value), text) == 0);
}

/* A token for several audiences has to say which of them it was issued to. */
static bool is_for(const json_t *claims, const char *client_id)
{
	const json_t *audience = json_object_get(claims, "aud");

	return claim_has(audience, client_id) && is_absent_or(claims, "azp", client_id) &&
	       (json_array_size(audience) <= 1 || json_object_get(claims, "azp"));
}

static int check_times(const json_t *claims, int64_t now_wall_ms, struct oidc_error *error)
{
	const json_t *end = json_object_get(claims, "exp"), *start = json_object_get(claims, "nbf");
	double now_s = (double)now_wall_ms / 1000;

	if (!json_is_number(end) || (start && !json_is_number(start)))
		return oidc_fail(error, OIDC_REFUSED, "the ID token has no valid claim '%s'",
			json_is_number(end) ? "nbf" : "exp");
	if (now_s >= json_number_value(end) + TOKEN_LEEWAY_S)
		return oidc_fail(error, OIDC_REFUSED,
			"the ID token has expired; check the clocks of the coordinator and the provider");
	if (start && now_s < json_number_value(start) - TOKEN_LEEWAY_S)
		return oidc_fail(error, OIDC_REFUSED,
			"the ID token is not valid yet; check the clocks of the coordinator and the provider");
	return 0;
}

static int check_claims(
	const json_t *claims, const struct token_rules *rules, struct oidc_error *error)
{
	size_t subject_bytes = strlen(member_text_or_empty(claims, "sub"));

	if (strcmp(member_text_or_empty(claims, "iss"), rules->issuer) != 0)
		return oidc_fail(error, OIDC_REFUSED,
			"the ID token has the issuer '%.200s'; accepted: %.200s",
			member_text_or_empty(claims, "iss"), rules->issuer);
	if (!is_for(claims, rules->client_id))
		return oidc_fail(error, OIDC_REFUSED,
			"the ID token was not issued to the client '%.200s' (claims 'aud' and 'azp')",
			rules->client_id);
	if (strcmp(member_text_or_empty(claims, "nonce"), rules->nonce) != 0)
		return oidc_fail(error, OIDC_REFUSED,
			"the ID token belongs to another login (claim 'nonce')");
	if (subject_bytes == 0 || subject_bytes > SUBJECT_MAX_BYTES)
		return oidc_fail(
			error, OIDC_REFUSED, "the ID token has no valid claim '%s'", "sub");
	return check_times(claims, rules->now_wall_ms, error);
}

enum token_verdict token_verify(const char *token, const struct token_rules *rules, json_t **claims,
	struct oidc_error *error)
{
	enum token_verdict verdict = TOKEN_INVALID;
	const struct algorithm *algorithm;
	struct parts t = {0};

	if (!split(token, &t))
		oidc_fail(error, OIDC_REFUSED,
			"the ID token is not a signed JWT of at most 64 KiB; encrypted tokens are not supported");
	else if ((algorithm = check_header(t.header, error)))
		verdict = check_signature(&t, algorithm, rules->keys, error);
	if (verdict == TOKEN_VALID && check_claims(t.claims, rules, error) == -1)
		verdict = TOKEN_INVALID;
	*claims = verdict == TOKEN_VALID ? json_incref(t.claims) : NULL;
	json_decref(t.header);
	json_decref(t.claims);
	free(t.signature.data);
	return verdict;
}

static bool has_email(const json_t *claims)
{
	return json_object_get(claims, "email") && json_object_get(claims, "email_verified");
}

bool claims_are_incomplete(const json_t *claims, const char *user_claim, const char *groups_claim)
{
	if (groups_claim && !json_object_get(claims, groups_claim))
		return true;
	return strcmp(user_claim, "email") == 0 ? !has_email(claims)
						: !json_object_get(claims, user_claim);
}

bool claims_omit_groups(const json_t *claims, const char *groups_claim)
{
	return !json_object_get(claims, groups_claim) &&
	       json_object_get(json_object_get(claims, "_claim_names"), groups_claim);
}

int claims_merge(json_t *claims, json_t *userinfo, struct oidc_error *error)
{
	if (strcmp(member_text_or_empty(userinfo, "sub"), member_text_or_empty(claims, "sub")) != 0)
		return oidc_fail(error, OIDC_REFUSED,
			"the userinfo endpoint describes another subject than the ID token");
	/* `email_verified` is about the address beside it, so both must come from one source. */
	bool keeps_email = has_email(claims) || !json_object_get(userinfo, "email");
	bool had_verified = json_object_get(claims, "email_verified");

	if (!keeps_email) {
		json_object_del(claims, "email");
		json_object_del(claims, "email_verified");
	}
	json_object_update_missing(claims, userinfo);
	if (keeps_email && !had_verified)
		json_object_del(claims, "email_verified");
	return 0;
}

const char *claims_user(const json_t *claims, const char *user_claim, struct oidc_error *error)
{
	const char *user = member_text_or_empty(claims, user_claim);
	/* Amazon Cognito sends the flag as a text. */
	bool verified = json_is_true(json_object_get(claims, "email_verified")) ||
			strcmp(member_text_or_empty(claims, "email_verified"), "true") == 0;

	if (!user[0] || strlen(user) > USER_MAX_BYTES || utf8_has_control(user))
		oidc_fail(error, OIDC_REFUSED,
			"the provider sent no usable claim '%.128s'; check single_sign_on.scopes and single_sign_on.user_claim",
			user_claim);
	else if (strcmp(user_claim, "email") == 0 && !verified)
		oidc_fail(error, OIDC_REFUSED,
			"the provider has not verified the address '%.256s'; if it never sends 'email_verified', set single_sign_on.user_claim to a claim that users cannot change",
			user);
	else
		return user;
	return NULL;
}
