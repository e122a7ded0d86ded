// SPDX-License-Identifier: MIT
/* The ladder of a disk that fills up: its limits to the last hundredth of a percent, and back. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/disk_levels.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

#define GIB (INT64_C(1) << 30)

/* FREE in hundredths of a percent of a disk of a million bytes. */
static enum disk_level step(enum disk_level now, int free)
{
	struct disk_space space = {free * INT64_C(100), 1000000, 0};

	return disk_level(now, &space);
}

static void goes_down_at_its_limits(void **state UNUSED)
{
	static const struct {
		int free;
		enum disk_level level;
	} rows[] = {
		{10000, DISK_FINE},
		{1500, DISK_FINE},
		{1499, DISK_LOW},
		{700, DISK_LOW},
		{699, DISK_SHRINK},
		{300, DISK_SHRINK},
		{299, DISK_CLOSED},
		{0, DISK_CLOSED},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_int_equal(step(DISK_FINE, rows[i].free), rows[i].level);
}

static void goes_up_one_percent_later(void **state UNUSED)
{
	static const struct {
		enum disk_level now;
		int free;
		enum disk_level level;
	} rows[] = {
		{DISK_CLOSED, 300, DISK_CLOSED},
		{DISK_CLOSED, 399, DISK_CLOSED},
		{DISK_CLOSED, 400, DISK_SHRINK},
		{DISK_SHRINK, 799, DISK_SHRINK},
		{DISK_SHRINK, 800, DISK_LOW},
		{DISK_LOW, 1599, DISK_LOW},
		{DISK_LOW, 1600, DISK_FINE},
		{DISK_CLOSED, 1550,
			DISK_LOW}, /* all at once, but for the level whose limit is near */
		{DISK_CLOSED, 1600, DISK_FINE},
		{DISK_SHRINK, 299, DISK_CLOSED},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_int_equal(step(rows[i].now, rows[i].free), rows[i].level);
}

static void an_unknown_disk_is_fine(void **state UNUSED)
{
	struct disk_space none = {0, 0, 0}, huge = {INT64_MAX / 2, INT64_MAX, 0};

	assert_int_equal(disk_level(DISK_CLOSED, &none), DISK_FINE);
	assert_int_equal(disk_level(DISK_FINE, &huge), DISK_FINE);
}

static void says_it_in_words(void **state UNUSED)
{
	struct disk_space space = {GIB * 6 / 100 + 1, GIB, 0};
	char *said = disk_sentence(DISK_SHRINK, &space);

	assert_string_equal(said,
		"6.0 % of the disk is free (61 of 1024 MiB): the oldest results are "
		"being removed until they take 1 %; below 3 % no more are written");
	free(said);
	assert_null(disk_sentence(DISK_FINE, &space));
}

static void large_disks_have_absolute_limits(void **state UNUSED)
{
	static const struct {
		int64_t free_mib, total_gib, own_gib;
		enum disk_level level;
	} rows[] = {
		{70000, 500, 0, DISK_FINE},
		{3072, 500, 0, DISK_FINE},
		{3071, 500, 0, DISK_LOW},
		{1433, 500, 0, DISK_SHRINK},
		{614, 500, 0, DISK_CLOSED},
		{9216, 500, 4, DISK_FINE},
		{9215, 500, 4, DISK_LOW},
		{70000, 500, 60, DISK_LOW},
		{3072, 20, 4, DISK_FINE},
		{3071, 20, 4, DISK_LOW},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct disk_space space = {
			rows[i].free_mib << 20, rows[i].total_gib * GIB, rows[i].own_gib * GIB};

		assert_int_equal(disk_level(DISK_FINE, &space), rows[i].level);
	}
	char *said = disk_sentence(DISK_LOW, &(struct disk_space){2 * GIB, 100 * GIB, 0});

	assert_string_equal(said,
		"2.0 % of the disk is free (2048 of 102400 MiB): free some space; below 1433 MiB the oldest results are removed");
	free(said);
}

static void few_results_stay(void **state UNUSED)
{
	const struct disk_space space = {0, 100 * GIB, 0};

	assert_int_equal(disk_results_bytes(DISK_LOW, &space, 4 * GIB), 4 * GIB);
	assert_int_equal(disk_results_bytes(DISK_SHRINK, &space, 4 * GIB), GIB);
	assert_int_equal(disk_results_bytes(DISK_SHRINK, &space, GIB / 2), GIB / 2);
	assert_int_equal(disk_results_bytes(DISK_CLOSED, &space, 4 * GIB), GIB / 10);
}

static void keeps_back_a_hundredth(void **state UNUSED)
{
	struct disk_space small = {0, 64 << 20, 0}, usual = {0, GIB, 0}, large = {0, 4096 * GIB, 0};

	assert_int_equal(disk_reserve_bytes(&small), 4 << 20);
	assert_int_equal(disk_reserve_bytes(&usual), GIB / 100);
	assert_int_equal(disk_reserve_bytes(&large), 64 << 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(goes_down_at_its_limits),
		cmocka_unit_test(goes_up_one_percent_later),
		cmocka_unit_test(an_unknown_disk_is_fine),
		cmocka_unit_test(says_it_in_words),
		cmocka_unit_test(large_disks_have_absolute_limits),
		cmocka_unit_test(few_results_stay),
		cmocka_unit_test(keeps_back_a_hundredth),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
