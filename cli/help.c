// SPDX-License-Identifier: MIT
/* Prints the help, which is generated from the table of commands. */
#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/version.h"

#include <stdlib.h>
#include <string.h>

#define COLUMNS 96

static char *synopsis_of(const struct command *c)
{
	return mem_printf("%s%s%s%s%s", c->noun, c->verb ? " " : "", c->verb ? c->verb : "",
		c->operands ? " " : "", c->operands ? c->operands : "");
}

void help_usage(FILE *out, const struct command *c)
{
	char *synopsis = synopsis_of(c);

	fprintf(out, "usage: quorate %s%s", synopsis, c->options ? " [options]" : "");
	free(synopsis);
}

/* The commands of the first day, in the order in which people need them. */
static const struct {
	const char *command, *purpose;
} first_steps[] = {
	{"setup", "Start a coordinator and a probe on this machine"},
	{"monitor add URL", "Monitor a site"},
	{"channel add", "Choose where alerts are sent"},
	{"status", "See what is down"},
	{"dashboard", "Print a login link for the dashboard"},
};

static bool is_first_step(const char *command)
{
	for (size_t i = 0; i < ARRAY_LEN(first_steps); i++)
		if (strcmp(first_steps[i].command, command) == 0)
			return true;
	return false;
}

void help_all(FILE *out)
{
	fputs("usage: quorate [options] COMMAND\n\nGetting started\n", out);
	for (size_t i = 0; i < ARRAY_LEN(first_steps); i++)
		fprintf(out, "  %-16s %s\n", first_steps[i].command, first_steps[i].purpose);
	for (const struct noun *noun = cli_nouns; noun->name; noun++) {
		if (noun->topic)
			fprintf(out, "\n%s\n", noun->topic);
		if (!is_first_step(noun->name))
			fprintf(out, "  %-13s %s\n", noun->name, noun->summary);
	}
	fputs("\nGlobal options\n", out);
	args_help(out, global_options);
	fputs("\nSee 'quorate COMMAND --help' and quorate(1).\n", out);
}

void help_noun(FILE *out, const char *noun)
{
	fprintf(out, "usage: quorate %s COMMAND\n\n", noun);
	for (const struct command *c = cli_commands(); c->noun; c++) {
		if (strcmp(c->noun, noun) != 0)
			continue;
		char *synopsis = synopsis_of(c);
		fprintf(out, "  %-25s ", synopsis + strlen(noun) + 1);
		text_print_wrapped(out, c->summary, COLUMNS - 28, 28);
		fputc('\n', out);
		free(synopsis);
	}
	fprintf(out, "\nSee 'quorate %s COMMAND --help'.\n", noun);
}

/* Indented lines are examples, which must stay in one piece. */
static void print_details(FILE *out, const char *text)
{
	for (size_t n; *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		char *line = mem_strndup(text, n);
		if (*line == ' ')
			fputs(line, terminal_raw(out));
		else
			text_print_wrapped(out, line, COLUMNS, 0);
		fputc('\n', out);
		free(line);
	}
}

void help_command(FILE *out, const struct command *c, const struct args *args)
{
	help_usage(out, c);
	fprintf(out, "\n\n%s.\n", c->summary);
	if (c->details) {
		fputc('\n', out);
		print_details(out, c->details);
	}
	if (c->print_options) {
		c->print_options(out, args);
	} else if (c->options) {
		fputs("\nOptions\n", out);
		args_help(out, c->options);
	}
	fprintf(out, "\nSee 'quorate --help' for global options such as %s--output and --url.\n",
		watch_accepts(c) ? "--watch, " : "");
}

static int command_help(struct cli *cli, const struct args *args)
{
	const char *noun = args->n_operands > 0 ? args->operand[0] : NULL;
	const char *verb = args->n_operands > 1 ? args->operand[1] : NULL;
	const struct command *command = noun ? cli_find_command(noun, verb) : NULL;

	if (!noun)
		help_all(cli->out);
	else if (command)
		help_command(cli->out, command, args);
	else if (!cli_is_noun(noun))
		return cli_unknown_word(cli, NULL, noun);
	else if (verb)
		return cli_unknown_word(cli, noun, verb);
	else
		help_noun(cli->out, noun);
	return CLI_OK;
}

static void print_versions(struct cli *cli, const json_t *versions)
{
	text_printf(cli->out, "client       %s\n", value_text(versions, "client", "?"));
	if (value_text(versions, "coordinator", NULL))
		text_printf(
			cli->out, "coordinator  %s\n", value_text(versions, "coordinator", "?"));
}

static int command_version(struct cli *cli, const struct args *args UNUSED)
{
	json_t *status = cli_call(cli, NULL, "GET /status");
	json_t *versions = json_pack("{s:s, s:s?}", "client", version_of_build, "coordinator",
		value_text(status, "version", NULL));

	if (cli_finish(status) != CLI_OK)
		cli_note(cli, "The version of the coordinator is unknown.");
	return cli_show(cli, versions, print_versions);
}

/* ---- the command line */

const struct command help_commands[] = {
	{"help", NULL, "[COMMAND]", 0, 2, .run = command_help,
		.summary = "List all commands, or show the help of one"},
	{"version", NULL, .run = command_version,
		.summary = "Show the versions of this program and of the coordinator",
		.details = "It succeeds even if the coordinator is unreachable."},
	{0},
};
