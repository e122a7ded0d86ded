// SPDX-License-Identifier: MIT
/*
 * Reports options that have no effect. That is an error, except in the commands of the table below.
 * The check runs after the command, so an error would fail an existing script whose work is done.
 */
#include "cli/commands/cli.h"
#include "proto/base/text.h"

#include <stdarg.h>
#include <string.h>

/* The commands that only warn. This table never grows. */
static const struct {
	const char *noun, *verbs; /* verbs NULL: the noun has none */
} lenient[] = {{"alert", " list show ack comment close reopen follow "}, {"apply", NULL},
	{"audit", NULL}, {"channel", " add list test remove "}, {"coordinator", " list drain "},
	{"dashboard", NULL}, {"deadletter", " list send remove "}, {"discover", NULL},
	{"door", " show certificate rotate "}, {"explain", NULL}, {"export", NULL},
	{"group", " add remove "}, {"help", NULL}, {"history", NULL}, {"import", NULL},
	{"key", " add list remove "}, {"login", NULL}, {"logout", NULL},
	{"maintenance", " start add end list remove "},
	{"monitor", " add list show heartbeat pause resume remove "},
	{"objective", " add list show remove "}, {"org", " add list show set remove "},
	{"person", " export forget "},
	{"probe", " add list show token revoke drain undrain remove "},
	{"region", " add list remove "}, {"rehearse", NULL},
	{"report", " availability exclude excluded include "},
	{"rota", " add list show take feed remove "}, {"route", " add list explain remove "},
	{"secret", " set list remove "}, {"status", NULL},
	{"status-page", " add list show set remove notice export "}, {"template", " preview "}};

bool cli_is_lenient(const struct command *command)
{
	char verb[64];

	snprintf(verb, sizeof(verb), " %s ", command->verb ? command->verb : "");
	for (size_t i = 0; i < ARRAY_LEN(lenient); i++)
		if (strcmp(lenient[i].noun, command->noun) == 0)
			return lenient[i].verbs ? strstr(lenient[i].verbs, verb) != NULL
						: !command->verb;
	return false;
}

int cli_no_effect(struct cli *cli, const char *format, ...)
{
	bool warning = cli_is_lenient(cli->command);
	va_list ap;

	fputs(warning ? "quorate: warning: " : "quorate: ", cli->err);
	va_start(ap, format);
	text_vprintf(cli->err, format, ap);
	va_end(ap);
	fputc('\n', cli->err);
	return warning ? CLI_OK : CLI_USAGE;
}

int cli_check_repeated(struct cli *cli, struct args *args)
{
	const struct cli_option *o;
	int status = CLI_OK;

	while (status == CLI_OK && (o = args_drop_overridden(args)))
		status = cli_no_effect(cli, ARGS_OVERRIDDEN, o->name);
	return status;
}

/* Values are never printed, since some are credentials. */
static int report_unread(struct cli *cli, const struct cli_option *o)
{
	if (args_find(global_options, NULL, o->name, strlen(o->name)) != o)
		return cli_no_effect(cli, "--%s has no effect with the other arguments", o->name);
	if (strcmp(o->name, "output") == 0)
		return cli_no_effect(
			cli, "--output has no effect: there is no output in this format");
	return cli_no_effect(
		cli, "--%s has no effect: this command does not use a coordinator", o->name);
}

int cli_check_unused(struct cli *cli)
{
	const struct cli_option *o;
	int status = CLI_OK;

	while (status == CLI_OK && (o = args_next_unread(cli->args)))
		status = report_unread(cli, o);
	return status;
}
