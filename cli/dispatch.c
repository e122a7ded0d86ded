// SPDX-License-Identifier: MIT
/* Finds the command that the arguments name, and runs it. */
#include "cli/commands/cli.h"

#include "proto/base/nearest.h"
#include "proto/base/text.h"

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

static const char *known_verb(const char *verb)
{
	for (const struct verb_alias *a = verb_aliases; verb && a->typed; a++)
		if (strcmp(a->typed, verb) == 0)
			return a->verb;
	return verb;
}

const struct command *cli_find_command(const char *noun, const char *verb)
{
	verb = known_verb(verb);
	for (const struct command *c = cli_commands(); c->noun; c++)
		if (strcmp(c->noun, noun) == 0 &&
			(!c->verb || (verb && strcmp(c->verb, verb) == 0)))
			return c;
	return NULL;
}

int cli_unknown_word(struct cli *cli, const char *noun, const char *word)
{
	const char *names[256];
	size_t n = 0;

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
	return cli_usage(cli, "unknown command '%s%s%s'; 'quorate help%s%s' lists what there is",
		noun, space, word, space, noun);
}

static int refuse_format(struct cli *cli, const char *output)
{
	static const char *const formats[] = {"table", "json", "yaml"};
	const char *near = nearest_name(output, formats, ARRAY_LEN(formats));
	char hint[HINT_SIZE];

	return cli_usage(cli,
		"--output: '%s' is not an output format%s; accepted: table, json, yaml", output,
		nearest_hint(near, hint));
}

static int take_output(struct cli *cli, const struct args *args)
{
	const char *output = args_peek(args, "output"), *no_color = getenv("NO_COLOR"),
		   *term = getenv("TERM");
	int fd = fileno(cli->out);

	if (output && !cli_set_format(cli, output))
		return refuse_format(cli, output);
	if (!cli->json)
		(void)args_value(args, "output"); /* "table" is the default of every command */
	cli->color = fd >= 0 && isatty(fd) && !(no_color && *no_color) &&
		     !(term && strcmp(term, "dumb") == 0);
	return CLI_OK;
}

static int print_version(struct cli *cli)
{
	fprintf(cli->out, "quorate %s\n", QUORATE_VERSION);
	return CLI_OK;
}

static int run(struct cli *cli, struct args *args)
{
	const struct command *command = cli->command;
	int status = cli_check_repeated(cli, args);

	if (status == CLI_OK)
		status = take_output(cli, args);
	if (status != CLI_OK)
		return status;
	status = command->run ? command->run(cli, args) : plain_run(cli, command, args);
	client_close(cli->client);
	if ((status == CLI_OK || status == CLI_DOWN) && cli_check_unused(cli) != CLI_OK)
		return CLI_USAGE;
	return status;
}

static int run_command(struct cli *cli, const struct command *command, struct args *args, int argc,
	char *const *argv)
{
	char name[64];
	const char *why;

	snprintf(name, sizeof(name), "%s%s%s", command->noun, command->verb ? " " : "",
		command->verb ? command->verb : "");
	/* The options of a check, which people know from other programs under other names. */
	if (command->options == monitor_add_options) {
		cli->habits =
			habits_new(HABITS_OF_ADD, command->options, global_options, argc, argv);
		if ((why = habits_problem(cli->habits)))
			return cli_usage(cli, "%s: %s", name, why);
		argv = habits_words(cli->habits, &argc);
	}
	if (args_parse(args, command->options, global_options, argc, argv, false, &why) == -1)
		return cli_usage(
			cli, "%s: %s; 'quorate %s --help' shows what it takes", name, why, name);
	if (args_has(args, "help")) {
		help_command(cli->out, command);
		return CLI_OK;
	}
	if (args_has(args, "version"))
		return print_version(cli);
	if (args->n_operands < command->min_operands || args->n_operands > command->max_operands) {
		bool missing = args->n_operands < command->min_operands;
		cli_usage(cli,
			missing ? "%s: something is missing" : "%s: more words than it takes",
			name);
		help_command(cli->err, command);
		return CLI_USAGE;
	}
	cli->command = command;
	return run(cli, args);
}

/* Prints help for a noun without a valid verb, or says what is wrong with the verb. */
static int explain_noun(struct cli *cli, const char *noun, const char *verb)
{
	if (verb && (strcmp(verb, "--help") == 0 || strcmp(verb, "-h") == 0)) {
		help_noun(cli->out, noun);
		return CLI_OK;
	}
	if (verb && verb[0] != '-')
		return cli_unknown_word(cli, noun, verb);
	cli_usage(cli, "%s: what should be done with it?", noun);
	help_noun(cli->err, noun);
	return CLI_USAGE;
}

int cli_main(int argc, char *const *argv, FILE *out, FILE *err)
{
	bool was_read[ARGS_MAX] = {false};
	struct args args = {.was_read = was_read};
	struct cli cli = {.out = out, .err = err, .args = &args};
	const struct command *command;
	const char *why;
	int at = 1, read;

	read = args_parse(&args, NULL, global_options, argc - 1, argv + 1, true, &why);
	if (read == -1)
		return cli_usage(&cli, "%s; 'quorate --help' shows what there is", why);
	at += read;
	if (args_has(&args, "version"))
		return print_version(&cli);
	if (at >= argc) {
		help_all(args_has(&args, "help") ? out : err);
		return args_has(&args, "help") ? CLI_OK : CLI_USAGE;
	}
	const char *noun = argv[at++], *verb = at < argc ? argv[at] : NULL;
	if (!cli_is_noun(noun))
		return cli_unknown_word(&cli, NULL, noun);
	command = cli_find_command(noun, verb);
	if (!command)
		return explain_noun(&cli, noun, verb);
	at += command->verb != NULL;
	int status = run_command(&cli, command, &args, argc - at, argv + at);
	habits_free(cli.habits);
	return status;
}
