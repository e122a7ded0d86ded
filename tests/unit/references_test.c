// SPDX-License-Identifier: MIT
/* The index of references follows the monitors, and finds what a search of all monitors finds. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/references.h"
#include "proto/base/mem.h"

#define MONITOR(name, more)                                                                        \
	"{\"name\": \"" name "\", \"http\": \"https://" name ".example/\"" more "}"
#define SHOP ", \"service\": \"shop\""
#define PROD ", \"labels\": {\"env\": \"prod\", \"tier\": \"prod\"}"

static void test_index_follows_changes(void **state)
{
	struct world *w = *state;

	commit(w, "[" MONITOR("a", SHOP PROD) "," MONITOR("b", SHOP ", \"parents\": [\"a\"]") "]");
	assert_int_equal(references_count(w->registry, REFERENT_SERVICE, "shop"), 2);
	assert_int_equal(references_count(w->registry, REFERENT_SERVICE, "shop "), 2);
	assert_int_equal(references_count(w->registry, REFERENT_LABEL, "prod"), 1);
	assert_int_equal(references_count(w->registry, REFERENT_LABEL, "shop"), 0);
	assert_string_equal(
		references_first(w->registry, REFERENT_PARENT, "a")->entry->m.name, "b");
	commit(w, "[" MONITOR("b", PROD) "]");
	assert_null(references_first(w->registry, REFERENT_PARENT, "a"));
	assert_int_equal(references_count(w->registry, REFERENT_LABEL, "prod"), 2);
	assert_int_equal(registry_remove_monitor(w->registry, &monitor(w, "a")->id, on_done, w), 0);
	settle(w);
	assert_null(references_first(w->registry, REFERENT_SERVICE, "shop"));
	assert_int_equal(references_count(w->registry, REFERENT_ORGANIZATION, "default"), 1);
}

/* Every combination of selectors, which overlap and repeat names. */
static void test_coverage_counts_each_monitor_once(void **state)
{
	struct world *w = *state;
	char id[ID_TEXT_SIZE], shop[] = "shop", spaced[] = "shop ", env[] = "env", prod[] = "prod",
			       acme[] = "acme";
	char *ids[] = {id, id}, *services[] = {shop, spaced};
	struct pair label = {.name = env, .value = prod};

	commit(w, "[" MONITOR("a", SHOP PROD) "," MONITOR("b", SHOP) "," MONITOR(
			  "c", PROD) "," MONITOR("d",
			  ", \"labels\": {\"tier\": \"prod\"}") "," MONITOR("e",
			  SHOP PROD ", \"organization\": \"acme\"") "]");
	for (const struct registered *named = NULL;
		(named = registry_follow_monitor(w->registry, named));) {
		id_format(&named->m.id, id);
		for (unsigned with = 0; with < 32; with++) {
			const struct coverage c = {.organization = with & 1 ? acme : NULL,
				.monitors = {.item = ids, .n = with & 2 ? 2 : 0},
				.services = {.item = services, .n = with & 4 ? 2 : 0},
				.labels = {.item = &label, .n = with & 8 ? 1 : 0},
				.match = with & 16 ? COVERAGE_MATCH_ALL : COVERAGE_MATCH_ANY};
			size_t n = 0;

			for (const struct registered *e = NULL;
				(e = registry_follow_monitor(w->registry, e));)
				n += coverage_has(&c, &e->m);
			assert_int_equal(coverage_each(w->registry, &c, NULL, NULL), n);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_index_follows_changes, setup, teardown),
		cmocka_unit_test_setup_teardown(
			test_coverage_counts_each_monitor_once, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
