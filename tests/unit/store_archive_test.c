// SPDX-License-Identifier: MIT
/* The history in backups of a store on SQLite, and damage that is found in any of its tables. */
#include "tests/unit/store_fixture.h"

#include "coordinator/store/history.h"
#include "coordinator/store/sqlite/archive.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "coordinator/store/verifier.h"

#include <fcntl.h>

#define TODAY_S (clock_wall_ms() / 1000 / DAY_S * DAY_S)

struct place {
	char folder[32], results[64];
	struct sqlite_store *store;
};

static void open_place(struct place *p)
{
	char why[WHY_SIZE] = "";
	void *backend;

	if (!p->folder[0]) {
		snprintf(p->folder, sizeof(p->folder), "/tmp/qstore.XXXXXX");
		assert_non_null(mkdtemp(p->folder));
		snprintf(p->results, sizeof(p->results), "%s/results.db", p->folder);
	}
	if (sqlite_backend.open(&backend, &(struct store_place){.location = p->folder}, why) == -1)
		fail_msg("%s", why);
	p->store = backend;
}

static void remove_place(struct place *p)
{
	sqlite_close(p->store);
	fixture_remove_folder(p->folder);
}

/* One result that has failed for REASON. */
static void add(struct place *p, int64_t wall_s, const char *reason)
{
	char why[WHY_SIZE], document[80];
	struct store_batch *b = store_batch_new(NULL);

	snprintf(document, sizeof(document), "{\"reason\":\"%s\"}", reason);
	store_add_result(b, &(struct store_result){.probe = id_of(1),
				    .boot = id_of(2),
				    .monitor = id_of(3),
				    .sequence = wall_s,
				    .started_wall_ms = wall_s * 1000,
				    .verdict = VERDICT_DOWN,
				    .document = document});
	assert_int_equal(sqlite_commit(p->store, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
}

static void roll_up(struct place *p)
{
	while (sqlite_roll_up(p->store, clock_wall_ms() + HOUR_MS))
		;
}

static int64_t count(struct place *p, int64_t day_s, int64_t step_s, const char *reason)
{
	const struct history_filter filter = {.monitor = id_of(3),
		.from_wall_s = day_s,
		.to_wall_s = day_s + DAY_S,
		.step_s = step_s};
	json_t *list = sqlite_query_history(p->store, &filter), *row;
	int64_t n = 0;
	size_t i;

	assert_non_null(list);
	json_array_foreach (list, i, row)
		n += json_integer_value(json_object_get(json_object_get(row, "reasons"), reason));
	json_decref(list);
	return n;
}

/* The own file began anew on the day of the backup, so it has other numbers for reasons, and a part of that day. */
static void history_of_a_backup_is_added_once(void **state)
{
	const int64_t day_s = TODAY_S - 2 * DAY_S, old_s = day_s - 500 * DAY_S;
	struct place lost = {0}, own = {0};
	char why[WHY_SIZE], backup[64];

	(void)state;
	open_place(&lost);
	open_place(&own);
	snprintf(backup, sizeof(backup), "%s/history.db", lost.folder);
	assert_int_equal(archive_copy_history(lost.results, backup, why), 1);
	add(&lost, old_s, "tcp.refused");
	add(&lost, day_s, "tcp.refused");
	add(&lost, day_s + 5 * HOUR_S, "dns.timeout");
	add(&lost, day_s + 6 * HOUR_S, "dns.timeout");
	roll_up(&lost);
	assert_int_equal(archive_copy_history(lost.results, backup, why), 0);
	add(&own, day_s + 5 * HOUR_S, "dns.timeout");
	roll_up(&own);
	add(&own, day_s + 6 * HOUR_S, "dns.timeout"); /* is not summed up */
	for (int round = 0; round < 2; round++) {
		sqlite_close(own.store);
		if (archive_add_history(backup, own.results, clock_wall_ms(), why) == -1)
			fail_msg("%s", why);
		open_place(&own);
		for (int64_t step_s = HOUR_S; step_s <= DAY_S; step_s *= 24) {
			assert_int_equal(count(&own, day_s, step_s, "tcp.refused"), 1);
			assert_int_equal(count(&own, day_s, step_s, "dns.timeout"), 2);
		}
		assert_int_equal(count(&own, old_s, DAY_S, "tcp.refused"), 1);
	}
	remove_place(&lost);
	remove_place(&own);
}

/* ---- damage */

static void assert_damage(struct place *p, const char *table)
{
	struct verification v = {0};
	char words[100];

	assert_int_equal(sqlite_verify(p->store, &v), 0);
	snprintf(words, sizeof(words), "the table %s of", table ? table : "");
	if (table ? !strstr(v.damage, words) : v.damage[0] != '\0')
		fail_msg("expected damage in %s, found \"%s\"", table ? table : "no table",
			v.damage);
}

static void flip_byte(int fd, off_t at)
{
	uint8_t byte;

	assert_int_equal(pread(fd, &byte, 1, at), 1);
	byte ^= 0xff;
	assert_int_equal(pwrite(fd, &byte, 1, at), 1);
}

/* Damages the first page of each table and index in turn. */
static void damage_each_tree(struct place *p, enum queue_kind queue)
{
	sqlite3 *db = p->store->db[queue];
	int64_t page_bytes = sqlite_number(db, "PRAGMA page_size");
	int fd = open(sqlite3_db_filename(db, "main"), O_RDWR | O_CLOEXEC), n = 0;
	sqlite3_stmt *trees;

	assert_int_equal(sqlite_run(db, "PRAGMA wal_checkpoint(TRUNCATE)"), SQLITE_OK);
	assert_int_equal(sqlite3_prepare_v2(db,
				 "SELECT tbl_name, rootpage FROM sqlite_schema WHERE rootpage > 0",
				 -1, &trees, NULL),
		SQLITE_OK);
	for (; sqlite3_step(trees) == SQLITE_ROW; n++) {
		off_t at = (sqlite3_column_int64(trees, 1) - 1) * page_bytes;
		flip_byte(fd, at);
		assert_damage(p, (const char *)sqlite3_column_text(trees, 0));
		flip_byte(fd, at);
	}
	sqlite3_finalize(trees);
	close(fd);
	assert_true(n > 10);
}

static void damage_is_found_in_each_table(void **state)
{
	struct place p = {0};

	(void)state;
	open_place(&p);
	add(&p, TODAY_S - DAY_S, "tcp.refused");
	roll_up(&p);
	damage_each_tree(&p, QUEUE_STATE);
	damage_each_tree(&p, QUEUE_RESULTS);
	assert_damage(&p, NULL);
	assert_int_equal(sqlite_run(p.store->db[QUEUE_RESULTS],
				 "UPDATE pack SET content = substr(content, 1, 5)"),
		SQLITE_OK);
	assert_damage(&p, "pack");
	assert_int_equal(sqlite_run(p.store->db[QUEUE_RESULTS],
				 "UPDATE rollup SET counts = x'80' WHERE daily"),
		SQLITE_OK);
	assert_damage(&p, "rollup");
	remove_place(&p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(history_of_a_backup_is_added_once),
		cmocka_unit_test(damage_is_found_in_each_table),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
