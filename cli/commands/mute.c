// SPDX-License-Identifier: MIT
/* quorate mute: stops the notifications about monitors for a time, and nothing else. */
#include "cli/commands/cli.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

#define NAMES_SHOWN_MAX 20

static void print_created(struct cli *cli, const json_t *mute)
{
	char *scope = cli_coverage_words(mute), until[TEXT_SIZE];
	int64_t covers = value_int(mute, "covers", 0);

	text_printf(cli->out, "%s\n", value_text(mute, "id", "?"));
	cli_note(cli,
		"Muted until %s: %s (%lld %s). Outages still count in reports and on status pages.",
		text_local(until, value_text(mute, "to", NULL)), scope, (long long)covers,
		covers == 1 ? "monitor" : "monitors");
	free(scope);
}

static int command_mute_add(struct cli *cli, const struct args *args)
{
	if (!args_has(args, "for") && !args_has(args, "to"))
		return cli_usage(cli,
			"mute add: the duration is missing; accepted: --for DURATION, for example 2h, or --to TIME");

	return cli_add_coverage(cli, "POST /mutes", print_created);
}

/* A mute that has gone already does not keep the others in effect. */
static int command_mute_remove(struct cli *cli, const struct args *args)
{
	int status = CLI_OK;

	for (int i = 0; i < args->n_operands; i++)
		if (cli_finish(cli_call(cli, NULL, cli->command->call, args->operand[i])) == CLI_OK)
			cli_note(cli, "Mute %s is removed.", args->operand[i]);
		else
			status = CLI_FAILED;
	return status;
}

/* A mute of `apply --mute-new` lists up to 1000 monitors. The caller frees the result. */
static char *brief_scope(const json_t *mute)
{
	json_t *brief = json_deep_copy(mute), *monitors = json_object_get(brief, "monitors");
	size_t n = json_array_size(monitors);
	char *scope;

	while (json_array_size(monitors) > NAMES_SHOWN_MAX)
		json_array_remove(monitors, json_array_size(monitors) - 1);
	if (n > NAMES_SHOWN_MAX)
		json_array_append_new(monitors, json_sprintf("and %zu more", n - NAMES_SHOWN_MAX));
	scope = cli_coverage_words(brief);
	json_decref(brief);
	return scope;
}

static void add_row(struct table *t, const json_t *mute)
{
	char *scope = brief_scope(mute);

	table_add(t, value_text(mute, "id", NULL));
	table_add(t, scope);
	table_add(t, value_text(mute, "covers", NULL));
	table_add_local(t, value_text(mute, "to", NULL));
	table_add(t, value_text(mute, "by", NULL));
	table_add(t, value_text(mute, "reason", NULL));
	free(scope);
}

static const char *const columns[] = {"ID", "FOR", ">MONITORS", "UNTIL", "BY", "REASON", NULL};

static const struct cli_option add_options[] = {
	MAINTENANCE_SCOPE,
	{"for", 0, "DURATION", "duration, for example 2h"},
	{"to", 0, "TIME", "end time instead of --for: 2026-12-24T02:00:00Z"},
	{0},
};

const struct command mute_commands[] = {
	{"mute", "add", "[MONITOR...]", 0, ARGS_MAX, .options = add_options,
		.run = command_mute_add,
		.summary = "Stop the notifications about monitors for a time",
		.details =
			"  quorate mute add shop --for 2h --reason 'the provider is working on it'\n\n"
			"Alerts still open, and outages count in reports and on status pages. Alerts "
			"that are open when the mute ends are sent then."},
	{"mute", "list", .call = "GET /mutes", .columns = columns, .add_row = add_row,
		.empty = "Nothing is muted: quorate mute add MONITOR --for 2h",
		.summary = "List the mutes that are in effect"},
	{"mute", "remove", "ID...", 1, ARGS_MAX, .call = "DELETE /mutes/%s",
		.run = command_mute_remove, .summary = "End mutes early"},
	{0},
};
