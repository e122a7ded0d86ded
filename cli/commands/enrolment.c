// SPDX-License-Identifier: MIT
/* quorate enrolment: keys with which probes register themselves. */
#include "cli/commands/cli.h"
#include "cli/commands/enrolment.h"
#include "cli/commands/probe_losses.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* A malformed value is sent as a string, so that the coordinator's error lists what is accepted. */
static json_t *number_json(const char *text)
{
	char *end;
	long long n = strtoll(text, &end, 10);

	return end != text && !*end ? json_integer(n) : json_string(text);
}

static int print_created(struct cli *cli, const json_t *key, const char *save)
{
	const char *line = value_text(key, "join", NULL);
	int status;

	if (!line)
		return cli_fail(cli, "the coordinator's response has no enrolment key");
	if (cli->json && !save)
		return cli_print_json(cli, key);
	status = cli_print_secret(cli, line, save);
	cli_print_warnings(cli, NULL, key);
	if (status == CLI_OK)
		cli_note(cli,
			"The key is shown only once. A quorate-probe that has it in the environment variable\n"
			"QUORATE_JOIN enrols in region %s. To revoke it: quorate enrolment revoke %s",
			value_text(key, "region", "?"), value_text(key, "name", "?"));
	return status;
}

static int command_enrolment_create(struct cli *cli, const struct args *args)
{
	const char *region = args_value(args, "region"), *most = args_value(args, "max-probes"),
		   *expires = args_value(args, "expires");
	json_t *body;

	if (!region)
		return cli_usage(cli,
			"enrolment create: --region is missing: the region of the probes ('quorate region list')");
	body = json_pack("{s:s, s:s, s:s*, s:s*}", "name", args->operand[0], "region", region,
		"organization", args_value(args, "org"), "remove_after",
		args_value(args, "remove-after"));
	if (!body || (most && json_object_set_new(body, "max_probes", number_json(most))) ||
		(expires && json_object_set_new(body, "expires_at", cli_expiry_json(expires)))) {
		json_decref(body);
		return cli_usage(cli, "enrolment create: an argument is not valid UTF-8");
	}
	json_t *key = cli_call(cli, body, "POST /enrolment-keys");
	int status = key ? print_created(cli, key, args_value(args, "save")) : CLI_FAILED;
	json_decref(key);
	return status;
}

static int command_enrolment_revoke(struct cli *cli, const struct args *args UNUSED)
{
	return probe_losses_remove(cli, client_path("/api/v1/enrolment-keys?losses=true"));
}

static void add_row(struct table *t, const json_t *key)
{
	table_add(t, value_text(key, "name", NULL));
	table_add(t, value_text(key, "region", NULL));
	table_add(t, value_text(key, "organization", "all"));
	table_add(t, value_text(key, "probes", NULL));
	table_add(t, value_text(key, "max_probes", NULL));
	table_add_local(t, value_text(key, "expires_at", NULL));
	table_add(t, value_text(key, "by", NULL));
}

static const char *const columns[] = {
	"NAME", "REGION", "SERVES", ">PROBES", ">LIMIT", "EXPIRES", "BY", NULL};

static const struct cli_option create_options[] = {
	{"region", 0, "REGION", "the region of its probes (required)"},
	{"org", 0, "ORG", "make its probes private to this organization; default: as the region"},
	{"max-probes", 0, "N", "probes that can be enrolled at the same time; default: 20"},
	{"remove-after", 0, "DURATION", "remove a probe that is silent for this long; default: 5m"},
	{"expires", 0, "TIME", "no probe can enrol after this time or duration; default: never"},
	{"save", 0, "FILE", "write the key to the new FILE (0600) instead of printing it"},
	{0},
};

const struct command enrolment_commands[] = {
	{"enrolment", "create", "NAME", 1, 1, .options = create_options,
		.run = command_enrolment_create,
		.summary = "Create a key with which probes register themselves",
		.details =
			"Such probes need no disk, and leave without an alert. Together they have one seat."},
	{"enrolment", "list", .call = "GET /enrolment-keys", .columns = columns, .add_row = add_row,
		.empty = "There is no enrolment key: quorate enrolment create NAME --region REGION",
		.summary = "List enrolment keys"},
	{"enrolment", "revoke", "NAME", 1, 1, .run = command_enrolment_revoke,
		.call = "DELETE /enrolment-keys/%s",
		.done = "Enrolment key %s is revoked, and its probes are removed.",
		.summary = "Revoke an enrolment key and remove its probes"},
	{0},
};
