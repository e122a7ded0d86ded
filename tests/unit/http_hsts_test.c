// SPDX-License-Identifier: MIT
/* The rules of RFC 6797. The conformance matrix tests them against nginx and Chromium. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/http/http_hsts.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define NOW_MS 5000

static void expect_url(
	const struct http_hsts *hsts, int64_t at_ms, const char *given, const char *wanted)
{
	char *url = mem_strdup(given);
	assert_int_equal(http_hsts_upgrade(hsts, &url, at_ms), strcmp(given, wanted) != 0);
	assert_string_equal(url, wanted);
	free(url);
}

static void only_a_valid_header_counts(void **state UNUSED)
{
	static const struct {
		const char *value;
		bool own, below;
	} cases[] = {
		{"max-age=60", true, false},
		{"max-age=60; includeSubDomains; preload", true, true},
		{" INCLUDESUBDOMAINS ;; Max-Age = \"60\" ;", true, true},
		{"max-age=99999999999999999999999", true, false},
		{"note=\"a\\\"; includeSubDomains\"; max-age=60", true, false},
		{"max-age=0; includeSubDomains", false, false},
		{"", false, false},
		{"includeSubDomains", false, false},
		{"max-age", false, false},
		{"max-age=-1", false, false},
		{"max-age=60s", false, false},
		{"max-age=\"60", false, false},
		{"max-age=60, includeSubDomains", false, false},
		{"max-age=60 includeSubDomains", false, false},
		{"max-age=60; max-age=60", false, false},
		{"max-age=60; includeSubDomains; includeSubDomains", false, false},
		{"max-age=60; includeSubDomains=yes", false, false},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct http_hsts hsts = {0};
		http_hsts_note(&hsts, "a.test", cases[i].value, NOW_MS);
		expect_url(&hsts, NOW_MS, "http://a.test/",
			cases[i].own ? "https://a.test/" : "http://a.test/");
		expect_url(&hsts, NOW_MS, "http://w.a.test/",
			cases[i].below ? "https://w.a.test/" : "http://w.a.test/");
		http_hsts_clear(&hsts);
	}
}

static void only_the_scheme_and_port_80_change(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"http://w.a.test:80/p?q=http://x", "https://w.a.test/p?q=http://x"},
		{"http://w.a.test:8080/", "https://w.a.test:8080/"},
		{"http://w.a.test./", "https://w.a.test./"},
		{"https://w.a.test:80/", "https://w.a.test:80/"},
		{"http://a.test/", "http://a.test/"},
		{"http://ww.a.test/", "http://ww.a.test/"},
		{"http://192.0.2.1/", "http://192.0.2.1/"},
		{"http://[2001:db8::1]/", "http://[2001:db8::1]/"},
	};
	struct http_hsts hsts = {0};
	http_hsts_note(&hsts, "w.a.test", "max-age=60; includeSubDomains", NOW_MS);
	http_hsts_note(&hsts, "192.0.2.1", "max-age=60", NOW_MS);
	http_hsts_note(&hsts, "[2001:db8::1]", "max-age=60", NOW_MS);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		expect_url(&hsts, NOW_MS, cases[i][0], cases[i][1]);
	http_hsts_clear(&hsts);
}

static void a_host_is_forgotten_when_it_says_so(void **state UNUSED)
{
	struct http_hsts hsts = {0};
	http_hsts_note(&hsts, "a.test", "max-age=2; includeSubDomains", NOW_MS);
	http_hsts_note(&hsts, "a.test", "invalid", NOW_MS);
	http_hsts_note(&hsts, "w.a.test", "max-age=0", NOW_MS);
	expect_url(&hsts, NOW_MS + 1999, "http://w.a.test/", "https://w.a.test/");
	expect_url(&hsts, NOW_MS + 2000, "http://w.a.test/", "http://w.a.test/");
	http_hsts_note(&hsts, "a.test", "max-age=0", NOW_MS);
	expect_url(&hsts, NOW_MS, "http://a.test/", "http://a.test/");
	http_hsts_clear(&hsts);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_valid_header_counts),
		cmocka_unit_test(only_the_scheme_and_port_80_change),
		cmocka_unit_test(a_host_is_forgotten_when_it_says_so),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
