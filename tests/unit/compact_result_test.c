// SPDX-License-Identifier: MIT
/* The abbreviated results in the coordinator's memory. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/compact_result.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/result_text.h"

#include <stdlib.h>
#include <string.h>

static struct id monitor;

static void assert_kept(char **place, const char *json)
{
	json_t *expected = json_loads(json, 0, NULL), *found;

	compact_result_set(place, &monitor, json);
	found = compact_result_load(*place, &monitor);
	assert_non_null(expected);
	assert_true(json_equal(expected, found));
	json_decref(expected);
	json_decref(found);
}

static void any_text_comes_back(void **state)
{
	static const char *const texts[] = {"{}", "[1,2]", "{\"a\":1,\"status\":2}",
		"{\"a\":1,\"bytes\":2,\"sequence\":3,\"loop_lag_us\":4,\"age_ms\":5}",
		"{\"a\":1,\"statu\":2,\"statuses\":3}", "{\"a\":\",\"}",
		"{\"a\":1,\"detail\":\"\\u0001\\n,\\\"status\\\":,証明書\"}",
		"{\"a\":\"x,\",\"status\":1}"};
	char *place = NULL, *large = mem_printf("{\"a\":\"%5000s\",\"status\":1}", "");

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		assert_kept(&place, texts[i]);
		assert_kept(&place, large);
	}
	free(large);
	free(place);
}

static void members_are_picked_whole(void **state)
{
#define DETAIL "\"detail\":\"}\\\",\\\"status\\\":[\\\\\""
#define HOPS   "\"hops\":[{\"a\":\"]\"},{}]"
	static const char *const names[] = {"status", "hops", "detail", "seen"};
	static const char *const cases[][2] = {{"{}", NULL}, {"{\"statuses\":1,\"stat\":2}", NULL},
		{"{\"a\":{\"b\":1,\"status\":1},\"seen\":[]}", "\"seen\":[]"},
		{"{\"a\":1," DETAIL "," HOPS ",\"status\":500}",
			"\"status\":500," HOPS "," DETAIL}};
	char *place = NULL;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_kept(&place, cases[i][0]);
		char *picked = compact_result_pick(place, &monitor, names, ARRAY_LEN(names));
		assert_string_equal(picked ? picked : "none", cases[i][1] ? cases[i][1] : "none");
		free(picked);
	}
	free(place);
}

/* Fails when members of results are renamed or reordered, and the phrases no longer fit. */
static void a_usual_result_takes_half(void **state)
{
	static const char usual[] =
		"{\"monitor\":\"01a289aa-3285-7545-8813-000000000001\",\"monitor_revision\":1,"
		"\"assignment\":7,\"sequence\":1234,\"started_at\":\"2026-12-18T14:59:23.000Z\","
		"\"duration_ms\":42,\"age_ms\":55,\"verdict\":\"up\",\"detail\":\"status 200\","
		"\"status\":200,\"bytes\":4820,\"phases\":{\"resolve_us\":290,\"connect_us\":8630,"
		"\"first_byte_us\":12997,\"transfer_us\":130,\"total_us\":42328},"
		"\"address\":\"198.51.100.7:443\"}";
	json_t *tree = json_loads(usual, 0, NULL);
	struct problems problems = {0};
	char *place = NULL, *text;
	struct expanded_result read;
	struct result r;

	(void)state;
	assert_int_equal(schema_decode(&result_schema, SCHEMA_WIRE, tree, &r, &problems), 0);
	text = result_text(&r);
	assert_kept(&place, text); /* as a result of another monitor */
	monitor = r.monitor;
	assert_kept(&place, text);
	assert_in_range(strlen(place), 1, strlen(text) * 2 / 5);
	compact_result_read(place, &monitor, &read);
	char *again = result_text(&read.result);
	assert_string_equal(strstr(again, "\"verdict\""), strstr(text, "\"verdict\""));
	assert_non_null(read.memory.texts); /* it was read without a tree */
	expanded_result_clear(&read);
	free(again);
	result_clear(&r);
	json_decref(tree);
	free(text);
	free(place);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(any_text_comes_back),
		cmocka_unit_test(members_are_picked_whole),
		cmocka_unit_test(a_usual_result_takes_half),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
