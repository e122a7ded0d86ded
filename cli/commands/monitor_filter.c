// SPDX-License-Identifier: MIT
/* Options that choose monitors: for lists, and for commands about many monitors at once. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define NAMED_MAX 20 /* so many are named before they are changed */

/* Option and parameter of the API. */
static const struct {
	const char *option, *parameter;
} filters[] = {{"name", "name"}, {"service", "service"}, {"label", "label"}, {"state", "state"},
	{"org", "organization"}, {"source", "source"}};

char *monitor_filter_path(const struct args *args, bool effective)
{
	struct buf path;

	buf_init(&path, 8192);
	ensure(buf_printf(&path, "/api/v1/monitors?effective=%s", effective ? "true" : "false") ==
		0);
	for (size_t i = 0; i < ARRAY_LEN(filters); i++)
		client_add_query(&path, filters[i].parameter, args_value(args, filters[i].option));
	return buf_take(&path);
}

bool monitor_filter_given(const struct args *args)
{
	for (size_t i = 0; i < ARRAY_LEN(filters); i++)
		if (args_has(args, filters[i].option))
			return true;
	return false;
}

/* Says what would be changed. */
static int ask_for_yes(struct cli *cli, const json_t *items, const char *done)
{
	const json_t *m;
	size_t i;

	json_array_foreach (items, i, m) {
		if (i == NAMED_MAX)
			break;
		text_print(cli->out, value_text(m, "name", "?"));
		fputc('\n', cli->out);
	}
	if (json_array_size(items) > NAMED_MAX)
		fprintf(cli->out, "… and %zu more\n", json_array_size(items) - NAMED_MAX);
	cli_note(cli, "quorate: %zu monitors match; with --yes they are %s. Nothing was changed",
		json_array_size(items), done);
	return CLI_USAGE;
}

static int change_chosen(struct cli *cli, const struct args *args, const char *done, monitor_fn fn)
{
	struct client *client = cli_client(cli);
	char *path = monitor_filter_path(args, false);
	int status = CLI_OK;
	const json_t *m;
	json_t *list;
	size_t i;

	if (!client || client_list(client, path, 0, &list) == -1) {
		free(path);
		return CLI_FAILED;
	}
	if (json_array_size(value_at(list, "items")) == 0)
		cli_note(cli, "No monitor matches; nothing was changed.");
	else if (!args_has(args, "yes"))
		status = ask_for_yes(cli, value_at(list, "items"), done);
	else
		json_array_foreach (value_at(list, "items"), i, m)
			if (status == CLI_OK)
				status = fn(cli, args, value_text(m, "id", "?"),
					value_text(m, "name", "?"));
	json_decref(list);
	free(path);
	return status;
}

int monitor_each(struct cli *cli, const struct args *args, const char *done, monitor_fn fn)
{
	bool given = monitor_filter_given(args);

	if (args->n_operands > 0 && given)
		return cli_usage(cli, "a name and a filter are both given; accepted: one of them");
	if (args->n_operands == 0 && !given)
		return cli_usage(cli,
			"which monitor? its name; or a filter, such as --service SHOP or --label "
			"NAME=VALUE");
	return given ? change_chosen(cli, args, done, fn)
		     : fn(cli, args, args->operand[0], args->operand[0]);
}
