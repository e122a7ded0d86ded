// SPDX-License-Identifier: MIT
/* quorate objective: service level objectives, and what is left of their error budgets. Files for
 * `apply` may have some, too. */
#include "cli/commands/change.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* ---- one objective */

/* The API gives some targets as a number, such as 90, and the others as a string with the sign. */
static const char *target_of(const json_t *o, char text[TEXT_SIZE])
{
	if (!json_is_number(value_at(o, "target")))
		return value_text(o, "target", "?");
	snprintf(text, TEXT_SIZE, "%g%%", json_number_value(value_at(o, "target")));
	return text;
}

/* "99.9% of the time in a month, for shop, blog; of acme" */
static char *describe_objective(const json_t *o)
{
	const char *period = value_text(o, "period", "month");
	char *whom = cli_coverage_words(o), text[TEXT_SIZE];
	char *out = mem_printf("%s of the time in %s, for %s", target_of(o, text),
		strcmp(period, "month") == 0 ? "a month" : period, whom);

	free(whom);
	return out;
}

/* The fields that the arguments give, or NULL after an error. */
static json_t *read_fields(struct cli *cli, const struct args *args)
{
	json_t *body = cli_named_coverage(cli, args);

	if (body && args_has(args, "target"))
		json_object_set_new(body, "target", json_string(args_value(args, "target")));
	if (body && args_has(args, "period"))
		json_object_set_new(body, "period", json_string(args_value(args, "period")));
	return body;
}

static int command_objective_set(struct cli *cli, const struct args *args)
{
	json_t *fields = read_fields(cli, args);
	int status;

	json_object_del(fields, "organization"); /* --org selects the objective */
	status = fields ? change_set(cli, fields) : CLI_USAGE;
	json_decref(fields);
	return status;
}

static int command_objective_add(struct cli *cli, const struct args *args)
{
	json_t *body = read_fields(cli, args);

	if (!body)
		return CLI_USAGE;
	json_object_set_new(body, "name", json_string(args->operand[0]));
	json_t *response = cli_call(cli, body, "POST /objectives");
	if (!response)
		return CLI_FAILED;
	if (cli->json)
		cli_print_json(cli, response);
	char *words = describe_objective(response);
	cli_note(cli, "Objective %s: %s.%s", value_text(response, "name", "?"), words,
		value_int(response, "covers", 0) == 0 ? " No monitor is covered yet." : "");
	cli_print_warnings(cli, NULL, response);
	cli_note_others(cli, response);
	free(words);
	return cli_finish(response);
}

static void add_burn_rate(struct table *t, const json_t *pace)
{
	table_add(t, value_text(pace, "window", NULL));
	table_printf(t, "%.1f %%", json_number_value(value_at(pace, "spent")));
	table_printf(t, "%s %%", value_text(pace, "limit", "?"));
	table_add(t, value_text(pace, "severity", NULL));
}

static void print_objective(struct cli *cli, const json_t *o)
{
	static const char *const headers[] = {
		"IN THE LAST", ">BUDGET SPENT", ">TOO MUCH", "ALERT", NULL};
	const json_t *standing = value_at(o, "standing");
	char *words = describe_objective(o);

	style_print(cli->out, cli->color, STYLE_BOLD, value_text(o, "name", "?"));
	text_printf(cli->out, ": %s\n", words);
	text_printf(cli->out, "%s\n",
		value_text(standing, "sentence",
			"The figures are being computed; try again shortly."));
	if (value_text(standing, "alert", NULL))
		text_printf(cli->out, "Alert: %s ('quorate explain %s')\n",
			value_text(standing, "alert", "?"), value_text(standing, "alert", "?"));
	fputc('\n', cli->out);
	cli_print_table(cli, headers, value_at(standing, "paces"), add_burn_rate);
	free(words);
}

/* ---- the list */

static void add_row(struct table *t, const json_t *o)
{
	const json_t *available = value_at(o, "standing.available"),
		     *left = value_at(o, "standing.budget.left");
	int64_t left_s = value_int(o, "standing.budget.left_seconds", 0);
	char *whom = cli_coverage_words(o), text[TEXT_SIZE];

	table_add(t, value_text(o, "name", NULL));
	table_add(t, whom);
	free(whom);
	table_add(t, target_of(o, text));
	table_add(t, value_text(o, "period", NULL));
	if (!left) {
		table_add(t, "is counted");
		table_add(t, NULL);
		table_add(t, NULL);
	} else if (left_s == 0 && value_int(o, "standing.budget.seconds", 0) == 0) {
		/* No time counts, and "0.0 %" would read as an exhausted budget. */
		report_add_percent(t, available, "");
		table_add(t, "no figure");
		table_add(t, NULL);
	} else {
		report_add_percent(t, available, "");
		table_add_styled(t, left_s < 0 ? STYLE_BAD : STYLE_PLAIN,
			left_s < 0 ? "none" : text_duration(text, left_s * 1000));
		table_printf(t, "%.1f %%", left_s < 0 ? 0 : json_number_value(left));
	}
	table_add_styled(t, STYLE_BAD, value_text(o, "standing.alert", NULL));
}

static const char *const columns[] = {
	"NAME", "FOR", ">TARGET", "PERIOD", ">AVAILABLE", ">BUDGET LEFT", ">OF IT", "ALERT", NULL};

/* ---- the command line */

#define FIELDS                                                                                     \
	{"target", 0, "PERCENT", "the availability target, for example 99.9%"},                    \
		{"period", 0, "PERIOD", "month (default), 28d or 30d"}, SELECTOR_OPTIONS

static const struct cli_option set_options[] = {
	FIELDS,
	{"org", 0, "ORG", "the organization that has the objective"},
	CHANGE_UNSET,
	{0},
};

static const struct cli_option objective_options[] = {
	FIELDS,
	{"org", 0, "ORG", "the organization; covers all its monitors if none are selected"},
	{0},
};

// clang-format off
const struct command objective_commands[] = {
	{"objective", "add", "NAME [MONITOR...]", 1, ARGS_MAX, .options = objective_options, .run = command_objective_add,
		.summary = "Create a service level objective (SLO) with burn rate alerts",
		.details = "  quorate objective add checkout --service checkout --target 99.9% --period 30d"},
	{"objective", "list", .call = "GET /objectives", .columns = columns, .add_row = add_row,
		.empty = "There are no objectives: quorate objective add NAME MONITOR --target 99.9%",
		.summary = "List objectives and their remaining error budgets"},
	{"objective", "show", "NAME", 1, 1, .call = "GET /objectives/%s", .print = print_objective,
		.summary = "Show an objective and its burn rates"},
	{"objective", "set", "NAME [MONITOR...]", 1, ARGS_MAX, .options = set_options, .call = "PUT /objectives/%s",
		.run = command_objective_set, .summary = "Change settings of an objective",
		.details = "Given monitors or services replace the present ones; labels are merged by name."},
	{"objective", "edit", "NAME", 1, 1, .call = "PUT /objectives/%s", .run = edit_run,
		.summary = "Edit an objective in your editor"},
	{"objective", "remove", "NAME", 1, 1, .call = "DELETE /objectives/%s", .done = "Objective %s is removed.",
		.summary = "Remove an objective and close its alert"},
	{0},
};
// clang-format on
