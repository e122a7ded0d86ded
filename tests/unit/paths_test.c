// SPDX-License-Identifier: MIT
/* Where two paths part, from the answers of routers; each row is a failing and a passing path. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/paths.h"
#include "quorate/attr.h"

#include <string.h>

/* "10.0.0.1 * 10.0.0.2 !" : hops with blanks between them, * for one that is silent, ! when the last one is the target;
 * ? alone: the lookup failed. */
static json_t *path_of(const char *probe, const char *text)
{
	json_t *hops = text != NULL ? json_array() : NULL, *path;
	bool reached = false;
	if (text == NULL)
		return NULL;
	if (strcmp(text, "?") == 0)
		return json_pack("{s:s, s:n, s:b, s:o, s:s}", "probe", probe, "address", "reached",
			false, "hops", hops, "error", "SERVFAIL");
	for (const char *at = text; *at != '\0';) {
		size_t n = strcspn(at, " ");
		if (*at == '!')
			reached = true;
		else if (*at == '*')
			json_array_append_new(hops, json_pack("{s:n, s:n}", "address", "rtt_us"));
		else
			json_array_append_new(
				hops, json_pack("{s:s%, s:i}", "address", at, n, "rtt_us", 1500));
		at += n;
		at += strspn(at, " ");
	}
	path = json_pack("{s:s, s:s, s:n, s:b, s:o, s:n}", "probe", probe, "region", "r", "address",
		"reached", reached, "hops", hops, "error");
	assert_non_null(path);
	return path;
}

static void test_findings(void **state UNUSED)
{
	static const struct {
		const char *failing, *passing, *finding, *common, *words;
	} rows[] = {
		{"10.0.1.1 10.0.9.1", "10.0.2.1 10.0.9.1 192.0.2.1 !", "common", "10.0.9.1",
			"10.0.9.1 (hop 2 of a, hop 2 of b); no later hop responds to a"},
		{"10.0.1.1 * 10.0.9.1 * 10.0.3.1 *", "10.0.9.1 10.0.4.1 192.0.2.1 !", "common",
			"10.0.9.1",
			"10.0.9.1 (hop 3 of a, hop 1 of b); the last hop that responds to a is "
			"10.0.3.1 (hop 5)"},
		{"10.0.1.1 10.0.3.1", "10.0.2.1 192.0.2.1 !", "apart", NULL, "no router in common"},
		/* the bridges of two containers */
		{"172.17.0.1", "172.17.0.1", "unclear", NULL,
			"the trace of a sees nothing beyond its own network"},
		{"172.17.0.1 10.0.3.1", "172.17.0.1 192.0.2.1 !", "unclear", NULL,
			"the last hop that responds to a is 10.0.3.1 (hop 2)"},
		{"10.0.1.1 10.0.8.1 10.0.9.1 10.0.8.1 * * 10.0.9.1", NULL, "unclear", NULL,
			"from a, the packets go in a loop through 10.0.8.1 and 10.0.9.1"},
		{"10.0.1.1 192.0.2.1 !", "10.0.2.1 192.0.2.1 !", "reached", NULL,
			"pings of a reach the target"},
		{"192.0.2.1 !", "192.0.2.1 !", "reached", NULL, "pings of a reach the target"},
		{"* *", "10.0.2.1 192.0.2.1 !", "silent", NULL, "no router responds to a"},
		{"", "10.0.2.1", "silent", NULL, "no router responds to a"},
		/* the target answers no pings at all */
		{"10.0.1.1 10.0.9.1", "10.0.2.1 10.0.9.1", "unclear", NULL,
			"do not show the fault"},
		{"* 10.0.1.1", NULL, "unclear", NULL, "responds to a is 10.0.1.1 (hop 2)"},
		{"?", "10.0.2.1 192.0.2.1 !", "unclear", NULL,
			"a could not trace its path: SERVFAIL"},
		{"10.0.1.1", "?", "unclear", NULL, "only one path is known"},
		{NULL, "10.0.1.1 192.0.2.1 !", "unclear", NULL, "did not report"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *failing = path_of("a", rows[i].failing),
		       *passing = path_of("b", rows[i].passing);
		json_t *paths = paths_compare(failing, NULL, passing);
		const char *common = json_string_value(json_object_get(paths, "last_common"));
		const char *words = json_string_value(json_object_get(paths, "words"));
		assert_string_equal(
			json_string_value(json_object_get(paths, "finding")), rows[i].finding);
		assert_string_equal(common != NULL ? common : "-",
			rows[i].common != NULL ? rows[i].common : "-");
		if (strstr(words, rows[i].words) == NULL || strstr(words, "the fault is"))
			fail_msg("row %zu: %s", i, words);
		json_decref(paths);
		json_decref(passing);
		json_decref(failing);
	}
}

static void test_a_stored_conclusion_is_removed(void **state UNUSED)
{
	json_t *stored = json_pack("{s:o, s:n, s:s, s:n, s:s}", "failing",
		path_of("a", "192.0.2.1 !"), "passing", "finding", "reached", "last_common",
		"words", "pings of a reach the target, so the fault is not on the path");
	json_t *corrected = paths_correct(stored);

	json_object_set_new(stored, "words", json_string("pings of a reach the target"));
	assert_true(json_equal(corrected, stored));
	assert_null(paths_correct(corrected));
	assert_null(paths_correct(NULL));
	json_decref(corrected);
	json_decref(stored);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_findings),
		cmocka_unit_test(test_a_stored_conclusion_is_removed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
