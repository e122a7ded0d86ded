// SPDX-License-Identifier: MIT
/* Which coordinator the command line believes, and that the others are told nothing, least of all the key. */
#include "tests/unit/tls_recorded.h"

#include <sys/stat.h>

static struct pki_cert authority, certificate;
static char folder[] = "/tmp/qtrust-XXXXXX", ca[64], other_ca[64];

static int make_certificates(void **state UNUSED)
{
	struct pki_cert other = pki_make("another CA", NULL, NULL, -PKI_DAY, PKI_DAY);

	authority = pki_make("our CA", NULL, NULL, -PKI_DAY, PKI_DAY);
	certificate = pki_make("door", "IP:127.0.0.1", &authority, -PKI_DAY, PKI_DAY);
	assert_non_null(mkdtemp(folder));
	pki_write(folder, "ca.pem", authority.x509, NULL);
	pki_write(folder, "other.pem", other.x509, NULL);
	snprintf(ca, sizeof(ca), "%s/ca.pem", folder);
	snprintf(other_ca, sizeof(other_ca), "%s/other.pem", folder);
	pki_free(&other);
	return 0;
}

static int remove_certificates(void **state UNUSED)
{
	pki_free(&authority);
	pki_free(&certificate);
	unlink(ca);
	unlink(other_ca);
	rmdir(folder);
	return 0;
}

#define OTHER_PIN "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="

static void set(const char *name, const char *value)
{
	if (value)
		setenv(name, value, 1);
	else
		unsetenv(name);
}

static void only_the_right_server_is_believed(void **state UNUSED)
{
	struct tls_recorded server;
	tls_recorded_start(&server, &certificate, ANSWER("200", "{\"items\": []}"));
	char *both = mem_printf("%s;%s", OTHER_PIN, server.pin);
	const struct {
		const char *pin, *ca, *pin_variable, *ca_variable;
		const char *refusal; /* NULL: it is believed */
	} table[] = {
		{NULL, NULL, NULL, NULL, "is not trusted"},
		{server.pin, NULL, NULL, NULL, NULL},
		{NULL, NULL, server.pin, NULL, NULL},
		{both, NULL, NULL, NULL, NULL},
		{server.pin, NULL, OTHER_PIN, NULL, NULL},
		{OTHER_PIN, NULL, server.pin, NULL, "is not the pinned one"},
		{NULL, ca, NULL, NULL, NULL},
		{NULL, NULL, NULL, ca, NULL},
		{NULL, ca, NULL, other_ca, NULL},
		{NULL, other_ca, NULL, ca, "is not trusted"},
		{server.pin, ca, NULL, NULL, NULL},
		{server.pin, other_ca, NULL, NULL, "is not trusted"},
		{OTHER_PIN, ca, NULL, NULL, "is not the pinned one"},
	};

	setenv("QUORATE_API_KEY", "qk_test", 1);
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		const char *words[12] = {"quorate", "region", "list", "--url", server.url};
		int n = 5, before = server.n_requests;
		if (table[i].pin)
			words[n++] = "--pin", words[n++] = table[i].pin;
		if (table[i].ca)
			words[n++] = "--ca", words[n++] = table[i].ca;
		set("QUORATE_PIN", table[i].pin_variable);
		set("QUORATE_CA", table[i].ca_variable);
		struct ran r = run_words(words);
		if (r.status != (table[i].refusal ? CLI_FAILED : CLI_OK))
			fail_msg("row %zu: %s", i, r.err);
		assert_contains(r.err, table[i].refusal ? table[i].refusal : "");
		if (table[i].refusal)
			assert_contains(r.err, server.pin); /* to compare, and to accept */
		assert_int_equal(server.n_requests, before + !table[i].refusal);
		ran_free(&r);
	}
	set("QUORATE_PIN", NULL);
	set("QUORATE_CA", NULL);
	set("QUORATE_API_KEY", NULL);
	tls_recorded_stop(&server);
	free(both);
}

/* A stream that is not believed ends at once: it does not try again for ever. */
static void a_stream_asks_for_trust_too(void **state UNUSED)
{
	struct tls_recorded server;
	tls_recorded_start(&server, &certificate, STREAM(""));
	struct ran r = run("alert", "follow", "--url", server.url);
	tls_recorded_stop(&server);
	assert_int_equal(r.status, CLI_FAILED);
	assert_contains(r.err, server.pin);
	assert_int_equal(server.n_requests, 0);
	ran_free(&r);
}

static void wrong_settings_are_explained(void **state UNUSED)
{
	static const struct {
		const char *url, *option, *value, *wanted;
	} table[] = {
		{"https://127.0.0.1:1", "--pin", "sha256//short=", "'sha256//short=' is not a pin"},
		{"https://127.0.0.1:1", "--pin", OTHER_PIN ";", "'' is not a pin"},
		{"https://127.0.0.1:1", "--pin", OTHER_PIN "=", "is not a pin"},
		{"http://127.0.0.1:1", "--pin", OTHER_PIN, "does not use TLS"},
		{"unix:/run/none", "--ca", "/etc/ca.pem", "does not use TLS"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct ran r = run(
			"region", "list", "--url", table[i].url, table[i].option, table[i].value);
		assert_int_equal(r.status, CLI_FAILED);
		assert_contains(r.err, table[i].wanted);
		ran_free(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_right_server_is_believed),
		cmocka_unit_test(a_stream_asks_for_trust_too),
		cmocka_unit_test(wrong_settings_are_explained),
	};
	return cmocka_run_group_tests(tests, make_certificates, remove_certificates);
}
