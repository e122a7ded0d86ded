// SPDX-License-Identifier: MIT
/* quorate alert ack, comment, close and reopen: what people do with an alert. */
#include "cli/commands/cli.h"
#include "proto/alert_view.h"
#include "proto/base/text.h"

/* Posts VERB for the alert of the first operand. Returns the changed alert, or NULL after an
 * error. */
static json_t *post_alert_action(struct cli *cli, const char *verb, const char *comment)
{
	json_t *body = comment ? json_pack("{s:s}", "comment", comment) : NULL;

	if (!comment || body)
		return cli_call(cli, body, "POST /alerts/%s/%s", cli->args->operand[0], verb);
	(void)cli_usage(cli, "the comment is not accepted; accepted: UTF-8 text");
	return NULL;
}

static int confirm_alert_action(
	struct cli *cli, json_t *alert, const char *sentence, const char *by)
{
	return cli_confirm(cli, alert, "Alert %s %s%s%s.", value_text(alert, "case", "?"), sentence,
		value_text(alert, by, NULL) ? ", by " : "", value_text(alert, by, ""));
}

/* ---- several alerts */

static bool has_selector(const struct args *args)
{
	return args_has(args, "monitor") || args_has(args, "service") || args_has(args, "label") ||
	       args_has(args, "match") || args_has(args, "org");
}

/* The body of POST /alerts/ack; NULL after an error. The operands are cases here, so monitors are
 * named by an option. */
static json_t *selection_of(struct cli *cli, const struct args *args)
{
	json_t *body = cli_coverage(cli, args), *monitors = json_array();
	const char *text;

	for (int i = 0; (text = args_nth(args, "monitor", i)); i++)
		json_array_append_new(monitors, json_string(text));
	json_t *more = json_pack("{s:O*, s:o, s:b, s:s*}", "alerts",
		json_object_get(body, "monitors"), "monitors", monitors, "cause",
		args_has(args, "cause"), "comment", args_value(args, "comment"));
	if (body && !more)
		(void)cli_usage(cli, "the comment is not accepted; accepted: UTF-8 text");
	if (json_object_update_new(body, more) == 0)
		return body;
	json_decref(body);
	return NULL;
}

static int acknowledge_several(struct cli *cli, const struct args *args)
{
	json_t *body = selection_of(cli, args);
	char until[TEXT_SIZE];

	if (!body)
		return CLI_USAGE;
	json_t *result = cli_call(cli, body, "POST /alerts/ack");
	long long n = value_int(result, "acknowledged", 0);
	const char *covered = value_text(result, "covered_until", NULL);

	return cli_confirm(cli, result, "Acknowledged %lld %s.%s%s%s", n,
		n == 1 ? "alert" : "alerts",
		covered ? " New alerts with the same cause are covered until " : "",
		covered ? text_local(until, covered) : "", covered ? "." : "");
}

/* ---- the commands */

static int command_alert_ack(struct cli *cli, const struct args *args)
{
	if (args->n_operands == 0 && !has_selector(args))
		return cli_usage(cli,
			"alert ack: nothing is selected; accepted: CASE, --monitor, --service, --label or --org");
	if (args->n_operands != 1 || has_selector(args) || args_has(args, "cause"))
		return acknowledge_several(cli, args);
	json_t *alert = post_alert_action(cli, "ack", args_value(args, "comment"));

	return confirm_alert_action(cli, alert, "is acknowledged", "acknowledged_by");
}

static int command_alert_comment(struct cli *cli, const struct args *args)
{
	json_t *alert = post_alert_action(cli, "comment", args->operand[1]);

	return confirm_alert_action(cli, alert, "has your comment", "");
}

static int command_alert_close(struct cli *cli, const struct args *args)
{
	json_t *alert = post_alert_action(cli, "close", args_value(args, "comment"));

	bool accepts = alert_traits(alert_view_of(alert).kind)->close_accepts;

	return confirm_alert_action(cli, alert,
		accepts ? "is closed and its new value accepted" : "is closed", "closed_by");
}

static int command_alert_reopen(struct cli *cli, const struct args *args)
{
	json_t *alert = post_alert_action(cli, "reopen", args_value(args, "comment"));

	return confirm_alert_action(cli, alert, "is open", "reopened_by");
}

/* ---- the command line */

static const struct cli_option alert_note_options[] = {
	{"comment", 0, "TEXT", "add a comment"},
	{0},
};

static const struct cli_option alert_ack_options[] = {
	{"comment", 0, "TEXT", "add a comment"},
	{"cause", 0, NULL,
		"also alerts with the same cause that are open, or open within three minutes"},
	{"monitor", 0, "MONITOR", "the alerts of this monitor; may be repeated"},
	SELECTOR_OPTIONS,
	{"org", 0, "ORG", "all monitors of this organization"},
	{0},
};

const struct command alert_people_commands[] = {
	{"alert", "ack", "[CASE...]", 0, ARGS_MAX, .options = alert_ack_options,
		.run = command_alert_ack,
		.summary = "Acknowledge alerts; their channels are notified once",
		.details =
			"  quorate alert ack K7F-2QX --cause\n"
			"  quorate alert ack --service checkout\n\n"
			"The name of the API key is recorded. An alert stays open until the quorum "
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
