// SPDX-License-Identifier: MIT
/* quorate person: lists and tests recipients, and exports or erases a person's data. */
#include "cli/commands/change.h"
#include "cli/commands/receivers.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define CHANNELS_MAX_BYTES 16384

static const char *const contact_methods[] = {"email", "sms", "phone"};

/* ---- the list */

static void add_person(struct table *t, const json_t *person)
{
	const json_t *channel;
	struct buf names;
	size_t i;

	table_printf(t, "%s/%s", value_text(person, "organization", "?"),
		value_text(person, "name", "?"));
	table_add(t, member_text(person, "title"));
	for (i = 0; i < ARRAY_LEN(contact_methods); i++)
		table_add(t, member_text(person, contact_methods[i]));
	buf_init(&names, CHANNELS_MAX_BYTES);
	json_array_foreach (value_at(person, "channels"), i, channel)
		if (json_is_string(channel))
			(void)buf_printf(&names, "%s%s", i ? ", " : "", json_string_value(channel));
	table_add(t, names.size_bytes ? buf_text(&names) : NULL);
	buf_clear(&names);
}

static void print_people(struct cli *cli, const json_t *list)
{
	static const char *const columns[] = {
		"NAME", "TITLE", "EMAIL", "SMS", "PHONE", "CHANNELS", NULL};

	if (json_array_size(value_at(list, "items")) > 0)
		cli_print_table(cli, columns, value_at(list, "items"), add_person);
	else
		cli_note(cli, "There are no people; 'quorate receivers edit' adds them.");
}

static int command_list(struct cli *cli, const struct args *args UNUSED)
{
	json_t *all = cli_list(cli, 0, "GET /receivers"), *people, *document, *person;
	size_t i, k;

	if (!all)
		return CLI_FAILED;
	people = json_array();
	json_array_foreach (value_at(all, "items"), i, document)
		json_array_foreach (json_object_get(document, "people"), k, person) {
			json_object_set(
				person, "organization", json_object_get(document, "organization"));
			json_array_append(people, person);
		}
	json_decref(all);
	return cli_show(cli, json_pack("{s:o}", "items", people), print_people);
}

/* ---- the test */

/* The full names of the channels of PERSON; a new array. */
static json_t *channels_of(const json_t *person, const char *organization)
{
	json_t *out = json_array(), *channel;
	size_t i;

	for (i = 0; i < ARRAY_LEN(contact_methods); i++)
		if (member_text(person, contact_methods[i]))
			json_array_append_new(
				out, json_sprintf("%s/%s.%s", organization,
					     member_text(person, "name"), contact_methods[i]));
	json_array_foreach (value_at(person, "channels"), i, channel)
		if (json_is_string(channel))
			json_array_append_new(out,
				json_sprintf("%s/%s", organization, json_string_value(channel)));
	return out;
}

/* A channel that fails does not prevent the tests of the others. */
static int test_channels(struct cli *cli, const json_t *channels)
{
	json_t *results = json_array(), *name;
	int status = CLI_OK;
	size_t i;

	json_array_foreach (channels, i, name) {
		json_t *result = channel_run_test(cli, json_string_value(name), false);

		if (!member_is_true(result, "delivered"))
			status = CLI_FAILED;
		if (result && !cli->json)
			channel_print_test(cli, result);
		if (result)
			json_array_append_new(results, result);
	}
	json_t *list = json_pack("{s:o}", "items", results);
	if (cli->json)
		cli_print_json(cli, list);
	json_decref(list);
	return status;
}

static int test_person(struct cli *cli, const json_t *document, const char *name)
{
	const char *organization = value_text(document, "organization", "?");
	const json_t *person = item_with(value_at(document, "people"), "name", name);

	if (!person)
		return cli_fail(cli,
			"organization '%s' has no person '%s'; 'quorate person list' shows them",
			organization, name);
	json_t *channels = channels_of(person, organization);
	int status = test_channels(cli, channels);

	json_decref(channels);
	return status;
}

static int command_test(struct cli *cli, const struct args *args UNUSED)
{
	char *name = change_name(cli), *slash = strchr(name, '/');
	struct client *client = cli_client(cli);

	if (slash)
		*slash = '\0';
	json_t *document = client ? receivers_fetch(client, slash ? name : NULL) : NULL;
	int status = document ? test_person(cli, document, slash ? slash + 1 : name) : CLI_FAILED;

	json_decref(document);
	free(name);
	return status;
}

/* ---- the command line */

static const struct cli_option test_options[] = {
	{"org", 0, "ORG", "the organization; default: that of the API key, or 'default'"},
	{0},
};

const struct command person_commands[] = {
	{"person", "list", .run = command_list,
		.summary =
			"List the people who can be notified, with their addresses and channels"},
	{"person", "test", "NAME", 1, 1, .options = test_options, .run = command_test,
		.summary = "Send a test message to each address and channel of a person",
		.details = "The exit status is 1 if one of them fails."},
	{"person", "export", "NAME", 1, 1, .call = "GET /people/%s",
		.summary = "Print all data stored about a person, as JSON"},
	{"person", "forget", "NAME", 1, 1, .call = "DELETE /people/%s",
		.done = "%s is erased on this coordinator. Backups and the recipients of past messages still have the name.",
		.summary = "Replace a person's name with 'somebody' in all stored data"},
	{0},
};
