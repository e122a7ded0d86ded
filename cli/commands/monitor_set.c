// SPDX-License-Identifier: MIT
/* quorate monitor set and edit. */
#include "cli/commands/change.h"
#include "cli/commands/monitor_flags.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/follow.h"

struct setting {
	json_t *options;
	const char *note; /* for a successful change; NULL: there is none */
};

/*
 * The coordinator omits request.cookies where expect.follow and the headers imply it, even if the
 * user has stated it. So a change of those must not change it. MONITOR already has the changes;
 * HAD_COOKIES and FOLLOWED describe it before. Returns a note, or NULL.
 */
static const char *preserve_cookie_setting(json_t *monitor, bool followed, bool had_cookies)
{
	if (!follow_is_on(monitor) || follow_keeps_cookies(monitor) == had_cookies)
		return NULL;
	if (!followed) /* without the option, the organization's defaults may decide */
		return value_at(monitor, "expect.follow")
			       ? "Cookies are now kept between redirects; --no-cookies turns them off."
			       : NULL;
	json_object_set_new(member_or_add(monitor, "request", json_object), "cookies",
		json_boolean(had_cookies));
	return had_cookies ? "Cookies stay on; --no-cookies turns them off."
			   : "Cookies stay off; --cookies turns them on.";
}

static int set_cb(struct cli *cli, json_t *monitor, void *arg)
{
	struct setting *s = arg;
	bool followed = follow_is_on(monitor), had_cookies = follow_keeps_cookies(monitor);
	bool shown = value_at(monitor, "request.cookies") != NULL;
	int status = change_unset(cli, monitor);

	monitor_flags_overlay(monitor, s->options);
	s->note = shown || value_at(s->options, "request.cookies")
			  ? NULL
			  : preserve_cookie_setting(monitor, followed, had_cookies);
	return status;
}

static int command_monitor_set(struct cli *cli, const struct args *args)
{
	struct problems rejected = {0};
	json_t *options = json_object();
	struct setting setting = {.options = options};
	int status = monitor_flags_read(cli, args, options);

	json_object_del(options, "organization");
	if (status == CLI_OK)
		status = change_require(cli, options);
	if (status == CLI_OK)
		status = change_run(
			cli, &(struct cli_change){
				     .apply = set_cb, .arg = &setting, .rejected = &rejected});
	if (status == CLI_OK && setting.note)
		cli_note(cli, "%s", setting.note);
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
