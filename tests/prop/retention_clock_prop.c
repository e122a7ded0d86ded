// SPDX-License-Identifier: MIT
/*
 * The laws of store/retention_clock.h, on virtual time. The wall clock is wrong by up to ten years for some hours, in both directions,
 * at a start and while running. The coordinator is stopped for up to two months, cleanly or by a crash.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/retention_clock.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#define RUNS       test_runs(test_size(60, 3000))
#define EPISODES   60 /* enough for merges of stretches */
#define WRITES_MAX (EPISODES * 16 + 16)
#define BEGIN_MS   INT64_C(1800000000000)

static const int64_t ages_ms[] = {DAY_MS, 7 * DAY_MS, 30 * DAY_MS, 400 * DAY_MS};
static struct rng rng;

struct world {
	struct retention_clock clock;
	json_t *saved;
	int64_t true_ms, error_ms;
	bool seems_right; /* the clock is behind by a pause at most, and has not gone back */
	int n;
	struct {
		int64_t true_ms, wall_ms;
		bool is_excepted; /* one of the two exceptions in retention_clock.h applies */
	} write[WRITES_MAX];
};

static void save(struct world *w)
{
	json_decref(w->saved);
	w->saved = retention_clock_encode(&w->clock);
}

static void assert_nothing_young_expires(const struct world *w)
{
	for (size_t k = 0; k < sizeof(ages_ms) / sizeof(ages_ms[0]); k++) {
		int64_t cutoff_wall_ms = retention_clock_cutoff(&w->clock, ages_ms[k]);

		for (int i = w->n - 1; i >= 0 && w->true_ms - w->write[i].true_ms < ages_ms[k]; i--)
			assert_true(
				w->write[i].is_excepted || w->write[i].wall_ms >= cutoff_wall_ms);
	}
}

/* Runs for ELAPSED_MS, writes something, and prunes. */
static void run(struct world *w, int64_t elapsed_ms)
{
	w->true_ms += elapsed_ms;
	if (retention_clock_advance(&w->clock, elapsed_ms, w->true_ms + w->error_ms))
		save(w);
	assert_true(w->n < WRITES_MAX);
	w->write[w->n].true_ms = w->true_ms;
	w->write[w->n].is_excepted = w->seems_right;
	w->write[w->n++].wall_ms = w->true_ms + w->error_ms;
	assert_nothing_young_expires(w);
}

/* Every order of magnitude up to LIMIT_MS is equally likely. */
static int64_t some_ms(int64_t limit_ms)
{
	return rng_ms(&rng, (limit_ms >> rng_below(&rng, 20)) + 1);
}

/* Returns how long it was stopped. A crash loses the running time since the last save. */
static int64_t restart(struct world *w)
{
	int64_t stopped_ms = some_ms(60 * DAY_MS);

	save(w);
	if (rng_below(&rng, 2))
		run(w, rng_ms(&rng, 30 * SECOND_MS));
	assert_int_equal(retention_clock_decode(&w->clock, w->saved), 0);
	w->true_ms += stopped_ms;
	return stopped_ms;
}

static int64_t some_error_ms(int64_t stopped_ms)
{
	switch (rng_below(&rng, 3)) {
	case 0:
		return -stopped_ms; /* a restored snapshot, or a board without a battery */
	case 1:
		return -some_ms(3650 * DAY_MS);
	default:
		return some_ms(3650 * DAY_MS);
	}
}

static void run_with(struct world *w, int64_t error_ms, int64_t limit_ms)
{
	int64_t began_ms = w->true_ms;

	w->error_ms = error_ms;
	w->seems_right = error_ms < 0 && -error_ms <= RETENTION_PAUSE_MS &&
			 (w->clock.n == 0 || began_ms + error_ms >= w->write[w->n - 1].wall_ms -
									    2 * RETENTION_STEP_MS);
	run(w, 0);
	for (int i = 0; i < 4; i++)
		run(w, rng_ms(&rng, limit_ms / 4));
	if (error_ms < 0 && w->true_ms - began_ms <= RETENTION_LAPSE_MS &&
		w->clock.lapses == RETENTION_LAPSES_KEPT)
		for (int i = w->n - 5; i < w->n; i++)
			w->write[i].is_excepted = true;
}

static void nothing_is_deleted_before_its_time(void **state UNUSED)
{
	for (int r = 0; r < RUNS; r++) {
		static struct world w;
		bool upgraded = r % 2; /* the store has data, but no clock yet */

		w = (struct world){.true_ms = BEGIN_MS, .n = upgraded};
		w.write[0].true_ms = w.write[0].wall_ms = BEGIN_MS - 1;
		for (int e = 0; e < EPISODES; e++) {
			int64_t stopped_ms = e > 0 && rng_below(&rng, 2) ? restart(&w) : 0,
				error_ms = some_error_ms(stopped_ms);

			if (e == 0 && !upgraded)
				w.clock.offset_ms = w.true_ms + error_ms;
			run_with(&w, error_ms, 12 * HOUR_MS);
			if (rng_below(&rng, 4) == 0)
				restart(&w);
			run_with(&w, 0, rng_below(&rng, 2) ? HOUR_MS : 10 * DAY_MS);
			if (upgraded) /* objects with an expiry; a new store has trusted its first reading */
				assert_true(retention_clock_cutoff(&w.clock, 0) <= w.true_ms);
		}
		/* Deletion is only delayed: it catches up when the clock has been right for the age. */
		run(&w, 7 * DAY_MS + 1);
		assert_true(retention_clock_cutoff(&w.clock, 7 * DAY_MS) >=
			    w.true_ms - 7 * DAY_MS - 2 * RETENTION_STEP_MS);
		json_decref(w.saved);
	}
}

static void another_clock_is_adopted_after_a_day(void **state UNUSED)
{
	for (int64_t step_ms = -30 * DAY_MS; step_ms <= 30 * DAY_MS; step_ms += 60 * DAY_MS) {
		struct retention_clock c = {.offset_ms = BEGIN_MS};
		int64_t wall_ms = BEGIN_MS + 10 * DAY_MS + step_ms;

		assert_true(retention_clock_advance(&c, 0, BEGIN_MS));
		assert_true(retention_clock_advance(&c, 10 * DAY_MS, wall_ms));
		assert_false(retention_clock_advance(&c, DAY_MS - 1, wall_ms + DAY_MS - 1));
		assert_true(retention_clock_status(&c).ahead_ms == step_ms);
		assert_int_equal(retention_clock_status(&c).adopt_in_ms, 1);
		assert_true(retention_clock_cutoff(&c, 0) < BEGIN_MS + 11 * DAY_MS);
		assert_false(retention_clock_advance(&c, 2, wall_ms + DAY_MS + 1));
		assert_int_equal(retention_clock_status(&c).adopt_in_ms, 0);
		assert_int_equal(retention_clock_cutoff(&c, 0), wall_ms + DAY_MS + 1);
	}
}

/* Runs for RUN_MS from the boot at WALL_MS. The clock shows BOOT_WALL_MS in the first half minute. */
static void boot(struct retention_clock *c, int64_t boot_wall_ms, int64_t wall_ms, int64_t run_ms)
{
	const int64_t sync_ms = 30 * SECOND_MS;

	(void)retention_clock_advance(c, 0, boot_wall_ms);
	(void)retention_clock_advance(c, sync_ms, wall_ms + sync_ms);
	(void)retention_clock_advance(c, run_ms - sync_ms, wall_ms + run_ms);

	json_t *stored = retention_clock_encode(c);
	assert_int_equal(retention_clock_decode(c, stored), 0);
	json_decref(stored);
}

static void machines_that_reboot_often_delete_in_time(void **state UNUSED)
{
	enum { RIGHT, BEHIND, EPOCH, STOOD_STILL, CLOCKS }; /* the clock at a boot */
	static const struct {
		int64_t period_ms, run_ms, late_ms;
	} machines[] = {
		{DAY_MS, 8 * HOUR_MS, 2 * DAY_MS},
		{DAY_MS, 12 * HOUR_MS, DAY_MS},
		{DAY_MS, DAY_MS, 0},
		{6 * DAY_MS, 6 * DAY_MS, 0},
	};

	for (size_t i = 0; i < ARRAY_LEN(machines) * CLOCKS; i++) {
		int64_t period_ms = machines[i / CLOCKS].period_ms,
			run_ms = machines[i / CLOCKS].run_ms;
		struct retention_clock c = {.offset_ms = BEGIN_MS};

		(void)retention_clock_advance(&c, 0, BEGIN_MS);
		for (int64_t wall_ms = BEGIN_MS; wall_ms < BEGIN_MS + 1000 * DAY_MS;
			wall_ms += period_ms) {
			const int64_t at_boot_ms[CLOCKS] = {wall_ms, wall_ms - 60 * DAY_MS, DAY_MS,
				wall_ms - period_ms + run_ms};
			int64_t due_wall_ms = wall_ms + run_ms - 7 * DAY_MS;

			boot(&c, at_boot_ms[i % CLOCKS], wall_ms, run_ms);
			assert_true(retention_clock_cutoff(&c, 7 * DAY_MS) <= due_wall_ms);
			if (wall_ms > BEGIN_MS + 30 * DAY_MS) /* the first lapses are kept */
				assert_true(retention_clock_cutoff(&c, 7 * DAY_MS) >=
					    due_wall_ms - machines[i / CLOCKS].late_ms - HOUR_MS);
		}
	}
}

/* However small the jump is, it does not pass for a night. */
static void a_clock_that_jumps_ahead_at_a_boot_deletes_nothing(void **state UNUSED)
{
	for (int64_t jump_ms = HOUR_MS; jump_ms < 3650 * DAY_MS; jump_ms *= 2) {
		struct retention_clock c = {.offset_ms = BEGIN_MS};
		int64_t wall_ms = BEGIN_MS + 10 * DAY_MS;

		boot(&c, BEGIN_MS, BEGIN_MS, 10 * DAY_MS);
		boot(&c, wall_ms + jump_ms, wall_ms + jump_ms, 23 * HOUR_MS);
		assert_true(retention_clock_cutoff(&c, 7 * DAY_MS) <=
			    wall_ms + 23 * HOUR_MS - 7 * DAY_MS);
	}
}

static void the_status_names_the_next_adjustment(void **state UNUSED)
{
	struct retention_clock c = {.offset_ms = BEGIN_MS};
	int64_t wall_ms = BEGIN_MS;

	for (; wall_ms < BEGIN_MS + 10 * DAY_MS; wall_ms += DAY_MS)
		boot(&c, wall_ms, wall_ms, 7 * HOUR_MS);
	(void)retention_clock_advance(&c, 0, wall_ms);

	struct retention_status status = retention_clock_status(&c);
	assert_int_equal(status.adopt_in_ms, 3 * HOUR_MS);
	(void)retention_clock_advance(&c, 3 * HOUR_MS, wall_ms + 3 * HOUR_MS);
	assert_int_equal(retention_clock_status(&c).ahead_ms, status.ahead_ms - 17 * HOUR_MS);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_is_deleted_before_its_time),
		cmocka_unit_test(another_clock_is_adopted_after_a_day),
		cmocka_unit_test(machines_that_reboot_often_delete_in_time),
		cmocka_unit_test(a_clock_that_jumps_ahead_at_a_boot_deletes_nothing),
		cmocka_unit_test(the_status_names_the_next_adjustment),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
