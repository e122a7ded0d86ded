// SPDX-License-Identifier: MIT
/* quorate probe show: the health of a probe, and what it has reported about itself. */
#include "cli/commands/cli.h"
#include "cli/commands/evidence.h"
#include "cli/commands/reload_notes.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void print_buffered_results(struct cli *cli, const json_t *probe)
{
	const char *error = value_text(probe, "spool_error", NULL);

	evidence_printf(cli, "results", "%lld buffered on the probe, %lld dropped%s%.300s",
		(long long)value_int(probe, "spooled", 0),
		(long long)value_int(probe, "dropped", 0),
		error ? "; its disk cannot keep them: " : "", error ? error : "");
}

static void print_limits(struct cli *cli, const json_t *probe)
{
	int64_t held_ms = value_int(probe, "held_back_ms", 0);
	char text[TEXT_SIZE];

	if (held_ms == 0 && value_int(probe, "refused_messages", 0) == 0)
		evidence_line(cli, "limits", "kept");
	else
		evidence_printf(cli, "limits", "%s for %s in total; %lld messages rejected",
			json_is_true(value_at(probe, "held_back")) ? "held back now, and"
								   : "held back",
			text_duration(text, held_ms),
			(long long)value_int(probe, "refused_messages", 0));
}

static void print_self_test(struct cli *cli, const json_t *probe)
{
	const char *state = value_text(probe, "self_test", "not_judged");
	const char *words =
		strcmp(state, "failed") == 0 ? "failed: its anchors or name servers do not "
					       "respond; run 'quorate-probe doctor' on it"
		: strcmp(state, "ok") == 0
			? "ok"
			: "not run: fewer than three anchors of an address family in its probe.yml, or none could be checked yet, and no working control query";

	evidence_line(cli, "self-test", words);
}

/* ---- what the probe has reported about itself */

static void print_line(struct cli *cli, const char *label, const char *text)
{
	fprintf(cli->out, "%-16s", label);
	text_print(cli->out, text);
	fputc('\n', cli->out);
}

/* Prints a list. OTHERWISE is printed if it is empty. */
static void print_list(
	struct cli *cli, const char *label, const json_t *list, const char *otherwise)
{
	char *all = value_join(list, ", ");

	print_line(cli, label, json_array_size(list) > 0 ? all : otherwise);
	free(all);
}

static void print_number(
	struct cli *cli, const char *label, const json_t *x, const char *member, const char *unit)
{
	int64_t n = value_int(x, member, -1);
	char text[TEXT_SIZE];

	snprintf(text, sizeof(text), "%lld %s", (long long)n, unit);
	print_line(cli, label, n < 0 ? "not reported" : text);
}

static void print_announced(struct cli *cli, const json_t *x)
{
	bool v4 = member_is_true(x, "ipv4"), v6 = member_is_true(x, "ipv6");
	char text[TEXT_SIZE];

	print_line(cli, "network", v4 && v6 ? "IPv4, IPv6" : v4 ? "IPv4" : v6 ? "IPv6" : "none");
	print_line(cli, "pings", member_is_true(x, "icmp") ? "yes" : "no");
	if (value_int(x, "browser_checks_per_minute", 0) > 0)
		print_number(cli, "browser", x, "browser_checks_per_minute", "checks per minute");
	else
		print_line(cli, "browser", "no");
	print_list(cli, "types", value_at(x, "types"), "all");
	print_list(cli, "methods", value_at(x, "methods"), "all");
	print_list(cli, "ports", value_at(x, "ports"), "all");
	print_list(cli, "allow", value_at(x, "allow"), "public addresses only");
	print_list(cli, "organizations", value_at(x, "organizations"), "all");
	print_line(cli, "min_interval", text_duration(text, value_int(x, "min_interval_ms", 0)));
	print_number(cli, "per_second", x, "per_second", "checks in total");
	print_number(cli, "per_destination", x, "per_destination", "checks per second");
	print_number(cli, "body_max", x, "body_max_bytes", "bytes");
}

static void print_probe(struct cli *cli, const json_t *probe)
{
	const json_t *announced = value_at(probe, "capabilities");
	char text[TEXT_SIZE];

	evidence_line(cli, "name", value_text(probe, "name", NULL));
	evidence_line(cli, "region", value_text(probe, "region", NULL));
	evidence_line(cli, "serves", value_text(probe, "organization", "all organizations"));
	evidence_line(cli, "standing", value_text(probe, "standing", NULL));
	evidence_line(cli, "because", value_text(probe, "excluded_because", NULL));
	evidence_line(cli, "heard", text_ago(text, value_text(probe, "heard_at", NULL)));
	evidence_line(cli, "software", value_text(probe, "software", "-"));
	evidence_line(cli, "monitors", value_text(probe, "monitors", NULL));
	print_buffered_results(cli, probe);
	print_limits(cli, probe);
	print_self_test(cli, probe);
	reload_notes_print(cli, "probe", NULL, value_at(probe, "reload"));
	if (!json_is_object(announced)) {
		fputs("\nIt has not reported its capabilities yet.\n", cli->out);
		return;
	}
	text_printf(cli->out, "\nIts machine and its probe.yml, as reported %s (read-only):\n\n",
		text_ago(text, value_text(probe, "announced_at", NULL)));
	print_announced(cli, announced);
}

/* ---- the command line */

const struct command probe_show_commands[] = {
	{"probe", "show", "PROBE", 1, 1, .call = "GET /probes/%s", .print = print_probe,
		.summary = "Show the health, capabilities and restrictions of a probe"},
	{0},
};
