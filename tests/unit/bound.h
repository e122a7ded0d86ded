// SPDX-License-Identifier: MIT
/*
 * An upper bound on real time or processor time is a benchmark: whether it holds depends on the
 * machine. It is always reported, and enforced only with BOUNDS=1. `make bench-bounds` sets that,
 * and runs the programs whose .c file uses assert_bound(). Include this file after <cmocka.h>.
 */
#ifndef QUORATE_TESTS_BOUND_H
#define QUORATE_TESTS_BOUND_H

#include <stdlib.h>
#include <string.h>

static inline bool bounds_enforced(void)
{
	const char *value = getenv("BOUNDS");

	return value && strcmp(value, "1") == 0;
}

static inline void bound_report(
	const char *what, double value, double at_most, const char *file, int line)
{
	bool missed = value > at_most;

	print_message("bound: %s:%d: %s: %.10g, at most %.10g%s\n", file, line, what, value,
		at_most, missed ? " (missed)" : "");
	if (missed && bounds_enforced())
		_fail(file, line);
}

/* WHAT names the quantity and its unit: assert_bound("connect, ms", took_ms, 10). */
#define assert_bound(what, value, at_most)                                                         \
	bound_report(what, (double)(value), (double)(at_most), __FILE__, __LINE__)

#endif
