// SPDX-License-Identifier: MIT
/* What released versions read. The end-to-end tests rollback_samples and rollback_answer compare it with their files and programs. */
#include "tests/unit/store_fixture.h"

#include "coordinator/store/releases.h"
#include "proto/base/version.h"

static void versions_are_found_as_users_write_them(void **state UNUSED)
{
	static const char *const rows[][2] = {{"0.4.0", "0.4.0"}, {"v0.4.0", "0.4.0"},
		{"0.4.0-1", "0.4.0"}, {"0.4.0+3.gabc1234", "0.4.0"},
		{version_of_build, version_of_build}, {"0.4", ""}, {"0.4.01", ""}, {"0.1.10", ""},
		{"0.4.0~rc1", ""}, {"99.0.0", ""}, {"v", ""}, {"", ""}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct release *found = releases_find(rows[i][0]);

		assert_string_equal(found ? found->name : "", rows[i][1]);
	}
}

static void each_store_has_an_oldest_reader(void **state UNUSED)
{
	static const struct {
		struct store_level demanded;
		const char *oldest;
	} rows[] = {{{8, 0}, "0.1.1"}, {{9, 0}, "0.2.0"}, {{11, 0}, "0.2.0"}, {{12, 0}, "0.2.1"},
		{{13, 0}, "0.3.0"}, {{14, 0}, "0.4.0"}, {{15, 0}, "0.5.0"}, {{16, 0}, "0.5.0"},
		{{17, 0}, "0.6.0"}, {{0, 6}, "0.1.1"}, {{0, 7}, "0.2.0"}, {{13, 7}, "0.3.0"},
		{{13, 8}, "0.4.0"}, {{16, 8}, "0.5.0"}, {{17, 8}, "0.6.0"}, {{18, 0}, "0.8.0"},
		{{18, 8}, "0.8.0"}, {{19, 0}, "0.9.0"}, {{19, 8}, "0.9.0"}, {{20, 0}, "0.10.0"},
		{{20, 8}, "0.10.0"}, {{21, 0}, "0.11.0"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		for (const struct release *r = releases; r < releases + releases_n; r++)
			assert_int_equal(releases_can_read(r, rows[i].demanded),
				strverscmp(r->name, rows[i].oldest) >= 0);
}

/* `rollback` names the first row that can read a store as the oldest. */
static void releases_are_in_numeric_order(void **state UNUSED)
{
	for (size_t i = 1; i < releases_n; i++)
		assert_true(strverscmp(releases[i - 1].name, releases[i].name) < 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(versions_are_found_as_users_write_them),
		cmocka_unit_test(releases_are_in_numeric_order),
		cmocka_unit_test(each_store_has_an_oldest_reader),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
