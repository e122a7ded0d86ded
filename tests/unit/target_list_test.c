// SPDX-License-Identifier: MIT
/* Lists of targets: the cases that the dashboard's reader also has to pass, and `monitor add --list`. */
#include "tests/unit/cli_kit.h"

#include "cli/import/target_list.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

/* ITEMS in the form of a case. An error that contains the expected words is replaced by them. */
static json_t *outcome_of(const json_t *items, const json_t *expected_errors)
{
	json_t *rows = json_array(), *unread = json_array(), *item;
	size_t i;

	json_array_foreach (items, i, item) {
		const char *error = value_text(item, "error", NULL);
		const char *words = json_string_value(json_array_get(
			json_array_get(expected_errors, json_array_size(unread)), 1));

		if (error)
			json_array_append_new(
				unread, json_pack("[O, s]", value_at(item, "line"),
						words && strstr(error, words) ? words : error));
		else
			json_array_append_new(rows, json_pack("[O, s+, O]", value_at(item, "name"),
							    value_text(item, "type", ""),
							    value_at(item, "tls") ? "+tls" : "",
							    value_at(item, "target")));
	}
	return json_pack("[o, o]", rows, unread);
}

static void shared_cases(void **state UNUSED)
{
	json_t *cases = json_load_file("tests/web/lists.json", 0, NULL), *c;
	size_t i;

	assert_true(json_array_size(cases) > 0);
	json_array_foreach (cases, i, c) {
		const char *text = value_text(c, "text", ""), *why;
		json_t *items = target_list_parse(text, strlen(text), &why),
		       *unread = value_at(c, "unread");
		json_t *found = outcome_of(items, unread);
		json_t *expected = json_pack(
			"[O, o]", value_at(c, "rows"), unread ? json_incref(unread) : json_array());

		if (!items || !json_equal(found, expected))
			fail_msg("%s: %s", value_text(c, "what", ""), json_dumps(found, 0));
		json_decref(expected);
		json_decref(found);
		json_decref(items);
	}
	json_decref(cases);
}

#define CREATED     ANSWER("201", "{\"id\":\"1\",\"name\":\"x\"}")
#define CONFLICT    ANSWER("409", "{\"detail\":\"the name is taken\"}")
#define BYTES(text) text, sizeof(text) - 1

static void the_command_creates_the_rows(void **state UNUSED)
{
	static const struct {
		const char *input;
		size_t size;
		const char *option, *first_response;
		int status, requests;
		const char *printed, *last_request;
	} cases[] = {
		{BYTES("Name,URL\nA,a.test\nB,\"http://b.test/?x,y\"\n"), "-ojson", CREATED, 0, 2,
			"\"items\"", "\"http://b.test/?x,y\""},
		{BYTES("a.test"), "-ojson", CREATED, 0, 1, "\"items\"", "\"name\":\"a.test\""},
		{BYTES("grpcs://a.test:1"), "--timeout=3s", CREATED, 0, 1, "is registered",
			"\"tls\":true"},
		{BYTES("a.test\nb.test:1"), "--service=shop", CREATED, 0, 2, "is registered",
			"\"service\":\"shop\""},
		{BYTES("\xff\xfe"
		       "a\0.\0b\0c\0"),
			NULL, CREATED, 0, 1, "is registered", "https://a.bc/"},
		{BYTES("a.test\nb.test"), NULL, CONFLICT, 1, 2,
			"standard input:1: ", "https://b.test/"},
		{BYTES("a.test\nx\ny"), NULL, CREATED, 2, 0, "standard input:3: no URL or host",
			NULL},
		{BYTES("a.test\n192.0.2.1"), "--contains=x", CREATED, 2, 0,
			"standard input:2: ", NULL},
		{BYTES("Name,URL\n"), NULL, CREATED, 2, 0, "has no rows", NULL},
		{BYTES("\x97\x5c,a.test"), NULL, CREATED, 2, 0, "CSV UTF-8", NULL},
		{BYTES("a.test\0b.test"), NULL, CREATED, 2, 0, "CSV UTF-8", NULL},
		{BYTES("a.test"), "--name=x", CREATED, 2, 0, "--list: ", NULL},
		{BYTES("a.test"), "--tcp=b.test:1", CREATED, 2, 0, "--list: ", NULL},
		{BYTES("a.test"), "x", CREATED, 2, 0, "--list: ", NULL},
	};
	static struct recorded server;

	setenv("QUORATE_API_KEY", "key", 1);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *const responses[] = {cases[i].first_response, CREATED, NULL};

		recorded_start(&server, responses);
		struct ran r = run_with(cases[i].input, cases[i].size,
			(const char *const[]){
				"quorate", "monitor", "add", "--list", "-", cases[i].option, NULL});
		recorded_stop(&server);
		char *all = mem_printf("%s%s", r.out, r.err);

		assert_contains(all, cases[i].printed);
		assert_int_equal(r.status, cases[i].status);
		assert_int_equal(server.n_requests, cases[i].requests);
		if (cases[i].last_request)
			assert_contains(
				server.request[server.n_requests - 1], cases[i].last_request);
		free(all);
		ran_free(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(shared_cases),
		cmocka_unit_test(the_command_creates_the_rows),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
