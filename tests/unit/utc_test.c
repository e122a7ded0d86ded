// SPDX-License-Identifier: MIT
/* Dates without time_t agree with those of the C library. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/utc.h"

static void test_agrees_with_the_c_library(void **state)
{
	(void)state;
	if (sizeof(time_t) < sizeof(int64_t))
		skip();
	/* Each day from 0001-01-01 to 9999-12-31, at varying times. */
	for (int64_t seconds = -62135596800; seconds <= 253402300799; seconds += 86399) {
		struct tm expected, found = utc_fields(seconds);

		gmtime_r(&(time_t){(time_t)seconds}, &expected);
		if (utc_seconds(&expected) != seconds || found.tm_year != expected.tm_year ||
			found.tm_mon != expected.tm_mon || found.tm_mday != expected.tm_mday ||
			utc_seconds(&found) != seconds)
			fail_msg("at %lld s", (long long)seconds);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_agrees_with_the_c_library)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
