// SPDX-License-Identifier: MIT
/* A new value of a secret that many monitors use is validated in steps, and with the same outcome. */
#include "tests/unit/api_kit.h"

#include "coordinator/registry/secrets/secret_fitting.h"
#include "coordinator/registry/transaction.h"

#include <dlfcn.h>

#define N_USERS 150
#define TOKEN   "/api/v1/secrets/token"

static int decoded_at_once; /* monitors, within the validation of a transaction */
static bool validates;

int monitor_decode(
	const json_t *in, unsigned flags, const char *base, struct monitor *out, struct problems *p)
{
	typeof(monitor_decode) *real = dlsym(RTLD_NEXT, "monitor_decode");

	decoded_at_once += validates;
	return real(in, flags, base, out, p);
}

const struct staged *transaction_put(
	struct transaction *t, const struct put *put, struct problems *p)
{
	typeof(transaction_put) *real = dlsym(RTLD_NEXT, "transaction_put");

	validates = true;
	const struct staged *staged = real(t, put, p);
	validates = false;
	return staged;
}

/* A body may have a line break, but a header may not. */
static void add_users(int first, int n, bool in_header)
{
	json_t *list = json_array(), *file = json_pack("{s:o}", "monitors", list);

	for (int i = first; i < first + n; i++)
		json_array_append_new(
			list, json_pack("{s:o, s:o, s:o}", "name", json_sprintf("user %d", i),
				      "http", json_sprintf("https://%d.example/", i), "request",
				      in_header ? json_pack("{s:{s:{s:s}}}", "headers", "X-Token",
							  "secret", "token")
						: json_pack("{s:s, s:{s:s}}", "method", "POST",
							  "body", "secret", "token")));
	char *body = json_dumps(file, JSON_COMPACT);
	expect_status(200, ask("POST", "/api/v1/apply", body));
	free(body);
	json_decref(file);
}

static void add_secret_with_users(void)
{
	expect_status(201, ask("PUT", TOKEN, "{\"value\":\"first value\"}"));
	add_users(0, N_USERS, false);
}

static void test_many_users_are_not_validated_at_once(void **state UNUSED)
{
	add_secret_with_users();
	decoded_at_once = 0;
	expect_status(200, ask("PUT", TOKEN "?dry_run=true", "{\"value\":\"second value\"}"));
	assert_string_equal(registry_secret(co.registry, "token")->value, "first value");
	expect_status(200, ask("PUT", TOKEN, "{\"value\":\"second value\"}"));
	assert_string_equal(registry_secret(co.registry, "token")->value, "second value");
	assert_int_equal(decoded_at_once, 0);

	/* The newest entry would be about a monitor if the change had lost its author. */
	expect_status(200, ask("GET", "/api/v1/audit?limit=1", NULL));
	json_t *audit = answer();
	const json_t *entry = json_array_get(json_object_get(audit, "items"), 0);
	assert_string_equal(text_of(entry, "name"), "token");
	assert_non_null(json_object_get(entry, "by"));
	json_decref(audit);
}

static void test_invalid_value_is_refused(void **state UNUSED)
{
	add_secret_with_users();
	add_users(70, 2, true);
	expect_status(422, ask("PUT", TOKEN, "{\"value\":\"two\\nlines\"}"));
	json_t *refusal = answer();
	assert_non_null(
		strstr(text_of(json_array_get(json_object_get(refusal, "errors"), 0), "message"),
			"'user 70'"));
	json_decref(refusal);
	expect_status(422, ask("PUT", TOKEN, "{\"value\":7}"));
	assert_string_equal(registry_secret(co.registry, "token")->value, "first value");
}

static void test_monitor_that_changes_meanwhile_is_validated(void **state UNUSED)
{
	static const int changed[] = {3, N_USERS}; /* an edited monitor, and a new one */
	json_t *in = json_pack("{s:s}", "value", "two\nlines");

	add_secret_with_users();
	for (size_t i = 0; i < ARRAY_LEN(changed); i++) {
		struct secret_fitting *f = secret_fitting_new(co.registry, "token", "two\nlines");
		const struct put put = {.type = &secret_type,
			.in = in,
			.name = "token",
			.prepared = f,
			.dry_run = true};
		struct problems p = {0};

		while (secret_fitting_step(f))
			;
		assert_int_equal(registry_put(co.registry, NULL, &put, &p, NULL, NULL), 0);
		add_users(changed[i], 1, true);
		assert_int_equal(registry_put(co.registry, NULL, &put, &p, NULL, NULL), -1);
		add_users(changed[i], 1, false);
		secret_fitting_free(f);
	}
	json_decref(in);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_many_users_are_not_validated_at_once, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_invalid_value_is_refused, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			test_monitor_that_changes_meanwhile_is_validated, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
