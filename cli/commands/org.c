// SPDX-License-Identifier: MIT
/* quorate org: organizations, which isolate monitors from each other. */
#include "cli/commands/change.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void set_contacts(json_t *body, const struct args *args)
{
	json_t *contacts = json_array();
	const char *text;

	for (int i = 0; (text = args_nth(args, "contact", i)); i++)
		if (*text)
			json_array_append_new(contacts, json_string(text));
	if (args_value(args, "contact"))
		json_object_set(body, "contacts", contacts);
	json_decref(contacts);
}

/* Parses NAME=NUMBER; without a number, the default quota applies again. The coordinator validates
 * the name. */
static int set_quota(struct cli *cli, json_t *body, const char *text)
{
	const char *equal = strchr(text, '=');
	char *end;
	long long n;

	if (!equal)
		return cli_usage(
			cli, "--quota: '%s' is not NAME=NUMBER; for example monitors=500", text);
	n = strtoll(equal + 1, &end, 10);
	if (*end)
		return cli_usage(cli, "--quota: '%s' is not a whole number", equal + 1);
	json_t *quotas = member_or_add(body, "quotas", json_object);
	if (equal[1])
		json_object_setn_new(quotas, text, (size_t)(equal - text), json_integer(n));
	else
		json_object_deln(quotas, text, (size_t)(equal - text));
	return 0;
}

static int set_defaults(struct cli *cli, json_t *body, const char *path)
{
	struct yaml_doc *doc;
	struct yaml_error error;
	const json_t *inner;

	if (!path)
		return 0;
	if (!*path) {
		json_object_del(body, "defaults");
		return 0;
	}
	if (yaml_load_file(path, &doc, &error) == -1)
		return cli_usage(cli, "%s:%d: %s", path, error.line, error.message);
	inner = json_object_get(yaml_root(doc), "defaults");
	json_object_set(body, "defaults", inner ? (json_t *)(uintptr_t)inner : yaml_root(doc));
	yaml_doc_free(doc);
	return 0;
}

/* Adds the values of the options to BODY. Returns -1 after printing an error. */
static int read_options(struct cli *cli, const struct args *args, json_t *body)
{
	const char *text;

	cli_set_text(body, "title", args, "title");
	cli_set_text(body, "language", args, "language");
	/* An empty zone removes it, whereas an omitted one stays. */
	if ((text = args_value(args, "zone")))
		json_object_set_new(body, "time_zone", json_string(text));
	set_contacts(body, args);
	if (args_value(args, "people-days"))
		json_object_set_new(
			body, "people_days", json_integer(atoll(args_value(args, "people-days"))));
	for (int i = 0; (text = args_nth(args, "quota", i)); i++)
		if (set_quota(cli, body, text) != 0)
			return -1;
	return set_defaults(cli, body, args_value(args, "defaults")) == 0 ? 0 : -1;
}

static int command_org_add(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "name", args->operand[0]);

	if (read_options(cli, args, body) == -1) {
		json_decref(body);
		return CLI_USAGE;
	}
	json_t *response = cli_call(cli, body, "POST /organizations");

	cli_print_warnings(cli, args->operand[0], response);
	return cli_confirm(cli, response, "Organization %s is registered.", args->operand[0]);
}

static int set_cb(struct cli *cli, json_t *organization, void *arg UNUSED)
{
	return read_options(cli, cli->args, organization) == -1 ? CLI_USAGE : CLI_OK;
}

static int command_org_set(struct cli *cli, const struct args *args UNUSED)
{
	return change_run(cli, &(struct cli_change){.apply = set_cb, .creates = true});
}

/* "2 down", or "all up" */
static void add_worst(struct table *t, const json_t *organization)
{
	const char *state = value_text(organization, "worst.state", NULL);

	if (!state || strcmp(state, "up") == 0)
		table_add(t, state ? "all up" : NULL);
	else
		table_printf(
			t, "%" PRId64 " %s", value_int(organization, "worst.monitors", 0), state);
}

/* "143", or "143, before 120" with the highest number of the month before. */
static void add_monitors(struct table *t, const json_t *organization)
{
	const json_t *months = value_at(organization, "months");
	size_t n = json_array_size(months);
	int64_t now = value_int(organization, "monitors", 0),
		before = n > 1 ? value_int(json_array_get(months, n - 2), "monitors", 0) : now;
	char *text = before == now ? mem_printf("%" PRId64, now)
				   : mem_printf("%" PRId64 ", before %" PRId64, now, before);

	table_add(t, text);
	free(text);
}

static void add_keys(struct table *t, const json_t *organization)
{
	int64_t keys = value_int(organization, "keys", 0),
		unused = value_int(organization, "unused_keys", 0);
	char *text = unused > 0 ? mem_printf("%" PRId64 ", %" PRId64 " unused", keys, unused)
				: mem_printf("%" PRId64, keys);

	table_add(t, text);
	free(text);
}

static const char *const columns[] = {
	"NAME", "TITLE", "WORST", "SINCE", "MONITORS", "PROBES", "KEYS", NULL};

static void add_row(struct table *t, const json_t *o)
{
	table_add(t, value_text(o, "name", NULL));
	table_add(t, value_text(o, "title", NULL));
	add_worst(t, o);
	table_add_ago(t, value_text(o, "worst.since", NULL));
	add_monitors(t, o);
	table_add(t, value_text(o, "probes", "0"));
	add_keys(t, o);
}

static const char *const removed_columns[] = {"NAME", "ORIGINAL NAME", "UNTIL", "HISTORY", NULL};

static void add_removed_row(struct table *t, const json_t *o)
{
	table_add(t, value_text(o, "name", NULL));
	table_add(t, value_text(o, "original_name", NULL));
	table_add_local(t, value_text(o, "until", NULL));
	table_add(t, json_is_true(value_at(o, "purging")) ? "being purged" : "stored");
}

static int command_org_list(struct cli *cli, const struct args *args)
{
	static const struct command present = {
		.call = "GET /organizations", .columns = columns, .add_row = add_row};
	static const struct command removed = {.call = "GET /organizations?removed=true",
		.columns = removed_columns,
		.add_row = add_removed_row};

	return plain_run(cli, args_has(args, "removed") ? &removed : &present, args);
}

static int command_org_remove(struct cli *cli, const struct args *args)
{
	static const struct command keep = {
		.call = "DELETE /organizations/%s", .done = "Organization %s is removed."};
	static const struct command purge = {.call = "DELETE /organizations/%s?purge=true",
		.done = "Organization %s is removed. 'quorate org list --removed' shows it until its history is deleted."};

	return plain_run(cli, args_has(args, "purge") ? &purge : &keep, args);
}

/* ---- the command line */

static const struct cli_option list_options[] = {
	{"removed", 0, NULL, "list the removed organizations whose history is stored"},
	{0},
};

static const struct cli_option remove_options[] = {
	{"purge", 0, NULL, "also delete its history; the organization may be removed already"},
	{0},
};

static const struct cli_option org_options[] = {
	{"title", 0, "TEXT", "display name, for example 'ACME Ltd.'"},
	{"language", 0, "LANG", "the language of its explanations: en (default) or ja"},
	{"zone", 0, "ZONE", "its time zone, for example Asia/Tokyo; default: that of 'default'"},
	{"contact", 0, "TEXT", "a contact: name, address or phone number; may be repeated"},
	{"people-days", 0, "N",
		"retention in days of comments and names in closed alerts, and of the audit log"},
	{"quota", 0, "NAME=N", "override a quota, for example monitors=500; may be repeated"},
	{"defaults", 0, "FILE", "a YAML file with defaults for its monitors"},
	{0},
};

const struct command org_commands[] = {
	{"org", "add", "NAME", 1, 1, .options = org_options, .run = command_org_add,
		.summary = "Create an organization",
		.details = "Once an organization exists, unknown organization names are rejected."},
	{"org", "list", .options = list_options, .run = command_org_list,
		.summary = "List organizations with their worst state, monitors, probes and keys"},
	{"org", "show", "NAME", 1, 1, .call = "GET /organizations/%s", .print = cli_print_yaml,
		.summary = "Show the settings of an organization"},
	{"org", "set", "NAME", 1, 1, .options = org_options, .call = "PUT /organizations/%s",
		.run = command_org_set,
		.summary = "Change an organization, creating it if necessary",
		.details = "An empty value removes a setting: --title ''."},
	{"org", "edit", "NAME", 1, 1, .call = "PUT /organizations/%s", .run = edit_run,
		.summary = "Edit an organization in your editor"},
	{"org", "remove", "NAME", 1, 1, .options = remove_options, .run = command_org_remove,
		.summary = "Remove an organization that has no monitors, probes or keys"},
	{0},
};
