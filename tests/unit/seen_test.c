// SPDX-License-Identifier: MIT
/* The compared value in a result: what a coordinator accepts from a probe, and what it adds to the result's size. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/result_text.h"
#include "proto/seen.h"

#include <stdlib.h>
#include <string.h>

#define HASH "\"hash\":\"73475cb40a568e8da8a045ced110137e\""
#define X32  "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
#define RESULT(more)                                                                                          \
	"{\"monitor\":\"01930000-0000-7000-8000-000000000001\",\"monitor_revision\":1,\"sequence\":3,"        \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"duration_ms\":12,\"age_ms\":3,\"verdict\":\"up\"" more \
	"}"
#define SEEN(value) RESULT(",\"seen\":" value)

static const struct {
	const char *text;
	bool accepted;
} cases[] = {
	{RESULT(""), true},
	{SEEN("{" HASH "}"), true},
	{SEEN("{" HASH ",\"text\":\"\"}"), true},
	{SEEN("{" HASH ",\"text\":\"" X32 X32 X32 X32 "\",\"mixed\":true}"), true},
	{SEEN("{\"text\":\"the body is too long\"}"), true},
	{SEEN("{" HASH ",\"text\":\"" X32 X32 X32 X32 "x\"}"), false},
	{SEEN("{" HASH ",\"text\":41}"), false},
	{SEEN("{" HASH ",\"mixed\":1}"), false},
	{SEEN("{\"hash\":\"73475c\"}"), false},
	{SEEN("{\"hash\":\"" X32 "\"}"), false},
	{SEEN("\"41\""), false},
};

static void results_come_back_as_they_were(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *in = json_loads(cases[i].text, 0, NULL);
		struct problems problems = {0};
		struct result r;
		bool accepted = schema_decode(&result_schema, SCHEMA_WIRE, in, &r, &problems) == 0;
		if (accepted != cases[i].accepted)
			fail_msg("%s", cases[i].text);
		char *back = accepted ? result_text(&r) : mem_strdup(cases[i].text);
		assert_string_equal(back, cases[i].text);
		free(back);
		result_clear(&r);
		json_decref(in);
	}
}

static void a_quoted_value_is_one_line(void **state)
{
	char *quoted = seen_quote("a\nb\033[0m", false);

	(void)state;
	assert_string_equal(quoted, "\"a b [0m\"");
	free(quoted);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(results_come_back_as_they_were),
		cmocka_unit_test(a_quoted_value_is_one_line),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
