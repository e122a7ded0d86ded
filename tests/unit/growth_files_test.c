// SPDX-License-Identifier: MIT
/* The work for a file grows with its size, and not with the product of its names and monitors. */
#include "tests/unit/provider_kit.h"

#include "proto/base/nearest.h"

#include <dlfcn.h>

static size_t hint_names;

const char *nearest_name(const char *name, const char *const *candidates, size_t n)
{
	__typeof__(nearest_name) *real = dlsym(RTLD_NEXT, "nearest_name");

	hint_names += n;
	return real(name, candidates, n);
}

/* A status page of customer-0 that names the monitors PREFIX0 and N - 1 more. */
static json_t *page_naming(int number, const char *prefix, int n)
{
	json_t *page = parsed("{'organization': 'customer-0', 'name': 'page-%d'}", number),
	       *components = json_array();

	for (int i = 0; i < n; i++) {
		if (i % 20 == 0)
			json_array_append_new(
				components, parsed("{'name': 'Part %d', 'monitors': []}", i));
		json_array_append_new(
			json_object_get(json_array_get(components, (size_t)i / 20), "monitors"),
			json_sprintf("%s%d", prefix, i));
	}
	json_object_set_new(page, "components", components);
	return page;
}

static void test_invalid_monitor_causes_no_search_for_hints(void **state)
{
	struct coordinator_kit *k = *state;
	json_t *monitors = provider_sites(json_array(), 0, 300, "");
	struct problems p = {0};

	provider_add(k, 0, 0, 200);
	json_object_set_new(json_array_get(monitors, 3), "interval", json_string("1 minut"));
	hint_names = 0;
	json_decref(provider_try(k,
		json_pack("{s:o, s:[o]}", "monitors", monitors, "status_pages",
			page_naming(0, "site-", 300)),
		&p));
	assert_string_equal(p.item[0].path, "monitors[3].interval");
	assert_in_range(hint_names, 0, 199);
}

static void test_hints_are_limited_but_the_first_errors_have_them(void **state)
{
	struct coordinator_kit *k = *state;
	json_t *pages = json_array();
	struct problems p = {0};

	provider_add(k, 0, 0, 500);
	for (int i = 0; i < 10; i++)
		json_array_append_new(pages, page_naming(i, "sitte-", 40));
	hint_names = 0;
	json_decref(provider_try(k, json_pack("{s:o}", "status_pages", pages), &p));
	assert_in_range(hint_names, 1, 40500);
	assert_int_equal(p.n, PROBLEMS_MAX);
	assert_non_null(strstr(p.item[0].message, "did you mean 'site-0'?"));
	assert_non_null(strstr(p.item[PROBLEMS_MAX - 1].message, "did you mean 'site-15'?"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_invalid_monitor_causes_no_search_for_hints,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_hints_are_limited_but_the_first_errors_have_them, provider_setup,
			provider_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
