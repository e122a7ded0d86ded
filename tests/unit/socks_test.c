// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/browser/socks.h"
#include "quorate/attr.h"

#define BYTES(text) (const unsigned char *)(text), sizeof(text) - 1

static void a_greeting_has_to_offer_no_authentication(void **state UNUSED)
{
	assert_int_equal(socks_parse_greeting(BYTES("\5\2\2\0")), 4);
	assert_int_equal(socks_parse_greeting(BYTES("\5\2\0")), 0);
	assert_int_equal(socks_parse_greeting(BYTES("\5\1\2")), -1);
	assert_int_equal(socks_parse_greeting(BYTES("GET")), -1);
}

static void only_connect_to_a_plain_host_is_accepted(void **state UNUSED)
{
	static const struct {
		const unsigned char *bytes;
		size_t size_bytes;
		int length;
		const char *host;
		int port;
	} cases[] = {
		{BYTES("\5\1\0\3\11Shop.test\1\273"), 16, "shop.test", 443},
		{BYTES("\5\1\0\3\3::1\0P"), 10, "::1", 80},
		{BYTES("\5\1\0\1\300\0\2\1\377\377"), 10, "192.0.2.1", 65535},
		{BYTES("\5\1\0\4\40\1\15\270\0\0\0\0\0\0\0\0\0\0\0\1\0P"), 22, "2001:db8::1", 80},
		{BYTES("\5\1\0\3\11Shop.test\1"), 0, NULL, 0},
		{BYTES("\5\2\0\1\300\0\2\1\0P"), -1, NULL, 0}, /* BIND */
		{BYTES("\5\3\0\1\300\0\2\1\0P"), -1, NULL, 0}, /* UDP ASSOCIATE */
		{BYTES("\5\1\0\1\300\0\2\1\0\0"), -1, NULL, 0},
		{BYTES("\5\1\0\3\0\0P"), -1, NULL, 0},
		{BYTES("\5\1\0\3\3a\0b\0P"), -1, NULL, 0},
		{BYTES("\5\1\0\3\3a%b\0P"), -1, NULL, 0},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char host[SOCKS_HOST_SIZE];
		int port;
		assert_int_equal(
			socks_parse_request(cases[i].bytes, cases[i].size_bytes, host, &port),
			cases[i].length);
		if (cases[i].host == NULL)
			continue;
		assert_string_equal(host, cases[i].host);
		assert_int_equal(port, cases[i].port);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_greeting_has_to_offer_no_authentication),
		cmocka_unit_test(only_connect_to_a_plain_host_is_accepted),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
