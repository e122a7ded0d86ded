// SPDX-License-Identifier: MIT
/* quorate region: the places in which probes are. */
#include "cli/commands/region.h"

#include "cli/client/client.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

static void explain_two_regions(struct cli *cli)
{
	cli_note(cli,
		"\nWith probes in two regions, both must agree by default before a monitor is down.\n"
		"While one is offline, an outage opens an 'undetermined' alert, not a 'down' alert.\n"
		"Add a third region: then any two decide, and one may fail.");
}

/* The shared objects at PATH; a new reference. None if the key may not list them. */
static json_t *list_shared(struct cli *cli, const char *path)
{
	json_t *list = NULL, *shared = json_array(), *item;
	size_t i;

	if (client_request(cli_client(cli), "GET", path, NULL, &list) == 200)
		json_array_foreach (value_at(list, "items"), i, item)
			if (!value_text(item, "organization", NULL))
				json_array_append(shared, item);
	json_decref(list);
	return shared;
}

void region_note_probe(struct cli *cli, const char *region)
{
	json_t *probes = list_shared(cli, "/api/v1/probes"), *counts = json_object(), *probe;
	size_t i;

	json_array_foreach (probes, i, probe) {
		const char *name = value_text(probe, "region", "");
		json_object_set_new(counts, name,
			json_integer(json_integer_value(json_object_get(counts, name)) + 1));
	}
	if (json_object_size(counts) == 2 &&
		json_integer_value(json_object_get(counts, region)) == 1)
		explain_two_regions(cli);
	json_decref(counts);
	json_decref(probes);
}

static void note_region(struct cli *cli, const json_t *region)
{
	json_t *regions = list_shared(cli, "/api/v1/regions");

	cli_note(cli, "Region %s is registered.", value_text(region, "name", "?"));
	if (json_array_size(regions) == 2 && !value_text(region, "organization", NULL))
		explain_two_regions(cli);
	json_decref(regions);
}

static int command_region_add(struct cli *cli, const struct args *args)
{
	json_t *body, *sets = json_array();
	const char *set;

	for (int i = 0; (set = args_nth(args, "set", i)); i++)
		json_array_append_new(sets, json_string(set[0] == '@' ? set + 1 : set));
	body = json_pack("{s:s, s:s*, s:s*, s:s*, s:o}", "name", args->operand[0], "title",
		args_value(args, "title"), "provider", args_value(args, "provider"), "organization",
		args_value(args, "org"), "sets", sets);
	json_t *answer = cli_call(cli, json_incref(body), "POST /regions");
	if (answer && cli->json)
		cli_print_json(cli, answer);
	else if (answer)
		note_region(cli, body);
	json_decref(body);
	return cli_finish(answer);
}

static const char *const columns[] = {"NAME", "TITLE", "PROVIDER", "SERVES", "SETS", NULL};

static void add_row(struct table *t, const json_t *region)
{
	char *sets = value_words(value_at(region, "sets"));
	table_add(t, value_text(region, "name", NULL));
	table_add(t, value_text(region, "title", NULL));
	table_add(t, value_text(region, "provider", NULL));
	table_add(t, value_text(region, "organization", "all"));
	table_add(t, json_array_size(value_at(region, "sets")) > 0 ? sets : NULL);
	free(sets);
}

/* ---- the command line */

static const struct cli_option region_add_options[] = {
	{"title", 0, "TEXT", "display name, for example Tokyo"},
	{"provider", 0, "TEXT", "the default network provider of its probes"},
	{"org", 0, "ORG",
		"make it private to this organization, and exclude it from *; default: shared"},
	{"set", 0, "NAME", "add it to a set, which monitors select as @NAME; may be repeated"},
	{0},
};

const struct command region_commands[] = {
	{"region", "add", "NAME", 1, 1, .options = region_add_options, .run = command_region_add,
		.summary = "Create a region"},
	{"region", "list", .call = "GET /regions", .columns = columns, .add_row = add_row,
		.empty = "No region is registered yet: quorate region add NAME",
		.summary = "List regions"},
	{"region", "remove", "REGION", 1, 1, .call = "DELETE /regions/%s",
		.done = "Region %s is removed.", .summary = "Remove an unused region"},
	{0},
};
