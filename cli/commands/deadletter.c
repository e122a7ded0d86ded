// SPDX-License-Identifier: MIT
/* quorate deadletter: messages that no channel could deliver. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* What a message is about: "alert.opened K7F-2QX". The caller frees it. */
static char *subject_of(const json_t *letter)
{
	json_t *body = json_loads(value_text(letter, "body", ""), 0, NULL);
	char *subject = mem_printf(
		"%s %s", value_text(body, "type", "?"), value_text(body, "data.case", ""));

	json_decref(body);
	return subject;
}

static void print_letters(struct cli *cli, const json_t *items)
{
	static const char *const headers[] = {
		"CHANNEL", "MESSAGE", "MADE", ">ATTEMPTS", "ERROR", "KEY", NULL};
	struct table *t = table_new(headers);
	char ago[TEXT_SIZE];
	json_t *letter;
	size_t i;

	json_array_foreach ((json_t *)(uintptr_t)items, i, letter) {
		char *subject = subject_of(letter);
		table_add(t, value_text(letter, "channel", NULL));
		table_add(t, subject);
		table_add(t, text_ago(ago, value_text(letter, "created_at", NULL)));
		table_add(t, value_text(letter, "attempts", NULL));
		table_add(t, value_text(letter, "last_error", NULL));
		table_add(t, value_text(letter, "key", NULL));
		free(subject);
	}
	table_print(t, cli->out, cli->color, 0);
}

static int command_deadletter_list(struct cli *cli, const struct args *args)
{
	const char *channel = args_value(args, "channel");
	struct client *client = cli_client(cli);
	char *path = channel ? client_path("/api/v1/deadletters?channel=%s", channel)
			     : mem_strdup("/api/v1/deadletters");
	json_t *list;
	int failed = !client || client_list(client, path, 0, &list) == -1;

	free(path);
	if (failed)
		return CLI_FAILED;
	if (cli->json)
		cli_print_json(cli, list);
	else if (json_array_size(value_at(list, "items")) == 0)
		cli_note(cli, "There are no undeliverable messages.");
	else
		print_letters(cli, value_at(list, "items"));
	json_decref(list);
	return CLI_OK;
}

/* Calls METHOD PATH for the dead letter or the channel that was named, and says DONE of the messages. */
static int treat(struct cli *cli, const struct args *args, const char *method, const char *path,
	const char *done)
{
	const char *key = args->n_operands ? args->operand[0] : NULL,
		   *channel = args_value(args, "channel");
	struct client *client;
	json_t *answer = NULL;
	char *choice, *full;
	int failed;

	if (!key == !channel)
		return cli_usage(
			cli, "name one message by its KEY, or all of a channel: --channel NAME");
	client = cli_client(cli);
	choice = key ? client_path("key=%s", key) : client_path("channel=%s", channel);
	full = mem_printf("%s?%s", path, choice);
	failed = !client || client_call(client, method, full, NULL, &answer) == -1;
	if (!failed && cli->json)
		cli_print_json(cli, answer);
	else if (!failed)
		cli_note(cli, "Messages %s: %" PRId64 ".", done, value_int(answer, "messages", 0));
	json_decref(answer);
	free(choice);
	free(full);
	return failed ? CLI_FAILED : CLI_OK;
}

static int command_deadletter_send(struct cli *cli, const struct args *args)
{
	return treat(cli, args, "POST", "/api/v1/deadletters/send", "that are sent again");
}

static int command_deadletter_remove(struct cli *cli, const struct args *args)
{
	return treat(cli, args, "DELETE", "/api/v1/deadletters", "removed");
}

/* ---- the command line */

static const struct cli_option deadletter_options[] = {
	{"channel", 0, "NAME", "all messages of this channel"},
	{0},
};

const struct command deadletter_commands[] = {
	{"deadletter", "list", .options = deadletter_options, .run = command_deadletter_list,
		.summary = "List undeliverable messages, newest first"},
	{"deadletter", "send", "[KEY]", 0, 1, .options = deadletter_options,
		.run = command_deadletter_send,
		.summary = "Resend an undeliverable message, or all of a channel",
		.details =
			"  quorate deadletter send --channel chat\n\n"
			"A message keeps its webhook-id, so that receivers can detect duplicates."},
	{"deadletter", "remove", "[KEY]", 0, 1, .options = deadletter_options,
		.run = command_deadletter_remove,
		.summary = "Remove an undeliverable message, or all of a channel"},
	{0},
};
