// SPDX-License-Identifier: MIT
#include "tests/unit/cli_kit.h"
#include "tests/unit/page_kit.h"

#include <ctype.h>

static const struct cli_option own[] = {{"file", 'f', "FILE", ""}, {"dry-run", 'n', NULL, ""}, {0}};
static const struct cli_option common[] = {{"output", 'o', "FORM", ""}, {0}};

static int parse(struct args *args, const char *line, const char **why)
{
	static char copy[256];
	char *words[32];
	int n = 0;

	memset(args, 0, sizeof(*args));
	snprintf(copy, sizeof(copy), "%s", line);
	for (char *word = strtok(copy, " "); word; word = strtok(NULL, " "))
		words[n++] = word;
	return args_parse(args, own, common, n, words, false, why);
}

static void options_stand_anywhere(void **state UNUSED)
{
	static const char *const lines[] = {
		"-f a -o json x --dry-run",
		"x -fa -ojson -n",
		"--file=a --output json --dry-run -- x",
		"--file a x -n --output=json",
		"-nf a x -o json",
	};
	struct args args;
	const char *why;

	for (size_t i = 0; i < ARRAY_LEN(lines); i++) {
		assert_true(parse(&args, lines[i], &why) > 0);
		assert_string_equal(args_value(&args, "file"), "a");
		assert_string_equal(args_value(&args, "output"), "json");
		assert_true(args_has(&args, "dry-run"));
		assert_int_equal(args.n_operands, 1);
		assert_string_equal(args.operand[0], "x");
	}
}

static void repeated_options_keep_their_order(void **state UNUSED)
{
	struct args args;
	const char *why;

	assert_true(parse(&args, "-f a -f b - -f -", &why) > 0);
	assert_string_equal(args_nth(&args, "file", 0), "a");
	assert_string_equal(args_nth(&args, "file", 1), "b");
	assert_string_equal(args_value(&args, "file"), "-");
	assert_null(args_nth(&args, "file", 3));
	assert_string_equal(args.operand[0], "-");
}

static void wrong_words_are_named(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"--fil a", "unknown option '--fil'; did you mean '--file'?"},
		{"--xyzzy", "unknown option '--xyzzy'"},
		{"-x", "unknown option '-x'"},
		{"--file", "option '--file' needs a value: FILE"},
		{"-f", "option '--file' needs a value: FILE"},
		{"--dry-run=yes", "option '--dry-run' takes no value"},
	};
	struct args args;
	const char *why;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_int_equal(parse(&args, cases[i][0], &why), -1);
		assert_string_equal(why, cases[i][1]);
	}
}

static void a_value_may_be_left_out(void **state UNUSED)
{
	static const struct cli_option table[] = {{"follow", 0, "[N]", "so many"}, {0}};
	static const struct {
		const char *words[2];
		const char *value;
		int operands;
	} cases[] = {
		{{"--follow", "3"}, "3", 0},
		{{"--follow=3", "x"}, "3", 1},
		{{"--follow", "x"}, "", 1},
		{{"--follow", "3x"}, "", 1},
		{{"x", "--follow"}, "", 1},
	};
	char *help = NULL;
	size_t size;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct args args = {.n_operands = 0};
		const char *why;
		assert_int_equal(args_parse(&args, table, NULL, 2,
					 (char *const *)(uintptr_t)cases[i].words, false, &why),
			2);
		assert_string_equal(args_value(&args, "follow"), cases[i].value);
		assert_int_equal(args.n_operands, cases[i].operands);
	}
	FILE *out = open_memstream(&help, &size);
	args_help(out, table);
	fclose(out);
	assert_string_equal(help, "      --follow[=N]                so many\n");
	free(help);
}

static void exit_statuses(void **state UNUSED)
{
	static const struct {
		const char *words[5];
		int status;
		const char *out, *err;
	} cases[] = {
		{{NULL}, CLI_USAGE, "", "usage: quorate"},
		{{"--help"}, CLI_OK, "\nAlerting\n  alert ", ""},
		{{"--help"}, CLI_OK, "COMMAND\n\nGetting started\n  setup ", ""},
		{{"help"}, CLI_OK, "\nAlerting\n  alert ", ""},
		{{"help", "apply"}, CLI_OK, "--dry-run", ""},
		{{"help", "alert", "follow"}, CLI_OK, "--count", ""},
		{{"help", "nothing"}, CLI_USAGE, "", "unknown command 'nothing'"},
		{{"--version"}, CLI_OK, "quorate " QUORATE_VERSION, ""},
		{{"alert"}, CLI_USAGE, "", "|follow"},
		{{"alert", "--help"}, CLI_OK, "\n  follow ", ""},
		{{"--help", "alert"}, CLI_OK, "\n  follow ", ""},
		{{"alert", "-o", "xml", "list"}, CLI_USAGE, "", "accepted: table, json, yaml"},
		{{"monitor", "add", "dns", "--help"}, CLI_OK, "--answers-exactly TEXT", ""},
		{{"alert", "show", "a", "--watch"}, CLI_USAGE, "",
			"--watch is accepted only by lists"},
		{{"alert", "list", "--watch=0"}, CLI_USAGE, "", "--watch: '0'"},
		{{"completion", "bash", "-o", "json"}, CLI_USAGE, "", "--output has no effect"},
		{{"alert", "follow", "--help"}, CLI_OK, "--count", ""},
		{{"alrt"}, CLI_USAGE, "", "did you mean 'alert'?"},
		{{"alert", "lst"}, CLI_USAGE, "", "did you mean 'alert list'?"},
		{{"alert", "show"}, CLI_USAGE, "", "an argument is missing"},
		{{"alert", "show", "a", "b"}, CLI_USAGE, "", "too many arguments"},
		{{"status", "-o", "xml"}, CLI_USAGE, "", "accepted: table, json"},
		{{"status", "--nonsense"}, CLI_USAGE, "", "unknown option '--nonsense'"},
		{{"probe", "add", "tokyo-1"}, CLI_USAGE, "", "--region is missing"},
		{{"alert", "list", "--limit", "0"}, CLI_USAGE, "", "--limit: '0'"},
		{{"alert", "follow", "--count", "0"}, CLI_USAGE, "", "--count: '0'"},
		{{"alert", "follow", "--after", "x"}, CLI_USAGE, "", "--after: 'x'"},
		{{"apply"}, CLI_USAGE, "", "a file is required"},
		{{"monitor", "add", "shop"}, CLI_USAGE, "",
			"one of --ping, --tcp, --http, --redirect, --tls, --dns"},
		{{"monitor", "add", "shop", "--http", "ftp://x/"}, CLI_USAGE, "", "--http: "},
		{{"monitor", "add", "--heartbeat", "5m"}, CLI_USAGE, "", "name: "},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *words[7] = {"quorate"};
		memcpy(words + 1, cases[i].words, sizeof(cases[i].words));
		struct ran r = run_words(words);
		if (r.status != cases[i].status)
			fail_msg("case %zu: status %d instead of %d\n%s%s", i, r.status,
				cases[i].status, r.out, r.err);
		assert_contains(r.out, cases[i].out);
		assert_contains(r.err, cases[i].err);
		ran_free(&r);
	}
}

static size_t count_lines(const char *text)
{
	size_t n = 0;

	for (; *text; text++)
		n += *text == '\n';
	return n;
}

static void help_and_usage_errors_are_short(void **state UNUSED)
{
	struct ran r = run("--help");

	assert_in_range(count_lines(r.out), 10, 80);
	ran_free(&r);
	for (const struct command *c = cli_commands(); c->noun; c++) {
		r = run(c->noun, c->verb ? c->verb : "--help", "--help");
		assert_in_range(count_lines(r.out), 3, 80);
		ran_free(&r);
		r = run(c->noun, c->verb ? c->verb : "--help", "--nonsense");
		assert_int_equal(r.status, CLI_USAGE);
		assert_int_equal(count_lines(r.err), 2);
		assert_contains(r.err, "\nusage: quorate ");
		ran_free(&r);
	}
}

/* ---- the prose of the man page; its lists are generated by pages_test */

static bool is_option(const char *name)
{
	for (const struct cli_option *o = global_options; o->name; o++)
		if (strcmp(o->name, name) == 0)
			return true;
	for (const struct command *c = cli_commands(); c->noun; c++)
		for (const struct cli_option *o = c->options; o && o->name; o++)
			if (strcmp(o->name, name) == 0)
				return true;
	return false;
}

static void the_man_page_names_real_options(void **state UNUSED)
{
	char *page = read_page("docs/man/quorate.1"), name[64];

	for (const char *at = page; (at = strstr(at, "Fl -")); at++) {
		size_t length = strspn(at + 4, "abcdefghijklmnopqrstuvwxyz-");
		snprintf(name, sizeof(name), "%.*s", (int)length, at + 4);
		if (!is_option(name))
			fail_msg("quorate.1 has --%s, the program has not", name);
	}
	free(page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(options_stand_anywhere),
		cmocka_unit_test(repeated_options_keep_their_order),
		cmocka_unit_test(wrong_words_are_named),
		cmocka_unit_test(a_value_may_be_left_out),
		cmocka_unit_test(exit_statuses),
		cmocka_unit_test(help_and_usage_errors_are_short),
		cmocka_unit_test(the_man_page_names_real_options),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
