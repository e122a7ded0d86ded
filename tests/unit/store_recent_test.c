// SPDX-License-Identifier: MIT
/*
 * The recent results of a small installation: what they write to the disk, and that each one is there exactly once after a crash at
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
#define RECENT   "results.db" RECENT_SUFFIX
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
	static const char *const files[] = {
		"state.key", "state.db", "state.db-wal", "results.db", "results.db-wal", RECENT};

	(void)mkdir(path_of("crashed", ""), 0700);
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		copy_file("live", "crashed", files[i]);
}

/* The store "crashed" has N results, also when a probe repeats the last ones, and when all are packed. */
static void assert_recovers(int n)
{
	int64_t before_ms = wall_ms;
	struct sqlite_store *s = open_store("crashed");

	assert_all(s, n);
	assert_int_equal(commit(s, n - 10, 12), 0);
	let_hours_pass(s, 2);
	assert_all(s, n + 2);
	assert_int_equal(number(s, "SELECT sum(n) FROM pack"), n + 2);
	sqlite_close(s);
	wall_ms = before_ms;
}

/* ---- tests */

/*
 * Counts each page of SQLite's log twice, for its checkpoint. The kernel writes the file's last page and its inode every 30 s. The
 * limit leaves room, within 400 MB a day, for state.db and for the roll-ups of a store that is years old.
 */
static void forty_monitors_write_little(void **state UNUSED)
{
	int hours = test_size(1, 25), pages, highest;
	int64_t bytes = 0;

	site.monitors = 40;
	(void)sqlite3_db_status(
		site.store->db[QUEUE_RESULTS], SQLITE_DBSTATUS_CACHE_WRITE, &pages, &highest, 1);
	for (int minute = 0; minute < 60 * hours; minute++) {
		int64_t size_bytes = site.store->recent.size_bytes;
		for (int i = 0; i < 120; i++, wall_ms += 500)
			add(1);
		bytes += site.store->recent.size_bytes - size_bytes + 2 * 8192;
		let_hours_pass(site.store, 0);
	}
	(void)sqlite3_db_status(
		site.store->db[QUEUE_RESULTS], SQLITE_DBSTATUS_CACHE_WRITE, &pages, &highest, 1);
	bytes += 2 * 4096 * (int64_t)pages;
	printf("the results of 40 HTTPS monitors write %.0f MB a day\n",
		(double)bytes * 24 / hours / 1e6);
	assert_in_range(bytes * 24 / hours, 1, 250000000);
	assert_int_equal(number(site.store, "SELECT sum(n) FROM pack"), site.n);
	assert_int_equal(number(site.store, "SELECT count(*) FROM packed"), PROBES);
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
	add(700);
	wall_ms += HOUR_MS;
	do {
		add(1);
		crash();
		assert_recovers(site.n);
		steps++;
	} while (tidy(site.store));
	assert_in_range(steps, 4, 10);
	assert_all(site.store, site.n);
	assert_in_range(site.store->recent.n, 0, 1);
}

static void a_few_minutes_are_not_packed(void **state UNUSED)
{
	wall_ms += HOUR_MS - 60000;
	add(3);
	wall_ms += HOUR_MS / 2 - 1;
	assert_false(tidy(site.store));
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
	char why[WHY_SIZE];

	assert_int_equal(mkdir(path_of("saved", ""), 0700), 0);
	for (int packed = 0; packed < 2; packed++) {
		add(30);
		copy_file("live", "saved", RECENT);
		let_hours_pass(site.store, packed);
		assert_int_equal(recent_flush(site.store, why), SQLITE_OK);
		crash();
		copy_file("saved", "crashed", RECENT);
		assert_recovers(site.n);
	}
}

static void a_torn_record_costs_only_itself(void **state UNUSED)
{
	add(20);
	int64_t whole_bytes = site.store->recent.size_bytes;
	add(1);
	for (int more = 1; more < 400; more += 190) {
		crash();
		assert_int_equal(truncate(path_of("crashed", RECENT), whole_bytes + more), 0);
		assert_recovers(20);
	}
}

static void a_check_counts_the_file_and_finds_damage(void **state UNUSED)
{
	char why[WHY_SIZE];
	int64_t n;

	add(20);
	int64_t twenty_bytes = site.store->recent.size_bytes;
	add(1);
	crash();
	assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), 0);
	assert_int_equal(n, 21);
	assert_int_equal(truncate(path_of("crashed", RECENT), twenty_bytes + 200), 0);
	assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), 0);
	assert_int_equal(n, 20);

	FILE *file = fopen(path_of("crashed", RECENT), "r+");
	assert_true(
		fseek(file, 200, SEEK_SET) == 0 && fputs("damage", file) >= 0 && fclose(file) == 0);
	assert_int_equal(archive_read_recent(path_of("crashed", ""), &n, why), -1);
	assert_non_null(strstr(why, "is damaged after 0 results"));
}

/* An older version knows only rows. It finds all results after a stop, and what it adds after a crash displaces none. */
static void an_older_version_can_run_meanwhile(void **state UNUSED)
{
	add(20);
	crash();
	assert_int_equal(unlink(path_of("crashed", RECENT)), 0);
	struct sqlite_store *older = open_store("crashed");
	recent_close(older);
	assert_int_equal(commit(older, 15, 15), 0);
	let_hours_pass(older, 1);
	sqlite_close(older);
	copy_file("live", "crashed", RECENT);
	assert_recovers(30);

	sqlite_close(site.store);
	assert_int_equal(access(path_of("live", RECENT), F_OK), -1);
	site.store = open_store("live");
	assert_int_equal(number(site.store, "SELECT count(*) FROM result"), 20);
}

static void a_backup_and_an_export_have_the_recent_results(void **state UNUSED)
{
	char why[WHY_SIZE];
	void *export;

	add(700);
	for (int in_pass = 0; in_pass < 2; in_pass++) {
		crash();
		archive_remove(path_of("crashed", "results.db"));
		assert_int_equal(unlink(path_of("crashed", RECENT)), 0);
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

static void count_first_ones(void *n, const struct packed_result *r)
{
	*(int *)n += atoi(r->document + strlen("{\"n\":")) < PROBES;
}

/* The file is flushed and made anew while a reader has its view. */
static void a_view_outlives_its_file(void **state UNUSED)
{
	struct recent_view view;
	int n = 0;
	char why[WHY_SIZE];

	add(12);
	assert_int_equal(recent_view_open(&view, &site.store->recent,
				 site.store->recent.entry[0].monitor, 0, INT64_MAX),
		SQLITE_OK);
	assert_int_equal(recent_flush(site.store, why), SQLITE_OK);
	add(12);
	recent_view_each(&view, 0, INT64_MAX, SIZE_MAX, count_first_ones, &n);
	recent_view_close(&view);
	assert_int_equal(n, PROBES);
}

static void a_failed_write_is_not_acknowledged(void **state UNUSED)
{
	struct rlimit old;

	add(20);
	signal(SIGXFSZ, SIG_IGN);
	assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
	rlim_t room = (rlim_t)site.store->recent.size_bytes + 1000;
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){room, old.rlim_max}), 0);
	int rc = commit(site.store, site.n, 3);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
	assert_int_equal(rc, -1);
	assert_all(site.store, 20);
	add(3);
	crash();
	assert_recovers(23);
}

static void many_results_become_rows_until_they_are_few_again(void **state UNUSED)
{
	add(10);
	site.store->recent.arrived = RECENT_WINDOW_MAX;
	for (int window = 0; window < 3; window++, wall_ms += RECENT_WINDOW_MS) {
		add(10);
		assert_int_equal(
			number(site.store, "SELECT count(*) FROM result"), window == 0 ? 20 : 30);
		assert_all(site.store, site.n);
	}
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
	assert_int_equal(number(site.store, "SELECT count(*) FROM ident"), PROBES + 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(forty_monitors_write_little),
		TEST(a_result_is_visible_at_once_and_stored_once),
		TEST(a_crash_at_any_step_of_the_packing_loses_nothing),
		TEST(a_few_minutes_are_not_packed),
		TEST(a_stop_during_the_packing_loses_nothing),
		TEST(a_crash_before_the_file_is_deleted_repeats_nothing),
		TEST(a_torn_record_costs_only_itself),
		TEST(a_check_counts_the_file_and_finds_damage),
		TEST(an_older_version_can_run_meanwhile),
		TEST(a_backup_and_an_export_have_the_recent_results),
		TEST(a_view_outlives_its_file),
		TEST(a_failed_write_is_not_acknowledged),
		TEST(many_results_become_rows_until_they_are_few_again),
		TEST(unused_numbers_go_and_those_of_recent_results_stay),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
