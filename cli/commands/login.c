// SPDX-License-Identifier: MIT
/*
 * quorate login, logout and dashboard. The coordinator's certificate is verified before the key
 * is read, and both are tested before they are saved. The key is never an argument.
 */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "cli/client/login_file.h"
#include "proto/base/input.h"
#include "proto/base/text.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define API_KEY_SIZE 512

/* Requests PATH with OPTIONS; returns 0 or -1. *OUT receives the client, which the caller
 * closes. */
static int try_request(struct cli *cli, const struct client_options *options, const char *path,
	struct client **out)
{
	json_t *response = NULL;
	int rc = -1;

	*out = client_open(options, cli->err);
	if (*out)
		rc = client_call(*out, "GET", path, NULL, &response);
	json_decref(response);
	return rc;
}

static int save(struct cli *cli, struct client *client)
{
	char *path;

	if (client_save(client) == -1)
		return CLI_FAILED;
	path = login_path();
	cli_note(cli, "Logged in to %s. Address and key are in %s.", client_url(client), path);
	free(path);
	return CLI_OK;
}

/* Tests the API key that OPTIONS contain or name, and saves the login. */
static int log_in(struct cli *cli, struct client_options *options)
{
	struct client *client;
	int status = CLI_FAILED;

	if (try_request(cli, options, "/api/v1/status", &client) == 0)
		status = save(cli, client);
	client_close(client);
	return status;
}

/* Reads the key from standard input into KEY. Returns CLI_OK, or another status after printing an
 * error. */
static int read_key(struct cli *cli, char key[API_KEY_SIZE])
{
	ssize_t n = cli_read_secret(cli, "API key", key, API_KEY_SIZE - 1);
	const char *why;

	if (n == -1)
		return cli_fail(
			cli, "cannot read the key from standard input: %s", strerror(errno));
	n = input_decode_secret(key, (size_t)n, API_KEY_SIZE, &why);
	if (n == -1)
		return cli_usage(cli, "login: the key on standard input is %s", why);
	if (n == 0)
		return cli_usage(cli,
			"login: there is no key on standard input; 'quorate key add NAME' creates one");
	return CLI_OK;
}

static int command_login(struct cli *cli, const struct args *args)
{
	struct client_options options = cli_connection(cli);
	struct client *anonymous;
	char key[API_KEY_SIZE] = "";
	int status = CLI_OK;

	if (args->n_operands > 1)
		return cli_usage(cli,
			"login: other users can read command lines, so pass the key on standard input: quorate login URL <FILE");
	if (options.url && strcmp(options.url, args->operand[0]) != 0)
		cli_no_effect(cli, "--url has no effect: login uses its argument");
	options.url = args->operand[0];
	options.key = key;
	int known = try_request(cli, &options, "/healthz", &anonymous);
	client_close(anonymous);
	if (known == -1)
		return CLI_FAILED;
	if (options.key_file)
		options.key = NULL;
	else
		status = read_key(cli, key);
	if (status == CLI_OK)
		status = log_in(cli, &options);
	explicit_bzero(key, sizeof(key));
	return status;
}

static int command_logout(struct cli *cli, const struct args *args UNUSED)
{
	enum login_found found = login_remove(cli->err);

	if (found == LOGIN_DAMAGED)
		return CLI_FAILED;
	cli_note(cli,
		found == LOGIN_ABSENT
			? "You were not logged in."
			: "Logged out. The key itself is still valid: 'quorate key remove' revokes it.");
	return CLI_OK;
}

static void print_link(struct cli *cli, const json_t *link)
{
	text_printf(cli->out, "%s\n", value_text(link, "url", ""));
	cli_note(cli, "Open this address in a browser within two minutes. It logs you in, once.");
	if (json_is_true(value_at(link, "replaced")))
		cli_note(cli, "The previous link of this key no longer works.");
}

static int command_dashboard(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:b}", "stay", args_has(args, "stay"));

	return cli_show(cli, cli_call(cli, body, "POST /session/link"), print_link);
}

/* ---- the command line */

static const struct cli_option dashboard_options[] = {
	{"stay", 0, NULL, "stay logged in for 30 days instead of 12 hours"},
	{0},
};

const struct command login_commands[] = {
	{"dashboard", NULL, .options = dashboard_options, .run = command_dashboard,
		.summary = "Print a login link for the dashboard",
		.details =
			"The link works once, expires after two minutes, and grants the permissions of "
			"the API key in use. A new link replaces the key's previous one."},
	{"login", NULL, "URL", 1, 2, .run = command_login,
		.summary = "Save the URL of a coordinator and an API key for later commands",
		.details =
			"  quorate login https://coordinator.example.net:7443 <laptop.key\n\n"
			"The key is read from standard input or a prompt; 'quorate key add' creates one. "
			"If the certificate is not trusted, the error says how to accept it. Options and "
			"environment variables override the saved login."},
	{"logout", NULL, .run = command_logout, .summary = "Delete the saved login"},
	{0},
};
