// SPDX-License-Identifier: MIT
/* Simple checks of Zabbix: icmpping[…] and net.tcp.service[…]. Other items read metrics. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The I-th parameter of a key, "icmpping[,4]"; a copy that the caller frees, "" if there is none. */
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

static void make_ping(struct import *im, const char *key)
{
	char *target = parameter(im, key, 0), *packets = parameter(im, key, 1),
	     *gap = parameter(im, key, 2), *size = parameter(im, key, 3),
	     *host = *target ? mem_strdup(target) : zabbix_expand(im, "{HOST.CONN}"),
	     *known = mem_printf("ping %s", host);

	if (json_object_get(im->notes, known)) {
		import_say(im, IMPORT_MAPPED, "key: icmpping...", NULL,
			"the host's other ping monitor measures it, too: expect.loss and "
			"expect.rtt have thresholds");
		import_refuse(im, "", "");
	} else {
		json_object_set_new(im->notes, known, json_true());
		import_map(im, "key", "ping", json_string(host));
		set_number(im, "request.packets", packets, "");
		set_number(im, "request.packet_interval", gap, "ms");
		set_number(im, "request.size", size, "");
	}
	free(target);
	free(packets);
	free(gap);
	free(size);
	free(host);
	free(known);
}

/* ---- services: their ports, and the greetings that Zabbix looks at */

static const struct {
	const char *name;
	int port;
	const char *greeting;
} services[] = {{"ssh", 22, "^SSH-"}, {"ldap", 389, NULL}, {"smtp", 25, "^220"},
	{"ftp", 21, "^220"}, {"http", 80, NULL}, {"pop", 110, "^\\+OK"}, {"nntp", 119, "^20[01]"},
	{"imap", 143, "^\\* OK"}, {"tcp", 0, NULL}, {"https", 443, NULL}, {"telnet", 23, NULL}};

static void make_service(struct import *im, const char *key)
{
	char *name = parameter(im, key, 0), *ip = parameter(im, key, 1),
	     *port = parameter(im, key, 2),
	     *host = *ip ? mem_strdup(ip) : zabbix_expand(im, "{HOST.CONN}");
	size_t i = 0;

	while (i < ARRAY_LEN(services) && strcmp(name, services[i].name) != 0)
		i++;
	if (i == ARRAY_LEN(services)) {
		import_refuse(im, "key",
			"the monitor is left out: this service cannot be checked by TCP");
	} else {
		int number = *port ? atoi(port) : services[i].port;
		import_map(im, "key", "tcp",
			json_sprintf(strchr(host, ':') ? "[%s]:%d" : "%s:%d", host, number));
		if (services[i].greeting)
			import_set(im, "request.dialogue",
				json_pack("[{s:s}]", "expect_regex", services[i].greeting));
		if (strcmp(name, "https") == 0)
			import_set(im, "request.tls", json_true());
	}
	free(name);
	free(ip);
	free(port);
	free(host);
}

/* ---- fields of an item */

static const struct import_field fields[] = {
	IMPORT_BESIDE("name"),
	IMPORT_BESIDE("type"),
	IMPORT_BESIDE("key"),
	{.name = "delay", .take = zabbix_delay},
	{.name = "status", .take = zabbix_status},
	{.name = "description", .to = "memo"},
	{.name = "triggers",
		.why = "an alert opens when the quorum says down. Thresholds are in expect, and "
		       "alert.after waits as #3 does"},
	{.name = "preprocessing",
		.why = "a check has a result, not a value that is calculated with"},
	{.name = "username", .why = "simple checks of TCP and ping have no log-in"},
	{.name = "password", .why = "simple checks of TCP and ping have no log-in"},
	IMPORT_NEEDLESS("uuid"),
	IMPORT_NEEDLESS("history"),
	IMPORT_NEEDLESS("trends"),
	IMPORT_NEEDLESS("value_type"),
	IMPORT_NEEDLESS("units"),
	IMPORT_NEEDLESS("valuemap"),
	IMPORT_NEEDLESS("tags"),
	IMPORT_NEEDLESS("interface_ref"),
	IMPORT_NEEDLESS("inventory_link"),
	IMPORT_NEEDLESS("timeout"),
	{0},
};

void zabbix_item(struct import *im, const char *host, const json_t *item)
{
	const char *key = value_text(item, "key", ""),
		   *type = value_text(item, "type", "ZABBIX_PASSIVE");
	char *name = mem_printf("%s: %s", host, value_text(item, "name", key)), *field = NULL;
	bool again = false;

	import_begin(im, item, name);
	import_set(im, "name", json_string(name));
	import_set(im, "service", json_string(host));
	if (strcmp(type, "SIMPLE") != 0) {
		field = mem_printf("items.type: %s", type);
		import_refuse(im, field,
			"it reads a metric. quorate checks what can be reached from outside");
	} else if (strncmp(key, "icmpping", 8) == 0) {
		make_ping(im, key);
		again = im->refused != NULL;
	} else if (strncmp(key, "net.tcp.service", 15) == 0) {
		make_service(im, key);
	} else {
		import_refuse(im, "items.key",
			"accepted: icmpping, net.tcp.service, and those that belong to them");
	}
	if (!im->refused)
		import_fields(im, item, "items.", fields);
	zabbix_report_macros(im);
	if (again)
		import_end_other(im);
	else
		import_end(im);
	free(field);
	free(name);
}
