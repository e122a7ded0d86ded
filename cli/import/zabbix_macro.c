// SPDX-License-Identifier: MIT
/* Macros of Zabbix: those of the host, of its templates, and a few about the host itself. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define MISSING "no value" /* a note: some macro had none */
#define ESCAPED "escaped"  /* a note: a fixed value was to be escaped */
#define ENCODED ".urlencode()}"

static void add_macros(struct import *im, const json_t *macros)
{
	const json_t *macro;
	size_t i;

	json_array_foreach (macros, i, macro)
		if (json_object_get(macro, "value")) /* a secret one has none in the export */
			json_object_set_new(im->notes, value_text(macro, "macro", "?"),
				json_string(value_text(macro, "value", "")));
		else /* but it still hides the value of a template */
			json_object_del(im->notes, value_text(macro, "macro", "?"));
}

static void set(struct import *im, const char *name, const char *value)
{
	json_object_set_new(im->notes, name, json_string(value));
}

void zabbix_use_interface(struct import *im, const char *reference)
{
	const json_t *interfaces = json_object_get(im->notes, "interfaces"),
		     *interface = json_array_get(interfaces, 0), *one;
	size_t i;

	json_array_foreach (interfaces, i, one)
		if (*reference && strcmp(value_text(one, "interface_ref", ""), reference) == 0)
			interface = one;
	/* An export leaves out the default address. */
	const char *ip = value_text(interface, "ip", interface ? "127.0.0.1" : ""),
		   *dns = value_text(interface, "dns", "");

	set(im, "{HOST.IP}", ip);
	set(im, "{HOST.DNS}", dns);
	set(im, "{HOST.CONN}", zabbix_flag(interface, "useip", true) && *ip ? ip : dns);
}

void zabbix_set_macros(struct import *im, const json_t *host, const json_t *templates)
{
	const char *name = value_text(host, "host", "?");

	json_object_clear(im->notes);
	for (size_t i = json_array_size(templates); i > 0; i--) /* the nearest template wins */
		add_macros(im, json_object_get(json_array_get(templates, i - 1), "macros"));
	add_macros(im, json_object_get(host, "macros"));
	set(im, "{HOST.HOST}", name);
	set(im, "{HOST.NAME}", value_text(host, "name", name));
	json_object_set(im->notes, "interfaces", json_object_get(host, "interfaces"));
	zabbix_use_interface(im, "");
}

char *zabbix_expand(struct import *im, const char *text)
{
	char *out = mem_strdup(""), name[128];

	while (*text) {
		size_t plain = strcspn(text, "{"), n = strcspn(text + plain, "}");
		const char *value = NULL;
		size_t wrapped = text[plain] && text[plain + n] && text[plain + 1] == '{' &&
				 strncmp(text + plain + n + 1, ENCODED, strlen(ENCODED)) == 0;
		if (wrapped) { /* a journey escapes a saved value as its place needs it */
			snprintf(name, sizeof(name), "%.*s", (int)n, text + plain + 1);
			value = json_string_value(json_object_get(im->notes, name));
			n += strlen(ENCODED);
			if (!value || strncmp(value, "{{", 2) != 0)
				json_object_set_new(im->notes, ESCAPED, json_true());
		} else if (text[plain] && text[plain + n] == '}' && n + 2 < sizeof(name)) {
			snprintf(name, sizeof(name), "%.*s", (int)n + 1, text + plain);
			value = json_string_value(json_object_get(im->notes, name));
			if (!value && (name[1] == '$' || strncmp(name, "{HOST.", 6) == 0))
				json_object_set_new(im->notes, MISSING, json_true());
		}
		n = value ? n + 1 : text[plain] != '\0';
		mem_append(
			&out, "%.*s%s", (int)(value ? plain : plain + n), text, value ? value : "");
		text += plain + n;
	}
	return out;
}

void zabbix_report_macros(struct import *im)
{
	if (json_object_get(im->notes, MISSING))
		import_report_field(im, IMPORT_IMPOSSIBLE, "{$...}", NULL,
			"macros that have no value in these files (global and secret ones) stay as "
			"they are written");
	if (json_object_get(im->notes, ESCAPED))
		import_report_field(im, IMPORT_APPROXIMATED, "urlencode()", NULL,
			"a fixed value is inserted without escaping");
	json_object_del(im->notes, MISSING);
	json_object_del(im->notes, ESCAPED);
}

/* ---- fields that items and web scenarios have */

bool zabbix_flag(const json_t *object, const char *name, bool otherwise)
{
	int flag = import_flag(json_object_get(object, name));

	return flag == -1 ? otherwise : flag == 1;
}

bool zabbix_is_disabled(const json_t *object)
{
	const char *status = value_text(object, "status", "");

	return strcmp(status, "DISABLED") == 0 || strcmp(status, "1") == 0;
}

int64_t zabbix_duration_ms(struct import *im, const char *text)
{
	char *value = zabbix_expand(im, text), *unit = value + strspn(value, "0123456789");
	bool weeks = *unit == 'w';
	char *whole = mem_printf("%.*s%s",
		(int)(weeks ? (size_t)(unit - value) : strcspn(value, ";")), value,
		weeks                    ? "d"
		: !*unit || *unit == ';' ? "s"
					 : "");
	int64_t ms;

	if (duration_parse(whole, &ms) == -1 || ms > INT64_MAX / 7)
		ms = -1;
	free(value);
	free(whole);
	return ms > 0 && weeks ? ms * 7 : ms;
}

void zabbix_delay(struct import *im, const char *field, const json_t *value)
{
	char *delay = zabbix_expand(im, value_text(value, "", "1m")), text[DURATION_TEXT_SIZE];
	int64_t ms = zabbix_duration_ms(im, delay);
	bool flexible = strchr(delay, ';') != NULL;

	if (ms > 0) {
		import_set(im, "interval", json_string(duration_format(ms, text)));
		import_report_field(im, flexible ? IMPORT_APPROXIMATED : IMPORT_MAPPED, field,
			"interval", "%s", flexible ? "one interval for all days and hours" : "");
	} else {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the default of 60s applies; accepted: a duration above 0");
	}
	free(delay);
}

void zabbix_status(struct import *im, const char *field, const json_t *value UNUSED)
{
	if (zabbix_is_disabled(im->source))
		import_map(im, field, "enabled", json_false());
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "it is checked");
}
