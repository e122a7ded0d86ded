// SPDX-License-Identifier: MIT
/* The edits of `quorate setup` keep what the user wrote, or are refused. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/commands/setup.h"

#include <stdlib.h>
#include <string.h>

static void expect(char *got, const char *wanted)
{
	assert_string_equal(got ? got : "refused", wanted);
	free(got);
}

static void the_address_is_added_or_replaced(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"", "door:\n  addresses: [\"new:1\"]\n"},
		{"url: x # mine", "url: x # mine\ndoor:\n  addresses: [\"new:1\"]\n"},
		{"door: # a\n\n # b\n    listen: x\n",
			"door: # a\n    addresses: [\"new:1\"]\n\n # b\n    listen: x\n"},
		{"door:\n# b\nurl: x\n", "door:\n  addresses: [\"new:1\"]\n# b\nurl: x\n"},
		{"door: {listen: x}\n", "door: {addresses: [\"new:1\"], listen: x}\n"},
		{"door: {}", "door: {addresses: [\"new:1\"]}"},
		{"# old:2\ndoor:\n  addresses: [old:2] # old:2\n",
			"# old:2\ndoor:\n  addresses: [\"new:1\"] # old:2\n"},
		{"door:\n  addresses:\n  - 'old:2'\n", "door:\n  addresses:\n  - 'new:1'\n"},
		{"door: {addresses: [a:1, b:1]}\n", "refused"},
		{"url: &u old:2\ndoor: {addresses: [*u]}\n", "refused"},
		{"{\"door\": {\"listen\": \"x\"}}", "refused"},
		{"door: [", "refused"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		expect(setup_text_set_address(cases[i][0], "new:1"), cases[i][1]);
}

static void an_item_is_added_to_a_list_in_any_usual_form(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{NULL, "", "allow: [\"N\"]\n"},
		{NULL, "#allow: [a]\nname: x", "#allow: [a]\nname: x\nallow: [\"N\"]\n"},
		{NULL, "allow: [a] # mine\n", "allow: [\"N\", a] # mine\n"},
		{NULL, "allow: []\n", "allow: [\"N\"]\n"},
		{NULL, "allow: # none\nname: x\n", "allow: [\"N\"] # none\nname: x\n"},
		{NULL, "allow:\n  # the lab\n  - a\n", "allow:\n  # the lab\n  - \"N\"\n  - a\n"},
		{NULL, "allow:\n- a # one\n- b\n", "allow:\n- \"N\"\n- a # one\n- b\n"},
		{NULL, "allow:\n  [a,\n   b]\n", "allow:\n  [\"N\", a,\n   b]\n"},
		{NULL, "allow: a\n", "refused"},
		{NULL, "x: &l [a]\nallow: *l\n", "refused"},
		{"receivers", "url: x\n", "url: x\nreceivers:\n  allow: [\"N\"]\n"},
		{"receivers", "receivers:\n    ports: [1]\n",
			"receivers:\n    allow: [\"N\"]\n    ports: [1]\n"},
		{"receivers", "receivers: {allow: [a]}\n", "receivers: {allow: [\"N\", a]}\n"},
		{"receivers", "api: {allow: [b]}\nreceivers:\n  allow:\n    - a\n",
			"api: {allow: [b]}\nreceivers:\n  allow:\n    - \"N\"\n    - a\n"},
	};
	json_t *item = json_string("N");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		expect(setup_text_add_item(cases[i][1], cases[i][0], "allow", item), cases[i][2]);
	json_decref(item);
}

static void listen_is_added_or_replaced(void **state UNUSED)
{
	expect(setup_text_set_listen("# nothing\n", "[::]:1"),
		"# nothing\ndoor:\n  listen: \"[::]:1\"\n");
	expect(setup_text_set_listen("door:\n  listen: \"[::]:2\" # a\n", "[::]:1"),
		"door:\n  listen: \"[::]:1\" # a\n");
}

static void former_ports_are_added_or_replaced(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"door:\n  listen: x\n", "door:\n  former_ports: [1, 2]\n  listen: x\n"},
		{"door:\n  former_ports: [3] # [a]\n", "door:\n  former_ports: [1, 2] # [a]\n"},
		{"door: {listen: \"[::]:3\", former_ports: []}",
			"door: {listen: \"[::]:3\", former_ports: [1, 2]}"},
		{"door:\n  former_ports:\n  - 3\n  addresses: [a:1]\n", "refused"},
	};
	json_t *ports = json_pack("[i, i]", 1, 2);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		expect(setup_text_set_former_ports(cases[i][0], ports), cases[i][1]);
	json_decref(ports);
}

static void addresses_are_validated(void **state UNUSED)
{
	static const char *const good[] = {"a.test", "192.0.2.1:443", "[2001:db8::1]", "[::1]:1"};
	static const char *const bad[] = {"", ":1", "a:", "a:0", "a:65536", "a:1x", "https://a",
		"a/b", "a\"b", "2001:db8::1", "[", "[]", "[a.test]", "[::1]x"};

	for (size_t i = 0; i < ARRAY_LEN(good); i++)
		assert_true(setup_address_is_valid(good[i]));
	for (size_t i = 0; i < ARRAY_LEN(bad); i++)
		if (setup_address_is_valid(bad[i]))
			fail_msg("%s", bad[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_address_is_added_or_replaced),
		cmocka_unit_test(an_item_is_added_to_a_list_in_any_usual_form),
		cmocka_unit_test(listen_is_added_or_replaced),
		cmocka_unit_test(former_ports_are_added_or_replaced),
		cmocka_unit_test(addresses_are_validated),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
