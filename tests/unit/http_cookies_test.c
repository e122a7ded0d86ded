// SPDX-License-Identifier: MIT
/* A cookie of the monitor's header gives way to one that the site has set, but only where libcurl sends that one. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/http/http_cookies.h"
#include "proto/base/mem.h"

#include <stdlib.h>

static void a_secure_cookie_replaces_only_where_it_is_sent(void **state UNUSED)
{
	static const struct {
		struct cookie_request request;
		const char *rest;
	} cases[] = {
		{{"shop.test", "/", true}, "a=1"},
		{{"shop.test", "/", false}, "id=old; a=1"},
		{{"localhost", "/", false}, "a=1"},
		{{"127.0.0.1", "/", false}, "a=1"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct curl_slist jar = {
			.data = mem_printf(
				"#HttpOnly_%s\tFALSE\t/\tTRUE\t0\tid\tnew", cases[i].request.host)};
		char *rest = http_cookies_not_replaced("id=old; a=1", &jar, &cases[i].request);
		assert_string_equal(rest, cases[i].rest);
		free(rest);
		free(jar.data);
	}
}

static void a_header_has_only_the_cookies_of_its_request(void **state UNUSED)
{
	static const char *const lines[] = {
		"w.a.test\tFALSE\t/\tFALSE\t0\town\t1",
		"#HttpOnly_.a.test\tTRUE\t/\tFALSE\t0\tempty\t",
		"w.a.test\tFALSE\t/shop\tFALSE\t0\tdeep\ta=b",
		"a.test\tFALSE\t/\tFALSE\t0\tparent\t1",
		".b.test\tTRUE\t/\tFALSE\t0\tforeign\t1",
		"w.a.test\tFALSE\t/sho\tFALSE\t0\tpath\t1",
		"w.a.test\tFALSE\t/\tTRUE\t0\tsecure\t1",
		"w.a.test\tFALSE\t/\tFALSE\t1\texpired\t1",
	};
	const struct cookie_request request = {"w.a.test", "/shop/cart", false};
	struct curl_slist *jar = NULL;
	size_t n;
	for (size_t i = 0; i < ARRAY_LEN(lines); i++)
		jar = curl_slist_append(jar, lines[i]);
	char *header = http_cookies_header(jar, &request, 100, &n);
	assert_string_equal(header, "deep=a=b; own=1; empty=");
	assert_int_equal(n, 3);
	assert_null(http_cookies_header(jar, &request, 20, &n));
	free(header);
	curl_slist_free_all(jar);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_secure_cookie_replaces_only_where_it_is_sent),
		cmocka_unit_test(a_header_has_only_the_cookies_of_its_request),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
