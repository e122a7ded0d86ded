// SPDX-License-Identifier: MIT
/*
 * A costly test case has up to three sizes. CI and `make unit T=NAME` run the usual one. `make check` and `make unit` set SMALL=1,
 * and `make check-all` sets FULL=1.
 */
#ifndef QUORATE_TESTS_SIZE_H
#define QUORATE_TESTS_SIZE_H

#include <stdlib.h>
#include <string.h>

static inline bool test_flag(const char *name)
{
	const char *value = getenv(name);

	return value && strcmp(value, "1") == 0;
}

static inline int test_size(int usual, int full)
{
	return test_flag("FULL") ? full : usual;
}

static inline bool test_is_small(void)
{
	return test_flag("SMALL") && !test_flag("FULL");
}

static inline int test_small(int small, int otherwise)
{
	return test_is_small() ? small : otherwise;
}

/* A fifth of N with SMALL=1, rounded up. */
static inline int test_runs(int n)
{
	return test_small((n + 4) / 5, n);
}

/* With SMALL=1, a loop over many combinations plays only each EVERY-th one. */
static inline bool test_skips(size_t combination, size_t every)
{
	return test_is_small() && combination % every != 0;
}

#endif
