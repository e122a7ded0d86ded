// SPDX-License-Identifier: MIT
/* The size of a costly test case: small in `make check`, full with FULL=1 (`make check-all`). */
#ifndef QUORATE_TESTS_SIZE_H
#define QUORATE_TESTS_SIZE_H

#include <stdlib.h>
#include <string.h>

static inline int test_size(int small, int full)
{
	const char *value = getenv("FULL");

	return value && strcmp(value, "1") == 0 ? full : small;
}

#endif
