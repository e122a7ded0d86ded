// SPDX-License-Identifier: MIT
/* The store "memory:" beyond store_conformance_test.c: no file, a bound, shared connections. And SQLite's query plans. */
#include "tests/unit/store_fixture.h"
#include "tests/unit/alert_kit.h"
#include "tests/unit/store_plans.h"

#include "coordinator/store/sqlite/sqlite.h"

static int setup(void **state)
{
	char why[WHY_SIZE] = "";
	return memory_backend.open(state, &(struct store_place){.location = ""}, why);
}

static int teardown(void **state)
{
	memory_backend.close(*state);
	return 0;
}

static void nothing_goes_to_a_file(void **state)
{
	const struct sqlite_store *s = *state;
	for (int queue = 0; queue < QUEUE_COUNT; queue++) {
		assert_string_equal(sqlite3_db_filename(s->db[queue], "main"), "");
		assert_int_equal(sqlite_number(s->db[queue], "PRAGMA temp_store"), 2);
		assert_int_equal(sqlite_number(s->db[queue],
					 "SELECT journal_mode = 'memory' FROM pragma_journal_mode"),
			1);
	}
}

static void commit_results(void *backend, int boot, int n)
{
	struct store_batch *b = store_batch_new(NULL);
	struct store_result r = {
		.probe = id_of(1), .boot = id_of(boot), .monitor = id_of(2), .document = "{}"};
	char why[WHY_SIZE];
	for (r.sequence = 1; r.sequence <= n; r.sequence++)
		store_add_result(b, &r);
	assert_int_equal(memory_backend.commit(backend, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
}

static void only_the_newest_results_are_kept(void **state)
{
	sqlite3 *db = ((struct sqlite_store *)*state)->db[QUEUE_RESULTS];
	commit_results(*state, 1, 7);
	commit_results(*state, 2, 19999);
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM result"), 20000);
	commit_results(*state, 3, 1);
	assert_int_equal(sqlite_number(db, "SELECT min(id) FROM result"), 8);
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM received"), 0);
	assert_false(memory_backend.prune(*state, QUEUE_RESULTS,
		&(struct expiry){.results_wall_ms = clock_wall_ms() - 1, .size_bytes = 1}));
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM result"), 20000);
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM ident"), 3); /* without boot 1 */
}

#define BATCHES 100
#define EVENTS  50

static void readers_see_only_whole_batches(void **state)
{
	struct fixture *f = fixture_new("memory:");
	json_t *document = json_object();
	(void)state;
	for (int i = 0; i < BATCHES; i++) {
		struct store_batch *b = store_batch_new(f->store);
		for (int k = 0; k < EVENTS; k++)
			kit_add_event(b, NULL, 1, document);
		store_submit(f->store, b, STORE_OR_FAIL, NULL, NULL);
	}
	for (int64_t last = 0; last < BATCHES * EVENTS; last = store_last_sequence(f->store))
		assert_int_equal(last % EVENTS, 0);
	json_decref(document);
	fixture_free(f);
}

static void queries_of_an_organization_use_its_index(void **state)
{
	assert_plans(memory_backend.start_reader(*state), "EXPLAIN QUERY PLAN", 3,
		"event USING INTEGER PRIMARY KEY");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(nothing_goes_to_a_file, setup, teardown),
		cmocka_unit_test_setup_teardown(only_the_newest_results_are_kept, setup, teardown),
		cmocka_unit_test(readers_see_only_whole_batches),
		cmocka_unit_test_setup_teardown(
			queries_of_an_organization_use_its_index, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
