// SPDX-License-Identifier: MIT
/* What every monitor from Zabbix gets beside its check: labels, silence, and its host's state. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define SILENT_ROUTE "zabbix-silent"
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

static void add_severity(struct import *im, const json_t *triggers)
{
	static const char *const names[] = {
		"not-classified", "information", "warning", "average", "high", "disaster"};
	const char *organization = im->options.organization;
	const json_t *trigger;
	int highest = -1;
	size_t i;

	json_array_foreach (triggers, i, trigger)
		if (zabbix_severity(trigger) > highest)
			highest = zabbix_severity(trigger);
	if (highest == -1)
		return;
	add_label(im, "triggers.priority", "severity", names[highest]);
	if (highest > SEVERITY_LOW)
		return;
	import_report_field(im, IMPORT_APPROXIMATED, "triggers.priority", "labels",
		"the severity is '%s', and the monitor alerts like any other", names[highest]);
	char *command =
		mem_printf("quorate route add zabbix-%s 'labels={zabbix-severity: %s}' silent=true",
			names[highest], names[highest]);

	if (organization)
		import_add_word(&command, " --org ", organization);
	import_offer(im, command,
		"Monitors of the severity '%s' alert. To silence them:", names[highest]);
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

	add_severity(im, triggers);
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

static void handle_missing_trigger(struct import *im)
{
	if (!zabbix_of(im)->is_complete) {
		import_report_field(im, IMPORT_APPROXIMATED, "triggers", NULL,
			"these files have no enabled trigger for the check, but its monitor alerts. The "
			"trigger may be elsewhere, so nothing is silenced");
		import_remark(
			im, "Checks without a trigger in these files alert; see 'triggers' below.");
		return;
	}
	import_set(im, "labels.notify", json_string("nobody"));
	import_report_field(im, IMPORT_MAPPED, "triggers", "labels",
		"none is enabled, so the label 'notify: nobody' selects a silent route");
	if (!json_object_get(im->objects, "routes"))
		import_add_object(im, "routes",
			json_pack("{s:s, s:{s:s}, s:b}", "name", SILENT_ROUTE, "labels", "notify",
				"nobody", "silent", true));
}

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

void zabbix_end_monitor(struct import *im, const json_t *checks)
{
	if (im->refused) {
		zabbix_finalize_macros(im);
		import_end(im);
		return;
	}
	struct zabbix_decision d = zabbix_triggers(im, checks);
	size_t before = json_array_size(im->monitors);

	zabbix_finalize_macros(im);
	if (!d.is_used)
		handle_missing_trigger(im);
	add_labels(im, checks, d.outage_triggers);
	if (zabbix_is_disabled(zabbix_of(im)->host))
		import_map(im, "hosts.status", "enabled", json_false());
	import_end(im);
	if (json_array_size(im->monitors) > before)
		record_monitor(im, d.outage_triggers);
	json_decref(d.outage_triggers);
}
