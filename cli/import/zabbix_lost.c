// SPDX-License-Identifier: MIT
/*
 * The triggers of Zabbix that no monitor replaces, each with the reason. They are collected until
 * all monitors are made, because another monitor may convert what one has left, and because the
 * first screen has the most severe ones.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum zabbix_outcome zabbix_leave(struct import *im, const char *format, ...)
{
	struct zabbix *z = zabbix_of(im);
	va_list args;

	va_start(args, format);
	if (!z->why_left)
		z->why_left = mem_vprintf(format, args);
	va_end(args);
	return ZABBIX_LEFT;
}

/* ---- collecting */

/* The caller frees it. The address tells apart the triggers that have one name and one item. */
static char *key_of_part(const struct zabbix *z, const json_t *trigger, int part)
{
	char *key = zabbix_trigger_id(z, trigger);

	mem_append(&key, "\n%p\n%d", (const void *)trigger, part);
	return key;
}

/* Returns a new reference. The trigger of a disabled check or host never fires. */
static json_t *new_loss(const struct zabbix *z, const json_t *trigger, const char *why)
{
	bool pages =
		member_is_true(z->place, "is_enabled") && zabbix_notifies(z, trigger) != ZABBIX_NO;

	return json_pack("{s:O, s:O, s:s, s:b}", "trigger", trigger, "place",
		json_object_get(z->place, "name"), "why", why, "pages", pages);
}

/* The parameters of KEY may be credentials. The caller frees it. */
static char *needs_item(const char *subject, const char *key)
{
	size_t n = strcspn(key, "[\n");

	return mem_printf("%s needs the item %.*s%s, which is not imported", subject, (int)n, key,
		key[n] ? "[...]" : "");
}

void zabbix_lose_trigger(struct zabbix *z, const json_t *trigger, const char *why)
{
	json_array_append_new(z->lost, new_loss(z, trigger, why));
}

void zabbix_pass_part(struct zabbix *z, const json_t *trigger, int part, const char *item_key)
{
	char *key = key_of_part(z, trigger, part),
	     *why = needs_item(part == ZABBIX_WHOLE ? "it" : "a part of it", item_key);

	if (!json_object_get(z->parts, key))
		json_object_set_new(z->parts, key, new_loss(z, trigger, why));
	free(key);
	free(why);
}

void zabbix_take_part(struct zabbix *z, const json_t *trigger, int part)
{
	char *key = key_of_part(z, trigger, part);

	json_object_set_new(z->parts, key, json_null());
	free(key);
}

void zabbix_set_place(struct zabbix *z, const char *name, bool is_enabled)
{
	json_decref(z->place);
	z->place = json_pack("{s:s, s:b}", "name", name, "is_enabled", is_enabled);
}

/* ---- the report */

/* The triggers of metrics are many, so those that notify nobody are left to a remark. */
static void lose_host_triggers(struct zabbix *z, const json_t *triggers)
{
	const json_t *trigger;
	size_t i;

	json_array_foreach (triggers, i, trigger) {
		if (zabbix_trigger_is_met(z, trigger) || zabbix_notifies(z, trigger) == ZABBIX_NO)
			continue;
		char *why = needs_item("it", member_text_or_empty(trigger, "key"));

		zabbix_set_place(z, member_text_or_empty(trigger, "host"), true);
		zabbix_lose_trigger(z, trigger, why);
		free(why);
	}
}

/* The caller frees it. */
static char *name_of_trigger(const json_t *loss)
{
	return import_without_keys(value_text(loss, "trigger.name", "?"));
}

static void report_loss(struct import *im, const json_t *loss)
{
	char *name = name_of_trigger(loss);

	import_begin(im, loss, member_text(loss, "place"));
	import_report_field(im, IMPORT_IMPOSSIBLE, "triggers", NULL,
		"the trigger '%s' is not converted, because %s%s", name, member_text(loss, "why"),
		member_is_true(loss, "pages") ? "" : ". It notifies nobody in Zabbix");
	import_end_other(im);
	free(name);
}

/* A trigger of a template is named once, with all its hosts. */
static void report_pages(struct import *im, int severity)
{
	json_t *groups = json_object(), *loss, *group;
	const char *key;
	size_t i;

	json_array_foreach (zabbix_of(im)->lost, i, loss) {
		if (!member_is_true(loss, "pages") ||
			zabbix_severity(json_object_get(loss, "trigger")) != severity)
			continue;
		char *both = mem_printf(
			"%s\n%s", value_text(loss, "trigger.name", "?"), member_text(loss, "why"));

		json_array_append(member_or_add(groups, both, json_array), loss);
		free(both);
	}
	json_object_foreach (groups, key, group) {
		json_t *places = json_object();

		json_array_foreach (group, i, loss)
			json_object_set_new(places, member_text(loss, "place"), json_null());
		loss = json_array_get(group, 0);
		char *name = name_of_trigger(loss), *list = import_brief_list(places);

		import_lose_page(
			im, mem_printf("[%s] '%s' (%s): %s.", zabbix_severity_name(severity), name,
				    list, member_text(loss, "why")));
		free(name);
		free(list);
		json_decref(places);
	}
	json_decref(groups);
}

void zabbix_report_lost(struct import *im, const json_t *host_triggers)
{
	struct zabbix *z = zabbix_of(im);
	const char *key;
	json_t *loss;
	size_t i;

	json_object_foreach (z->parts, key, loss)
		if (json_is_object(loss))
			json_array_append(z->lost, loss);
	lose_host_triggers(z, host_triggers);
	json_array_foreach (z->lost, i, loss)
		report_loss(im, loss);
	for (int severity = ZABBIX_DISASTER; severity >= 0; severity--)
		report_pages(im, severity);
}
