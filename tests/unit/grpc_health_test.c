// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/checks/grpc_health.h"

#include <string.h>

static void questions_name_the_service(void **state)
{
	unsigned char q[GRPC_REQUEST_BYTES];
	char longest[GRPC_SERVICE_MAX_BYTES + 1];
	(void)state;
	assert_int_equal(grpc_request_write("", q), 5);
	assert_memory_equal(q, "\0\0\0\0\0", 5);
	assert_int_equal(grpc_request_write("shop", q), 11);
	assert_memory_equal(q, "\0\0\0\0\x06\x0a\x04shop", 11);
	memset(longest, 'x', sizeof(longest) - 1);
	longest[sizeof(longest) - 1] = '\0';
	assert_int_equal(grpc_request_write(longest, q), GRPC_REQUEST_BYTES);
	assert_memory_equal(q, "\0\0\0\x01\x03\x0a\x80\x02xx", 10); /* 259 bytes, of them 256 */
}

static void answers_have_a_status(void **state)
{
	static const struct {
		const char *bytes;
		size_t n;
		int serving; /* -1: it is no answer */
	} cases[] = {
		{"\0\0\0\0\x02\x08\x01", 7, GRPC_SERVING},
		{"\0\0\0\0\x02\x08\x02", 7, GRPC_NOT_SERVING},
		{"\0\0\0\0\x02\x08\x03", 7, GRPC_SERVICE_UNKNOWN},
		{"\0\0\0\0\x02\x08\x04", 7, GRPC_UNKNOWN},
		{"\0\0\0\0\0", 5, GRPC_UNKNOWN},
		{"\0\0\0\0\x07\x12\x03new\x08\x01", 12, GRPC_SERVING}, /* with another field */
		{"\0\0\0\0\x03\x08\x01", 7, -1},                       /* it is cut off */
		{"\0\0\0\0\x05\x10\x81\x01\x08\x01", 10, GRPC_SERVING},
		{"\0\0\0\0\x0b\x11zzzzzzzz\x08\x01", 16, GRPC_SERVING},
		{"\0\0\0\0\x07\x15zzzz\x08\x01", 12, GRPC_SERVING},
		{"\0\0\0\0\x04\x15zzz", 9, -1},
		{"\0\0\0\0\x01\x88", 6, -1},
		{"\0\0\0\0\x02\x08\x81", 7, -1},
		{"\0\0\0\0\x03\x12\x7fx", 8, -1},
		{"\0\0\0\0\x02\x0b\x01", 7, -1},
		{"\x01\0\0\0\x02\x08\x01", 7, -1}, /* compressed, which was not asked for */
		{"\0\0\0\0", 4, -1},
		{"", 0, -1},
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		enum grpc_serving serving = GRPC_UNKNOWN;
		bool read = grpc_response_read(cases[i].bytes, cases[i].n, &serving);
		assert_int_equal(read ? (int)serving : -1, cases[i].serving);
	}
}

static void statuses_have_names(void **state)
{
	(void)state;
	assert_string_equal(grpc_status_name(12), "UNIMPLEMENTED");
	assert_string_equal(grpc_status_name(16), "UNAUTHENTICATED");
	assert_null(grpc_status_name(17));
	assert_null(grpc_status_name(-1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(questions_name_the_service),
		cmocka_unit_test(answers_have_a_status),
		cmocka_unit_test(statuses_have_names),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
