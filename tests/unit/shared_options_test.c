// SPDX-License-Identifier: MIT
/* Registered monitors share their `request` and `expect` exactly if these are equal. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/internal.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#define HTTP           "\"http\": \"https://a.example/\""
#define HEADER(value)  HTTP ", \"request\": {\"headers\": {\"A\": " value "}}"
#define CONTAINS(text) HTTP ", \"expect\": {\"body_contains\": \"" text "\"}"

static struct registered *insert(struct world *w, struct id id, const char *members)
{
	char name[ID_TEXT_SIZE];
	char *text = mem_printf("{\"name\": \"%s\", %s}", id_format(&id, name), members);
	json_t *in = json_loads(text, 0, NULL);
	struct monitor m;

	assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &(struct problems){0}), 0);
	m.id = id;
	json_decref(in);
	free(text);
	return registry_insert_monitor(w->registry, &m);
}

static void only_equal_options_are_shared(void **state)
{
	static const struct {
		const char *a, *b;
		bool same_request, same_expect;
	} cases[] = {
		{HTTP, "\"http\": \"https://b.example/\", \"interval\": \"5m\"", true, true},
		{CONTAINS("a"), CONTAINS("a"), true, true},
		{CONTAINS("a"), CONTAINS("b"), true, false},
		{HEADER("\"a\""), HEADER("\"a\""), true, true},
		{HEADER("\"a\""), HEADER("\"b\""), false, true},
		{HEADER("\"a\""), HEADER("{\"secret\": \"a\"}"), false, true},
		{HTTP,
			HTTP
			", \"expect\": {\"certificate_days\": {\"warning\": 21, \"critical\": 7}}",
			true, false},
		{"\"udp\": \"a.example:1\"", "\"ntp\": \"a.example\"", false, false},
	};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct registered *a = insert(w, id_new(), cases[i].a);
		struct registered *b = insert(w, id_new(), cases[i].b);

		assert_int_equal(a->m.request == b->m.request, cases[i].same_request);
		assert_int_equal(a->m.expect == b->m.expect, cases[i].same_expect);
		registry_forget_monitor(w->registry, a);
		registry_forget_monitor(w->registry, b);
		assert_null(w->registry->options);
	}
}

static void a_change_leaves_the_other_monitor_alone(void **state)
{
	struct world *w = *state;
	struct registered *a = insert(w, id_new(), CONTAINS("a"));
	struct registered *b = insert(w, id_new(), CONTAINS("a"));

	insert(w, a->m.id, CONTAINS("b"));
	assert_string_equal(a->m.expect->body_contains.item[0], "b");
	assert_string_equal(b->m.expect->body_contains.item[0], "a");
	registry_forget_monitor(w->registry, a);
	registry_forget_monitor(w->registry, b);
	assert_null(w->registry->options);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(only_equal_options_are_shared, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_change_leaves_the_other_monitor_alone, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
