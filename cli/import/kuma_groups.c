// SPDX-License-Identifier: MIT
/* The groups of Uptime Kuma. A group is down while a monitor in it is, and notifies after retries
 * of its own. Here it is only the service of its monitors. */
#include "cli/import/kuma_internal.h"

#include "proto/base/member.h"
#include "proto/base/text.h"

#include <math.h>

static const json_t *group_of(const struct import *im, const json_t *source)
{
	return kuma_find(im, "groups", json_object_get(source, "parent"));
}

static bool notifies(const json_t *source)
{
	const char *id;
	json_t *used;

	json_object_foreach (json_object_get(source, "notificationIDList"), id, used)
		if (import_flag(used) == 1)
			return true;
	return false;
}

double kuma_retry_seconds(const json_t *source)
{
	double retries = json_number_value(json_object_get(source, "maxretries")),
	       apart = json_number_value(json_object_get(source, "retryInterval"));

	apart = apart > 0 ? apart : json_number_value(json_object_get(source, "interval"));
	return retries > 0 && apart > 0 ? retries * apart : 0;
}

/* Uptime Kuma shows all monitors below a paused group as paused, but goes on checking them. */
void kuma_convert_parent(struct import *im, const char *field, const json_t *value)
{
	const json_t *group = kuma_find(im, "groups", value);

	if (group)
		import_map(im, field, "service", json_string(value_text(group, "name", "?")));
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "in no group");
	for (int depth = 0; group && depth < KUMA_GROUP_DEPTH_MAX; depth++) {
		if (json_is_false(json_object_get(group, "active"))) {
			import_map(im, field, "enabled", json_false());
			if (!json_is_false(json_object_get(im->source, "active")))
				import_report_field(im, IMPORT_APPROXIMATED, field, "enabled",
					"its group is paused, so it is paused too. Uptime Kuma shows it as paused, but may still check it and notify");
			return;
		}
		group = group_of(im, group);
	}
}

/* A monitor has one alert for all recipients. It waits as long as the first of them did, because a
 * longer wait would lose that one's notification. */
void kuma_add_group_retries(struct import *im)
{
	bool is_notified = notifies(im->source);
	const json_t *group = im->source;
	double waited = 0, added = 0;
	bool has_later = false;

	for (int depth = 0; (group = group_of(im, group)) && depth < KUMA_GROUP_DEPTH_MAX;
		depth++) {
		waited += kuma_retry_seconds(group);
		if (!notifies(group))
			continue;
		added = is_notified ? added : waited;
		has_later |= waited > added;
		is_notified = true;
	}
	if (added > 0) {
		/* The retries of a push monitor are its grace period. */
		double own = kuma_is_type(im, "push") ? 0 : kuma_retry_seconds(im->source);

		kuma_set_seconds(im, "alert.after", fmin(own + added, KUMA_WAIT_MAX_S));
		import_report_field(im, IMPORT_APPROXIMATED, "maxretries of its group",
			"alert.after",
			"only its group notifies, so the alert also waits for the group's retries");
	}
	if (has_later)
		import_report_field(im, IMPORT_APPROXIMATED, "maxretries of its group", NULL,
			"it has an earlier recipient, so those of its group no longer wait for the "
			"group's retries");
}

void kuma_report_group(struct import *im)
{
	json_t *services = json_object_get(im->notes, "services");
	const char *name = value_text(im->source, "name", "?");

	import_report_field(
		im, IMPORT_MAPPED, "type: group", "service", "the monitors in it have its name");
	if (json_object_get(services, name))
		import_report_field(im, IMPORT_APPROXIMATED, "type: group", "service",
			"another group has the same name, so their monitors are in one service");
	json_object_set_new(services, name, json_null());
	if (notifies(im->source))
		import_report_field(im, IMPORT_APPROXIMATED, "type: group", NULL,
			"a group has no alert of its own; each monitor in it has");
}
