// SPDX-License-Identifier: MIT
/* Simple checks of Zabbix: icmpping[…] and net.tcp.service[…], and HTTP agents. Other items read
 * metrics. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The I-th parameter of a key, "icmpping[,4]"; a copy that the caller frees, "" if there is
 * none. */
static char *parameter(struct import *im, const char *key, size_t i)
{
	json_t *all = zabbix_parameters(key);
	char *out = zabbix_expand(im, value_text(json_array_get(all, i), "", ""));

	json_decref(all);
	return out;
}

/* The same for a host, which by default is that of the item's interface. */
static char *host_parameter(struct import *im, const char *key, size_t i)
{
	char *host = parameter(im, key, i);

	if (*host)
		return host;
	free(host);
	return zabbix_expand(im, "{HOST.CONN}");
}

static bool is_ping(const char *key)
{
	return strncmp(key, "icmpping", 8) == 0;
}

static bool is_service(const char *key)
{
	return strncmp(key, "net.tcp.service", 15) == 0 || strncmp(key, "net.udp.service", 15) == 0;
}

static bool is_check_of_agent(const char *key)
{
	return is_service(key) || strncmp(key, "web.", 4) == 0 ||
	       strncmp(key, "net.tcp.port", 12) == 0 || strncmp(key, "net.dns", 7) == 0;
}

static bool is_timing(const json_t *item)
{
	return strstr(member_text_or_empty(item, "key"), ".service.perf[") != NULL;
}

/* ---- items that share a monitor: the pings of a target, and a service with its response time */

/* Identifies the monitor of ITEM, which is in GROUP. The caller frees it. NULL: ITEM is no simple
 * check. A disabled item has a monitor of its own, so that it does not pause the others. */
static char *monitor_key(struct import *im, size_t group, const json_t *item)
{
	const char *key = member_text_or_empty(item, "key");

	if (!zabbix_is_type(item, "SIMPLE", "3") || !(is_ping(key) || is_service(key)))
		return NULL;
	zabbix_use_interface(im, value_text(item, "interface_ref", ""));
	char *host = host_parameter(im, key, is_ping(key) ? 0 : 1),
	     *service = parameter(im, key, 0), *port = parameter(im, key, 2),
	     *out = is_ping(key) ? mem_printf("%zu\n", group)
				 : mem_printf("%s\n%s\n", service, port);

	mem_append(&out, "%s\n%d", host, zabbix_is_disabled(item));
	free(host);
	free(service);
	free(port);
	return out;
}

void zabbix_index_checks(struct import *im, const json_t *groups)
{
	json_t *checks = zabbix_of(im)->checks, *items, *item;
	size_t group, i;

	json_object_clear(checks);
	for (int timings = 0; timings <= 1; timings++) /* the service gives the monitor its name */
		json_array_foreach (groups, group, items)
			json_array_foreach (items, i, item) {
				char *key = is_timing(item) == timings
						    ? monitor_key(im, group, item)
						    : NULL;

				if (key)
					json_array_append(
						member_or_add(checks, key, json_array), item);
				free(key);
			}
	zabbix_use_interface(im, "");
}

/* The items that the monitor of ITEM stands for, a new reference. NULL: another item makes it. */
static json_t *checks_of(struct import *im, size_t group, const json_t *item)
{
	char *key = monitor_key(im, group, item);
	const json_t *same = key ? json_object_get(zabbix_of(im)->checks, key) : NULL;
	bool may_join = is_timing(item) || is_ping(member_text_or_empty(item, "key")),
	     is_first = json_array_get(same, 0) == item;
	json_t *checks = same && may_join && !is_first ? NULL : json_pack("[O]", item), *other;
	size_t i;

	json_array_foreach (is_first ? same : NULL, i, other)
		if (i > 0 && (is_timing(other) || is_ping(member_text_or_empty(other, "key"))))
			json_array_append(checks, other);
	free(key);
	return checks;
}

static void set_number(struct import *im, const char *path, const char *text, const char *unit)
{
	if (*text && !text[strspn(text, "0123456789")])
		import_set(im, path,
			*unit ? json_sprintf("%s%s", text, unit) : json_integer(atoll(text)));
}

/* ---- ping */

static void set_packets(struct import *im, const char *key)
{
	char *packets = parameter(im, key, 1), *gap = parameter(im, key, 2);

	set_number(im, "request.packets", packets, "");
	set_number(im, "request.packet_interval", gap, "ms");
	free(packets);
	free(gap);
}

/* icmppingretry[TARGET,RETRIES,BACKOFF,…] succeeds if the first packet or a retry returns. */
static void set_retries(struct import *im, const char *key)
{
	char *retries = parameter(im, key, 1);
	double n = *retries ? zabbix_number(im, retries) : 1;

	if (n >= 0)
		import_set(im, "request.packets", json_integer((json_int_t)n + 1));
	import_report_field(im, IMPORT_APPROXIMATED, "key: icmppingretry", "request.packets",
		"each check sends the first packet and all retries, without a backoff");
	free(retries);
}

static void make_ping(struct import *im, const char *key)
{
	char *host = host_parameter(im, key, 0), *size = parameter(im, key, 3),
	     *packet_timeout = parameter(im, key, 4);

	import_map(im, "key", "ping",
		json_string(zabbix_pause_for_macro(im, host) ? ZABBIX_UNKNOWN_HOST : host));
	if (strncmp(key, "icmppingretry", 13) == 0)
		set_retries(im, key);
	else
		set_packets(im, key);
	set_number(im, "request.size", size, "");
	if (*packet_timeout)
		import_report_field(im, IMPORT_IMPOSSIBLE, "key: icmpping", NULL,
			"a packet has no timeout of its own; expect.rtt has thresholds");
	free(host);
	free(size);
	free(packet_timeout);
}

/* ---- services: their ports, and the greetings that Zabbix checks */

static const struct {
	const char *name;
	int port;
	const char *greeting;
	const char *more; /* what Zabbix checks besides */
} services[] = {{"ssh", 22, "(?m)^SSH-", NULL}, {"ldap", 389, NULL, "searches the directory"},
	{"smtp", 25, "^220", NULL}, {"ftp", 21, "(?m)^220 ", NULL}, {"http", 80, NULL, NULL},
	{"pop", 110, "^\\+OK", NULL}, {"nntp", 119, "^20[01]", NULL},
	{"imap", 143, "^\\* OK", NULL}, {"tcp", 0, NULL, NULL}, {"https", 443, NULL, NULL},
	{"telnet", 23, NULL, "waits for the login prompt"}, {"ntp", 123, NULL, NULL}};

/* Zabbix sends HEAD, accepts any status, and verifies nothing of the certificate. */
static void make_https(struct import *im, const char *address)
{
	import_map(im, "key", "http", json_sprintf("https://%s/", address));
	import_set(im, "request.method", json_string("HEAD"));
	import_map(im, "key", "request.verify", json_false());
	import_set(im, "expect.status", json_pack("[s]", "100-999"));
	import_no_certificate_days(im, "key");
}

static void make_service(struct import *im, const char *key)
{
	char *name = parameter(im, key, 0), *host = host_parameter(im, key, 1),
	     *port = parameter(im, key, 2);
	size_t i = 0;

	if (zabbix_pause_for_macro(im, host))
		mem_set(&host, ZABBIX_UNKNOWN_HOST);
	if (zabbix_pause_for_macro(im, port))
		mem_set(&port, "1");
	while (i < ARRAY_LEN(services) && strcmp(name, services[i].name) != 0)
		i++;
	if (i == ARRAY_LEN(services)) {
		import_skip(im, "key", "the monitor is skipped: this service is not supported");
	} else {
		char *address = mem_printf(strchr(host, ':') ? "[%s]:%ld" : "%s:%ld", host,
			*port ? strtol(port, NULL, 10) : services[i].port);
		if (strcmp(name, "https") == 0)
			make_https(im, address);
		else
			import_map(im, "key", strcmp(name, "ntp") == 0 ? "ntp" : "tcp",
				json_string(address));
		if (services[i].greeting)
			import_set(im, "request.dialogue",
				json_pack("[{s:s}]", "expect_regex", services[i].greeting));
		if (services[i].more)
			import_report_field(im, IMPORT_APPROXIMATED, "key", "tcp",
				"only the port is checked; Zabbix also %s", services[i].more);
		if (import_get(im, "ntp"))
			import_report_field(im, IMPORT_APPROXIMATED, "key", "ntp",
				"the server must also have the right time: expect.clock_offset");
		free(address);
	}
	free(name);
	free(port);
	free(host);
}

/* ---- fields of an item */

static void convert_timeout(struct import *im, const char *field, const json_t *value)
{
	int64_t ms = zabbix_duration_ms(im, value_text(value, "", ""));

	if (import_get(im, "ping") || import_is_empty(value))
		import_ignored(im, field, value);
	else if (ms > 0)
		import_map(im, field, "timeout", json_sprintf("%llds", (long long)ms / 1000));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the default applies; accepted: a duration, or a macro whose value is known");
}

static void convert_preprocessing(struct import *im, const char *field, const json_t *value)
{
	if (json_object_get(im->source, "url")) /* a trigger that needs more is reported */
		import_handled_elsewhere(im, field, value);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"a check has a result, not a value for calculations");
}

static const struct import_field fields[] = {
	IMPORT_ELSEWHERE("name"),
	IMPORT_ELSEWHERE("type"),
	IMPORT_ELSEWHERE("key"),
	{.name = "delay", .convert = zabbix_delay},
	{.name = "status", .convert = zabbix_status},
	{.name = "description", .to = "memo"},
	IMPORT_ELSEWHERE("triggers"),
	{.name = "preprocessing", .convert = convert_preprocessing},
	{.name = "username", .why = "simple checks of TCP and ping have no login"},
	{.name = "password", .why = "simple checks of TCP and ping have no login"},
	IMPORT_IGNORED("uuid"),
	IMPORT_IGNORED("history"),
	IMPORT_IGNORED("trends"),
	IMPORT_IGNORED("value_type"),
	IMPORT_IGNORED("units"),
	IMPORT_IGNORED("valuemap"),
	IMPORT_ELSEWHERE("tags"),
	IMPORT_ELSEWHERE("interface_ref"),
	IMPORT_IGNORED("inventory_link"),
	{.name = "timeout", .convert = convert_timeout},
	IMPORT_IGNORED("applications"),
	{0},
};

/* Converts the request of ITEM, and removes the fields for it from REST. */
static void make_check(struct import *im, const json_t *item, json_t *rest)
{
	const char *key = member_text_or_empty(item, "key");
	char *field = mem_printf("items.type: %s", value_text(item, "type", "ZABBIX_PASSIVE"));

	if (zabbix_is_type(item, "HTTP_AGENT", "19")) {
		zabbix_http_agent(im, rest);
	} else if (!zabbix_is_type(item, "SIMPLE", "3") && is_check_of_agent(key)) {
		im->kind = "agent check";
		import_skip(im, field,
			"an agent runs it on its host. Add an http, tls, tcp or dns monitor if a probe can reach the target");
	} else if (!zabbix_is_type(item, "SIMPLE", "3")) {
		im->kind = "metric";
		import_skip(im, field,
			"it reads a metric. quorate checks what can be reached from outside");
	} else if (is_ping(key)) {
		make_ping(im, key);
	} else if (is_service(key)) {
		make_service(im, key);
	} else {
		import_skip(im, "items.key",
			"accepted: icmpping, net.tcp.service, net.udp.service, and those that belong to them");
	}
	free(field);
}

static void report_joined(struct import *im, const json_t *item)
{
	if (is_timing(item))
		import_report_field(im, IMPORT_APPROXIMATED, "key: net.tcp.service.perf", NULL,
			"the monitor of the port measures it too, and has its triggers. If an earlier "
			"import has made a monitor of this name, remove that");
	else
		import_report_field(im, IMPORT_MAPPED, "key: icmpping...", NULL,
			"the host's other ping monitor measures it, too, and has its triggers");
}

void zabbix_item(struct import *im, const char *host, size_t group, const json_t *item)
{
	char *title = zabbix_expand_name(im, value_text(item, "name", value_text(item, "key", ""))),
	     *name = mem_printf("%s: %s", host, title);
	json_t *rest = json_copy((json_t *)(uintptr_t)item), *checks = checks_of(im, group, item);

	import_begin(im, item, name);
	import_set(im, "name", json_string(name));
	import_set(im, "service", json_string(host));
	zabbix_use_interface(im, value_text(item, "interface_ref", ""));
	if (!checks) {
		report_joined(im, item);
		import_end_other(im);
	} else {
		make_check(im, item, rest);
		if (!im->refused)
			import_fields(im, rest, "items.", fields);
		zabbix_end_monitor(im, checks);
	}
	zabbix_use_interface(im, "");
	json_decref(checks);
	json_decref(rest);
	free(name);
	free(title);
}
