// SPDX-License-Identifier: MIT
/* quorate coordinator: the coordinators that share a database, and handing over from one to
 * another. */
#include "cli/commands/cli.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define PATH    "/api/v1/coordinators"
#define WAIT_MS 60000 /* one with very many monitors needs some seconds to take over */
#define POLL_US 100000

static void add_row(struct table *t, const json_t *one)
{
	bool is_active = json_is_true(value_at(one, "works"));

	table_add(t, value_text(one, "address", NULL));
	table_add(t, value_text(one, "version", NULL));
	table_add_styled(t, is_active ? STYLE_GOOD : STYLE_PLAIN, is_active ? "active" : "standby");
	table_add_ago(t, value_text(one, "since", NULL));
	table_add_ago(t, value_text(one, "heard_at", NULL));
	table_add(t, value_text(one, "obstacle", NULL));
}

static const char *const columns[] = {
	"ADDRESS", "VERSION", "STATE", "SINCE", "HEARD", "CANNOT TAKE OVER", NULL};

static void print_coordinators(struct cli *cli, const json_t *list)
{
	json_t *one, *warning;
	size_t i, k;

	cli_print_table(cli, columns, value_at(list, "items"), add_row);
	json_array_foreach (value_at(list, "items"), i, one)
		json_array_foreach (value_at(one, "warnings"), k, warning) {
			fputs("warning: ", cli->out);
			text_print(cli->out, value_text(warning, "text", "?"));
			fputc('\n', cli->out);
		}
}

/* Whether the coordinator at ADDRESS is active. While none is, the request gets no response. */
static bool is_active(struct client *client, const char *address)
{
	json_t *list = NULL, *one;
	bool found = false;
	size_t i;

	if (client_request(client, "GET", PATH, NULL, &list) == 200)
		json_array_foreach (value_at(list, "items"), i, one)
			found |= json_is_true(value_at(one, "works")) &&
				 strcmp(value_text(one, "address", ""), address) == 0;
	json_decref(list);
	return found;
}

/* Waits until ADDRESS is active. Errors are expected during the failover, so they are discarded. */
static bool wait_until_active(struct cli *cli, const char *address)
{
	struct client_options options = cli_connection(cli);
	FILE *nowhere = fopen("/dev/null", "we");
	struct client *client = nowhere ? client_open(&options, nowhere) : NULL;
	int64_t until_ms = clock_now_ms() + WAIT_MS;
	bool found = false;

	while (client && !(found = is_active(client, address)) && clock_now_ms() < until_ms)
		usleep(POLL_US);
	if (client)
		client_close(client);
	if (nowhere)
		fclose(nowhere);
	return found;
}

static int command_coordinator_drain(struct cli *cli, const struct args *args UNUSED)
{
	json_t *response = cli_call(cli, NULL, "POST /coordinators/drain");
	int status = CLI_FAILED;

	if (!response)
		return CLI_FAILED;
	const char *successor = value_text(response, "successor", "?");
	if (!wait_until_active(cli, successor)) {
		cli_fail(cli,
			"%s was asked to take over, and has not reported that it is active yet; see 'quorate coordinator list'",
			successor);
	} else {
		if (cli->json)
			cli_print_json(cli, response);
		cli_note(cli, "%s is now active. The other coordinator is the standby.", successor);
		status = CLI_OK;
	}
	json_decref(response);
	return status;
}

/* ---- the command line */

const struct command coordinator_commands[] = {
	{"coordinator", "list", .call = "GET /coordinators", .print = print_coordinators,
		.summary = "List the active coordinator and its standbys"},
	{"coordinator", "drain", .run = command_coordinator_drain,
		.summary = "Fail over from the active coordinator to a standby",
		.details =
			"Pending notifications are delivered first, so that none is sent twice. Rejected "
			"if no standby can take over."},
	{0},
};
