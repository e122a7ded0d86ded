// SPDX-License-Identifier: MIT
/* Simple checks of Zabbix: icmpping[…] and net.tcp.service[…], and HTTP agents. Other items read
 * metrics. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The I-th parameter of a key, "icmpping[,4]"; a copy that the caller frees, "" if there is
 * none. */
static char *parameter(struct import *im, const char *key, int i)
{
	const char *at = strchr(key, '[');
	char *word, *out;
	size_t n;

	for (at = at ? at + 1 : ""; i > 0 && *at; i--) {
		at += strcspn(at, ",]");
		at += *at == ',';
	}
	at += strspn(at, " \"");
	n = i == 0 ? strcspn(at, ",]\"") : 0;
	word = mem_strndup(at, n);
	out = zabbix_expand(im, word);
	free(word);
	return out;
}

static void set_number(struct import *im, const char *path, const char *text, const char *unit)
{
	if (*text && !text[strspn(text, "0123456789")])
		import_set(im, path,
			*unit ? json_sprintf("%s%s", text, unit) : json_integer(atoll(text)));
}

/* ---- ping: icmpping, icmppingloss and icmppingsec are one monitor */

/* The host that ITEM pings. The caller frees it. NULL: it is no ping. */
static char *pinged_host(struct import *im, const json_t *item)
{
	const char *key = value_text(item, "key", "");
	char *target = strncmp(key, "icmpping", 8) == 0 ? parameter(im, key, 0) : NULL;

	if (!target || *target)
		return target;
	free(target);
	return zabbix_expand(im, "{HOST.CONN}");
}

/* Returns false if an earlier item has made the monitor. A disabled item makes one of its own, so
 * that it does not pause the others. */
static bool make_ping(struct import *im, const json_t *items, const json_t *item)
{
	const char *key = value_text(item, "key", "");
	char *host = pinged_host(im, item), *packets = parameter(im, key, 1),
	     *gap = parameter(im, key, 2), *size = parameter(im, key, 3),
	     *packet_timeout = parameter(im, key, 4);
	bool first = true, passed = false;
	const json_t *other;
	size_t i;

	import_set(im, "ping", json_string(host));
	json_array_foreach (items, i, other) {
		char *its = pinged_host(im, other);
		passed |= other == item;
		if (its && strcmp(its, host) == 0 &&
			zabbix_is_disabled(other) == zabbix_is_disabled(item)) {
			first &= passed;
			if (first)
				zabbix_triggers(im, other);
		}
		free(its);
	}
	import_report_field(im, IMPORT_MAPPED, first ? "key" : "key: icmpping...",
		first ? "ping" : NULL, "%s",
		first ? ""
		      : "the host's other ping monitor measures it, too, and has its triggers");
	set_number(im, "request.packets", packets, "");
	set_number(im, "request.packet_interval", gap, "ms");
	set_number(im, "request.size", size, "");
	if (*packet_timeout)
		import_report_field(im, IMPORT_IMPOSSIBLE, "key: icmpping", NULL,
			"a packet has no timeout of its own; expect.rtt has thresholds");
	free(host);
	free(packets);
	free(gap);
	free(size);
	free(packet_timeout);
	return first;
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
	char *name = parameter(im, key, 0), *ip = parameter(im, key, 1),
	     *port = parameter(im, key, 2),
	     *host = *ip ? mem_strdup(ip) : zabbix_expand(im, "{HOST.CONN}");
	size_t i = 0;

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
		zabbix_triggers(im, im->source);
		free(address);
	}
	free(name);
	free(ip);
	free(port);
	free(host);
}

/* ---- fields of an item */

static void convert_timeout(struct import *im, const char *field, const json_t *value)
{
	int64_t ms = zabbix_duration_ms(im, value_text(value, "", ""));

	if (ms > 0 && !import_get(im, "ping"))
		import_map(im, field, "timeout", json_sprintf("%llds", (long long)ms / 1000));
	else
		import_ignored(im, field, value);
}

static const struct import_field fields[] = {
	IMPORT_ELSEWHERE("name"),
	IMPORT_ELSEWHERE("type"),
	IMPORT_ELSEWHERE("key"),
	{.name = "delay", .convert = zabbix_delay},
	{.name = "status", .convert = zabbix_status},
	{.name = "description", .to = "memo"},
	IMPORT_ELSEWHERE("triggers"),
	{.name = "preprocessing", .why = "a check has a result, not a value for calculations"},
	{.name = "username", .why = "simple checks of TCP and ping have no login"},
	{.name = "password", .why = "simple checks of TCP and ping have no login"},
	IMPORT_IGNORED("uuid"),
	IMPORT_IGNORED("history"),
	IMPORT_IGNORED("trends"),
	IMPORT_IGNORED("value_type"),
	IMPORT_IGNORED("units"),
	IMPORT_IGNORED("valuemap"),
	IMPORT_IGNORED("tags"),
	IMPORT_ELSEWHERE("interface_ref"),
	IMPORT_IGNORED("inventory_link"),
	{.name = "timeout", .convert = convert_timeout},
	IMPORT_IGNORED("applications"),
	{0},
};

void zabbix_item(struct import *im, const char *host, const json_t *items, const json_t *item)
{
	const char *key = value_text(item, "key", ""),
		   *type = value_text(item, "type", "ZABBIX_PASSIVE");
	char *title = zabbix_expand(im, value_text(item, "name", key)),
	     *name = mem_printf("%s: %s", host, title), *field = mem_printf("items.type: %s", type);
	json_t *rest = json_copy((json_t *)(uintptr_t)item);
	bool again = false;

	import_begin(im, item, name);
	import_set(im, "name", json_string(name));
	import_set(im, "service", json_string(host));
	zabbix_use_interface(im, value_text(item, "interface_ref", ""));
	if (strcmp(type, "HTTP_AGENT") == 0 || strcmp(type, "19") == 0) {
		zabbix_http_agent(im, rest);
		zabbix_triggers(im, item);
	} else if (strcmp(type, "SIMPLE") != 0 && strcmp(type, "3") != 0) {
		import_skip(im, field,
			"it reads a metric. quorate checks what can be reached from outside");
	} else if (strncmp(key, "icmpping", 8) == 0) {
		again = !make_ping(im, items, item);
	} else if (strncmp(key, "net.tcp.service", 15) == 0 ||
		   strncmp(key, "net.udp.service", 15) == 0) {
		make_service(im, key);
	} else {
		import_skip(im, "items.key",
			"accepted: icmpping, net.tcp.service, net.udp.service, and those that belong to them");
	}
	if (!im->refused && !again)
		import_fields(im, rest, "items.", fields);
	zabbix_report_macros(im);
	zabbix_use_interface(im, "");
	if (again)
		import_end_other(im);
	else
		import_end(im);
	json_decref(rest);
	free(field);
	free(name);
	free(title);
}
