// SPDX-License-Identifier: MIT
#include "coordinator/acme/crypto.h"

#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/jws.h"
#include "quorate/duration.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_BYTES       32 /* of a coordinate */
#define ID_ACME_IDENTIFIER "1.3.6.1.5.5.7.1.31"

static char no_password[] = ""; /* keeps OpenSSL from prompting for one */

/* ---- keys */

json_t *acme_key_generate(void)
{
	EVP_PKEY *key = EVP_EC_gen("P-256");
	BIO *bio = BIO_new(BIO_s_mem());
	char *data;

	ensure(key && bio && PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL) == 1);
	long size = BIO_get_mem_data(bio, &data);
	json_t *pem = json_stringn(data, (size_t)size);
	BIO_free(bio);
	EVP_PKEY_free(key);
	return pem;
}

EVP_PKEY *acme_key_parse(const char *pem)
{
	BIO *bio = pem ? BIO_new_mem_buf(pem, -1) : NULL;
	EVP_PKEY *key = bio ? PEM_read_bio_PrivateKey(bio, NULL, NULL, no_password) : NULL;
	char group[32];

	if (key && (EVP_PKEY_get_group_name(key, group, sizeof(group), NULL) != 1 ||
			   strcmp(group, SN_X9_62_prime256v1) != 0)) {
		EVP_PKEY_free(key);
		key = NULL;
	}
	BIO_free(bio);
	ERR_clear_error();
	return key;
}

EVP_PKEY *acme_eab_key_parse(const char *text)
{
	size_t length = strlen(text), room = length + 1;
	char *digits = mem_strdup(text);
	unsigned char *bytes = mem_alloc(room);

	while (length > 0 && digits[length - 1] == '=')
		length--;
	for (char *p = digits; (p = strpbrk(p, "+/"));)
		*p = *p == '+' ? '-' : '_';
	ssize_t n = base64url_decode(bytes, digits, length);
	EVP_PKEY *key =
		n > 0 ? EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, NULL, bytes, (size_t)n) : NULL;
	OPENSSL_cleanse(digits, room);
	OPENSSL_cleanse(bytes, room);
	free(digits);
	free(bytes);
	return key;
}

/* ---- JSON web signatures (RFC 7515, 7518 and 7638) */

static json_t *coordinate(EVP_PKEY *key, const char *name)
{
	unsigned char bytes[NUMBER_BYTES];
	char text[BASE64_SIZE(NUMBER_BYTES)];
	BIGNUM *number = NULL;

	ensure(EVP_PKEY_get_bn_param(key, name, &number) == 1 &&
		BN_bn2binpad(number, bytes, sizeof(bytes)) == NUMBER_BYTES);
	BN_free(number);
	base64url_encode(text, bytes, sizeof(bytes));
	return json_string(text);
}

static json_t *jwk_of(EVP_PKEY *key)
{
	return json_pack("{s:s, s:s, s:o, s:o}", "crv", "P-256", "kty", "EC", "x",
		coordinate(key, OSSL_PKEY_PARAM_EC_PUB_X), "y",
		coordinate(key, OSSL_PKEY_PARAM_EC_PUB_Y));
}

char *acme_sign(EVP_PKEY *key, const char *account, const char *url, const char *nonce,
	const json_t *payload)
{
	json_t *header = json_pack("{s:s, s:s, s:s, s:o}", "alg", "ES256", "nonce", nonce, "url",
		url, account ? "kid" : "jwk", account ? json_string(account) : jwk_of(key));

	return json_text(jws_sign(key, header, payload), 0);
}

json_t *acme_eab(EVP_PKEY *eab_key, const char *key_id, const char *url, EVP_PKEY *account_key)
{
	json_t *jwk = jwk_of(account_key);
	json_t *jws = jws_sign(eab_key,
		json_pack("{s:s, s:s, s:s}", "alg", "HS256", "kid", key_id, "url", url), jwk);

	json_decref(jwk);
	return jws;
}

char *acme_key_authorization(EVP_PKEY *account_key, const char *token)
{
	char *text = json_text(jwk_of(account_key), JSON_SORT_KEYS);
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char thumbprint[BASE64_SIZE(SHA256_DIGEST_LENGTH)];

	ensure(SHA256((const unsigned char *)text, strlen(text), digest));
	base64url_encode(thumbprint, digest, sizeof(digest));
	free(text);
	return mem_printf("%s.%s", token, thumbprint);
}

/* ---- certificates */

/* The name does not pass through OpenSSL's configuration syntax, in which commas have a meaning. */
static X509_EXTENSION *alternative_name(const char *name)
{
	GENERAL_NAMES *names = GENERAL_NAMES_new();
	GENERAL_NAME *one = a2i_GENERAL_NAME(NULL, NULL, NULL, GEN_DNS, name, 0);

	ensure(names && one && sk_GENERAL_NAME_push(names, one) > 0);
	X509_EXTENSION *extension = X509V3_EXT_i2d(NID_subject_alt_name, 0, names);
	ensure(extension);
	GENERAL_NAMES_free(names);
	return extension;
}

/* The subject is empty, since a common name is limited to 64 bytes. */
char *acme_csr(EVP_PKEY *key, const char *name)
{
	X509_REQ *request = X509_REQ_new();
	STACK_OF(X509_EXTENSION) *extensions = sk_X509_EXTENSION_new_null();
	unsigned char *der = NULL;

	ensure(request && extensions &&
		sk_X509_EXTENSION_push(extensions, alternative_name(name)) > 0 &&
		X509_REQ_add_extensions(request, extensions) && X509_REQ_set_pubkey(request, key) &&
		X509_REQ_sign(request, key, EVP_sha256()));
	int size = i2d_X509_REQ(request, &der);
	ensure(size > 0);
	char *text = jws_encode(der, (size_t)size);
	OPENSSL_free(der);
	sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
	X509_REQ_free(request);
	return text;
}

static X509_EXTENSION *acme_identifier(const char *key_authorization)
{
	unsigned char der[2 + SHA256_DIGEST_LENGTH] = {V_ASN1_OCTET_STRING, SHA256_DIGEST_LENGTH};
	ASN1_OBJECT *id = OBJ_txt2obj(ID_ACME_IDENTIFIER, 1);
	ASN1_OCTET_STRING *value = ASN1_OCTET_STRING_new();

	ensure(id && value &&
		SHA256((const unsigned char *)key_authorization, strlen(key_authorization),
			der + 2) &&
		ASN1_OCTET_STRING_set(value, der, sizeof(der)));
	X509_EXTENSION *extension = X509_EXTENSION_create_by_OBJ(NULL, id, 1, value);
	ensure(extension);
	ASN1_OCTET_STRING_free(value);
	ASN1_OBJECT_free(id);
	return extension;
}

X509 *acme_challenge_certificate(EVP_PKEY *key, const char *name, const char *key_authorization)
{
	X509_EXTENSION *names = alternative_name(name), *proof = acme_identifier(key_authorization);
	X509 *x = X509_new();
	X509_NAME *subject = X509_NAME_new();

	ensure(x && subject && X509_set_version(x, X509_VERSION_3) &&
		ASN1_INTEGER_set(X509_get_serialNumber(x), 1) &&
		X509_gmtime_adj(X509_getm_notBefore(x), -DAY_S) &&
		X509_gmtime_adj(X509_getm_notAfter(x), DAY_S) &&
		X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
			(const unsigned char *)"ACME challenge", -1, -1, 0) &&
		X509_set_subject_name(x, subject) && X509_set_issuer_name(x, subject) &&
		X509_add_ext(x, names, -1) && X509_add_ext(x, proof, -1) &&
		X509_set_pubkey(x, key) && X509_sign(x, key, EVP_sha256()));
	X509_NAME_free(subject);
	X509_EXTENSION_free(names);
	X509_EXTENSION_free(proof);
	return x;
}

static bool read_time(const ASN1_TIME *when, int64_t *wall_ms)
{
	ASN1_TIME *epoch = ASN1_TIME_set(NULL, 0);
	int days = 0, seconds = 0;
	bool valid = epoch && ASN1_TIME_diff(&days, &seconds, epoch, when) == 1;

	ASN1_TIME_free(epoch);
	*wall_ms = days * DAY_MS + seconds * SECOND_MS;
	return valid;
}

/* RFC 9773, 4.1. The serial number is in DER without its tag and its length, which is one byte up
 * to 127. */
static char *certificate_id(X509 *x)
{
	const ASN1_OCTET_STRING *issuer = X509_get0_authority_key_id(x);
	unsigned char *der = NULL;
	int size = i2d_ASN1_INTEGER(X509_get0_serialNumber(x), &der);
	char *id = NULL;

	if (issuer && size > 2 && size - 2 <= 127) {
		char *first = jws_encode(
			ASN1_STRING_get0_data(issuer), (size_t)ASN1_STRING_length(issuer));
		char *second = jws_encode(der + 2, (size_t)size - 2);

		id = mem_printf("%s.%s", first, second);
		free(first);
		free(second);
	}
	OPENSSL_free(der);
	return id;
}

static const char *check_leaf(struct acme_chain *chain, const char *name, EVP_PKEY *key)
{
	if (!chain->leaf)
		return "it is not in PEM format";
	if (X509_check_private_key(chain->leaf, key) != 1)
		return "it is for another key";
	if (X509_check_host(chain->leaf, name, 0, 0, NULL) != 1)
		return "it is for another name";
	if (!read_time(X509_get0_notBefore(chain->leaf), &chain->not_before_wall_ms) ||
		!read_time(X509_get0_notAfter(chain->leaf), &chain->not_after_wall_ms) ||
		chain->not_before_wall_ms >= chain->not_after_wall_ms)
		return "its validity period is malformed";
	return NULL;
}

const char *acme_chain_parse(
	struct acme_chain *out, const char *pem, const char *name, EVP_PKEY *key)
{
	*out = (struct acme_chain){0};
	if (strlen(pem) > ACME_CHAIN_MAX_BYTES)
		return "its chain is larger than 16 KiB";
	BIO *bio = BIO_new_mem_buf(pem, -1);

	out->issuers = sk_X509_new_null();
	ensure(bio && out->issuers);
	out->leaf = PEM_read_bio_X509(bio, NULL, NULL, no_password);
	for (X509 *x; out->leaf && (x = PEM_read_bio_X509(bio, NULL, NULL, no_password));)
		ensure(sk_X509_push(out->issuers, x) > 0);
	bool complete = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
	const char *why = check_leaf(out, name, key);
	out->id = why ? NULL : certificate_id(out->leaf);
	BIO_free(bio);
	ERR_clear_error();
	return why || complete ? why : "its chain is damaged";
}

void acme_chain_clear(struct acme_chain *chain)
{
	free(chain->id);
	X509_free(chain->leaf);
	sk_X509_pop_free(chain->issuers, X509_free);
	*chain = (struct acme_chain){0};
}
