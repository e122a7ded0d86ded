// SPDX-License-Identifier: MIT
/* quorate deadletter: messages that no channel could deliver. */
#include "cli/commands/cli.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <inttypes.h>

static void add_row(struct table *t, const json_t *letter)
{
	json_t *body = json_loads(value_text(letter, "body", ""), 0, NULL);

	table_add(t, value_text(letter, "channel", NULL));
	table_printf(t, "%s %s", value_text(body, "type", "?"), value_text(body, "data.case", ""));
	table_add_ago(t, value_text(letter, "created_at", NULL));
	table_add(t, value_text(letter, "attempts", NULL));
	table_add(t, value_text(letter, "last_error", NULL));
	table_add(t, value_text(letter, "key", NULL));
	json_decref(body);
}

static void print_letters(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = {
		"CHANNEL", "MESSAGE", "MADE", ">ATTEMPTS", "ERROR", "KEY", NULL};

	cli_print_table(cli, headers, value_at(list, "items"), add_row);
}

static int command_deadletter_list(struct cli *cli, const struct args *args)
{
	json_t *list = cli_list(cli, 0, "GET /deadletters?channel=%s", args_value(args, "channel"));

	if (json_array_size(value_at(list, "items")) == 0)
		return cli_confirm(cli, list, "There are no undeliverable messages.");
	return cli_show(cli, list, print_letters);
}

/* Sends REQUEST for the dead letter or the channel that ARGS name. DONE describes the affected
 * messages in the confirmation. */
static int act_on_dead_letters(
	struct cli *cli, const struct args *args, const char *request, const char *done)
{
	const char *key = args->n_operands ? args->operand[0] : NULL,
		   *channel = args_value(args, "channel");

	if (!key == !channel)
		return cli_usage(
			cli, "name one message by its KEY, or all of a channel: --channel NAME");
	json_t *response = cli_call(cli, NULL, request, key, channel);
	return cli_confirm(cli, response, "Messages %s: %" PRId64 ".", done,
		value_int(response, "messages", 0));
}

static int command_deadletter_send(struct cli *cli, const struct args *args)
{
	return act_on_dead_letters(
		cli, args, "POST /deadletters/send?key=%s&channel=%s", "that are sent again");
}

static int command_deadletter_remove(struct cli *cli, const struct args *args)
{
	return act_on_dead_letters(cli, args, "DELETE /deadletters?key=%s&channel=%s", "removed");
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
