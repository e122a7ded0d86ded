// SPDX-License-Identifier: MIT
/* quorate door: shows the pin by which probes recognize the coordinator's certificate. */
#include "cli/commands/cli.h"
#include "cli/commands/evidence.h"
#include "proto/base/text.h"

#include <string.h>

static void print_door(struct cli *cli, const json_t *door)
{
	evidence_line(cli, "port", value_text(door, "port", NULL));
	evidence_line(cli, "pin", value_text(door, "pin", NULL));
	evidence_line(cli, "next", value_text(door, "next_pin", "none: the certificate is yours"));
	if (value_text(door, "public_pin", NULL))
		evidence_line(cli, "public", value_text(door, "public_pin", NULL));
	evidence_list(cli, "unaware", value_at(door, "unaware"));
}

static int command_door_certificate(struct cli *cli, const struct args *args UNUSED)
{
	json_t *door = cli_call(cli, NULL, "GET /door");
	const char *pem = value_text(door, "certificate", "");
	size_t size = strlen(pem);

	if (door)
		text_printf(cli->out, "%.*s\n",
			(int)(size > 0 && pem[size - 1] == '\n' ? size - 1 : size), pem);
	return cli_finish(door);
}

static int command_door_rotate(struct cli *cli, const struct args *args)
{
	if (!cli_client(cli))
		return CLI_FAILED;
	cli_note(cli, "A rotation invalidates the pins in join strings, enrolment keys, "
		      "heartbeat scripts and logins from before the previous rotation.");
	json_t *door = cli_call(
		cli, NULL, "POST /door/rotate?force=%s", args_has(args, "force") ? "true" : NULL);
	if (cli_show(cli, door, print_door) != CLI_OK)
		return CLI_FAILED;
	cli_note(cli, "The door has the next key now. Probes that are connected learn the one "
		      "after it within seconds.");
	return CLI_OK;
}

/* ---- the command line */

static const struct cli_option door_rotate_options[] = {
	{"force", 0, NULL, "rotate even if probes that lack the next key must join again"},
	{0},
};

const struct command door_commands[] = {
	{"door", "show", .call = "GET /door", .print = print_door,
		.summary =
			"Show the current and next key pins, and the probes that lack the next one"},
	{"door", "certificate", .run = command_door_certificate,
		.summary = "Print the current certificate, for clients that need a CA file",
		.details = "Its name is 'quorate', regardless of the coordinator's address."},
	{"door", "rotate", .options = door_rotate_options, .run = command_door_rotate,
		.summary = "Rotate to the next key; probes that have its pin stay connected",
		.details = "Rejected while any joined probe lacks the next pin."},
	{0},
};
