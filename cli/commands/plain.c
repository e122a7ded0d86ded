// SPDX-License-Identifier: MIT
/* Runs the commands that are one request and need no function of their own. */
#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static void print_list(struct cli *cli, const struct command *command, const json_t *items)
{
	struct table *t = table_new(command->columns);
	const json_t *item;
	size_t i;

	json_array_foreach (items, i, item)
		command->add_row(t, item);
	table_print(t, cli->out, cli->color, 0);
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
	const char *space = strchr(command->call, ' '),
		   *operand = args->n_operands > 0 ? args->operand[0] : "";
	char *method = mem_strndup(command->call, (size_t)(space - command->call)),
	     *format = mem_printf("/api/v1%s", space + 1), *path = client_path(format, operand);
	struct client *client = cli_client(cli);
	json_t *response = NULL;
	int rc = -1;

	if (client && command->columns)
		rc = client_list(client, path, 0, &response);
	else if (client)
		rc = client_call(client, method, path, NULL, &response);
	if (rc == 0 && response)
		print_response(cli, command, response);
	if (rc == 0 && command->done)
		print_done(cli, command->done, operand);
	json_decref(response);
	free(path);
	free(format);
	free(method);
	return rc == 0 ? CLI_OK : CLI_FAILED;
}
