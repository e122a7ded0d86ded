// SPDX-License-Identifier: MIT
/* Logins with a libcurl that was built without NTLM and Kerberos. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/smtp_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/notify/channels/submission.h"

curl_version_info_data *curl_version_info(CURLversion age UNUSED)
{
	static curl_version_info_data without_features;
	return &without_features;
}

static void keep_error(void *error, const struct delivery_result *result, bool denied UNUSED)
{
	*(char **)error = mem_strdup(result->error);
}

static void a_missing_mechanism_is_named_or_skipped(void **state)
{
	static const struct {
		enum submission_auth auth;
		const char *error;
		int connections;
	} cases[] = {
		{AUTH_NTLM, "auth is ntlm, which this system's libcurl does not support", 1},
		{AUTH_GSSAPI, "auth is gssapi, which this system's libcurl does not support", 1},
		{AUTH_AUTO, "the mail server offers no login mechanism", 2},
	};
	struct script other[4] = {0};
	struct stage *s = *state;
	for (size_t i = 0; i < ARRAY_LEN(other); i++)
		other[i].hello = "250-mail.test\r\n250 AUTH SCRAM-SHA-256\r\n";
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char url[64], address[] = "ops@example.com", *error = NULL;
		struct recipients to = {.item = {{.address = address}}, .n = 1};
		server_open(s);
		server.script = other;
		snprintf(url, sizeof(url), "smtp://127.0.0.1:%d", server.port);
		const struct submission mail = {.url = url,
			.user = "q",
			.password = "secret",
			.auth = cases[i].auth,
			.from = "q@example.com",
			.to = &to,
			.mail = "Subject: a\r\n\r\nb\r\n",
			.timeout_ms = 30000};
		submission_start(s->f->loop, &mail, keep_error, &error);
		test_advance_until(s->f->loop, error != NULL);
		if (strstr(error, cases[i].error) == NULL)
			fail_msg("%s instead of %s", error, cases[i].error);
		server_close();
		assert_int_equal(server.sessions, cases[i].connections);
		free(error);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
		a_missing_mechanism_is_named_or_skipped, setup, teardown)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
