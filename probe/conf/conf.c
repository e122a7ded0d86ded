// SPDX-License-Identifier: MIT
/* The table of keys in probe.yml. */
#include "probe/conf/conf.h"

#include "probe/conf/environment.h"
#include "probe/programs/program.h"
#include "probe/selftest/anchor.h"
#include "probe/net/machine_names.h"
#include "probe/net/net.h"
#include "proto/capabilities.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/schema/yaml.h"
#include "proto/joinstring.h"
#include "proto/link/link.h"
#include "proto/proxy/proxy.h"
#include "quorate/limits.h"

#include <string.h>

#define EXTENDED_BODY_MAX_BYTES (INT64_C(16) << 20)

static const char *const log_level_names[] = {"error", "warning", "info", "debug", NULL};

static int check_address(const void *value, const char **why)
{
	const char *address = *(char *const *)value;
	return address ? link_address_check(address, why) : 0;
}

static int check_host(const void *value, const char **why)
{
	const char *name = *(char *const *)value;
	*why = "a host name or an address";
	return name && strpbrk(name, " \t\r\n/@\"'[]") ? -1 : 0;
}

static int check_coordinator_addresses(const void *value, const char **why)
{
	const struct strings *addresses = value;
	char host[NET_HOST_SIZE];
	int port;
	for (size_t i = 0; i < addresses->n; i++)
		if (net_split_door(addresses->item[i], host, &port, why))
			return -1;
	return 0;
}

static void check_coordinator(const void *object, const char *path, struct problems *problems)
{
	const struct door_address *c = object;
	/* The other keys can also be used with the addresses from joining. */
	bool rest = c->pin.n || c->name;
	if (rest && !c->addresses.n)
		problems_add(problems, path,
			"addresses are missing; accepted: addresses: [\"HOST:PORT\"]");
}

static int check_spool_max(const void *value, const char **why)
{
	int64_t bytes = *(const int64_t *)value;
	*why = "0 (nothing on disk), or an integer from 1048576 to 1073741824";
	return bytes == 0 || bytes >= 1048576 ? 0 : -1;
}

static int check_proxies(const void *value, const char **why)
{
	const struct pairs *proxies = value;
	char host[NET_HOST_SIZE];
	int port;
	*why = "NAME: http://HOST:PORT, without a path or credentials";
	for (size_t i = 0; i < proxies->n; i++) {
		const char *address = url_after(proxies->item[i].value, "http");
		if (address == NULL || strchr(address, '@') != NULL ||
			net_split_target(address, host, &port) != 0)
			return -1;
	}
	return 0;
}

static int check_types(const void *value, const char **why)
{
	const struct strings *types = value;
	*why = "one or more of " CHECK_PROBED_NAMES;
	if (types->n == 0)
		return -1;
	for (size_t i = 0; i < types->n; i++)
		if ((unsigned)check_kind_find(types->item[i]) >= CHECK_PROBED_COUNT)
			return -1;
	return 0;
}

/* The object `link:` in the file sets two neighbouring members of the struct. */
struct link_addresses {
	char *report, *orders;
};
static_assert(
	offsetof(struct probe_conf, orders_address) - offsetof(struct probe_conf, report_address) ==
		offsetof(struct link_addresses, orders) - offsetof(struct link_addresses, report),
	"report_address and orders_address must be neighbours");

#define QUOTED(e, name, ...)       "\"" name "\""
#define COMMA_QUOTED(e, name, ...) ", \"" name "\""

// clang-format off
static const struct field link_fields[] = {
	{.name = "report", .type = FIELD_STRING, .offset = offsetof(struct link_addresses, report), .max = 120,
	 .fallback = "\"tcp://127.0.0.1:7444\"", .check = check_address,
	 .doc = "Address of the coordinator's report stream: ipc:///PATH or tcp:// on loopback."},
	{.name = "orders", .type = FIELD_STRING, .offset = offsetof(struct link_addresses, orders), .max = 120,
	 .fallback = "\"tcp://127.0.0.1:7445\"", .check = check_address,
	 .doc = "Address of the coordinator's orders stream."},
};

static const struct schema link_schema = {
	.name = "link", .fields = link_fields, .n_fields = ARRAY_LEN(link_fields),
	.size_bytes = sizeof(struct link_addresses)};

static const struct field coordinator_fields[] = {
	{.name = "addresses", .type = FIELD_STRINGS, .offset = offsetof(struct door_address, addresses), .max = 8,
	 .check = check_coordinator_addresses,
	 .doc = "HOST:PORT of the coordinator's door, tried in order; the default port is 443."},
	{.name = "pin", .type = FIELD_STRINGS, .offset = offsetof(struct door_address, pin), .max = 8, .check = join_check_pins,
	 .doc = "The coordinator's public keys, sha256//BASE64; any other key is rejected."},
	{.name = "ca", .type = FIELD_STRING, .offset = offsetof(struct door_address, ca), .min = 1,
	 .doc = "PEM file of the CAs that are trusted to certify the coordinator's name."},
	{.name = "name", .type = FIELD_STRING, .offset = offsetof(struct door_address, name), .min = 1, .max = 253,
	 .check = check_host, .doc = "Name in the coordinator's certificate, when it is not the host of the address."},
	{.name = "proxy", .type = FIELD_STRING, .offset = offsetof(struct door_address, proxy), .max = 512,
	 .check = proxy_check,
	 .doc = "HTTP proxy for connections to the coordinator: http://HOST:PORT or "
	        "http://USER@HOST:PORT, or none."},
	{.name = "proxy_password_file", .type = FIELD_STRING,
	 .offset = offsetof(struct door_address, proxy_password_file), .min = 1,
	 .doc = "File with the proxy password; rejected if group or others have any access."},
};

const struct schema door_address_schema = {.name = "coordinator",
	.fields = coordinator_fields, .n_fields = ARRAY_LEN(coordinator_fields),
	.size_bytes = sizeof(struct door_address), .check = check_coordinator};

static const struct field conf_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = offsetof(struct probe_conf, name), .min = 1,
	 .max = NAME_MAX_BYTES,
	 .doc = "Name of this probe as registered at the coordinator."},
	{.name = "link", .type = FIELD_OBJECT, .offset = offsetof(struct probe_conf, report_address), .sub = &link_schema,
	 .doc = "Addresses of a coordinator on the same machine."},
	{.name = "coordinator", .type = FIELD_OBJECT, .offset = offsetof(struct probe_conf, coordinator),
	 .sub = &door_address_schema, .doc = "The coordinator's door, reached over TLS."},
	{.name = "token_file", .type = FIELD_STRING, .offset = offsetof(struct probe_conf, token_file), .min = 1,
	 .doc = "File with the probe's token; rejected if group or others have any access."},
	{.name = "state_dir", .type = FIELD_STRING, .offset = offsetof(struct probe_conf, state_dir), .min = 1,
	 .fallback = "\"/var/lib/quorate-probe\"", .doc = "State directory, which must exist; unsent results are buffered in its subdirectory spool."},
	{.name = "log_level", .type = FIELD_ENUM, .offset = offsetof(struct probe_conf, log_level),
	 .names = log_level_names, .fallback = "\"info\"", .doc = "Log verbosity."},
	{.name = "allow", .type = FIELD_STRINGS, .offset = offsetof(struct probe_conf, allow), .max = 256,
	 .check = capabilities_check_allow, .doc = "Networks (CIDR) that checks may contact in addition to public addresses."},
	{.name = "types", .type = FIELD_STRINGS, .offset = offsetof(struct probe_conf, types), .max = 32,
	 .fallback = "[" CHECK_KIND_ROWS(QUOTED, COMMA_QUOTED) "]", .check = check_types,
	 .doc = "Check types that this probe may run."},
	{.name = "ports", .type = FIELD_CUSTOM, .offset = offsetof(struct probe_conf, ports), .custom = &capabilities_ports_custom,
	 .doc = "Ports, and ranges of them (8000-8099), that checks may connect to; default: all."},
	{.name = "methods", .type = FIELD_STRINGS, .offset = offsetof(struct probe_conf, methods), .max = 16,
	 .check = capabilities_check_methods, .doc = "HTTP methods that checks may use; default: all."},
	{.name = "organizations", .type = FIELD_STRINGS, .offset = offsetof(struct probe_conf, organizations), .max = 64,
	 .check = capabilities_check_organizations, .doc = "Organizations whose monitors this probe checks; default: all, or the one that it joined for."},
	{.name = "proxies", .type = FIELD_PAIRS, .offset = offsetof(struct probe_conf, proxies), .max = PROXIES_MAX,
	 .check = check_proxies,
	 .doc = "HTTP proxies that monitors may name (request.proxy), as NAME: http://HOST:PORT; no others are used by checks."},
	{.name = "name_servers", .type = FIELD_STRINGS, .offset = offsetof(struct probe_conf, name_servers), .max = NAME_SERVERS_MAX,
	 .doc = "Name servers for checks, as ADDRESS, ADDRESS:PORT or [IPV6]:PORT, tried in "
	        "order; default: those of /etc/resolv.conf."},
	{.name = "anchors", .type = FIELD_LIST, .offset = offsetof(struct probe_conf, anchors), .sub = &anchor_schema,
	 .max = ANCHORS_MAX,
	 .doc = "Targets with which this probe tests its own network: ping: HOST, tcp: HOST:PORT "
	        "or http: URL, three or more per address family."},
	{.name = "programs", .type = FIELD_LIST, .offset = offsetof(struct probe_conf, programs), .sub = &program_schema,
	 .max = PROGRAMS_MAX,
	 .doc = "Programs that monitors may run on this probe, such as Nagios plugins; no others "
	        "are allowed."},
	{.name = "programs_at_once", .type = FIELD_INT, .offset = offsetof(struct probe_conf, programs_at_once), .min = 1,
	 .max = 64, .fallback = "8", .doc = "Maximum concurrent programs; others wait."},
	{.name = "browser_socket", .type = FIELD_STRING, .offset = offsetof(struct probe_conf, browser_socket), .min = 1,
	 .max = 107, .fallback = "\"/run/quorate-browser.socket\"", .doc = "The socket of quorate-browser(8), which browser checks need."},
	{.name = "browsers_at_once", .type = FIELD_INT, .offset = offsetof(struct probe_conf, browsers_at_once), .min = 0,
	 .max = 16, .fallback = "1", .doc = "Maximum concurrent browser checks; others wait. 0: this probe runs none."},
	{.name = "browser_checks_per_minute", .type = FIELD_INT, .offset = offsetof(struct probe_conf, browser_checks_per_minute),
	 .min = 1, .max = 1000, .fallback = "10", .doc = "Scheduled browser checks per minute that the coordinator may assign to this probe."},
	{.name = "min_interval", .type = FIELD_DURATION, .offset = offsetof(struct probe_conf, min_interval_ms),
	 .min = INTERVAL_MIN_MS, .max = INTERVAL_MAX_MS, .fallback = "\"10s\"",
	 .doc = "Minimum check interval; a monitor with a shorter one is checked at this "
	        "interval."},
	{.name = "in_flight_max", .type = FIELD_INT, .offset = offsetof(struct probe_conf, in_flight_max), .min = 1,
	 .max = 10000, .fallback = "1000",
	 .doc = "Maximum concurrent checks."},
	{.name = "per_second", .type = FIELD_INT, .offset = offsetof(struct probe_conf, per_second), .min = 1,
	 .max = 10000, .fallback = "200", .doc = "Maximum checks started per second, in total."},
	{.name = "per_destination", .type = FIELD_INT, .offset = offsetof(struct probe_conf, per_destination), .min = 1,
	 .max = 1000, .fallback = "20", .doc = "Maximum checks started per second for one host; confirmation rounds have a separate limit of the same size."},
	{.name = "body_max", .type = FIELD_INT, .offset = offsetof(struct probe_conf, body_max_bytes), .min = 1024,
	 .max = INT64_C(64) << 20, .fallback = "1048576", .doc = "Maximum bytes read from a response. If it is not set, up to 16 MiB are read while an expectation is undecided."},
	{.name = "certificate_memo", .type = FIELD_DURATION, .offset = offsetof(struct probe_conf, certificate_memo_ms),
	 .min = 0, .max = 600000, .fallback = "\"10m\"",
	 .doc = "How long the verification of a certificate chain for a name is cached. 0s: no "
	        "caching."},
	{.name = "results_max", .type = FIELD_INT, .offset = offsetof(struct probe_conf, results_max), .min = 100,
	 .max = 1000000, .fallback = "4000",
	 .doc = "Results buffered in memory while the coordinator is unreachable; the oldest are "
	        "dropped first."},
	{.name = "spool_max", .type = FIELD_INT, .offset = offsetof(struct probe_conf, spool_max_bytes), .min = 0,
	 .max = INT64_C(1) << 30, .fallback = "67108864", .check = check_spool_max,
	 .accepts = "0 (nothing on disk), or an integer from 1048576 to 1073741824",
	 .doc = "Bytes of results buffered on disk while the coordinator is unreachable; the "
	        "oldest are dropped first. 0: none."},
};
// clang-format on

static void check_program_names(
	const struct probe_conf *c, const char *path, struct problems *problems)
{
	const struct program *program = c->programs.item;
	char name[40];
	for (size_t i = 0; i < c->programs.n; i++) {
		snprintf(name, sizeof name, "programs[%zu].name", i);
		if (program_find(&c->programs, program[i].name) != &program[i])
			problems_add_at(problems, path, name,
				"'%s' is the name of another program, too; accepted: different "
				"names",
				program[i].name);
	}
}

static void check_name_servers(
	const struct probe_conf *c, const char *path, struct problems *problems)
{
	struct name_server server;
	char name[40];
	for (size_t i = 0; i < c->name_servers.n; i++) {
		snprintf(name, sizeof name, "name_servers[%zu]", i);
		if (!name_server_parse(c->name_servers.item[i], &server))
			problems_add_at(problems, path, name,
				"'%s' is not the address of a name server; accepted: ADDRESS, "
				"ADDRESS:PORT or [IPV6]:PORT",
				c->name_servers.item[i]);
	}
}

/* Checks the names of programs, the name servers, and that the proxies of the anchors are configured. */
static void check_conf(const void *object, const char *path, struct problems *problems)
{
	const struct probe_conf *c = object;
	check_program_names(c, path, problems);
	check_name_servers(c, path, problems);
	const struct anchor *anchor = c->anchors.item;
	char name[40];
	for (size_t i = 0; i < c->anchors.n; i++) {
		bool known = anchor[i].proxy == NULL;
		for (size_t k = 0; k < c->proxies.n && !known; k++)
			known = strcmp(c->proxies.item[k].name, anchor[i].proxy) == 0;
		snprintf(name, sizeof name, "anchors[%zu].proxy", i);
		if (!known)
			problems_add_at(problems, path, name,
				"'%s' is not one of this file's proxies; accepted: a name of proxies: {NAME: http://HOST:PORT}",
				anchor[i].proxy);
	}
}

const struct schema probe_conf_schema = {.name = "probe.yml",
	.fields = conf_fields,
	.n_fields = ARRAY_LEN(conf_fields),
	.size_bytes = sizeof(struct probe_conf),
	.check = check_conf};

int probe_conf_load(const char *path, bool missing_ok, struct probe_conf *conf)
{
	return probe_conf_load_to(path, missing_ok, conf, stderr);
}

int probe_conf_reload(const char *path, bool missing_ok, struct probe_conf *conf)
{
	FILE *errors = conf_log_open();
	int result = probe_conf_load_to(path, missing_ok, conf, errors);

	fclose(errors);
	return result;
}

int probe_conf_load_to(const char *path, bool missing_ok, struct probe_conf *conf, FILE *out)
{
	json_t *given;
	if (environment_load(path, missing_ok, &probe_conf_schema, conf, &given, out) == -1)
		return -1;
	conf->extended_body_max_bytes = json_is_integer(json_object_get(given, "body_max"))
						? conf->body_max_bytes
						: EXTENDED_BODY_MAX_BYTES;
	json_decref(given);
	if (conf->token_file == NULL)
		conf->token_file = mem_printf("%s/token", conf->state_dir);
	return 0;
}
