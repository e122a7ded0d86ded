// SPDX-License-Identifier: MIT
/* request.connect_to applies to the first request of every type that has it. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/monitor/monitor.h"
#include "proto/monitor/redirects.h"

static void the_first_request_goes_to_the_chosen_port(void **state UNUSED)
{
	static const struct {
		const char *type, *target, *url;
		bool tls;
	} cases[] = {
		{"http", "http://a.test/", "http://a.test/", false},
		{"redirect", "https://a.test:444/", "https://a.test:444/", false},
		{"websocket", "wss://a.test/", "https://a.test/", false},
		{"grpc", "a.test:50051", "http://a.test:50051/", false},
		{"grpc", "a.test:443", "https://a.test:443/", true},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *in = json_pack("{s:s, s:s, s:{s:s, s:o*}}", "name", "a", cases[i].type,
			cases[i].target, "request", "connect_to", "b.test:8000", "tls",
			cases[i].tls ? json_true() : NULL);
		struct monitor m;
		assert_int_equal(
			monitor_decode(in, SCHEMA_STRICT, "", &m, &(struct problems){}), 0);
		assert_int_equal(redirects_connect_port(&m, cases[i].url), 8000);
		monitor_clear(&m);
		json_decref(in);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_first_request_goes_to_the_chosen_port)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
