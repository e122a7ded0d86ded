// SPDX-License-Identifier: MIT
/* The schedule: the arithmetic of starts in tables, orders and bursts on a real loop (intervals of
 * a second). */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/watch.h"
#include "probe/engine/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"
#include "tests/unit/virtual_time.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RUNS_MAX               200
#define JITTER_MS(interval_ms) ((interval_ms) / 50) /* at most; the first start has none */

struct run {
	int monitor;
	int64_t revision, assignment, round, at_ms;
	char unsupported[200];
};

struct world {
	struct loop *loop;
	struct schedule *schedule;
	struct run run[RUNS_MAX];
	int n_runs, n_drops, last_drop;
};

/* ---- the arithmetic */

static void the_next_start_is_computed_from_the_anchor(void **state)
{
	(void)state;
	const struct {
		int64_t anchor_at_ms, interval_ms, now_ms, next_at_ms;
	} table[] = {
		{1000, 100, 0, 1000},
		{1000, 100, 999, 1000},
		{1000, 100, 1000, 1100},
		{1000, 100, 1001, 1100},
		{1000, 100, 1099, 1100},
		{1000, 100, 1100, 1200},
		{1000, 100, 98765, 98800}, /* what was missed is not made up for */
		{0, 86400000, 86399999, 86400000},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct cadence c = {
			.anchor_at_ms = table[i].anchor_at_ms, .interval_ms = table[i].interval_ms};
		assert_int_equal(cadence_next(&c, table[i].now_ms), table[i].next_at_ms);
	}
}

static void jitter_is_bounded_and_does_not_accumulate(void **state)
{
	(void)state;
	struct cadence c = {.anchor_at_ms = 5000, .interval_ms = 10000};
	int64_t most = 0;
	for (uint64_t random = 0; random < 1000; random++) {
		int64_t jitter = cadence_jitter(&c, random);
		assert_true(jitter >= 0);
		most = jitter > most ? jitter : most;
	}
	assert_int_equal(most, 200); /* 2 % */
	assert_true(cadence_jitter(&c, UINT64_MAX) <= 200);
	int64_t now_ms = 5000;
	for (int k = 1; k <= 1000; k++) { /* always as late as can be */
		now_ms = cadence_next(&c, now_ms) + 200;
		assert_int_equal(now_ms, 5000 + k * 10000 + 200);
	}
	c.interval_ms = 10;
	assert_int_equal(cadence_jitter(&c, 12345), 0);
}

/* In the worst case, a check starts on time and ends at once, and the next one starts late and
 * takes its whole timeout. Its report then needs time too. */
static void a_vote_is_fresh_until_the_next_one_arrives(void **state)
{
	(void)state;
	const int64_t report_ms = 3000, timeouts_ms[] = {TIMEOUT_MIN_MS, 10000, TIMEOUT_MAX_MS};
	for (int64_t ms = INTERVAL_MIN_MS; ms <= INTERVAL_MAX_MS; ms += 1000) {
		const struct cadence c = {.interval_ms = ms};
		int64_t jitter_ms = 0;
		/* The jitter grows with the random number, until it wraps around. */
		for (int64_t step = INT64_C(1) << 30; step > 0; step /= 2)
			if (cadence_jitter(&c, (uint64_t)(jitter_ms + step)) == jitter_ms + step)
				jitter_ms += step;
		assert_true(jitter_ms > 0);
		for (size_t i = 0; i < ARRAY_LEN(timeouts_ms); i++) {
			const struct watch_rule rule = {
				.interval_ms = ms, .timeout_ms = timeouts_ms[i]};
			assert_in_range(
				cadence_next(&c, 0) + jitter_ms + timeouts_ms[i] + report_ms, 0,
				watch_fresh_ms(&rule));
		}
	}
}

/* ---- orders */

static void run_cb(void *arg, struct job *job, int64_t round)
{
	struct world *w = arg;
	assert_true(w->n_runs < RUNS_MAX);
	w->run[w->n_runs++] = (struct run){.monitor = job->monitor->id.byte[15],
		.revision = job->monitor->revision,
		.assignment = job->assignment,
		.round = round,
		.at_ms = clock_now_ms()};
	if (job->unsupported != NULL)
		snprintf(w->run[w->n_runs - 1].unsupported, sizeof(w->run[0].unsupported), "%s",
			job->unsupported);
}

static void drop_cb(void *arg, const struct id *monitor)
{
	struct world *w = arg;
	w->n_drops++;
	w->last_drop = monitor->byte[15];
}

static void wait_runs(struct world *w, int n)
{
	test_advance_until(w->loop, w->n_runs >= n);
}

static struct id id_of(int monitor)
{
	struct id id = {.byte = {1, 2, 3, 4, 5, 6, 0x70, 8, 0x80}};
	id.byte[15] = (uint8_t)monitor;
	return id;
}

static json_t *wire(int monitor, int64_t revision, const char *interval)
{
	char id[ID_TEXT_SIZE];
	struct id raw = id_of(monitor);
	return json_pack("{s:s, s:I, s:s, s:s, s:s, s:s, s:s}", "id", id_format(&raw, id),
		"revision", (json_int_t)revision, "name", "x", "type", "tcp", "target",
		"192.0.2.1:80", "interval", interval, "timeout", "500ms");
}

/* Orders with one assignment and one burst at most; 0: none. */
static void order(struct world *w, struct orders *orders, json_t *take, int64_t assignment,
	int64_t next_in_ms)
{
	struct assignment a = {.monitor = take, .assignment = assignment, .next_in_ms = next_in_ms};
	if (take)
		orders->assign = (struct list){.item = &a, .n = 1};
	schedule_apply(w->schedule, orders);
	json_decref(take);
	orders->assign = (struct list){0};
}

static void assign(struct world *w, int monitor, int64_t revision, int64_t next_in_ms)
{
	struct orders orders = {0};
	order(w, &orders, wire(monitor, revision, "1s"), 1, next_in_ms);
}

static void burst(struct world *w, int monitor, int64_t revision, int64_t first, int64_t rounds,
	int64_t gap_ms)
{
	struct burst_order b = {.monitor = id_of(monitor),
		.monitor_revision = revision,
		.first_round = first,
		.rounds = rounds,
		.gap_ms = gap_ms};
	struct orders orders = {.bursts = {.item = &b, .n = 1}};
	schedule_apply(w->schedule, &orders);
}

static int set_up(void **state)
{
	struct world *w = mem_alloc(sizeof *w);
	w->loop = loop_new();
	w->schedule = schedule_new(w->loop, 1000, run_cb, drop_cb, w);
	*state = w;
	return 0;
}

static int tear_down(void **state)
{
	struct world *w = *state;
	schedule_free(w->schedule);
	loop_free(w->loop);
	free(w);
	return 0;
}

static void starts_keep_their_phase(void **state)
{
	struct world *w = *state;
	int64_t began_at_ms = clock_now_ms();
	assign(w, 1, 3, 300);
	assert_int_equal(schedule_count(w->schedule), 1);
	wait_runs(w, 3);
	for (int i = 0; i < 3; i++) {
		assert_in_range(w->run[i].at_ms - began_at_ms - i * 1000, 300,
			300 + (i ? JITTER_MS(1000) : 0));
		assert_int_equal(w->run[i].round, 0);
		assert_int_equal(w->run[i].revision, 3);
	}
}

/* Of a coordinator that is newer: to check half of it would be to say "up" of what nobody looked at. */
static void what_is_not_known_is_not_checked(void **state)
{
	struct world *w = *state;
	const struct {
		const char *member, *json, *path; /* PATH NULL: it makes no difference here */
	} cases[] = {
		{"future", "{\"a\":1}", NULL},
		{"quorum", "{\"future\":1}", NULL},
		{"request", "{\"tls\":true}", NULL},
		{"request", "{\"future\":null}", "request.future"},
		{"request", "{\"follow\":3}", "request.follow"}, /* of another type, so far */
		{"request", "{\"dialogue\":[{\"expect\":\"a\",\"future\":1}]}",
			"request.dialogue[0].future"},
		{"request", "{\"starttls\":\"future\"}", "request.starttls"},
		{"expect", "{\"response_time\":{\"future\":1}}", "expect.response_time.future"},
		{"type", "\"future\"", "type"},
		{"target", "7", "target"},
	};
	for (int i = 0; i < (int)ARRAY_LEN(cases); i++) {
		struct orders orders = {0};
		json_t *monitor = wire(1, i + 1, "1s"),
		       *value = json_loads(cases[i].json, JSON_DECODE_ANY, NULL);
		assert_non_null(value);
		json_object_set_new(monitor, cases[i].member, value);
		order(w, &orders, monitor, 1, 0);
		wait_runs(w, i + 1);
		assert_int_equal(w->run[i].revision, i + 1);
		if (cases[i].path == NULL)
			assert_string_equal(w->run[i].unsupported, "");
		else if (strstr(w->run[i].unsupported, cases[i].path) == NULL)
			fail_msg("%s: %s", cases[i].path, w->run[i].unsupported);
	}
}

static void a_newer_assignment_sets_the_phase_anew(void **state)
{
	struct world *w = *state;
	int64_t began_at_ms = clock_now_ms();
	assign(w, 1, 1, 900);
	test_advance(w->loop, 50);
	assign(w, 1, 1, 100);
	wait_runs(w, 2);
	assert_int_equal(w->run[0].at_ms - began_at_ms, 150);
	assert_in_range(w->run[1].at_ms - began_at_ms, 1150, 1150 + JITTER_MS(1000));
	struct orders orders = {0};
	order(w, &orders, wire(1, 2, "1s"), 9, 50);
	wait_runs(w, 3);
	assert_int_equal(w->run[2].revision, 2);
	assert_int_equal(w->run[2].assignment, 9);
	assert_int_equal(schedule_count(w->schedule), 1);
}

static void the_local_smallest_interval_holds(void **state)
{
	struct world *w = *state;
	schedule_set_min_interval(w->schedule, 1500);
	int64_t began_at_ms = clock_now_ms();
	assign(w, 1, 1, 0);
	wait_runs(w, 2);
	assert_in_range(w->run[1].at_ms - began_at_ms, 1500, 1500 + JITTER_MS(1500));
	schedule_set_min_interval(
		w->schedule, 5000); /* a reload: the next start is planned already */
	wait_runs(w, 4);
	assert_in_range(w->run[3].at_ms - w->run[2].at_ms, 5000, 5000 + JITTER_MS(5000));
}

/* A phase further away than an interval would be a hole. */
static void the_first_start_is_within_an_interval(void **state)
{
	struct world *w = *state;
	int64_t began_at_ms = clock_now_ms();
	assign(w, 1, 1, 3600000);
	wait_runs(w, 1);
	assert_int_equal(w->run[0].at_ms - began_at_ms, 1000);
}

static void assign_every(
	struct world *w, int monitor, int64_t revision, const char *interval, int64_t next_in_ms)
{
	order(w, &(struct orders){0}, wire(monitor, revision, interval), 1, next_in_ms);
}

static void a_new_or_changed_monitor_is_checked_at_once(void **state)
{
	struct world *w = *state;
	int64_t began_at_ms = clock_now_ms();
	assign_every(w, 1, 1, "60s", 40000);
	wait_runs(w, 1);
	assert_int_equal(w->run[0].at_ms, began_at_ms);
	assign_every(w, 1, 1, "60s", 40000); /* unchanged */
	test_advance(w->loop, 42000);
	assert_int_equal(w->n_runs, 2);
	assert_in_range(w->run[1].at_ms - began_at_ms, 40000, 40000 + JITTER_MS(60000));
	assign_every(w, 1, 2, "60s", 58000);
	wait_runs(w, 3);
	assert_int_equal(w->run[2].at_ms - began_at_ms, 42000);
}

static void assign_early(struct world *w, int64_t revision, int64_t early_in_ms)
{
	struct assignment a = {.monitor = wire(1, revision, "60s"),
		.assignment = 1,
		.next_in_ms = 50000,
		.early_in_ms = early_in_ms};
	schedule_apply(w->schedule, &(struct orders){.assign = {.item = &a, .n = 1}});
	json_decref(a.monitor);
}

static void the_coordinator_delays_and_repeats_an_early_check(void **state)
{
	static const struct {
		int64_t revision, early_in_ms;
		bool runs;
	} steps[] = {{1, 0, true}, {1, 3000, true}, {1, 3000, false}, {2, 3000, true},
		{2, 0, false}, {3, 60000, false}};
	struct world *w = *state;
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		int64_t began_at_ms = clock_now_ms();
		int before = w->n_runs;
		assign_early(w, steps[i].revision, steps[i].early_in_ms);
		test_advance(w->loop, 10000);
		assert_int_equal(w->n_runs - before, steps[i].runs);
		if (steps[i].runs)
			assert_int_equal(w->run[before].at_ms - began_at_ms, steps[i].early_in_ms);
	}
}

/* The second round of assignments is that of a coordinator that has restarted. */
static void assign_150(struct world *w)
{
	struct assignment a[150];
	for (int i = 0; i < 150; i++)
		a[i] = (struct assignment){
			.monitor = wire(i, 1, "24h"), .assignment = 1, .next_in_ms = 80000000};
	schedule_apply(w->schedule, &(struct orders){.assign = {.item = a, .n = 150}});
	for (int i = 0; i < 150; i++)
		json_decref(a[i].monitor);
}

static void early_checks_are_paced_and_outlast_a_new_session(void **state)
{
	struct world *w = *state;
	for (int round = 0; round < 2; round++)
		assign_150(w);
	test_advance(w->loop, 5000);
	assert_in_range(w->n_runs, 50, 61);
	test_advance(w->loop, 60000);
	assert_int_equal(w->n_runs, 150);
}

static void a_small_change_does_not_wait_behind_a_large_one(void **state)
{
	struct world *w = *state;
	assign_150(w);
	test_advance(w->loop, 2050);
	int before = w->n_runs;
	assign_every(w, 200, 1, "24h", 80000000);
	assign_every(w, 149, 2, "24h", 80000000); /* its turn was the last one */
	test_advance(w->loop, 1);
	assert_int_equal(w->n_runs, before + 2);
	for (int i = 0; i < 30; i++)
		assign_every(w, 201 + i, 1, "24h", 80000000);
	test_advance(w->loop, 1);
	assert_int_equal(w->n_runs, before + 10);
	test_advance(w->loop, 60000);
	assert_int_equal(w->n_runs, 181);
}

static void a_burst_runs_its_rounds_beside_the_schedule(void **state)
{
	struct world *w = *state;
	int64_t began_at_ms = clock_now_ms();
	assign(w, 1, 1, 450);
	burst(w, 1, 1, 41, 3, 200);
	burst(w, 1, 1, 41, 3, 200); /* a repeated reply */
	burst(w, 1, 2, 51, 3, 200); /* about another revision */
	burst(w, 2, 1, 61, 3, 200); /* not ours */
	wait_runs(w, 4);
	const struct {
		int64_t round, at_ms;
	} expected[] = {{41, 0}, {42, 200}, {43, 400}, {0, 450}};
	for (int i = 0; i < 4; i++) {
		assert_int_equal(w->run[i].round, expected[i].round);
		assert_int_equal(w->run[i].at_ms - began_at_ms, expected[i].at_ms);
	}
	test_advance(w->loop, 300);
	assert_int_equal(w->n_runs, 4);
	burst(w, 1, 1, 44, 1, 200); /* the next one */
	wait_runs(w, 5);
	assert_int_equal(w->run[4].round, 44);
}

static void a_changed_monitor_ends_its_burst(void **state)
{
	struct world *w = *state;
	assign(w, 1, 1, 900);
	burst(w, 1, 1, 1, 5, 200);
	wait_runs(w, 1);
	assign(w, 1, 2, 900);
	test_advance(w->loop, 500);
	assert_int_equal(w->n_runs, 1);
}

static void no_burst_is_faster_than_the_floor(void **state)
{
	struct world *w = *state;
	assign(w, 1, 1, 900);
	int64_t began_at_ms = clock_now_ms();
	burst(w, 1, 1, 1, 3, 0);
	wait_runs(w, 3);
	assert_int_equal(w->run[2].at_ms - began_at_ms, 200);
}

static void drops_are_told(void **state)
{
	struct world *w = *state;
	char id[ID_TEXT_SIZE], nonsense[] = "not an id", *drop[] = {id, nonsense};
	struct id raw = id_of(1);
	id_format(&raw, id);
	assign(w, 1, 1, 100);
	assign(w, 2, 1, 100);
	struct orders orders = {.drop = {.item = drop, .n = 2}};
	schedule_apply(w->schedule, &orders);
	assert_int_equal(w->n_drops, 1);
	assert_int_equal(w->last_drop, 1);
	assert_int_equal(schedule_count(w->schedule), 1);
	test_advance(w->loop, 300);
	assert_int_equal(w->n_runs, 1);
	assert_int_equal(w->run[0].monitor, 2);
}

static void a_snapshot_drops_what_it_does_not_confirm(void **state)
{
	struct world *w = *state;
	for (int i = 1; i <= 3; i++)
		assign(w, i, 1, 900);
	struct orders first = {.reset = true}, middle = {0}, last = {.complete = true};
	order(w, &first, wire(1, 1, "1s"), 1, 900);
	assert_int_equal(w->n_drops, 0);
	order(w, &middle, wire(3, 1, "1s"), 1, 900);
	assert_int_equal(w->n_drops, 0);
	order(w, &last, wire(4, 1, "1s"), 1, 900);
	assert_int_equal(w->n_drops, 1);
	assert_int_equal(w->last_drop, 2);
	assert_int_equal(schedule_count(w->schedule), 3);
	struct orders none = {.reset = true, .complete = true};
	order(w, &none, NULL, 0, 0);
	assert_int_equal(schedule_count(w->schedule), 0);
	assert_int_equal(w->n_drops, 4);
}

/* A monitor that this probe cannot read: the old revision must not go on as if nothing had changed.
 */
static void an_unreadable_monitor_is_dropped_alone(void **state)
{
	struct world *w = *state;
	assign(w, 1, 1, 900);
	assign(w, 2, 1, 900);
	json_t *strange = wire(1, 2, "1s");
	json_object_set_new(strange, "interval", json_string("full moon"));
	struct orders orders = {0};
	order(w, &orders, strange, 1, 100);
	assert_int_equal(schedule_count(w->schedule), 1);
	assert_int_equal(w->last_drop, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	log_set_level(LOG_LEVEL_ERROR);
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_next_start_is_computed_from_the_anchor),
		cmocka_unit_test(jitter_is_bounded_and_does_not_accumulate),
		cmocka_unit_test(a_vote_is_fresh_until_the_next_one_arrives),
		TEST(starts_keep_their_phase),
		TEST(what_is_not_known_is_not_checked),
		TEST(a_newer_assignment_sets_the_phase_anew),
		TEST(the_local_smallest_interval_holds),
		TEST(the_first_start_is_within_an_interval),
		TEST(a_new_or_changed_monitor_is_checked_at_once),
		TEST(the_coordinator_delays_and_repeats_an_early_check),
		TEST(early_checks_are_paced_and_outlast_a_new_session),
		TEST(a_small_change_does_not_wait_behind_a_large_one),
		TEST(a_burst_runs_its_rounds_beside_the_schedule),
		TEST(a_changed_monitor_ends_its_burst),
		TEST(no_burst_is_faster_than_the_floor),
		TEST(drops_are_told),
		TEST(a_snapshot_drops_what_it_does_not_confirm),
		TEST(an_unreadable_monitor_is_dropped_alone),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
