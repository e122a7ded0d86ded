// SPDX-License-Identifier: MIT
/*
 * Mackerel's notification groups and downtimes, as its API returns them. A group becomes a label of
 * its monitors, which a route can select. A downtime becomes a command.
 */
#include "cli/import/mackerel_internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define LABEL        "notification_group"
#define YEAR_10000_S INT64_C(253402300800)

/* ---- notification groups */

/* Notes that the monitor, or the service, with this NAME belongs to the group that is being
 * read. */
static void note_member(struct import *im, const char *of, const char *name)
{
	const char *group = value_text(im->source, "name", "?"), *before;
	json_t *notes = json_object_get(im->notes, of);

	if (!notes) {
		notes = json_object();
		json_object_set_new(im->notes, of, notes);
	}
	before = json_string_value(json_object_get(notes, name));
	json_object_set_new(notes, name,
		json_sprintf("%s%s%s", before ? before : "", before ? ", " : "", group));
}

static void convert_members(struct import *im, const char *field, const json_t *value)
{
	bool of_monitors = strcmp(field, "monitors") == 0;
	const json_t *member;
	bool alone = false;
	size_t i;

	json_array_foreach (value, i, member) {
		note_member(im, field, value_text(member, of_monitors ? "id" : "name", "?"));
		alone |= json_is_true(json_object_get(member, "skipDefault"));
	}
	import_report_field(im, IMPORT_APPROXIMATED, field, "labels." LABEL,
		"the monitors have the names of their groups as a label, which a route can select; "
		"see 'quorate route add'");
	if (alone)
		import_report_field(im, IMPORT_IMPOSSIBLE, "monitors.skipDefault", NULL,
			"routes are not imported; a route with 'default: true' gets only the alerts that "
			"match no other route");
}

static void convert_group_name(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_report_field(im, IMPORT_MAPPED, field, "labels." LABEL, "%s", "");
}

static void convert_level(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && strcmp(json_string_value(value), "all") == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "all");
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"routes are not imported; give the group's route 'severities: [critical]'");
}

static const struct import_field group_fields[] = {
	{.name = "id", .convert = import_ignored},
	{.name = "type",
		.why = "routes are not imported; a route without conditions gets all alerts"},
	{.name = "name", .convert = convert_group_name},
	{.name = "notificationLevel", .convert = convert_level},
	{.name = "childNotificationGroupIds",
		.why = "groups of channels are not imported; see 'quorate group add'"},
	{.name = "childChannelIds", .why = IMPORT_CHANNELS},
	{.name = "monitors", .convert = convert_members},
	{.name = "services", .convert = convert_members},
	{0},
};

/* Begins an object that is not a monitor. WHAT is its kind, for the report. */
static void begin(struct import *im, const json_t *source, const char *what)
{
	char *item = mem_printf("%s %s", what, value_text(source, "name", "?"));

	import_begin(im, source, item);
	free(item);
}

void mackerel_groups(struct import *im, const json_t *root)
{
	const json_t *groups = json_object_get(root, "notificationGroups"), *group;
	size_t i;

	json_array_foreach (groups, i, group) {
		begin(im, group, "notification group");
		import_fields(im, group, "", group_fields);
		import_end_other(im);
	}
}

void mackerel_label(struct import *im)
{
	const char *id = value_text(im->source, "id", ""),
		   *service = value_text(im->source, "service", "");
	json_t *by_id = json_object_get(json_object_get(im->notes, "monitors"), id),
	       *by_service = json_object_get(json_object_get(im->notes, "services"), service);

	if (by_id && by_service && !json_equal(by_id, by_service))
		import_set(im, "labels." LABEL,
			json_sprintf(
				"%s, %s", json_string_value(by_id), json_string_value(by_service)));
	else if (by_id || by_service)
		import_set(im, "labels." LABEL, json_incref(by_id ? by_id : by_service));
}

/* ---- downtimes */

/* The days of a recurrence as `quorate maintenance add --every` takes them. The caller frees them.
 * NULL and *WHY: there is no such recurrence. */
static char *days_of(const struct import *im, const json_t *recurrence, const char **why)
{
	const char *type = value_text(recurrence, "type", "");
	char *days = import_weekdays(json_object_get(recurrence, "weekdays"));
	struct tm local;

	*why = "windows repeat on days of the week or of the month, each week or month";
	import_local_time(im, value_int(im->source, "start", 0), &local);
	if (value_int(recurrence, "interval", 1) == 1) {
		if (strcmp(type, "weekly") == 0 && *days)
			return days;
		free(days);
		if (strcmp(type, "daily") == 0)
			return mem_strdup("day");
		if (strcmp(type, "monthly") == 0)
			return local.tm_mday == 31 ? mem_strdup("last")
						   : mem_printf("%d", local.tm_mday);
		return NULL;
	}
	free(days);
	return NULL;
}

/* The monitors of a downtime that were imported. */
static json_t *imported(const struct import *im, const json_t *ids)
{
	json_t *out = json_array(), *id;
	size_t i;

	json_array_foreach (ids, i, id)
		if (json_is_string(id) && json_object_get(im->external_ids, json_string_value(id)))
			json_array_append(out, id);
	return out;
}

/* Why no monitor of this file is in the downtime; NULL: some are. */
static const char *out_of_scope(const json_t *source, const json_t *monitors)
{
	bool some = !import_is_empty(json_object_get(source, "monitorScopes")),
	     services = !import_is_empty(json_object_get(source, "serviceScopes"));

	if (some && json_array_size(monitors) == 0)
		return "none of its monitors was imported";
	if (!some && !services && !import_is_empty(json_object_get(source, "roleScopes")))
		return "it applies to roles, which have hosts and no external monitors";
	return NULL;
}

/* Whether the times of W can be written: years with four digits, and at most 366 days. */
static bool has_times(const struct import_window *w)
{
	return w->start_s > 0 && w->start_s < YEAR_10000_S && w->until_s >= 0 &&
	       w->until_s < YEAR_10000_S && w->minutes > 0 && w->minutes <= 366 * 1440;
}

/* The window of the downtime that is being read. Returns why there is none, or NULL. */
static const char *convert_downtime(struct import *im, json_t *monitors)
{
	const json_t *source = im->source, *recurrence = json_object_get(source, "recurrence");
	struct import_window w = {.reason = value_text(source, "name", ""),
		.monitors = monitors,
		.services = json_array_size(monitors) > 0
				    ? NULL
				    : json_object_get(source, "serviceScopes"),
		.start_s = value_int(source, "start", 0),
		.minutes = value_int(source, "duration", 0),
		.until_s = value_int(recurrence, "until", 0)};
	const char *why = out_of_scope(source, monitors);
	char *every = NULL;

	if (why)
		return why;
	if (!has_times(&w))
		return "start and duration are not valid times; a window has at most 366 days";
	if (import_is_empty(recurrence)) {
		if ((w.start_s + w.minutes * 60) * 1000 < clock_wall_ms())
			return "it has ended";
	} else {
		w.every = every = days_of(im, recurrence, &why);
		if (!every)
			return why;
	}
	import_window(im, &w);
	if (every && !im->options.zone)
		import_report_field(im, IMPORT_APPROXIMATED, "recurrence", NULL,
			"its days and hours are taken as those of UTC; --zone sets another time zone");
	free(every);
	return NULL;
}

#define IN_COMMAND "in the command below"

static void convert_scope(struct import *im, const char *field, const json_t *value)
{
	bool both = !import_is_empty(json_object_get(im->source, "monitorScopes")) &&
		    strcmp(field, "serviceScopes") == 0;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (both)
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"the window covers the named monitors, regardless of their service");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, IN_COMMAND);
}

#define NO_EXCEPTIONS "a window has no exceptions: the excluded monitors are covered, too"

static const struct import_field downtime_fields[] = {
	{.name = "id", .convert = import_ignored},
	{.name = "name", .fate = IMPORT_MAPPED, .note = IN_COMMAND},
	{.name = "memo", .why = "a window has one text, its reason: the name is in it"},
	{.name = "start", .fate = IMPORT_MAPPED, .note = IN_COMMAND},
	{.name = "duration", .fate = IMPORT_MAPPED, .note = IN_COMMAND},
	{.name = "recurrence", .fate = IMPORT_MAPPED, .note = IN_COMMAND},
	{.name = "serviceScopes", .convert = convert_scope},
	{.name = "serviceExcludeScopes", .why = NO_EXCEPTIONS},
	{.name = "roleScopes",
		.why = "roles have hosts of Mackerel's agent, and no external monitors"},
	{.name = "roleExcludeScopes", .why = "roles have hosts of Mackerel's agent"},
	{.name = "monitorScopes", .convert = convert_scope},
	{.name = "monitorExcludeScopes", .why = NO_EXCEPTIONS},
	{0},
};

void mackerel_downtimes(struct import *im, const json_t *root)
{
	const json_t *downtimes = json_object_get(root, "downtimes"), *downtime;
	size_t i;

	json_array_foreach (downtimes, i, downtime) {
		begin(im, downtime, "downtime");
		json_t *monitors = imported(im, json_object_get(downtime, "monitorScopes"));
		const char *why = convert_downtime(im, monitors);
		if (why) {
			import_report_field(
				im, IMPORT_IMPOSSIBLE, "downtime", NULL, "no window: %s", why);
			import_lose(im, "downtime", json_string_value(im->item));
		} else {
			import_fields(im, downtime, "", downtime_fields);
		}
		json_decref(monitors);
		import_end_other(im);
	}
}
