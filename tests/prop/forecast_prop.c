// SPDX-License-Identifier: MIT
/*
 * Laws of forecasts, on random numbers:
 *
 * - A count reaches its limit where the straight line does, and never outside of the month.
 * - The line of a drift is found exactly. When every fifth day is wrong, the forecast is still in the future.
 * - Points with noise give what the definition in forecast.h says.
 * - What opens an alert keeps it open: nothing is told and taken back by turns.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/thresholds/forecast.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"

#include <math.h>

#define RUNS 20000

static struct rng rng;

static double random_part(void)
{
	return (double)rng_below(&rng, 1000000) / 1000000;
}

static void counts_are_straight_lines(void **state)
{
	int foreseen = 0;

	(void)state;
	for (int i = 0; i < RUNS; i++) {
		int64_t from_s = rng_ms(&rng, 1000 * DAY_S), to_s = from_s + 30 * DAY_S,
			now_s = from_s + rng_ms(&rng, 30 * DAY_S);
		double value = random_part() * 1e9, limit = random_part() * 1e9;
		int64_t at_s = forecast_monthly_counter(value, limit, from_s, now_s, to_s);
		double end = value / (double)(now_s - from_s) * (double)(to_s - from_s);
		if (at_s == FORECAST_NEVER) {
			assert_true(now_s - from_s < 2 * DAY_S || value >= limit ||
				    end <= limit * 1.000001);
			continue;
		}
		foreseen++;
		assert_true(at_s >= now_s && at_s < to_s);
		double then = value / (double)(now_s - from_s) * (double)(at_s - from_s);
		assert_true(fabs(then - limit) <= 0.0001 * limit + 1e5);
	}
	assert_in_range(foreseen, RUNS / 20, RUNS);
}

static void drifts_are_found(void **state)
{
	(void)state;
	for (int i = 0; i < RUNS / 20; i++) {
		struct forecast_point p[FORECAST_POINTS_MAX];
		size_t n = FORECAST_POINTS_MIN +
			   (size_t)rng_below(&rng, FORECAST_POINTS_MAX - FORECAST_POINTS_MIN + 1);
		double base = 100 + random_part() * 1000, slope = 1 + random_part() * 50;
		int64_t now_s = (int64_t)n * DAY_S;
		int days = 1 + rng_below(&rng, 300);
		double limit = base + slope * (double)((int)n + days);
		for (size_t k = 0; k < n; k++)
			p[k] = (struct forecast_point){
				(int64_t)k * DAY_S, base + slope * (double)k};
		int64_t at_s = forecast_drift(p, n, limit, now_s);
		assert_true(llabs(at_s - now_s - days * DAY_S) <= 60);
		for (size_t k = 0; k < n; k += 5) /* a day of trouble */
			p[k].value *= 1 + random_part();
		at_s = forecast_drift(p, n, limit, now_s);
		/* What is found is near; that nothing is found is no lie. */
		if (at_s != FORECAST_NEVER)
			assert_true(at_s > now_s);
	}
}

static int by_value(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;
	return (x > y) - (x < y);
}

static double median_of(double *value, size_t n)
{
	qsort(value, n, sizeof(*value), by_value);
	return (value[(n - 1) / 2] + value[n / 2]) / 2;
}

/* The slope as forecast.h defines it; 0: too few slopes rise. */
static double defined_slope(const struct forecast_point *p, size_t n)
{
	double slope[FORECAST_POINTS_MAX * FORECAST_POINTS_MAX];
	size_t all = 0, rising = 0;

	for (size_t a = 0; a < n; a++)
		for (size_t b = 0; b < n; b++) {
			if (p[a].at_s >= p[b].at_s)
				continue;
			slope[all++] = (p[b].value - p[a].value) / (double)(p[b].at_s - p[a].at_s);
			rising += p[b].value > p[a].value;
		}
	return (double)rising >= 0.75 * (double)all ? median_of(slope, all) : 0;
}

static double defined_level(const struct forecast_point *p, size_t n, double slope, int64_t now_s)
{
	double level[FORECAST_POINTS_MAX];

	for (size_t i = 0; i < n; i++)
		level[i] = p[i].value + slope * (double)(now_s - p[i].at_s);
	return median_of(level, n);
}

/* Whole values, so that some are equal. Some points are of the same instant, or a second apart. */
static size_t noisy_points(struct forecast_point *p)
{
	int n = FORECAST_POINTS_MIN + rng_below(&rng, 8), noise = 1 + rng_below(&rng, 20);
	int64_t at_s = 0;

	for (int i = 0; i < n; i++) {
		at_s += i % 4 == 3 ? rng_below(&rng, 2) : DAY_S;
		p[i] = (struct forecast_point){at_s, i + rng_below(&rng, noise)};
	}
	return (size_t)n;
}

static void drifts_follow_their_definition(void **state)
{
	const int64_t now_s = 20 * DAY_S;
	int found = 0;

	(void)state;
	for (int i = 0; i < RUNS / 10; i++) {
		struct forecast_point p[FORECAST_POINTS_MAX];
		size_t n = noisy_points(p);
		double slope = defined_slope(p, n);
		double limit = defined_level(p, n, slope, now_s) + slope * 30 * DAY_S;
		if (slope == 0) {
			assert_true(forecast_drift(p, n, 50, now_s) == FORECAST_NEVER);
			continue;
		}
		assert_in_range(forecast_drift(p, n, limit, now_s), 50 * DAY_S - 1, 50 * DAY_S + 1);
		found++;
	}
	assert_in_range(found, RUNS / 100, RUNS / 10 - RUNS / 100);
}

static void an_alert_stays_open(void **state)
{
	int opened = 0;

	(void)state;
	for (int i = 0; i < RUNS; i++) {
		int64_t now_s = 100 * DAY_S;
		struct forecast_rule rule = {.within_s = (1 + rng_below(&rng, 30)) * DAY_S,
			.certificate_days = rng_below(&rng, 30) - 5,
			.value = random_part() * 100};
		struct forecast_facts facts = {
			.certificate_from_s = now_s - rng_below(&rng, 90) * DAY_S,
			.certificate_to_s = now_s + rng_below(&rng, 90) * DAY_S,
			.value = random_part() * 100,
			.month_from_s = now_s - rng_below(&rng, 30) * DAY_S,
			.month_to_s = now_s + 15 * DAY_S};
		struct forecast found, again;
		if (!forecast_find(&rule, &facts, false, now_s, &found))
			continue;
		opened++;
		assert_true(found.at_s > now_s && found.at_s - now_s <= rule.within_s);
		assert_true(forecast_find(&rule, &facts, true, now_s, &again));
	}
	assert_in_range(opened, RUNS / 20, RUNS);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(counts_are_straight_lines),
		cmocka_unit_test(drifts_are_found),
		cmocka_unit_test(drifts_follow_their_definition),
		cmocka_unit_test(an_alert_stays_open),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
