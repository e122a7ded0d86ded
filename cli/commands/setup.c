// SPDX-License-Identifier: MIT
#include "cli/commands/setup.h"

#include "cli/client/client.h"
#include "cli/commands/runner.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ZONES "/zoneinfo/"

static int check_machine(struct cli *cli)
{
	static const char *const packages[] = {"quorate-coordinator", "quorate-probe"};

	if (geteuid() != 0)
		return cli_fail(cli, "setup changes /etc/quorate and restarts services; "
				     "run 'sudo quorate setup'");
	for (size_t i = 0; i < ARRAY_LEN(packages); i++)
		if (!runner_finds(packages[i]))
			return cli_fail(cli,
				"%s is not installed; install the package or the static program of "
				"that name, and run setup again",
				packages[i]);
	if (access("/run/systemd/system", F_OK) == -1) /* the test of sd_booted(3) */
		return cli_fail(cli,
			"setup needs systemd, which does not run on this machine; use the "
			"container images, or start quorate-coordinator and quorate-probe yourself "
			"(see \"Try it on one machine\" in install.md)");
	return CLI_OK;
}

/* With this file, a coordinator whose state directory is not mounted does not start as a new
 * installation. */
static int pin_installation(struct cli *cli)
{
	json_t *status = cli_call(cli, NULL, "GET /status");
	const char *id = value_text(status, "installation.id", NULL);
	int result = status ? CLI_OK : CLI_FAILED;

	if (id) {
		char *line = mem_printf("%s\n", id);

		result = setup_write(cli, "/etc/quorate/coordinator.yml.id", line);
		free(line);
	}
	json_decref(status);
	return result;
}

/* Cron schedules, rotas and reports would otherwise be in UTC, while the user reads local times in
 * crontabs and messages. */
static void adopt_time_zone(struct cli *cli)
{
	char path[PATH_MAX] = "";
	const char *zone =
		readlink("/etc/localtime", path, sizeof(path) - 1) > 0 ? strstr(path, ZONES) : NULL;
	json_t *response = NULL;

	if (!zone || text_same(strrchr(zone, '/'), "/UTC"))
		return;
	zone += strlen(ZONES);
	json_t *body = json_pack("{s:s, s:s}", "name", "default", "time_zone", zone);
	/* This fails if the user has registered the organization, whose settings then stay. */
	if (client_request(cli_client(cli), "POST", "/api/v1/organizations", body, &response) ==
		201)
		text_printf(cli->out,
			"Cron jobs, rotas and reports use the time zone %s ('quorate org set default --zone' changes it).\n",
			zone);
	json_decref(body);
	json_decref(response);
}

static int print_next_steps(struct cli *cli)
{
	json_t *link = cli_call(cli, NULL, "POST /session/link");

	if (!link)
		return CLI_FAILED;
	text_printf(cli->out,
		"\nOpen the dashboard within two minutes ('sudo quorate dashboard' prints a new link):\n"
		"  %s\n\n"
		"Next, add your sites:\n"
		"  sudo quorate monitor add https://example.com/ https://shop.example.com/\n",
		value_text(link, "url", ""));
	return cli_finish(link);
}

static int open_network(struct cli *cli, const struct args *args)
{
	if (args_has(args, "address") || args_has(args, "region"))
		return cli_usage(cli,
			"--allow and --receiver-port change an existing installation; run setup with "
			"--address and --region first, and then again with them");
	(void)args_has(args, "yes"); /* it is accepted without customers, too */
	int status = setup_allow_check(cli, args);

	if (status == CLI_OK)
		status = cli_check_unused(cli);
	if (status == CLI_OK)
		status = check_machine(cli);
	return status == CLI_OK ? setup_allow(cli, args) : status;
}

static int command_setup(struct cli *cli, const struct args *args)
{
	if (args_has(args, "allow") || args_has(args, "receiver-port"))
		return open_network(cli, args);
	const char *address = args_value(args, "address"), *region = args_value(args, "region");
	char *local = NULL;
	int status = cli_check_unused(cli);

	if (status == CLI_OK && address && !setup_address_is_valid(address))
		status = cli_usage(cli,
			"--address: '%s' is not accepted; accepted: HOST or HOST:PORT, such as "
			"monitor.example.net, 192.0.2.1:8443 or [2001:db8::1]",
			address);
	if (status == CLI_OK)
		status = check_machine(cli);
	if (status == CLI_OK)
		status = setup_install(cli);
	if (status == CLI_OK)
		status = setup_coordinator(cli, address, &local);
	if (status == CLI_OK && setup_is_unused(cli_client(cli)))
		adopt_time_zone(cli);
	if (status == CLI_OK)
		status = setup_probe(cli, region, local);
	if (status == CLI_OK)
		status = pin_installation(cli);
	free(local);
	return status == CLI_OK ? print_next_steps(cli) : status;
}

/* ---- the command line */

static const struct cli_option setup_options[] = {
	{"address", 0, "HOST[:PORT]",
		"where browsers and probes reach this machine; default: its IP address, port 7443"},
	{"region", 0, "NAME", "the region of the local probe; default: local"},
	{"allow", 0, "NETWORK",
		"let the local probe and channels contact a private network or address; may be repeated"},
	{"receiver-port", 0, "PORT",
		"let channels contact a port other than 443, 465 and 587; may be repeated"},
	{"yes", 'y', NULL, "confirm that --allow opens the network to customers, too"},
	{0},
};

const struct command setup_commands[] = {
	{"setup", NULL, .options = setup_options, .run = command_setup,
		.summary = "Configure the coordinator and a probe on this machine",
		.details =
			"  sudo quorate setup --address monitor.example.net --region tokyo\n"
			"  sudo quorate setup --allow 192.168.1.0/24 --receiver-port 8080\n\n"
			"Writes the address into /etc/quorate/coordinator.yml, restarts the coordinator, "
			"joins the local probe, and prints a login link for the dashboard. A new "
			"installation also gets the time zone of this machine. A second run "
			"changes nothing. After a change of the port, the former one stays open while "
			"the probes move.\n\n"
			"With the static programs, setup first installs their users and systemd units. "
			"After an upgrade of the programs, it updates the units and restarts the services.\n\n"
			"With --allow or --receiver-port, setup only adds them to probe.yml and coordinator.yml, "
			"and reloads both programs. They then apply to every organization."},
	{0},
};
