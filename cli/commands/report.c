// SPDX-License-Identifier: MIT
/* quorate report: availability in a period according to the ledger, and the periods that are
 * excluded. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "cli/commands/csv.h"
#include "cli/commands/seal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdlib.h>

/* The members of `seconds`, in the order of the CSV file. */
static const char *const states[] = {"up", "degraded", "down", "down_unseen", "undetermined",
	"maintenance", "paused", "not_watched", "excluded"};

/* ---- CSV */

static void print_csv_line(FILE *out, const json_t *item, bool spreadsheet)
{
	static const char *const texts[] = {"time_zone", "from", "to"};
	static const char *const names[] = {"organization", "name"};
	static const char *const numbers[] = {"monitors", "available", "observed"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		(spreadsheet ? csv_spreadsheet_text : csv_text)(
			out, value_text(item, names[i], NULL));
		fputc(',', out);
	}
	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		csv_text(out, value_text(item, texts[i], NULL));
		fputc(',', out);
	}
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++)
		fprintf(out, "%s,", value_text(item, numbers[i], ""));
	for (size_t i = 0; i < ARRAY_LEN(states); i++)
		fprintf(out, "%" PRId64 ",",
			value_int(json_object_get(item, "seconds"), states[i], 0));
	csv_text(out, value_text(item, "removed_at", NULL));
	fputs("\r\n", out);
}

static void print_csv(FILE *out, const json_t *list, bool spreadsheet)
{
	const json_t *item;
	size_t i;

	if (spreadsheet)
		fputs(CSV_BYTE_ORDER_MARK, out);
	fputs("organization,name,time_zone,from,to,monitors,available_percent,observed_percent",
		out);
	for (i = 0; i < ARRAY_LEN(states); i++)
		fprintf(out, ",%s_seconds", states[i]);
	fputs(",removed_at\r\n", out);
	json_array_foreach (value_at(list, "items"), i, item)
		print_csv_line(out, item, spreadsheet);
}

/* ---- the table */

void report_add_percent(struct table *t, const json_t *value, const char *before)
{
	if (json_is_number(value))
		table_printf(t, "%s%.3f %%", before, json_number_value(value));
	else
		table_add(t, "no figure");
}

static void add_time(struct table *t, const json_t *item, const char *state)
{
	int64_t seconds = value_int(json_object_get(item, "seconds"), state, 0);
	char text[TEXT_SIZE];

	table_add(t, seconds > 0 ? text_duration(text, seconds * 1000) : NULL);
}

static void add_row(struct table *t, const json_t *item)
{
	static const char *const shown[] = {"down", "undetermined", "maintenance", "paused",
		"not_watched", "excluded", "degraded"};
	const json_t *observed = json_object_get(item, "observed");

	const char *name = value_text(item, "name", NULL);

	if (value_text(item, "removed_at", NULL))
		table_printf(t, "%s (removed)", name);
	else if (json_is_boolean(json_object_get(item, "met")))
		table_printf(t, "%s (%g %% %s)", name, json_number_value(value_at(item, "target")),
			json_is_true(json_object_get(item, "met")) ? "met" : "missed");
	else
		table_add(t, name);
	table_add(t, value_text(item, "organization", NULL));
	report_add_percent(t, json_object_get(item, "available"), "");
	report_add_percent(t, observed, json_number_value(observed) < 100 ? "only " : "");
	for (size_t i = 0; i < ARRAY_LEN(shown); i++)
		add_time(t, item, shown[i]);
}

static bool has_sums(const json_t *items)
{
	for (size_t i = 0; i < json_array_size(items); i++)
		if (value_int(json_array_get(items, i), "monitors", 0) > 1)
			return true;
	return false;
}

static void print_table(struct cli *cli, const json_t *list)
{
	const json_t *items = value_at(list, "items");
	const char *const headers[] = {"NAME", "ORG", ">AVAILABLE", ">OBSERVED",
		has_sums(items) ? ">DOWN (SUM)" : ">DOWN", ">UNDETERMINED", ">MAINTENANCE",
		">PAUSED", ">NOT MONITORED", ">EXCLUDED", ">DEGRADED", NULL};

	cli_print_table(cli, headers, items, add_row);
	if (has_sums(items))
		fputs("\nAll times are summed over the monitors of a row, so simultaneous outages add up.\n",
			cli->out);
	seal_print_corrections(cli, list);
}

/* The option NAME, with a duration before now as a time. The coordinator reads dates, since it
 * knows the time zone. */
static const char *period_bound(const struct args *args, const char *name, char out[TIME_TEXT_SIZE])
{
	const char *text = args_value(args, name);
	int64_t ms;

	return text && duration_parse(text, &ms) == 0
		       ? time_format((clock_wall_ms() - ms) / 1000 * 1000, out)
		       : text;
}

static int command_report_availability(struct cli *cli, const struct args *args)
{
	const char *by = args_value(args, "by");
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	json_t *list = cli_call(cli, NULL,
		"GET /reports/availability?by=%s&month=%s&quarter=%s&year=%s&from=%s&to=%s&hours=%s&organization=%s",
		by ? by : "monitor", args_value(args, "month"), args_value(args, "quarter"),
		args_value(args, "year"), period_bound(args, "from", from),
		period_bound(args, "to", to), args_value(args, "hours"), args_value(args, "org"));

	if (!list || cli->json || !args_has(args, "csv"))
		return cli_show(cli, list, print_table);
	print_csv(terminal_raw(cli->out), list, args_has(args, "spreadsheet"));
	seal_note_corrections(cli, list);
	return cli_finish(list);
}

/* ---- excluded periods */

static int command_report_exclude(struct cli *cli, const struct args *args)
{
	json_t *body = cli_coverage(cli, args);

	if (!body)
		return CLI_USAGE;
	if (args_has(args, "status-pages"))
		json_object_set_new(body, "status_pages", json_true());
	json_t *response = cli_call(cli, body, "POST /exclusions");
	if (!response)
		return CLI_FAILED;
	if (cli->json)
		cli_print_json(cli, response);
	else
		text_printf(cli->out, "%s\n", value_text(response, "id", "?"));
	char *words = cli_coverage_words(response);
	cli_note(cli,
		"Reports%s exclude this period of %s. 'quorate report include ID' undoes that.",
		args_has(args, "status-pages") ? " and status pages" : "", words);
	cli_note_covered(cli, response);
	free(words);
	return cli_finish(response);
}

static void add_exclusion(struct table *t, const json_t *exclusion)
{
	char *words = cli_coverage_words(exclusion);

	table_add(t, value_text(exclusion, "id", NULL));
	if (json_is_true(value_at(exclusion, "status_pages")))
		mem_append(&words, ", also on status pages");
	table_add(t, words);
	table_add_local(t, value_text(exclusion, "from", NULL));
	table_add_local(t, value_text(exclusion, "to", NULL));
	table_add(t, value_text(exclusion, "by", NULL));
	table_add(t, value_text(exclusion, "reason", NULL));
	free(words);
}

static const char *const exclusion_columns[] = {"ID", "FOR", "FROM", "TO", "BY", "REASON", NULL};

/* ---- the command line */

static const struct cli_option report_options[] = {
	{"month", 0, "MONTH", "the month, for example 2026-12; default: the current one"},
	{"quarter", 0, "QUARTER", "a quarter instead, for example 2026-Q4"},
	{"year", 0, "YEAR", "a year instead"},
	{"from", 0, "DATE",
		"the first day of any other period (2026-04-01), a time, or how long ago (7d)"},
	{"to", 0, "DATE", "the last day of that period, or a time; default: now"},
	{"hours", 0, "HOURS", "count only business hours, for example 'mon-fri 09:00-18:00'"},
	{"org", 0, "ORG", "only monitors of this organization"},
	{"by", 0, "WHAT", "group by service, label, objective or monitor (default)"},
	{"csv", 0, NULL, "print CSV"},
	{"spreadsheet", 0, NULL, "with --csv: for opening in Excel or a similar program"},
	{0},
};

static const struct cli_option exclude_options[] = {
	MAINTENANCE_SCOPE,
	{"from", 0, "TIME", "start: 2026-12-24T02:00:00Z"},
	{"to", 0, "TIME", "end time"},
	{"for", 0, "DURATION", "duration instead of --to, for example 2h"},
	{"status-pages", 0, NULL, "also remove its downtime from status pages"},
	{0},
};

// clang-format off
const struct command report_commands[] = {
	{"report", "availability", .options = report_options, .run = command_report_availability,
		.summary = "Report the availability and observed time of monitors in a period",
		.details = "  quorate report availability --month 2026-12 --org acme --by service\n"
			"  quorate report availability --quarter 2026-Q4 --hours 'mon-fri 09:00-18:00'\n\n"
			"Availability is (up + degraded) / (up + degraded + down). Days and hours are in the organization's time zone."},
	{"report", "exclude", "[MONITOR...]", 0, ARGS_MAX, .options = exclude_options, .run = command_report_exclude,
		.summary = "Exclude a period from reports",
		.details = "  quorate report exclude shop --from 2026-12-03T02:00:00+09:00 --for 2h --reason"
			" 'power cut at the customer'\n\n"
			"The measured states are kept. The reason and your key are recorded in the audit log."},
	{"report", "excluded", .call = "GET /exclusions", .columns = exclusion_columns,
		.add_row = add_exclusion, .summary = "List the periods excluded from reports"},
	{"report", "include", "ID", 1, 1, .call = "DELETE /exclusions/%s", .done = "The period counts in reports again.",
		.summary = "Include an excluded period in reports again"},
	{0},
};
// clang-format on
