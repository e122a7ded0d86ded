// SPDX-License-Identifier: MIT
/* quorate monitor add: creates one monitor, or one for each URL or each row of a list. */
#include "cli/client/client.h"
#include "cli/commands/change.h"
#include "cli/commands/first_verdict.h"
#include "cli/commands/job_script.h"
#include "cli/commands/list_file.h"
#include "cli/commands/monitor_flags.h"
#include "proto/base/plural.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/files.h"

#include <string.h>
#include <unistd.h>

/* Prints the problems that the coordinator reports, with their places in the files or the
 * options. */
static void print_refusal(struct cli *cli, struct client *client, struct files *files,
	const struct args *args, int status, const json_t *answer)
{
	const json_t *errors = json_object_get(answer, "errors"), *error;
	size_t i;

	if (json_array_size(errors) == 0 || (status != 422 && status != 400)) {
		client_print_problem(client, status, answer);
		return;
	}
	json_array_foreach (errors, i, error) {
		const char *path = value_text(error, "path", ""),
			   *message = value_text(error, "message", "?");
		if (files)
			files_complain(files, path, message);
		else if (strcmp(path, "type") == 0 || strcmp(path, "target") == 0)
			cli_usage(cli, "%s", message);
		else
			monitor_flags_print_problem(cli, args, path, message);
	}
	if (files)
		files_print_complaints(files, cli->err);
}

/* Says where the job of a heartbeat has to report. */
static void tell_address(struct cli *cli, const json_t *monitor)
{
	json_t *job =
		cli_call(cli, NULL, "GET /monitors/%s/heartbeat", value_text(monitor, "id", ""));

	if (job) {
		cli_note(cli,
			"Its job must report to the following secret URL; 'quorate monitor heartbeat %s --script' prints a script for that.",
			value_text(monitor, "id", ""));
		text_printf(cli->out, "%s\n", value_text(job, "address", ""));
		job_script_note_curl(cli, job);
	}
	json_decref(job);
}

/* Creates MONITOR, and appends the response to CREATED. */
static int post(struct cli *cli, const json_t *monitor, struct files *files, json_t *created)
{
	struct client *client = cli_client(cli);
	json_t *answer = NULL;
	int status =
		client ? client_request(client, "POST", "/api/v1/monitors", monitor, &answer) : -1;
	bool done = status >= 200 && status <= 299;

	if (done)
		json_array_append(created, answer);
	if (done && !cli->json) {
		cli_print_warnings(cli,
			cli->args->n_operands > 1 || args_has(cli->args, "list")
				? value_text(monitor, "target", monitor_flags_target(monitor))
				: NULL,
			answer);
		cli_note(cli, "Monitor %s is registered.", value_text(answer, "name", "?"));
	}
	if (done && !cli->json && text_same(value_text(answer, "type", NULL), "heartbeat"))
		tell_address(cli, answer);
	if (!done && status != -1)
		print_refusal(cli, client, files, cli->args, status, answer);
	json_decref(answer);
	return done ? CLI_OK : CLI_FAILED;
}

/* Whether MONITORS together exceed a quota, which is then reported. Other problems of the dry run are left to post(), because
 * it takes a monitor whose name exists for an update. Only the setting that a message names identifies a quota, in any language. */
static bool exceeds_quota(struct cli *cli, json_t *monitors)
{
	json_t *body = json_pack("{s:O, s:b}", "monitors", monitors, "dry_run", true),
	       *response = NULL, *error;
	struct client *client = json_array_size(monitors) > 1 ? cli_client(cli) : NULL;
	bool exceeds = false;
	size_t i;

	if (client)
		(void)!client_request(client, "POST", "/api/v1/apply", body, &response);
	json_array_foreach (value_at(response, "errors"), i, error)
		if (!exceeds && strstr(value_text(error, "message", ""), "quotas.")) {
			exceeds = true;
			cli_fail(cli, "%s", value_text(error, "message", ""));
			cli_fail(cli, "the %zu %s a quota, so no monitor was created",
				json_array_size(monitors),
				PLURAL(json_array_size(monitors), "monitor exceeds",
					"monitors exceed"));
		}
	json_decref(response);
	json_decref(body);
	return exceeds;
}

static int add_file(struct cli *cli, const struct args *args, json_t *options, json_t *created)
{
	struct files *files = files_new();
	int status = CLI_USAGE;

	files_add_one(files, args_value(args, "file"));
	files_check_for_apply(files);
	if (files_complaints(files) > 0) {
		files_print_complaints(files, cli->err);
	} else {
		json_t *monitor = json_deep_copy(json_array_get(files_monitors(files), 0));
		monitor_flags_overlay(monitor, options);
		if (json_object_size(options) == 0 || monitor_flags_check(cli, args, monitor) == 0)
			status = post(cli, monitor, files, created);
		json_decref(monitor);
	}
	files_free(files);
	return status;
}

static int add(struct cli *cli, const struct args *args, json_t *monitor, json_t *created)
{
	const char *name = args->n_operands > 0 ? args->operand[0] : NULL,
		   *option = args_value(args, "name");

	if (name && !option)
		json_object_set_new(monitor, "name", json_string(name));
	/* A target without a name is the operand, too: see aliases.h. */
	else if (name && strcmp(name, option) != 0 &&
		 !text_same(name, monitor_flags_target(monitor)))
		cli_no_effect(cli, "the name '%s' has no effect: --name overrides it", name);
	if (args_has(args, "file"))
		return add_file(cli, args, monitor, created);
	return monitor_flags_check(cli, args, monitor) == -1 ? CLI_USAGE
							     : post(cli, monitor, NULL, created);
}

static bool has_only_urls(const struct args *args)
{
	for (int i = 0; i < args->n_operands; i++)
		if (!url_is_http(args->operand[i]))
			return false;
	return args->n_operands > 0;
}

/* The same URL twice is NAME and target of one monitor, as in earlier releases. */
static int count_urls(const struct args *args)
{
	return args->n_operands == 2 && text_same(args->operand[0], args->operand[1])
		       ? 1
		       : args->n_operands;
}

/* Whether ARGS, which have set OPTIONS, say something that only one monitor can have. */
static bool describes_one(const struct args *args, const json_t *options)
{
	return monitor_flags_target(options) || args_has(args, "file") || args_has(args, "name") ||
	       args_has(args, "external-id");
}

/* One monitor with OPTIONS for each URL, which is also its name. Nothing is sent unless all are
 * valid and within the quotas; one that the coordinator rejects does not stop the others. */
static int add_urls(struct cli *cli, const struct args *args, json_t *options, json_t *created)
{
	json_t *monitors, *monitor;
	int status = CLI_OK;
	size_t i;

	if (!has_only_urls(args) || describes_one(args, options))
		return cli_usage(cli, "monitor add: too many arguments; accepted: one NAME, or "
				      "several URLs without --name, --external-id and --file");
	monitors = json_array();
	for (int n = 0; n < count_urls(args) && status == CLI_OK; n++) {
		monitor = json_deep_copy(options);
		json_object_set_new(monitor, "name", json_string(args->operand[n]));
		json_object_set_new(monitor, "http", json_string(args->operand[n]));
		json_array_append_new(monitors, monitor);
		if (monitor_flags_check(cli, args, monitor) == -1)
			status = cli_usage(cli,
				"URL %d is not valid with these options, so no monitor was created",
				n + 1);
	}
	if (status == CLI_OK && (!cli_client(cli) || exceeds_quota(cli, monitors)))
		status = CLI_FAILED;
	if (status == CLI_OK)
		json_array_foreach (monitors, i, monitor)
			if (post(cli, monitor, NULL, created) != CLI_OK)
				status = CLI_FAILED;
	json_decref(monitors);
	return status;
}

/* The monitor of ITEM with OPTIONS, or NULL after printing what is wrong with that line of LIST. */
static json_t *monitor_of_row(
	struct cli *cli, const struct list_file *list, const json_t *item, json_t *options)
{
	json_t *monitor = json_deep_copy(value_at(item, "monitor"));

	change_merge(monitor, options);
	if (monitor_flags_check(cli, cli->args, monitor) == 0)
		return monitor;
	json_decref(monitor);
	cli_note(cli, "%s:%s: this row is not valid with these options", list->name,
		value_text(item, "line", "?"));
	return NULL;
}

/* Like add_urls(), for the rows of LIST. */
static int add_rows(struct cli *cli, const struct list_file *list, json_t *options, json_t *created)
{
	json_t *items = value_at(list->parsed, "items"), *monitors = json_array(), *item;
	int status = CLI_OK;
	size_t i;

	json_array_foreach (items, i, item)
		(void)json_array_append_new(monitors, monitor_of_row(cli, list, item, options));
	if (json_array_size(monitors) < json_array_size(items) ||
		json_array_size(value_at(list->parsed, "errors")) > 0)
		status = cli_usage(cli, "some rows are invalid, so no monitor was created");
	else if (json_array_size(items) == 0)
		status = cli_usage(
			cli, "%s has no rows; accepted: a URL or host in each line", list->name);
	else if (exceeds_quota(cli, monitors))
		status = CLI_FAILED;
	else
		json_array_foreach (items, i, item) {
			const json_t *monitor = json_array_get(monitors, i);

			list_file_print_row(cli, list, item, monitor);
			if (post(cli, monitor, NULL, created) != CLI_OK)
				status = cli_fail(cli, "%s:%s: '%s' was not created", list->name,
					value_text(item, "line", "?"),
					value_text(monitor, "name", "?"));
		}
	json_decref(monitors);
	return status;
}

static int add_list(struct cli *cli, const struct args *args, json_t *options, json_t *created)
{
	struct list_file list;
	int status;

	if (args->n_operands > 0 || describes_one(args, options))
		return cli_usage(cli,
			"--list: the rows give the names and targets; accepted: no NAME, "
			"URL, target, --name, --external-id or --file beside it");
	status = list_file_read(cli, args_value(args, "list"), options, &list);
	if (status == CLI_OK)
		status = add_rows(cli, &list, options, created);
	json_decref(list.parsed);
	return status;
}

/* Scripts that name their monitors keep their output, and wait only briefly. */
static int print_created(struct cli *cli, const struct args *args, json_t *created)
{
	if (cli->json && (count_urls(args) > 1 || args_has(args, "list"))) {
		json_t *list = json_pack("{s:O}", "items", created);
		cli_print_json(cli, list);
		json_decref(list);
	} else if (cli->json) {
		cli_print_json(cli, json_array_get(created, 0));
	} else if (has_only_urls(args) || isatty(fileno(terminal_raw(cli->out)))) {
		first_verdicts_print(cli, created);
	} else {
		first_verdicts_note(cli, created);
	}
	return CLI_OK;
}

static int command_monitor_add(struct cli *cli, const struct args *args)
{
	json_t *monitor = json_object(), *created = json_array();
	int status = monitor_flags_read(cli, args, monitor);

	if (status == CLI_OK && args_has(args, "list"))
		status = add_list(cli, args, monitor, created);
	else if (status == CLI_OK)
		status = (args->n_operands > 1 ? add_urls : add)(cli, args, monitor, created);
	if (json_array_size(created) > 0 && print_created(cli, args, created) != CLI_OK)
		status = CLI_FAILED;
	json_decref(created);
	json_decref(monitor);
	return status;
}

// clang-format off
const struct command monitor_add_commands[] = {
	{"monitor", "add", "NAME|URL...", 0, ARGS_MAX, .options = monitor_add_options, .print_options = monitor_flags_print_help,
		.run = command_monitor_add, .summary = "Create a monitor, or one for each URL or row of a list",
		.details = "  quorate monitor add https://example.com/ https://shop.example.com/\n"
			"  quorate monitor add 'shop front' --http https://shop.example.com/ --interval 30s --contains 'Add to cart'\n"
			"  quorate monitor add database --tcp db.example.com:5432 --closed\n"
			"  quorate monitor add 'mail certificate' --tls mail.example.com:587 --starttls smtp\n"
			"  quorate monitor add 'nightly backup' --heartbeat '30 3 * * *' --grace 2h\n"
			"  quorate monitor add -f monitor.yml\n"
			"  quorate monitor add --list sites.csv --service shop\n\n"
			"Other users can read command lines, so store a credential with 'quorate secret set':\n"
			"  quorate monitor add shop --http https://shop.example.com/ --header-secret 'Authorization: shop-token'"},
	{0},
};
// clang-format on
