// SPDX-License-Identifier: MIT
/* The work for a file grows with its size, and not with the product of its names and monitors. */
#include "tests/unit/provider_kit.h"

#include "coordinator/registry/coverage.h"
#include "proto/base/nearest.h"
#include "proto/schema/schema_internal.h"

#include <dlfcn.h>

static size_t hint_names;

const char *nearest_name(const char *name, const char *const *candidates, size_t n)
{
	typeof(nearest_name) *real = dlsym(RTLD_NEXT, "nearest_name");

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

/* The work that a status page adds to a dry run of N_SITES monitors for each customer. */
static size_t page_work(struct coordinator_kit *k, int n_customers, int n_sites)
{
	size_t work[2];

	for (size_t with_page = 0; with_page < 2; with_page++) {
		json_t *monitors = json_array(), *file = json_pack("{s:o}", "monitors", monitors);
		struct problems p = {0};

		for (int i = 0; i < n_customers; i++)
			provider_sites(monitors, i, n_sites, "");
		if (with_page)
			json_object_set_new(file, "status_pages",
				json_pack("[o]", page_naming(0, "site-", 40)));
		compared = 0;
		json_decref(provider_try(k, file, &p));
		work[with_page] = compared;
		assert_int_equal(p.total, 0);
	}
	return work[1] - work[0];
}

static void test_name_is_not_compared_with_each_monitor_of_the_file(void **state)
{
	size_t small = page_work(*state, 1, 40);

	assert_in_range(page_work(*state, 1, 400), 1, 2 * small);
	assert_in_range(page_work(*state, 10, 40), 1, 2 * small);
}

static void test_index_of_a_file_finds_what_a_search_finds(void **state)
{
	static const struct {
		const char *scope, *text, *target;
	} rows[] = {
		{"a", "shop", "a.example:1"},
		{"b", "shop", "b.example:1"},
		{NULL, "shop", NULL},
		{"a\nc", "shop", "a.example:1"},
		{NULL, "b/shop", "b.example:1"},
		{"b", "b/shop", "b.example:1"},
		{"a", "b/shop", NULL},
		{NULL, "crm-1", "a.example:1"},
		{"a", "crm-1", "a.example:1"},
		{"a", "twin", "twin.example:1"},
		{"a", "stored", "new.example:1"},
		{"a", "none", NULL},
	};
	struct coordinator_kit *k = *state;
	struct registry *r = k->c.registry;
	json_t *list = parsed(
		"[{'organization': 'a', 'name': 'shop', 'external_id': 'crm-1', 'tcp': 'a.example:1'},"
		" {'organization': 'b', 'name': 'shop', 'tcp': 'b.example:1', 'service': 'web'},"
		" {'organization': 'a', 'name': 'twin', 'external_id': 'twin', 'tcp': 'twin.example:1'},"
		" {'organization': 'a', 'name': 'stored', 'tcp': 'new.example:1', 'service': 'web'}]");
	char id[ID_TEXT_SIZE], a[] = "a", web[] = "web", *ids[] = {id, id}, *services[] = {web};
	struct problems p = {0};
	struct plan *plan;

	provider_apply(k,
		parsed("{'monitors': [{'organization': 'a', 'name': 'stored', 'tcp': 'old.example:1'}]}"));
	struct transaction *t = transaction_new(r, NULL);
	assert_int_equal(registry_plan(r, list, NULL, "", &plan, &p), 0);
	transaction_join(t, plan);
	transaction_enter(t);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct monitor *m =
			coverage_find_monitor(r, rows[i].scope, NULL, rows[i].text);

		assert_string_equal(m ? m->target : "-", rows[i].target ? rows[i].target : "-");
	}
	for (unsigned with = 0; with < 16 * plan->n; with++) {
		const struct coverage c = {.organization = with & 1 ? a : NULL,
			.monitors = {ids, with & 2 ? 2 : 0},
			.services = {services, with & 4 ? 1 : 0},
			.match = with & 8 ? COVERAGE_MATCH_ALL : COVERAGE_MATCH_ANY};
		size_t n = 0;

		id_format(&plan->item[with / 16].m.id, id);
		for (size_t i = 0; i < plan->n; i++)
			n += coverage_has(&c, &plan->item[i].m);
		assert_int_equal(coverage_each_staged(r, &c, NULL, NULL), n);
	}
	transaction_leave(t);
	transaction_free(t);
	json_decref(list);
}

static int n_parsed;

json_t *json_loads(const char *input, size_t flags, json_error_t *error)
{
	n_parsed += flags == JSON_DECODE_ANY;
	return json_loadb(input, strlen(input), flags, error);
}

static void test_plain_defaults_need_no_parser(void **state UNUSED)
{
	static const struct {
		const char *text;
		int n_parsed;
	} rows[] = {{"true", 0}, {"false", 0}, {"0", 0}, {"999999999999999999", 0}, {"\"\"", 0},
		{"\"30s\"", 0}, {"\"true\"", 0}, {"9223372036854775807", 1}, {"-1", 1}, {"1.5", 1},
		{"\"a\\\"b\"", 1}, {"\"a\\n\"", 1}, {"[\"*\"]", 1}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *expected = json_loads(rows[i].text, JSON_DECODE_ANY, NULL);

		n_parsed = 0;
		json_t *value = field_fallback(&(struct field){.fallback = rows[i].text});
		assert_true(json_equal(value, expected));
		assert_int_equal(n_parsed, rows[i].n_parsed);
		json_decref(value);
		json_decref(expected);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_invalid_monitor_causes_no_search_for_hints,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_hints_are_limited_but_the_first_errors_have_them, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_name_is_not_compared_with_each_monitor_of_the_file, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(test_index_of_a_file_finds_what_a_search_finds,
			provider_setup, provider_teardown),
		cmocka_unit_test(test_plain_defaults_need_no_parser),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
