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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_secure_cookie_replaces_only_where_it_is_sent),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
