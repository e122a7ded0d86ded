// SPDX-License-Identifier: MIT
/* quorate region: the places in which probes are. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

static int command_region_add(struct cli *cli, const struct args *args)
{
	struct client *client = cli_client(cli);
	json_t *body, *answer, *sets = json_array();
	const char *set;
	int status = CLI_FAILED;

	for (int i = 0; (set = args_nth(args, "set", i)); i++)
		json_array_append_new(sets, json_string(set[0] == '@' ? set + 1 : set));
	body = json_pack("{s:s, s:s*, s:s*, s:s*, s:o}", "name", args->operand[0], "title",
		args_value(args, "title"), "provider", args_value(args, "provider"), "organization",
		args_value(args, "org"), "sets", sets);
	if (!client || client_call(client, "POST", "/api/v1/regions", body, &answer) == -1)
		goto out;
	if (cli->json)
		cli_print_json(cli, answer);
	else
		cli_note(cli, "Region %s is registered.", args->operand[0]);
	json_decref(answer);
	status = CLI_OK;
out:
	json_decref(body);
	return status;
}

static const char *const columns[] = {"NAME", "TITLE", "PROVIDER", "SERVES", "SETS", NULL};

static void add_row(struct table *t, const json_t *region)
{
	char *sets = value_words(value_at(region, "sets"));
	table_add(t, value_text(region, "name", NULL));
	table_add(t, value_text(region, "title", NULL));
	table_add(t, value_text(region, "provider", NULL));
	table_add(t, value_text(region, "organization", "all"));
	table_add(t, json_array_size(value_at(region, "sets")) > 0 ? sets : NULL);
	free(sets);
}

/* ---- the command line */

static const struct cli_option region_add_options[] = {
	{"title", 0, "TEXT", "display name, for example Tokyo"},
	{"provider", 0, "TEXT", "the default network provider of its probes"},
	{"org", 0, "ORG",
		"make it private to this organization, and exclude it from *; default: shared"},
	{"set", 0, "NAME", "add it to a set, which monitors select as @NAME; may be repeated"},
	{0},
};

const struct command region_commands[] = {
	{"region", "add", "NAME", 1, 1, .options = region_add_options, .run = command_region_add,
		.summary = "Create a region"},
	{"region", "list", .call = "GET /regions", .columns = columns, .add_row = add_row,
		.empty = "No region is registered yet: quorate region add NAME",
		.summary = "List regions"},
	{"region", "remove", "REGION", 1, 1, .call = "DELETE /regions/%s",
		.done = "Region %s is removed.", .summary = "Remove an unused region"},
	{0},
};
