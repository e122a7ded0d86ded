// SPDX-License-Identifier: MIT
/* quorate alert list and show: all alerts, and one alert with its evidence. follow.c has the
 * stream. */
#include "cli/commands/alert_picture.h"
#include "cli/commands/cli.h"
#include "cli/commands/evidence.h"
#include "cli/commands/recipients.h"
#include "coordinator/messages/notification_words.h"
#include "proto/alert.h"
#include "proto/base/table.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define LIST_DEFAULT 50

/* What the alert is about, as other commands accept it. MIXED: monitors of several organizations are listed. */
static char *subject_of(const json_t *alert, bool mixed)
{
	const char *monitor = value_text(alert, "monitor.name", NULL);
	const char *organization = value_text(alert, "organization", NULL);

	if (monitor && mixed && organization)
		return mem_printf("%s/%s", organization, monitor);
	return mem_strdup(monitor ? monitor
				  : value_text(alert, "probe.name",
					    value_text(alert, "objective.name",
						    value_text(alert, "probe", NULL))));
}

static void add_row(struct table *t, const json_t *alert, bool mixed, bool on_terminal)
{
	char *subject = subject_of(alert, mixed);
	const char *state = value_text(alert, "state", NULL),
		   *severity = value_text(alert, "severity", NULL);
	char ago[TEXT_SIZE];

	table_add_styled(t, STYLE_BOLD, value_text(alert, "case", NULL));
	if (on_terminal && text_same(state, "acknowledged") &&
		json_is_true(value_at(alert, "seen_by_customer")))
		table_add_styled(t, style_of("open"), "seen by customer");
	else
		table_add_styled(t, style_of(state), state);
	table_add_styled(t, style_of(severity), severity);
	table_add(t, value_text(alert, "kind", NULL));
	table_add(t, subject);
	free(subject);
	table_add(t, text_ago(ago, value_text(alert, "opened_at", NULL)));
	table_add(t, alert_lasted(alert, ago));
	table_add(t, alert_reason_text(alert, value_text(alert, "reason.code", NULL)));
}

void evidence_alerts(struct cli *cli, const json_t *alerts)
{
	static const char *const headers[] = {
		"CASE", "STATE", "SEVERITY", "KIND", "ABOUT", "OPENED", "LASTED", "REASON", NULL};
	struct table *t = table_new(headers);
	bool mixed = cli_are_mixed(alerts), on_terminal = terminal_columns(cli->out) > 0;
	const json_t *alert;
	size_t i;

	json_array_foreach (alerts, i, alert)
		add_row(t, alert, mixed, on_terminal);
	table_print(t, cli->out, cli->color, 0);
}

static void print_list(struct cli *cli, const json_t *list)
{
	evidence_alerts(cli, value_at(list, "items"));
	if (json_array_size(value_at(list, "items")) == 0)
		cli_note(cli, "No alert.");
}

static int command_alert_list(struct cli *cli, const struct args *args)
{
	long max = LIST_DEFAULT;
	char page[TEXT_SIZE];

	if (!cli_read_number(cli, "limit", 100000, &max))
		return CLI_USAGE;
	text_put_number(page, max < 500 ? max : 500);
	json_t *list = cli_list(cli, (size_t)max,
		"GET /alerts?limit=%s&state=%s&kind=%s&monitor=%s&digest=%s", page,
		args_value(args, "state"), args_value(args, "kind"), args_value(args, "monitor"),
		args_value(args, "digest"));
	return cli_show(cli, list, print_list);
}

/* ---- one alert */

static void print_headline(struct cli *cli, const json_t *alert)
{
	const char *severity = value_text(alert, "severity", "?"),
		   *state = value_text(alert, "state", "?");

	style_print(cli->out, cli->color, STYLE_BOLD, value_text(alert, "case", "?"));
	fputs("  ", cli->out);
	style_print(cli->out, cli->color, style_of(severity), severity);
	fputs(" ", cli->out);
	style_print(cli->out, cli->color, STYLE_BOLD, value_text(alert, "kind", "?"));
	fputs(", ", cli->out);
	style_print(cli->out, cli->color, style_of(state), state);
	fputs("\n\n", cli->out);
}

static void print_subject(struct cli *cli, const json_t *alert)
{
	const json_t *monitor = value_at(alert, "monitor"), *probe = value_at(alert, "probe");

	if (json_is_object(monitor)) {
		const char *target =
			value_text(monitor, "target", NULL) ? evidence_target(cli, monitor) : "";

		evidence_printf(cli, "monitor", "%s  (%s%s%s)", value_text(monitor, "name", "?"),
			value_text(monitor, "type", ""), target ? " " : "", target ? target : "");
		evidence_line(cli, "service", value_text(monitor, "service", NULL));
		evidence_line(cli, "memo", value_text(monitor, "memo", NULL));
	}
	if (json_is_object(probe))
		evidence_printf(cli, "probe", "%s  (%s)", value_text(probe, "name", "?"),
			value_text(probe, "region", "?"));
	if (json_is_string(probe))
		evidence_line(cli, "probe", json_string_value(probe));
}

/* Prints, for example, "2026-11-21 18:31  (2 min ago), by anna". */
static void print_act(struct cli *cli, const json_t *alert, const char *label, const char *at_path,
	const char *by_path)
{
	const char *at = value_text(alert, at_path, NULL),
		   *by = by_path ? value_text(alert, by_path, NULL) : NULL;
	char local[TEXT_SIZE], ago[TEXT_SIZE];

	if (at)
		evidence_printf(cli, label, "%s  (%s)%s%s", text_local(local, at),
			text_ago(ago, at), by ? ", by " : "", by ? by : "");
}

static void print_comments(struct cli *cli, const json_t *comments)
{
	const json_t *one;
	size_t i;

	json_array_foreach (comments, i, one) {
		char local[TEXT_SIZE];
		evidence_printf(cli, i == 0 ? "comments" : "", "%s  %s: %s",
			text_local(local, value_text(one, "at", NULL)), value_text(one, "by", "?"),
			value_text(one, "text", ""));
	}
}

void cli_print_routing(struct cli *cli, const json_t *alert)
{
	const char *muted_until = value_text(alert, "muted_until", NULL);
	char text[TEXT_SIZE];

	if (json_is_true(value_at(alert, "reaches_nobody")))
		evidence_line(
			cli, "routing", "nobody is notified: no route leads to a channel for it");
	if (json_is_true(value_at(alert, "follows_outages")))
		evidence_line(cli, "routing",
			"no escalation: its outages are acknowledged, muted or in maintenance");
	if (value_text(alert, "delayed_until", NULL))
		evidence_printf(cli, "routing",
			"it is regional: people are notified if it lasts until %s",
			text_local(text, value_text(alert, "delayed_until", NULL)));
	if (muted_until)
		evidence_line(cli, "muted until", text_local(text, muted_until));
}

static void print_page(struct cli *cli, const json_t *alert)
{
	char lasted[TEXT_SIZE];
	struct alert decoded;

	(void)alert_decode(alert, &decoded);
	print_headline(cli, alert);
	print_subject(cli, alert);
	if (value_at(alert, "reason.code"))
		evidence_printf(cli, "reason", "%s  (%s)", alert_reason_text(alert, "?"),
			value_text(alert, "reason.code", "?"));
	evidence_print_diagnosis(cli, alert);
	print_act(cli, alert, "began", "started_at", NULL);
	print_act(cli, alert, "opened", "opened_at", NULL);
	print_act(cli, alert, "reminded", "reminded_at", NULL);
	print_act(cli, alert, "taken", "acknowledged_at", "acknowledged_by");
	print_act(cli, alert, "ended", "ended_at", NULL);
	print_act(cli, alert, "closed", "closed_at", "closed_by");
	print_act(cli, alert, "reopened", "reopened_at", "reopened_by");
	evidence_line(cli, "because", notification_closed_because(&decoded, NOTIFICATION_ENGLISH));
	evidence_line(cli, "lasted", alert_lasted(alert, lasted));
	print_comments(cli, value_at(alert, "comments"));
	if (alert_traits(decoded.kind)->counts_down)
		evidence_print_quorum(cli, value_at(alert, "quorum"));
	evidence_print_observed(cli, value_at(alert, "observed"));
	alert_picture_print(cli, alert);
	evidence_members(cli, "labels", value_at(alert, "labels"));
	evidence_list(cli, "monitors", value_at(alert, "monitors"));
	cli_print_routing(cli, alert);
	recipients_print_of_alert(cli, cli->args->operand[0]);
	evidence_list(cli, "holds back", value_at(alert, "holds_back"));
	evidence_line(cli, "page", value_text(alert, "url", NULL));
	evidence_print_votes(cli, value_at(alert, "votes"));
	evidence_print_paths(cli, value_at(alert, "paths"));
	cli_print_deliveries(cli, cli->args->operand[0]);
	alert_clear(&decoded);
}

/* ---- the command line */

static const struct cli_option alert_list_options[] = {
	{"state", 0, "STATE", "open or closed; default: both"},
	{"kind", 0, "KIND", "only alerts of this kind: " ALERT_KIND_NAMES},
	{"monitor", 0, "MONITOR", "only alerts of this monitor: its ID, external_id or name"},
	{"digest", 0, "ID", "only the alerts of a digest: the ID in its link"},
	{"limit", 0, "N", "show the newest N; default: 50"},
	{0},
};

const struct command alert_commands[] = {
	{"alert", "list", .options = alert_list_options, .run = command_alert_list,
		.summary = "List alerts, newest first"},
	{"alert", "show", "CASE", 1, 1, .call = "GET /alerts/%s", .print = print_page,
		.summary = "Show an alert with its evidence"},
	{"alert", "picture", "CASE FILE", 2, 2, .run = command_alert_picture,
		.summary = "Save the screenshot of an alert about a browser monitor"},
	{0},
};
