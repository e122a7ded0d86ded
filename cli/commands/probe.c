// SPDX-License-Identifier: MIT
/* quorate probe: registers probes, and shows how they are. */
#include "cli/commands/cli.h"
#include "cli/commands/probe_losses.h"
#include "cli/commands/region.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include "proto/joinstring.h"
#include "proto/policy.h"

#include <stdlib.h>
#include <string.h>

/* Such a line works for a probe on the coordinator's own machine only. */
static void warn_of_loopback(struct cli *cli, const char *line)
{
	struct problems problems = {0};
	struct join_string join;
	bool near = join_string_decode(line, strlen(line), &join, &problems) == 0 &&
		    join.addresses.n > 0;

	for (size_t i = 0; near && i < join.addresses.n; i++)
		near = policy_host_is_loopback(join.addresses.item[i]);
	if (near)
		cli_note(cli,
			"\n"
			"Warning: this join string points to %s, so it works only on the coordinator's machine.\n"
			"For other machines, set the coordinator's public address in coordinator.yml:\n"
			"  door: {addresses: [HOST:PORT]}\n"
			"then run 'systemctl reload quorate-coordinator', and 'quorate probe token' for a new join string.",
			join.addresses.item[0]);
	join_string_clear(&join);
}

/* Prints the join string alone to OUT, and an explanation to ERR. */
static int print_join(struct cli *cli, const json_t *answer, const char *name, const char *save)
{
	int status = cli_print_secret(cli, value_text(answer, "join", NULL), save);

	cli_print_warnings(cli, NULL, answer);
	if (status != CLI_OK)
		return status;
	if (save)
		cli_note(cli,
			"The join string of probe %s is in %s, readable by its owner only. On the "
			"probe's machine:\n"
			"  quorate-probe join <%s",
			name, save, save);
	else
		cli_note(cli,
			"\n"
			"This join string lets one host join as probe %s. It works once, and expires. On the probe's machine\n"
			"'quorate-probe join' reads it from standard input.",
			name);
	warn_of_loopback(cli, value_text(answer, "join", ""));
	return CLI_OK;
}

/* Prints the token alone to OUT, and what to do with it to ERR. So `quorate probe add … >file`
 * saves exactly the token. */
static int print_token(struct cli *cli, const json_t *answer, const char *name, const char *save)
{
	const char *token = value_text(answer, "token", NULL);
	int status;

	if (!token)
		return cli_fail(cli, "the coordinator's response has no token");
	if (args_has(cli->args, "valid") && !value_text(answer, "join", NULL))
		cli_no_effect(cli,
			"--valid has no effect: this coordinator issues tokens, which do not expire");
	if (cli->json && !save)
		return cli_print_json(cli, answer);
	if (value_text(answer, "join", NULL))
		return print_join(cli, answer, name, save);
	status = cli_print_secret(cli, token, save);
	if (status != CLI_OK)
		return status;
	if (save)
		cli_note(cli, "The token of probe %s is in %s, readable by its owner only.", name,
			save);
	else
		cli_note(cli,
			"\n"
			"This is the token of probe %s, shown only once. On the probe's machine, put it into a\n"
			"file that only the probe can read (mode 0600).",
			name);
	cli_note(cli,
		"The probe's configuration needs:\n"
		"  name: %s\n"
		"  token_file: %s\n"
		"and then: quorate-probe -c FILE",
		name, save ? save : "(that file)");
	return CLI_OK;
}

static int command_probe_drain(struct cli *cli, const struct args *args)
{
	json_t *probe = cli_call(cli, NULL, "POST /probes/%s/drain", args->operand[0]);

	if (!probe)
		return CLI_FAILED;
	const json_t *seat = value_at(probe, "lose_seat"), *checks = value_at(probe, "lose_checks");
	bool is_replaced = value_int(seat, "count", 0) == 0 && value_int(checks, "count", 0) == 0;

	if (cli->json)
		cli_print_json(cli, probe);
	cli_note(cli, "Probe %s is drained: %s", args->operand[0],
		is_replaced
			? "its seats go to others. Stop it now, or 'quorate probe undrain' it."
			: "while it runs, it keeps voting where no other probe can replace it.");
	probe_losses_note(cli, "When it stops", probe);
	return cli_finish(probe);
}

static int command_probe_revoke(struct cli *cli, const struct args *args)
{
	json_t *probe = cli_call(cli, NULL, "POST /probes/%s/revoke", args->operand[0]);

	if (!probe)
		return CLI_FAILED;
	if (cli->json)
		cli_print_json(cli, probe);
	cli_note(cli,
		"Probe %s is revoked: its token and its join string are no longer valid. 'quorate probe token' lets it join again.",
		args->operand[0]);
	probe_losses_note(cli, "Until it joins again", probe);
	return cli_finish(probe);
}

static int command_probe_remove(struct cli *cli, const struct args *args)
{
	return probe_losses_remove(
		cli, client_path("/api/v1/probes/%s?losses=true", args->operand[0]));
}

static int command_probe_add(struct cli *cli, const struct args *args)
{
	const char *region = args_value(args, "region"), *name = args->operand[0];

	if (!region)
		return cli_usage(cli,
			"probe add: --region is missing: the location of the probe ('quorate region list')");
	json_t *body = json_pack("{s:s, s:s, s:s*, s:s*}", "name", name, "region", region,
		"provider", args_value(args, "provider"), "organization", args_value(args, "org"));
	json_t *answer = cli_call(cli, body, "POST /probes?valid=%s", args_value(args, "valid"));
	int status = answer ? print_token(cli, answer, name, args_value(args, "save")) : CLI_FAILED;
	if (status == CLI_OK && !cli->json && !args_has(args, "org"))
		region_note_probe(cli, region);
	json_decref(answer);
	return status;
}

static int command_probe_token(struct cli *cli, const struct args *args)
{
	const char *name = args->operand[0];
	json_t *answer = cli_call(
		cli, NULL, "POST /probes/%s/token?valid=%s", name, args_value(args, "valid"));
	int status = answer ? print_token(cli, answer, name, args_value(args, "save")) : CLI_FAILED;

	probe_losses_note(cli, "Until it joins again", answer);
	json_decref(answer);
	return status;
}

static void add_row(struct table *t, const json_t *probe)
{
	const char *standing = value_text(probe, "standing", NULL);

	table_add(t, value_text(probe, "name", NULL));
	table_add(t, value_text(probe, "region", NULL));
	table_add(t, value_text(probe, "organization", "all"));
	table_add_styled(t, style_of(standing), standing);
	table_add_ago(t, value_text(probe, "heard_at", NULL));
	table_add(t, value_text(probe, "monitors", NULL));
	table_add(t, value_text(probe, "software", NULL));
	table_add(t, value_text(probe, "address", NULL));
}

static const char *const columns[] = {
	"NAME", "REGION", "SERVES", "STANDING", "HEARD", ">MONITORS", "SOFTWARE", "ADDRESS", NULL};

/* ---- the command line */

static const struct cli_option probe_add_options[] = {
	{"region", 0, "REGION", "the region of the probe (required)"},
	{"provider", 0, "TEXT", "the network provider; default: that of the region"},
	{"org", 0, "ORG", "make it private to this organization, permanently; default: shared"},
	{"valid", 0, "DURATION", "lifetime of the join string; default: 1h"},
	{"save", 0, "FILE",
		"write the join string or token to the new FILE (0600) instead of printing it"},
	{0},
};

static const struct cli_option probe_token_options[] = {
	{"valid", 0, "DURATION", "lifetime of the join string; default: 1h"},
	{"save", 0, "FILE",
		"write the join string or token to the new FILE (0600) instead of printing it"},
	{0},
};

// clang-format off
const struct command probe_commands[] = {
	{"probe", "add", "NAME", 1, 1, .options = probe_add_options, .run = command_probe_add,
		.summary = "Register a probe and print its join string",
		.details = "A coordinator without a TLS port (door) returns a token for the probe's token_file instead."},
	{"probe", "list", .call = "GET /probes", .columns = columns, .add_row = add_row,
		.empty = "No probe is registered yet: quorate probe add NAME --region REGION",
		.summary = "List probes and their health",
		.details = "ADDRESS is the one from which the probe connects to the coordinator; only keys that may manage probes get it. "
			"Checks can leave by another address, for example over IPv6 or a proxy."},
	{"probe", "token", "PROBE", 1, 1, .options = probe_token_options, .run = command_probe_token,
		.summary = "Issue a new join string; the old token and its session are revoked"},
	{"probe", "revoke", "PROBE", 1, 1, .run = command_probe_revoke,
		.summary = "Revoke a probe's token and discard its votes; it stays registered",
		.details = "'quorate probe token PROBE' prints a new join string."},
	{"probe", "drain", "PROBE", 1, 1, .run = command_probe_drain,
		.summary = "Take a probe out of service; other probes take over its checks where they can"},
	{"probe", "undrain", "PROBE", 1, 1, .call = "POST /probes/%s/undrain", .done = "Probe %s is in service again.",
		.summary = "Return a drained probe to service"},
	{"probe", "remove", "PROBE", 1, 1, .run = command_probe_remove, .call = "DELETE /probes/%s",
		.done = "Probe %s is removed; its token is no longer valid.", .summary = "Remove a probe and revoke its token"},
	{0},
};
// clang-format on
