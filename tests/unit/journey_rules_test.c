// SPDX-License-Identifier: MIT
/* Journeys as people write them: each mistake is told with its step and key, and what is meant is what is sent. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/schema/yaml.h"
#include "proto/monitor/journey.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

/* A journey with STEPS, which are YAML in one line. */
static int decode(const char *steps, struct monitor *m, struct problems *problems)
{
	char *text = mem_printf("{name: a, journey: 'https://h.test/start', steps: [%s]}", steps);
	struct yaml_error error;
	struct yaml_doc *doc;

	if (yaml_load_text("", text, strlen(text), &doc, &error) == -1)
		fail_msg("%s: %s", text, error.message);
	int result = monitor_decode(yaml_root(doc), SCHEMA_STRICT, "m", m, problems);
	yaml_doc_free(doc);
	free(text);
	return result;
}

static void mistakes_have_a_step_and_a_key(void **state UNUSED)
{
#define FIRST "{name: one, save: [{name: csrf, json: /a}]}, "
	static const struct {
		const char *steps, *path, *message;
	} rows[] = {
		{"", "m.steps", "are missing; accepted: 1 to 20 requests"},
		{"{url: /}", "m.steps[0].name", "is required"},
		{"{name: log in, urll: /}", "m.steps[0].urll",
			"did you mean 'url'? (step 'log in')"},
		{"{name: a, url: 'ftp://h/'}", "m.steps[0].url", "accepted: an absolute http"},
		{"{name: a, url: '//other.test/'}", "m.steps[0].url", "accepted: an absolute http"},
		{"{name: a, url: /a b}", "m.steps[0].url", "without user, password"},
		{"{name: a, url: '/a#b'}", "m.steps[0].url", "has a #fragment"},
		{FIRST "{name: a, url: 'https://{{csrf}}.test/'}", "m.steps[1].url",
			"follow the host"},
		{"{name: a}, {name: a}", "m.steps[1].name", "another step is called 'a', too"},
		{"{name: a, form: {a: b}, json: 5}", "m.steps[0].json",
			"one of form, json and body"},
		{"{name: a, method: GET, form: {a: b}}", "m.steps[0].form",
			"a GET request has no body"},
		{"{name: a, method: HEAD, save: [{name: x, json: ''}]}", "m.steps[0].method",
			"has no body; use method GET"},
		{"{name: a, json: {a: {secret: 'no/such/name'}}}", "m.steps[0].json",
			"NAME or ORGANIZATION"},
		{"{name: a, headers: {X: \"a\\nb\"}}", "m.steps[0].headers",
			"header values of one line"},
		{"{name: a, save: [{name: x}]}", "m.steps[0].save[0]",
			"the source of the value is missing"},
		{"{name: a, save: [{name: x, json: '', cookie: y}]}", "m.steps[0].save[0]",
			"one of json, header"},
		{"{name: a, save: [{name: today, json: ''}]}", "m.steps[0].save[0].name",
			"not one of a date"},
		{"{name: a, save: [{name: 'a b', json: ''}]}", "m.steps[0].save[0].name",
			"letters, digits"},
		{"{name: a, save: [{name: x, regex: '('}]}", "m.steps[0].save[0].regex",
			"parenthesis"},
		{"{name: a, save: [{name: x, json: /a}, {name: x, json: /b}]}", "m.steps[0].save",
			"'x' is saved twice"},
		{FIRST "{name: buy, form: {t: 'a {{crsf}}'}}", "m.steps[1].form.t",
			"no step before this one saves 'crsf', did you mean 'csrf'? (step 'buy')"},
		{"{name: a, url: '/{{b}}', save: [{name: b, json: /a}]}", "m.steps[0].url",
			"no step before this one saves 'b'"},
		{"{name: a, json: [{x: '{{b}}'}]}", "m.steps[0].json", "saves 'b'"},
		{"{name: a, headers: {X: '{{b}}'}}", "m.steps[0].headers.X", "saves 'b'"},
		{"{name: a, body: '{{b}}'}", "m.steps[0].body", "saves 'b'"},
		{"{name: a, expect: {body_not_contains: '{{b}}'}, save: [{name: b, json: /a}]}",
			"m.steps[0].expect.body_not_contains", "no step before this one saves 'b'"},
		{"{name: a, form: {'{{csrf}}': x}}, " FIRST, "m.steps[0].form", "saves 'csrf'"},
		{FIRST "], request: {auth: {token: '{{csrf}}'}}, parents: [",
			"m.request.auth.token", "is needed before a step has saved 'csrf'"},
		{"{name: a, expect: {response_time: {warning: 2s, critical: 1s}}}",
			"m.steps[0].expect.response_time.warning", "must be shorter"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems problems = {0};
		struct monitor m;
		if (decode(rows[i].steps, &m, &problems) == 0)
			fail_msg("%s is accepted", rows[i].steps);
		assert_string_equal(problems.item[0].path, rows[i].path);
		if (!strstr(problems.item[0].message, rows[i].message))
			fail_msg("%s: %s", rows[i].steps, problems.item[0].message);
		monitor_clear(&m);
	}
}

/* N steps, each with SAVES values of its own. */
static int decode_many(size_t n, size_t saves, struct problems *problems)
{
	char *steps = mem_strdup("");
	struct monitor m;

	for (size_t i = 0; i < n; i++) {
		char *save = mem_strdup("");
		for (size_t k = 0; k < saves; k++) {
			char *more = mem_printf("%s{name: v%zu-%zu, json: /a},", save, i, k);
			free(save);
			save = more;
		}
		char *longer = mem_printf("%s{name: s%zu, save: [%s]},", steps, i, save);
		free(save);
		free(steps);
		steps = longer;
	}
	int result = decode(steps, &m, problems);
	monitor_clear(&m);
	free(steps);
	return result;
}

static void numbers_have_limits(void **state UNUSED)
{
	struct problems problems = {0};

	assert_int_equal(decode_many(JOURNEY_STEPS_MAX, 1, &problems), 0);
	assert_int_equal(decode_many(JOURNEY_STEPS_MAX + 1, 0, &problems), -1);
	assert_non_null(strstr(problems.item[0].message, "has 21 items"));
	problems = (struct problems){0};
	assert_int_equal(decode_many(2, JOURNEY_VALUES_MAX / 2, &problems), 0);
	assert_int_equal(decode_many(3, JOURNEY_VALUES_MAX / 2, &problems), -1);
	assert_non_null(strstr(problems.item[0].message, "saves more than 32 values"));
}

static void what_is_left_out_follows_from_the_rest(void **state UNUSED)
{
	struct problems problems = {0};
	struct monitor m;
	const struct journey_step *s;

	assert_int_equal(decode("{name: a, url: '{{today}}', save: [{name: x, json: /a}]}, {name: "
				"b, url: '{{x}}?next=https://a.test/', form: "
				"{p: {secret: s}}}, {name: c, json: [{secret: t}, {secret: t}], "
				"method: PUT}",
				 &m, &problems),
		0);
	s = m.steps.item;
	assert_int_equal(journey_method(&s[0]), METHOD_GET);
	assert_int_equal(journey_method(&s[1]), METHOD_POST);
	assert_int_equal(journey_method(&s[2]), METHOD_PUT);
	assert_int_equal(s[0].expect.follow, 20);
	assert_int_equal(s[2].json_secrets.n, 1);
	assert_true(monitor_uses_secret(&m, "s") && monitor_uses_secret(&m, "t"));
	assert_int_equal(m.quorum.rounds, 0); /* it changes something */
	monitor_clear(&m);
	assert_int_equal(decode("{name: a}", &m, &problems), 0);
	assert_int_equal(m.quorum.rounds, 2);
	monitor_clear(&m);
}

static void credentials_are_hidden(void **state UNUSED)
{
	struct problems problems = {0};
	struct monitor m;

	assert_int_equal(
		decode("{name: a, json: {password: geheim}}, {name: b, form: {password: geheim}}, "
		       "{name: c, body: geheim, headers: {X: geheim}}",
			&m, &problems),
		0);
	json_t *shown = monitor_encode(&m, SCHEMA_REDACT);
	char *text = json_dumps(shown, JSON_COMPACT);
	assert_null(strstr(text, "geheim"));
	assert_non_null(strstr(text, "\"json\":\"[redacted]\""));
	free(text);
	json_decref(shown);
	monitor_clear(&m);
}

/* A probe that would take {{NAME}} for text declines a step with a member that it does not know. */
static void steps_are_marked_and_unsaved_names_warned_of(void **state UNUSED)
{
	static const struct {
		const char *steps;
		size_t warnings;
	} rows[] = {
		{FIRST "{name: b, url: '/{{csrf}}', json: {a: '{{csrf}}'}}", 0},
		{FIRST "{name: b, expect: {body_not_contains: '{{ title }}'}}", 1},
		{FIRST "{name: b, expect: {body_not_contains: '{{csrf}}'}}", 0},
		{FIRST "{name: b, expect: {body_regex: '{{today}}'}}", 0},
		{FIRST "{name: b, json: [{'{{csrf}}': 1}]}", 0},
		{FIRST "{name: b}], request: {headers: {X: '{{csrf}}'}}, parents: [", 0},
		{FIRST "{name: b}], expect: {value: {json: '/{{csrf}}'}}, parents: [", 0},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems problems = {0};
		struct monitor m;
		assert_int_equal(decode(rows[i].steps, &m, &problems), 0);
		json_t *wire = monitor_encode(&m, SCHEMA_WIRE);
		json_t *step = json_array_get(json_object_get(wire, "steps"), 1);
		assert_true(json_is_true(json_object_get(step, "fills")));
		monitor_warn(&m, "", &problems);
		assert_int_equal(problems.n, rows[i].warnings);
		json_decref(wire);
		monitor_clear(&m);
	}
}

static void a_stored_journey_with_an_early_use_still_loads(void **state UNUSED)
{
	struct problems problems = {0};
	struct monitor m, stored;

	assert_int_equal(
		decode("{name: a, expect: {body_contains: '{{b}}'}, save: [{name: b, json: /a}]}",
			&m, &problems),
		-1);
	json_t *wire = monitor_encode(&m, SCHEMA_WIRE);
	assert_int_equal(monitor_decode(wire, SCHEMA_WIRE, "", &stored, &problems), 0);
	json_decref(wire);
	monitor_clear(&stored);
	monitor_clear(&m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(mistakes_have_a_step_and_a_key),
		cmocka_unit_test(numbers_have_limits),
		cmocka_unit_test(what_is_left_out_follows_from_the_rest),
		cmocka_unit_test(credentials_are_hidden),
		cmocka_unit_test(steps_are_marked_and_unsaved_names_warned_of),
		cmocka_unit_test(a_stored_journey_with_an_early_use_still_loads),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
