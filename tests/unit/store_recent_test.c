// SPDX-License-Identifier: MIT
/*
 * The log and the staged results: what they write to the disk, and that each one is there exactly once after a crash at
 * any step. The tests set the wall clock. A crash is a copy of the store's files, which is what kill -9 leaves.
 */
#include "tests/unit/size.h"
#include "tests/unit/store_fixture.h"

#include "coordinator/store/history.h"
#include "coordinator/store/sqlite/archive.h"
#include "coordinator/store/sqlite/export.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "proto/base/file.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>

#define BEGIN_MS (INT64_C(1798000000) / DAY_S * DAY_MS)
#define RECENT   "results.db-log"
#define FROZEN   "results.db-log.old"
#define LEGACY   "results.db-recent"
#define PROBES   3

static int64_t wall_ms;

int64_t clock_wall_ms(void)
{
	return wall_ms;
}

static struct site {
	char folder[32];
	struct sqlite_store *store;
	int monitors, n; /* N results were acknowledged */
} site;

static const char *path_of(const char *store, const char *name)
{
	static char paths[2][96];
	static int turn;
	char *path = paths[turn ^= 1];

	snprintf(path, sizeof(paths[0]), "%s/%s/%s", site.folder, store, name);
	return path;
}

static struct sqlite_store *open_store(const char *store)
{
	char why[WHY_SIZE] = "";
	void *s;

	if (sqlite_backend.open(&s, &(struct store_place){.location = path_of(store, "")}, why))
		fail_msg("%s", why);
	return s;
}

static int setup(void **state UNUSED)
{
	wall_ms = BEGIN_MS;
	site = (struct site){.folder = "/tmp/qrecent.XXXXXX", .monitors = 4};
	assert_non_null(mkdtemp(site.folder));
	site.store = open_store("live");
	return 0;
}

static int teardown(void **state UNUSED)
{
	sqlite_close(site.store);
	fixture_remove_folder(site.folder);
	return 0;
}

/* Commits N results from the number FIRST on. Their documents are as long as those of HTTPS checks. */
static int commit(struct sqlite_store *s, int first, int n)
{
	struct store_batch *b = store_batch_new(NULL);
	char why[WHY_SIZE], document[900];

	for (int i = first; i < first + n; i++) {
		snprintf(document, sizeof(document),
			"{\"n\":%d,\"phases\":{\"total_us\":%d},\"detail\":\"%-750s\"}", i,
			20000 + i * 7919 % 9000, "status 200");
		store_add_result(b, &(struct store_result){.probe = id_of(1 + i % PROBES),
					    .boot = id_of(9),
					    .monitor = id_of(10 + i / PROBES % site.monitors),
					    .sequence = i / PROBES,
					    .started_wall_ms = BEGIN_MS + i * 500,
					    .verdict = VERDICT_UP,
					    .document = document});
	}
	int rc = sqlite_backend.commit(s, QUEUE_RESULTS, b, why);
	assert_int_equal(b->error, STORE_OK);
	store_batch_free(b);
	return rc;
}

static void add(int n)
{
	assert_int_equal(commit(site.store, site.n, n), 0);
	site.n += n;
}

/* One turn of the writer's housekeeping. Returns whether there is more to do. */
static bool tidy(struct sqlite_store *s)
{
	const struct retention week = {7 * DAY_MS, INT64_MAX};
	bool more = sqlite_backend.prune(s, QUEUE_RESULTS, expiry_at(&week, wall_ms));

	return sqlite_backend.roll_up(s, wall_ms) || more;
}

static void let_hours_pass(struct sqlite_store *s, int hours)
{
	wall_ms += hours * HOUR_MS;
	while (tidy(s))
		;
}

static int64_t number(const struct sqlite_store *s, const char *sql)
{
	return sqlite_number(s->db[QUEUE_RESULTS], "%s", sql);
}

/* The pages of results, and the history, have N results. */
static void assert_all(struct sqlite_store *s, int n)
{
	int64_t listed = 0, counted = 0;

	for (int m = 0; m < site.monitors; m++) {
		json_t *page = sqlite_backend.query(
			       s, &(struct query){.kind = QUERY_RESULTS,
					  .limit = 100000,
					  .results = {.monitor = id_of(10 + m),
						  .to_wall_ms = INT64_MAX,
						  .after_started_wall_ms = INT64_MAX}}),
		       *days = sqlite_backend.query(
			       s, &(struct query){.kind = QUERY_HISTORY,
					  .history = {.monitor = id_of(10 + m),
						  .from_wall_s = BEGIN_MS / 1000,
						  .to_wall_s = BEGIN_MS / 1000 + 2 * DAY_S,
						  .step_s = DAY_S}});
		listed += (int64_t)json_array_size(page);
		for (size_t i = 0; i < json_array_size(days); i++)
			counted += json_integer_value(
				json_object_get(json_array_get(days, i), "count"));
		json_decref(page);
		json_decref(days);
	}
	assert_int_equal(listed, n);
	assert_int_equal(counted, n);
}

static void copy_file(const char *from, const char *to, const char *name)
{
	struct buf content;

	buf_init(&content, 1 << 26);
	(void)unlink(path_of(to, name));
	if (file_read(path_of(from, name), 0, &content) == 0)
		assert_int_equal(file_create(path_of(to, name), buf_text(&content),
					 content.size_bytes, 0600),
			0);
	buf_clear(&content);
}

/* Leaves in the store "crashed" what a crash would leave now. */
static void crash(void)
{
	static const char *const files[] = {"state.key", "state.db", "state.db-wal", "results.db",
		"results.db-wal", RECENT, FROZEN};

	(void)mkdir(path_of("crashed", ""), 0700);
	(void)unlink(path_of("crashed", RECENT_DAMAGED));
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		copy_file("live", "crashed", files[i]);
}

/* The store "crashed" has N results, also when a probe repeats the last ones, and when all are packed. */
static void assert_recovers(int n)
{
	int64_t before_ms = wall_ms;
	struct sqlite_store *s = open_store("crashed");

	assert_null(sqlite_damage(s));
	assert_all(s, n);
	assert_int_equal(commit(s, n - 10, 12), 0);
	let_hours_pass(s, 2);
	assert_all(s, n + 2);
	assert_int_equal(number(s, "SELECT sum(n) FROM pack"), n + 2);
	sqlite_close(s);
	wall_ms = before_ms;
}

static void flush(struct sqlite_store *s)
{
	char why[WHY_SIZE];

	assert_int_equal(recent_flush(s, why), SQLITE_OK);
}

/* Opens the store "crashed" as a version that knows only rows, and ignores the log. */
static struct sqlite_store *open_as_older(void)
{
	(void)unlink(path_of("crashed", RECENT));
	struct sqlite_store *older = open_store("crashed");
	older->recent.loaded = false;
	recent_close(older);
	copy_file("live", "crashed", RECENT);
	return older;
}

static void damage(const char *name, int64_t at)
{
	FILE *file = fopen(path_of("crashed", name), "r+");

	assert_true(fseek(file, at, SEEK_SET) == 0 && fputs("bad", file) >= 0 && fclose(file) == 0);
}

/* ---- tests */

static int64_t take_pages_written(void)
{
	int pages, highest;

	(void)sqlite3_db_status(
		site.store->db[QUEUE_RESULTS], SQLITE_DBSTATUS_CACHE_WRITE, &pages, &highest, 1);
	return pages;
}

/* Counts each page of SQLite's log twice, for its checkpoint. The kernel writes the last page and the inode of our log every 30 s. */
static void a_result_writes_little_at_every_size(void **state UNUSED)
{
	const int sizes[] = {40, test_size(250, 10000)};

	for (size_t k = 0; k < ARRAY_LEN(sizes); k++) {
		int64_t bytes = 120 * 8192;
		int before = site.n;
		site.monitors = sizes[k];
		(void)take_pages_written();
		for (int i = 0; i < 7200; i++, wall_ms += 500) {
			int64_t had_bytes = site.store->recent.size_bytes;
			add(site.monitors / 40);
			int64_t has_bytes = site.store->recent.size_bytes;
			bytes += has_bytes > had_bytes ? has_bytes - had_bytes : has_bytes;
		}
		assert_int_equal(number(site.store, "SELECT count(*) FROM result"), 0);
		let_hours_pass(site.store, 1);
		bytes += 2 * 4096 * take_pages_written();
		assert_in_range(bytes / (site.n - before), 1, 1000);
		assert_int_equal(number(site.store, "SELECT sum(n) FROM pack"), site.n);
		assert_int_equal(number(site.store, "SELECT count(*) FROM packed"), PROBES);
	}
}

static void a_result_is_visible_at_once_and_stored_once(void **state UNUSED)
{
	for (int i = 0; i < 9; i++) {
		add(1);
		assert_int_equal(commit(site.store, 0, site.n), 0);
		assert_all(site.store, site.n);
	}
	assert_int_equal(commit(site.store, 12, 3), 0); /* a probe sends the newest ones first */
	add(9);
	assert_all(site.store, site.n);
	assert_int_equal(number(site.store, "SELECT count(*) FROM result"), 0);
}

/* The hour begins with rows, because of a restart, and results go on arriving during its pass. */
static void a_crash_at_any_step_of_the_packing_loses_nothing(void **state UNUSED)
{
	int steps = 0;

	add(24);
	sqlite_close(site.store);
	site.store = open_store("live");
	site.monitors = 40;
	add(1700); /* two buckets, which are staged in separate transactions */
	wall_ms += HOUR_MS;
	while (tidy(site.store)) {
		crash();
		assert_recovers(site.n);
		add(1);
		assert_all(site.store, site.n);
		steps++;
	}
	assert_in_range(steps, 3, 10);
	assert_int_equal(number(site.store, "SELECT sum(n) FROM pack"), 1724);
}

static void a_few_minutes_are_not_packed(void **state UNUSED)
{
	wall_ms += HOUR_MS - 60000;
	add(3);
	wall_ms += HOUR_MS / 2 - 1;
	let_hours_pass(site.store, 0);
	assert_int_equal(number(site.store, "SELECT count(*) FROM pack"), 0);
	wall_ms++;
	let_hours_pass(site.store, 0);
	assert_int_equal(number(site.store, "SELECT sum(n) FROM pack"), 3);
}

static void a_stop_during_the_packing_loses_nothing(void **state UNUSED)
{
	add(700);
	wall_ms += HOUR_MS;
	assert_true(tidy(site.store));
	sqlite_close(site.store);
	site.store = open_store("live");
	crash();
	assert_recovers(site.n);
}

static void a_crash_before_the_file_is_deleted_repeats_nothing(void **state UNUSED)
{
	assert_int_equal(mkdir(path_of("saved", ""), 0700), 0);
	for (int packed = 0; packed < 2; packed++) {
		add(30);
		copy_file("live", "saved", RECENT);
		let_hours_pass(site.store, packed);
		flush(site.store);
		crash();
		assert_int_equal(rename(path_of("saved", RECENT), path_of("crashed", FROZEN)), 0);
		assert_recovers(site.n);
	}
}

static void a_torn_record_costs_only_itself(void **state UNUSED)
{
	add(20);
	int64_t whole_bytes = site.store->recent.size_bytes;
	add(1);
	for (int more = 1; more < 50; more += 20) {
		crash();
		assert_int_equal(truncate(path_of("crashed", RECENT), whole_bytes + more), 0);
		if (more > 40) /* a power cut leaves zeros */
			assert_int_equal(
				truncate(path_of("crashed", RECENT), whole_bytes + 4096), 0);
		assert_recovers(20);
	}
}

static void damage_costs_one_report_and_is_reported(void **state UNUSED)
{
	static const int offsets[] = {
		0, 4, 6, 10, 40}; /* magic, version, size, checksum, content */
	char why[WHY_SIZE];
	int64_t n;

	add(20);
	int64_t second_at = site.store->recent.size_bytes;
	add(3);
	add(10);
	for (size_t i = 0; i < ARRAY_LEN(offsets); i++) {
		crash();
		assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), 0);
		damage(RECENT, second_at + offsets[i]);
		assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), -1);
		assert_int_equal(n, 30);
		struct sqlite_store *s = open_store("crashed");
		let_hours_pass(s, 0);
		assert_all(s, 30);
		assert_non_null(sqlite_damage(s));
		assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), 0);
		sqlite_close(s);
	}
	flush(site.store);
	assert_int_equal(
		sqlite_run(site.store->db[QUEUE_RESULTS], "UPDATE staged SET content = x'00'"),
		SQLITE_OK);
	add(5);
	let_hours_pass(site.store, 1);
	assert_all(site.store, 5);
	assert_non_null(sqlite_damage(site.store));
}

/* Puts a sample of the fuzzer's corpus into the store "crashed". Each has the first 24 results of commit(), and must never change. */
static void place_sample(const char *sample, const char *name)
{
	struct buf content;

	buf_init(&content, 1 << 20);
	assert_int_equal(file_read(sample, 0, &content), 0);
	assert_int_equal(
		file_create(path_of("crashed", name), content.data, content.size_bytes, 0600), 0);
	buf_clear(&content);
}

static void the_logs_of_all_versions_open(void **state UNUSED)
{
	crash();
	place_sample("tests/fuzz/corpus/recent/version-1", RECENT);
	assert_recovers(24);
	crash();
	place_sample("tests/fuzz/corpus/recent/0.5.0", LEGACY);
	assert_recovers(24);
	assert_int_equal(access(path_of("crashed", LEGACY), F_OK), -1);

	crash();
	place_sample("tests/fuzz/corpus/recent/0.5.0", LEGACY);
	damage(LEGACY, 200);
	struct sqlite_store *s = open_store("crashed");
	assert_all(s, 23);
	assert_non_null(sqlite_damage(s));
	sqlite_close(s);

	add(30); /* after a rollback, the probes have repeated results of our log to 0.5.0 */
	crash();
	place_sample("tests/fuzz/corpus/recent/0.5.0", LEGACY);
	assert_recovers(30);
}

/* 0.5.0 has packed the first monitor from its log, and has noted no sequence numbers yet. */
static void a_pass_that_0_5_0_began_is_completed(void **state UNUSED)
{
	assert_int_equal(commit(site.store, 0, PROBES), 0);
	assert_int_equal(commit(site.store, 12, PROBES), 0);
	let_hours_pass(site.store, 1);
	assert_int_equal(
		sqlite_run(site.store->db[QUEUE_RESULTS],
			"DELETE FROM packed; UPDATE sqlite_sequence SET seq = 24 WHERE name = 'result';"
			"UPDATE roll SET done = 0, reached = 24, top = 24, monitor = (SELECT monitor FROM pack)"),
		SQLITE_OK);
	crash();
	place_sample("tests/fuzz/corpus/recent/0.5.0", LEGACY);
	assert_recovers(24);
}

/* An older version knows only rows. It finds all results after a stop, and what it adds or prunes after a crash displaces none. */
static void an_older_version_can_run_meanwhile(void **state UNUSED)
{
	add(12);
	flush(site.store);
	add(8);
	for (int stops = 0; stops < 2; stops++) {
		crash();
		struct sqlite_store *older = open_as_older();
		sqlite_prune_unused(older, &(struct expiry){0});
		assert_int_equal(commit(older, 15, 15), 0);
		assert_int_equal(sqlite_run(older->db[QUEUE_RESULTS],
					 "UPDATE staging SET published = -published"),
			SQLITE_OK);
		let_hours_pass(older, 1); /* it does not see the staged results */
		assert_int_equal(sqlite_run(older->db[QUEUE_RESULTS],
					 "UPDATE staging SET published = -published"),
			SQLITE_OK);
		sqlite_close(older);
		if (stops)
			sqlite_close(open_store("crashed"));
		assert_recovers(30);
	}
	sqlite_close(site.store);
	assert_int_equal(access(path_of("live", RECENT), F_OK), -1);
	site.store = open_store("live");
	assert_all(site.store, 20);
}

static void a_backup_and_an_export_have_the_recent_results(void **state UNUSED)
{
	char why[WHY_SIZE];
	void *export;

	add(700);
	for (int in_pass = 0; in_pass < 3; in_pass++) {
		crash();
		archive_remove(path_of("crashed", "results.db"));
		(void)unlink(path_of("crashed", RECENT));
		(void)unlink(path_of("crashed", FROZEN));
		assert_int_equal(archive_copy(path_of("live", "results.db"),
					 path_of("crashed", "results.db"), why),
			0);
		assert_recovers(site.n);
		wall_ms += HOUR_MS;
		assert_true(tidy(site.store));
	}
	let_hours_pass(site.store, 0);
	add(5);
	crash();
	assert_int_equal(sqlite_export_open(&export, path_of("crashed", ""), why), 0);
	assert_int_equal(number(export, "SELECT count(*) FROM result"), 5);
	sqlite_close(export);
}

static void count_result(void *n, const struct packed_result *r UNUSED)
{
	++*(int *)n;
}

static void a_reader_sees_a_result_once_while_it_is_staged(void **state UNUSED)
{
	const struct id monitor = id_of(10);
	struct recent_view view;
	int n = 0;

	add(12);
	assert_int_equal(recent_view_open(&view, site.store, &monitor), SQLITE_OK);
	flush(site.store);
	int rc = recent_view_read(
		&view, &(struct recent_reader){0, INT64_MAX, count_result, NULL, &n});
	assert_int_equal(sqlite_end(view.db, rc), SQLITE_OK);
	recent_view_close(&view);
	assert_int_equal(n, PROBES);
}

static void a_deleted_log_loses_nothing(void **state UNUSED)
{
	add(20);
	assert_int_equal(unlink(path_of("live", RECENT)), 0);
	add(1);
	add(1);
	crash();
	assert_recovers(22);
}

static void old_results_with_high_numbers_take_no_younger_ones(void **state UNUSED)
{
	add(6);
	wall_ms += HOUR_MS / 2;
	add(6);
	crash();
	struct sqlite_store *s = open_as_older();
	wall_ms += DAY_MS;
	assert_int_equal(commit(s, 12, 12), 0);
	let_hours_pass(s, 2);
	sqlite_close(s);
	s = open_store("crashed");
	let_hours_pass(s, 0);
	wall_ms = BEGIN_MS + 7 * DAY_MS + HOUR_MS / 4;
	let_hours_pass(s, 0);
	assert_all(s, 24);
	let_hours_pass(s, 25);
	assert_int_equal(number(s, "SELECT count(*) FROM pack"), 0);
	sqlite_close(s);
}

static void the_oldest_result_keeps_its_age(void **state UNUSED)
{
	struct results_room room;

	add(12);
	wall_ms += HOUR_MS - 1;
	add(12);
	wall_ms++;
	do {
		sqlite_measure_results(site.store, &room);
		assert_int_equal(room.oldest_wall_ms, BEGIN_MS);
	} while (tidy(site.store));
}

/* The range of the staged results lies within that of the rows around them. */
static void a_repeat_is_known_after_rows_and_staged_results_mixed(void **state UNUSED)
{
	crash();
	for (int i = 0; i < 3; i++) {
		struct sqlite_store *s = i == 1 ? open_store("crashed") : open_as_older();
		assert_int_equal(commit(s, 12 * i, 12), 0);
		let_hours_pass(s, i == 2 ? 2 : 0);
		sqlite_close(s);
	}
	assert_recovers(36);
}

static void a_failed_write_is_not_acknowledged(void **state UNUSED)
{
	struct rlimit old;

	add(20);
	signal(SIGXFSZ, SIG_IGN);
	assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
	rlim_t room = (rlim_t)site.store->recent.size_bytes + 30;
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){room, old.rlim_max}), 0);
	int rc = commit(site.store, site.n, 3);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
	assert_int_equal(rc, -1);
	assert_all(site.store, 20);
	add(3);
	crash();
	assert_recovers(23);
}

static void many_staged_results_are_counted_and_packed(void **state UNUSED)
{
	struct archive_results found;
	char why[WHY_SIZE];

	while (recent_are_few(site.store))
		add(1000);
	crash();
	sqlite_close(site.store);
	assert_int_equal(archive_read_results(path_of("live", ""), &found, why), 0);
	assert_int_equal(found.results, site.n);
	site.store = open_store("crashed");
	assert_int_equal(recent_settle(site.store, why), SQLITE_OK);
	assert_int_equal(number(site.store, "SELECT sum(n) FROM pack"), site.n);
}

/* The backup is newer, and has summed up an hour that is still staged here. */
static void a_restore_does_not_count_a_staged_hour_twice(void **state UNUSED)
{
	char why[WHY_SIZE];

	add(24);
	flush(site.store);
	crash();
	let_hours_pass(site.store, 1);
	assert_int_equal(archive_add_history(path_of("live", "results.db"),
				 path_of("crashed", "results.db"), wall_ms, why),
		0);
	assert_recovers(24);
}

static void unused_numbers_go_and_those_of_recent_results_stay(void **state UNUSED)
{
	add(PROBES);
	let_hours_pass(site.store, 1);
	wall_ms += 8 * DAY_MS;
	add(PROBES); /* of another monitor */
	let_hours_pass(site.store, 0);
	assert_int_equal(number(site.store, "SELECT count(*) FROM pack"), 0);
	assert_int_equal(number(site.store, "SELECT count(*) FROM ident"), PROBES + 2);
	let_hours_pass(site.store, 1);
	let_hours_pass(site.store, 8 * 24);
	assert_int_equal(number(site.store, "SELECT count(*) FROM ident"), 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_result_writes_little_at_every_size),
		TEST(a_result_is_visible_at_once_and_stored_once),
		TEST(a_crash_at_any_step_of_the_packing_loses_nothing),
		TEST(a_few_minutes_are_not_packed),
		TEST(a_stop_during_the_packing_loses_nothing),
		TEST(a_crash_before_the_file_is_deleted_repeats_nothing),
		TEST(a_torn_record_costs_only_itself),
		TEST(damage_costs_one_report_and_is_reported),
		TEST(the_logs_of_all_versions_open),
		TEST(a_pass_that_0_5_0_began_is_completed),
		TEST(an_older_version_can_run_meanwhile),
		TEST(a_backup_and_an_export_have_the_recent_results),
		TEST(a_reader_sees_a_result_once_while_it_is_staged),
		TEST(a_deleted_log_loses_nothing),
		TEST(old_results_with_high_numbers_take_no_younger_ones),
		TEST(the_oldest_result_keeps_its_age),
		TEST(a_repeat_is_known_after_rows_and_staged_results_mixed),
		TEST(a_failed_write_is_not_acknowledged),
		TEST(many_staged_results_are_counted_and_packed),
		TEST(a_restore_does_not_count_a_staged_hour_twice),
		TEST(unused_numbers_go_and_those_of_recent_results_stay),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
