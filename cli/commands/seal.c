// SPDX-License-Identifier: MIT
/* quorate report seal, sealed and unseal, and the corrections in the report of a sealed month. */
#include "cli/commands/seal.h"

#include "cli/commands/change.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* ---- in a report */

static bool has_corrections(const json_t *list)
{
	const json_t *item;
	size_t i;

	json_array_foreach (value_at(list, "items"), i, item)
		if (json_array_size(json_object_get(json_object_get(item, "seal"), "corrections")) >
			0)
			return true;
	return false;
}

static void add_corrections(struct table *t, const json_t *item)
{
	const json_t *seal = json_object_get(item, "seal"), *correction;
	size_t i;

	json_array_foreach (json_object_get(seal, "corrections"), i, correction) {
		/* A coordinator of version 0.11 has only the figure after the last one. */
		const json_t *own = json_object_get(correction, "available");

		table_add(t, value_text(item, "name", NULL));
		table_add(t, value_text(item, "organization", NULL));
		report_add_percent(t, value_at(item, "available"), "");
		report_add_percent(t, own ? own : value_at(seal, "corrected.available"), "");
		table_add_local(t, value_text(correction, "at", NULL));
		table_add(t, value_text(correction, "reason", NULL));
	}
}

static void print_seals(struct cli *cli, const json_t *list)
{
	json_t *printed = json_object();
	const json_t *item;
	char at[TEXT_SIZE];
	size_t i;

	json_array_foreach (value_at(list, "items"), i, item) {
		const char *organization = value_text(item, "organization", "");
		const json_t *seal = json_object_get(item, "seal");

		if (!seal || json_object_get(printed, organization))
			continue;
		if (json_object_size(printed) == 0)
			fputc('\n', cli->out);
		json_object_set_new(printed, organization, json_true());
		text_printf(cli->out, "The figures of %s were sealed on %s.\n", organization,
			text_local(at, value_text(seal, "at", NULL)));
	}
	json_decref(printed);
}

void seal_print_corrections(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = {
		"NAME", "ORG", ">SEALED", ">CORRECTED", "CORRECTION OF", "REASON", NULL};

	print_seals(cli, list);
	if (!has_corrections(list))
		return;
	fputc('\n', cli->out);
	cli_print_table(cli, headers, value_at(list, "items"), add_corrections);
}

void seal_note_corrections(struct cli *cli, const json_t *list)
{
	if (has_corrections(list))
		cli_note(cli,
			"These are the sealed figures. The table and '-o json' also show their corrections.");
}

/* ---- the commands */

static int command_report_seal(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:s, s:s*, s:s*}", "month", args->operand[0], "organization",
		args_value(args, "org"), "note", args_value(args, "note"));
	json_t *seal = cli_call(cli, body, "POST /seals");

	return cli_confirm(cli, seal, "Sealed %s of %s. Later exclusions are shown as corrections.",
		value_text(seal, "month", "?"), value_text(seal, "organization", "?"));
}

static int command_report_unseal(struct cli *cli, const struct args *args)
{
	char *name = change_name(cli);
	json_t *response = cli_call(cli, NULL, cli->command->call, name);

	if (response)
		cli_note(cli, "The figures of %s include all exclusions again.", args->operand[0]);
	free(name);
	return cli_finish(response);
}

static void add_seal(struct table *t, const json_t *seal)
{
	table_add(t, value_text(seal, "month", NULL));
	table_add(t, value_text(seal, "organization", NULL));
	table_add(t, value_text(seal, "time_zone", NULL));
	table_add_local(t, value_text(seal, "created_at", NULL));
	table_add(t, value_text(seal, "by", NULL));
	table_add(t, value_text(seal, "note", NULL));
}

static const char *const seal_columns[] = {"MONTH", "ORG", "ZONE", "SEALED", "BY", "NOTE", NULL};

static const struct cli_option seal_options[] = {
	{"org", 0, "ORG", "the organization; default: that of the key, or default"},
	{"note", 0, "TEXT", "for example, to whom the report was sent"},
	{0},
};

static const struct cli_option unseal_options[] = {
	{"org", 0, "ORG", "the organization, if several have sealed this month"},
	{0},
};

const struct command seal_commands[] = {
	{"report", "seal", "MONTH", 1, 1, .options = seal_options, .run = command_report_seal,
		.summary = "Seal the figures of a month",
		.details =
			"  quorate report seal 2026-11 --org acme\n\n"
			"A later exclusion is shown as a dated correction beside the sealed figure."},
	{"report", "sealed", .call = "GET /seals", .columns = seal_columns, .add_row = add_seal,
		.summary = "List the sealed months"},
	{"report", "unseal", "MONTH", 1, 1, .options = unseal_options, .call = "DELETE /seals/%s",
		.run = command_report_unseal, .summary = "Remove the seal of a month"},
	{0},
};
