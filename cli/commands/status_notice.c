// SPDX-License-Identifier: MIT
/* quorate status-page notice, notices and edit-notice: the incidents of a status page. */
#include "cli/commands/cli.h"

#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/schema/schema.h"

#include <stdlib.h>

static bool is_named(const json_t *notice, const char *text)
{
	return text_same(value_text(notice, "title", NULL), text) ||
	       text_same(value_text(notice, "id", NULL), text);
}

/* The notice of PAGE whose id is TEXT, or the newest with this title; borrowed. NULL: there is
 * none. *N gets how many match. */
static const json_t *find_notice(const json_t *page, const char *text, size_t *n)
{
	const json_t *notice, *found = NULL;
	size_t i;

	*n = 0;
	json_array_foreach (value_at(page, "notices"), i, notice)
		if (is_named(notice, text)) {
			found = notice;
			++*n;
		}
	return found;
}

/* The notice that the two operands name, a new reference; NULL after printing an error. NEWEST: a
 * title may be ambiguous. */
static json_t *fetch_notice(struct cli *cli, const struct args *args, bool newest)
{
	json_t *page = cli_call(cli, NULL, "GET /status-pages/%s", args->operand[0]);
	size_t n;
	const json_t *found = find_notice(page, args->operand[1], &n);
	json_t *notice = n == 1 || newest ? json_deep_copy(found) : NULL;

	if (page && n == 0)
		cli_fail(cli, "status page '%s' has no notice '%s'", args->operand[0],
			args->operand[1]);
	else if (n > 1 && newest)
		cli_note(cli, "quorate: warning: %zu notices have the title '%s'; using the newest",
			n, args->operand[1]);
	else if (n > 1)
		cli_fail(cli,
			"%zu notices have the title '%s'; accepted: an ID from `quorate status-page notices %s`",
			n, args->operand[1], args->operand[0]);
	json_decref(page);
	return notice;
}

/* Adds the options of both commands to BODY. A single empty --component removes all. */
static void read_options(const struct args *args, json_t *body)
{
	json_t *components = json_array();
	const char *name;

	cli_set_text(body, "stage", args, "stage");
	cli_set_text(body, "format", args, "format");
	for (int i = 0; (name = args_nth(args, "component", i)); i++) {
		if (*name)
			json_array_append_new(components, json_string(name));
		json_object_set(body, "components", components);
	}
	json_decref(components);
}

static int remove_notice(struct cli *cli, const struct args *args)
{
	json_t *notice = fetch_notice(cli, args, true), *response = NULL;

	if (notice)
		response = cli_call(cli, NULL, "DELETE /status-pages/%s/notices/%s",
			args->operand[0], value_text(notice, "id", "?"));
	if (response)
		cli_note(cli, "The notice is removed.");
	json_decref(notice);
	return cli_finish(response);
}

/* Scripts read the URL of the page from the output. */
static void print_url(struct cli *cli, const json_t *page)
{
	text_printf(cli->out, "%s\n", value_text(page, "url", "?"));
}

/* The notice of PAGE that a post to TEXT updates; NULL: the post creates one. */
static const json_t *find_updated(const json_t *page, const char *text)
{
	const json_t *notice;
	size_t i;

	json_array_foreach (value_at(page, "notices"), i, notice)
		if (is_named(notice, text) &&
			(!value_at(notice, "ended_at") ||
				text_same(value_text(notice, "id", NULL), text)))
			return notice;
	return NULL;
}

/* BEFORE and AFTER are the page before and after a post to TEXT. */
static void note_posted(
	struct cli *cli, const json_t *before, const json_t *after, const char *text)
{
	size_t n;
	const json_t *updated = find_updated(before, text),
		     *earlier = find_notice(before, text, &n),
		     *notice = find_notice(after, value_text(updated, "id", text), &n);
	const char *url = value_text(notice, "url", value_text(after, "url", "?"));
	bool ended = value_at(notice, "ended_at");

	cli_note(cli, "%s: %s",
		!updated                                  ? "Published a new incident"
		: ended && !value_at(updated, "ended_at") ? "Resolved the incident"
							  : "Updated the incident",
		url);
	if (!updated && ended)
		cli_note(cli,
			"quorate: warning: no unresolved incident had the title '%s', so none was resolved",
			text);
	else if (!updated && earlier)
		cli_note(cli,
			"quorate: warning: a resolved incident has the same title; to update that one, give its ID %s",
			value_text(earlier, "id", "?"));
}

/* Takes ownership of BODY. Only --end may create a resolved notice, so that a typo in a title
 * publishes nothing. */
static int post_notice(struct cli *cli, const json_t *page, json_t *body)
{
	const char *name = cli->args->operand[0], *text = cli->args->operand[1];
	const json_t *updated = find_updated(page, text);

	if (!updated && text_same(value_text(body, "stage", NULL), "resolved") &&
		!args_has(cli->args, "end")) {
		json_decref(body);
		return cli_fail(cli,
			"status page '%s' has no unresolved notice '%s'; see `quorate status-page notices %s`, or use --end to publish a new one that is already resolved",
			name, text, name);
	}
	if (text_same(value_text(updated, "id", NULL), text)) {
		json_object_set_new(body, "notice", json_string(text));
		json_object_del(body, "title");
	}
	json_t *after = cli_call(cli, body, "POST /status-pages/%s/notices", name);
	if (after)
		note_posted(cli, page, after, text);
	return cli_show(cli, after, print_url);
}

static int command_notice(struct cli *cli, const struct args *args)
{
	if (args->n_operands < 3 && !args_has(args, "remove"))
		return cli_usage(cli,
			"status-page notice: a title and a text are required: quorate status-page notice PAGE TITLE TEXT");
	if (!cli_client(cli))
		return CLI_FAILED;
	if (args_has(args, "remove") && args->n_operands == 3)
		cli_no_effect(cli, "TEXT has no effect with --remove");
	if (args_has(args, "remove"))
		return remove_notice(cli, args);
	json_t *body = json_pack("{s:s, s:s, s:b}", "title", args->operand[1], "text",
		args->operand[2], "ended", args_has(args, "end"));
	if (!body)
		return cli_usage(cli, "the notice is not accepted; accepted: UTF-8 text");
	read_options(args, body);
	json_t *page = cli_call(cli, NULL, "GET /status-pages/%s", args->operand[0]);
	int status = page ? post_notice(cli, page, json_incref(body)) : CLI_FAILED;
	json_decref(page);
	json_decref(body);
	return status;
}

static int command_edit_notice(struct cli *cli, const struct args *args)
{
	json_t *body = json_object(), *notice, *response;
	const char *update = args_value(args, "update");

	read_options(args, body);
	cli_set_text(body, "text", args, "text");
	cli_set_text(body, "title", args, "title");
	if (json_object_size(body) == 0) {
		json_decref(body);
		return cli_usage(cli,
			"status-page edit-notice: nothing to change; accepted: --text, --stage, --format, --title or --component");
	}
	if (!(notice = fetch_notice(cli, args, false))) {
		json_decref(body);
		return CLI_FAILED;
	}
	if (update)
		json_object_set_new(body, "update", schema_number_or_text(update));
	else if (value_at(body, "text") || value_at(body, "stage") || value_at(body, "format"))
		json_object_set_new(body, "update",
			json_integer((json_int_t)json_array_size(value_at(notice, "texts"))));
	response = cli_call(cli, body, "POST /status-pages/%s/notices/%s/edit", args->operand[0],
		value_text(notice, "id", "?"));
	if (response)
		cli_note(cli, "The notice is changed. Subscribers are not notified.");
	json_decref(notice);
	return cli_finish(response);
}

static void add_row(struct table *t, const json_t *notice)
{
	char *components = value_join(value_at(notice, "components"), ", ");

	table_add(t, value_text(notice, "title", NULL));
	table_add(t,
		value_text(notice, "stage", value_at(notice, "ended_at") ? "resolved" : "ongoing"));
	table_add(t, *components ? components : NULL);
	table_add_local(t, value_text(json_array_get(value_at(notice, "texts"), 0), "at", ""));
	table_printf(t, "%zu", json_array_size(value_at(notice, "texts")));
	table_add(t, value_text(notice, "id", NULL));
	free(components);
}

static void print_notices(struct cli *cli, const json_t *notices)
{
	static const char *const columns[] = {
		"TITLE", "STAGE", "COMPONENTS", "BEGAN", ">UPDATES", "ID", NULL};
	struct table *t = table_new(columns);

	for (size_t i = json_array_size(notices); i-- > 0;)
		add_row(t, json_array_get(notices, i));
	table_print(t, cli->out, cli->color, 0);
}

static int command_notices(struct cli *cli, const struct args *args)
{
	json_t *page = cli_call(cli, NULL, "GET /status-pages/%s", args->operand[0]),
	       *notices = json_incref(value_at(page, "notices"));

	if (page && !notices)
		notices = json_array();
	json_decref(page);
	return cli_show(cli, notices, print_notices);
}

// clang-format off
#define NOTICE \
	{"stage", 0, "STAGE", "investigating, identified, monitoring or resolved"}, \
	{"component", 0, "NAME", "an affected component; replaces the earlier ones; may be repeated"}, \
	{"format", 0, "FORMAT", "text, or markdown for lists, emphasis and links"}

static const struct cli_option notice_options[] = {
	NOTICE,
	{"end", 0, NULL, "mark the notice as resolved, with TEXT as the last update"},
	{"remove", 0, NULL, "remove the notice and all its updates"},
	{0},
};

static const struct cli_option edit_options[] = {
	{"title", 0, "TEXT", "the new title"},
	{"update", 0, "N", "the update to change, where the oldest is 1; default: the newest"},
	{"text", 0, "TEXT", "the new text of that update"},
	NOTICE,
	{0},
};

const struct command status_notice_commands[] = {
	{"status-page", "notice", "PAGE TITLE [TEXT]", 2, 3, .options = notice_options, .run = command_notice,
		.summary = "Post or update an incident notice",
		.details = "  quorate status-page notice acme 'Bookings fail' 'We are looking for the cause.' --stage investigating\n"
			"  quorate status-page notice acme 'Bookings fail' 'They work again.' --end\n\n"
			"TEXT is added to the unresolved notice with this title. With its ID as TITLE, a resolved notice gets an update too. "
			"If no unresolved notice has the title, a new one is published; --stage resolved then fails, and --end warns. "
			"A notice does not change the measured state."},
	{"status-page", "notices", "PAGE", 1, 1, .run = command_notices, .summary = "List the incident notices of a status page"},
	{"status-page", "edit-notice", "PAGE NOTICE", 2, 2, .options = edit_options, .run = command_edit_notice,
		.summary = "Correct an incident notice without notifying subscribers",
		.details = "NOTICE is its ID, or its title if no other notice has it."},
	{0},
};
// clang-format on
