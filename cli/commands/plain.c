// SPDX-License-Identifier: MIT
/* Runs the commands that are one request and need no function of their own. */
#include "cli/commands/cli.h"
#include "proto/base/text.h"

#include <string.h>

static void print_list(struct cli *cli, const struct command *command, const json_t *items)
{
	cli_print_table(cli, command->columns, items, command->add_row);
	if (command->empty && json_array_size(items) == 0)
		cli_note(cli, "%s", command->empty);
}

static void print_done(struct cli *cli, const char *message, const char *operand)
{
	const char *mark = strstr(message, "%s");

	if (mark)
		cli_note(cli, "%.*s%s%s", (int)(mark - message), message, operand, mark + 2);
	else
		cli_note(cli, "%s", message);
}

static void print_response(struct cli *cli, const struct command *command, const json_t *response)
{
	bool has_table = command->columns || command->print || command->done;

	if (!has_table && text_same(args_peek(cli->args, "output"), "table"))
		cli_no_effect(cli, "--output has no effect: there is no output in this format");
	if (cli->json || !has_table)
		cli_print_json(cli, response);
	else if (command->columns)
		print_list(cli, command, value_at(response, "items"));
	else if (command->print)
		command->print(cli, response);
}

int plain_run(struct cli *cli, const struct command *command, const struct args *args)
{
	const char *const *operand = args->operand;
	json_t *response = command->columns
				   ? cli_list(cli, 0, command->call, operand[0])
				   : cli_call(cli, NULL, command->call, operand[0], operand[1]);

	if (response && !json_is_null(response))
		print_response(cli, command, response);
	if (response && command->done)
		print_done(cli, command->done, operand[0]);
	return cli_finish(response);
}
