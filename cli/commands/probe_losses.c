// SPDX-License-Identifier: MIT
#include "cli/commands/probe_losses.h"

#include "proto/base/text.h"

#include <inttypes.h>
#include <stdlib.h>

static void note_loss(struct cli *cli, const char *when, const json_t *loss, const char *what)
{
	const json_t *monitors = value_at(loss, "monitors");
	int64_t n = value_int(loss, "count", 0);

	if (n == 0)
		return;
	char *names = value_join(monitors, ", ");
	cli_note(cli, "%s, %" PRId64 " %s %s: %s%s", when, n,
		n == 1 ? "monitor loses" : "monitors lose", what, names,
		n > (int64_t)json_array_size(monitors) ? ", ..." : "");
	free(names);
}

void probe_losses_note(struct cli *cli, const char *when, const json_t *object)
{
	note_loss(cli, when, value_at(object, "lose_seat"), "a seat");
	note_loss(cli, when, value_at(object, "lose_checks"), "all checks");
}

/* RESPONSE is the object itself, or a list that has it. */
static const json_t *find_removed(const json_t *response, const char *name_or_id)
{
	json_t *item;
	size_t i;

	json_array_foreach (value_at(response, "items"), i, item)
		if (text_same(value_text(item, "name", NULL), name_or_id) ||
			text_same(value_text(item, "id", NULL), name_or_id))
			return item;
	return response;
}

int probe_losses_remove(struct cli *cli, char *path)
{
	struct client *client = cli_client(cli);
	json_t *before = NULL;
	int status = CLI_FAILED;

	/* An error response has no losses, and the removal reports its own errors. */
	if (client && client_request(client, "GET", path, NULL, &before) != -1)
		status = plain_run(cli, cli->command, cli->args);
	if (status == CLI_OK)
		probe_losses_note(cli, "As a result", find_removed(before, cli->args->operand[0]));
	json_decref(before);
	free(path);
	return status;
}
