// SPDX-License-Identifier: MIT
/* ID tokens, their claims, and the ticket of a login. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/signon/ticket.h"
#include "coordinator/signon/token.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <stdlib.h>
#include <string.h>

#define NOW_MS INT64_C(1000000000)
#define RANDOM "00112233445566778899aabbccddeeff"

enum { RSA_KEY, P256_KEY, WEAK_KEY, UNPUBLISHED_KEY, KEYS };
static EVP_PKEY *keys[KEYS];
static json_t *key_set;

/* JSON with single quotes. */
static json_t *parse(const char *text)
{
	char *copy = mem_strdup(text);

	for (char *p = copy; (p = strchr(p, '\''));)
		*p = '"';
	json_t *out = json_loads(copy, 0, NULL);
	assert_non_null(out);
	free(copy);
	return out;
}

static json_t *number(const EVP_PKEY *key, const char *name, int size_bytes)
{
	unsigned char raw[256];
	char text[BASE64_SIZE(sizeof(raw))];
	BIGNUM *n = NULL;

	ensure(EVP_PKEY_get_bn_param(key, name, &n) && BN_bn2binpad(n, raw, size_bytes) > 0);
	BN_free(n);
	base64url_encode(text, raw, (size_t)size_bytes);
	return json_string(text);
}

static json_t *rsa_jwk(int key, const char *id, const char *use)
{
	return json_pack("{s:s, s:s, s:s, s:o, s:s}", "kty", "RSA", "kid", id, "use", use, "n",
		number(keys[key], OSSL_PKEY_PARAM_RSA_N, 256), "e", "AQAB");
}

static int make_keys(void **state UNUSED)
{
	keys[RSA_KEY] = EVP_RSA_gen(2048);
	keys[WEAK_KEY] = EVP_RSA_gen(1024);
	keys[P256_KEY] = EVP_EC_gen("P-256");
	keys[UNPUBLISHED_KEY] = EVP_EC_gen("P-256");
	key_set = json_pack("{s:[i, o, o, o, {s:s, s:s, s:s, s:o, s:o}]}", "keys", 7,
		rsa_jwk(WEAK_KEY, "weak", "sig"), rsa_jwk(RSA_KEY, "rsa", "sig"),
		rsa_jwk(RSA_KEY, "enc", "enc"), "kty", "EC", "kid", "ec", "crv", "P-256", "x",
		number(keys[P256_KEY], OSSL_PKEY_PARAM_EC_PUB_X, 32), "y",
		number(keys[P256_KEY], OSSL_PKEY_PARAM_EC_PUB_Y, 32));
	return key_set ? 0 : -1;
}

static int free_keys(void **state UNUSED)
{
	for (int i = 0; i < KEYS; i++)
		EVP_PKEY_free(keys[i]);
	json_decref(key_set);
	return 0;
}

static size_t put_json(char *out, json_t *take)
{
	char *text = json_dumps(take, JSON_COMPACT);
	size_t n = base64url_encode(out, text, strlen(text));

	free(text);
	json_decref(take);
	out[n] = '.';
	return n + 1;
}

/* A token with valid claims but for CHANGES. */
static void make_token(char out[2048], int key, const char *header, const char *changes)
{
	json_t *claims = parse("{'iss':'https://i','aud':'c','sub':'s','nonce':'n','exp':1000100}");
	EVP_MD_CTX *context = EVP_MD_CTX_new();
	unsigned char signature[256];
	size_t size = sizeof(signature), n = put_json(out, parse(header));

	json_object_update_new(claims, parse(changes));
	n += put_json(out + n, claims);
	ensure(EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, keys[key]) == 1 &&
		EVP_DigestSign(context, signature, &size, (unsigned char *)out, n - 1) == 1);
	EVP_MD_CTX_free(context);
	if (EVP_PKEY_is_a(keys[key], "EC")) {
		const unsigned char *der = signature;
		ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &der, (long)size);

		BN_bn2binpad(ECDSA_SIG_get0_r(pair), signature, 32);
		BN_bn2binpad(ECDSA_SIG_get0_s(pair), signature + 32, 32);
		ECDSA_SIG_free(pair);
		size = 64;
	}
	base64url_encode(out + n, signature, size);
}

static enum token_verdict verify(const char *token, struct oidc_error *error)
{
	const struct token_rules rules = {key_set, "https://i", "c", "n", NOW_MS};
	json_t *claims;
	enum token_verdict verdict = token_verify(token, &rules, &claims, error);

	assert_int_equal(claims != NULL, verdict == TOKEN_VALID);
	json_decref(claims);
	return verdict;
}

static void headers_and_keys(void **state UNUSED)
{
	static const struct {
		const char *header;
		int key;
		enum token_verdict verdict;
	} cases[] = {
		{"{'alg':'RS256','kid':'rsa'}", RSA_KEY, TOKEN_VALID},
		{"{'alg':'ES256','kid':'ec'}", P256_KEY, TOKEN_VALID},
		{"{'alg':'RS256'}", RSA_KEY, TOKEN_VALID},
		{"{'alg':'none'}", RSA_KEY, TOKEN_INVALID},
		{"{'alg':'HS256','kid':'rsa'}", RSA_KEY, TOKEN_INVALID},
		{"{'alg':'RS256','kid':'rsa','crit':['b64']}", RSA_KEY, TOKEN_INVALID},
		{"{'alg':'RS256','kid':'weak'}", WEAK_KEY, TOKEN_INVALID},
		{"{'alg':'ES256','kid':'ec'}", UNPUBLISHED_KEY, TOKEN_INVALID},
		{"{'alg':'ES256','kid':'ec'}", RSA_KEY, TOKEN_INVALID},
		{"{'alg':'ES256','kid':'rsa'}", RSA_KEY, TOKEN_UNKNOWN_KEY},
		{"{'alg':'RS256','kid':'enc'}", RSA_KEY, TOKEN_UNKNOWN_KEY},
		{"{'alg':'RS256','kid':'new'}", RSA_KEY, TOKEN_UNKNOWN_KEY},
		{"{'alg':'ES256'}", UNPUBLISHED_KEY, TOKEN_UNKNOWN_KEY},
	};
	struct oidc_error error;
	char token[2048];

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		make_token(token, cases[i].key, cases[i].header, "{}");
		if (verify(token, &error) != cases[i].verdict)
			fail_msg("case %zu: %s", i, cases[i].header);
	}
}

static void claims_of_tokens(void **state UNUSED)
{
	static const struct {
		const char *changes, *error;
	} cases[] = {{"{'aud':['c']}", NULL}, {"{'aud':['x','c'],'azp':'c'}", NULL},
		{"{'aud':['x','c']}", "'aud'"}, {"{'aud':'cc'}", "'aud'"}, {"{'azp':'x'}", "'aud'"},
		{"{'iss':'https://i/'}", "issuer"}, {"{'nonce':null}", "'nonce'"},
		{"{'sub':''}", "'sub'"}, {"{'sub':7}", "'sub'"}, {"{'exp':'1000100'}", "'exp'"},
		{"{'exp':999941}", NULL}, {"{'exp':999940}", "expired"}, {"{'nbf':1000060}", NULL},
		{"{'nbf':1000061}", "not valid yet"}, {"{'nbf':true}", "'nbf'"}};
	char token[2048];

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct oidc_error error = {0};

		make_token(token, P256_KEY, "{'alg':'ES256'}", cases[i].changes);
		bool valid = verify(token, &error) == TOKEN_VALID;
		if (cases[i].error ? valid || !strstr(error.english, cases[i].error) : !valid)
			fail_msg("%s: '%s'", cases[i].changes, error.english);
	}
}

static void no_changed_or_cut_token_is_valid(void **state UNUSED)
{
	struct oidc_error error;
	char token[2048];

	for (int key = RSA_KEY; key <= P256_KEY; key++) {
		make_token(
			token, key, key == P256_KEY ? "{'alg':'ES256'}" : "{'alg':'RS256'}", "{}");
		for (char *p = token + strlen(token) - 1; p >= token; p--) {
			char was = *p;

			*p = was == 'A' ? 'B' : 'A';
			assert_int_not_equal(verify(token, &error), TOKEN_VALID);
			*p = '\0';
			assert_int_not_equal(verify(token, &error), TOKEN_VALID);
			*p = was;
		}
		assert_int_equal(verify(token, &error), TOKEN_VALID);
	}
}

/* An address counts only with the flag from the same source. */
static void the_user_after_userinfo(void **state UNUSED)
{
	static const struct {
		const char *token, *userinfo, *claim, *user;
	} cases[] = {
		{"{}", "{'email':'a','email_verified':true}", "email", "a"},
		{"{}", "{'email':'a','email_verified':'true'}", "email", "a"},
		{"{}", "{'email':'a'}", "email", NULL},
		{"{'email':'a','email_verified':true}", "{'email':'b'}", "email", "a"},
		{"{'email':'a'}", "{'email':'b','email_verified':true}", "email", "b"},
		{"{'email':'a'}", "{'email_verified':true}", "email", NULL},
		{"{'email_verified':true}", "{'email':'b'}", "email", NULL},
		{"{'email':'a','email_verified':false}", "{'email':'a','email_verified':true}",
			"email", NULL},
		{"{'upn':'a'}", "{'upn':'b'}", "upn", "a"},
		{"{'upn':'a\\n'}", "{}", "upn", NULL},
		{"{'upn':7}", "{}", "upn", NULL},
	};
	struct oidc_error error;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *claims = parse(cases[i].token), *userinfo = parse(cases[i].userinfo);

		json_object_set_new(claims, "sub", json_string("s"));
		assert_int_equal(claims_merge(claims, userinfo, &error), -1);
		json_object_set_new(userinfo, "sub", json_string("s"));
		assert_int_equal(claims_merge(claims, userinfo, &error), 0);
		const char *user = claims_user(claims, cases[i].claim, &error);
		if (strcmp(user ? user : "-", cases[i].user ? cases[i].user : "-") != 0)
			fail_msg("case %zu: %s", i, user ? user : error.english);
		json_decref(claims);
		json_decref(userinfo);
	}
}

static void tickets(void **state UNUSED)
{
	char page[TICKET_PAGE_MAX_BYTES + 1] = "/";
	struct ticket made, read;

	memset(page + 1, '.', TICKET_PAGE_MAX_BYTES - 1);
	ticket_make(&made, "secret", RANDOM, page, NOW_MS);
	size_t n = strlen(made.text);
	assert_int_equal(ticket_read(&read, "secret", made.text, n, NOW_MS + TICKET_MS - 1), 0);
	assert_string_equal(read.page, page);
	assert_string_equal(read.verifier, made.verifier);
	assert_string_not_equal(made.verifier, made.state);
	assert_string_not_equal(made.verifier, made.nonce);
	assert_null(strstr(made.text, made.verifier));
	assert_int_equal(ticket_read(&read, "secret", made.text, n, NOW_MS + TICKET_MS), -1);
	assert_int_equal(ticket_read(&read, "other", made.text, n, NOW_MS), -1);
	for (size_t i = 0; i < n; i++) {
		assert_int_equal(ticket_read(&read, "secret", made.text, i, NOW_MS), -1);
		made.text[i] ^= 1;
		assert_int_equal(ticket_read(&read, "secret", made.text, n, NOW_MS), -1);
		made.text[i] ^= 1;
	}
}

static void pages_after_the_login(void **state UNUSED)
{
	static const char *const refused[] = {"", "alerts", "//host", "/\\host", "/\t/host",
		"https://host/", "/sign-on?next=/", "/api/v1/keys", "/\xc3\xa4"};

	assert_true(ticket_accepts_page("/"));
	assert_true(ticket_accepts_page("/alerts/K7F-2QX?q=a%20b&wall"));
	for (size_t i = 0; i < ARRAY_LEN(refused); i++)
		assert_false(ticket_accepts_page(refused[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(headers_and_keys),
		cmocka_unit_test(claims_of_tokens),
		cmocka_unit_test(no_changed_or_cut_token_is_valid),
		cmocka_unit_test(the_user_after_userinfo),
		cmocka_unit_test(tickets),
		cmocka_unit_test(pages_after_the_login),
	};

	return cmocka_run_group_tests(tests, make_keys, free_keys);
}
