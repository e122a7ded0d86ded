// SPDX-License-Identifier: MIT
/* Finding the fields whose rows have certain flags. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

struct step {
	bool quick;
	int64_t size;
};

struct plan {
	char *note;
	struct list steps;
};

// clang-format off
static const struct field step_fields[] = {
	{.name = "quick", .type = FIELD_BOOL, .offset = offsetof(struct step, quick), .since = SINCE_THIS_RELEASE, .fallback = "true"},
	{.name = "size", .type = FIELD_INT, .offset = offsetof(struct step, size)},
};
static const struct schema step_schema = {.name = "step", .fields = step_fields, .n_fields = 2, .size_bytes = sizeof(struct step), .whole = true};
static const struct field plan_fields[] = {
	{.name = "note", .type = FIELD_STRING, .offset = offsetof(struct plan, note), .since = SINCE_THIS_RELEASE},
	{.name = "steps", .type = FIELD_LIST, .offset = offsetof(struct plan, steps), .sub = &step_schema},
};
static const struct schema plan_schema = {.name = "plan", .fields = plan_fields, .n_fields = 2, .size_bytes = sizeof(struct plan)};
// clang-format on

static void append_path(void *paths, const struct field_place *at)
{
	mem_append(paths, "%s%s;", at->path, at->is_in_whole ? " (whole)" : "");
}

static void new_fields_are_found_unless_they_have_their_default(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{"{\"steps\": [{\"size\": 1, \"quick\": true}]}", ""},
		{"{\"note\": \"a\"}", "note;"},
		{"{\"steps\": [{}, {\"quick\": false}]}", "steps.quick (whole);"},
		{nullptr, "note;steps.quick (whole);"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *in = json_loads(rows[i][0] ? rows[i][0] : "{}", 0, nullptr);
		char *paths = mem_strdup("");
		struct plan plan;

		assert_int_equal(
			schema_decode(&plan_schema, SCHEMA_STRICT, in, &plan, &(struct problems){}),
			0);
		schema_each_marked(
			&plan_schema, rows[i][0] ? &plan : nullptr, FIELD_NEW, append_path, &paths);
		assert_string_equal(paths, rows[i][1]);
		free(paths);
		schema_clear(&plan_schema, &plan);
		json_decref(in);
	}
}

static void the_destination_has_each_option_that_moves_the_check(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{"{\"name\": \"a\", \"http\": \"http://a.test/\", \"request\": {\"connect_to\": \"b.test:80\", \"method\": \"HEAD\"}}",
			"type;target;request.connect_to (whole);"},
		{"{\"name\": \"a\", \"dns\": \"a.test\", \"request\": {\"server\": \"n.test\", \"other_hosts\": [\"m.test\"]}}",
			"type;target;request.other_hosts (whole);request.server (whole);"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *in = json_loads(rows[i][0], 0, nullptr);
		char *paths = mem_strdup("");
		struct monitor m;

		assert_int_equal(
			monitor_decode(in, SCHEMA_STRICT, "", &m, &(struct problems){}), 0);
		schema_each_marked(&monitor_schema, &m, FIELD_DESTINATION, append_path, &paths);
		assert_string_equal(paths, rows[i][1]);
		free(paths);
		monitor_clear(&m);
		json_decref(in);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(new_fields_are_found_unless_they_have_their_default),
		cmocka_unit_test(the_destination_has_each_option_that_moves_the_check),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
