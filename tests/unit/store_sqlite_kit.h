// SPDX-License-Identifier: MIT
/* A store on SQLite in a temporary folder, and what its tests write and count. */
#ifndef TESTS_UNIT_STORE_SQLITE_KIT_H
#define TESTS_UNIT_STORE_SQLITE_KIT_H

#include "tests/unit/store_fixture.h"

#include "coordinator/store/sqlite/sqlite.h"

static int setup(void **state)
{
	*state = fixture_new("sqlite:FOLDER");
	return 0;
}

static int teardown(void **state)
{
	fixture_free(*state);
	return 0;
}

static void put(struct fixture *f, struct store_batch *b, int n, const char *text)
{
	struct id id = id_of(n);
	json_t *document = json_pack("{s:s}", "text", text);
	(void)f;
	store_put(b, STORE_MONITOR, &id, text, document);
	json_decref(document);
}

static void add_result(struct store_batch *b, int64_t sequence, const char *document)
{
	struct store_result r = {.probe = id_of(1),
		.boot = id_of(2),
		.monitor = id_of(3),
		.sequence = sequence,
		.started_wall_ms = 1000 + sequence,
		.document = document};
	store_add_result(b, &r);
}

static void count_object(void *arg, const struct id *id, const json_t *document)
{
	(void)id;
	assert_non_null(json_object_get(document, "text"));
	++*(int *)arg;
}

static int count_objects(struct fixture *f)
{
	int n = 0;
	assert_int_equal(store_each(f->store, STORE_MONITOR, count_object, &n), 0);
	return n;
}

static size_t list_size(struct fixture *f)
{
	f->lists = 0;
	fixture_wait_count(f, &f->lists, 1);
	assert_int_equal(f->list_error, STORE_OK);
	return json_array_size(f->list);
}

static size_t count_results(struct fixture *f)
{
	struct id monitor = id_of(3);
	store_query_results(f->store, &(struct result_filter){.monitor = monitor, .limit = 10000},
		fixture_on_list, f);
	return list_size(f);
}

static sqlite3 *open_file(const char *path)
{
	sqlite3 *db;
	assert_int_equal(sqlite3_open(path, &db), SQLITE_OK);
	sqlite3_busy_timeout(db, 30000); /* the threads of the store may hold a lock just now */
	return db;
}

static void assert_sound(const char *path)
{
	sqlite3_stmt *stmt;
	sqlite3 *db = open_file(path);
	assert_int_equal(
		sqlite3_prepare_v2(db, "PRAGMA integrity_check", -1, &stmt, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_step(stmt), SQLITE_ROW);
	assert_string_equal((const char *)sqlite3_column_text(stmt, 0), "ok");
	sqlite3_finalize(stmt);
	sqlite3_close(db);
}

#endif
