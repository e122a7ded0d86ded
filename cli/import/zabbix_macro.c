// SPDX-License-Identifier: MIT
/* Macros of Zabbix: those of the host, of its templates, and a few about the host itself. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define MISSING "no value" /* a note: some macro had none */

static void add_macros(struct import *im, const json_t *macros)
{
	const json_t *macro;
	size_t i;

	json_array_foreach (macros, i, macro)
		if (json_object_get(macro, "value")) /* a secret one has none in the export */
			json_object_set_new(im->notes, value_text(macro, "macro", "?"),
				json_string(value_text(macro, "value", "")));
}

static void set(struct import *im, const char *name, const char *value)
{
	json_object_set_new(im->notes, name, json_string(value));
}

void zabbix_set_macros(struct import *im, const json_t *host, const json_t *templates)
{
	const json_t *interface = json_array_get(json_object_get(host, "interfaces"), 0), *template;
	const char *ip = value_text(interface, "ip", ""), *dns = value_text(interface, "dns", ""),
		   *name = value_text(host, "host", "?");
	bool by_name = strcmp(value_text(interface, "useip", "YES"), "NO") == 0;
	size_t i;

	json_object_clear(im->notes);
	json_array_foreach (templates, i, template)
		add_macros(im, json_object_get(template, "macros"));
	add_macros(im, json_object_get(host, "macros"));
	set(im, "{HOST.HOST}", name);
	set(im, "{HOST.NAME}", value_text(host, "name", name));
	set(im, "{HOST.IP}", ip);
	set(im, "{HOST.DNS}", dns);
	set(im, "{HOST.CONN}", by_name || !*ip ? dns : ip);
}

char *zabbix_expand(struct import *im, const char *text)
{
	char *out = mem_strdup(""), *longer, name[128];

	while (*text) {
		size_t plain = strcspn(text, "{"), n = strcspn(text + plain, "}");
		const char *value = NULL;
		if (text[plain] && text[plain + n] == '}' && n + 2 < sizeof(name)) {
			snprintf(name, sizeof(name), "%.*s", (int)n + 1, text + plain);
			value = json_string_value(json_object_get(im->notes, name));
			if (!value && (name[1] == '$' || strncmp(name, "{HOST.", 6) == 0))
				json_object_set_new(im->notes, MISSING, json_true());
		}
		n = value ? n + 1 : text[plain] != '\0';
		longer = mem_printf("%s%.*s%s", out, (int)(value ? plain : plain + n), text,
			value ? value : "");
		free(out);
		out = longer;
		text += plain + n;
	}
	return out;
}

void zabbix_report_macros(struct import *im)
{
	if (json_object_get(im->notes, MISSING))
		import_say(im, IMPORT_IMPOSSIBLE, "{$...}", NULL,
			"macros that have no value in these files (global and secret ones) stay as "
			"they are written");
	json_object_del(im->notes, MISSING);
}

/* ---- fields that items and web scenarios have */

void zabbix_delay(struct import *im, const char *field, const json_t *value)
{
	char *delay = zabbix_expand(im, json_string_value(value) ? json_string_value(value) : "1m");
	size_t n = strcspn(delay, ";");

	/* A number alone means seconds. */
	import_set(im, "interval",
		delay[strspn(delay, "0123456789")] ? json_stringn(delay, n)
						   : json_sprintf("%ss", delay));
	import_say(im, delay[n] ? IMPORT_APPROXIMATED : IMPORT_MAPPED, field, "interval", "%s",
		delay[n] ? "one interval for all days and hours" : "");
	free(delay);
}

void zabbix_status(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && strcmp(json_string_value(value), "DISABLED") == 0)
		import_map(im, field, "enabled", json_false());
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "it is checked");
}
