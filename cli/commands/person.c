// SPDX-License-Identifier: MIT
/* quorate person: what is stored about people. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"

#include <stdlib.h>

int command_person_export(struct cli *cli, const struct args *args)
{
	struct client *client = cli_client(cli);
	char *path = client_path("/api/v1/people/%s", args->operand[0]);
	json_t *answer = NULL;
	int failed = !client || client_call(client, "GET", path, NULL, &answer) == -1;

	if (!failed)
		cli_print_json(cli, answer);
	json_decref(answer);
	free(path);
	return failed ? CLI_FAILED : CLI_OK;
}

int command_person_forget(struct cli *cli, const struct args *args)
{
	struct client *client = cli_client(cli);
	char *path = client_path("/api/v1/people/%s", args->operand[0]);
	json_t *answer = NULL;
	int failed = !client || client_call(client, "DELETE", path, NULL, &answer) == -1;

	if (!failed)
		cli_note(cli,
			"%s is forgotten here. Backups still have the name, and so have the "
			"receivers of messages.",
			args->operand[0]);
	json_decref(answer);
	free(path);
	return failed ? CLI_FAILED : CLI_OK;
}
