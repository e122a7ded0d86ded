// SPDX-License-Identifier: MIT
/* What every monitor from Zabbix gets beside its check: labels, and its host's state. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define SEVERITY_LOW 1 /* and less */

/* ---- labels */

/* Returns false if the label exists with another value. */
static bool add_label(struct import *im, const char *field, const char *name, const char *value)
{
	json_t *labels = member_or_add(im->monitor, "labels", json_object);
	char *whole = mem_printf("zabbix-%s", name), *key = import_line(whole, NAME_MAX_BYTES),
	     *text = import_line(value, NAME_MAX_BYTES);
	const char *before = member_text(labels, key);
	bool is_free = !before || text_same(before, text);

	if (!before && json_object_size(labels) >= LABELS_MAX) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the label '%s' does not fit; a monitor has at most %d", key, LABELS_MAX);
	} else if (!before) {
		json_object_set_new(labels, key, json_string(text));
		if (!text_same(key, whole) || !text_same(text, value))
			import_report_field(im, IMPORT_APPROXIMATED, field, "labels",
				"the name and the value of a label are lines of at most %d bytes",
				NAME_MAX_BYTES);
	}
	free(whole);
	free(key);
	free(text);
	return is_free;
}

static void add_tags(struct import *im, const json_t *object)
{
	const json_t *tag;
	size_t i;

	json_array_foreach (json_object_get(object, "tags"), i, tag) {
		char *name = mem_printf("tag-%s", value_text(tag, "tag", "")),
		     *value = zabbix_expand(im, value_text(tag, "value", ""));

		if (!add_label(im, "tags", name, value)) {
			mem_append(&name, "-%s", value);
			add_label(im, "tags", name, value);
			import_report_field(im, IMPORT_APPROXIMATED, "tags", "labels",
				"a tag has several values; the further ones become zabbix-tag-NAME-VALUE");
		}
		free(name);
		free(value);
	}
}

/* Returns the highest severity of TRIGGERS, or -1. */
static int highest_severity(const json_t *triggers)
{
	const json_t *trigger;
	int highest = -1;
	size_t i;

	json_array_foreach (triggers, i, trigger)
		if (zabbix_severity(trigger) > highest)
			highest = zabbix_severity(trigger);
	return highest;
}

static void offer_silent_route(struct import *im, int severity)
{
	const char *name = zabbix_severity_name(severity);
	char *command =
		mem_printf("quorate route add zabbix-%s 'labels={zabbix-severity: %s}' silent=true",
			name, name);

	if (im->options.organization)
		import_add_word(&command, " --org ", im->options.organization);
	import_report_field(im, IMPORT_APPROXIMATED, "triggers.priority", "labels",
		"the severity is '%s', and the monitor alerts like any other", name);
	import_offer(im, command, "Monitors of the severity '%s' alert. To silence them:", name);
	free(command);
}

static void add_proxy(struct import *im, const json_t *host)
{
	const char *proxy =
		value_text(host, "proxy.name", value_text(host, "proxy_group.name", ""));

	if (!*proxy)
		return;
	add_label(im, "hosts.proxy", "proxy", proxy);
	import_report_field(im, IMPORT_APPROXIMATED, "hosts.proxy", "labels",
		"all shared regions stand for the proxy '%s'. To check from its network, add a region "
		"with a probe there, and set it as 'regions' of the monitors with this zabbix-proxy label",
		proxy);
	import_remark(im,
		"All shared regions stand for Zabbix's server and proxies; see hosts.proxy below.");
}

/* The most important labels come first, in case that not all fit. An event of Zabbix has the tags
 * of all these objects. */
static void add_labels(struct import *im, const json_t *checks, const json_t *triggers)
{
	struct zabbix *z = zabbix_of(im);
	const char *unused;
	json_t *one;
	size_t i;

	if (highest_severity(triggers) != -1)
		add_label(im, "triggers.priority", "severity",
			zabbix_severity_name(highest_severity(triggers)));
	add_proxy(im, z->host);
	json_array_foreach (json_object_get(z->host, "groups"), i, one) {
		char *name = mem_printf("group-%s", value_text(one, "name", ""));

		add_label(im, "hosts.groups", name, "member");
		free(name);
	}
	add_tags(im, z->host);
	json_array_foreach (triggers, i, one)
		add_tags(im, one);
	add_tags(im, json_array_get(checks, 0));
	json_object_foreach (z->owners, unused, one)
		if (one != z->host)
			add_tags(im, one);
}

/* ---- the end */

/* Returns {ID: NAME} for the triggers on which TRIGGER depends, a new reference. */
static json_t *dependencies_of(const struct zabbix *z, const json_t *trigger)
{
	json_t *names = json_object(), *dependency;
	size_t i;

	json_array_foreach (json_object_get(trigger, "dependencies"), i, dependency) {
		char *id = zabbix_trigger_id(z, dependency);

		json_object_set_new(names, id,
			json_sprintf("'%s' of %.*s", value_text(dependency, "name", "?"),
				(int)strcspn(id, "\n"), id));
		free(id);
	}
	return names;
}

static void record_monitor(struct import *im, const json_t *triggers)
{
	struct zabbix *z = zabbix_of(im);
	json_t *dependencies = json_object(), *trigger;
	size_t i;

	json_array_foreach (triggers, i, trigger) {
		char *id = zabbix_trigger_id(z, trigger);

		json_object_set_new(dependencies, id, dependencies_of(z, trigger));
		free(id);
	}
	json_array_append_new(
		z->made, json_pack("{s:O, s:O, s:o}", "monitor",
				 json_array_get(im->monitors, json_array_size(im->monitors) - 1),
				 "host", z->host, "triggers", dependencies));
}

/* Returns the outage triggers, a new reference. */
static json_t *finish_monitor(
	struct import *im, const struct zabbix_scope *scope, const json_t *checks)
{
	struct zabbix_decision d = zabbix_triggers(im, scope, checks);
	int severity = highest_severity(d.outage_triggers);

	zabbix_finalize_macros(im);
	if (zabbix_decide_silence(im, scope, d.converted) == ZABBIX_MAYBE && severity != -1 &&
		severity <= SEVERITY_LOW)
		offer_silent_route(im, severity);
	add_labels(im, checks, d.outage_triggers);
	if (zabbix_is_disabled(zabbix_of(im)->host))
		import_map(im, "hosts.status", "enabled", json_false());
	json_decref(d.converted);
	return d.outage_triggers;
}

void zabbix_end_monitor(struct import *im, const json_t *checks)
{
	struct zabbix *z = zabbix_of(im);
	const json_t *check = json_array_get(checks, 0), *trigger;
	size_t before = json_array_size(im->monitors), i;
	json_t *outage_triggers = NULL;
	struct zabbix_scope scope;

	zabbix_set_place(z, json_string_value(im->item),
		!zabbix_is_disabled(z->host) && !zabbix_is_disabled(check));
	zabbix_scope_init(&scope, z, checks);
	if (im->refused)
		zabbix_finalize_macros(im);
	else
		outage_triggers = finish_monitor(im, &scope, checks);
	import_end(im);
	bool is_written = json_array_size(im->monitors) > before;

	if (is_written)
		record_monitor(im, outage_triggers);
	json_array_foreach (scope.triggers, i, trigger)
		if (is_written)
			zabbix_take_part(z, trigger, ZABBIX_WHOLE);
		else
			zabbix_pass_part(
				z, trigger, ZABBIX_WHOLE, member_text_or_empty(check, "key"));
	json_decref(outage_triggers);
	zabbix_scope_clear(&scope);
}
