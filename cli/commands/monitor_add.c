// SPDX-License-Identifier: MIT
/* quorate monitor add: creates one monitor, or one for each target or each row of a list. */
#include "cli/client/client.h"
#include "cli/commands/change.h"
#include "cli/commands/first_results.h"
#include "cli/commands/job_curl.h"
#include "cli/commands/list_file.h"
#include "cli/commands/monitor_flags.h"
#include "coordinator/lists/list.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/files.h"
#include "proto/monitor/login_services.h"

#include <string.h>
#include <sys/stat.h>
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
	else if (item_with(errors, "path", "name") && !args_has(args, "name") &&
		 !args_has(args, "list"))
		cli_note(cli, "To give this monitor another name, add --name NAME.");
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
		job_curl_note(cli, job);
	}
	json_decref(job);
}

/* This is no warning of the monitor, which every apply would repeat, because a plain check is the safe one for these services. */
static void note_frozen_server(struct cli *cli, const json_t *monitor)
{
	const struct url url = url_split(value_text(monitor, "target", ""));
	const char *options = login_service_full_check(url_port(&url, 0));

	if (options && text_same(member_text(monitor, "type"), "tcp") &&
		!json_is_true(value_at(monitor, "request.tls")) &&
		!value_text(monitor, "request.starttls", NULL) &&
		json_array_size(value_at(monitor, "request.dialogue")) == 0 &&
		!text_same(value_text(monitor, "expect.port", NULL), "closed"))
		cli_note(cli,
			"This check shows that the port is open, and misses a frozen server. To detect one, use %s --interval 5m.\n"
			"The server may block the probe for such checks, so configure it first, or keep this check; see 'Services that count connections' in the manual.",
			options);
}

static bool adds_several(const struct args *args)
{
	return args->n_operands > 1 || args_has(args, "list");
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
		if (!adds_several(cli->args))
			cli_print_warnings(cli, NULL, answer);
		cli_note(cli, "Monitor %s is registered.", value_text(answer, "name", "?"));
		note_frozen_server(cli, answer);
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
		(void)client_request(client, "POST", "/api/v1/apply", body, &response);
	json_array_foreach (value_at(response, "errors"), i, error)
		if (!exceeds && text_same(value_text(error, "code", NULL), "quota")) {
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

/* NAME is the operand, or NULL. */
/* A full URL is the default name too, which scripts rely on. */
static json_t *name_of_target(const char *target)
{
	char *name = url_keys_omit(target);
	json_t *out = json_string(name);

	free(name);
	return out;
}

static int add(struct cli *cli, const struct args *args, const char *name, json_t *monitor,
	json_t *created)
{
	const char *option = args_value(args, "name");

	if (name && !option)
		json_object_set_new(monitor, "name",
			text_same(name, monitor_flags_target(monitor)) ? name_of_target(name)
								       : json_string(name));
	/* A target without a name is the operand, too: see aliases.h. */
	else if (name && strcmp(name, option) != 0 &&
		 !text_same(name, monitor_flags_target(monitor)))
		cli_no_effect(cli, "the name '%s' has no effect: --name overrides it", name);
	if (args_has(args, "file"))
		return add_file(cli, args, monitor, created);
	/* A schedule would not identify its job, and the arguments of a program may be secret. */
	if (!name && !option && monitor_flags_target(monitor) && !args_has(args, "heartbeat") &&
		!args_has(args, "program"))
		json_object_set_new(monitor, "name", name_of_target(monitor_flags_target(monitor)));
	if (monitor_flags_check(cli, args, monitor) == -1)
		return CLI_USAGE;
	return post(cli, monitor, NULL, created);
}

static bool has_only_urls(const struct args *args)
{
	for (int i = 0; i < args->n_operands; i++)
		if (!url_is_http(args->operand[i]))
			return false;
	return args->n_operands > 0;
}

/* Whether ARGS, which have set OPTIONS, say something that only one monitor can have. */
static bool describes_one(const struct args *args, const json_t *options)
{
	return monitor_flags_target(options) || args_has(args, "file") || args_has(args, "name") ||
	       args_has(args, "external-id");
}

/* The monitor with OPTIONS that the operand WORD describes. Otherwise NULL, and WHY is empty if WORD can be a name. */
static json_t *monitor_of_operand(const char *word, json_t *options, char why[MESSAGE_SIZE])
{
	json_t *monitor = url_is_http(word) ? json_pack("{s:o, s:s}", "name", name_of_target(word),
						      "http", word)
					    : list_read_target(word, "", why);
	bool is_ipv6 = strchr(word, ':') != strrchr(word, ':');

	if (monitor && (url_is_http(word) || strchr(word, '.') || is_ipv6)) {
		change_merge(monitor, options);
		list_keep_port_check(monitor, word);
		return monitor;
	}
	json_decref(monitor);
	return NULL;
}

/* Beside another operand, a target that was not recognized would silently become the name of that one's monitor, and never be checked. */
static bool resembles_target(const char *word, int n_operands)
{
	return n_operands > 1 ? strpbrk(word, ".:/,") != NULL
			      : strchr(word, '.') && strpbrk(word, "/?");
}

/* Whether WORD ends like "example.com:80-90", or has the form of "192.0.2.1-20". */
static bool is_range(const char *word)
{
	const char *colon = strrchr(word, ':'), *numbers = colon ? colon + 1 : word;

	return strpbrk(word, ".:") && strchr(numbers, '-') &&
	       numbers[strspn(numbers, "0123456789.-")] == '\0';
}

static int refuse_range(struct cli *cli, const char *word)
{
	return cli_usage(cli,
		"monitor add: '%s' is a range; accepted: one target for each port or address",
		word);
}

/* A file may be named after its site, so this is no error. */
static void warn_of_file(struct cli *cli, const char *word)
{
	struct stat st;

	if (stat(word, &st) == 0 && S_ISREG(st.st_mode))
		cli_note(cli,
			"quorate: warning: '%s' is taken for a host, although it is a file; to read the file, use --list or --file",
			word);
}

/* Says how the operand WORD was read, if the user may have meant another check than MONITOR. */
static void note_reading(struct cli *cli, const char *word, const json_t *monitor)
{
	const char *target = member_text(monitor, "target");
	const struct url url = url_split(word);

	if (url_is_http(target) && url.port.at && !url.scheme.at && url.path.n == 0)
		cli_note(cli,
			"'%s' is checked as %s; for a check of the port alone, write tcp://%s",
			word, target, word);
	else
		monitor_flags_note_scheme(cli, word, target);
}

/* Appends to TARGETS the monitors of the operands, which are [NAME] TARGET or several targets. Sets *NAME if there is one. */
static int read_operands(struct cli *cli, const struct args *args, json_t *options, json_t *targets,
	const char **name)
{
	bool has_target = monitor_flags_target(options) || args_has(args, "file");
	/* The same word twice is the name and the target of one monitor, as in earlier releases. */
	int n = args->n_operands == 2 && !has_target &&
				text_same(args->operand[0], args->operand[1])
			? 1
			: args->n_operands;
	const char *pinged = value_text(options, "ping", "");

	if (is_range(pinged))
		return refuse_range(cli, pinged);
	for (int i = 0; i < n; i++) {
		char why[MESSAGE_SIZE] = "";
		json_t *monitor =
			has_target ? NULL : monitor_of_operand(args->operand[i], options, why);

		if (monitor) {
			warn_of_file(cli, args->operand[i]);
			note_reading(cli, args->operand[i], monitor);
			json_array_append_new(targets, monitor);
			continue;
		}
		if (*why)
			return cli_usage(cli, "%s", why);
		if (!has_target && is_range(args->operand[i]))
			return refuse_range(cli, args->operand[i]);
		if (!has_target && resembles_target(args->operand[i], n))
			return cli_usage(cli,
				"monitor add: '%s' is not a target; accepted: a URL with http:// or "
				"https://, a host with a dot, HOST:PORT, or an IP address. If it is the "
				"monitor's name, give the target with an option such as --http or --tcp",
				args->operand[i]);
		if (i == 0 && n <= 2)
			*name = args->operand[0];
		else
			return cli_usage(cli,
				"monitor add: too many arguments; accepted: a NAME and one target, or "
				"several URLs or hosts with a dot");
	}
	if (json_array_size(targets) > 1 && describes_one(args, options))
		return cli_usage(cli, "monitor add: too many arguments; accepted: one target with "
				      "--name or --external-id");
	return CLI_OK;
}

/* Nothing is sent unless all MONITORS are valid and within the quotas; one that the coordinator rejects does not stop the others. */
static int add_several(struct cli *cli, json_t *monitors, json_t *created)
{
	const json_t *monitor;
	int status = CLI_OK;
	size_t i;

	json_array_foreach (monitors, i, monitor)
		if (monitor_flags_check(cli, cli->args, monitor) == -1)
			return cli_usage(cli,
				"target %zu is not valid with these options, so no monitor was created",
				i + 1);
	if (!cli_client(cli) || exceeds_quota(cli, monitors))
		return CLI_FAILED;
	json_array_foreach (monitors, i, monitor)
		if (post(cli, monitor, NULL, created) != CLI_OK)
			status = CLI_FAILED;
	return status;
}

/* The monitor of ITEM with OPTIONS, or NULL after printing what is wrong with that line of LIST. */
static json_t *monitor_of_row(
	struct cli *cli, const struct list_file *list, const json_t *item, json_t *options)
{
	json_t *monitor = json_deep_copy(value_at(item, "monitor"));

	change_merge(monitor, options);
	if (json_object_size(options) > 0)
		list_keep_port_check(monitor, NULL);
	if (monitor_flags_check(cli, cli->args, monitor) == 0)
		return monitor;
	json_decref(monitor);
	cli_note(cli, "%s:%s: this row is not valid with these options", list->name,
		value_text(item, "line", "?"));
	return NULL;
}

/* Like add_several(), for the rows of LIST. */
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
	status = list_file_read(
		cli, args_value(args, "list"), args_value(args, "charset"), options, &list);
	if (status == CLI_OK)
		status = add_rows(cli, &list, options, created);
	json_decref(list.parsed);
	return status;
}

/* Scripts that name their monitors get no results on standard output. */
static int print_created(
	struct cli *cli, const struct args *args, size_t n_unnamed, json_t *created)
{
	if (cli->json && (n_unnamed > 1 || args_has(args, "list"))) {
		json_t *list = json_pack("{s:O}", "items", created);
		cli_print_json(cli, list);
		json_decref(list);
	} else if (cli->json) {
		cli_print_json(cli, json_array_get(created, 0));
	}
	json_t *response = first_results_await(cli, created);

	if (!cli->json &&
		(n_unnamed > 0 || has_only_urls(args) || isatty(fileno(terminal_raw(cli->out)))))
		first_results_print(cli, response);
	else
		first_results_warn(cli, response);
	json_decref(response);
	return CLI_OK;
}

static int command_monitor_add(struct cli *cli, const struct args *args)
{
	json_t *options = json_object(), *targets = json_array(), *created = json_array();
	int status = monitor_flags_read(cli, args, options);
	const char *name = NULL;

	if (status == CLI_OK && args_has(args, "list"))
		status = add_list(cli, args, options, created);
	else if (status == CLI_OK && args_has(args, "charset"))
		status = cli_usage(cli,
			"--charset: only a list has a character set; accepted: --list FILE beside it");
	else if (status == CLI_OK &&
		 (status = read_operands(cli, args, options, targets, &name)) == CLI_OK)
		status = json_array_size(targets) > 1
				 ? add_several(cli, targets, created)
				 : add(cli, args, name,
					   json_array_size(targets) ? json_array_get(targets, 0)
								    : options,
					   created);
	if (adds_several(args) && !cli->json)
		cli_print_shared_warnings(cli, created);
	if (json_array_size(created) > 0 &&
		print_created(cli, args, name ? 0 : json_array_size(targets), created) != CLI_OK)
		status = CLI_FAILED;
	json_decref(created);
	json_decref(targets);
	json_decref(options);
	return status;
}

// clang-format off
const struct command monitor_add_commands[] = {
	{"monitor", "add", "NAME|TARGET...", 0, ARGS_MAX, .options = monitor_add_options, .print_options = monitor_flags_print_help,
		.run = command_monitor_add, .summary = "Create a monitor, or one for each target or row of a list",
		.details = "  quorate monitor add example.com https://shop.example.com/cart mail.example.com:25 192.0.2.1\n"
			"  quorate monitor add 'shop front' --http https://shop.example.com/ --interval 30s --contains 'Add to cart'\n"
			"  quorate monitor add database --tcp db.example.com:5432 --closed\n"
			"  quorate monitor add 'mail certificate' --tls mail.example.com:587 --starttls smtp\n"
			"  quorate monitor add 'nightly backup' --heartbeat '30 3 * * *' --grace 2h\n"
			"  quorate monitor add --list sites.csv --service shop\n\n"
			"Other users can read command lines, so store a credential with 'quorate secret set':\n"
			"  quorate monitor add shop --http https://shop.example.com/ --header-secret 'Authorization: shop-token'"},
	{0},
};
// clang-format on
