// SPDX-License-Identifier: MIT
/* quorate audit: who changed what. */
#include "cli/commands/cli.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define LIST_DEFAULT  50
#define VALUE_COLUMNS 60 /* of a value in a line; -o json shows it whole */

static char *value_json(const json_t *value)
{
	return value && !json_is_null(value) ? dump_json(value, JSON_COMPACT | JSON_ENCODE_ANY)
					     : mem_strdup("none");
}

/* How many bytes of the common beginning of two values are left out, so that their difference is
 * within the columns. */
static size_t hidden_bytes(const char *a, const char *b)
{
	size_t n = 0;

	while (a[n] && a[n] == b[n])
		n++;
	if (n < VALUE_COLUMNS / 2 ||
		(text_width(a) <= VALUE_COLUMNS && text_width(b) <= VALUE_COLUMNS))
		return 0;
	for (n -= VALUE_COLUMNS / 4; n > 0 && (a[n] & 0xc0) == 0x80;) /* within a UTF-8 sequence */
		n--;
	return n;
}

static void print_values(struct cli *cli, const json_t *change)
{
	char *from = value_json(json_object_get(change, "from")),
	     *to = value_json(json_object_get(change, "to"));
	size_t hidden = hidden_bytes(from, to);

	fputs(hidden ? "…" : "", cli->out);
	text_print_cut(cli->out, from + hidden, VALUE_COLUMNS);
	fputs(hidden ? " → …" : " → ", cli->out);
	text_print_cut(cli->out, to + hidden, VALUE_COLUMNS);
	free(from);
	free(to);
}

/* Prints, for example, "  interval: "60s" → "30s"", and nothing for an object that was created or
 * deleted as a whole. */
static void print_changes(struct cli *cli, const json_t *entry)
{
	json_t *change;
	size_t i;

	json_array_foreach (value_at(entry, "changes"), i, change) {
		const char *path = value_text(change, "path", "");
		if (!*path)
			continue;
		fputs("      ", cli->out);
		text_print(cli->out, path);
		fputs(": ", cli->out);
		print_values(cli, change);
		fputc('\n', cli->out);
	}
}

/* "2026-12-23 18:30:49 UTC  laptop  changed monitor acme/shop" */
static void print_entry(struct cli *cli, const json_t *entry)
{
	const char *organization = value_text(entry, "organization", NULL);
	char at[TEXT_SIZE];

	text_printf(cli->out, "%s  %s  %s %s ", text_local(at, value_text(entry, "at", NULL)),
		value_text(entry, "by", "?"), value_text(entry, "verb", "?"),
		value_text(entry, "what", "?"));
	if (organization && strcmp(value_text(entry, "what", ""), "monitor") == 0)
		text_printf(cli->out, "%s/", organization);
	text_print(cli->out, value_text(entry, "name", "-"));
	fputc('\n', cli->out);
	print_changes(cli, entry);
}

static void print_entries(struct cli *cli, const json_t *list)
{
	const json_t *entry;
	size_t i;

	json_array_foreach (value_at(list, "items"), i, entry)
		print_entry(cli, entry);
}

static int command_audit(struct cli *cli, const struct args *args)
{
	long max = LIST_DEFAULT;
	char page[TEXT_SIZE];

	if (!cli_read_number(cli, "limit", 100000, &max))
		return CLI_USAGE;
	text_put_number(page, max < 500 ? max : 500);
	json_t *list = cli_list(cli, (size_t)max, "GET /audit?limit=%s&monitor=%s&organization=%s",
		page, args_value(args, "monitor"), args_value(args, "org"));
	return cli_show(cli, list, print_entries);
}

/* ---- the command line */

static const struct cli_option audit_options[] = {
	{"monitor", 0, "MONITOR", "only changes of this monitor: its name, external_id or id"},
	{"org", 0, "ORG", "only changes in this organization"},
	{"limit", 0, "N", "show the newest N; default: 50"},
	{0},
};

const struct command audit_commands[] = {
	{"audit", NULL, .options = audit_options, .run = command_audit,
		.summary = "Show the audit log, with old and new values"},
	{0},
};
