// SPDX-License-Identifier: MIT
/* The ACME client with responses that Pebble does not give, and its schedule. tests/e2e/test_acme.py has the real CA. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/acme/crypto.h"
#include "coordinator/acme/order.h"
#include "coordinator/acme/schedule.h"
#include "proto/base/mem.h"

#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>

#define URL "\"https://ca.invalid/x\""
#define PENDING(token)                                                                             \
	"{\"status\":\"pending\",\"challenges\":[{\"type\":\"tls-alpn-01\",\"url\":" URL           \
	",\"token\":\"" token "\"}]}"

static EVP_PKEY *new_key(void)
{
	json_t *pem = acme_key_generate();
	EVP_PKEY *key = acme_key_parse(json_string_value(pem));

	json_decref(pem);
	return key;
}

static void respond(struct acme_order *o, long status, const char *body, int64_t retry_after_s)
{
	acme_order_take(o, &(struct acme_response){.status = status,
				   .nonce = "n",
				   .location = "https://ca.invalid/l",
				   .retry_after_s = retry_after_s,
				   .body = body});
}

static void begin_at(struct acme_order *o, enum acme_step step)
{
	static const char *const good[] = {[ACME_DIRECTORY] =
						   "{\"newNonce\":" URL ",\"newAccount\":" URL
						   ",\"newOrder\":" URL "}",
		[ACME_NONCE] = "",
		[ACME_ACCOUNT] = "{}",
		[ACME_CONTACT] = "{}",
		[ACME_NEW_ORDER] = "{\"status\":\"pending\",\"authorizations\":[" URL "]}",
		[ACME_AUTHORIZATION] = PENDING("t"),
		[ACME_CHALLENGE] = "{}"};
	EVP_PKEY *key = new_key();

	acme_order_init(o, &(struct acme_setup){
				   "https://ca.invalid/", "a.example", "ops@a.example", key, key});
	EVP_PKEY_free(key);
	while (o->step < step)
		respond(o, 200, good[o->step], 0);
	assert_int_equal(o->step, step);
}

static void test_failures(void **state UNUSED)
{
	static const struct {
		enum acme_step step;
		long status;
		const char *body, *why;
	} rows[] = {
		{ACME_DIRECTORY, 200, "<html>", "not a JSON object"},
		{ACME_DIRECTORY, 302, "", "HTTP status 302: no details"},
		{ACME_DIRECTORY, 200, "{\"newNonce\":\"http://ca.invalid/\"}", "no https:// URL"},
		{ACME_DIRECTORY, 200, "{\"meta\":{\"externalAccountRequired\":true}}", "binding"},
		{ACME_CONTACT, 400, "{\"detail\":\"a\\nb\"}",
			"account failed: HTTP status 400: a?b"},
		{ACME_NEW_ORDER, 201, "{\"status\":\"pending\"}", "no https:// URL"},
		{ACME_NEW_ORDER, 201, "{\"status\":\"invalid\"}", "the order is 'invalid'"},
		{ACME_AUTHORIZATION, 200, "{\"status\":\"pending\"}", "no valid challenge"},
		{ACME_AUTHORIZATION, 200, PENDING("a.b"), "no valid challenge"},
	};
	struct acme_order o;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		begin_at(&o, rows[i].step);
		respond(&o, rows[i].status, rows[i].body, 0);
		if (o.step != ACME_FAILED || !strstr(o.why, rows[i].why))
			fail_msg("row %zu: %s", i, o.why);
		acme_order_clear(&o);
	}
}

static void test_limits(void **state UNUSED)
{
	struct acme_order o;

	begin_at(&o, ACME_VALIDATION);
	respond(&o, 200, PENDING("t"), 7);
	assert_int_equal(o.wait_ms, 7000);
	respond(&o, 200, PENDING("t"), INT64_MAX);
	assert_int_equal(o.wait_ms, 30000);
	while (o.step == ACME_VALIDATION)
		respond(&o, 200, PENDING("t"), 0);
	assert_string_equal(o.why, "validation failed: no result after 100 requests");
	acme_order_clear(&o);

	begin_at(&o, ACME_NEW_ORDER);
	respond(&o, 400, "{\"type\":\"urn:ietf:params:acme:error:badNonce\"}", 0);
	assert_int_equal(o.step, ACME_NEW_ORDER);
	respond(&o, 429, "{}", 3600);
	assert_int_equal(o.step, ACME_FAILED);
	assert_int_equal(o.wait_ms, HOUR_MS);
	acme_order_clear(&o);
}

static void test_chain(void **state UNUSED)
{
	EVP_PKEY *key = new_key(), *other = new_key();
	X509 *x = acme_challenge_certificate(key, "a.example", "proof");
	BIO *bio = BIO_new(BIO_s_mem());
	struct acme_chain chain;
	char *data;

	assert_int_equal(PEM_write_bio_X509(bio, x), 1);
	long size = BIO_get_mem_data(bio, &data);
	char *pem = mem_strndup(data, (size_t)size), *cut = mem_printf("%s%.100s", pem, pem);
	const struct {
		const char *pem, *name;
		EVP_PKEY *key;
		const char *why;
	} rows[] = {{pem, "a.example", key, ""}, {pem, "b.example", key, "it is for another name"},
		{pem, "a.example", other, "it is for another key"},
		{cut, "a.example", key, "its chain is damaged"},
		{"", "a.example", key, "it is not in PEM format"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const char *why = acme_chain_parse(&chain, rows[i].pem, rows[i].name, rows[i].key);
		assert_string_equal(why ? why : "", rows[i].why);
		acme_chain_clear(&chain);
	}
	free(pem);
	free(cut);
	BIO_free(bio);
	X509_free(x);
	EVP_PKEY_free(key);
	EVP_PKEY_free(other);
}

static void test_schedule(void **state UNUSED)
{
	const struct acme_validity none = {0}, usual = {0, 90 * DAY_MS}, brief = {0, DAY_MS};

	assert_true(acme_is_due(none, 1) && acme_is_urgent(none, 1));
	assert_false(acme_is_due(usual, 60 * DAY_MS - 1));
	assert_true(acme_is_due(usual, 60 * DAY_MS));
	assert_false(acme_is_urgent(usual, 1620 * HOUR_MS - 1));
	assert_true(acme_is_urgent(usual, 1620 * HOUR_MS));
	assert_int_equal(acme_backoff_ms(none, 1), 2 * MINUTE_MS);
	assert_int_equal(acme_backoff_ms(usual, 8), 256 * MINUTE_MS);
	assert_int_equal(acme_backoff_ms(usual, 1000), 6 * HOUR_MS);
	assert_int_equal(acme_backoff_ms(brief, 1000), 72 * MINUTE_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_failures),
		cmocka_unit_test(test_limits), cmocka_unit_test(test_chain),
		cmocka_unit_test(test_schedule)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
