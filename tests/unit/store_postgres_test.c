// SPDX-License-Identifier: MIT
// needs: postgresql
/*
 * What only the store on PostgreSQL has: answers that are lost on their way, and results that are packed by the hour. QUORATE_TEST_POSTGRESQL is the
 * address of a database that the tests empty; without it, they are skipped.
 */
#include "tests/unit/store_fixture.h"
#include "tests/unit/alert_kit.h"
#include "proto/base/version.h"
#include "tests/unit/store_plans.h"

#include "coordinator/store/postgres/import.h"
#include "coordinator/store/postgres/libpq.h"
#include "coordinator/store/postgres/results.h"
#include "coordinator/store/postgres/runs.h"
#include "coordinator/store/verifier.h"

#define BEGIN_S (clock_wall_ms() / 1000 / DAY_S * DAY_S - 3 * DAY_S)

struct world {
	char folder[32], key_file[48], *address;
	struct postgres_store *store;
};

static void open_store(struct world *w)
{
	const struct store_place place = {
		.location = w->address + strlen(POSTGRESQL), .key_file = w->key_file};
	char why[WHY_SIZE] = "";
	void *backend;
	if (postgres_backend.open(&backend, &place, why) == -1)
		fail_msg("%s", why);
	w->store = backend;
}

static int setup(void **state)
{
	struct world *w = *state = mem_alloc(sizeof(*w));
	w->address = getenv("QUORATE_TEST_POSTGRESQL");
	if (!w->address)
		return 0;
	fixture_empty_database(w->address);
	snprintf(w->folder, sizeof(w->folder), "/tmp/qstore.XXXXXX");
	assert_non_null(mkdtemp(w->folder));
	snprintf(w->key_file, sizeof(w->key_file), "%s/state.key", w->folder);
	open_store(w);
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	if (w->address) {
		if (w->store)
			postgres_backend.close(w->store);
		fixture_remove_folder(w->folder);
	}
	free(w);
	return 0;
}

static struct postgres_store *store_of(void **state)
{
	struct world *w = *state;
	if (!w->address)
		skip();
	return w->store;
}

static int64_t number(struct postgres_store *s, const char *sql)
{
	char why[WHY_SIZE];
	struct fixture_number {
		int64_t n;
	} out = {-1};
	PGresult *result;
	bool lost;
	assert_int_equal(pg_open(&s->opener, why), 0);
	assert_int_equal(
		libpq.PQsendQueryParams(s->opener.conn, sql, 0, NULL, NULL, NULL, NULL, 1), 1);
	while ((result = pg_next(&s->opener, &lost, why))) {
		if (libpq.PQntuples(result) == 1)
			out.n = pg_int(result, 0);
		libpq.PQclear(result);
	}
	assert_false(lost);
	return out.n;
}

static void a_failed_statement_ends_its_transaction(void **state)
{
	struct postgres_store *s = store_of(state);
	struct pg_session *session = &s->opener;
	char why[WHY_SIZE];

	for (int kind = 0; kind < 4; kind++) {
		assert_int_equal(
			pg_run(session, "BEGIN; INSERT INTO pack_day VALUES(1)", why), PG_DONE);
		enum pg_end end =
			kind == 0   ? pg_run(session, "SELECT 1 / 0; COMMIT", why)
			: kind == 1 ? pg_query(session, "SELECT 1 / 0", NULL, NULL, NULL, why)
			: kind == 2 ? pg_copy(session, "COPY pack_day FROM STDIN", "x\n", 2, why)
				    : pg_copy(session, "COPY absent FROM STDIN", "", 0, why);
		assert_int_not_equal(end, PG_DONE);
		assert_int_equal(libpq.PQtransactionStatus(session->conn), PQTRANS_IDLE);
		assert_int_equal(number(s, "SELECT count(*) FROM pack_day"), 0);
	}
}

/* ---- answers that are lost */

static struct store_batch *event_batch(const char *key)
{
	struct store_batch *b = store_batch_new(NULL);
	json_t *document = json_pack("{s:s}", "text", key);
	struct store_message m = {.channel = "chat", .key = key, .body = "{}"};
	kit_add_event(b, NULL, 1, document);
	store_add_message(b, &m);
	json_decref(document);
	return b;
}

static struct postgres_store *watched;
static int (*consume)(PGconn *conn);

/* Fails when the server has committed, so that its answer is never read. */
static int lose_answer(PGconn *conn)
{
	if (conn != watched->writer[QUEUE_STATE].conn)
		return consume(conn);
	if (number(watched, "SELECT count(*) FROM event") < 3)
		return 1; /* the answer is left where it is */
	libpq.PQconsumeInput = consume;
	return 0;
}

static void a_commit_whose_answer_is_lost_is_made_once(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	struct store_batch *first = event_batch("a"), *b = event_batch("b"), *c = event_batch("c");
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, first, why), 0);
	assert_int_equal(first->sequence, 1);
	b->next = c;
	watched = s;
	consume = libpq.PQconsumeInput;
	libpq.PQconsumeInput = lose_answer;
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, b, why), 0);
	assert_ptr_equal(libpq.PQconsumeInput, consume);
	assert_int_equal(b->error, STORE_OK);
	assert_int_equal(b->sequence, 2);
	assert_int_equal(c->sequence, 3);
	assert_int_equal(number(s, "SELECT count(*) FROM event"), 3);
	store_batch_free(first);
	store_batch_free(b);
	store_batch_free(c);
}

/* The session ends before it has learnt its statements. The number in the table node is then still that of the commit before. */
static void a_commit_that_never_left_is_made_again(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	struct store_batch *first = event_batch("a"), *second = event_batch("b");
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, first, why), 0);
	assert_int_equal(number(s, "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity "
				   "WHERE application_name LIKE '% state writer'"),
		1);
	s->writer[QUEUE_STATE].prepared = false; /* as in a session that was just opened again */
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, second, why), 0);
	assert_int_equal(number(s, "SELECT count(*) FROM event"), 2);
	assert_int_equal(second->sequence, 2);
	store_batch_free(first);
	store_batch_free(second);
}

/* The batch was given back as not committed, and comes again beside a new one. */
static void a_batch_that_comes_again_is_not_committed_twice(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	struct store_batch *again = event_batch("again"), *other = event_batch("new");
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, again, why), 0);
	again->attempt = s->attempt;
	again->sequence = 0; /* its answer was never read */
	pg_close(&s->writer[QUEUE_STATE]);
	again->next = other;
	assert_int_equal(postgres_backend.commit(s, QUEUE_STATE, again, why), 0);
	assert_int_equal(again->error, STORE_OK);
	assert_int_equal(again->sequence, 1);
	assert_int_equal(other->sequence, 2);
	assert_int_equal(number(s, "SELECT count(*) FROM event"), 2);
	store_batch_free(again);
	store_batch_free(other);
}

/* ---- results */

/* One result each minute from FROM_S on, with the numbers from SEQUENCE on; each tenth one is down. */
static void add_results(
	struct postgres_store *s, int probe, int monitor, int64_t from_s, int sequence, int n)
{
	char why[WHY_SIZE], document[160];
	struct store_batch *b = store_batch_new(NULL);
	for (int i = sequence; i < sequence + n; i++) {
		bool down = i % 10 == 0;
		snprintf(document, sizeof(document),
			down ? "{\"reason\":\"tcp.timeout\",\"phases\":{\"total_us\":9999999}}"
			     : "{\"phases\":{\"connect_us\":%d,\"total_us\":%d}}",
			1000 + i, 20000 + i);
		struct store_result r = {.probe = id_of(probe),
			.boot = id_of(2),
			.monitor = id_of(monitor),
			.sequence = i,
			.started_wall_ms = (from_s + 60 * i) * 1000,
			.verdict = down ? VERDICT_DOWN : VERDICT_UP,
			.late = true,
			.document = document};
		store_add_result(b, &r);
	}
	if (postgres_backend.commit(s, QUEUE_RESULTS, b, why) == -1)
		fail_msg("%s", why);
	store_batch_free(b);
}

static void take_setting(void *is_on, const PGresult *row)
{
	*(bool *)is_on = strcmp(pg_text(row, 0), "on") == 0;
}

/* Probes forget the results that were acknowledged. PGOPTIONS stands for the default of the database. */
static void results_wait_for_the_standby_whatever_the_default_is(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	bool is_on = false;
	setenv("PGOPTIONS", "-c synchronous_commit=off", 1);
	add_results(s, 1, 3, BEGIN_S, 0, 1);
	unsetenv("PGOPTIONS");
	assert_int_equal(pg_query(&s->writer[QUEUE_RESULTS], "SHOW synchronous_commit", NULL,
				 take_setting, &is_on, why),
		PG_DONE);
	assert_true(is_on);
}

/* The test sets the mark that the server's warning would set, since this server has no standby. */
static void results_that_the_standby_may_lack_are_written_again(void **state)
{
	struct postgres_store *s = store_of(state);
	add_results(s, 1, 3, BEGIN_S, 0, 1);
	s->writer[QUEUE_RESULTS].not_replicated = true;
	add_results(s, 1, 3, BEGIN_S, 1, 1);
	assert_int_equal(number(s, "SELECT count(*) FROM result WHERE sequence = 1"), 2);
}

/* The counts of all steps within LENGTH_S, and in how many steps. */
static int64_t count_within(
	struct postgres_store *s, int monitor, int64_t length_s, int64_t step_s, size_t *steps)
{
	struct query q = {.kind = QUERY_HISTORY,
		.history = {.monitor = id_of(monitor),
			.from_wall_s = BEGIN_S,
			.to_wall_s = BEGIN_S + length_s,
			.step_s = step_s}};
	json_t *list = postgres_backend.query(s, &q), *row;
	int64_t n = 0;
	size_t i;
	assert_non_null(list);
	json_array_foreach (list, i, row)
		n += json_integer_value(json_object_get(row, "count"));
	*steps = json_array_size(list);
	json_decref(list);
	return n;
}

static int64_t count(struct postgres_store *s, int monitor, int64_t step_s, size_t *steps)
{
	return count_within(s, monitor, 30 * DAY_S, step_s, steps);
}

static json_t *read_page(struct postgres_store *s, int monitor, int limit)
{
	struct query q = {.kind = QUERY_RESULTS,
		.limit = limit,
		.results = {.monitor = id_of(monitor),
			.to_wall_ms = INT64_MAX,
			.after_started_wall_ms = INT64_MAX}};
	json_t *page = postgres_backend.query(s, &q);
	assert_non_null(page);
	return page;
}

static void assert_counts(struct postgres_store *s)
{
	size_t steps;
	assert_int_equal(count(s, 3, HOUR_S, &steps), 1560);
	assert_int_equal(steps, 26);
	assert_int_equal(count(s, 3, DAY_S, &steps), 1560);
	assert_int_equal(steps, 2);
	assert_int_equal(count(s, 3, 300, &steps), 1560);
	assert_int_equal(steps, 312);
	assert_int_equal(count(s, 4, 300, &steps), 10);
	/* A whole day, a whole hour, and half an hour. */
	assert_int_equal(count_within(s, 3, 25 * HOUR_S + 1800, DAY_S, &steps), 1530);
}

static void results_are_the_same_before_and_after_packing(void **state)
{
	struct postgres_store *s = store_of(state);
	int rounds = 0;
	add_results(s, 1, 3, BEGIN_S, 0, 26 * 60);
	add_results(s, 2, 4, BEGIN_S, 0, 10);
	json_t *before = read_page(s, 3, 5000), *after;
	assert_int_equal(json_array_size(before), 1560);
	assert_counts(s);
	assert_false(postgres_backend.roll_up(s, clock_wall_ms())); /* the hour is not over */
	while (postgres_backend.roll_up(s, clock_wall_ms() + 10 * HOUR_MS)) {
		assert_counts(s);
		rounds++;
	}
	assert_in_range(rounds, 2, 9);
	assert_true(number(s, "SELECT count(*) FROM pack") > 0);
	after = read_page(s, 3, 5000);
	assert_true(json_equal(before, after));
	json_decref(before);
	json_decref(after);
}

static void pack_all(struct postgres_store *s)
{
	while (postgres_backend.roll_up(s, clock_wall_ms() + 10 * HOUR_MS))
		;
}

/* With the rows of the first ones, and after these are gone. */
static void what_a_probe_repeats_counts_once(void **state)
{
	struct postgres_store *s = store_of(state);
	struct retention keep = {INT64_MAX, INT64_MAX};
	for (int round = 0; round < 4; round++) {
		add_results(s, 1, 3, BEGIN_S, 0, 26 * 60);
		add_results(s, 2, 4, BEGIN_S, 0, 10);
		assert_counts(s);
		json_t *page = read_page(s, 3, 5000);
		assert_int_equal(json_array_size(page), 1560);
		json_decref(page);
		pack_all(s);
		assert_counts(s);
		if (round > 0) { /* rows go when the next hour is packed */
			add_results(s, 2, 5, BEGIN_S, 100 * round, 1);
			pack_all(s);
		}
		while (postgres_backend.prune(s, QUEUE_RESULTS, expiry_at(&keep, clock_wall_ms())))
			;
		assert_int_equal(number(s, "SELECT count(*) FROM result"), round > 0 ? 1 : 1570);
	}
	assert_int_equal(number(s, "SELECT count(*) FROM packing"), 1);
}

static void roll_ups_outlive_the_results(void **state)
{
	struct postgres_store *s = store_of(state);
	struct retention none = {-2 * DAY_S * 1000, INT64_MAX};
	size_t steps;
	add_results(s, 1, 3, BEGIN_S, 0, 1200);
	while (postgres_backend.roll_up(s, clock_wall_ms() + 10 * HOUR_MS))
		;
	while (postgres_backend.prune(s, QUEUE_RESULTS, expiry_at(&none, clock_wall_ms())))
		;
	assert_int_equal(number(s, "SELECT count(*) FROM pack"), 0);
	assert_int_equal(count(s, 3, 300, &steps), 0);
	assert_int_equal(count(s, 3, HOUR_S, &steps), 1200);
	add_results(s, 1, 3, BEGIN_S, 1200, 10);
	assert_int_equal(count(s, 3, DAY_S, &steps), 1210);
}

/* A day of packs at a time, the oldest first, and never the present one. */
static void results_that_take_too_much_room_go_by_the_day(void **state)
{
	struct postgres_store *s = store_of(state);
	struct retention small = {INT64_MAX, 1}, large = {INT64_MAX, INT64_MAX};
	int64_t now_wall_ms = clock_wall_ms();
	add_results(s, 1, 3, BEGIN_S, 0, 100);
	while (postgres_backend.roll_up(s, now_wall_ms + 10 * HOUR_MS))
		;
	int64_t next_day_wall_ms = now_wall_ms + 10 * HOUR_MS + DAY_S * 1000;
	assert_false(postgres_backend.prune(
		s, QUEUE_RESULTS, expiry_at(&small, now_wall_ms + 10 * HOUR_MS)));
	assert_false(postgres_backend.prune(s, QUEUE_RESULTS, expiry_at(&large, next_day_wall_ms)));
	assert_int_equal(number(s, "SELECT count(*) FROM pack"), 1);
	assert_true(postgres_backend.prune(s, QUEUE_RESULTS, expiry_at(&small, next_day_wall_ms)));
	assert_int_equal(number(s, "SELECT count(*) FROM pack"), 0);
	assert_false(postgres_backend.prune(s, QUEUE_RESULTS, expiry_at(&small, next_day_wall_ms)));
}

/* ---- damage */

static void assert_damage(struct postgres_store *s, const char *words)
{
	struct verification v = {0};

	assert_int_equal(postgres_backend.verify(s, &v), 0);
	if (words ? !strstr(v.damage, words) : v.damage[0] != '\0')
		fail_msg("expected \"%s\", found \"%s\"", words ? words : "", v.damage);
}

static void run(struct postgres_store *s, const char *sql)
{
	char why[WHY_SIZE];

	if (pg_run(&s->opener, sql, why) != PG_DONE)
		fail_msg("%s", why);
}

static void damage_is_found(void **state)
{
	struct postgres_store *s = store_of(state);

	add_results(s, 1, 3, BEGIN_S, 0, 100);
	pack_all(s);
	assert_damage(s, NULL);
	run(s, "UPDATE pack SET content = substr(content, 1, 5)");
	assert_damage(s, "the table pack_");
	run(s, "DELETE FROM pack; UPDATE rollup SET counts = '\\x80' WHERE daily");
	assert_damage(s, "the table rollup");
	/* The file of this empty table gets a page of garbage. */
	run(s, "DELETE FROM rollup; SELECT lo_from_bytea(1, repeat('x', 8192)::bytea); "
	       "SELECT lo_export(1, pg_relation_filepath('audit')); SELECT lo_unlink(1)");
	assert_damage(s, "the table audit");
}

/* ---- a database that went backwards */

static int64_t commit_event(struct postgres_store *s, int i)
{
	char why[WHY_SIZE] = "", key[16];
	snprintf(key, sizeof(key), "k%d", i);
	struct store_batch *b = event_batch(key);
	if (postgres_backend.commit(s, QUEUE_STATE, b, why) == -1)
		fail_msg("%s", why);
	int64_t sequence = b->sequence;
	store_batch_free(b);
	return sequence;
}

/* Each transaction of the test has one event, so both have the same number. */
static void go_back_to(struct postgres_store *s, int n)
{
	char *sql = mem_printf(
		"DELETE FROM event WHERE sequence > %d; DELETE FROM message WHERE sequence > %d; "
		"UPDATE counter SET n = %d; UPDATE node SET attempt = %d, last_event = %d",
		n, n, n, n, n);
	run(s, sql);
	free(sql);
	pg_close(&s->writer[QUEUE_STATE]);
}

/* Four transactions are committed before the loss, and a fifth one after it. */
static void lost_commits_are_made_again(void **state)
{
	static const struct {
		int kept;
		size_t limit_bytes;
		const char *also;
		struct lost_commits lost;
		int64_t events;
	} cases[] = {
		{4, JOURNAL_BYTES, NULL, {0, false}, 5},
		{3, JOURNAL_BYTES, NULL, {1, false}, 5},
		{0, JOURNAL_BYTES, NULL, {4, false}, 5},
		{0, JOURNAL_BYTES, "UPDATE node SET boot = NULL", {4, false}, 5},
		{3, 1, NULL, {1, false}, 5},
		{1, 1, NULL, {1, true}, 3},
		{2, JOURNAL_BYTES, "UPDATE message SET key = 'k3' WHERE key = 'k1'", {2, true}, 4},
		{2, JOURNAL_BYTES, "UPDATE message SET key = 'k4' WHERE key = 'k1'", {2, true}, 4},
	};
	struct world *w = *state;
	struct lost_commits lost;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		postgres_backend.close(store_of(state));
		fixture_empty_database(w->address);
		open_store(w);
		struct postgres_store *s = w->store;
		s->journal.limit_bytes = cases[i].limit_bytes;
		for (int k = 1; k <= 4; k++)
			assert_int_equal(commit_event(s, k), k);
		go_back_to(s, cases[i].kept);
		if (cases[i].also)
			run(s, cases[i].also);
		assert_int_equal(commit_event(s, 5), 5);
		assert_int_equal(postgres_backend.take_loss(s, &lost), cases[i].kept < 4);
		assert_int_equal(lost.repeated, cases[i].lost.repeated);
		assert_int_equal(lost.incomplete, cases[i].lost.incomplete);
		assert_false(postgres_backend.take_loss(s, &lost));
		assert_int_equal(number(s, "SELECT count(*) FROM event"), cases[i].events);
		assert_int_equal(
			number(s,
				"SELECT count(*) FROM event WHERE strpos(document, 'k' || sequence) = 0"),
			0);
	}
}

static void results_do_not_rely_on_lost_partitions_and_sources(void **state)
{
	struct postgres_store *s = store_of(state);
	char *sql;

	add_results(s, 1, 3, BEGIN_S, 0, 1);
	sql = mem_printf("DROP TABLE result_%lld; DELETE FROM packing; DELETE FROM source",
		(long long)s->hour);
	run(s, sql);
	free(sql);
	pg_close(&s->writer[QUEUE_RESULTS]);
	add_results(s, 1, 3, BEGIN_S, 1, 1);
	assert_int_equal(
		number(s, "SELECT count(*) FROM result JOIN source ON source.id = source"), 1);
}

/* ---- back to SQLite */

/* The first run has lost its lock, as a frozen one does, but not the session of its results. */
static void a_replaced_run_writes_no_results(void **state)
{
	struct postgres_store *replaced = store_of(state);
	struct world *w = *state;
	char why[WHY_SIZE] = "";

	add_results(replaced, 1, 7, BEGIN_S, 1, 1);
	pg_close(&replaced->writer[QUEUE_STATE]);
	open_store(w);
	for (int attempt = 0; attempt < 2; attempt++)
		assert_int_not_equal(
			pg_run(&replaced->writer[QUEUE_RESULTS], "DELETE FROM result", why),
			PG_DONE);
	assert_string_equal(why, "another coordinator has taken over");
	add_results(w->store, 1, 7, BEGIN_S, 2, 1);
	assert_int_equal(number(w->store, "SELECT count(*) FROM result"), 2);
	postgres_backend.close(replaced);
}

static void ignore_count(void *arg, const char *what, int64_t n)
{
	(void)arg;
	(void)what;
	(void)n;
}

static json_t *read_from(void *sqlite, struct query q)
{
	json_t *list = sqlite_backend.query(sqlite, &q);

	assert_non_null(list);
	return list;
}

static void assert_same(void *sqlite, const json_t *page, int64_t n)
{
	json_t *found = read_from(sqlite, (struct query){.kind = QUERY_RESULTS,
						  .limit = 5000,
						  .results = {.monitor = id_of(3),
							  .to_wall_ms = INT64_MAX,
							  .after_started_wall_ms = INT64_MAX}});
	json_t *days = read_from(sqlite, (struct query){.kind = QUERY_HISTORY,
						 .history = {.monitor = id_of(3),
							 .from_wall_s = BEGIN_S,
							 .to_wall_s = BEGIN_S + DAY_S,
							 .step_s = DAY_S}});

	assert_true(json_equal(found, page));
	assert_int_equal(json_integer_value(json_object_get(json_array_get(days, 0), "count")), n);
	json_decref(found);
	json_decref(days);
}

/* Packed results, others, and repeats of both kinds; they also survive the packing and the retention of SQLite. */
static void results_move_to_sqlite(void **state)
{
	struct postgres_store *s = store_of(state);
	struct world *w = *state;
	const struct store_place place = {
		.location = w->address + strlen(POSTGRESQL), .key_file = w->key_file};
	const struct retention week = {7 * DAY_S * 1000, INT64_MAX};
	char why[WHY_SIZE] = "";
	void *sqlite;

	run(s, "INSERT INTO object VALUES(99, gen_random_uuid(), 'used', '')");
	add_results(s, 1, 3, BEGIN_S, 0, 300);
	add_results(s, 2, 3, BEGIN_S, 300, 100);
	pack_all(s);
	run(s, "DELETE FROM result");
	add_results(s, 1, 3, BEGIN_S, 290, 10);
	for (int i = 0; i < 2; i++)
		add_results(s, 1, 3, BEGIN_S, 400, 50);
	json_t *page = read_page(s, 3, 5000), *none = json_array();
	assert_int_equal(json_array_size(page), 450);
	postgres_backend.close(s);
	w->store = NULL;
	if (postgres_export(&place, w->folder, ignore_count, NULL, why) == -1)
		fail_msg("%s", why);
	assert_int_equal(
		sqlite_backend.open(&sqlite, &(struct store_place){.location = w->folder}, why), 0);
	assert_same(sqlite, page, 450);
	for (int days = 1; days <= 9; days += 8) {
		int64_t now_wall_ms = clock_wall_ms() + days * DAY_S * 1000;
		while (sqlite_backend.roll_up(sqlite, now_wall_ms) ||
			sqlite_backend.prune(sqlite, QUEUE_RESULTS, expiry_at(&week, now_wall_ms)))
			;
		assert_same(sqlite, days == 1 ? page : none, 450);
	}
	sqlite_backend.close(sqlite);
	json_decref(page);
	json_decref(none);
}

/* ---- several coordinators */

static struct store_place place_of(const struct world *w, const struct store_run *run)
{
	return (struct store_place){
		.location = w->address + strlen(POSTGRESQL), .key_file = w->key_file, .run = run};
}

static struct runs *join_runs(const struct world *w, const char *address)
{
	const struct store_place place = place_of(w, NULL);
	char why[WHY_SIZE] = "";
	struct runs *runs;
	if (runs_join(&runs, &place, address, why) == -1)
		fail_msg("%s", why);
	return runs;
}

/* Ends the use of the database by one coordinator alone. */
static struct world *share(void **state)
{
	struct world *w = *state;
	(void)store_of(state);
	postgres_backend.close(w->store);
	w->store = NULL;
	return w;
}

static struct runs_response beat_with(struct runs *runs, const char *obstacle)
{
	struct runs_response answer;
	char why[WHY_SIZE] = "";
	if (runs_beat(runs, true, obstacle, &answer, why) == -1)
		fail_msg("%s", why);
	return answer;
}

static struct runs_response beat(struct runs *runs)
{
	return beat_with(runs, NULL);
}

static void who_is_alone_shares_with_nobody(void **state)
{
	struct world *w = *state;
	char why[WHY_SIZE] = "";
	struct runs *runs;
	(void)store_of(state);
	const struct store_place place = place_of(w, NULL);
	assert_int_equal(runs_join(&runs, &place, "a:1", why), -1);
	assert_non_null(strstr(why, "uses this database alone"));
}

/* The run A is replaced by B, with all slots, if this is what B has seen. */
static int replace(struct runs *b, const struct runs_response *seen, const struct id *a)
{
	struct lease_moves moves = {.n_gone = 1, .n_slots = LEASE_SLOTS, .to = runs_me(b)->boot};
	char why[WHY_SIZE];
	for (int i = 0; i < seen->table.n_runs; i++)
		if (id_equal(&seen->table.run[i].boot, a))
			moves.gone[0] = seen->table.run[i];
	for (int i = 0; i < LEASE_SLOTS; i++) {
		moves.slot[i].number = i;
		moves.slot[i].epoch = seen->table.slot[i].epoch;
	}
	return runs_move(b, &moves, why);
}

static void a_run_is_replaced_only_as_it_was_seen(void **state)
{
	const struct world *w = share(state);
	struct runs *a = join_runs(w, "a:1"), *b = join_runs(w, "b:1");
	const struct store_run old = *runs_me(a);
	struct runs_response seen = beat(b);
	assert_int_equal(seen.table.n_runs, 2);
	(void)beat(a); /* it is there again */
	assert_int_equal(replace(b, &seen, &old.boot), -1);
	assert_int_equal(beat(a).table.n_runs, 2);
	seen = beat(b);
	seen.table.slot[63].epoch++; /* somebody else has taken a slot */
	assert_int_equal(replace(b, &seen, &old.boot), -1);
	assert_true(id_is_zero(&beat(b).table.slot[0].owner));
	seen = beat(b);
	int64_t epoch = seen.table.slot[0].epoch;
	assert_int_equal(replace(b, &seen, &old.boot), 0);
	seen = beat(b);
	assert_int_equal(seen.table.n_runs, 1);
	for (int i = 0; i < LEASE_SLOTS; i++) {
		assert_true(id_equal(&seen.table.slot[i].owner, &runs_me(b)->boot));
		assert_int_equal(seen.table.slot[i].epoch, epoch + 1);
	}

	const struct store_place place = place_of(w, &old);
	char why[WHY_SIZE] = "";
	void *backend;
	assert_int_equal(postgres_backend.open(&backend, &place, why), -1);
	assert_non_null(strstr(why, "another coordinator has taken over"));
	runs_leave(a);
	runs_leave(b);
}

static void people_learn_of_each_run(void **state)
{
	const struct world *w = share(state);
	struct runs *a = join_runs(w, "a:1"), *b = join_runs(w, "b:1");
	(void)beat_with(b, "it waits");
	struct runs_response seen = beat(a);
	int other = id_equal(&seen.table.run[0].boot, &runs_me(b)->boot) ? 0 : 1;
	assert_int_equal(seen.table.n_runs, 2);
	assert_true(seen.table.run[other].unfit && !seen.table.run[!other].unfit);
	assert_string_equal(seen.facts[other].address, "b:1");
	assert_string_equal(seen.facts[other].obstacle, "it waits");
	assert_string_equal(seen.facts[other].version, version_of_build);
	assert_in_range(clock_wall_ms() - seen.facts[other].since_wall_ms + 60000, 0, 120000);
	(void)beat(b);
	seen = beat(a);
	assert_false(seen.table.run[0].unfit || seen.table.run[1].unfit);
	runs_leave(a);
	runs_leave(b);
}

/* A newer program has added a step, and says how many steps others have to know. */
static void newer_tables_can_be_used(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	assert_int_equal(pg_run(&s->opener,
				 "INSERT INTO schema_step SELECT 1000, now(), max(version) FROM "
				 "schema_step",
				 why),
		PG_DONE);
	assert_int_equal(postgres_migrate(&s->opener, why), 0);
	assert_int_equal(pg_run(&s->opener, "UPDATE min_version SET version = 1000", why), PG_DONE);
	assert_int_equal(postgres_migrate(&s->opener, why), -1);
	assert_non_null(strstr(why, "its documents have the version 1000"));
	assert_int_equal(
		pg_run(&s->opener, "INSERT INTO schema_step VALUES(1001, now(), 1001)", why),
		PG_DONE);
	assert_int_equal(postgres_migrate(&s->opener, why), -1);
	assert_non_null(strstr(why, "programs have to know 1001 steps"));
}

static void runs_that_crashed_leave_room(void **state)
{
	struct world *w = *state;
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE] = "";
	assert_int_equal(pg_run(&s->opener,
				 "SET quorate.reads = 1000;"
				 "INSERT INTO run SELECT gen_random_uuid(), i, 7, 'x:1', '' FROM "
				 "generate_series(1, 16) AS i",
				 why),
		PG_DONE);
	(void)share(state);
	struct runs *a = join_runs(w, "a:1");
	assert_int_equal(beat(a).table.n_runs, 1);
	runs_leave(a);
}

static void files_are_shared(void **state)
{
	const struct world *w = share(state);
	struct runs *a = join_runs(w, "a:1"), *b = join_runs(w, "b:1");
	char why[WHY_SIZE] = "", one[RUNS_SECRET_SIZE], other[RUNS_SECRET_SIZE];
	assert_null(runs_get_file(b, "door.key"));
	assert_int_equal(runs_put_file(a, "door.key", "old", why), 0);
	assert_int_equal(runs_put_file(a, "door.key", "new", why), 0);
	char *text = runs_get_file(b, "door.key");
	assert_string_equal(text, "new");
	free(text);
	runs_secret(a, one);
	runs_secret(b, other);
	assert_string_equal(one, other);
	assert_int_equal(strlen(one), RUNS_SECRET_SIZE - 1);
	runs_leave(a);
	runs_leave(b);
}

static void queries_of_an_organization_use_its_index(void **state)
{
	struct postgres_store *s = store_of(state);
	char why[WHY_SIZE];
	if (pg_run(&s->opener,
		    "CREATE TEMP TABLE n AS SELECT i, md5(i::text)::uuid AS id, 'busy' || i % 3 AS owner FROM generate_series(1, 20000) AS i;"
		    "INSERT INTO alert SELECT id, i, false, i, 'down', NULL, owner, '{}' FROM n;"
		    "INSERT INTO event SELECT i, 'alert.opened', id, i, '{}', owner FROM n;"
		    "INSERT INTO audit(wall_ms, organization, object, document) SELECT i, owner, id, '{}' FROM n;"
		    "ANALYZE alert, event, audit",
		    why) != PG_DONE)
		fail_msg("%s", why);
	assert_plans(postgres_start_reader(s), "EXPLAIN", 0, "event_pkey");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			a_failed_statement_ends_its_transaction, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_commit_whose_answer_is_lost_is_made_once, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_commit_that_never_left_is_made_again, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_batch_that_comes_again_is_not_committed_twice, setup, teardown),
		cmocka_unit_test_setup_teardown(
			results_wait_for_the_standby_whatever_the_default_is, setup, teardown),
		cmocka_unit_test_setup_teardown(
			results_that_the_standby_may_lack_are_written_again, setup, teardown),
		cmocka_unit_test_setup_teardown(
			results_are_the_same_before_and_after_packing, setup, teardown),
		cmocka_unit_test_setup_teardown(what_a_probe_repeats_counts_once, setup, teardown),
		cmocka_unit_test_setup_teardown(roll_ups_outlive_the_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			results_that_take_too_much_room_go_by_the_day, setup, teardown),
		cmocka_unit_test_setup_teardown(damage_is_found, setup, teardown),
		cmocka_unit_test_setup_teardown(lost_commits_are_made_again, setup, teardown),
		cmocka_unit_test_setup_teardown(
			results_do_not_rely_on_lost_partitions_and_sources, setup, teardown),
		cmocka_unit_test_setup_teardown(a_replaced_run_writes_no_results, setup, teardown),
		cmocka_unit_test_setup_teardown(results_move_to_sqlite, setup, teardown),
		cmocka_unit_test_setup_teardown(who_is_alone_shares_with_nobody, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_run_is_replaced_only_as_it_was_seen, setup, teardown),
		cmocka_unit_test_setup_teardown(runs_that_crashed_leave_room, setup, teardown),
		cmocka_unit_test_setup_teardown(
			queries_of_an_organization_use_its_index, setup, teardown),
		cmocka_unit_test_setup_teardown(files_are_shared, setup, teardown),
		cmocka_unit_test_setup_teardown(people_learn_of_each_run, setup, teardown),
		cmocka_unit_test_setup_teardown(newer_tables_can_be_used, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
