// SPDX-License-Identifier: MIT
/* The end-to-end test rollback_answer compares the level of the previous release with its program. */
#include "tests/unit/store_fixture.h"

#include "coordinator/store/releases.h"
#include "proto/base/version.h"

static void versions_are_found_as_users_write_them(void **state UNUSED)
{
	static const struct {
		const char *before, *after;
		bool is_found;
	} rows[] = {{"", "", true}, {"v", "", true}, {"", "-1", true}, {"", "+3.gabc1234", true},
		{"", "1", false}, {"", "~rc1", false}, {"1", "", false}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text =
			mem_printf("%s%s%s", rows[i].before, previous_release.name, rows[i].after);

		assert_int_equal(releases_find(text) != NULL, rows[i].is_found);
		free(text);
	}
	assert_string_equal(releases_find(version_of_build)->name, version_of_build);
	assert_null(releases_find("0.9.0"));
	assert_null(releases_find("v"));
	assert_null(releases_find(""));
}

static void only_our_older_probes_are_untested(void **state UNUSED)
{
	static const char *const rows[][2] = {{"quorate-probe/0.3.0", "0.3.0"},
		{"quorate-probe/0.9.0+400.g0a1b2c3", "0.9.0+400.g0a1b2c3"},
		{"quorate-probe/99.0.0", ""}, {"other-probe/0.1.0", ""}, {"0.3.0", ""}, {NULL, ""}};
	char *previous = mem_printf("quorate-probe/%s", previous_release.name);

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const char *found = releases_untested_probe(rows[i][0]);

		assert_string_equal(found ? found : "", rows[i][1]);
	}
	assert_null(releases_untested_probe(previous));
	free(previous);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(versions_are_found_as_users_write_them),
		cmocka_unit_test(only_our_older_probes_are_untested),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
