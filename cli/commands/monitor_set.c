// SPDX-License-Identifier: MIT
/* quorate monitor set and edit. */
#include "cli/commands/change.h"
#include "cli/commands/monitor_flags.h"

static int set_cb(struct cli *cli, json_t *monitor, void *options)
{
	int status = change_unset(cli, monitor);

	monitor_flags_overlay(monitor, options);
	return status;
}

static int command_monitor_set(struct cli *cli, const struct args *args)
{
	struct problems rejected = {0};
	json_t *options = json_object();
	int status = monitor_flags_read(cli, args, options);

	json_object_del(options, "organization");
	if (status == CLI_OK)
		status = change_require(cli, options);
	if (status == CLI_OK)
		status = change_run(
			cli, &(struct cli_change){
				     .apply = set_cb, .arg = options, .rejected = &rejected});
	for (size_t i = 0; i < rejected.n; i++)
		monitor_flags_print_problem(
			cli, args, rejected.item[i].path, rejected.item[i].message);
	json_decref(options);
	return status;
}

const struct command monitor_set_commands[] = {
	{"monitor", "set", "MONITOR", 1, 1, .options = monitor_set_options,
		.print_options = monitor_flags_print_set_help, .call = "PUT /monitors/%s",
		.run = command_monitor_set, .summary = "Change settings of a monitor",
		.details =
			"  quorate monitor set shop --interval 30s --label team=web --unset memo\n\n"
			"Only the given settings change. Labels and headers are merged by name; lists such "
			"as regions are replaced. --name renames the monitor."},
	{"monitor", "edit", "MONITOR", 1, 1, .call = "PUT /monitors/%s", .run = edit_run,
		.summary = "Edit a monitor in your editor (VISUAL or EDITOR)"},
	{0},
};
