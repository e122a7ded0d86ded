// SPDX-License-Identifier: MIT
/* Changes to existing receivers: `set` for one channel, route or rota, and `edit` for all that an
 * organization has, since they refer to each other. */
#include "cli/commands/change.h"

#include "cli/commands/receivers.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <stdlib.h>
#include <string.h>

/* The path of the receivers of --org, or of the key's organization. NULL after an error. */
static char *find_path(struct cli *cli)
{
	const char *org = args_value(cli->args, "org");
	struct client *client = cli_client(cli);
	json_t *list = NULL;
	char *path;

	if (!client || (!org && client_call(client, "GET", "/api/v1/receivers", NULL, &list) == -1))
		return NULL;
	if (!org)
		org = value_text(
			json_array_get(value_at(list, "items"), 0), "organization", "default");
	path = client_path("/api/v1/receivers/%s", org);
	json_decref(list);
	return path;
}

int receivers_read_field(struct cli *cli, json_t *item, const char *word)
{
	const char *equals = strchr(word, '=');
	struct yaml_error error;
	struct yaml_doc *doc = NULL;
	int status = CLI_OK;

	if (!equals || equals == word)
		return cli_usage(cli, "'%s' is not accepted; accepted: KEY=VALUE", word);
	/* YAML would take the ID of a Matrix room for a tag. */
	json_t *text = equals[1] == '!' ? json_string(equals + 1) : NULL;
	if (!text && yaml_load_text(word, equals + 1, strlen(equals + 1), &doc, &error) == -1)
		return cli_usage(cli, "'%s' is not accepted: %s", word, error.message);
	char *key = mem_strndup(word, (size_t)(equals - word));
	/* It would also take a phone number or the ID of a chat for a number. */
	if (!text && json_is_number(yaml_root(doc)) &&
		(text_same(key, "to") || text_same(key, "from")))
		text = json_string(equals + 1);
	json_t *value = text ? text : json_incref(yaml_root(doc));
	if (json_object_get(item, key) && !json_equal(json_object_get(item, key), value))
		status = cli_no_effect(
			cli, "%s is given more than once; the earlier value has no effect", key);
	json_object_set_new(item, key, value);
	free(key);
	if (doc)
		yaml_doc_free(doc);
	return status;
}

static int set_cb(struct cli *cli, json_t *document, void *fields)
{
	const char *noun = cli->command->noun, *name = cli->args->operand[0];
	json_t *item = item_with(receivers_list(document, noun), "name", name);

	if (!item)
		return receivers_fail_missing(cli, document, name);
	int status = change_unset(cli, item);
	change_merge(item, fields);
	return status;
}

static int command_set(struct cli *cli, const struct args *args)
{
	json_t *fields = json_object();
	int status = CLI_OK;
	char *path = NULL;

	for (int i = 1; status == CLI_OK && i < args->n_operands; i++)
		status = receivers_read_field(cli, fields, args->operand[i]);
	if (status == CLI_OK)
		status = change_require(cli, fields);
	if (status == CLI_OK && !(path = find_path(cli)))
		status = CLI_FAILED;
	if (status == CLI_OK)
		status = change_run(
			cli, &(struct cli_change){.path = path, .apply = set_cb, .arg = fields});
	json_decref(fields);
	free(path);
	return status;
}

static int command_edit(struct cli *cli, const struct args *args UNUSED)
{
	char *path = find_path(cli);
	int status = path ? edit_object(cli, path) : CLI_FAILED;

	free(path);
	return status;
}

/* ---- the command line */

// clang-format off
#define ORG {"org", 0, "ORG", "the organization; default: that of the API key, or 'default'"}
// clang-format on

static const struct cli_option set_options[] = {ORG, CHANGE_UNSET, {0}};
static const struct cli_option edit_options[] = {ORG, {0}};

const struct command receivers_change_commands[] = {
	{"channel", "set", "NAME [KEY=VALUE...]", 1, ARGS_MAX, .options = set_options,
		.run = command_set, .summary = "Change settings of a channel",
		.details = "  quorate channel set chat digest=10m"},
	{"route", "set", "NAME [KEY=VALUE...]", 1, ARGS_MAX, .options = set_options,
		.run = command_set, .summary = "Change settings of a route",
		.details = "  quorate route set night at=19:00"},
	{"rota", "set", "NAME [KEY=VALUE...]", 1, ARGS_MAX, .options = set_options,
		.run = command_set, .summary = "Change settings of a rota",
		.details = "  quorate rota set oncall turn=2w"},
	{"receivers", "edit", .options = edit_options, .run = command_edit,
		.summary =
			"Edit the channels, groups, routes and rotas of an organization in your editor"},
	{0},
};
