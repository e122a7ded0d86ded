// SPDX-License-Identifier: MIT
#include "cli/commands/change.h"

#include "cli/commands/first_results.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define ATTEMPTS_MAX 8
#define AGAIN        (-1) /* in place of an enum cli_exit */

char *change_name(const struct cli *cli)
{
	const char *org = args_value(cli->args, "org"), *operand = cli->args->operand[0];

	return org ? mem_printf("%s/%s", org, operand) : mem_strdup(operand);
}

char *change_path(const struct cli *cli)
{
	char *name = change_name(cli),
	     *format = mem_printf("/api/v1%s", strchr(cli->command->call, ' ') + 1),
	     *path = client_path(format, name);

	free(format);
	free(name);
	return path;
}

/* ---- documents */

void change_merge(json_t *object, json_t *fields)
{
	const char *name;
	json_t *value;

	json_object_foreach (fields, name, value)
		if (json_is_object(value) && json_is_object(json_object_get(object, name)))
			change_merge(json_object_get(object, name), value);
		else
			json_object_set_new(object, name, json_deep_copy(value));
}

/* The last part of PATH may contain dots, as the name of a label does. */
static bool remove_field(json_t *object, const char *path)
{
	const char *dot = strchr(path, '.');

	if (json_object_del(object, path) == 0)
		return true;
	return dot && remove_field(json_object_getn(object, path, (size_t)(dot - path)), dot + 1);
}

int change_unset(struct cli *cli, json_t *object)
{
	const char *path;

	for (int i = 0; (path = args_nth(cli->args, "unset", i)); i++)
		if (change_is_read_only(path) || !remove_field(object, path))
			return cli_fail(cli, "--unset: '%s' is not set; nothing was changed", path);
	return CLI_OK;
}

bool change_is_read_only(const char *field)
{
	static const char *const fields[] = {"id", "revision", "state", "since", "pause",
		"maintenance", "rule", "domain", "source", "warnings", "covers", "covered",
		"standing", "url", "notices", "created_at", "by", "ended_at", "announced_to", "on",
		"window", "organizations", NULL};

	return name_index(fields, field, -1) != -1;
}

/* ---- requests */

/* The receivers of an organization have a revision in their document instead of an ETag. */
static bool is_conflict(int status, const json_t *response)
{
	const json_t *error = json_array_get(value_at(response, "errors"), 0);

	return status == 409 || status == 412 ||
	       (status == 422 && text_same(value_text(error, "path", NULL), "revision"));
}

static int print_result(struct cli *cli, const json_t *object)
{
	const char *source = value_text(object, "source", NULL);
	const struct args *args = cli->args;

	cli_note_covered(cli, object);
	if (cli->json)
		cli_print_json(cli, object);
	else
		cli_note(cli, "Updated %s %s.", cli->command->noun,
			args->n_operands > 0 ? args->operand[0]
					     : value_text(object, "organization", "?"));
	if (source)
		cli_note(cli,
			"quorate: warning: it is managed by the source '%s', whose next apply will undo this change",
			source);
	return CLI_OK;
}

static int report_failure(
	struct cli *cli, const struct cli_change *change, int status, const json_t *response)
{
	const json_t *errors = value_at(response, "errors"), *error;
	size_t i;

	if (change->rejected && json_array_size(errors) > 0)
		json_array_foreach (errors, i, error)
			problems_add(change->rejected, value_text(error, "path", ""), "%s",
				value_text(error, "message", "?"));
	else if (status != -1)
		client_print_problem(cli->client, status, response);
	return CLI_FAILED;
}

/* The revision of a monitor rises if its check changes, and a move gives it a new id. */
static void warn_of_first_result(struct cli *cli, const json_t *sent, json_t *stored)
{
	bool is_same = member_int(sent, "revision") == member_int(stored, "revision") &&
		       json_equal(json_object_get(sent, "id"), json_object_get(stored, "id"));
	json_t *monitors = is_same ? json_array() : json_pack("[O]", stored),
	       *response = first_results_await(cli, monitors);

	first_results_warn(cli, response);
	json_decref(response);
	json_decref(monitors);
}

static int store(struct cli *cli, const struct cli_change *change, const char *path,
	const json_t *document, bool last)
{
	json_t *response;
	int status = client_replace(cli->client, path, document, &response), result;

	if (status >= 200 && status <= 299)
		result = (change->print ? change->print : print_result)(cli, response);
	else if (is_conflict(status, response) && !last)
		result = AGAIN;
	else
		result = report_failure(cli, change, status, response);
	if (result == CLI_OK && text_same(cli->command->noun, "monitor"))
		warn_of_first_result(cli, document, response);
	json_decref(response);
	return result;
}

/* Returns the document, or NULL after printing an error. */
static json_t *fetch(struct client *client, const struct cli_change *change, const char *path)
{
	json_t *response;
	int status = client_request(client, "GET", path, NULL, &response);

	if (status == 200)
		return response;
	bool is_new = status == 404 && change->creates;

	if (!is_new && status != -1)
		client_print_problem(client, status, response);
	json_decref(response);
	return is_new ? json_object() : NULL;
}

int change_run(struct cli *cli, const struct cli_change *change)
{
	char *path = change->path ? mem_strdup(change->path) : change_path(cli);
	struct client *client = cli_client(cli);
	int status = AGAIN;

	for (int attempt = 1; status == AGAIN; attempt++) {
		json_t *document = client ? fetch(client, change, path) : NULL;
		if (!document) {
			status = CLI_FAILED;
			break;
		}
		/* An objective is rejected with these; other read-only fields are ignored. */
		json_object_del(document, "covers");
		json_object_del(document, "standing");
		/* The history of a status page may be larger than a request. */
		json_object_del(document, "notices");
		status = change->apply(cli, document, change->arg);
		if (status == CLI_OK)
			status = store(cli, change, path, document, attempt == ATTEMPTS_MAX);
		json_decref(document);
	}
	free(path);
	return status;
}

/* ---- set */

int change_require(struct cli *cli, const json_t *fields)
{
	if (json_object_size(fields) > 0 || args_has(cli->args, "unset"))
		return CLI_OK;
	return cli_usage(cli, "%s set: no change is given; see --help", cli->command->noun);
}

static int set_cb(struct cli *cli, json_t *document, void *fields)
{
	int status = change_unset(cli, document);

	change_merge(document, fields);
	return status;
}

int change_set(struct cli *cli, json_t *fields)
{
	if (change_require(cli, fields) != CLI_OK)
		return CLI_USAGE;
	return change_run(cli, &(struct cli_change){.apply = set_cb, .arg = fields});
}
