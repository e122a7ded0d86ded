// SPDX-License-Identifier: MIT
/* quorate setup --allow: opens the user's own network to the local probe and to channels. Either
 * both files are changed and reloaded, or both stay as they were. */
#include "cli/commands/setup.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/policy.h"

#include <errno.h>
#include <ifaddrs.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define CONF_MAX_BYTES (4 << 20)
#define POLL_MS        100
#define POLLS_MAX      100

struct conf_edit {
	const char *path, *unit;
	char *old, *text;
};
enum { EDIT_PROBE, EDIT_COORDINATOR, EDIT_COUNT };

/* ---- networks */

static bool contains(const struct cidr *outer, const struct cidr *inner)
{
	struct in6_addr first = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

	if (inner->family == AF_INET)
		memcpy(&first.s6_addr[12], inner->address, 4);
	else
		memcpy(&first, inner->address, sizeof(first));
	return outer->family == inner->family && outer->bits <= inner->bits &&
	       cidr_has(outer, &first);
}

/* TEXT is valid. */
static struct cidr network_of(const char *text)
{
	struct cidr network;
	const char *why;

	ensure(cidr_parse(text, &network, &why) == 0);
	return network;
}

/* Clouds serve the credentials of a machine at a link-local address. */
static bool overlaps_link_local(const struct cidr *network)
{
	static const char *const blocks[] = {
		"169.254.0.0/16", "fe80::/10", "::ffff:169.254.0.0/112"};

	for (size_t i = 0; i < ARRAY_LEN(blocks); i++) {
		const struct cidr block = network_of(blocks[i]);

		if (contains(network, &block) || contains(&block, network))
			return true;
	}
	return false;
}

static bool contains_this_host(const struct cidr *network)
{
	const struct cidr loopback = network_of("127.0.0.0/8");
	bool found = contains(&loopback, network);
	struct ifaddrs *all = NULL;

	(void)getifaddrs(&all);
	for (const struct ifaddrs *one = all; one && !found; one = one->ifa_next) {
		const struct sockaddr_in *v4 = (const void *)one->ifa_addr;
		const struct sockaddr_in6 *v6 = (const void *)one->ifa_addr;
		struct cidr own = {.family = v4 ? v4->sin_family : AF_UNSPEC, .bits = 128};

		if (own.family == AF_INET)
			memcpy(own.address, &v4->sin_addr, sizeof(v4->sin_addr));
		else if (own.family == AF_INET6)
			memcpy(own.address, &v6->sin6_addr, sizeof(v6->sin6_addr));
		found = contains(network, &own);
	}
	freeifaddrs(all);
	return found;
}

static bool lists_network(const json_t *list, const char *text)
{
	const struct cidr wanted = network_of(text);
	const json_t *item;
	size_t i;

	json_array_foreach (list, i, item) {
		struct cidr listed;
		const char *why;

		if (json_is_string(item) &&
			cidr_parse(json_string_value(item), &listed, &why) == 0 &&
			contains(&listed, &wanted))
			return true;
	}
	return false;
}

int setup_allow_check(struct cli *cli, const struct args *args)
{
	const char *text, *why;
	struct port_range ports;
	struct cidr network;

	for (int i = 0; (text = args_nth(args, "allow", i)); i++) {
		if (cidr_parse(text, &network, &why) == -1)
			return cli_usage(
				cli, "--allow: '%s' is not accepted; accepted: %s", text, why);
		if (overlaps_link_local(&network))
			return cli_usage(cli,
				"--allow: '%s' is not accepted, because it has %s; accepted: your own "
				"network, such as 192.168.1.0/24",
				text,
				network.bits == 0
					? "every address"
					: "link-local addresses, at which clouds serve credentials");
	}
	for (int i = 0; (text = args_nth(args, "receiver-port", i)); i++)
		if (port_range_parse(text, &ports, &why) == -1)
			return cli_usage(cli, "--receiver-port: '%s' is not accepted; accepted: %s",
				text, why);
	return CLI_OK;
}

/* ---- the files */

/* Adds ITEM, which it takes, unless the list has it. */
static int add_item(
	struct cli *cli, struct conf_edit *e, const char *section, const char *key, json_t *item)
{
	json_t *root = setup_text_parse(e->text);
	const json_t *list = json_object_get(section ? json_object_get(root, section) : root, key);
	bool is_listed = text_same(key, "allow") ? lists_network(list, json_string_value(item))
						 : list_has(list, item);
	char *edited =
		is_listed ? mem_strdup(e->text) : setup_text_add_item(e->text, section, key, item);

	json_decref(root);
	json_decref(item);
	if (!edited)
		return cli_fail(cli,
			"%s has a form that setup cannot edit, so nothing was changed; add the value to "
			"%s%s%s yourself, and run 'systemctl reload %s'",
			e->path, section ? section : "", section ? "." : "", key, e->unit);
	free(e->text);
	e->text = edited;
	return CLI_OK;
}

static int edit_texts(struct cli *cli, const struct args *args, struct conf_edit edits[EDIT_COUNT])
{
	struct conf_edit *coordinator = &edits[EDIT_COORDINATOR];
	int status = CLI_OK;
	const char *text;

	for (struct conf_edit *e = edits; e < edits + EDIT_COUNT; e++) {
		e->old = file_read_text(e->path, 0, CONF_MAX_BYTES);
		if (!e->old && errno != ENOENT)
			return cli_fail(cli, "cannot read %s: %s", e->path, strerror(errno));
		e->old = e->old ? e->old : mem_strdup("");
		e->text = mem_strdup(e->old);
	}
	for (int i = 0; status == CLI_OK && (text = args_nth(args, "allow", i)); i++) {
		status = add_item(cli, &edits[EDIT_PROBE], NULL, "allow", json_string(text));
		if (status == CLI_OK)
			status =
				add_item(cli, coordinator, "receivers", "allow", json_string(text));
	}
	for (int i = 0; status == CLI_OK && (text = args_nth(args, "receiver-port", i)); i++)
		status = add_item(cli, coordinator, "receivers", "ports",
			strchr(text, '-') ? json_string(text)
					  : json_integer(strtol(text, NULL, 10)));
	return status;
}

static bool is_edited(const struct conf_edit *e)
{
	return !text_same(e->old, e->text);
}

static int install_text(struct cli *cli, const struct conf_edit *e, const char *text)
{
	if (!is_edited(e))
		return CLI_OK;
	if (setup_write(cli, e->path, text) != CLI_OK)
		return CLI_FAILED;
	return setup_run(
		       NULL, (const char *[]){"systemctl", "try-reload-or-restart", e->unit, NULL})
		       ? CLI_OK
		       : CLI_FAILED;
}

static int install_texts(struct cli *cli, const struct conf_edit edits[EDIT_COUNT])
{
	for (int i = 0; i < EDIT_COUNT; i++) {
		if (install_text(cli, &edits[i], edits[i].text) == CLI_OK)
			continue;
		for (int k = i; k >= 0; k--)
			(void)install_text(cli, &edits[k], edits[k].old);
		return cli_fail(cli,
			"%s was not reloaded, so nothing was changed; 'journalctl -u %s' shows why",
			edits[i].unit, edits[i].unit);
	}
	return CLI_OK;
}

/* ---- the user */

static void describe_opening(struct cli *cli, const struct args *args)
{
	const char *text;

	for (int i = 0; (text = args_nth(args, "allow", i)); i++) {
		const struct cidr network = network_of(text);

		text_printf(cli->out,
			"This opens %s to the monitors and channels of every organization. %s\n",
			text,
			contains_this_host(&network)
				? "It contains this host, whose services they can then contact too."
				: "It does not contain this host.");
	}
	for (int i = 0; (text = args_nth(args, "receiver-port", i)); i++)
		text_printf(cli->out, "This opens port %s to the channels of every organization.\n",
			text);
	(void)fflush(cli->out);
}

static int confirm_for_customers(struct cli *cli)
{
	json_t *list = cli_call(cli, NULL, "GET /organizations"), *organization;
	size_t i, n = 0;
	char reply[8] = "";

	if (!list)
		return CLI_FAILED;
	json_array_foreach (value_at(list, "items"), i, organization)
		n += !text_same(value_text(organization, "name", NULL), "default");
	json_decref(list);
	if (n == 0)
		return CLI_OK;
	if (!isatty(STDIN_FILENO))
		return cli_fail(cli,
			"this installation has customers (%zu), so nothing was changed; --yes opens it to them too",
			n);
	fprintf(cli->err, "This installation has customers (%zu). Continue? [y/N] ", n);
	(void)fflush(cli->err);
	return fgets(reply, sizeof(reply), stdin) && (reply[0] == 'y' || reply[0] == 'Y')
		       ? CLI_OK
		       : cli_fail(cli, "nothing was changed");
}

static bool has_announced(struct cli *cli, const struct args *args, const char *probe)
{
	json_t *response = cli_call(cli, NULL, "GET /probes/%s", probe);
	bool has_all = true;
	const char *text;

	for (int i = 0; response && (text = args_nth(args, "allow", i)); i++)
		has_all &= lists_network(value_at(response, "capabilities.allow"), text);
	json_decref(response);
	return has_all;
}

/* Until the probe has announced the networks, the coordinator rejects monitors in them. */
static void await_probe(struct cli *cli, const struct args *args, const char *probe)
{
	for (int i = 0; i < POLLS_MAX; i++) {
		if (has_announced(cli, args, probe))
			return;
		nanosleep(&(struct timespec){.tv_nsec = POLL_MS * 1000000L}, NULL);
	}
	cli_note(cli,
		"quorate: warning: probe %s has not yet reported the change; 'sudo quorate-probe doctor' shows why",
		probe);
}

static int apply_edits(struct cli *cli, const struct args *args,
	const struct conf_edit edits[EDIT_COUNT], const char *probe)
{
	if (!is_edited(&edits[EDIT_PROBE]) && !is_edited(&edits[EDIT_COORDINATOR])) {
		text_printf(cli->out, "That is allowed already; nothing was changed.\n");
		return CLI_OK;
	}
	describe_opening(cli, args);
	if ((!args_has(args, "yes") && confirm_for_customers(cli) != CLI_OK) ||
		install_texts(cli, edits) != CLI_OK)
		return CLI_FAILED;
	for (const struct conf_edit *e = edits; e < edits + EDIT_COUNT; e++)
		if (is_edited(e))
			text_printf(cli->out, "Changed %s, and reloaded %s.\n", e->path, e->unit);
	await_probe(cli, args, probe);
	return setup_record_probe(cli, probe);
}

int setup_allow(struct cli *cli, const struct args *args)
{
	struct conf_edit edits[EDIT_COUNT] = {
		{.path = "/etc/quorate/probe.yml", .unit = "quorate-probe"},
		{.path = "/etc/quorate/coordinator.yml", .unit = "quorate-coordinator"}};
	char *probe = setup_probe_name(cli);
	int status =
		probe ? edit_texts(cli, args, edits)
		      : cli_fail(cli, "no probe of this machine has joined its coordinator; run "
				      "'sudo quorate setup' without --allow first");

	if (status == CLI_OK)
		status = apply_edits(cli, args, edits, probe);
	for (struct conf_edit *e = edits; e < edits + EDIT_COUNT; e++) {
		free(e->old);
		free(e->text);
	}
	free(probe);
	return status;
}
