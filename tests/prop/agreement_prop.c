// SPDX-License-Identifier: MIT
/*
 * The laws of core/thresholds/agreement.h, with random seats, intervals, phases and delays, on virtual time. Intervals range from a hundredth
 * of differs_after to four times it.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/agreement_kit.h"
#include "tests/unit/size.h"

#define AFTER_MS DIFFERS_AFTER_DEFAULT_MS
#define RUNS     test_runs(test_size(150, 5000))

static struct rng rng;

struct world {
	struct jury j;
	int seats, n;
	int64_t interval_ms, next_ms[VOTERS_MAX];
};

static void world_init(struct world *w)
{
	static const int64_t intervals_ms[] = {
		AFTER_MS / 100, AFTER_MS / 15, AFTER_MS / 3, AFTER_MS, 4 * AFTER_MS};
	int per_seat = rng_below(&rng, 4) == 0 ? 3 : 1;

	w->seats = 3 + rng_below(&rng, 4);
	w->n = w->seats * per_seat;
	w->interval_ms = intervals_ms[rng_below(&rng, ARRAY_LEN(intervals_ms))];
	jury_init(&w->j, w->seats, per_seat, w->interval_ms);
	for (int i = 0; i < w->n; i++)
		jury_sees(&w->j, i, 'a', 0);
	assert_string_equal(w->j.log, "accept a");
	w->j.log[0] = '\0';
	for (int i = 0; i < w->n; i++)
		w->next_ms[i] = w->j.k.now_ms + 5001 + rng_ms(&rng, w->interval_ms - 5000);
}

/* Goes to the end of the next check, which has taken up to 4 s. Returns its voter; -1: it ends after UNTIL_MS. */
static int world_next(struct world *w, int64_t until_ms)
{
	int first = 0;

	for (int i = 1; i < w->n; i++)
		if (w->next_ms[i] < w->next_ms[first])
			first = i;
	if (w->next_ms[first] > until_ms)
		return -1;
	w->j.k.now_ms = w->next_ms[first];
	w->j.k.check_ms = 1 + rng_ms(&rng, 4000);
	w->next_ms[first] += w->interval_ms;
	return first;
}

/* Mostly LETTER, and now and then no value. */
static char unreliable(char letter)
{
	return rng_below(&rng, 8) == 0 ? "D?-"[rng_below(&rng, 3)] : letter;
}

/* Each voter gets the release at a time of its own, and a check sees the value of any instant while it runs. */
static void a_timely_release_opens_no_differs(void **state)
{
	int changed = 0;

	(void)state;
	for (int run = 0; run < RUNS; run++) {
		struct world w;
		int64_t gets_ms[VOTERS_MAX];
		world_init(&w);
		int64_t from_ms = w.j.k.now_ms + rng_ms(&rng, w.interval_ms);
		for (int i = 0; i < w.n; i++)
			gets_ms[i] = from_ms + (rng_below(&rng, 2) ? AFTER_MS * rng_below(&rng, 2)
								   : rng_ms(&rng, AFTER_MS));
		for (int i;
			(i = world_next(&w, from_ms + 2 * AFTER_MS + 4 * w.interval_ms)) >= 0;) {
			int64_t at_ms = w.j.k.now_ms - rng_ms(&rng, w.j.k.check_ms + 1);
			jury_sees(&w.j, i, unreliable(at_ms >= gets_ms[i] ? 'b' : 'a'), 0);
			assert_int_equal(w.j.differs, AGREEMENT_NO_ALERT);
		}
		changed += w.j.changed == AGREEMENT_OPEN;
		kit_clear(&w.j.k);
	}
	assert_in_range(changed, RUNS * 9 / 10, RUNS);
}

/* The release is seen within an interval. The checks after differs_after take another one, and their own time. */
static void a_stale_seat_opens_differs_which_silence_does_not_close(void **state)
{
	(void)state;
	for (int run = 0; run < RUNS; run++) {
		struct world w;
		world_init(&w);
		int stale = rng_below(&rng, w.seats);
		int64_t from_ms = w.j.k.now_ms, heard_ms = 0;
		for (int i;
			(i = world_next(&w, from_ms + AFTER_MS + 2 * w.interval_ms + 4000)) >= 0;) {
			jury_sees(&w.j, i, i % w.seats == stale ? 'a' : 'b', 0);
			heard_ms = i % w.seats == stale ? w.j.k.now_ms : heard_ms;
			assert_true(w.j.differs == AGREEMENT_NO_ALERT ||
				    w.j.k.now_ms > from_ms + AFTER_MS);
		}
		assert_string_equal(w.j.log, "changed b differs");
		for (int i; (i = world_next(&w, heard_ms + 3600000)) >= 0;)
			jury_sees(&w.j, i,
				i % w.seats == stale ? "D?-"[rng_below(&rng, 3)] : unreliable('b'),
				0);
		assert_string_equal(w.j.log, "changed b differs");
		kit_clear(&w.j.k);
	}
}

/* Also in maintenance, and while the honest seats are silent. */
static void half_of_the_seats_change_nothing(void **state)
{
	(void)state;
	for (int run = 0; run < RUNS; run++) {
		struct world w;
		world_init(&w);
		int64_t until_ms = w.j.k.now_ms + 30 * w.interval_ms;
		bool silent = rng_below(&rng, 2);
		watch_block(
			w.j.k.w, rng_below(&rng, 2) ? BLOCK_MAINTENANCE : BLOCK_NONE, w.j.k.now_ms);
		for (int i; (i = world_next(&w, until_ms)) >= 0;) {
			bool lies = i % w.seats < w.seats / 2;
			jury_sees(&w.j, i,
				lies     ? "xxxxyM"[rng_below(&rng, 6)]
				: silent ? '-'
					 : unreliable('a'),
				0);
			assert_int_equal(w.j.changed, AGREEMENT_NO_ALERT);
			assert_int_equal(w.j.a.accepted.byte[0], 'a');
		}
		kit_clear(&w.j.k);
	}
}

static void a_value_for_each_request_opens_nothing(void **state)
{
	uint32_t version = 0;

	(void)state;
	for (int run = 0; run < RUNS; run++) {
		struct world w;
		world_init(&w);
		w.j.rule.differs_after_ms = rng_below(&rng, 2) * w.interval_ms;
		int64_t until_ms = w.j.k.now_ms + 10 * w.interval_ms;
		for (int i; (i = world_next(&w, until_ms)) >= 0;)
			jury_sees(&w.j, i, 'r', ++version);
		assert_string_equal(w.j.log, "");
		assert_true(agreement_is_volatile(&w.j.voter[0]));
		kit_clear(&w.j.k);
	}
}

/* A load balancer chooses among two to four servers by chance. The first has at least a quarter of the requests, and the others too. */
static void alternating_values_end_in_one_alert(void **state)
{
	(void)state;
	for (int run = 0; run < RUNS; run++) {
		static const char *const pools[] = {"ab", "aaab", "abbb", "abc", "abcd"};
		const char *pool = pools[rng_below(&rng, ARRAY_LEN(pools))];
		struct world w;
		world_init(&w);
		w.j.rule.differs_after_ms = WATCH_NEVER_MS;
		for (int half = 0; half < 2; half++) {
			int64_t until_ms = w.j.k.now_ms + 100 * w.interval_ms;
			bool reported = w.j.changed == AGREEMENT_OPEN && w.j.a.alternating;
			w.j.log[0] = '\0';
			for (int i; (i = world_next(&w, until_ms)) >= 0;)
				jury_sees(&w.j, i, pool[rng_below(&rng, (int)strlen(pool))], 0);
			/* With longer intervals, a few checks decide whether the value is steady. */
			if (reported && w.interval_ms <= AFTER_MS / 15)
				assert_string_equal(w.j.log, "");
		}
		assert_true(w.j.changed == AGREEMENT_NO_ALERT || w.j.a.alternating);
		kit_clear(&w.j.k);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_timely_release_opens_no_differs),
		cmocka_unit_test(a_stale_seat_opens_differs_which_silence_does_not_close),
		cmocka_unit_test(half_of_the_seats_change_nothing),
		cmocka_unit_test(a_value_for_each_request_opens_nothing),
		cmocka_unit_test(alternating_values_end_in_one_alert),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
