// SPDX-License-Identifier: MIT
/*
 * A monitor is silent if Zabbix is known to notify nobody of its checks. In any doubt it notifies,
 * and the report says why.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/text.h"

#include <stdlib.h>

#define SILENT_ROUTE "zabbix-silent"

static void silence_monitor(struct import *im)
{
	import_set(im, "labels.notify", json_string("nobody"));
	if (!json_object_get(im->objects, "routes"))
		import_add_object(im, "routes",
			json_pack("{s:s, s:{s:s}, s:b}", "name", SILENT_ROUTE, "labels", "notify",
				"nobody", "silent", true));
}

static enum zabbix_truth decide_without_trigger(struct import *im)
{
	if (!zabbix_of(im)->is_complete) {
		import_report_field(im, IMPORT_APPROXIMATED, "triggers", NULL,
			"these files have no enabled trigger for the check, but its monitor alerts. The "
			"trigger may be elsewhere, so nothing is silenced");
		import_remark(
			im, "Checks without a trigger in these files alert; see 'triggers' below.");
		return ZABBIX_MAYBE;
	}
	silence_monitor(im);
	import_report_field(im, IMPORT_MAPPED, "triggers", "labels",
		"none is enabled, so the label 'notify: nobody' selects a silent route");
	return ZABBIX_NO;
}

/* A route silences a whole monitor, and not one of its expectations. */
static void report_quiet_triggers(struct import *im, const json_t *converted)
{
	const json_t *trigger;
	size_t i;

	json_array_foreach (converted, i, trigger) {
		if (zabbix_notifies(zabbix_of(im), trigger) != ZABBIX_NO)
			continue;
		char *name = import_without_keys(value_text(trigger, "name", "?"));

		import_report_field(im, IMPORT_APPROXIMATED, "actions", NULL,
			"no action notifies of the trigger '%s', but the monitor does, because it has other triggers",
			name);
		import_remark(im,
			"Some monitors also notify of triggers that no action selects; see 'actions' below.");
		free(name);
	}
}

static void report_doubt(struct import *im)
{
	import_report_field(im, IMPORT_APPROXIMATED, "actions", NULL,
		"the monitor notifies, because an action may select it. Conditions are evaluated only for the "
		"severity, the host, host groups, and tags without macros. Actions for services are not evaluated");
	import_remark(im,
		"Some monitors notify because an action cannot be evaluated; see 'actions' below.");
}

enum zabbix_truth zabbix_decide_silence(
	struct import *im, const struct zabbix_scope *scope, const json_t *converted)
{
	const struct zabbix *z = zabbix_of(im);
	enum zabbix_truth any = scope->is_cut ? ZABBIX_MAYBE : ZABBIX_NO;
	const json_t *trigger;
	size_t i;

	if (json_array_size(scope->triggers) == 0 && !scope->is_cut)
		return decide_without_trigger(im);
	json_array_foreach (scope->triggers, i, trigger)
		any = zabbix_or(any, zabbix_notifies(z, trigger));
	if (any == ZABBIX_NO) {
		silence_monitor(im);
		import_report_field(im, IMPORT_APPROXIMATED, "actions", "labels",
			"no enabled action notifies anybody of its triggers, so the label 'notify: nobody' selects a silent route");
		return any;
	}
	if (any == ZABBIX_MAYBE && z->has_actions)
		report_doubt(im);
	report_quiet_triggers(im, converted);
	return any;
}
