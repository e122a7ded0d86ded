// SPDX-License-Identifier: MIT
/* The programs of probe.yml: what the file may say, and which command comes of what a monitor says. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/programs/program.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

#define SSH                                                                                        \
	"{\"name\": \"ssh\", \"command\": [\"/bin/check_ssh\", \"-p\", \"{port}\", "               \
	"\"--text={text}\", "                                                                      \
	"\"{address}\", \"{\\\"json\\\": 1}\"], \"arguments\": {\"port\": \"[0-9]{1,5}|ssh\", "    \
	"\"text\": \".*\"}}"

static int read_program(const char *text, struct program *p, struct problems *problems)
{
	json_t *in = json_loads(text, 0, NULL);
	assert_non_null(in);
	int failed = schema_decode(&program_schema, SCHEMA_STRICT, in, p, problems);
	json_decref(in);
	return failed;
}

static void test_file(void **state UNUSED)
{
	static const struct {
		const char *text, *path, *words;
	} rows[] = {
		{SSH, NULL, NULL},
		{"{\"name\": \"a\", \"command\": [\"/a\", \"{host}\"]}", NULL, NULL},
		{"{\"name\": \"a b\", \"command\": [\"/a\"]}", "name", "letters, digits"},
		{"{\"name\": \"a\", \"command\": [\"check_ssh\"]}", "command", "absolute path"},
		{"{\"name\": \"a\", \"command\": []}", "command", "absolute path"},
		{"{\"name\": \"a\", \"command\": [\"/bin/{what}\"], \"arguments\": {\"what\": "
		 "\"a\"}}",
			"command", "no monitor may choose the program"},
		{"{\"name\": \"a\", \"command\": [\"/a\", \"{prot}\"], \"arguments\": {\"port\": "
		 "\"1\"}}",
			"command", "{prot} is not in arguments"},
		{"{\"name\": \"a\", \"command\": [\"/a\"], \"arguments\": {\"port\": \"1\"}}",
			"arguments.port", "is not used"},
		{"{\"name\": \"a\", \"command\": [\"/a\", \"{port}\"], \"arguments\": {\"port\": "
		 "\"(\"}}",
			"arguments.port", "not a regular expression"},
		{"{\"name\": \"a\", \"command\": [\"/a\", \"{host}\"], \"arguments\": {\"host\": "
		 "\".\"}}",
			"arguments.host", "predefined"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems problems = {0};
		struct program p;
		int failed = read_program(rows[i].text, &p, &problems);
		assert_int_equal(failed, rows[i].path != NULL ? -1 : 0);
		if (rows[i].path != NULL) {
			assert_string_equal(problems.item[0].path, rows[i].path);
			if (strstr(problems.item[0].message, rows[i].words) == NULL)
				fail_msg("%s: %s", rows[i].path, problems.item[0].message);
		}
		schema_clear(&program_schema, &p);
	}
}

/* The words of a command, with | between them. */
static char *joined(const struct strings *command)
{
	char *all = mem_strdup("");
	for (size_t i = 0; i < command->n; i++) {
		char *more = mem_printf("%s%s%s", all, i > 0 ? "|" : "", command->item[i]);
		free(all);
		all = more;
	}
	return all;
}

static void test_command(void **state UNUSED)
{
	static const struct {
		const char *host, *port, *text, *more;
		const char *command; /* or a part of why there is none */
		int failed;
	} rows[] = {
		{"a.example", "22", "x; rm -rf $HOME `id`", NULL,
			"/bin/check_ssh|-p|22|--text=x; rm -rf $HOME `id`|192.0.2.1|{\"json\": 1}",
			0},
		{"a.example", "ssh", "{port}", NULL,
			"/bin/check_ssh|-p|ssh|--text={port}|192.0.2.1|{\"json\": 1}", 0},
		{"a.example", "22", "-v", NULL,
			"/bin/check_ssh|-p|22|--text=-v|192.0.2.1|{\"json\": 1}", 0},
		{"a.example", "22x", "a", NULL, "'22x' is not accepted", -1},
		{"a.example", "123456", "a", NULL, "is not accepted", -1},
		{"a.example", "22\n", "a", NULL, "is not accepted", -1},
		{"a.example", "ssh1", "a", NULL, "is not accepted", -1},
		{"a.example", "22", NULL, NULL, "lacks request.arguments.text", -1},
		{NULL, "22", "a", NULL, "lacks request.host", -1},
		{"a.example", "22", "a", "verbose", "does not use 'verbose'", -1},
	};
	struct problems problems = {0};
	struct program p;
	assert_int_equal(read_program(SSH, &p, &problems), 0);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct pair pairs[3];
		struct pairs arguments = {.item = pairs};
		char port[] = "port", text[] = "text", why[PROGRAM_WHY_SIZE] = "";
		pairs[arguments.n++] =
			(struct pair){.name = port, .value = mem_strdup(rows[i].port)};
		if (rows[i].text != NULL)
			pairs[arguments.n++] =
				(struct pair){.name = text, .value = mem_strdup(rows[i].text)};
		if (rows[i].more != NULL)
			pairs[arguments.n++] = (struct pair){
				.name = mem_strdup(rows[i].more), .value = mem_strdup("1")};
		struct program_values values = {.host = rows[i].host,
			.address = rows[i].host != NULL ? "192.0.2.1" : NULL,
			.arguments = &arguments};
		struct strings command;
		assert_int_equal(program_make_command(&p, &values, &command, why), rows[i].failed);
		char *all = rows[i].failed ? mem_strdup(why) : joined(&command);
		if (rows[i].failed ? strstr(all, rows[i].command) == NULL
				   : strcmp(all, rows[i].command) != 0)
			fail_msg("row %zu: %s", i, all);
		free(all);
		strings_clear(&command);
		for (size_t k = 0; k < arguments.n; k++)
			free(pairs[k].value);
		if (rows[i].more != NULL)
			free(pairs[arguments.n - 1].name);
	}
	schema_clear(&program_schema, &p);
}

/* What a monitor fills in cannot become an option, unless the file has an option before it. */
static void test_options(void **state UNUSED)
{
	struct problems problems = {0};
	struct program p;
	char name[] = "x", bad[] = "--config=/etc/shadow", why[PROGRAM_WHY_SIZE];
	struct pair pair = {.name = name, .value = bad};
	struct pairs arguments = {.item = &pair, .n = 1};
	struct program_values values = {.arguments = &arguments};
	struct strings command;
	assert_int_equal(read_program("{\"name\": \"a\", \"command\": [\"/a\", \"{x}\"], "
				      "\"arguments\": {\"x\": \".+\"}}",
				 &p, &problems),
		0);
	assert_int_equal(program_make_command(&p, &values, &command, why), -1);
	assert_non_null(strstr(why, "would be an option"));
	schema_clear(&program_schema, &p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_file),
		cmocka_unit_test(test_command),
		cmocka_unit_test(test_options),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
