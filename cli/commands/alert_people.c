// SPDX-License-Identifier: MIT
/* quorate alert ack, comment, close and reopen: what people do with an alert. */
#include "cli/commands/cli.h"
#include "proto/alert_view.h"
#include "proto/base/text.h"

/* Posts VERB for the alert of the first operand. Returns the changed alert, or NULL after an error. */
static json_t *act(struct cli *cli, const char *verb, const char *comment)
{
	json_t *body = comment ? json_pack("{s:s}", "comment", comment) : NULL;

	if (!comment || body)
		return cli_call(cli, body, "POST /alerts/%s/%s", cli->args->operand[0], verb);
	(void)cli_usage(cli, "the comment is not accepted; accepted: UTF-8 text");
	return NULL;
}

static int tell(struct cli *cli, json_t *alert, const char *sentence, const char *by)
{
	return cli_confirm(cli, alert, "Alert %s %s%s%s.", value_text(alert, "case", "?"), sentence,
		value_text(alert, by, NULL) ? ", by " : "", value_text(alert, by, ""));
}

static int command_alert_ack(struct cli *cli, const struct args *args)
{
	json_t *alert = act(cli, "ack", args_value(args, "comment"));

	return tell(cli, alert, "is acknowledged", "acknowledged_by");
}

static int command_alert_comment(struct cli *cli, const struct args *args)
{
	json_t *alert = act(cli, "comment", args->operand[1]);

	return tell(cli, alert, "has your comment", "");
}

static int command_alert_close(struct cli *cli, const struct args *args)
{
	json_t *alert = act(cli, "close", args_value(args, "comment"));

	bool accepts = alert_traits(alert_view_of(alert).kind)->close_accepts;

	return tell(cli, alert, accepts ? "is closed and its new value accepted" : "is closed",
		"closed_by");
}

static int command_alert_reopen(struct cli *cli, const struct args *args)
{
	json_t *alert = act(cli, "reopen", args_value(args, "comment"));

	return tell(cli, alert, "is open", "reopened_by");
}

/* ---- the command line */

static const struct cli_option alert_note_options[] = {
	{"comment", 0, "TEXT", "add a comment"},
	{0},
};

const struct command alert_people_commands[] = {
	{"alert", "ack", "CASE", 1, 1, .options = alert_note_options, .run = command_alert_ack,
		.summary = "Acknowledge an alert; its channels are notified once",
		.details =
			"The name of the API key is recorded. The alert stays open until the quorum "
			"closes it."},
	{"alert", "comment", "CASE TEXT", 2, 2, .run = command_alert_comment,
		.summary = "Add a comment to an alert; its channels are notified"},
	{"alert", "close", "CASE", 1, 1, .options = alert_note_options, .run = command_alert_close,
		.summary = "Close an alert manually while its cause persists",
		.details =
			"A new alert opens only if the cause ends and returns, or gets worse: a monitor "
			"that is down must be up once. Until then, 'quorate alert reopen' undoes the "
			"close. Closing an alert of the kind 'changed' accepts its new value."},
	{"alert", "reopen", "CASE", 1, 1, .options = alert_note_options,
		.run = command_alert_reopen, .summary = "Undo a manual close or an acknowledgement",
		.details = "Rejected once the cause has ended: a new alert opens if it returns."},
	{0},
};
