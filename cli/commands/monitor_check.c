// SPDX-License-Identifier: MIT
/* quorate monitor check: the dashboard's "Check now". Unlike `quorate test`, it can open an
 * alert. */
#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

/* The coordinator responds when the slowest check has ended. */
#define CHECK_TIMEOUT_MS (TIMEOUT_MAX_MS + BROWSER_DELAY_MAX_MS + 30000)

#define NOT_REQUESTED "No new votes were requested: "

// clang-format off
static const struct {
	const char *outcome, *text;
} notes[] = {
	{"requested", "The results differ from the monitor's state, so new votes were requested. The state and its alerts follow them."},
	{"unchanged", NOT_REQUESTED "the results agree with the monitor's state."},
	{"no_results", NOT_REQUESTED "no probe could run the check, or the monitor is a cron job."},
	{"inactive", NOT_REQUESTED "the monitor is paused, or no probe is assigned to it."},
	{"confirming", NOT_REQUESTED "a change of the state is being confirmed already."},
	{"no_rounds", NOT_REQUESTED "the monitor has 'rounds: 0', so the scheduled checks decide."},
	{"sends_data", NOT_REQUESTED "the monitor's steps send data, so the scheduled checks decide."},
	{"limited", NOT_REQUESTED "extra checks of this target are limited at present, so the scheduled checks decide."},
	{"long_interval", NOT_REQUESTED "with an interval above a minute, only the scheduled checks open an alert."},
};
// clang-format on

static void add_row(struct table *t, const json_t *vote)
{
	const char *verdict = value_text(vote, "verdict", NULL);

	table_add(t, value_text(vote, "region", NULL));
	table_add(t, text_same(verdict, "none") ? "no result" : verdict);
	table_add(t, value_text(vote, "detail", NULL));
}

static void print_check(struct cli *cli, const json_t *response)
{
	static const char *const columns[] = {"REGION", "RESULT", "DETAIL", NULL};

	if (json_array_size(value_at(response, "votes")) > 0)
		cli_print_table(cli, columns, value_at(response, "votes"), add_row);
	for (size_t i = 0; i < ARRAY_LEN(notes); i++)
		if (text_same(value_text(response, "refresh", NULL), notes[i].outcome))
			text_printf(cli->out, "%s\n", notes[i].text);
}

static int command_monitor_check(struct cli *cli, const struct args *args)
{
	struct client *client = cli_client(cli);

	if (!client)
		return CLI_FAILED;
	client_set_timeout(client, CHECK_TIMEOUT_MS);
	return cli_show(cli,
		cli_call(cli, NULL, "POST /monitors/%s/check?refresh=true", args->operand[0]),
		print_check);
}

// clang-format off
const struct command monitor_check_commands[] = {
	{"monitor", "check", "MONITOR", 1, 1, .run = command_monitor_check,
		.summary = "Check a monitor now, and bring its state and alerts up to date",
		.details = "If the results differ from the monitor's state, its probes vote again at once, which can open or close alerts. "
			"With an interval above a minute, only scheduled checks open them. "
			"The exit status does not depend on the results. In a pipeline, use 'quorate test', which opens no alert."},
	{0},
};
// clang-format on
