// SPDX-License-Identifier: MIT
/* The ACME client with responses that Pebble does not give, and its schedule. tests/e2e/link/test_acme.py has the real CA. */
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
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>

#define URL "\"https://ca.invalid/x\""
#define PENDING(token)                                                                             \
	"{\"status\":\"pending\",\"challenges\":[{\"type\":\"tls-alpn-01\",\"url\":" URL           \
	",\"token\":\"" token "\"}]}"

#define WINDOW(start, end)                                                                         \
	"{\"suggestedWindow\":{\"start\":\"1970-01-" start "T00:00:00Z\",\"end\":\"1970-01-" end   \
	"T00:00:00Z\"}}"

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
						   ",\"newOrder\":" URL ",\"renewalInfo\":" URL "}",
		[ACME_NONCE] = "",
		[ACME_ACCOUNT] = "{}",
		[ACME_CONTACT] = "{}",
		[ACME_NEW_ORDER] = "{\"status\":\"pending\",\"authorizations\":[" URL "]}",
		[ACME_AUTHORIZATION] = PENDING("t"),
		[ACME_CHALLENGE] = "{}"};
	EVP_PKEY *key = new_key();

	acme_order_init(o, &(struct acme_setup){.directory = "https://ca.invalid/",
				   .name = "a.example",
				   .email = "ops@a.example",
				   .account_key = key,
				   .certificate_key = key,
				   .certificate_id = "AQ.Ag",
				   .query = step == ACME_RENEWAL_INFO});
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
		{ACME_ACCOUNT, 403,
			"{\"type\":\"urn:ietf:params:acme:error:externalAccountRequired\"}",
			"set door.acme.eab_key_id"},
		{ACME_RENEWAL_INFO, 200, "{}", "no valid suggestedWindow"},
		{ACME_RENEWAL_INFO, 200, WINDOW("02", "02"), "no valid suggestedWindow"},
		{ACME_RENEWAL_INFO, 200, WINDOW("03", "02"), "no valid suggestedWindow"},
		{ACME_RENEWAL_INFO, 200, WINDOW("02", "32"), "no valid suggestedWindow"},
		{ACME_RENEWAL_INFO, 404, "", "renewal information failed: HTTP status 404"},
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

static void test_renewal_info(void **state UNUSED)
{
	struct acme_order o;

	begin_at(&o, ACME_RENEWAL_INFO);
	assert_string_equal(o.url, "https://ca.invalid/x/AQ.Ag");
	assert_null(acme_order_body(&o));
	respond(&o, 200, WINDOW("02", "03"), INT64_MAX);
	assert_int_equal(o.step, ACME_INFORMED);
	assert_int_equal(o.window.start_wall_ms, DAY_MS);
	assert_int_equal(o.window.end_wall_ms, 2 * DAY_MS);
	assert_int_equal(o.wait_ms, DAY_MS);
	acme_order_clear(&o);
}

static void test_rejected_replacement(void **state UNUSED)
{
	static const struct {
		long status;
		bool repeated;
	} rows[] = {{400, true}, {403, true}, {404, true}, {409, true}, {500, true}, {429, false},
		{503, false}};
	struct acme_order o;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		begin_at(&o, ACME_NEW_ORDER);
		assert_string_equal(
			json_string_value(json_object_get(o.payload, "replaces")), "AQ.Ag");
		respond(&o, rows[i].status, "{}", 0);
		if (rows[i].repeated) {
			assert_int_equal(o.step, ACME_NEW_ORDER);
			assert_null(json_object_get(o.payload, "replaces"));
			respond(&o, rows[i].status, "{}", 0);
		}
		assert_int_equal(o.step, ACME_FAILED);
		assert_int_equal(o.temporary, rows[i].status >= 500);
		acme_order_clear(&o);
	}

	begin_at(&o, ACME_DIRECTORY); /* of a CA without renewal information */
	respond(&o, 200, "{\"newNonce\":" URL "}", 0);
	assert_null(o.certificate_id);
	acme_order_clear(&o);
}

static void test_eab_key(void **state UNUSED)
{
	static const struct {
		const char *text, *bytes;
	} rows[] = {{"-_8", "\xfb\xff"}, {"+/8=", "\xfb\xff"}, {"YQ==", "a"}, {"YR", "a"},
		{"YWJj", "abc"}, {"", ""}, {"=", ""}, {"YWJjZ", ""}, {"YW Jj", ""}, {"YQ==YQ", ""}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		EVP_PKEY *key = acme_eab_key_parse(rows[i].text);
		unsigned char bytes[8] = {0};
		size_t n = sizeof(bytes) - 1;

		assert_true(!key || EVP_PKEY_get_raw_private_key(key, bytes, &n));
		assert_string_equal((char *)bytes, rows[i].bytes);
		EVP_PKEY_free(key);
	}
}

/* The serial number begins with a set bit, so DER puts a zero before it. */
static void test_certificate_id(void **state UNUSED)
{
	EVP_PKEY *key = new_key();
	X509 *x = acme_challenge_certificate(key, "a.example", "proof");
	X509_EXTENSION *issuer = X509V3_EXT_conf(NULL, NULL, "2.5.29.35", "DER:30048002fbff");
	BIO *bio = BIO_new(BIO_s_mem());
	struct acme_chain chain;
	char *pem;

	assert_true(X509_add_ext(x, issuer, -1) &&
		    ASN1_INTEGER_set_uint64(X509_get_serialNumber(x), 0x87654321) &&
		    X509_sign(x, key, EVP_sha256()) && PEM_write_bio_X509(bio, x) &&
		    BIO_write(bio, "", 1));
	assert_true(BIO_get_mem_data(bio, &pem) > 0);
	assert_null(acme_chain_parse(&chain, pem, "a.example", key));
	assert_string_equal(chain.id, "-_8.AIdlQyE");
	acme_chain_clear(&chain);
	BIO_free(bio);
	X509_EXTENSION_free(issuer);
	X509_free(x);
	EVP_PKEY_free(key);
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
	const struct acme_validity none = {0}, usual = {.until_wall_ms = 90 * DAY_MS},
				   brief = {.until_wall_ms = DAY_MS};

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

static void test_window(void **state UNUSED)
{
	static const struct { /* days of a lifetime of 100 */
		int start, chosen, end, due, urgent;
	} rows[] = {{10, 11, 12, 11, 12}, {68, 70, 80, 70, 75}, {99, 150, 200, 75, 75}};
	static const struct {
		int retry_after_s, failures, delay_s;
	} delays[] = {{0, 0, 21600}, {1, 0, 60}, {7200, 0, 7200}, {0, 1, 120}, {0, 3, 480},
		{900, 3, 900}, {1, 4, 21600}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct acme_validity v = {0, 100 * DAY_MS,
			{rows[i].start * DAY_MS, rows[i].end * DAY_MS}, rows[i].chosen * DAY_MS};

		assert_int_equal(acme_renewal_wall_ms(v), rows[i].due * DAY_MS);
		assert_false(acme_is_urgent(v, rows[i].urgent * DAY_MS - 1));
		assert_true(acme_is_urgent(v, rows[i].urgent * DAY_MS));
	}
	for (size_t i = 0; i < ARRAY_LEN(delays); i++)
		assert_int_equal(acme_query_delay_ms(
					 delays[i].retry_after_s * SECOND_MS, delays[i].failures),
			delays[i].delay_s * SECOND_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_failures),
		cmocka_unit_test(test_limits), cmocka_unit_test(test_chain),
		cmocka_unit_test(test_schedule), cmocka_unit_test(test_window),
		cmocka_unit_test(test_renewal_info), cmocka_unit_test(test_rejected_replacement),
		cmocka_unit_test(test_eab_key), cmocka_unit_test(test_certificate_id)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
