// SPDX-License-Identifier: MIT
/* What forecasts take from a monitor, from results and from its history, and how they say it. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/forecast_facts.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>

static json_t *json(const char *text)
{
	json_t *out = json_loads(text, JSON_DECODE_ANY, NULL);

	assert_non_null(out);
	return out;
}

static void make_monitor(const char *text, struct monitor *out)
{
	struct problems p = {0};
	json_t *in = json(text);

	if (monitor_decode(in, SCHEMA_STRICT, "", out, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
}

static void the_first_threshold_counts(void **state)
{
	struct forecast_rule rule;
	struct monitor m;

	(void)state;
	make_monitor("{\"name\": \"a\", \"http\": \"https://example.com/\"}", &m);
	assert_false(forecast_rule_of(&m, &rule)); /* off by default */
	monitor_clear(&m);
	make_monitor(
		"{\"name\": \"a\", \"http\": \"https://example.com/\", \"alert\": {\"forecast\": "
		"{\"within\": \"14d\", \"value\": \"month\"}}, \"expect\": {\"response_time\": "
		"{\"warning\": \"800ms\", \"critical\": \"3s\"}, \"value\": {\"json\": \"/b\", "
		"\"above\": {\"critical\": 20}}}}",
		&m);
	assert_true(forecast_rule_of(&m, &rule));
	assert_int_equal(rule.within_s, 14 * DAY_S);
	assert_int_equal(rule.certificate_days, 21); /* the default of https */
	assert_true(rule.response_us == 800000 && rule.value == 20);
	monitor_clear(&m);
	make_monitor("{\"name\": \"a\", \"ping\": \"example.com\", \"alert\": {\"forecast\": "
		     "{\"within\": \"7d\"}}, \"expect\": {\"rtt\": {\"critical\": \"90ms\"}}}",
		&m);
	assert_true(forecast_rule_of(&m, &rule));
	assert_true(rule.certificate_days < 0 && rule.response_us == 90000 && isnan(rule.value));
	monitor_clear(&m);
}

/* Monitors in the store have the numbers of the default, and say nothing else. */
static void only_the_default_follows_the_lifetime(void **state)
{
	static const struct {
		const char *days;
		unsigned form;
		double of_45_days;
	} rows[] = {
		{"null", SCHEMA_STRICT, 10.5},
		{"{\"warning\": 21, \"critical\": 7}", SCHEMA_STRICT, 21},
		{"{\"warning\": 12}", SCHEMA_STRICT, 12},
		{"{\"warning\": 21, \"critical\": 7}", SCHEMA_WIRE, 10.5},
		{"{\"warning\": 21, \"critical\": 7, \"counts_as\": \"down\"}", SCHEMA_WIRE, 21},
	};
	/* Not SCHEMA_FULL: it prints the numbers of the default, and reading them states them. */
	static const unsigned forms[] = {SCHEMA_WIRE, SCHEMA_STRICT};
	const struct forecast_facts facts = {
		.certificate_from_s = DAY_S, .certificate_to_s = 46 * DAY_S};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows) * ARRAY_LEN(forms); i++) {
		unsigned form = forms[i % ARRAY_LEN(forms)];
		size_t row = i / ARRAY_LEN(forms);
		struct problems p = {0};
		struct forecast_rule rule;
		struct forecast found;
		struct monitor m;
		json_t *in = json_pack("{ssssss s{s{ss}} s{so}}", "name", "a", "type", "tls",
			"target", "a.test:443", "alert", "forecast", "within", "14d", "expect",
			"certificate_days", json_loads(rows[row].days, JSON_DECODE_ANY, NULL));

		assert_int_equal(monitor_decode(in, rows[row].form, "", &m, &p), 0);
		json_t *again = monitor_encode(&m, form);
		monitor_clear(&m);
		assert_int_equal(monitor_decode(again, form & SCHEMA_WIRE, "", &m, &p), 0);
		assert_true(forecast_rule_of(&m, &rule));
		assert_true(forecast_certificate_days(&rule, &facts) == rows[row].of_45_days);
		/* With 13 days left the renewal is overdue. */
		assert_int_equal(forecast_find(&rule, &facts, false, 33 * DAY_S, &found),
			rows[row].of_45_days < 13);
		if (rows[row].of_45_days < 13)
			assert_int_equal(
				found.at_s, (int64_t)((46 - rows[row].of_45_days) * DAY_S));
		monitor_clear(&m);
		json_decref(again);
		json_decref(in);
	}
}

static void mistakes_are_named(void **state)
{
	static const struct {
		const char *alert, *path;
	} cases[] = {
		{"{\"forecast\": {\"unit\": \"B\"}}", "alert.forecast.within"},
		{"{\"forecast\": {\"within\": \"1h\"}}", "alert.forecast.within"},
		{"{\"forecast\": {\"within\": \"9d\", \"value\": \"month\"}}",
			"alert.forecast.value"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct problems p = {0};
		struct monitor m;
		json_t *in = json_pack("{s:s, s:s, s:o}", "name", "a", "http",
			"https://example.com/", "alert", json(cases[i].alert));
		assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &p), -1);
		assert_string_equal(p.item[0].path, cases[i].path);
		monitor_clear(&m);
		json_decref(in);
	}
}

static void one_probe_alone_decides_nothing(void **state)
{
	struct forecast_facts f = {.n_responses = 0};
	json_t *results =
		       json("[{\"value\": 12, \"certificate\": {\"not_before\": "
			    "\"2026-10-01T00:00:00Z\", \"not_after\": \"2026-12-30T00:00:00Z\"}},"
			    "{\"value\": 9000}, {\"value\": 13}, {}]"),
	       *days = json("[{\"from\": 864000, \"p50_us\": 100}, {\"from\": 864000, \"p50_us\": "
			    "9000}, {\"from\": 864000, \"p50_us\": 110}, {\"from\": "
			    "\"1970-01-12T00:00:00Z\", \"p50_us\": 120}, {\"from\": 1036800, "
			    "\"p50_us\": null}, {\"from\": 1123200, \"p50_us\": 1}]");

	(void)state;
	forecast_read_results(&f, results);
	assert_true(f.value == 13);
	assert_int_equal(f.certificate_to_s - f.certificate_from_s, 90 * DAY_S);
	forecast_read_history(&f, days, 13 * DAY_S + 5); /* of which nothing is over yet */
	assert_int_equal(f.n_responses, 2);
	assert_true(f.response[0].value == 110 && f.response[1].value == 120);
	json_decref(results);
	json_decref(days);
}

static void amounts_are_for_people(void **state)
{
	struct forecast_facts f = {.value = 12.4e12};
	const struct forecast found = {FORECAST_VALUE, 0};
	struct monitor m;
	char *words;

	(void)state;
	make_monitor(
		"{\"name\": \"a\", \"http\": \"https://example.com/\", \"alert\": {\"forecast\": "
		"{\"within\": \"14d\", \"value\": \"month\", \"unit\": \"B\"}}, \"expect\": "
		"{\"value\": {\"json\": \"/b\", \"above\": {\"critical\": 2e13}}}}",
		&m);
	words = forecast_words(&m, &f, &found, "2026-12-24");
	assert_string_equal(
		words, "the value of this month is 12.4 TB, and will reach 20 TB on 2026-12-24");
	free(words);
	monitor_clear(&m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_first_threshold_counts),
		cmocka_unit_test(only_the_default_follows_the_lifetime),
		cmocka_unit_test(mistakes_are_named),
		cmocka_unit_test(one_probe_alone_decides_nothing),
		cmocka_unit_test(amounts_are_for_people),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
