// SPDX-License-Identifier: MIT
/*
 * A year of monitors in the store: the ledger says the same as a table with the state of every second, and the history the same as
 * all results in an array. The states change at random, outages are noticed late, and the coordinator crashes. YEAR_MONITORS says how
 * many monitors there are; `make year` takes 1,000.
 */
#include "tests/unit/store_fixture.h"
#include "tests/unit/size.h"

#include "coordinator/core/availability/ledger.h"
#include "coordinator/store/history.h"
#include "quorate/verdict.h"
#include "tests/prop/rng.h"

#include <sys/stat.h>
#include <time.h>

#define DAYS     365
#define YEAR_S   (DAYS * DAY_S)
#define EVERY_S  (2 * HOUR_S) /* between two results of a region */
#define A_DAY    ((int)(DAY_S / EVERY_S))
#define REGIONS  2
#define REASON   "tcp.timeout"
#define BEATS_S  60
#define SPAN_MAX 4000

static const char *const regions[REGIONS] = {"paris", "tokyo"};
static struct rng rng;
static int64_t begin_s; /* the first second of the year */

struct year {
	void *backend;
	struct id monitor;
	int64_t sequence;
	unsigned char *state; /* of each second, as the reference says */
	struct {
		int64_t from_s;
		int state;
	} lasts;
	/* Of each day and region: the results of which a check came to an end. */
	struct day {
		int n, down;
		int64_t us[A_DAY]; /* of those that are up */
		int n_us;
	} day[REGIONS][DAYS];
};

static void commit(struct year *y, enum queue_kind queue, struct store_batch *b)
{
	char why[WHY_SIZE] = "";

	if (y->backend && sqlite_backend.commit(y->backend, queue, b, why) == -1)
		fail_msg("%s", why);
	store_batch_free(b);
}

/* ---- the states */

/* What lasts ends at TO_S, a second since the year began. */
static void paint(struct year *y, int64_t to_s)
{
	for (int64_t s = y->lasts.from_s; s < to_s && s < YEAR_S; s++)
		if (s >= 0 && y->lasts.state != LEDGER_NOT_WATCHED)
			y->state[s] = (unsigned char)y->lasts.state;
}

static void change(struct year *y, struct store_batch *b, int64_t from_s, int state)
{
	struct store_span span = {.monitor = y->monitor,
		.from_wall_s = begin_s + from_s,
		.state = state,
		.alert_case = state == LEDGER_DOWN ? "K7F-2QX" : NULL};

	store_begin_span(b, &span);
	if (state == y->lasts.state)
		return;
	paint(y, from_s);
	y->lasts.from_s = from_s;
	y->lasts.state = state;
}

/* All that lasts ends at the last beat, which was up to a minute ago. */
static void crash(struct year *y, struct store_batch *b, int64_t at_s)
{
	int64_t beat_s = at_s - rng_ms(&rng, BEATS_S);

	store_beat(b, begin_s + beat_s);
	store_end_spans(b);
	paint(y, beat_s);
	y->lasts.state = LEDGER_NOT_WATCHED;
}

static int64_t length_of(int state)
{
	return state == LEDGER_UP ? HOUR_S + rng_ms(&rng, 8 * DAY_S) : 1 + rng_ms(&rng, 5 * HOUR_S);
}

static void live(struct year *y)
{
	struct store_batch *b = store_batch_new(NULL);
	int64_t at_s = rng_ms(&rng, DAY_S), late_s;

	memset(y->state, 0, YEAR_S);
	y->lasts.state = LEDGER_NOT_WATCHED;
	while (at_s < YEAR_S) {
		int state =
			rng_below(&rng, 2) ? LEDGER_UP : 1 + rng_below(&rng, LEDGER_EXCLUDED - 1);
		if (rng_below(&rng, 20) == 0) {
			crash(y, b, at_s);
			at_s += BEATS_S + rng_ms(&rng, HOUR_S);
		}
		late_s = state == LEDGER_DOWN ? rng_ms(&rng, 90) : 0;
		change(y, b, at_s - late_s, state);
		at_s += length_of(state);
	}
	change(y, b, YEAR_S, LEDGER_NOT_WATCHED);
	commit(y, QUEUE_STATE, b);
}

/* ---- the results */

/* One region checks at AT_S, if somebody watches. */
static void look(struct year *y, struct store_batch *b, int region, int64_t at_s)
{
	struct day *day = &y->day[region][at_s / DAY_S];
	int state = y->state[at_s];
	int64_t us = 1000 + rng_ms(&rng, INT64_C(1) << (10 + rng_below(&rng, 12)));
	char document[160];

	if (state == LEDGER_NOT_WATCHED || state == LEDGER_PAUSED)
		return;
	bool down = state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;
	if (down)
		snprintf(document, sizeof(document), "{\"reason\":\"" REASON "\"}");
	else
		snprintf(document, sizeof(document), "{\"phases\":{\"total_us\":%lld}}",
			(long long)us);
	struct store_result r = {.probe = id_of(region),
		.boot = id_of(2),
		.monitor = y->monitor,
		.sequence = ++y->sequence,
		.started_wall_ms = (begin_s + at_s) * 1000,
		.verdict = down ? VERDICT_DOWN : VERDICT_UP,
		.document = document};
	store_add_result(b, &r);
	day->n++;
	day->down += down;
	if (!down)
		day->us[day->n_us++] = us;
}

static void be_checked(struct year *y)
{
	struct store_batch *b = store_batch_new(NULL);

	memset(y->day, 0, sizeof(y->day));
	for (int64_t at_s = 0; at_s < YEAR_S; at_s += EVERY_S)
		for (int region = 0; region < REGIONS; region++)
			look(y, b, region, at_s + region * HOUR_S);
	commit(y, QUEUE_RESULTS, b);
	while (sqlite_backend.roll_up(y->backend, clock_wall_ms() + HOUR_S * 1000))
		;
}

/* ---- both agree */

static json_t *ask(struct year *y, const struct query *q)
{
	json_t *list = sqlite_backend.query(y->backend, q);

	assert_non_null(list);
	return list;
}

static size_t read_spans(struct year *y, struct span *out)
{
	struct query q = {.kind = QUERY_SPANS,
		.limit = SPAN_MAX,
		.spans = {.monitor = y->monitor,
			.from_wall_s = begin_s,
			.to_wall_s = begin_s + YEAR_S,
			.limit = SPAN_MAX}};
	json_t *list = ask(y, &q), *row;
	size_t i, n = json_array_size(list);

	assert_in_range(n, 1, SPAN_MAX - 1);
	json_array_foreach (list, i, row)
		out[i] = (struct span){.from_s = json_integer_value(json_object_get(row, "from")),
			.to_s = json_integer_value(json_object_get(row, "to")),
			.state = (enum ledger_state)json_integer_value(
				json_object_get(row, "state"))};
	json_decref(list);
	return n;
}

/* For each week: the seconds in each state. */
static void assert_ledger(struct year *y)
{
	static struct span written[SPAN_MAX], span[2 * SPAN_MAX];
	size_t n = ledger_resolve(written, read_spans(y, written), span);

	for (int64_t from_s = 0; from_s < YEAR_S; from_s += 7 * DAY_S) {
		int64_t to_s = from_s + 7 * DAY_S < YEAR_S ? from_s + 7 * DAY_S : YEAR_S;
		int64_t expected[LEDGER_STATE_COUNT] = {0};
		struct availability a = {{0}};
		availability_add(&a, span, n, begin_s + from_s, begin_s + to_s);
		for (int64_t s = from_s; s < to_s; s++)
			expected[y->state[s]]++;
		for (int state = 0; state < LEDGER_STATE_COUNT; state++)
			assert_int_equal(a.seconds[state], expected[state]);
	}
}

static int by_size(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

static void assert_day(struct day *day, const json_t *row)
{
	const json_t *reasons = json_object_get(row, "reasons");
	int64_t p50_us = json_integer_value(json_object_get(row, "p50_us"));

	assert_int_equal(json_integer_value(json_object_get(row, "count")), day->n);
	assert_int_equal(json_integer_value(json_object_get(reasons, REASON)), day->down);
	assert_int_equal(json_integer_value(json_object_get(row, "verdict")),
		day->down ? VERDICT_DOWN : VERDICT_UP);
	if (day->n_us == 0)
		return;
	qsort(day->us, (size_t)day->n_us, sizeof(*day->us), by_size);
	int64_t exact_us = day->us[(day->n_us + 1) / 2 - 1];
	assert_true(16 * llabs(p50_us - exact_us) <= exact_us);
	day->n = 0; /* was found */
}

static void assert_history(struct year *y)
{
	struct query q = {.kind = QUERY_HISTORY,
		.history = {.monitor = y->monitor,
			.from_wall_s = begin_s,
			.to_wall_s = begin_s + YEAR_S,
			.step_s = DAY_S}};
	json_t *list = ask(y, &q), *row;
	size_t i, days = 0;

	for (int region = 0; region < REGIONS; region++)
		for (int d = 0; d < DAYS; d++)
			days += y->day[region][d].n > 0;
	assert_int_equal(json_array_size(list), days);
	json_array_foreach (list, i, row) {
		const char *name = json_string_value(json_object_get(row, "region"));
		int64_t from_s = json_integer_value(json_object_get(row, "from")) - begin_s;
		assert_int_equal(from_s % DAY_S, 0);
		assert_day(&y->day[strcmp(name, regions[1]) == 0][from_s / DAY_S], row);
	}
	json_decref(list);
}

static void register_probes(struct year *y)
{
	struct store_batch *b = store_batch_new(NULL);

	for (int i = 0; i < REGIONS; i++) {
		struct id id = id_of(i);
		json_t *document = json_pack("{s:s}", "region", regions[i]);
		store_put(b, STORE_PROBE, &id, regions[i], document);
		json_decref(document);
	}
	commit(y, QUEUE_STATE, b);
}

static void a_year_agrees_with_every_second(void **state)
{
	const char *wanted = getenv("YEAR_MONITORS");
	int monitors = wanted ? atoi(wanted) : test_size(1, 3);
	char folder[] = "/tmp/quorate-year.XXXXXX", why[WHY_SIZE] = "", command[64];
	struct year *y = mem_alloc(sizeof(*y));

	(void)state;
	assert_non_null(mkdtemp(folder));
	if (sqlite_backend.open(&y->backend, &(struct store_place){.location = folder}, why) == -1)
		fail_msg("%s", why);
	y->state = mem_alloc(YEAR_S);
	begin_s = (clock_wall_ms() / 1000 / DAY_S - DAYS - 1) * DAY_S;
	register_probes(y);
	for (int i = 0; i < monitors; i++) {
		y->monitor = id_of(100 + i);
		live(y);
		be_checked(y);
		assert_ledger(y);
		assert_history(y);
	}
	sqlite_backend.close(y->backend);
	free(y->state);
	free(y);
	snprintf(command, sizeof(command), "rm -r %s", folder);
	assert_int_equal(system(command), 0);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_year_agrees_with_every_second),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
