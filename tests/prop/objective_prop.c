// SPDX-License-Identifier: MIT
/*
 * Laws of error budgets, on random histories:
 *
 * - When nothing is to come, the budget is kept exactly if the report's availability reaches the target.
 * - Downtime is what one gets by looking at each second, in each window; whatever else a monitor was costs nothing.
 * - An alert needs downtime in both windows, and at least the pace's part of the budget in the long one.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/availability/objective.h"
#include "quorate/attr.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#define PERIOD_S (28 * DAY_S)
#define NOW_S    (100 * DAY_S)
#define SPANS    40

static struct rng rng;

/* Spans that follow each other, newer ones more densely, since the windows are near the end. */
static size_t make_history(struct span *span)
{
	int64_t at_s =
		NOW_S - PERIOD_S - rng_ms(&rng, DAY_S) + rng_ms(&rng, 2) * rng_ms(&rng, PERIOD_S);
	size_t n = 0;

	while (n < SPANS && at_s < NOW_S) {
		int64_t rest_s = NOW_S - at_s, length_s = 1 + rng_ms(&rng, rest_s / 2 + 2);
		enum ledger_state state =
			(enum ledger_state)(1 + rng_below(&rng, LEDGER_STATE_COUNT - 1));
		if (rng_below(&rng, 3) > 0)
			state = LEDGER_UP;
		if (state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN)
			length_s = 1 + length_s / (1 + rng_below(&rng, 500));
		span[n++] = (struct span){.from_s = at_s,
			.to_s = at_s + length_s < NOW_S ? at_s + length_s : NOW_S,
			.state = state};
		at_s = span[n - 1].to_s;
	}
	return n;
}

static int64_t down_by_seconds(const struct span *span, size_t n, int64_t window_s)
{
	int64_t sum_s = 0;

	for (size_t i = 0; i < n; i++)
		for (int64_t s = span[i].from_s; s < span[i].to_s; s++)
			sum_s += s >= NOW_S - window_s &&
				 (span[i].state == LEDGER_DOWN ||
					 span[i].state == LEDGER_DOWN_UNSEEN);
	return sum_s;
}

static void check_windows(const struct objective_sums *sums, const struct span *span, size_t n)
{
	for (int i = 0; i < PACE_COUNT; i++) {
		assert_int_equal(
			sums->long_s[i], down_by_seconds(span, n, objective_paces[i].long_s));
		assert_int_equal(
			sums->short_s[i], down_by_seconds(span, n, objective_paces[i].short_s));
	}
}

static void check_alert(
	const struct objective_sums *sums, int64_t target, const struct error_budget *b)
{
	int pace = objective_exceeded_pace(sums, target);

	for (int i = 0; i < PACE_COUNT; i++) {
		const struct burn_pace *p = &objective_paces[i];
		double part = (double)p->percent / 100 * (double)b->whole_s;
		bool burns = sums->short_s[i] > 0 && (double)sums->long_s[i] >= part - 1e-6 &&
			     (double)sums->short_s[i] / (double)p->short_s >=
				     part / (double)p->long_s - 1e-9;
		assert_int_equal(burns && i <= pace, i == pace);
	}
}

static void laws(void **state)
{
	static const int64_t targets[] = {50000, 99000, 99500, 99900, 99990, 99999};
	struct objective_period period = {NOW_S - PERIOD_S, NOW_S, NOW_S};
	int runs = test_runs(3000), kept = 0, burning = 0;

	(void)state;
	for (int i = 0; i < runs; i++) {
		int64_t target = targets[rng_below(&rng, (int)ARRAY_LEN(targets))];
		struct objective_sums sums = {.rest_s = 0};
		struct span span[SPANS];
		size_t n = make_history(span);
		objective_add(&sums, span, n, &period, MEMBER_CHECKED);
		struct error_budget b = objective_budget(&sums, target);
		int64_t share = availability_share(&sums.period);
		assert_int_equal(sums.rest_s, 0);
		if (share >= 0)
			assert_int_equal(b.spent_s <= b.whole_s, share >= target);
		if (i < runs / 30)
			check_windows(&sums, span, n);
		check_alert(&sums, target, &b);
		kept += share >= target;
		burning += objective_exceeded_pace(&sums, target) < PACE_COUNT;
	}
	/* Both sides of each law were seen. */
	assert_in_range(kept, runs / 10, runs - runs / 10);
	assert_in_range(burning, runs / 30, runs - runs / 30);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(laws)};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
