// SPDX-License-Identifier: MIT
/* Macros of Zabbix: those of the host, of its templates, the global ones, and a few about the host
 * itself. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/*
 * A macro's note is its value. That of a secret one is false if the host defines it, and else null.
 * The other notes are the following. The last four are sets of macros that the current monitor
 * uses.
 */
#define FOR_NAMES   "for names"  /* the values for zabbix_expand_name() */
#define RIVALS      "rivals"     /* macros on which templates of one level differ */
#define WITH_REGEX  "with regex" /* macros that have a regular expression as a context */
#define USED_RIVAL  "used rival"
#define USED_SECRET "used secret"
#define ESCAPED     "escaped"
#define LEFT        "left"

#define ENCODED    ".urlencode()}"
#define NAME_SIZE  384
#define NAME_CHARS "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."

static void note_macro(struct import *im, const char *set, const char *name)
{
	json_object_set_new(member_or_add(im->notes, set, json_object), name, json_null());
}

/* Writes NAME without the quotes and blanks of its context, and BASE without the context. */
static void split_macro(const char *name, char plain[NAME_SIZE], char base[NAME_SIZE])
{
	size_t n = strlen(name), colon = strcspn(name, ":");

	snprintf(base, NAME_SIZE, "%s", name);
	snprintf(plain, NAME_SIZE, "%s", name);
	if (strncmp(name, "{$", 2) != 0 || colon == n || name[n - 1] != '}')
		return;
	size_t at = colon + 1 + strspn(name + colon + 1, " ");
	char *context = zabbix_unquoted(name + at, n - 1 - at);

	snprintf(base, NAME_SIZE, "%.*s}", (int)colon, name);
	snprintf(plain, NAME_SIZE, "%.*s:%s}", (int)colon, name, context);
	free(context);
}

/* ---- definitions */

/* Adds the MACROS of one host or template to those of its LEVEL, in which the first one wins. */
static void add_macros(struct import *im, json_t *level, const json_t *macros, bool is_host)
{
	char plain[NAME_SIZE], base[NAME_SIZE];
	const json_t *macro;
	size_t i;

	json_array_foreach (macros, i, macro) {
		const char *type = value_text(macro, "type", "TEXT");
		/* An export leaves out an empty value. */
		json_t *value = text_same(type, "TEXT")
					? json_string(value_text(macro, "value", ""))
				: is_host ? json_false()
					  : json_null();

		split_macro(value_text(macro, "macro", "?"), plain, base);
		if (strstr(plain, ":regex:") && !json_object_get(im->notes, plain))
			note_macro(im, WITH_REGEX, base);
		if (!json_object_get(level, plain))
			json_object_set(level, plain, value);
		else if (!json_equal(json_object_get(level, plain), value) &&
			 !json_object_get(im->notes, plain) && !zabbix_of(im)->is_complete)
			note_macro(im, RIVALS, plain);
		json_decref(value);
	}
}

static int compare_ids(const void *a, const void *b)
{
	double x = import_number(json_object_get(*(json_t *const *)a, "templateid")),
	       y = import_number(json_object_get(*(json_t *const *)b, "templateid"));

	return (x > y) - (x < y);
}

/* Among the templates of one level, Zabbix prefers the lowest id, which only the API gives. */
static void add_level(struct import *im, const json_t *owners, bool is_host)
{
	size_t n = json_array_size(owners);
	json_t **sorted = mem_array(n + 1, sizeof(json_t *)), *level = json_object();

	for (size_t i = 0; i < n; i++)
		sorted[i] = json_array_get(owners, i);
	if (zabbix_of(im)->is_complete)
		qsort(sorted, n, sizeof(json_t *), compare_ids);
	for (size_t i = 0; i < n; i++)
		add_macros(im, level, json_object_get(sorted[i], "macros"), is_host);
	json_object_update_missing_new(im->notes, level);
	free(sorted);
}

static void add_name_macros(struct import *im)
{
	json_t *values = member_or_add(im->notes, FOR_NAMES, json_object), *owner, *macro;
	const char *unused;
	size_t i;

	json_object_foreach (zabbix_of(im)->owners, unused, owner)
		json_array_foreach (json_object_get(owner, "macros"), i, macro) {
			const char *name = value_text(macro, "macro", "?"),
				   *value = value_text(macro, "value", "");

			if (!json_object_get(values, name))
				json_object_set_new(
					values, name, *value ? json_string(value) : json_null());
		}
}

static void set(struct import *im, const char *name, const char *value)
{
	json_object_set_new(im->notes, name, json_string(value));
}

/* Zabbix takes the default interface of the first type that the host has. */
static int rank_of(const json_t *interface)
{
	static const char *const types[] = {"ZABBIX", "SNMP", "JMX", "IPMI", NULL};

	return name_index(types, value_text(interface, "type", "ZABBIX"), 0) +
	       (zabbix_flag(interface, "default", true) ? 0 : 4);
}

void zabbix_use_interface(struct import *im, const char *reference)
{
	const json_t *interfaces = json_object_get(zabbix_of(im)->host, "interfaces"),
		     *interface =
			     *reference ? item_with(interfaces, "interface_ref", reference) : NULL,
		     *one;
	bool is_named = interface != NULL;
	size_t i;

	json_array_foreach (interfaces, i, one)
		if (!is_named && (!interface || rank_of(one) < rank_of(interface)))
			interface = one;
	/* An export leaves out the default address. */
	const char *ip = value_text(interface, "ip", interface ? "127.0.0.1" : ""),
		   *dns = value_text(interface, "dns", "");
	char *address = zabbix_expand(im, ip), *name = zabbix_expand(im, dns);

	set(im, "{HOST.IP}", address);
	set(im, "{HOST.DNS}", name);
	set(im, "{HOST.CONN}", zabbix_flag(interface, "useip", true) && *ip ? address : name);
	free(address);
	free(name);
}

void zabbix_set_macros(struct import *im, const json_t *host, const json_t *levels)
{
	json_t *alone = json_pack("[O]", host),
	       *global = json_pack("[{s:O*}]", "macros", zabbix_of(im)->global_macros);
	const char *name = value_text(host, "host", "?");
	const json_t *level;
	size_t i;

	json_object_clear(im->notes);
	add_level(im, alone, true);
	json_array_foreach (levels, i, level)
		add_level(im, level, false);
	add_level(im, global, false);
	set(im, "{HOST.HOST}", name);
	set(im, "{HOST.NAME}", value_text(host, "name", name));
	add_name_macros(im);
	zabbix_use_interface(im, "");
	json_decref(alone);
	json_decref(global);
}

/* ---- expansion */

/* A context without a definition of its own falls back to the macro without one. */
static const char *value_of_macro(struct import *im, const char *name)
{
	char plain[NAME_SIZE], base[NAME_SIZE];

	split_macro(name, plain, base);
	if (!json_object_get(im->notes, plain) &&
		!json_object_get(json_object_get(im->notes, WITH_REGEX), base))
		strcpy(plain, base);
	if (json_object_get(json_object_get(im->notes, RIVALS), plain))
		note_macro(im, USED_RIVAL, plain);
	if (json_is_false(json_object_get(im->notes, plain)))
		note_macro(im, USED_SECRET, plain);
	return member_text(im->notes, plain);
}

static const char *value_for_name(struct import *im, const char *name)
{
	return member_text(
		name[1] == '$' ? json_object_get(im->notes, FOR_NAMES) : im->notes, name);
}

static char *expand_with(
	struct import *im, const char *text, const char *(*find)(struct import *, const char *))
{
	char *out = NULL, name[NAME_SIZE];
	size_t size;
	FILE *to = open_memstream(&out, &size);

	ensure(to);
	while (*text) {
		size_t plain = strcspn(text, "{");

		fwrite(text, 1, plain, to);
		text += plain;
		const char *close = memchr(text, '}', strnlen(text, NAME_SIZE - 1)), *value = NULL;
		/* A journey escapes a saved value as its place needs it. */
		bool is_wrapped = close && text[1] == '{' &&
				  strncmp(close + 1, ENCODED, strlen(ENCODED)) == 0;

		if (close) {
			snprintf(name, sizeof(name), "%.*s", (int)(close + 1 - text) - is_wrapped,
				text + is_wrapped);
			value = find(im, name);
		}
		if (is_wrapped && (!value || strncmp(value, "{{", 2) != 0))
			note_macro(im, ESCAPED, name);
		if (value)
			fputs(value, to);
		else if (*text)
			fputc(*text, to);
		text = value ? close + 1 + (is_wrapped ? strlen(ENCODED) : 0)
			     : text + (*text != '\0');
	}
	ensure(fclose(to) == 0);
	return out;
}

char *zabbix_expand(struct import *im, const char *text)
{
	return expand_with(im, text, value_of_macro);
}

char *zabbix_expand_name(struct import *im, const char *text)
{
	return expand_with(im, text, value_for_name);
}

/* ---- macros that are left */

/* Returns the first macro in TEXT, or NULL. *N is the length up to its context or its end. */
static const char *find_macro(const char *text, size_t *n)
{
	for (; (text = strchr(text, '{')); text++) {
		*n = text[1] == '$'                                                       ? 2
		     : strncmp(text, "{HOST.", 6) == 0 || strncmp(text, "{ITEM.", 6) == 0 ? 6
											  : 0;
		size_t name = *n > 0 ? strspn(text + *n, NAME_CHARS) : 0;

		*n += name;
		if (name > 0 && text[*n] && strchr(":}", text[*n]))
			return text;
	}
	return NULL;
}

bool zabbix_has_macro(const char *text)
{
	size_t n;

	return find_macro(text, &n) != NULL;
}

bool zabbix_pause_for_macro(struct import *im, const char *text)
{
	bool has_one = false;

	for (size_t n; (text = find_macro(text, &n)); text += n) {
		char *name = mem_printf("%.*s}", (int)n, text);

		note_macro(im, LEFT, name);
		free(name);
		has_one = true;
	}
	return has_one;
}

static void find_left_macros(struct import *im, json_t *value)
{
	const char *key;
	json_t *inner;
	size_t i;

	if (json_is_string(value))
		zabbix_pause_for_macro(im, json_string_value(value));
	json_array_foreach (value, i, inner)
		find_left_macros(im, inner);
	json_object_foreach (value, key, inner)
		if (!text_same(key, "name") && !text_same(key, "memo") &&
			!text_same(key, "service"))
			find_left_macros(im, inner);
}

/* Equal texts become one secret, and the text of a secret macro is its name. */
static void report_shared_secret(struct import *im, const char *macro)
{
	struct zabbix *z = zabbix_of(im);
	const json_t *first = json_object_get(z->macro_users, macro);

	if (!first) {
		json_object_set(z->macro_users, macro, (json_t *)(uintptr_t)z->host);
	} else if (first != z->host) {
		import_report_field(im, IMPORT_APPROXIMATED, "macros", NULL,
			"the host '%s' has a secret macro %s too, and both become one secret. If their "
			"values differ, name another secret in these monitors",
			value_text(first, "host", "?"), macro);
		import_remark(
			im, "Secret macros of different hosts share a secret; see 'macros' below.");
	}
}

void zabbix_finalize_macros(struct import *im)
{
	static const char *const sets[] = {USED_RIVAL, USED_SECRET, ESCAPED, LEFT};
	const char *name;
	json_t *unused;

	find_left_macros(im, im->monitor);
	if (im->refused)
		json_object_del(im->notes, LEFT);
	json_object_foreach (json_object_get(im->notes, LEFT), name, unused) {
		import_set(im, "enabled", json_false());
		import_report_field(im, IMPORT_IMPOSSIBLE, "macros", NULL,
			"the value of %s is unknown. The monitor is paused until you replace it",
			name);
		import_remark(im,
			"Some monitors are paused for a macro without a value; see 'macros' below.");
	}
	json_object_foreach (json_object_get(im->notes, USED_RIVAL), name, unused)
		import_report_field(im, IMPORT_APPROXIMATED, "macros", NULL,
			"its templates differ on %s. Zabbix uses the oldest template, which an export "
			"does not show; the first one is used here",
			name);
	json_object_foreach (json_object_get(im->notes, USED_SECRET), name, unused)
		if (!json_object_get(json_object_get(im->notes, LEFT), name))
			report_shared_secret(im, name);
	if (json_object_get(im->notes, ESCAPED))
		import_report_field(im, IMPORT_APPROXIMATED, "urlencode()", NULL,
			"a fixed value is inserted without escaping");
	for (size_t i = 0; i < ARRAY_LEN(sets); i++)
		json_object_del(im->notes, sets[i]);
}
