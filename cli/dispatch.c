// SPDX-License-Identifier: MIT
/* Finds the command that the arguments name, and runs it. */
#include "cli/commands/cli.h"

#include "proto/base/mem.h"
#include "proto/base/nearest.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/base/version.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool cli_is_noun(const char *word)
{
	for (const struct command *c = cli_commands(); c->noun; c++)
		if (strcmp(c->noun, word) == 0)
			return true;
	return false;
}

static const char *canonical_verb(const char *verb)
{
	for (const struct verb_alias *a = verb_aliases; verb && a->typed; a++)
		if (strcmp(a->typed, verb) == 0)
			return a->verb;
	return verb;
}

const struct command *cli_find_command(const char *noun, const char *verb)
{
	verb = canonical_verb(verb);
	for (const struct command *c = cli_commands(); c->noun; c++)
		if (strcmp(c->noun, noun) == 0 &&
			(!c->verb || (verb && strcmp(c->verb, verb) == 0)))
			return c;
	return NULL;
}

/* Suggests the commands whose last word is WORD, here and in the other programs. Returns false,
 * without any output, if there are none. */
static bool suggest_commands(struct cli *cli, const char *word)
{
	static const char *const others[][2] = {{"probe", "check"}, {"probe", "doctor"},
		{"probe", "join"}, {"coordinator", "backup"}, {"coordinator", "restore"},
		{"coordinator", "check"}};
	char *hint = mem_strdup("");
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		if (text_same(others[i][1], word))
			mem_append(&hint, "%s'quorate-%s %s'", *hint ? " or " : "", others[i][0],
				word);
	for (const struct command *c = cli_commands(); c->noun; c++) {
		if (!c->verb || !text_same(c->verb, canonical_verb(word)))
			continue;
		if (n++ == 0)
			mem_append(&hint, "%s'%s %s'", *hint ? " or " : "", c->noun, c->verb);
		else
			mem_append(&hint, ", %s%s", n == 2 ? "or the same with " : "", c->noun);
	}
	bool found = *hint != '\0';
	if (found)
		cli_usage(cli, "unknown command '%s'; did you mean %s?", word, hint);
	free(hint);
	return found;
}

int cli_unknown_word(struct cli *cli, const char *noun, const char *word)
{
	const char *names[256];
	size_t n = 0;

	if (!noun && suggest_commands(cli, word))
		return CLI_USAGE;
	for (const struct command *c = cli_commands(); c->noun && n < ARRAY_LEN(names); c++) {
		if (!noun)
			names[n++] = c->noun;
		else if (strcmp(noun, c->noun) == 0)
			names[n++] = c->verb;
	}
	const char *near = nearest_name(word, names, n);
	const char *space = noun ? " " : "";
	noun = noun ? noun : "";
	if (near)
		return cli_usage(cli, "unknown command '%s%s%s'; did you mean '%s%s%s'?", noun,
			space, word, noun, space, near);
	return cli_usage(cli, "unknown command '%s%s%s'; 'quorate help%s%s' lists the commands",
		noun, space, word, space, noun);
}

static int reject_format(struct cli *cli, const char *output)
{
	static const char *const formats[] = {"table", "json", "yaml"};
	const char *near = nearest_name(output, formats, ARRAY_LEN(formats));
	char hint[HINT_SIZE];

	return cli_usage(cli,
		"--output: '%s' is not an output format%s; accepted: table, json, yaml", output,
		nearest_hint(near, hint));
}

static int read_output_option(struct cli *cli, const struct args *args)
{
	const char *output = args_peek(args, "output");

	if (output && !cli_set_format(cli, output))
		return reject_format(cli, output);
	if (!cli->json)
		(void)args_value(args, "output"); /* "table" is the default of every command */
	cli->color = style_has_color(cli->out) && !text_same(getenv("TERM"), "dumb");
	return CLI_OK;
}

static int print_version(struct cli *cli)
{
	fprintf(cli->out, "quorate %s\n", version_of_build);
	return CLI_OK;
}

/* Runs the command of CLI once. */
static int cli_run(struct cli *cli)
{
	const struct command *c = cli->command;
	int status = c->run ? c->run(cli, cli->args) : plain_run(cli, c, cli->args);

	client_close(cli->client);
	cli->client = NULL;
	if ((status == CLI_OK || status == CLI_DOWN) && cli_check_unused(cli) != CLI_OK)
		return CLI_USAGE;
	return status;
}

/* Prints PROBLEM and one line of usage. */
static int reject_command_line(struct cli *cli, const char *problem)
{
	const struct command *c = cli->command;

	cli_usage(cli, "%s%s%s: %s", c->noun, c->verb ? " " : "", c->verb ? c->verb : "", problem);
	help_usage(cli->err, c);
	fputs("; see --help\n", cli->err);
	return CLI_USAGE;
}

static int run_command(struct cli *cli, struct args *args, int argc, char *const *argv)
{
	const struct command *command = cli->command;
	const char *why;
	int status;

	/* The options of a check, which people know from other programs under other names. */
	if (command->options == monitor_add_options) {
		cli->aliases =
			aliases_new(ALIASES_OF_ADD, command->options, global_options, argc, argv);
		if ((why = aliases_problem(cli->aliases)))
			return reject_command_line(cli, why);
		aliases_warn(cli->aliases, "quorate", cli->err);
		argv = aliases_argv(cli->aliases, &argc);
	}
	if (args_parse(args, command->options, global_options, argc, argv, false, &why) == -1)
		return reject_command_line(cli, why);
	if (args_has(args, "help")) {
		help_command(cli->out, command, args);
		return CLI_OK;
	}
	if (args_has(args, "version"))
		return print_version(cli);
	if (args->n_operands < command->min_operands)
		return reject_command_line(cli, "an argument is missing");
	if (args->n_operands > command->max_operands)
		return reject_command_line(cli, "too many arguments");
	if ((status = cli_check_repeated(cli, args)) != CLI_OK ||
		(status = read_output_option(cli, args)) != CLI_OK)
		return status;
	return args_has(args, "watch") ? watch_run(cli, cli_run) : cli_run(cli);
}

/* Prints the help of a noun without a valid verb, or what is wrong with the verb. */
static int explain_noun(struct cli *cli, const char *noun, const char *verb)
{
	const char *separator = " ";

	if (verb)
		return cli_unknown_word(cli, noun, verb);
	if (args_has(cli->args, "help")) {
		help_noun(cli->out, noun);
		return CLI_OK;
	}
	cli_usage(cli, "%s: a command is missing", noun);
	fprintf(cli->err, "usage: quorate %s", noun);
	for (const struct command *c = cli_commands(); c->noun; c++)
		if (strcmp(c->noun, noun) == 0) {
			fprintf(cli->err, "%s%s", separator, c->verb);
			separator = "|";
		}
	fputs("; see --help\n", cli->err);
	return CLI_USAGE;
}

/* Reads global options from ARGV[*AT] on, up to the next word of the command's name. */
static int read_globals(struct cli *cli, struct args *args, int argc, char *const *argv, int *at)
{
	const char *why;
	int read = args_parse(args, NULL, global_options, argc - *at, argv + *at, true, &why);

	if (read == -1) {
		cli_usage(cli, "%s", why);
		fputs("usage: quorate [global options] COMMAND [options]; see --help\n", cli->err);
		return CLI_USAGE;
	}
	*at += read;
	return CLI_OK;
}

int cli_main(int argc, char *const *argv, FILE *out, FILE *err)
{
	bool was_read[ARGS_MAX] = {false};
	struct args args = {.was_read = was_read};
	struct cli cli = {.out = out, .err = err, .args = &args};
	int at = 1;

	if (read_globals(&cli, &args, argc, argv, &at) != CLI_OK)
		return CLI_USAGE;
	if (args_has(&args, "version"))
		return print_version(&cli);
	if (at >= argc) {
		help_all(args_has(&args, "help") ? out : err);
		return args_has(&args, "help") ? CLI_OK : CLI_USAGE;
	}
	const char *noun = argv[at++];
	if (!cli_is_noun(noun))
		return cli_unknown_word(&cli, NULL, noun);
	cli.command = cli_find_command(noun, NULL);
	if (!cli.command) {
		if (read_globals(&cli, &args, argc, argv, &at) != CLI_OK)
			return CLI_USAGE;
		const char *verb = at < argc ? argv[at++] : NULL;
		if (!(cli.command = cli_find_command(noun, verb)))
			return explain_noun(&cli, noun, verb);
	}
	int status = run_command(&cli, &args, argc - at, argv + at);
	aliases_free(cli.aliases);
	return status;
}
