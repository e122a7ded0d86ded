// SPDX-License-Identifier: MIT
/*
 * The history in results.db: each result is counted once, whatever happens, and roll-ups outlive the results. The program runs
 * itself as the victim of kill -9 (argument "--writer FOLDER").
 */
#include "quorate/duration.h"
#include "tests/unit/store_fixture.h"
#include "tests/unit/size.h"

#include "coordinator/store/history.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "tests/prop/rng.h"

#include <inttypes.h>
#include <math.h>
#include <signal.h>
#include <sys/wait.h>

static struct rng rng = {1};

#define BEGIN_S (INT64_C(1798000000) / DAY_S * DAY_S)

static const char *self;
static bool as_rows =
	true; /* as older versions store them; otherwise results are recent ones first */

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

static void *open_backend(const char *folder)
{
	const struct store_place place = {.location = folder};
	char why[WHY_SIZE] = "";
	void *backend;
	if (sqlite_backend.open(&backend, &place, why) == -1)
		fail_msg("%s", why);
	if (as_rows)
		recent_close(backend);
	return backend;
}

static void register_probe(void *backend, int probe, const char *region)
{
	char why[WHY_SIZE];
	struct store_batch *b = store_batch_new(NULL);
	struct id id = id_of(probe);
	json_t *document = json_pack("{s:s}", "region", region);
	store_put(b, STORE_PROBE, &id, region, document);
	json_decref(document);
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_STATE, b, why), 0);
	store_batch_free(b);
}

/* One result each minute from FROM_S on, with the numbers from SEQUENCE on; each tenth one is down. */
static void add_results(void *backend, int probe, int monitor, int64_t from_s, int sequence, int n)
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
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
}

/* As if the hour in which the results came was over. */
static void roll_all_up(void *backend)
{
	while (sqlite_backend.roll_up(backend, clock_wall_ms() + HOUR_MS))
		;
}

static json_t *ask(void *backend, int monitor, int64_t from_s, int64_t to_s, int64_t step_s)
{
	struct query q = {.kind = QUERY_HISTORY,
		.history = {.monitor = id_of(monitor),
			.from_wall_s = from_s,
			.to_wall_s = to_s,
			.step_s = step_s}};
	json_t *list = sqlite_backend.query(backend, &q);
	assert_non_null(list);
	return list;
}

static int64_t sum(json_t *taken, const char *name)
{
	int64_t n = 0;
	json_t *row;
	size_t i;
	json_array_foreach (taken, i, row)
		n += json_integer_value(json_object_get(row, name));
	json_decref(taken);
	return n;
}

static int64_t count(void *backend, int monitor, int64_t step_s)
{
	return sum(ask(backend, monitor, BEGIN_S, BEGIN_S + 30 * DAY_S, step_s), "count");
}

static void run_sql(struct sqlite_store *s, const char *sql)
{
	assert_int_equal(sqlite_run(s->db[QUEUE_RESULTS], sql), SQLITE_OK);
}

/* ---- tests */

static void assert_hours(void *backend, int hours)
{
	json_t *list = ask(backend, 3, BEGIN_S, BEGIN_S + hours * HOUR_S, HOUR_S);
	assert_int_equal(json_array_size(list), hours);
	for (int i = 0; i < hours; i++) {
		const json_t *row = json_array_get(list, (size_t)i);
		assert_string_equal(json_string_value(json_object_get(row, "region")), "tokyo");
		assert_int_equal(
			json_integer_value(json_object_get(row, "from")), BEGIN_S + i * HOUR_S);
		assert_int_equal(json_integer_value(json_object_get(row, "verdict")), VERDICT_DOWN);
		assert_int_equal(json_integer_value(json_object_get(row, "count")), 60);
		assert_in_range(json_integer_value(json_object_get(row, "p95_us")), 18800, 22000);
		assert_int_equal(json_integer_value(json_object_get(
					 json_object_get(row, "reasons"), "tcp.timeout")),
			6);
	}
	json_decref(list);
}

static void an_answer_is_the_same_before_and_after_summing_up(void **state)
{
	struct fixture *f = *state;
	fixture_close(f);
	void *s = open_backend(f->folder);
	register_probe(s, 1, "tokyo");
	add_results(s, 1, 3, BEGIN_S, 0, 26 * 60);
	for (int round = 0; round < 2; round++) {
		assert_hours(s, 26);
		assert_int_equal(count(s, 3, DAY_S), 26 * 60);
		assert_int_equal(count(s, 3, 300), 26 * 60);
		assert_int_equal(count(s, 4, HOUR_S), 0);
		assert_false(sqlite_backend.roll_up(s, clock_wall_ms() - HOUR_MS)); /* too early */
		roll_all_up(s);
	}
	sqlite_backend.close(s);
	fixture_open(f);
}

/* There is a result in each minute, so each step has as many as it has minutes before the end. */
static void assert_period(void *backend, int64_t from_s, int64_t to_s, int64_t step_s)
{
	json_t *list = ask(backend, 3, BEGIN_S + from_s, BEGIN_S + to_s, step_s);
	size_t n = 0;

	for (int64_t at_s = from_s; at_s < to_s; at_s += step_s) {
		int64_t end_s = at_s + step_s < to_s ? at_s + step_s : to_s,
			found = json_integer_value(
				json_object_get(json_array_get(list, n++), "count"));

		if (found != (end_s - at_s) / 60)
			fail_msg("from %" PRId64 " to %" PRId64 " by %" PRId64
				 ": the step at %" PRId64 " has %" PRId64 " results",
				from_s, to_s, step_s, at_s, found);
	}
	assert_int_equal(json_array_size(list), n);
	json_decref(list);
}

static void steps_have_only_the_results_of_the_period(void **state)
{
	static const int64_t steps_s[] = {60, 420, HOUR_S, 5 * HOUR_S, DAY_S, 2 * DAY_S,
		8783 * HOUR_S, 366 * DAY_S},
			     starts_s[] = {0, 23 * HOUR_S},
			     ends_s[] = {DAY_S, DAY_S + 60, 2 * DAY_S + 3 * HOUR_S,
				     2 * DAY_S + 3 * HOUR_S + 1800};
	struct fixture *f = *state;
	fixture_close(f);
	void *s = open_backend(f->folder);
	register_probe(s, 1, "tokyo");
	add_results(s, 1, 3, BEGIN_S, 0, 54 * 60);
	for (int round = 0; round < 2; round++) {
		for (size_t end = 0; end < ARRAY_LEN(ends_s); end++) {
			for (size_t start = 0; start < ARRAY_LEN(starts_s); start++)
				for (size_t step = 0; step < ARRAY_LEN(steps_s); step++)
					if (!test_skips(2 * end + start + step, 8))
						assert_period(s, starts_s[start], ends_s[end],
							steps_s[step]);
			assert_period(s, 18 * HOUR_S + 1800, ends_s[end],
				32 * DAY_S); /* as a month in India */
		}
		roll_all_up(s);
	}
	sqlite_backend.close(s);
	fixture_open(f);
}

/* The half of a pass that was done counts, and so do results that came meanwhile. */
static void each_step_of_a_pass_leaves_all_counts(void **state)
{
	enum { MONITORS = 5, RESULTS = 510 };
	struct fixture *f = *state;
	fixture_close(f);
	void *s = open_backend(f->folder);
	for (int m = 0; m < MONITORS; m++)
		add_results(s, 1, 3 + m, BEGIN_S, m * RESULTS, RESULTS);
	for (int step = 0; step < MONITORS + 3; step++) {
		assert_true(sqlite_backend.roll_up(s, clock_wall_ms() + HOUR_MS));
		add_results(s, 5, 4, BEGIN_S, 10 * step, 10);
		for (int m = 0; m < MONITORS; m++)
			assert_int_equal(
				count(s, 3 + m, HOUR_S), RESULTS + (m == 1 ? 10 * (step + 1) : 0));
	}
	sqlite_backend.close(s);
	fixture_open(f);
}

static void roll_ups_outlive_the_results(void **state)
{
	struct fixture *f = *state;
	struct retention none = {-DAY_MS, INT64_MAX};
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	for (int i = 0; i < 2;
		i++) { /* the second time, results go that were not summed up before */
		add_results(s, 1, 3, BEGIN_S, 1200 * i, 1200);
		if (i == 0)
			roll_all_up(s);
		while (sqlite_backend.prune(s, QUEUE_RESULTS, expiry_at(&none, clock_wall_ms())))
			;
		assert_int_equal(
			sqlite_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 0);
		assert_int_equal(count(s, 3, HOUR_S), 1200 * (i + 1));
		assert_int_equal(count(s, 3, DAY_S), 1200 * (i + 1));
		assert_int_equal(count(s, 3, 60), 0);
	}
	/* Hours are kept for 400 days, and days for ever. */
	assert_false(sqlite_backend.prune(
		s, QUEUE_RESULTS, expiry_at(&none, (BEGIN_S + 399 * DAY_S) * 1000)));
	assert_int_equal(count(s, 3, HOUR_S), 2400);
	assert_false(sqlite_backend.prune(
		s, QUEUE_RESULTS, expiry_at(&none, (BEGIN_S + 403 * DAY_S) * 1000)));
	assert_int_equal(count(s, 3, HOUR_S), 0);
	assert_int_equal(count(s, 3, DAY_S), 2400);
	sqlite_backend.close(s);
	fixture_open(f);
}

static void the_room_of_roll_ups_is_not_that_of_results(void **state)
{
	struct fixture *f = *state;
	struct results_room room = {0};
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	for (int m = 0; m < 20; m++)
		add_results(s, 1, 3 + m, BEGIN_S, 1000 * m, 1000);
	roll_all_up(s);
	int64_t real = sqlite_number(
		s->db[QUEUE_RESULTS], "SELECT sum(pgsize) FROM dbstat WHERE name = 'rollup'");
	sqlite_backend.measure_results(s, &room);
	assert_in_range(room.rollups_bytes, real * 7 / 10, real * 14 / 10);
	run_sql(s, "UPDATE roll SET bytes = 1000000000"); /* as after years */
	struct retention small = {7 * DAY_MS, 400000};
	assert_false(sqlite_backend.prune(s, QUEUE_RESULTS, expiry_at(&small, clock_wall_ms())));
	assert_int_equal(sqlite_number(s->db[QUEUE_RESULTS], "SELECT sum(n) FROM pack"), 20000);
	sqlite_backend.close(s);
	fixture_open(f);
}

/* ---- packed results */

/* Results that have rows and are not packed, and those of packs. */
static int64_t count_stored(struct sqlite_store *s)
{
	char why[WHY_SIZE];
	assert_int_equal(recent_settle(s, why), SQLITE_OK);
	return sqlite_number(s->db[QUEUE_RESULTS],
		"SELECT (SELECT count(*) FROM result WHERE id > " SQLITE_ROLLED(
			"result.monitor") ") + (SELECT coalesce(sum(n), 0) FROM pack)");
}

/* All results of the monitor, from the newest on, in pages of 70. */
static json_t *read_pages(void *backend, int monitor)
{
	struct query q = {.kind = QUERY_RESULTS,
		.limit = 70,
		.results = {.monitor = id_of(monitor),
			.to_wall_ms = INT64_MAX,
			.after_started_wall_ms = INT64_MAX}};
	json_t *all = json_array(), *page;
	size_t n;
	do {
		page = sqlite_backend.query(backend, &q);
		assert_non_null(page);
		n = json_array_size(page);
		const json_t *last = json_array_get(page, n - 1);
		q.results.after_started_wall_ms =
			json_integer_value(json_object_get(last, "started_wall_ms"));
		q.results.after_row = json_integer_value(json_object_get(last, "row"));
		json_array_extend(all, page);
		json_decref(page);
	} while (n == 70);
	return all;
}

/* As if all results had come two hours ago. */
static void let_hours_pass(struct sqlite_store *s)
{
	run_sql(s, "UPDATE received SET wall_ms = wall_ms - 7200000");
	while (sqlite_backend.roll_up(s, clock_wall_ms() + (as_rows ? 0 : HOUR_MS)))
		;
}

static void packed_results_are_answered_as_before(void **state)
{
	struct fixture *f = *state;
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	for (int round = 0; round < 3;
		round++) { /* the times of two probes and of the rounds overlap */
		add_results(s, 1, 3, BEGIN_S, 300 * round, 300);
		add_results(s, 2, 3, BEGIN_S - 3600, 300 * round, 300);
		json_t *before = read_pages(s, 3);
		assert_int_equal(json_array_size(before), 600 * (round + 1));
		let_hours_pass(s);
		assert_int_equal(
			sqlite_number(s->db[QUEUE_RESULTS], "SELECT count(*) FROM result"), 0);
		json_t *after = read_pages(s, 3);
		assert_true(json_equal(before, after));
		json_decref(before);
		json_decref(after);
	}
	assert_int_equal(
		count(s, 3, 60), 1740); /* the first hour of the second probe is before BEGIN_S */
	add_results(s, 1, 3, BEGIN_S, 800, 200); /* a probe repeats half of them */
	assert_int_equal(count(s, 3, 60), 1840);
	assert_int_equal(count_stored(s), 1900);
	sqlite_backend.close(s);
	fixture_open(f);
}

/* ---- kill -9 */

/* The victim: stores results and sums them up for ever, and writes a byte after each commit. */
static int run_writer(const char *folder)
{
	struct sqlite_store *s = open_backend(folder);
	int64_t sequence = sqlite_number(s->db[QUEUE_RESULTS],
		"SELECT 1 + max(coalesce((SELECT max(sequence) FROM result), 0), "
		"coalesce((SELECT max(last) FROM packed), 0))");
	for (;; sequence += 40) {
		add_results(s, 1, 3 + (int)(sequence / 40 % 7), BEGIN_S, (int)sequence, 40);
		if (write(STDOUT_FILENO, "", 1) != 1)
			return 1;
		(void)sqlite_backend.roll_up(s, clock_wall_ms() + HOUR_MS);
	}
}

static int kill_writer(const char *folder, int commits)
{
	int fds[2], n = 0, status;
	char byte;
	assert_int_equal(pipe(fds), 0);
	pid_t pid = fork();
	assert_int_not_equal(pid, -1);
	if (pid == 0) {
		dup2(fds[1], STDOUT_FILENO);
		close(fds[0]);
		close(fds[1]);
		execl(self, self, "--writer", folder, (char *)NULL);
		_exit(127);
	}
	close(fds[1]);
	while (read(fds[0], &byte, 1) == 1)
		if (++n == commits)
			kill(pid, SIGKILL);
	close(fds[0]);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
	return n;
}

static void a_result_is_counted_once_also_after_kill_9(void **state)
{
	struct fixture *f = *state;
	int64_t acknowledged = 0;
	fixture_close(f);
	for (int round = 0; round < test_runs(test_size(2, 5)); round++) {
		int commits = kill_writer(f->folder, 3 + rng_below(&rng, 15));
		struct sqlite_store *s = open_backend(f->folder);
		int64_t n = count_stored(s), found = 0;
		assert_true(n >= acknowledged + 40 * commits);
		for (int m = 0; m < 7; m++)
			found += count(s, 3 + m, HOUR_S);
		assert_int_equal(found, n);
		acknowledged = n;
		sqlite_backend.close(s);
	}
	fixture_open(f);
}

/* ---- the room of a year */

/* A time around MEDIAN_US: most are close to it, and a few take much longer, as in real networks. */
static int around(int median_us)
{
	double u = (double)(rng_below(&rng, 1000000) + 1) / 1000001;
	return (int)(median_us * (1 + 0.03 * -log(u) + (rng_below(&rng, 50) == 0 ? 1 : 0)));
}

/* The document of an HTTPS check that took about as long as real ones do. */
static void write_https(char *out, size_t size_bytes, int64_t sequence, int64_t started_wall_ms)
{
	int resolve = around(700), connect = around(21000), tls = around(24000),
	    first = around(60000), transfer = around(3000),
	    total = resolve + connect + tls + first + transfer + 150 + rng_below(&rng, 60);
	char started[TIME_TEXT_SIZE];
	snprintf(out, size_bytes,
		"{\"monitor\":\"01a28a4f-0937-74d4-9e8b-971eb4f63cdb\",\"monitor_revision\":1,"
		"\"assignment\":4,\"sequence\":%" PRId64
		",\"started_at\":\"%s\",\"duration_ms\":%d,"
		"\"age_ms\":%d,\"verdict\":\"up\",\"detail\":\"status 200\",\"phases\":{"
		"\"resolve_us\":%d,\"connect_us\":%d,\"tls_us\":%d,\"first_byte_us\":%d,"
		"\"transfer_us\":%d,\"total_us\":%d},\"address\":\"192.0.2.10:443\",\"status\":200,"
		"\"bytes\":18345,\"certificate\":{\"subject\":\"CN=shop.example.com\",\"issuer\":"
		"\"C=US, O=Let's Encrypt, CN=R11\",\"names\":\"shop.example.com\",\"days\":83,"
		"\"not_after\":\"2027-03-17T17:59:24.000Z\",\"key_type\":\"EC\",\"key_bits\":256,"
		"\"signature\":\"sha256WithRSAEncryption\",\"sent\":2,\"tls_version\":\"TLSv1.3\","
		"\"cipher\":\"TLS_AES_256_GCM_SHA384\"},\"loop_lag_us\":%d}",
		sequence, time_format(started_wall_ms, started), total / 1000,
		rng_below(&rng, 1000), resolve, connect, tls, first, transfer, total,
		rng_below(&rng, 300));
}

/* The results of an hour from SEATS probes, one each minute from each, in the order of time. */
static void add_https_results(void *backend, int monitor, int hour, int seats)
{
	char why[WHY_SIZE], document[1200];
	struct store_batch *b = store_batch_new(NULL);
	for (int i = 0; i < 60 * seats; i++) {
		/* The probes have checked some hundred other monitors in between. */
		int64_t sequence =
				(hour * 60 + i / seats) * 1000 + monitor * 40 + rng_below(&rng, 40),
			started_wall_ms = (BEGIN_S + hour * HOUR_S) * 1000 + i * 60000 / seats +
					  rng_below(&rng, 4);
		write_https(document, sizeof(document), sequence, started_wall_ms);
		struct store_result r = {.probe = id_of(1 + i % seats),
			.boot = id_of(2),
			.monitor = id_of(monitor),
			.sequence = sequence,
			.started_wall_ms = started_wall_ms,
			.verdict = VERDICT_UP,
			.document = document};
		store_add_result(b, &r);
	}
	assert_int_equal(sqlite_backend.commit(backend, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
}

static double table_bytes(struct sqlite_store *s, const char *pattern)
{
	return (double)sqlite_number(s->db[QUEUE_RESULTS],
		"SELECT sum(pgsize) FROM dbstat WHERE name LIKE '%s'", pattern);
}

/* docs/benchmarks.md has the printed figures. */
static void a_packed_result_takes_little_room(void **state)
{
	enum { MONITORS = 12, SEATS = 5, RESULTS = MONITORS * SEATS * 60 };
	const double hourly = 10000.0 * SEATS * 60, gb = 1e9;
	struct fixture *f = *state;
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	for (int m = 0; m < MONITORS; m++)
		add_https_results(s, 3 + m, 0, SEATS);
	char why[WHY_SIZE];
	assert_int_equal(recent_flush(s, why), SQLITE_OK);
	double fresh = table_bytes(s, "staged%") / RESULTS;
	let_hours_pass(s);
	assert_int_equal(sqlite_number(s->db[QUEUE_RESULTS], "SELECT sum(n) FROM pack"), RESULTS);
	double packed = (table_bytes(s, "pack") + table_bytes(s, "pack_monitor")) / RESULTS;
	printf("a result of an HTTPS check takes %.0f bytes, and %.1f when it is packed; a week of "
	       "10,000 monitors with five seats takes %.1f GB\n",
		fresh, packed, hourly * (fresh + 7 * 24 * packed) / gb);
	assert_true(packed > 10 && packed < 30);
	sqlite_backend.close(s);
	fixture_open(f);
}

/* docs/benchmarks.md has the printed figures. */
static void a_year_takes_little_room(void **state)
{
	enum { MONITORS = 10 };
	const int hours = test_small(24, 48);
	struct fixture *f = *state;
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	for (int hour = 0; hour < hours; hour++) {
		for (int m = 0; m < MONITORS; m++)
			add_https_results(s, 3 + m, hour, 1);
		roll_all_up(s);
	}
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t pages = sqlite_number(db, "SELECT sum(pgsize) FROM dbstat WHERE name = 'rollup'"),
		counts = sqlite_number(db, "SELECT sum(length(counts)) FROM rollup"),
		days = sqlite_number(db, "SELECT sum(length(counts)) FROM rollup WHERE daily = 1");
	int64_t hours_n = MONITORS * hours, days_n = hours_n / 24;
	double filled = (double)pages / (double)(counts + 14 * (hours_n + days_n));
	double hourly = filled * ((double)(counts - days) / (double)hours_n + 14),
	       daily = filled * ((double)days / (double)days_n + 14);
	printf("an HTTPS monitor and region takes %.0f bytes an hour and %.0f bytes a day: %.0f kB "
	       "a year\n",
		hourly, daily, (hourly * 8760 + daily * 365) / 1000);
	assert_in_range(hourly, 20, 80);
	assert_in_range(daily, 40, 160);
	sqlite_backend.close(s);
	fixture_open(f);
}

static void a_purge_leaves_nothing_of_its_monitor(void **state)
{
	struct fixture *f = *state;
	struct store_batch *b = store_batch_new(NULL);
	const struct id monitor = id_of(3);
	char why[WHY_SIZE];
	fixture_close(f);
	struct sqlite_store *s = open_backend(f->folder);
	sqlite3 *db = s->db[QUEUE_RESULTS];
	add_results(s, 5, 4, BEGIN_S, 0, 120);
	roll_all_up(s);
	int64_t packs = sqlite_number(db, "SELECT count(*) FROM pack"),
		rollups = sqlite_number(db, "SELECT count(*) FROM rollup");
	add_results(s, 1, 3, BEGIN_S, 0, 120);
	roll_all_up(s);
	add_results(s, 1, 3, BEGIN_S, 120, 10);
	int64_t bytes = sqlite_rollup_bytes(db);
	assert_true(sqlite_number(db, "SELECT count(*) FROM pack") > packs);
	assert_int_equal(count(s, 3, HOUR_S), 130);

	store_purge_results(b, &monitor);
	assert_int_equal(sqlite_backend.commit(s, QUEUE_RESULTS, b, why), 0);
	store_batch_free(b);
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM pack"), packs);
	assert_int_equal(sqlite_number(db, "SELECT count(*) FROM rollup"), rollups);
	assert_in_range(sqlite_rollup_bytes(db), 1, bytes - 1);
	assert_int_equal(count(s, 3, HOUR_S), 0);

	add_results(s, 5, 4, BEGIN_S, 120, 10);
	roll_all_up(s);
	assert_int_equal(count(s, 4, HOUR_S), 130);
	sqlite_backend.close(s);
	fixture_open(f);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			an_answer_is_the_same_before_and_after_summing_up, setup, teardown),
		cmocka_unit_test_setup_teardown(
			each_step_of_a_pass_leaves_all_counts, setup, teardown),
		cmocka_unit_test_setup_teardown(
			steps_have_only_the_results_of_the_period, setup, teardown),
		cmocka_unit_test_setup_teardown(roll_ups_outlive_the_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			the_room_of_roll_ups_is_not_that_of_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			packed_results_are_answered_as_before, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_result_is_counted_once_also_after_kill_9, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_purge_leaves_nothing_of_its_monitor, setup, teardown),
		cmocka_unit_test_setup_teardown(a_year_takes_little_room, setup, teardown),
	};
	const struct CMUnitTest of_recent_results[] = {
		cmocka_unit_test_setup_teardown(a_packed_result_takes_little_room, setup, teardown),
		cmocka_unit_test_setup_teardown(
			steps_have_only_the_results_of_the_period, setup, teardown),
		cmocka_unit_test_setup_teardown(
			an_answer_is_the_same_before_and_after_summing_up, setup, teardown),
		cmocka_unit_test_setup_teardown(roll_ups_outlive_the_results, setup, teardown),
		cmocka_unit_test_setup_teardown(
			packed_results_are_answered_as_before, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_purge_leaves_nothing_of_its_monitor, setup, teardown),
	};
	if (argc == 3 && strcmp(argv[1], "--writer") == 0)
		return run_writer(argv[2]);
	self = argv[0];
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	as_rows = false;
	return failed + cmocka_run_group_tests(of_recent_results, NULL, NULL);
}
