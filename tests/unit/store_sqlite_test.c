// SPDX-License-Identifier: MIT
/*
 * What only the SQLite backend does: migrations, one owner per folder, damage,
 * retention, and kill -9 in the middle of commits. The program runs itself as the victim of the
 * last (argument "--writer FOLDER").
 */
#include "tests/unit/alert_kit.h"
#include "tests/unit/next_fields.h"
#include "coordinator/store/sqlite/export.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "quorate/duration.h"
#include "tests/unit/store_sqlite_kit.h"
#include "tests/unit/size.h"
#include "tests/prop/rng.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>

static struct rng rng = {1};

static const char *self;

static void add_event(struct store_batch *b, int64_t sequence)
{
	struct id id = id_of(1);
	json_t *document = json_pack("{s:I}", "n", (json_int_t)sequence);
	kit_add_event(b, &id, 1000, document);
	json_decref(document);
}

static int64_t ask_number(sqlite3 *db, const char *sql)
{
	sqlite3_stmt *stmt;
	assert_int_equal(sqlite3_prepare_v2(db, sql, -1, &stmt, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_step(stmt), SQLITE_ROW);
	int64_t n = sqlite3_column_int64(stmt, 0);
	sqlite3_finalize(stmt);
	return n;
}

static void run_sql(sqlite3 *db, const char *sql)
{
	assert_int_equal(sqlite3_exec(db, sql, NULL, NULL, NULL), SQLITE_OK);
}

static void write_bytes(const char *path, off_t at, const char *text, size_t times)
{
	int fd = open(path, O_WRONLY | O_CREAT, 0600);
	assert_int_not_equal(fd, -1);
	for (size_t i = 0; i < times; i++)
		assert_int_equal(pwrite(fd, text, strlen(text), at + (off_t)(i * strlen(text))),
			strlen(text));
	close(fd);
}

/* ---- migrations: the machine */

static const char *const steps[] = {"CREATE TABLE a(x); INSERT INTO a VALUES(1);",
	"ALTER TABLE a ADD COLUMN y; UPDATE a SET y = x + 1;",
	"CREATE TABLE b AS SELECT x + y AS z FROM a;"};

static void every_older_version_is_brought_forward(void **state)
{
	char why[WHY_SIZE] = "";
	(void)state;
	for (int from = 0; from <= 3; from++) {
		sqlite3 *db = open_file(":memory:");
		struct sqlite_schema old = {"a.db", steps, from}, now = {"a.db", steps, 3};
		assert_int_equal(sqlite_migrate(db, &old, why), 0);
		assert_int_equal(sqlite_migrate(db, &now, why), 0);
		assert_int_equal(sqlite_migrate(db, &now, why), 0);
		assert_int_equal(ask_number(db, "SELECT z FROM b"), 3);
		assert_int_equal(ask_number(db, "PRAGMA user_version"), 3);
		sqlite3_close(db);
	}
}

static void a_step_that_fails_leaves_the_old_version(void **state)
{
	static const char *const broken[] = {
		"CREATE TABLE a(x);", "CREATE TABLE b(x);", "CREATE TABLE a(x);"};
	struct sqlite_schema old = {"a.db", broken, 1}, now = {"a.db", broken, 3};
	char why[WHY_SIZE] = "";
	(void)state;
	sqlite3 *db = open_file(":memory:");
	assert_int_equal(sqlite_migrate(db, &old, why), 0);
	assert_int_equal(sqlite_migrate(db, &now, why), -1);
	assert_non_null(strstr(why, "already exists"));
	assert_int_equal(ask_number(db, "PRAGMA user_version"), 1);
	assert_int_equal(ask_number(db, "SELECT count(*) FROM sqlite_schema"), 1);
	assert_true(sqlite3_get_autocommit(db));
	sqlite3_close(db);
}

static void what_is_newer_or_foreign_is_refused(void **state)
{
	struct sqlite_schema now = {"a.db", steps, 3}, old = {"a.db", steps, 2};
	char why[WHY_SIZE] = "";
	(void)state;
	sqlite3 *db = open_file(":memory:");
	assert_int_equal(sqlite_migrate(db, &now, why), 0);
	assert_int_equal(sqlite_migrate(db, &old, why), -1);
	assert_non_null(strstr(why, "newer quorate (its schema is 3, this program knows up to 2)"));
	sqlite3_close(db);
	db = open_file(":memory:");
	run_sql(db, "CREATE TABLE cookies(x)");
	assert_int_equal(sqlite_migrate(db, &now, why), -1);
	assert_non_null(strstr(why, "not one of quorate's"));
	sqlite3_close(db);
}

/*
 * ---- migrations: the real schemas, as they were released, with a row or two. Version N of
 * state.db is old_state[N - 1]. A new step in store/sqlite/schema.c needs a new text here: the test fails
 * until it is there.
 */
#define STATE_1                                                                                    \
	"CREATE TABLE object(kind INTEGER NOT NULL, id BLOB NOT NULL, name TEXT NOT NULL, "        \
	"document "                                                                                \
	"BLOB NOT NULL,"                                                                           \
	" PRIMARY KEY(kind, id)) STRICT;"                                                          \
	"CREATE TABLE alert(id BLOB PRIMARY KEY NOT NULL, case_id TEXT COLLATE NOCASE NOT NULL, "  \
	"open INTEGER NOT NULL,"                                                                   \
	" opened_wall_ms INTEGER NOT NULL, kind TEXT NOT NULL, monitor_id TEXT, document TEXT "    \
	"NOT "                                                                                     \
	"NULL) STRICT;"                                                                            \
	"CREATE INDEX alert_case ON alert(case_id); CREATE INDEX alert_open ON alert(id) WHERE "   \
	"open = 1;"                                                                                \
	"CREATE INDEX alert_monitor ON alert(monitor_id, id);"                                     \
	"CREATE TABLE event(sequence INTEGER PRIMARY KEY, type TEXT NOT NULL, alert BLOB NOT "     \
	"NULL,"                                                                                    \
	" wall_ms INTEGER NOT NULL, document TEXT NOT NULL) STRICT;"                               \
	"CREATE TABLE message(key TEXT PRIMARY KEY NOT NULL, sequence INTEGER NOT NULL, channel "  \
	"TEXT NOT NULL,"                                                                           \
	" body TEXT NOT NULL, created_wall_ms INTEGER NOT NULL, state INTEGER NOT NULL, attempts " \
	"INTEGER NOT NULL,"                                                                        \
	" next_wall_ms INTEGER NOT NULL, last_error TEXT) STRICT;"                                 \
	"CREATE INDEX message_state ON message(state, sequence);"                                  \
	"CREATE TABLE pulse(id INTEGER PRIMARY KEY CHECK(id = 1), n INTEGER NOT NULL) STRICT;"     \
	"INSERT INTO pulse VALUES(1, 0);"                                                          \
	"INSERT INTO object VALUES(2, x'01000000000000000000000000000001', 'shop', "               \
	"CAST('{\"text\":\"shop\"}' AS BLOB));"                                                    \
	"INSERT INTO alert VALUES(x'01000000000000000000000000000001', 'A1', 0, 5, 'down', NULL, " \
	"'{\"organization\":\"acme\"}');"                                                          \
	"INSERT INTO event VALUES(41, 'alert.opened', x'01000000000000000000000000000001', 5, "    \
	"'{\"data\":{\"organization\":\"acme\"}}');"                                               \
	"INSERT INTO message VALUES('41.chat', 41, 'chat', '{}', 5, 0, 1, 6, 'HTTP status 500');"
#define STATE_2                                                                                    \
	STATE_1                                                                                    \
	"CREATE TABLE seal(id INTEGER PRIMARY KEY CHECK(id = 1), document BLOB NOT NULL) STRICT;"
#define STATE_3 STATE_2 "ALTER TABLE message ADD COLUMN bundle BLOB;"
#define STATE_4                                                                                    \
	STATE_3 "ALTER TABLE message RENAME COLUMN next_wall_ms TO waits_since_wall_ms;"           \
		"UPDATE message SET waits_since_wall_ms = 5;"
#define STATE_5                                                                                    \
	STATE_4                                                                                    \
	"CREATE TABLE audit(number INTEGER PRIMARY KEY AUTOINCREMENT, wall_ms INTEGER NOT NULL, "  \
	"organization TEXT NOT NULL, object BLOB NOT NULL, document TEXT NOT NULL) STRICT;"        \
	"CREATE INDEX audit_object ON audit(object, number);"
#define STATE_6                                                                                    \
	STATE_5                                                                                    \
	"CREATE TABLE span(monitor BLOB NOT NULL, number INTEGER NOT NULL, from_wall_s INTEGER "   \
	"NOT "                                                                                     \
	"NULL, to_wall_s INTEGER, state INTEGER NOT NULL, alert_case TEXT, PRIMARY KEY(monitor, "  \
	"number)) STRICT, WITHOUT ROWID;"                                                          \
	"CREATE INDEX span_lasts ON span(monitor) WHERE to_wall_s IS NULL;"                        \
	"CREATE TABLE beat(id INTEGER PRIMARY KEY CHECK(id = 1), wall_s INTEGER NOT NULL) STRICT;" \
	"INSERT INTO beat VALUES(1, 0);"
#define STATE_7 STATE_6 "CREATE INDEX event_alert ON event(alert, sequence);"
#define STATE_8 STATE_7 "CREATE INDEX message_bundle ON message(bundle) WHERE bundle IS NOT NULL;"
#define STATE_10                                                                                     \
	STATE_8 "ALTER TABLE alert ADD COLUMN organization TEXT;"                                    \
		"UPDATE alert SET organization = 'acme';"                                            \
		"CREATE INDEX alert_organization ON alert(organization, id);"                        \
		"ALTER TABLE event ADD COLUMN organization TEXT NOT NULL DEFAULT '';"                \
		"UPDATE event SET organization = 'acme';"                                            \
		"CREATE INDEX event_organization ON event(organization, sequence);"                  \
		"CREATE INDEX audit_organization ON audit(organization, number);"                    \
		"CREATE INDEX audit_removal ON audit(number) WHERE instr(substr(document, 1, 100), " \
		"'\"what\":\"organization\",\"verb\":\"removed\"') > 0;"
static const char *const old_state[] = {
	STATE_1,
	STATE_2,
	STATE_3,
	STATE_4,
	STATE_5,
	STATE_6,
	STATE_7,
	STATE_8,
	STATE_8,
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
	/* 14 to 21 */
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
	STATE_10,
};
#define RESULTS_1                                                                                  \
	"CREATE TABLE ident(id INTEGER PRIMARY KEY AUTOINCREMENT, key BLOB UNIQUE NOT NULL) "      \
	"STRICT;"                                                                                  \
	"CREATE TABLE result(id INTEGER PRIMARY KEY AUTOINCREMENT, source INTEGER NOT NULL, "      \
	"sequence INTEGER NOT NULL,"                                                               \
	" monitor INTEGER NOT NULL, started_wall_ms INTEGER NOT NULL, verdict INTEGER NOT NULL, "  \
	"reason INTEGER NOT NULL,"                                                                 \
	" late INTEGER NOT NULL, document TEXT NOT NULL, UNIQUE(source, sequence)) STRICT;"        \
	"CREATE INDEX result_monitor ON result(monitor, started_wall_ms);"                         \
	"CREATE TABLE received(wall_ms INTEGER PRIMARY KEY, last_id INTEGER NOT NULL) STRICT;"     \
	"CREATE TABLE pulse(id INTEGER PRIMARY KEY CHECK(id = 1), n INTEGER NOT NULL) STRICT;"     \
	"INSERT INTO pulse VALUES(1, 0);"                                                          \
	"INSERT INTO ident(id, key) VALUES(1, "                                                    \
	"x'0100000000000000000000000000000101000000000000000000000000000002'),"                    \
	" (2, x'01000000000000000000000000000003');"                                               \
	"INSERT INTO result VALUES(1, 1, 1, 2, 1001, 1, 0, 0, '{}');"
#define RESULTS_2                                                                                  \
	RESULTS_1                                                                                  \
	"CREATE TABLE series(id INTEGER PRIMARY KEY AUTOINCREMENT, monitor BLOB NOT NULL, region " \
	"TEXT NOT "                                                                                \
	"NULL, UNIQUE(monitor, region)) STRICT;"                                                   \
	"CREATE TABLE rollup(series INTEGER NOT NULL, daily INTEGER NOT NULL, number INTEGER NOT " \
	"NULL, "                                                                                   \
	"counts BLOB NOT NULL, PRIMARY KEY(series, daily, number)) STRICT, WITHOUT ROWID;"         \
	"CREATE TABLE reason(number INTEGER PRIMARY KEY, code TEXT UNIQUE NOT NULL) STRICT;"       \
	"CREATE TABLE place(probe BLOB PRIMARY KEY NOT NULL, region TEXT NOT NULL) STRICT, "       \
	"WITHOUT "                                                                                 \
	"ROWID;"                                                                                   \
	"CREATE TABLE roll(id INTEGER PRIMARY KEY CHECK(id = 1), done INTEGER NOT NULL, top "      \
	"INTEGER NOT "                                                                             \
	"NULL, monitor INTEGER NOT NULL, reached INTEGER NOT NULL, bytes INTEGER NOT NULL) "       \
	"STRICT;"                                                                                  \
	"INSERT INTO roll VALUES(1, 0, 0, 0, 0, 0);"
#define RESULTS_3                                                                                  \
	RESULTS_2 "CREATE TABLE pack(id INTEGER PRIMARY KEY, monitor INTEGER NOT NULL, "           \
		  "from_wall_ms INTEGER NOT NULL, "                                                \
		  "to_wall_ms INTEGER NOT NULL, last_id INTEGER NOT NULL, n INTEGER NOT NULL, "    \
		  "content BLOB NOT NULL) STRICT;"                                                 \
		  "CREATE INDEX pack_monitor ON pack(monitor, to_wall_ms);"                        \
		  "CREATE TABLE packed(source INTEGER NOT NULL, first INTEGER NOT NULL, last "     \
		  "INTEGER NOT NULL, last_id "                                                     \
		  "INTEGER NOT NULL, PRIMARY KEY(source, first)) STRICT, WITHOUT ROWID;"
static const char *const old_results[] = {
	RESULTS_1,
	RESULTS_2,
	RESULTS_3,
	RESULTS_3 "CREATE INDEX result_recent ON result(id / 65536, monitor, started_wall_ms);"
		  "DROP INDEX result_monitor;",
};

static void make_old(const char *path, const char *text, int version)
{
	char pragma[80];
	sqlite3 *db = open_file(path);
	run_sql(db, text);
	snprintf(pragma, sizeof(pragma), "PRAGMA user_version=%d; PRAGMA application_id=%d",
		version, 0x51724154);
	run_sql(db, pragma);
	sqlite3_close(db);
}

/* How many results the history of the monitor has. */
static int count_history(struct fixture *f)
{
	store_query_history(f->store,
		&(struct history_filter){.monitor = id_of(3), .to_wall_s = DAY_S, .step_s = DAY_S},
		fixture_on_list, f);
	return list_size(f) == 0 ? 0
				 : (int)json_integer_value(
					   json_object_get(json_array_get(f->list, 0), "count"));
}

static void count_message(void *arg, const struct store_message *m)
{
	assert_string_equal(m->last_error, "HTTP status 500");
	assert_int_equal(m->waits_since_wall_ms, 5);
	assert_false(m->claimed);
	++*(int *)arg;
}

/* Without the index, or with another one, each query would read the results of a monitor once for each block. */
static void assert_results_are_found_by_blocks(const char *path)
{
	sqlite3 *db = open_file(path);
	sqlite3_stmt *plan;
	bool found = false;
	assert_int_equal(sqlite3_prepare_v2(db,
				 "EXPLAIN QUERY PLAN SELECT " SQLITE_RESULTS_OF(
					 "?1", "?2", "?3", "ORDER BY r.id LIMIT ?4"),
				 -1, &plan, NULL),
		SQLITE_OK);
	while (sqlite3_step(plan) == SQLITE_ROW)
		found |= strstr((const char *)sqlite3_column_text(plan, 3),
				 "result_recent (<expr>=? AND monitor=?") != NULL;
	sqlite3_finalize(plan);
	sqlite3_close(db);
	assert_true(found);
}

static void released_schemas_open_with_their_content(void **state)
{
	struct fixture *f = *state;
	assert_int_equal(sqlite_state_schema.n_steps, ARRAY_LEN(old_state));
	assert_int_equal(sqlite_results_schema.n_steps, ARRAY_LEN(old_results));
	for (int version = 1; version <= (int)ARRAY_LEN(old_state); version++) {
		int pending = 0;
		fixture_close(f);
		fixture_remove_folder(f->folder);
		assert_int_equal(mkdir(f->folder, 0700), 0);
		make_old(path_in(f, "state.db"), old_state[version - 1], version);
		int results = version < (int)ARRAY_LEN(old_results) ? version
								    : (int)ARRAY_LEN(old_results);
		make_old(path_in(f, "results.db"), old_results[results - 1], results);
		fixture_open(f);
		char old[40];
		snprintf(old, sizeof(old), "state.db.schema-%d", version);
		/* 0.11.0 leaves the version 13 or more, and reads the store after this start too. */
		assert_int_equal(access(path_in(f, old), F_OK), version < 13 ? 0 : -1);
		assert_int_equal(count_objects(f), 1);
		assert_int_equal(store_last_sequence(f->store), 41);
		store_query_alerts(f->store,
			&(struct alert_filter){.state = -1, .scope = "acme", .limit = 9},
			fixture_on_list, f);
		assert_int_equal(list_size(f), 1);
		store_query_events(f->store, "acme", 0, 9, fixture_on_list, f);
		assert_int_equal(list_size(f), 1);
		store_query_events(f->store, "globex", 0, 9, fixture_on_list, f);
		assert_int_equal(list_size(f), 0);
		assert_int_equal(store_each_pending_message(f->store, count_message, &pending), 0);
		assert_int_equal(pending, 1);
		assert_int_equal(count_results(f), 1);
		struct store_batch *b = store_batch_new(f->store);
		add_result(b, 1, "{}"); /* a repeat of the old row */
		add_result(b, 2, "{}");
		assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
		assert_int_equal(count_results(f), 2);
		assert_int_equal(count_history(f), 2);
		assert_results_are_found_by_blocks(path_in(f, "results.db"));
	}
}

/* ---- the ledger */

static int64_t pages_bytes(const struct fixture *f)
{
	sqlite3 *db = open_file(path_in(f, "state.db"));
	int64_t bytes =
		ask_number(db, "PRAGMA page_size") *
		(ask_number(db, "PRAGMA page_count") - ask_number(db, "PRAGMA freelist_count"));
	sqlite3_close(db);
	return bytes;
}

/* docs/benchmarks.md has the printed figure. */
static void a_state_in_the_ledger_takes_little_room(void **state)
{
	enum { MONITORS = 100 };
	const int states = test_size(25, 100);
	struct fixture *f = *state;
	int64_t before = pages_bytes(f);
	for (int i = 0; i < states; i++) {
		struct store_batch *b = store_batch_new(f->store);
		for (int m = 0; m < MONITORS; m++) {
			struct store_span span = {id_of(m), 1798000000 + i * 300000, i % 2 ? 3 : 1,
				i % 2 ? "K7F-2QX" : NULL};
			store_begin_span(b, &span);
		}
		assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	}
	int64_t each = (pages_bytes(f) - before) / (MONITORS * states);
	printf("a state in the ledger takes %d bytes\n", (int)each);
	assert_in_range(each, 30, 90);
}

/* ---- the folder */

static void reopening_finds_everything(void **state)
{
	struct fixture *f = *state;
	for (int i = 1; i <= 200; i++) {
		struct store_batch *b = store_batch_new(f->store);
		put(f, b, i, "x");
		add_event(b, i);
		store_submit(f->store, b, STORE_OR_FAIL, NULL, NULL);
		b = store_batch_new(f->store);
		add_result(b, i, "{}");
		store_submit(f->store, b, STORE_OR_FAIL, NULL, NULL);
	}
	fixture_close(f); /* commits what is queued */
	fixture_open(f);
	assert_int_equal(count_objects(f), 200);
	assert_int_equal(store_last_sequence(f->store), 200);
	assert_int_equal(count_results(f), 200);
}

static void assert_refused(const char *location, const char *sentence)
{
	char why[WHY_SIZE] = "";
	void *backend;
	assert_int_equal(
		sqlite_backend.open(&backend, &(struct store_place){.location = location}, why),
		-1);
	if (!strstr(why, sentence))
		fail_msg("'%s' does not say '%s'", why, sentence);
}

static void a_second_opener_is_refused(void **state)
{
	struct fixture *f = *state;
	struct store *second;
	assert_refused(f->folder, "another coordinator is using");
	assert_int_equal(store_open(&second, f->loop, f->location, NULL, NULL), -1);
	assert_int_equal(fixture_commit(f, store_batch_new(f->store), STORE_OR_FAIL), STORE_OK);
}

static void bad_locations_are_refused(void **state)
{
	static const char *const bad[] = {
		"", "sqlite:", "file:/tmp/x", "/tmp/x", "sqlite:/proc/none/x"};
	struct fixture *f = *state;
	struct store *none;
	for (size_t i = 0; i < ARRAY_LEN(bad); i++)
		assert_int_equal(store_open(&none, f->loop, bad[i], NULL, NULL), -1);
	assert_refused("/dev/null", "not a directory");
	fixture_close(f);
	assert_int_equal(chmod(f->folder, 0770), 0);
	assert_refused(f->folder, "other users can write");
	assert_int_equal(chmod(f->folder, 0700), 0);
	fixture_open(f);
}

static void files_are_for_their_owner_only(void **state)
{
	static const char *const files[] = {"state.db", "state.db-wal", "state.db-shm",
		"results.db", "results.db-wal", "results.db-shm", "results.db-log", "lock",
		"state.key"};
	struct fixture *f = *state;
	struct stat st;
	fixture_close(f);
	fixture_remove_folder(f->folder);
	mode_t old = umask(0);
	fixture_open(f); /* makes the folder */
	assert_int_equal(fixture_commit(f, store_batch_new(f->store), STORE_OR_FAIL), STORE_OK);
	struct store_batch *b = store_batch_new(f->store);
	add_result(b, 1, "{}");
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	umask(old);
	assert_int_equal(stat(f->folder, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0700);
	for (size_t i = 0; i < ARRAY_LEN(files); i++) {
		assert_int_equal(stat(path_in(f, files[i]), &st), 0);
		assert_int_equal(st.st_mode & 0777, 0600);
	}
}

static void a_newer_store_is_refused(void **state)
{
	struct fixture *f = *state;
	char ours[40], error[64];
	int newest = SINCE_NEXT;

	fixture_close(f);
	sqlite3 *db = open_file(path_in(f, "state.db"));
	assert_int_equal(sqlite_require_version(db, newest + 1), SQLITE_OK);
	sqlite3_close(db);
	snprintf(error, sizeof(error), "written by a newer quorate (its schema is %d", newest + 1);
	assert_refused(f->folder, error);
	db = open_file(path_in(f, "state.db"));
	snprintf(ours, sizeof(ours), "PRAGMA user_version=%d", newest);
	run_sql(db, ours);
	sqlite3_close(db);
	fixture_open(f);
}

static int64_t number_of_file(const struct fixture *f, const char *name, const char *sql)
{
	sqlite3 *db = open_file(path_in(f, name));
	int64_t n = ask_number(db, sql);
	sqlite3_close(db);
	return n;
}

/* A batch with a mute whose `match` counts as a field of VERSION. */
static struct store_batch *mute_of_version(struct fixture *f, int n, int version)
{
	struct store_batch *b = store_batch_new(f->store);
	struct id id = id_of(n);
	store_put_new(b, STORE_MUTE, &id, "", json_pack("{s:s}", "match", "all"));
	assert_int_equal(b->ops[0].kind, OP_MIN_VERSION);
	b->ops[0].u.min_version = b->min_version = version;
	return b;
}

#define VERSION     "PRAGMA user_version"
#define COUNT_MUTES "SELECT count(*) FROM object WHERE kind = 24"
static_assert(STORE_MUTE == 24, "the kind in COUNT_MUTES");

static const char *copy_name(void)
{
	static char name[32];
	snprintf(name, sizeof(name), "state.db.schema-%d", sqlite_state_schema.n_steps);
	return name;
}

static void a_new_field_raises_the_version_after_a_copy(void **state)
{
	struct fixture *f = *state;
	const char *copy = copy_name();
	const int old = sqlite_state_schema.n_steps;

	assert_int_equal(fixture_commit(f, mute_of_version(f, 1, old), STORE_OR_FAIL), STORE_OK);
	assert_int_equal(number_of_file(f, "state.db", VERSION), old);
	assert_int_equal(access(path_in(f, copy), F_OK), -1);
	for (int n = 2; n <= 3; n++) {
		assert_int_equal(fixture_commit(f, mute_of_version(f, n, min_version_accepted()),
					 STORE_OR_FAIL),
			STORE_OK);
		assert_int_equal(
			fixture_commit(f, mute_of_version(f, n, old), STORE_OR_FAIL), STORE_OK);
		fixture_close(f);
		fixture_open(f);
		assert_int_equal(number_of_file(f, "state.db", VERSION), min_version_accepted());
		assert_int_equal(number_of_file(f, copy, VERSION), old);
		assert_int_equal(number_of_file(f, copy, COUNT_MUTES), 1);
	}
}

static void a_refused_batch_raises_no_version(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = mute_of_version(f, 1, min_version_accepted());
	const struct store_message twice = {.sequence = 1, .channel = "a", .key = "a", .body = "a"};

	store_add_message(b, &twice);
	store_add_message(b, &twice);
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_FAILED);
	assert_int_equal(number_of_file(f, "state.db", VERSION), sqlite_state_schema.n_steps);
}

static void a_failed_copy_is_reported_and_stops_no_writes(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(mkdir(path_in(f, "rollback.partial"), 0700), 0);
	assert_int_equal(
		fixture_commit(f, mute_of_version(f, 1, min_version_accepted()), STORE_EVENTUALLY),
		STORE_DEGRADED);
	fixture_wait_count(f, &f->health_good[STORE_PART_STATE], 1);
	assert_non_null(strstr(f->detail[STORE_PART_STATE], "cannot be copied for a rollback"));
	assert_int_equal(number_of_file(f, "state.db", COUNT_MUTES), 1);
	assert_int_equal(number_of_file(f, "state.db", VERSION), min_version_accepted());
	assert_int_equal(access(path_in(f, copy_name()), F_OK), -1);
}

/* The limit on the size of files ends the copy in its middle, as a full disk does. */
static void a_migration_leaves_no_partial_copy(void **state)
{
	struct fixture *f = *state;
	struct rlimit usual;
	char why[WHY_SIZE] = "";
	void *backend;

	fixture_close(f);
	sqlite3 *db = open_file(path_in(f, "state.db"));
	run_sql(db, "PRAGMA user_version=12; PRAGMA wal_checkpoint(TRUNCATE)");
	sqlite3_close(db);
	assert_int_equal(getrlimit(RLIMIT_FSIZE, &usual), 0);
	signal(SIGXFSZ, SIG_IGN);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){65536, usual.rlim_max}), 0);
	int rc = sqlite_backend.open(&backend, &(struct store_place){.location = f->folder}, why);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &usual), 0);
	assert_int_equal(rc, -1);
	assert_int_equal(access(path_in(f, "state.db.schema-12"), F_OK), -1);
	assert_int_equal(access(path_in(f, "rollback.partial"), F_OK), -1);
	assert_non_null(strstr(why, "cannot be copied for a rollback"));
	assert_int_equal(number_of_file(f, "state.db", VERSION), 12);

	write_bytes(path_in(f, "rollback.partial"), 0, "left by a crash", 1);
	fixture_open(f);
	assert_int_equal(number_of_file(f, "state.db.schema-12", VERSION), 12);
}

static bool file_has(const char *path, const char *text)
{
	char command[256];
	snprintf(command, sizeof(command), "grep -qa '%s' '%s'", text, path);
	return system(command) == 0;
}

static void documents_are_sealed_on_disk(void **state)
{
	static const char *const files[] = {"state.db", "state.db-wal"};
	struct fixture *f = *state;
	char *key = mem_strdup(path_in(f, "state.key")), *away = mem_printf("%s.away", key);
	struct store_batch *b = store_batch_new(f->store);
	struct id id = id_of(1);
	json_t *document = json_pack("{s:s}", "text", "BearerOfSecrets");
	store_put(b, STORE_MONITOR, &id, "open-name", document);
	json_decref(document);
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	assert_true(file_has(
		path_in(f, "state.db-wal"), "open-name")); /* the test looks at the right place */
	for (int round = 0; round < 2; round++) {
		for (size_t i = 0; i < ARRAY_LEN(files); i++)
			assert_false(file_has(path_in(f, files[i]), "BearerOfSecrets"));
		fixture_close(f);
		fixture_open(f);
		assert_int_equal(count_objects(f), 1);
	}
	fixture_close(f);
	assert_int_equal(rename(key, away), 0);
	assert_refused(f->folder, "state.key is missing");
	assert_int_equal(close(open(key, O_WRONLY | O_CREAT | O_EXCL, 0600)), 0);
	assert_refused(f->folder, "state.key is empty");
	write_bytes(key, 0, "garbage ", 4);
	assert_refused(f->folder, "state.key is not the key of state.db");
	assert_int_equal(truncate(key, 7), 0);
	assert_refused(f->folder, "not a key file");
	assert_int_equal(rename(away, key), 0);
	/* A document that was moved to another row is not believed. */
	sqlite3 *db = open_file(path_in(f, "state.db"));
	run_sql(db, "UPDATE object SET id = x'01000000000000000000000000000009'");
	sqlite3_close(db);
	fixture_open(f);
	int n = 0;
	assert_int_equal(store_each(f->store, STORE_MONITOR, count_object, &n), -1);
	assert_int_equal(n, 0);
	free(key);
	free(away);
}

static void damaged_results_are_put_aside_damaged_state_stops(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = store_batch_new(f->store);
	put(f, b, 1, "kept");
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	fixture_close(f);
	write_bytes(path_in(f, "results.db"), 0, "garbage ", 1000);
	fixture_open(f);
	assert_int_equal(access(path_in(f, "results.damaged"), F_OK), 0);
	assert_int_equal(count_objects(f), 1);
	assert_int_equal(count_results(f), 0);
	for (int i = 2; i < 200; i++) {
		b = store_batch_new(f->store);
		put(f, b, i, "more and more of it, so that there are pages to damage");
		store_submit(f->store, b, STORE_OR_FAIL, NULL, NULL);
	}
	fixture_close(f);
	write_bytes(path_in(f, "state.db"), 2 * 4096, "garbage ", 1024);
	assert_refused(f->folder, "state.db");
	write_bytes(path_in(f, "state.db"), 0, "garbage ", 10);
	assert_refused(f->folder, "state.db");
	fixture_remove_folder(f->folder);
	fixture_open(f);
}

/* No verifier would find the damage after a move to PostgreSQL. */
static void damaged_history_opens_but_is_not_exported(void **state)
{
	struct fixture *f = *state;
	char why[WHY_SIZE] = "";
	void *backend;

	fixture_close(f);
	sqlite3 *db = open_file(path_in(f, "state.db"));
	int64_t page =
		sqlite_number(db, "SELECT rootpage FROM sqlite_schema WHERE name = 'alert_case'");
	sqlite3_close(db);
	write_bytes(path_in(f, "state.db"), (page - 1) * 4096, "garbage ", 512);
	assert_int_equal(sqlite_export_open(&backend, f->folder, why), -1);
	assert_non_null(strstr(why, "state.db is damaged"));
	fixture_open(f);
}

static atomic_int trims;

int malloc_trim(size_t pad UNUSED)
{
	trims++;
	return 1;
}

static int trims_after_forgetting(struct fixture *f, const char *person)
{
	struct store_batch *b = store_batch_new(NULL);
	char why[WHY_SIZE] = "";
	void *backend;

	trims = 0;
	store_rename_person(b, person, "somebody");
	assert_int_equal(
		sqlite_backend.open(&backend, &(struct store_place){.location = f->folder}, why),
		0);
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_STATE, b, why), 0);
	sqlite_backend.close(backend);
	store_batch_free(b);
	return trims;
}

static void only_a_large_change_returns_memory(void **state)
{
	struct fixture *f = *state;

	fixture_close(f);
	sqlite3 *db = open_file(path_in(f, "state.db"));
	run_sql(db,
		"WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 6000) "
		"INSERT INTO event(type, alert, wall_ms, document) SELECT '', zeroblob(16), 0, "
		"json_object('by', iif(i > 10, 'ann', 'ben'), 'text', hex(zeroblob(1500))) FROM n");
	sqlite3_close(db);
	assert_int_equal(trims_after_forgetting(f, "ann"), 1);
	assert_int_equal(trims_after_forgetting(f, "ben"), 0);
	fixture_open(f);
}

static void remove_files(const struct fixture *f, const char *const *names)
{
	for (; *names; names++)
		assert_int_equal(unlink(path_in(f, *names)), 0);
}

static void a_lost_state_is_not_a_new_installation(void **state)
{
	struct fixture *f = *state;
	struct stat st;
	fixture_close(f);
	assert_int_equal(truncate(path_in(f, "state.db"), 0), 0);
	write_bytes(path_in(f, "state.db-wal"), 0, "the log ", 10);
	assert_refused(f->folder, "state.db is empty, but results.db shows");
	assert_int_equal(stat(path_in(f, "state.db-wal"), &st), 0);
	assert_true(st.st_size >= 80);

	remove_files(f, (const char *[]){"state.db", "state.db-wal", "state.db-shm", NULL});
	assert_refused(f->folder, "state.db is missing");
	assert_refused(f->folder, "to start a new installation");
	assert_int_equal(access(path_in(f, "state.db"), F_OK), -1);

	/* What is left of a young database without its log: a header, and no tables. */
	sqlite3 *db = open_file(path_in(f, "state.db"));
	run_sql(db, "PRAGMA journal_mode=WAL");
	sqlite3_close(db);
	assert_refused(f->folder, "state.db is empty");
	assert_refused(f->folder, "state.db is empty"); /* the refusal has not made it valid */
	fixture_remove_folder(f->folder);
	fixture_open(f);
}

/* The files of a first start, in the order in which it creates them. */
static void an_interrupted_first_start_goes_on(void **state)
{
	static const char *const files[] = {"lock", "state.key", "state.db"};
	struct fixture *f = *state;
	for (size_t made = 0; made <= ARRAY_LEN(files) + 1; made++) {
		fixture_close(f);
		fixture_remove_folder(f->folder);
		assert_int_equal(mkdir(f->folder, 0700), 0);
		for (size_t i = 0; i < made && i < ARRAY_LEN(files); i++)
			assert_int_equal(close(creat(path_in(f, files[i]), 0600)), 0);
		if (made > ARRAY_LEN(files)) {
			sqlite3 *db = open_file(path_in(f, "state.db"));
			run_sql(db, "PRAGMA journal_mode=WAL");
			sqlite3_close(db);
		}
		fixture_open(f);
		assert_int_equal(
			fixture_commit(f, store_batch_new(f->store), STORE_OR_FAIL), STORE_OK);
	}
}

/* ---- retention */

static void *open_backend(struct fixture *f)
{
	char why[WHY_SIZE] = "";
	void *backend;
	fixture_close(f);
	assert_int_equal(
		sqlite_backend.open(&backend, &(struct store_place){.location = f->folder}, why),
		0);
	recent_close(backend); /* results become rows at once, as in older versions */
	return backend;
}

static void commit_results(void *backend, int64_t from, int n, const char *document)
{
	char why[WHY_SIZE];
	struct store_batch *b = store_batch_new(NULL);
	for (int i = 0; i < n; i++)
		add_result(b, from + i, document);
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
}

/* Commits a result of MONITOR. Without a document, the database refuses it. */
static enum store_error commit_result_of(
	void *backend, int monitor, int64_t sequence, const char *document)
{
	char why[WHY_SIZE];
	const struct store_result r = {.probe = id_of(1),
		.boot = id_of(2),
		.monitor = id_of(monitor),
		.sequence = sequence,
		.started_wall_ms = 1000,
		.document = "{}"};
	struct store_batch *b = store_batch_new(NULL);
	store_add_result(b, &r);
	b->ops[0].u.result.document = document;
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_RESULTS, b, why), 0);
	enum store_error error = b->error;
	store_batch_free(b);
	return error;
}

/* The number of a monitor is made with its first result. If that is refused, another monitor gets the number. */
static void monitors_of_refused_results_have_no_number(void **state)
{
	struct fixture *f = *state;
	struct sqlite_store *s = open_backend(f);
	assert_int_equal(commit_result_of(s, 10, 1, "{}"), STORE_OK);
	assert_int_equal(commit_result_of(s, 11, 2, NULL), STORE_FAILED);
	assert_int_equal(commit_result_of(s, 12, 3, "{}"), STORE_OK);
	assert_int_equal(commit_result_of(s, 11, 4, "{}"), STORE_OK);
	assert_int_equal(
		ask_number(s->db[QUEUE_RESULTS], "SELECT count(DISTINCT monitor) FROM result"), 3);
	sqlite_backend.close(s);
	fixture_open(f);
}

static void old_results_go_in_slices(void **state)
{
	struct fixture *f = *state;
	struct sqlite_store *s = open_backend(f);
	struct retention week = {7 * DAY_MS, INT64_MAX};
	int64_t now = clock_wall_ms();
	commit_results(s, 1, 1200, "{}");
	assert_false(sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, now)));
	assert_false(sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, now + 7 * DAY_MS - 60000)));
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 1200);
	/* As if they had come eight days ago; then some more today. */
	run_sql(s->db[QUEUE_RESULTS], "UPDATE received SET wall_ms = wall_ms - 8 * 86400000");
	commit_results(s, 5001, 10, "{}");
	int slices = 0;
	while (sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, now)))
		slices++;
	assert_int_equal(slices, 3);
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 10);
	assert_int_equal(
		ask_number(s->db[QUEUE_RESULTS], "SELECT min(sequence) FROM result"), 5001);
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM received"), 1);
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM ident"), 2);
	while (sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, now + 9 * DAY_MS)))
		;
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 0);
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM ident"), 0);
	commit_results(s, 1, 1,
		"{}"); /* numbers of rows go on: what was noted of old ones means no new one */
	assert_false(sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, now)));
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 1);
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM ident"), 2);
	sqlite_backend.close(s);
	fixture_open(f);
}

static void a_clock_that_was_behind_takes_no_earlier_results(void **state)
{
	struct fixture *f = *state;
	struct sqlite_store *s = open_backend(f);
	struct retention week = {7 * DAY_MS, INT64_MAX};
	commit_results(s, 1, 10, "{}");
	run_sql(s->db[QUEUE_RESULTS], "UPDATE received SET wall_ms = wall_ms - 3600000");
	commit_results(s, 11, 10, "{}");
	run_sql(s->db[QUEUE_RESULTS],
		"UPDATE received SET wall_ms = wall_ms - 30 * 86400000 WHERE last_id = 20");
	assert_false(sqlite_prune(s, QUEUE_RESULTS, expiry_at(&week, clock_wall_ms())));
	assert_int_equal(ask_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 20);
	sqlite_backend.close(s);
	fixture_open(f);
}

static void the_oldest_results_go_when_there_are_too_many(void **state)
{
	struct fixture *f = *state;
	struct sqlite_store *s = open_backend(f);
	struct retention small = {7 * DAY_MS, 400000};
	char document[1001];
	memset(document, ' ', 1000);
	document[1000] = '\0';
	for (int i = 0; i < 10; i++)
		commit_results(s, 1 + i * 200, 200, document);
	while (sqlite_prune(s, QUEUE_RESULTS, expiry_at(&small, clock_wall_ms())))
		;
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t pages =
		ask_number(db, "PRAGMA page_count") - ask_number(db, "PRAGMA freelist_count");
	int64_t left = ask_number(db, "SELECT count(*) FROM result");
	assert_true(pages * 4096 <= small.size_bytes);
	assert_true(left < 400);
	assert_int_equal(ask_number(db, "SELECT coalesce(max(sequence), 2000) FROM result"), 2000);
	sqlite_backend.close(s);
	fixture_open(f);
}

static bool no_results(void *arg)
{
	struct fixture *f = arg;
	struct id monitor = id_of(3);
	if (f->lists == 0)
		return false;
	if (json_array_size(f->list) == 0)
		return true;
	f->lists = 0;
	store_query_results(f->store, &(struct result_filter){.monitor = monitor, .limit = 10},
		fixture_on_list, f);
	return false;
}

static bool room_is_measured(void *arg)
{
	const struct fixture *f = arg;
	return store_results_room(f->store).oldest_wall_ms != 0;
}

static void the_room_of_results_is_known(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = store_batch_new(f->store);
	int64_t before = clock_wall_ms();
	add_result(b, 1, "{}");
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	fixture_close(f);
	fixture_open(f);
	store_set_retention(f->store, 3 * DAY_MS, 1 << 30);
	fixture_wait(f, room_is_measured, f);
	struct results_room room = store_results_room(f->store);
	assert_in_range(room.used_bytes, 4096, 1 << 20);
	assert_in_range(room.oldest_wall_ms, before - 10000, clock_wall_ms());
	assert_int_equal(room.limit.age_ms, 3 * DAY_MS);
	assert_int_equal(room.limit.size_bytes, 1 << 30);
}

static void the_worker_prunes_when_retention_is_set(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = store_batch_new(f->store);
	add_result(b, 1, "{}");
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	assert_int_equal(count_results(f), 1);
	store_set_retention(f->store, -60000, INT64_MAX); /* older than in a minute from now: all */
	fixture_wait(f, no_results, f);
}

/* A writer prunes after each commit if that is due, so it has had its chance when the second commit returns. */
static void nothing_is_pruned_before_retention_is_set(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = store_batch_new(f->store);
	add_result(b, 1, "{}");
	assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	fixture_close(f);
	sqlite3 *db = open_file(path_in(f, "results.db"));
	run_sql(db, "UPDATE received SET wall_ms = wall_ms - 3000 * 86400000");
	sqlite3_close(db);
	assert_int_equal(store_open(&f->store, f->loop, f->location, NULL, NULL), 0);
	for (int i = 2; i <= 3; i++) {
		b = store_batch_new(f->store);
		add_result(b, i, "{}");
		assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	}
	assert_int_equal(count_results(f), 3);
}

static bool no_results_queued(void *arg)
{
	const struct fixture *f = arg;
	return store_results_queued(f->store) == 0;
}

/* Somebody keeps results.db busy: an alert does not wait for that. */
static void slow_results_delay_no_state(void **state)
{
	struct fixture *f = *state;
	sqlite3 *busy = open_file(path_in(f, "results.db"));
	struct store_batch *b = store_batch_new(f->store);
	run_sql(busy, "BEGIN IMMEDIATE");
	add_result(b, 1, "{}");
	store_submit(f->store, b, STORE_EVENTUALLY, NULL, NULL);
	for (int i = 1; i <= 3; i++) {
		b = store_batch_new(f->store);
		add_event(b, i);
		assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	}
	assert_int_equal(store_results_queued(f->store), 1);
	run_sql(busy, "ROLLBACK");
	sqlite3_close(busy);
	fixture_wait(f, no_results_queued, f);
}

static bool takes_results(void *arg)
{
	return store_takes_results(((struct fixture *)arg)->store);
}

static void a_flood_of_results_is_reported(void **state)
{
	struct fixture *f = *state;
	sqlite3 *busy = open_file(path_in(f, "results.db"));
	run_sql(busy, "BEGIN IMMEDIATE");
	for (int i = 0; i < RESULTS_QUEUED_MAX;) {
		struct store_batch *b = store_batch_new(f->store);
		assert_true(store_takes_results(f->store));
		for (int end = i + 1000; i < end; i++)
			add_result(b, 1, "{}"); /* always the same one: it is written once */
		store_submit(f->store, b, STORE_EVENTUALLY, NULL, NULL);
	}
	assert_false(store_takes_results(f->store));
	assert_int_equal(f->health_bad[STORE_PART_SPEED], 1);
	assert_non_null(strstr(f->detail[STORE_PART_SPEED], "faster than they can be written"));
	run_sql(busy, "ROLLBACK");
	sqlite3_close(busy);
	fixture_wait(f, takes_results, f);
	fixture_wait_count(f, &f->health_good[STORE_PART_SPEED], 1);
	assert_int_equal(f->health_bad[STORE_PART_SPEED], 1);
}

/* ---- kill -9 */

struct writer {
	struct store *store;
	int64_t sequence;
};

struct ack {
	char kind;
	int64_t sequence;
};

static void on_written(void *arg, enum store_error error)
{
	struct ack *ack = arg;
	if (error != STORE_OK || write(STDOUT_FILENO, ack, sizeof(*ack)) != sizeof(*ack))
		_exit(1);
	free(ack);
}

static void write_some(void *arg)
{
	struct writer *w = arg;
	for (int i = 0; i < 5; i++) {
		char key[32], document[300];
		int64_t n = ++w->sequence;
		struct ack *state_ack = mem_alloc(sizeof(*state_ack)),
			   *result_ack = mem_alloc(sizeof(*result_ack));
		struct store_batch *b = store_batch_new(w->store);
		put(NULL, b, (int)n % 50, "a document of some length, over and over again");
		add_event(b, n);
		snprintf(key, sizeof(key), "%d.chat", (int)n);
		struct store_message m = {
			.sequence = n, .channel = "chat", .key = key, .body = "{}"};
		store_add_message(b, &m);
		*state_ack = (struct ack){'s', n};
		store_submit(w->store, b, STORE_OR_FAIL, on_written, state_ack);
		b = store_batch_new(w->store);
		snprintf(document, sizeof(document), "{\"n\":%d,\"pad\":\"%0200d\"}", (int)n, 0);
		add_result(b, n, document);
		*result_ack = (struct ack){'r', n};
		store_submit(w->store, b, STORE_OR_FAIL, on_written, result_ack);
	}
}

static struct timer write_timer;

static void on_write_timer(void *arg)
{
	write_some(arg);
	timer_set_us(&write_timer, 300);
}

/* The victim: writes for ever, tells on standard output what was answered STORE_OK. */
static int run_writer(const char *location)
{
	struct writer w = {0};
	struct loop *loop = loop_new();
	if (store_open(&w.store, loop, location, NULL, NULL) == -1)
		return 1;
	w.sequence = store_last_sequence(w.store);
	timer_init(&write_timer, loop, on_write_timer, &w);
	timer_set(&write_timer, 0);
	loop_run(loop);
	return 1;
}

static pid_t start_writer(struct fixture *f, int *from)
{
	int fds[2];
	assert_int_equal(pipe(fds), 0);
	pid_t pid = fork();
	assert_int_not_equal(pid, -1);
	if (pid == 0) {
		dup2(fds[1], STDOUT_FILENO);
		close(fds[0]);
		close(fds[1]);
		execl(self, self, "--writer", f->location, (char *)NULL);
		_exit(127);
	}
	close(fds[1]);
	*from = fds[0];
	return pid;
}

/* Reads acknowledgements, kills after WANTED of them, reads those that were still on their way. */
static void kill_after(pid_t pid, int from, int wanted, int64_t *state_ack, int64_t *result_ack)
{
	struct ack ack;
	int n = 0;
	while (read(from, &ack, sizeof(ack)) == sizeof(ack)) {
		int64_t *last = ack.kind == 's' ? state_ack : result_ack;
		assert_true(ack.sequence == *last + 1 || *last == 0);
		*last = ack.sequence;
		if (++n == wanted)
			kill(pid, SIGKILL);
	}
	assert_true(n >= wanted);
	int status;
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
	close(from);
}

static void what_was_acknowledged_survives_kill_9(void **state)
{
	struct fixture *f = *state;
	int64_t state_ack = 0, result_ack = 0;
	for (int round = 0; round < test_runs(test_size(3, 10)); round++) {
		int from;
		fixture_close(f);
		pid_t pid = start_writer(f, &from);
		kill_after(pid, from, 1 + rng_below(&rng, 400), &state_ack, &result_ack);
		assert_sound(path_in(f, "state.db"));
		assert_sound(path_in(f, "results.db"));
		sqlite3 *db = open_file(path_in(f, "state.db"));
		int64_t events = ask_number(db, "SELECT count(*) FROM event");
		assert_true(events >= state_ack);
		assert_int_equal(ask_number(db, "SELECT max(sequence) FROM event"), events);
		assert_int_equal(ask_number(db, "SELECT count(*) FROM message"), events);
		sqlite3_close(db);
		void *export; /* it makes rows of the recent results */
		char why[WHY_SIZE];
		assert_int_equal(sqlite_export_open(&export, f->folder, why), 0);
		sqlite_backend.close(export);
		db = open_file(path_in(f, "results.db"));
		char sql[120];
		snprintf(sql, sizeof(sql), "SELECT count(*) FROM result WHERE sequence <= %d",
			(int)result_ack);
		assert_int_equal(ask_number(db, sql), result_ack);
		sqlite3_close(db);
		fixture_open(f);
		/* The next round goes on from what the store has, acknowledged or not. */
		state_ack = store_last_sequence(f->store);
		result_ack = state_ack;
		struct store_batch *b = store_batch_new(f->store);
		for (int64_t n = 1; n <= state_ack; n++)
			add_result(b, n, "{}"); /* the gap of results that were not committed */
		assert_int_equal(fixture_commit(f, b, STORE_OR_FAIL), STORE_OK);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_older_version_is_brought_forward),
		cmocka_unit_test(a_step_that_fails_leaves_the_old_version),
		cmocka_unit_test(what_is_newer_or_foreign_is_refused),
		cmocka_unit_test_setup_teardown(
			a_lost_state_is_not_a_new_installation, setup, teardown),
		cmocka_unit_test_setup_teardown(
			an_interrupted_first_start_goes_on, setup, teardown),
		cmocka_unit_test_setup_teardown(
			nothing_is_pruned_before_retention_is_set, setup, teardown),
		cmocka_unit_test_setup_teardown(
			released_schemas_open_with_their_content, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_state_in_the_ledger_takes_little_room, setup, teardown),
		cmocka_unit_test_setup_teardown(reopening_finds_everything, setup, teardown),
		cmocka_unit_test_setup_teardown(a_second_opener_is_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(bad_locations_are_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(files_are_for_their_owner_only, setup, teardown),
		cmocka_unit_test_setup_teardown(a_newer_store_is_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_new_field_raises_the_version_after_a_copy, setup, teardown),
		cmocka_unit_test_setup_teardown(a_refused_batch_raises_no_version, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_failed_copy_is_reported_and_stops_no_writes, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_migration_leaves_no_partial_copy, setup, teardown),
		cmocka_unit_test_setup_teardown(documents_are_sealed_on_disk, setup, teardown),
		cmocka_unit_test_setup_teardown(
			damaged_results_are_put_aside_damaged_state_stops, setup, teardown),
		cmocka_unit_test_setup_teardown(
			only_a_large_change_returns_memory, setup, teardown),
		cmocka_unit_test_setup_teardown(
			damaged_history_opens_but_is_not_exported, setup, teardown),
		cmocka_unit_test_setup_teardown(
			monitors_of_refused_results_have_no_number, setup, teardown),
		cmocka_unit_test_setup_teardown(old_results_go_in_slices, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_clock_that_was_behind_takes_no_earlier_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			the_oldest_results_go_when_there_are_too_many, setup, teardown),
		cmocka_unit_test_setup_teardown(the_room_of_results_is_known, setup, teardown),
		cmocka_unit_test_setup_teardown(
			the_worker_prunes_when_retention_is_set, setup, teardown),
		cmocka_unit_test_setup_teardown(slow_results_delay_no_state, setup, teardown),
		cmocka_unit_test_setup_teardown(a_flood_of_results_is_reported, setup, teardown),
		cmocka_unit_test_setup_teardown(
			what_was_acknowledged_survives_kill_9, setup, teardown),
	};
	if (argc == 3 && strcmp(argv[1], "--writer") == 0)
		return run_writer(argv[2]);
	self = argv[0];
	return cmocka_run_group_tests(tests, NULL, NULL);
}
