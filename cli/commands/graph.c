// SPDX-License-Identifier: MIT
/* quorate graph: links that show the graph of a monitor without a login. */
#include "cli/commands/cli.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

/* Copies the option NAME, a time or how long ago, into BODY if it is given. Returns false after an
 * error. */
static bool add_instant(struct cli *cli, const struct args *args, const char *name, json_t *body)
{
	char text[TIME_TEXT_SIZE];
	int64_t wall_ms;

	if (!args_has(args, name))
		return true;
	if (!cli_read_instant(cli, args, name, 0, &wall_ms))
		return false;
	json_object_set_new(body, name, json_string(time_format(wall_ms, text)));
	return true;
}

static void print_created(struct cli *cli, const json_t *graph)
{
	text_printf(cli->out, "%s\n", value_text(graph, "url", "?"));
	cli_note(cli,
		"Anyone with this URL sees the graph, titled '%s'. The URL is shown only once. To revoke it: quorate graph revoke %s",
		value_text(graph, "title", ""), value_text(graph, "id", "?"));
}

static int command_graph_share(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:s, s:s*, s:s*, s:s*}", "monitor", args->operand[0], "title",
		args_value(args, "title"), "last", args_value(args, "last"), "expires_at",
		args_value(args, "expires"));

	if (!body)
		return cli_usage(cli, "graph share: an argument is not valid UTF-8");
	if (add_instant(cli, args, "from", body) && add_instant(cli, args, "to", body))
		return cli_show(cli, cli_call(cli, body, "POST /shared-graphs"), print_created);
	json_decref(body);
	return CLI_USAGE;
}

static void add_row(struct table *t, const json_t *graph)
{
	table_add(t, value_text(graph, "id", NULL));
	table_add(t, value_text(graph, "title", NULL));
	table_add(t, value_text(graph, "last", NULL));
	table_add_local(t, value_text(graph, "from", NULL));
	table_add_local(t, value_text(graph, "to", NULL));
	table_add_local(t, value_text(graph, "expires_at", NULL));
	table_add(t, value_text(graph, "by", NULL));
}

static const char *const columns[] = {"ID", "TITLE", "LAST", "FROM", "TO", "EXPIRES", "BY", NULL};

static const struct cli_option share_options[] = {
	{"title", 0, "TEXT", "heading that visitors see (default: the monitor's name)"},
	{"last", 0, "DURATION", "show this much time before each visit (default: 7d)"},
	{"from", 0, "TIME", "start of a fixed period: a time, or how long ago"},
	{"to", 0, "TIME", "end of the fixed period"},
	{"expires", 0, "TIME", "when the link stops working: 2026-12-24T02:00:00Z"},
	{0},
};

const struct command graph_commands[] = {
	{"graph", "share", "MONITOR", 1, 1, .options = share_options, .run = command_graph_share,
		.summary = "Create a link that shows a monitor's graph without a login",
		.details =
			"  quorate graph share shop --last 30d --title 'Our shop'\n\n"
			"Visitors see response times by region, thresholds, outages and maintenance. "
			"They do not see the target, the memo or the names of probes."},
	{"graph", "list", .call = "GET /shared-graphs", .columns = columns, .add_row = add_row,
		.empty = "No graph is shared: quorate graph share MONITOR",
		.summary = "List the links to graphs"},
	{"graph", "revoke", "ID", 1, 1, .call = "DELETE /shared-graphs/%s",
		.done = "Link %s is revoked.", .summary = "Revoke a link to a graph"},
	{0},
};
