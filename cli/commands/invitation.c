// SPDX-License-Identifier: MIT
/* quorate invitation and quorate session: who can get into the dashboard, and who is logged in. */
#include "cli/commands/cli.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdlib.h>

static void print_invitation(struct cli *cli, const json_t *invitation)
{
	const char *expiry = value_text(invitation, "key_expires_at", NULL);
	char at[TEXT_SIZE];

	text_printf(cli->out, "%s\n", value_text(invitation, "url", ""));
	cli_note(cli, "This link works once, until %s. It grants the role %s to whoever uses it.",
		text_local(at, value_text(invitation, "until", NULL)),
		value_text(invitation, "role", "viewer"));
	if (expiry)
		cli_note(cli, "The access ends at %s, with your key.", text_local(at, expiry));
	if (value_at(invitation, "networks"))
		cli_note(cli, "The access is limited to the networks of your key.");
}

static int command_invitation_add(struct cli *cli, const struct args *args)
{
	json_t *organizations = json_array();
	const char *name;

	for (int i = 0; (name = args_nth(args, "org", i)); i++)
		json_array_append_new(organizations, json_string(name));
	json_t *body = json_pack("{s:s, s:s*, s:o, s:b, s:s*}", "name", args->operand[0], "role",
		args_value(args, "role"), "organizations", organizations, "wall",
		args_has(args, "wall"), "valid", args_value(args, "valid"));

	return cli_show(cli, cli_call(cli, body, "POST /invitations"), print_invitation);
}

static const char *const invitation_columns[] = {"NAME", "ROLE", "SEES", "EXPIRES", "ID", NULL};

static void add_invitation(struct table *t, const json_t *invitation)
{
	const json_t *organizations = value_at(invitation, "organizations");
	char *sees = json_is_array(organizations) ? value_words(organizations) : NULL;

	table_add(t, value_text(invitation, "name", NULL));
	table_add(t, json_is_true(value_at(invitation, "wall"))
			     ? "wall screen"
			     : value_text(invitation, "role", NULL));
	table_add(t, sees ? sees : "all");
	table_add_ago(t, value_text(invitation, "until", NULL));
	table_add(t, value_text(invitation, "id", NULL));
	free(sees);
}

static const char *const session_columns[] = {
	"NAME", "DEVICE", "BEGAN", "USED", "EXPIRES", "ID", NULL};

static void add_session(struct table *t, const json_t *session)
{
	const char *until = value_text(session, "until", NULL);
	char text[TEXT_SIZE];

	table_add(t, value_text(session, "name", NULL));
	table_add(t, value_text(session, "device", "-"));
	table_add_ago(t, value_text(session, "created_at", NULL));
	table_add_ago(t, value_text(session, "used_at", NULL));
	table_add(t, until ? text_ago(text, until) : "never");
	table_add(t, value_text(session, "id", NULL));
}

static const struct cli_option add_options[] = {
	{"role", 0, "ROLE", "viewer (default), responder, editor, admin or operator"},
	{"org", 0, "ORG", "restrict it to this organization; may be repeated; default: yours"},
	{"valid", 0, "DURATION", "how long the link can be used; default: 7d, at most 30d"},
	{"wall", 0, NULL, "for a wall screen: read-only, and logged in until it is revoked"},
	{0},
};

const struct command invitation_commands[] = {
	{"invitation", "add", "NAME", 1, 1, .options = add_options, .run = command_invitation_add,
		.summary = "Print an invitation link for a person or a wall screen",
		.details = "  quorate invitation add 'Alice Sato' --role editor\n\n"
			   "Accepting the invitation creates an API key with this name, and logs "
			   "the browser in."},
	{"invitation", "list", .call = "GET /invitations", .columns = invitation_columns,
		.add_row = add_invitation,
		.empty = "No invitation is open: quorate invitation add NAME",
		.summary = "List the open invitations"},
	{"invitation", "remove", "ID", 1, 1, .call = "DELETE /invitations/%s",
		.done = "Invitation %s is revoked.", .summary = "Revoke an invitation"},
	{"session", "list", .call = "GET /sessions", .columns = session_columns,
		.add_row = add_session, .empty = "No browser is logged in.",
		.summary = "List the browsers that are logged in"},
	{"session", "remove", "ID", 1, 1, .call = "DELETE /sessions/%s",
		.done = "Session %s has ended.", .summary = "Log a browser out"},
	{0},
};
