// SPDX-License-Identifier: MIT
/* Forecasts by examples: when a threshold is reached, and when nobody can tell. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/thresholds/forecast.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#include <math.h>

#define NEVER FORECAST_NEVER

static void a_count_reaches_its_commitment(void **state)
{
	static const struct {
		const char *what;
		double value, limit;
		int64_t now_d, at_d; /* days of a month of 31 days */
	} cases[] = {
		{"12 TB after 14 days are 20 TB on the 24th", 12, 20, 14, 23},
		{"it stays below", 12, 30, 14, -1},
		{"too early to tell", 12, 20, 1, -1},
		{"from two days on", 2, 20, 2, 20},
		{"nothing was used", 0, 20, 14, -1},
		{"it is there already: the threshold tells", 20, 20, 14, -1},
		{"no number", NAN, 20, 14, -1},
		{"no limit", 12, NAN, 14, -1},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int64_t at_s = forecast_monthly_counter(cases[i].value, cases[i].limit, 100 * DAY_S,
			(100 + cases[i].now_d) * DAY_S, 131 * DAY_S);
		int64_t day = at_s == NEVER ? -1 : at_s / DAY_S - 100;
		if (day != cases[i].at_d)
			fail_msg("%s: day %d, expected %d", cases[i].what, (int)day,
				(int)cases[i].at_d);
	}
}

/* VALUE(day) of N days, the last one today. */
static int64_t drift(size_t n, double (*value)(int day), double limit)
{
	struct forecast_point p[FORECAST_POINTS_MAX + 1];

	for (size_t i = 0; i < n; i++)
		p[i] = (struct forecast_point){(int64_t)(i + 1) * DAY_S, value((int)i + 1)};
	return forecast_drift(p, n, limit, (int64_t)n * DAY_S);
}

static double rising(int day)
{
	return 200 + 10 * day;
}

static double rising_with_bad_days(int day)
{
	return day % 7 == 3 ? 3000 : rising(day);
}

static double weekly(int day)
{
	return day % 7 < 5 ? 300 + day % 7 : 200;
}

static double jumped(int day)
{
	return day < 20 ? 200 : 300;
}

static double falling(int day)
{
	return 500 - 5 * day;
}

static void a_drift_is_no_noise(void **state)
{
	(void)state;
	/* 480 ms today, 10 more each day: 800 ms in 32 days. */
	assert_int_equal(drift(28, rising, 800), 60 * DAY_S);
	assert_in_range(drift(28, rising_with_bad_days, 800), 57 * DAY_S, 63 * DAY_S);
	assert_true(drift(FORECAST_POINTS_MIN, rising, 800) != NEVER);
	assert_true(drift(FORECAST_POINTS_MIN - 1, rising, 800) == NEVER);
	assert_true(drift(FORECAST_POINTS_MAX, rising, 900) != NEVER);
	assert_true(drift(FORECAST_POINTS_MAX + 1, rising, 900) == NEVER);
	assert_true(drift(28, rising, 480) == NEVER);    /* it is there */
	assert_true(drift(28, rising, 100000) == NEVER); /* in years */
	assert_true(drift(28, weekly, 800) == NEVER);
	assert_true(drift(28, jumped, 800) == NEVER);
	assert_true(drift(28, falling, 800) == NEVER);
}

static void a_certificate_is_renewed_in_time(void **state)
{
	static const struct {
		int64_t days, left_d, threshold_d, in_d; /* until the threshold; -1: never */
	} cases[] = {
		{90, 60, 21, -1},
		{90, 30, 21, -1},
		{90, 27, 21, -1},
		{90, 26, 21, 5},
		{90, 21, 21, -1},
		{365, 110, 21, -1},
		{365, 109, 21, 88},
		{6, 1, 1, -1},
		{14, 3, 1, -1},
		{14, 2, 1, 1},
		{30, 7, 1, -1},
		{30, 5, 1, 4},
		{0, 0, 21, -1},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int64_t now_s = 1000 * DAY_S, to_s = now_s + cases[i].left_d * DAY_S;
		int64_t at_s = forecast_certificate(
			to_s - cases[i].days * DAY_S, to_s, cases[i].threshold_d, now_s);
		assert_int_equal(at_s == NEVER ? -1 : (at_s - now_s) / DAY_S, cases[i].in_d);
	}
}

/* On day 28 the response time reaches 800 in 32 days, the count reaches 20 in 10 days, and the certificate has 21 days left in 5. */
static struct forecast_facts facts_of_day_28(void)
{
	struct forecast_facts facts = {.certificate_from_s = -36 * DAY_S,
		.certificate_to_s = 54 * DAY_S,
		.n_responses = 28,
		.value = 10,
		.month_from_s = 18 * DAY_S,
		.month_to_s = 49 * DAY_S};

	for (int day = 1; day <= 28; day++)
		facts.response[day - 1] = (struct forecast_point){day * DAY_S, rising(day)};
	return facts;
}

static void the_first_threshold_is_told(void **state)
{
	static const struct {
		const char *what;
		struct forecast_rule rule;
		bool open;
		int of, in_d; /* -1: nothing is told */
	} cases[] = {
		{"no thresholds", {40 * DAY_S, -1, 0, NAN, false}, false, -1, -1},
		{"all three", {40 * DAY_S, 21, 800, 20, false}, false, FORECAST_CERTIFICATE, 5},
		{"the end of the certificate", {40 * DAY_S, 0, 0, NAN, false}, false,
			FORECAST_CERTIFICATE, 26},
		{"no certificate", {40 * DAY_S, -1, 800, 20, false}, false, FORECAST_VALUE, 10},
		{"two on the same day", {40 * DAY_S, 16, 0, 20, false}, false, FORECAST_CERTIFICATE,
			10},
		{"the response time", {40 * DAY_S, -1, 800, NAN, false}, false, FORECAST_RESPONSE,
			32},
		{"just within the time", {10 * DAY_S, -1, 0, 20, false}, false, FORECAST_VALUE, 10},
		{"a second beyond it", {10 * DAY_S - 1, -1, 0, 20, false}, false, -1, -1},
		{"an open one holds longer", {4 * DAY_S, 21, 0, NAN, false}, true,
			FORECAST_CERTIFICATE, 5},
		{"but only by a quarter", {4 * DAY_S - 1, 21, 0, NAN, false}, true, -1, -1},
		{"after the end of the month", {40 * DAY_S, -1, 0, 31.5, false}, false, -1, -1},
		{"an open one holds near its limit", {40 * DAY_S, -1, 0, 31.5, false}, true,
			FORECAST_VALUE, 20},
		{"of the response time, too", {24 * DAY_S, -1, 800, NAN, false}, true,
			FORECAST_RESPONSE, 29},
	};
	const struct forecast_facts facts = facts_of_day_28();

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct forecast f;
		bool told = forecast_find(&cases[i].rule, &facts, cases[i].open, 28 * DAY_S, &f);
		int of = told ? (int)f.of : -1, in_d = told ? (int)(f.at_s / DAY_S - 28) : -1;
		if (of != cases[i].of || in_d != cases[i].in_d)
			fail_msg("%s: %d in %d days", cases[i].what, of, in_d);
	}
}

static void a_forecast_comes_true_with_its_own_threshold(void **state)
{
	const struct forecast_rule rule = {14 * DAY_S, 21, 1000, 20, false};
	struct forecast_facts reached[] = {
		[FORECAST_CERTIFICATE] = {.certificate_to_s = 49 * DAY_S},
		[FORECAST_RESPONSE] = {.response = {{27 * DAY_S, 1000}}, .n_responses = 1},
		[FORECAST_VALUE] = {.value = 20, .month_to_s = 31 * DAY_S}};
	const struct forecast_facts near = {.certificate_to_s = 49 * DAY_S + 1,
		.response = {{27 * DAY_S, 999}},
		.n_responses = 1,
		.value = 19,
		.month_to_s = 31 * DAY_S};

	(void)state;
	assert_false(forecast_is_reached(&rule, &near, 28 * DAY_S));
	for (enum forecast_of of = 0; of < ARRAY_LEN(reached); of++) {
		const struct forecast_rule own = forecast_rule_for(&rule, of);
		for (size_t i = 0; i < ARRAY_LEN(reached); i++)
			assert_int_equal(
				forecast_is_reached(&own, &reached[i], 28 * DAY_S), i == of);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_count_reaches_its_commitment),
		cmocka_unit_test(a_drift_is_no_noise),
		cmocka_unit_test(a_certificate_is_renewed_in_time),
		cmocka_unit_test(the_first_threshold_is_told),
		cmocka_unit_test(a_forecast_comes_true_with_its_own_threshold),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
