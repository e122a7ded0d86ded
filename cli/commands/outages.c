// SPDX-License-Identifier: MIT
/* quorate report outages: a row for each outage of a period. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "cli/commands/csv.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdlib.h>

#define USUAL_PERIOD_MS (90 * DAY_MS)

static void print_csv(FILE *out, const json_t *items, bool spreadsheet)
{
	void (*put)(FILE * out, const char *text) = spreadsheet ? csv_spreadsheet_text : csv_text;
	const json_t *one;
	size_t i;

	fprintf(out, "%sorganization,monitor,start,end,duration_seconds,reason,case\r\n",
		spreadsheet ? CSV_BYTE_ORDER_MARK : "");
	json_array_foreach (items, i, one) {
		put(out, value_text(one, "organization", NULL));
		fputc(',', out);
		put(out, value_text(one, "monitor", NULL));
		fputc(',', out);
		csv_text(out, value_text(one, "from", NULL));
		fputc(',', out);
		csv_text(out, value_text(one, "to", NULL));
		fprintf(out, ",%" PRId64 ",", value_int(one, "seconds", 0));
		put(out, value_text(one, "reason", NULL));
		fputc(',', out);
		put(out, value_text(one, "case", NULL));
		fputs("\r\n", out);
	}
}

static void add_row(struct table *t, const json_t *outage)
{
	char lasted[TEXT_SIZE];

	table_add(t, value_text(outage, "organization", NULL));
	table_add(t, value_text(outage, "monitor", NULL));
	table_add_local(t, value_text(outage, "from", NULL));
	text_duration(lasted, value_int(outage, "seconds", 0) * 1000);
	table_printf(t, "%s%s", lasted, value_text(outage, "to", NULL) ? "" : " so far");
	table_add(t, value_text(outage, "case", NULL));
	table_add(t, value_text(outage, "reason", NULL));
}

static void print_table(struct cli *cli, const json_t *list)
{
	static const char *const columns[] = {
		"ORG", "MONITOR", "START", "LASTED", "CASE", "REASON", NULL};

	if (json_array_size(value_at(list, "items")) == 0)
		cli_note(cli, "There was no outage in this period.");
	else
		cli_print_table(cli, columns, value_at(list, "items"), add_row);
}

/* The outages of the monitor NAME, as a new list like that of all monitors; NULL after printing an
 * error. TO may be NULL. */
static json_t *fetch_of_monitor(struct cli *cli, const char *name, const char *from, const char *to)
{
	json_t *monitor = cli_call(cli, NULL, "GET /monitors/%s", name), *outage;
	json_t *list = monitor ? cli_list(cli, 0, "GET /monitors/%s/outages?from=%s&to=%s",
					 value_text(monitor, "id", ""), from, to)
			       : NULL;
	size_t i;

	json_array_foreach (json_object_get(list, "items"), i, outage) {
		json_object_set_new(outage, "organization",
			json_string(value_text(monitor, "organization", ORGANIZATION_DEFAULT)));
		json_object_set(outage, "monitor", json_object_get(monitor, "name"));
		json_object_set(outage, "monitor_id", json_object_get(monitor, "id"));
	}
	json_decref(monitor);
	return list;
}

static json_t *fetch_outages(
	struct cli *cli, const struct args *args, const char *from, const char *to)
{
	if (args->n_operands > 0)
		return fetch_of_monitor(cli, args->operand[0], from, to);
	return cli_list(cli, 0, "GET /reports/outages?from=%s&to=%s&organization=%s&limit=500",
		from, to, args_value(args, "org"));
}

static int command_report_outages(struct cli *cli, const struct args *args)
{
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	int64_t from_wall_ms, to_wall_ms;

	if (!cli_read_instant(cli, args, "from", USUAL_PERIOD_MS, &from_wall_ms) ||
		!cli_read_instant(cli, args, "to", 0, &to_wall_ms))
		return CLI_USAGE;
	if (from_wall_ms >= to_wall_ms)
		return cli_usage(cli, "--from is not before --to");
	if (args->n_operands > 0 && args_has(args, "org"))
		return cli_usage(cli, "accepted: either a monitor or --org");
	time_format(from_wall_ms, from);
	time_format(to_wall_ms, to);
	json_t *list = fetch_outages(cli, args, from, args_has(args, "to") ? to : NULL);
	if (!list)
		return CLI_FAILED;
	if (cli->json || !args_has(args, "csv"))
		return cli_show(cli, list, print_table);
	print_csv(terminal_raw(cli->out), value_at(list, "items"), args_has(args, "spreadsheet"));
	return cli_finish(list);
}

static const struct cli_option options[] = {
	{"from", 0, "TIME", "start: a date, a time, or how long ago; default: 90d"},
	{"to", 0, "TIME", "end, in the same format; default: now"},
	{"org", 0, "ORG", "only monitors of this organization"},
	{"csv", 0, NULL, "print CSV"},
	{"spreadsheet", 0, NULL, "with --csv: for opening in Excel or a similar program"},
	{0},
};

// clang-format off
const struct command outage_commands[] = {
	{"report", "outages", "[MONITOR]", 0, 1, .options = options, .run = command_report_outages,
		.summary = "List the outages of a monitor, or of all, with their reasons",
		.details = "  quorate report outages shop --from 30d --csv >outages.csv\n\n"
			"Outages are cut to the period. Excluded ones are listed too."},
	{0},
};
// clang-format on
