// SPDX-License-Identifier: MIT
/* quorate key: API keys. A secret is shown once, when the key is made, and is never an argument. */
#include "cli/commands/cli.h"
#include "proto/base/nearest.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_MAX 1024 /* number of names among which a similar one is searched */

/* Adds all values of OPTION to BODY as MEMBER; none: nothing. */
static void add_all(json_t *body, const char *member, const struct args *args, const char *option)
{
	const char *text;

	for (int i = 0; (text = args_nth(args, option, i)); i++)
		json_array_append_new(member_or_add(body, member, json_array), json_string(text));
}

static json_t *request(const struct args *args)
{
	json_t *body = json_pack("{s:s, s:s*, s:s*, s:s*, s:s*}", "name", args->operand[0], "role",
		args_value(args, "role"), "owner", args_value(args, "owner"), "purpose",
		args_value(args, "purpose"), "user", args_value(args, "user"));

	if (args_nth(args, "org", 1))
		add_all(body, "organizations", args, "org");
	else if (args_value(args, "org"))
		json_object_set_new(body, "organization", json_string(args_value(args, "org")));
	add_all(body, "networks", args, "network");
	if (args_value(args, "expires"))
		json_object_set_new(
			body, "expires_at", cli_expiry_json(args_value(args, "expires")));
	return body;
}

static int command_key_add(struct cli *cli, const struct args *args)
{
	const char *save = args_value(args, "save"), *secret;
	json_t *answer = cli_call(cli, request(args), "POST /keys");
	int status;

	if (!answer)
		return CLI_FAILED;
	cli_print_warnings(cli, NULL, answer);
	secret = value_text(answer, "secret", value_text(answer, "key", NULL));
	if (!secret) {
		status = cli_fail(cli, "the coordinator's response has no key");
	} else if (cli->json && !save) {
		status = cli_print_json(cli, answer);
	} else {
		status = cli_print_secret(cli, secret, save);
		if (status == CLI_OK)
			cli_note(cli, "The key is shown only once%s%s. Its role is %s.",
				save ? "; it is in " : "", save ? save : "",
				value_text(answer, "role", "viewer"));
	}
	json_decref(answer);
	return status;
}

/* "acme", "3 organizations", "all" */
static void add_sees(struct table *t, const json_t *key)
{
	size_t n = json_array_size(value_at(key, "organizations"));
	char *several = mem_printf("%zu organizations", n);

	table_add(t, n > 1 ? several : value_text(key, "organization", "all"));
	free(several);
}

static const char *const columns[] = {
	"NAME", "ROLE", "SEES", "OWNER", "USED", "EXPIRES", "ID", NULL};

static void add_row(struct table *t, const json_t *key)
{
	table_add(t, value_text(key, "name", NULL));
	table_add(t, value_text(key, "role", NULL));
	add_sees(t, key);
	table_add(t, value_text(key, "owner", "-"));
	table_add_ago(t, value_text(key, "used_at", NULL));
	table_add_ago(t, value_text(key, "expires_at", NULL));
	table_add(t, value_text(key, "id", NULL));
}

/* Finds the id of a key by its id or name. A name is accepted only if a single key has it. Returns
 * a new text, or NULL after saying why. IS_FIRST: it is the key that the coordinator has created. */
static char *find_id(struct cli *cli, const char *name, bool *is_first)
{
	const char *near, *names[NAMES_MAX];
	json_t *list = cli_list(cli, 0, "GET /keys"), *key;
	char *found = NULL;
	int matches = 0;
	size_t i;

	if (!list)
		return NULL;
	json_array_foreach (value_at(list, "items"), i, key) {
		const char *id = value_text(key, "id", "");
		if (i < NAMES_MAX)
			names[i] = value_text(key, "name", "");
		if (strcmp(id, name) != 0 && strcmp(value_text(key, "name", ""), name) != 0)
			continue;
		mem_set(&found, id);
		*is_first = text_same(member_text(key, "name"), "first admin");
		matches++;
	}
	near = matches ? NULL : nearest_name(name, names, i < NAMES_MAX ? i : NAMES_MAX);
	if (near)
		cli_fail(cli, "there is no key '%s'; did you mean '%s'?", name, near);
	else if (matches == 0)
		cli_fail(cli, "there is no key '%s'; 'quorate key list' lists the keys", name);
	json_decref(list); /* the list owns the names */
	if (matches < 2)
		return found;
	free(found);
	cli_fail(cli, "%d keys are named '%s'; select one by its ID ('quorate key list')", matches,
		name);
	return NULL;
}

static int command_key_remove(struct cli *cli, const struct args *args)
{
	bool is_first = false;
	char *id = find_id(cli, args->operand[0], &is_first);
	json_t *response = id ? cli_call(cli, NULL, "DELETE /keys/%s", id) : NULL;

	if (response)
		cli_note(cli, "Key %s is removed.", args->operand[0]);
	if (response && is_first)
		cli_note(cli,
			"quorate: warning: the command line on the coordinator's host uses this key by default; "
			"to get a new one, empty admin.key in the state directory and restart the coordinator");
	free(id);
	return cli_finish(response);
}

/* ---- the command line */

static const struct cli_option key_add_options[] = {
	{"role", 0, "ROLE",
		"viewer (read-only; default), responder (also handles alerts and maintenance), "
		"editor (also changes monitors), admin (also manages keys and secrets) or "
		"operator (everything)"},
	{"org", 0, "ORG", "restrict it to this organization; may be repeated; default: all"},
	{"owner", 0, "NAME", "the person responsible for the key"},
	{"user", 0, "NAME", "the single sign-on user name, from the provider or the proxy"},
	{"purpose", 0, "TEXT", "the purpose of the key"},
	{"expires", 0, "TIME",
		"expiry: a duration such as 90d, or a time such as 2027-03-31T00:00:00Z"},
	{"network", 0, "CIDR",
		"allow it only from this network, for example 192.0.2.0/24; may be repeated"},
	{"save", 0, "FILE", "write the key to the new FILE (0600) instead of printing it"},
	{0},
};

const struct command key_commands[] = {
	{"key", "add", "NAME", 1, 1, .options = key_add_options, .run = command_key_add,
		.summary = "Create an API key"},
	{"key", "list", .call = "GET /keys", .columns = columns, .add_row = add_row,
		.summary = "List API keys, without their secrets"},
	{"key", "remove", "KEY", 1, 1, .run = command_key_remove,
		.summary = "Remove an API key by ID or name"},
	{0},
};
