// SPDX-License-Identifier: MIT
/* An export examines the monitors for its omissions in steps, and only those of its organization. */
#include "tests/unit/api_kit.h"

#include "coordinator/api/omissions.h"

#include <dlfcn.h>

static int n_steps;

bool omissions_step(struct omissions *o, struct coordinator *coordinator, const char *scope)
{
	typeof(omissions_step) *real = dlsym(RTLD_NEXT, "omissions_step");

	n_steps++;
	return real(o, coordinator, scope);
}

static void expect_export(const char *path, int n_monitors)
{
	n_steps = 0;
	expect_status(200, ask("GET", path, NULL));
	json_t *out = answer();
	const json_t *first = json_array_get(json_object_get(out, "omissions"), 0);

	assert_string_equal(text_of(first, "what"), "sources of monitors");
	assert_int_equal(json_integer_value(json_object_get(first, "count")), n_monitors);
	assert_int_equal(n_steps, n_monitors + 1);
	json_decref(out);
}

static void test_each_monitor_is_a_step(void **state UNUSED)
{
	expect_status(200,
		ask("POST", "/api/v1/apply",
			"{\"source\": \"git\", \"monitors\": ["
			"{\"organization\": \"acme\", \"name\": \"a\", \"tcp\": \"a.example:1\"},"
			"{\"organization\": \"globex\", \"name\": \"b\", \"tcp\": \"b.example:1\"},"
			"{\"organization\": \"acme\", \"name\": \"c\", \"tcp\": \"c.example:1\"}]}"));
	expect_export("/api/v1/export?omissions=true", 3);
	expect_export("/api/v1/export?omissions=true&organization=acme", 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_each_monitor_is_a_step, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
