// SPDX-License-Identifier: MIT
/* The coordinator's part of setup. If the coordinator does not start with the new file, it gets the
 * old one back. */
#include "cli/commands/setup.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define UNIT           "quorate-coordinator"
#define CONF_FILE      "/etc/quorate/coordinator.yml"
#define DEFAULT_LISTEN "[::]:7443"
#define LOW_PORT_FILE  "/etc/systemd/system/" UNIT ".service.d/port-443.conf"
#define HOST_MAX_BYTES 253

struct door_plan {
	char *listen, *address;
	json_t *former_ports;
	bool set_listen, set_address, set_former_ports;
	bool is_detected; /* the address is that of an interface, and was not given */
	bool is_private;  /* the address was guessed, and is not routed on the internet */
};

/* ---- HOST[:PORT] */

static int host_length(const char *text)
{
	return (int)url_split(text).written_host.n;
}

/* 0: there is none, or it is not valid. */
static int port_of(const char *text)
{
	const struct url url = url_split(text);
	int port = url_port(&url, 0);

	return port > 0 && url.host_port.n == strlen(text) ? port : 0;
}

bool setup_address_is_valid(const char *text)
{
	static const char name[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
	int n = host_length(text);
	struct in6_addr address;
	char inner[HOST_MAX_BYTES];

	if (n == 0 || n > HOST_MAX_BYTES || (text[n] != '\0' && port_of(text) == 0))
		return false;
	if (text[0] != '[' || text[n - 1] != ']')
		return strspn(text, name) == (size_t)n;
	snprintf(inner, sizeof(inner), "%.*s", n - 2, text + 1);
	return inet_pton(AF_INET6, inner, &address) == 1;
}

static char *with_port(const char *text, int port)
{
	const struct url url = url_split(text);

	return mem_printf("%.*s:%d", URL_PART(url.written_host), port);
}

/* ---- the plan */

static bool listens_everywhere(const char *listen)
{
	return strncmp(listen, "[::]:", 5) == 0 || strncmp(listen, "0.0.0.0:", 8) == 0;
}

/* For a file without door.addresses. */
static char *guess_address(const json_t *conf, struct door_plan *plan)
{
	const char *url = value_text(conf, "url", "");
	int port = port_of(plan->listen);
	bool is_public;

	if (url_has_scheme(url))
		return with_port(url, port);
	if (!listens_everywhere(plan->listen))
		return mem_strdup(plan->listen);
	char *host = setup_own_host(&is_public), *address = with_port(host, port);
	plan->is_detected = true;
	plan->is_private = !is_public;
	free(host);
	return address;
}

/* Returns the item of door.addresses that GIVEN names; without GIVEN, the first one. */
static const char *find_address(const json_t *conf, const char *given)
{
	const json_t *item;
	size_t i;

	json_array_foreach (value_at(conf, "door.addresses"), i, item) {
		const char *text = json_string_value(item);
		if (text &&
			(!given || strcmp(text, given) == 0 ||
				(port_of(given) == 0 && host_length(text) == host_length(given) &&
					strncmp(text, given, strlen(given)) == 0)))
			return text;
	}
	return NULL;
}

/* This file distinguishes a detected address from a given one, which may be that of a router. */
static char *detected_path(const json_t *conf)
{
	return mem_printf("%s/setup.json", value_text(conf, "state_dir", "/var/lib/" UNIT));
}

/* Whether setup has detected ADDRESS earlier, and this machine has lost it since. */
static bool is_outdated(struct cli *cli, const json_t *conf, const char *address)
{
	char *path = detected_path(conf);
	json_t *noted = setup_read(cli, path);
	bool detected = noted && text_same(value_text(noted, "detected_address", NULL), address);

	json_decref(noted);
	free(path);
	return detected && !setup_is_own(address);
}

static int record_address_origin(
	struct cli *cli, const json_t *conf, const struct door_plan *plan, const char *given)
{
	char *path = detected_path(conf);
	char *text = mem_printf("{\"detected_address\": \"%s\"}\n", plan->address);
	int status = plan->is_detected ? setup_write(cli, path, text) : CLI_OK;

	if (given)
		(void)unlink(path);
	free(text);
	free(path);
	return status;
}

static int port_in(const json_t *item)
{
	return json_is_string(item) ? (int)strtol(json_string_value(item), NULL, 10)
				    : (int)json_integer_value(item);
}

static bool is_former_port(const json_t *conf, int port)
{
	const json_t *item;
	size_t i;

	json_array_foreach (value_at(conf, "door.former_ports"), i, item)
		if (port_in(item) == port)
			return true;
	return false;
}

/* Keeps the port OLD open, unless it is 0 or stays the port of the door. */
static void plan_former_ports(const json_t *conf, struct door_plan *plan, int old)
{
	int port = port_of(plan->listen);
	const json_t *item;
	size_t i;

	plan->former_ports = json_array();
	plan->set_former_ports = old != 0 && old != port;
	json_array_foreach (value_at(conf, "door.former_ports"), i, item)
		if (port_in(item) != port)
			json_array_append_new(plan->former_ports, json_integer(port_in(item)));
	if (plan->set_former_ports && !is_former_port(conf, old))
		json_array_append_new(plan->former_ports, json_integer(old));
}

/* IN_USE: probes may know the present port. */
static struct door_plan plan_door(
	struct cli *cli, const json_t *conf, const char *given, bool in_use)
{
	const char *listen = value_text(conf, "door.listen", NULL),
		   *present = find_address(conf, given), *base = listen ? listen : DEFAULT_LISTEN;
	int port = given && !present && port_of(given) ? port_of(given) : port_of(base);

	if (present && !given && is_outdated(cli, conf, present))
		present = NULL;
	struct door_plan plan = {.listen = with_port(base, port), .set_address = !present};
	plan.set_listen = !text_same(listen, plan.listen);
	if (present)
		plan.address = mem_strdup(present);
	else
		plan.address = given ? with_port(given, port) : guess_address(conf, &plan);
	plan_former_ports(conf, &plan, listen && in_use ? port_of(listen) : 0);
	return plan;
}

/* Loopback survives every change of the network. In a cluster a probe needs the addresses of all
 * coordinators, and the door may expect a PROXY header from a reverse proxy on this machine. */
static char *local_address(const json_t *conf, const char *listen)
{
	if (value_at(conf, "cluster_address") || value_at(conf, "door.proxy_protocol_from"))
		return NULL;
	return listens_everywhere(listen) ? with_port("127.0.0.1", port_of(listen))
					  : mem_strdup(listen);
}

/* ---- the file */

/* A missing file is empty. NULL: see errno. */
static char *read_conf(void)
{
	char *text = file_read_text(CONF_FILE, 0, (size_t)4 << 20 /* as for all YAML */);

	return !text && errno == ENOENT ? mem_strdup("") : text;
}

static int write_conf(struct cli *cli, const char *text)
{
	char *real = realpath(CONF_FILE, NULL);
	int status = setup_write(cli, real ? real : CONF_FILE, text);

	free(real);
	return status;
}

static char *edit_conf(const char *old, const struct door_plan *plan)
{
	char *text = plan->set_listen ? setup_text_set_listen(old, plan->listen) : mem_strdup(old);

	if (text && plan->set_former_ports) {
		char *next = setup_text_set_former_ports(text, plan->former_ports);
		free(text);
		text = next;
	}
	if (text && plan->set_address) {
		char *next = setup_text_set_address(text, plan->address);
		free(text);
		text = next;
	}
	return text;
}

/* ---- the service */

/* Always the coordinator of this machine, whatever `quorate login` has saved. */
static struct client *open_local(const json_t *conf, FILE *err)
{
	char *url = mem_printf("unix:%s", value_text(conf, "api.socket", "/run/" UNIT "/api.sock"));
	char *key = mem_printf("%s/admin.key", value_text(conf, "state_dir", "/var/lib/" UNIT));
	struct client *client =
		client_open(&(struct client_options){.url = url,
				    .key_file = access(key, R_OK) == 0 ? key : NULL},
			err);

	free(key);
	free(url);
	return client;
}

/* The port of the running coordinator's door; 0: it has none; -1: it does not respond.
 * *HAS_PROBES is set if it has some. */
static int running_port(const json_t *conf, bool *has_probes)
{
	FILE *quiet = fopen("/dev/null", "we");
	struct client *client = quiet ? open_local(conf, quiet) : NULL;
	json_t *door = NULL, *probes = NULL;
	int port = -1;

	if (client && client_request(client, "GET", "/api/v1/door", NULL, &door) != -1)
		port = (int)value_int(door, "port", 0);
	if (port > 0 && client_request(client, "GET", "/api/v1/probes", NULL, &probes) == 200 &&
		json_array_size(value_at(probes, "items")) > 0)
		*has_probes = true;
	json_decref(probes);
	json_decref(door);
	client_close(client);
	if (quiet)
		(void)fclose(quiet);
	return port;
}

static bool allow_low_port(void)
{
	return access(LOW_PORT_FILE, F_OK) == 0 ||
	       (setup_run(
			NULL, (const char *[]){"install", "-D", "-m", "644",
				      "/usr/share/" UNIT "/port-443.conf", LOW_PORT_FILE, NULL}) &&
		       setup_run(NULL, (const char *[]){"systemctl", "daemon-reload", NULL}));
}

static int restart_with(struct cli *cli, const char *text, const char *old)
{
	bool changed = strcmp(text, old) != 0;

	if (changed && write_conf(cli, text) != CLI_OK)
		return CLI_FAILED;
	bool valid = setup_run(NULL, (const char *[]){UNIT, "--check-config", NULL});
	if (valid && setup_restart(UNIT))
		return CLI_OK;
	if (changed && write_conf(cli, old) != CLI_OK)
		return CLI_FAILED;
	if (!valid)
		return cli_fail(cli, CONF_FILE " is unchanged; correct the error above, and run "
					       "setup again");
	if (changed)
		(void)setup_restart(UNIT);
	return cli_fail(cli, "the coordinator did not start, and " CONF_FILE " is unchanged; "
			     "'journalctl -u " UNIT "' shows why");
}

static int apply_plan(
	struct cli *cli, const json_t *conf, const struct door_plan *plan, int running)
{
	int port = port_of(plan->listen), status;

	/* Without a door, the running coordinator may have its plain API on this port. */
	bool is_ours =
		running == port || running == 0 || (running > 0 && is_former_port(conf, port));
	if (!is_ours && setup_port_in_use(port))
		return cli_fail(cli,
			"port %d is in use ('ss -ltnp' shows by which program); stop that program, "
			"or choose another port: sudo quorate setup --address %.*s:%d",
			port, host_length(plan->address), plan->address,
			port == 8443 ? 9443 : 8443);
	char *old = read_conf();
	if (!old)
		return cli_fail(cli, "cannot read " CONF_FILE ": %s", strerror(errno));
	char *text = edit_conf(old, plan), *ports = dump_json(plan->former_ports, 0);
	if (!text)
		status = cli_fail(cli,
			"cannot edit " CONF_FILE " without losing some of it; set this yourself, "
			"restart " UNIT ", and run setup again:\n"
			"door:\n  listen: \"%s\"\n  addresses: [\"%s\"]%s%s",
			plan->listen, plan->address,
			plan->set_former_ports ? "\n  former_ports: " : "",
			plan->set_former_ports ? ports : "");
	else if (port < 1024 && !allow_low_port())
		status = cli_fail(
			cli, "cannot install " LOW_PORT_FILE ", which port %d needs", port);
	else
		status = restart_with(cli, text, old);
	free(ports);
	free(text);
	free(old);
	return status;
}

/* The package starts a coordinator, so a state alone does not mean that it is in use. */
bool setup_is_unused(struct client *client)
{
	json_t *status = NULL;
	bool unused = client &&
		      client_request(client, "GET", "/api/v1/status", NULL, &status) == 200 &&
		      value_int(status, "monitors.total", -1) == 0 &&
		      value_int(status, "probes.total", -1) == 0;

	json_decref(status);
	return unused;
}

static void report(
	struct cli *cli, const json_t *conf, const struct door_plan *plan, bool restarted)
{
	const char *before = find_address(conf, NULL);

	text_printf(cli->out, "The coordinator %s at %s.\n", restarted ? "runs" : "already runs",
		plan->address);
	if (plan->is_private)
		fputs("That is a private address. For access from the internet: "
		      "sudo quorate setup --address HOST\n",
			cli->out);
	if (before && plan->set_address)
		text_printf(cli->out,
			"Other probes learn this address when they reach %s; 'quorate status' names "
			"those that have not moved.\n",
			before);
	if (plan->set_former_ports)
		text_printf(cli->out,
			"Port %d stays open for probes, enrolment keys and heartbeat scripts, until you "
			"remove it from door.former_ports in " CONF_FILE ".\n",
			port_of(value_text(conf, "door.listen", "")));
	(void)fflush(cli->out);
	if (!setup_can_reach(plan->address))
		cli_note(cli,
			"Warning: this machine cannot connect to %s. That is common behind NAT, or while a "
			"name is not in DNS yet. If the address is wrong, set another one with --address.",
			plan->address);
}

int setup_coordinator(struct cli *cli, const char *address, char **local)
{
	json_t *conf = setup_read(cli, CONF_FILE);

	if (!conf)
		return CLI_FAILED;
	bool in_use = value_at(conf, "door.addresses") || value_at(conf, "url");
	int running = running_port(conf, &in_use), status = CLI_OK;
	struct door_plan plan = plan_door(cli, conf, address, in_use);
	bool restart = plan.set_listen || plan.set_address || running != port_of(plan.listen);

	if (restart)
		status = apply_plan(cli, conf, &plan, running);
	if (status == CLI_OK)
		status = record_address_origin(cli, conf, &plan, address);
	if (status == CLI_OK && !(cli->client = open_local(conf, cli->err)))
		status = CLI_FAILED;
	if (status == CLI_OK)
		report(cli, conf, &plan, restart);
	*local = local_address(conf, plan.listen);
	json_decref(plan.former_ports);
	free(plan.listen);
	free(plan.address);
	json_decref(conf);
	return status;
}
