// SPDX-License-Identifier: MIT
/* quorate explain: why a monitor has its state, and why an alert opened and closed. */
#include "cli/commands/alert_picture.h"
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "cli/commands/evidence.h"
#include "cli/commands/recipients.h"
#include "proto/base/plural.h"
#include "proto/base/table.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static void print_headline(struct cli *cli, const json_t *x)
{
	const char *state = value_text(x, "state", "?");
	char ago[TEXT_SIZE];

	style_print(cli->out, cli->color, STYLE_BOLD, value_text(x, "monitor.name", "?"));
	fputs(" is ", cli->out);
	style_print(cli->out, cli->color, style_of(state), state);
	if (value_at(x, "since") && !json_is_null(value_at(x, "since")))
		text_printf(cli->out, ", since %s", text_ago(ago, value_text(x, "since", NULL)));
	fputs("\n\n", cli->out);
}

static void print_rule(struct cli *cli, const json_t *rule)
{
	if (value_text(rule, "words", NULL))
		evidence_line(cli, "rule", value_text(rule, "words", NULL));
	else if (rule)
		evidence_printf(cli, "rule",
			"down when %s of %s seats say so, up when %s do; one seat per %s",
			value_text(rule, "down", "?"), value_text(rule, "seats", "?"),
			value_text(rule, "up", "?"), value_text(rule, "domain", "region"));
}

static void print_tally(struct cli *cli, const json_t *tally)
{
	if (json_is_object(tally))
		evidence_printf(cli, "seats", "%s down, %s up, %s warning, %s split, %s absent",
			value_text(tally, "down", "0"), value_text(tally, "up", "0"),
			value_text(tally, "warning", "0"), value_text(tally, "split", "0"),
			value_text(tally, "absent", "0"));
}

static void print_burst(struct cli *cli, const json_t *burst)
{
	int rounds = (int)value_int(burst, "rounds", 0);
	char running[TEXT_SIZE];

	if (!json_is_object(burst))
		return;
	evidence_printf(cli, "confirming", "that it is %s, in %d round%s of checks; running for %s",
		value_text(burst, "goal", "?"), rounds, PLURAL_S(rounds),
		text_duration(running, value_int(burst, "running_ms", 0)));
}

/* Lists probes that could have a seat, but refuse to check this monitor. */
static void print_refusals(struct cli *cli, const json_t *refusals)
{
	const json_t *one;
	size_t i;

	json_array_foreach (refusals, i, one) {
		const char *remedy = value_text(one, "remedy", "");
		evidence_printf(cli, i == 0 ? "refused by" : "", "%s (%s) %s%s%s",
			value_text(one, "probe", "?"), value_text(one, "region", "?"),
			value_text(one, "why", "?"), remedy[0] ? "; remedy: " : "", remedy);
	}
}

/* Says why there is no alert although something is wrong. */
static void print_dismissed(struct cli *cli, const json_t *cases)
{
	const json_t *one;
	size_t i;

	json_array_foreach (cases, i, one)
		evidence_printf(cli, i == 0 ? "quiet" : "",
			"%s was closed manually, and its cause persists: no new alert opens until the cause ends or gets worse",
			json_string_value(one) ? json_string_value(one) : "?");
}

/* Prints the "words" of each member of LIST on a line. */
static void print_words(struct cli *cli, const char *label, const json_t *list)
{
	const json_t *one;
	size_t i;

	json_array_foreach (list, i, one)
		evidence_line(cli, i == 0 ? label : "", value_text(one, "words", NULL));
}

static void print_shared_places(struct cli *cli, const json_t *x)
{
	const json_t *left = value_at(x, "tolerance_left");
	int lying = (int)value_int(left, "lying", 0),
	    broken = (int)value_int(left, "broken_path", 0),
	    silent = (int)value_int(left, "silent", 0);

	print_words(cli, "shared", value_at(x, "shared_places"));
	if (left)
		evidence_printf(cli, "",
			"so it really tolerates %d wrong vote%s, or %d broken path%s and %d silent seat%s",
			lying, PLURAL_S(lying), broken, PLURAL_S(broken), silent, PLURAL_S(silent));
}

/* Says what would change the decision, and what is needed for a change. */
static void print_outlook(struct cli *cli, const json_t *x)
{
	const json_t *outlook = value_at(x, "outlook");
	const char *unheard = value_text(x, "without_news.words", NULL);
	const char *label = json_array_size(outlook) > 0 ? "" : "what if";

	print_words(cli, "what if", outlook);
	evidence_line(cli, label, unheard);
	if (json_array_size(outlook) > 0)
		evidence_line(cli, "", value_text(x, "confirmation", NULL));
}

static void print_page(struct cli *cli, const json_t *x)
{
	print_headline(cli, x);
	evidence_line(cli, "decision", value_text(x, "sentence", value_text(x, "decision", NULL)));
	evidence_line(cli, "waking", value_text(x, "waking", NULL));
	evidence_warn_of_redirect(cli, x);
	evidence_print_diagnosis(cli, x);
	print_rule(cli, value_at(x, "rule"));
	print_shared_places(cli, x);
	print_tally(cli, value_at(x, "tally"));
	evidence_line(cli, "addresses", value_text(x, "different_addresses", NULL));
	print_burst(cli, value_at(x, "burst"));
	evidence_line(cli, "failures", value_text(x, "failures.words", NULL));
	print_words(cli, "unusual", value_at(x, "unusual"));
	print_words(cli, "values", value_at(x, "agreement.findings"));
	evidence_line(cli, "maintenance", value_text(x, "maintenance.words", NULL));
	evidence_line(cli, "mute", value_text(x, "mute.words", NULL));
	print_words(cli, "held back", value_at(x, "holding"));
	print_outlook(cli, x);
	evidence_line(cli, "disputes", value_text(x, "second_opinion.words", NULL));
	evidence_line(cli, "unproven", value_text(x, "unproven.words", NULL));
	print_words(cli, "quarantine", value_at(x, "quarantine"));
	evidence_line(cli, "self-test", value_text(x, "self_test.words", NULL));
	evidence_list(cli, "alerts", value_at(x, "alerts"));
	if (!args_has(cli->args, "audience"))
		recipients_print_of_monitor(cli, cli->args->operand[0]);
	print_dismissed(cli, value_at(x, "closed_by_hand"));
	print_refusals(cli, value_at(x, "refusals"));
	evidence_print_votes(cli, value_at(x, "votes"));
	evidence_print_paths(cli, value_at(x, "paths"));
}

/* ---- an alert */

static void print_seat_words(struct cli *cli, const char *label, const json_t *e)
{
	const json_t *votes = value_at(e, "votes");

	if (json_array_size(votes) == 0)
		return;
	text_printf(cli->out, "\n%s:", label);
	evidence_print_votes(cli, votes);
}

static void print_story(struct cli *cli, const json_t *story)
{
	const json_t *one;
	size_t i;

	json_array_foreach (story, i, one) {
		char local[TEXT_SIZE];
		evidence_printf(cli, i == 0 ? "story" : "", "%s: %s",
			text_local(local, value_text(one, "at", NULL)),
			value_text(one, "words", "?"));
	}
}

static void print_alert_page(struct cli *cli, const json_t *x)
{
	const char *state = value_text(x, "alert.state", "?"),
		   *severity = value_text(x, "alert.severity", "?");

	style_print(cli->out, cli->color, STYLE_BOLD, value_text(x, "alert.case", "?"));
	fputs("  ", cli->out);
	style_print(cli->out, cli->color, style_of(severity), severity);
	text_printf(cli->out, " %s of ", value_text(x, "alert.kind", "?"));
	style_print(cli->out, cli->color, STYLE_BOLD,
		value_text(x, "alert.monitor.name",
			value_text(x, "alert.probe.name",
				value_text(x, "alert.objective.name", "?"))));
	fputs(", ", cli->out);
	style_print(cli->out, cli->color, style_of(state), state);
	fputs("\n\n", cli->out);
	evidence_line(cli, "why", value_text(x, "sentence", NULL));
	evidence_print_diagnosis(cli, value_at(x, "alert"));
	if (value_text(x, "alert.objective.name", NULL))
		evidence_line(cli, value_text(x, "alert.closed_at", NULL) ? "at the end" : "now",
			value_text(x, "alert.reason.text", NULL));
	print_words(cli, "what if", value_at(x, "outlook"));
	cli_print_routing(cli, value_at(x, "alert"));
	if (!args_has(cli->args, "audience"))
		recipients_print_of_alert(cli, cli->args->operand[0]);
	alert_picture_print(cli, value_at(x, "alert"));
	print_story(cli, value_at(x, "story"));
	print_seat_words(cli, "When it opened", value_at(x, "opening"));
	print_seat_words(cli, "When it last changed", value_at(x, "latest"));
	print_seat_words(cli, "When it closed", value_at(x, "closing"));
	evidence_print_paths(cli, value_at(x, "alert.paths"));
}

/* ---- finding out whether the operand is a monitor or an alert */

#define CASE_SIZE 7  /* a case number such as K7F-2QX */
#define ID_SIZE   36 /* of a monitor or alert */

static bool is_case(const char *text)
{
	for (int i = 0; i < CASE_SIZE; i++)
		if (i == 3 ? text[i] != '-' : !isalnum((unsigned char)text[i]))
			return false;
	return text[CASE_SIZE] == '\0';
}

/* Prints the explanation of the operand. Returns 1 if there is no such object, which is reported
 * only with LAST. */
static int explain(struct cli *cli, const struct args *args, const char *kind, bool last,
	void (*print)(struct cli *cli, const json_t *x))
{
	struct client *client = cli_client(cli);
	char *path = client_path("/api/v1/%s/%s/explain?audience=%s&lang=%s", kind,
		args->operand[0], args_value(args, "audience"), args_value(args, "lang"));
	json_t *x = NULL;
	int status = client ? client_request(client, "GET", path, NULL, &x) : -1;

	if (status == 200 && cli->json)
		cli_print_json(cli, x);
	else if (status == 200)
		print(cli, x);
	else if (status != -1 && (status != 404 || last))
		client_print_problem(client, status, x);
	json_decref(x);
	free(path);
	if (status == 404)
		return 1;
	return status == 200 ? 0 : -1;
}

static int command_explain(struct cli *cli, const struct args *args)
{
	const char *name = args->operand[0];
	int failed;

	if (is_case(name)) {
		failed = explain(cli, args, "alerts", false, print_alert_page);
		if (!failed && !cli->json && !args_has(args, "audience"))
			cli_print_deliveries(cli, name);
		if (failed == 1)
			failed = explain(cli, args, "monitors", false, print_page);
	} else {
		failed = explain(cli, args, "monitors", strlen(name) != ID_SIZE, print_page);
		if (failed == 1 && strlen(name) == ID_SIZE)
			failed = explain(cli, args, "alerts", false, print_alert_page);
	}
	if (failed == 1 && (is_case(name) || strlen(name) == ID_SIZE))
		cli_fail(cli, "there is neither an alert nor a monitor '%s'", name);
	return failed ? CLI_FAILED : CLI_OK;
}

/* ---- the command line */

static const struct cli_option explain_options[] = {
	{"audience", 0, "AUDIENCE",
		"operator (default), or customer, which hides probes, people and other tenants"},
	{"lang", 0, "LANG", "the language of the reasons: en (default) or ja"},
	{0},
};

const struct command explain_commands[] = {
	{"explain", NULL, "MONITOR|CASE", 1, 1, .options = explain_options, .run = command_explain,
		.summary = "Explain the state of a monitor, or why an alert opened and closed",
		.details =
			"For a monitor: each vote with its age and whether it counts, the rule, the "
			"decision, what would change it, and what is suppressed until when.\n"
			"For an alert, even a closed one: the votes that opened, changed and closed it, "
			"and the events in between."},
	{0},
};
