// SPDX-License-Identifier: MIT
/* Makes a test of each monitor that the command line selects: those in files, or registered
 * ones. */
#include "cli/gate/gate.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/files.h"
#include "proto/monitor/monitor.h"

static bool is_of_kind(const json_t *monitor, enum check_kind kind)
{
	return value_at(monitor, check_kind_names[kind]) ||
	       text_same(value_text(monitor, "type", NULL), check_kind_names[kind]);
}

/* Why MONITOR is not tested; NULL if it is. */
static const char *why_skipped(const json_t *monitor)
{
	if (is_of_kind(monitor, CHECK_HEARTBEAT))
		return "probes do not check a heartbeat";
	if (json_is_false(value_at(monitor, "enabled")) ||
		json_is_object(value_at(monitor, "pause")))
		return "the monitor is paused";
	return NULL;
}

/* Takes ownership of PATH. BODY is borrowed, and may be NULL. */
static void add_test(struct gate *gate, const json_t *monitor, char *path, json_t *body)
{
	const char *skipped = why_skipped(monitor);

	gate->test = mem_resize(gate->test, gate->n + 1, sizeof(*gate->test));
	gate->test[gate->n++] = (struct gate_test){
		.name = mem_strdup(value_text(monitor, "name", "?")),
		.organization =
			mem_strdup(value_text(monitor, "organization", ORGANIZATION_DEFAULT)),
		.path = path,
		.body = json_incref(body),
		.needs_browser = is_of_kind(monitor, CHECK_BROWSER),
		.outcome = skipped ? OUTCOME_SKIPPED : OUTCOME_UNDETERMINED,
		.summary = mem_strdup(skipped),
	};
}

/* ---- files */

/* The monitors of FILES without their relations to others. Each is tried alone, so its parents may
 * be missing, and a new name for its external_id would be rejected because of its dependents. */
static json_t *standalone_monitors(const struct files *files)
{
	json_t *monitors = json_deep_copy(files_monitors(files)), *monitor;
	size_t i;

	json_array_foreach (monitors, i, monitor) {
		json_object_del(monitor, "parents");
		json_object_del(monitor, "external_id");
	}
	return monitors;
}

static int reject_files(struct cli *cli, struct files *files)
{
	files_print_complaints(files, cli->err);
	return cli_usage(cli, "nothing was tested");
}

/* A dry run finds the mistakes that only the coordinator can know, such as a missing secret, before
 * any check runs. */
static int validate(struct cli *cli, struct files *files, json_t *monitors)
{
	json_t *body = json_pack("{s:O, s:b}", "monitors", monitors, "dry_run", true);
	struct client *client = cli_client(cli);
	json_t *response = NULL, *item;
	int status = client ? client_request(client, "POST", "/api/v1/apply", body, &response) : -1;
	int result = status == 200 ? CLI_OK : CLI_FAILED;
	size_t i;

	json_array_foreach (value_at(response, "errors"), i, item)
		files_complain(
			files, value_text(item, "path", ""), value_text(item, "message", "?"));
	if (files_complaints(files) > 0)
		result = reject_files(cli, files);
	else if (status != 200 && status != -1)
		client_print_problem(client, status, response);
	json_decref(response);
	json_decref(body);
	return result;
}

static int select_files(struct cli *cli, struct gate *gate, struct files *files)
{
	json_t *monitors, *monitor;
	const char *path;
	int status;
	size_t n;

	for (int i = 0; (path = args_nth(cli->args, "file", i)); i++)
		files_add(files, path);
	for (int i = 0; i < cli->args->n_operands;
		i++) /* the shell has expanded a pattern after -f */
		files_add(files, cli->args->operand[i]);
	files_check(files);
	if (files_complaints(files) > 0)
		return reject_files(cli, files);
	if (json_array_size(files_monitors(files)) == 0)
		return cli_fail(cli, "the files have no monitors");
	monitors = standalone_monitors(files);
	status = validate(cli, files, monitors);
	json_array_foreach (monitors, n, monitor)
		if (status == CLI_OK)
			add_test(gate, monitor, mem_strdup("/api/v1/trial"), monitor);
	json_decref(monitors);
	return status;
}

/* ---- registered monitors */

/* A misspelled value must not pass only because another value of its option matches. */
static int check_matches(struct cli *cli, const json_t *monitors)
{
	static const char *const alternatives[][2] = {
		{"service", "service"}, {"source", "source"}, {"org", "organization"}};
	const char *value;

	if (json_array_size(monitors) == 0)
		return cli_fail(cli, "no monitor matches");
	for (size_t a = 0; a < ARRAY_LEN(alternatives); a++)
		for (int i = 0; (value = args_nth(cli->args, alternatives[a][0], i)); i++)
			if (!item_with(monitors, alternatives[a][1], value))
				return cli_fail(cli, "no monitor matches --%s '%s'",
					alternatives[a][0], value);
	return CLI_OK;
}

static int get_matching(struct cli *cli, json_t *monitors)
{
	json_t *list = monitor_filter_list(cli, cli->args, true);

	if (!list)
		return CLI_FAILED;
	json_array_extend(monitors, value_at(list, "items"));
	json_decref(list);
	return check_matches(cli, monitors);
}

static int get_named(struct cli *cli, const char *name, json_t *monitors)
{
	json_t *monitor = cli_call(cli, NULL, "GET /monitors/%s", name);

	if (monitor && !item_with(monitors, "id", value_text(monitor, "id", "")))
		json_array_append(monitors, monitor);
	return cli_finish(monitor);
}

static int select_registered(struct cli *cli, struct gate *gate)
{
	json_t *monitors = json_array(), *monitor;
	int status = cli->args->n_operands == 0 ? get_matching(cli, monitors) : CLI_OK;
	size_t n;

	for (int i = 0; status == CLI_OK && i < cli->args->n_operands; i++)
		status = get_named(cli, cli->args->operand[i], monitors);
	json_array_foreach (monitors, n, monitor)
		if (status == CLI_OK)
			add_test(gate, monitor,
				client_path("/api/v1/monitors/%s/check",
					value_text(monitor, "id", "?")),
				NULL);
	json_decref(monitors);
	return status;
}

int gate_select(struct cli *cli, struct gate *gate)
{
	bool has_files = args_has(cli->args, "file"), has_filter = monitor_filter_given(cli->args);
	struct files *files;
	int status;

	if (has_filter == (has_files || cli->args->n_operands > 0))
		return cli_usage(cli,
			"test: %s; accepted: either -f FILE, or names of monitors, or a filter such as --service SERVICE",
			has_filter ? "a filter cannot be combined with files or names"
				   : "no monitors are selected");
	if (!has_files)
		return select_registered(cli, gate);
	files = files_new();
	status = select_files(cli, gate, files);
	files_free(files);
	return status;
}
