// SPDX-License-Identifier: MIT
/* Maintenance of Zabbix, which only its API has. Each period that fits exactly becomes a
 * command. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

enum period_type { ONCE = 0, DAILY = 2, WEEKLY = 3, MONTHLY = 4 };
#define DAY_S        86400
#define WINDOW_MAX_S (INT64_C(365) * DAY_S)
#define WINDOWS_MAX  20
#define ALL_DAYS     127
#define ALL_MONTHS   0xfff

/* Adds the monitor NAME to the set of INDEX whose key is the first N bytes of KEY. */
static void add_to_set(json_t *index, const char *key, size_t n, const char *name)
{
	if (!json_object_getn(index, key, n))
		json_object_setn_new(index, key, n, json_object());
	json_object_set_new(json_object_getn(index, key, n), name, json_null());
}

/* The names of monitors as sets: {"hosts": {HOST: SET}, "groups": {GROUP: SET}}; a new reference. A
 * group has the monitors of the groups that are nested in it, too. */
static json_t *index_monitors(const struct zabbix *z)
{
	json_t *hosts = json_object(), *groups = json_object(), *record, *one;
	size_t i, k;

	json_array_foreach (z->made, i, record) {
		const char *name = value_text(record, "monitor.name", ""),
			   *host = value_text(record, "host.host", "");

		add_to_set(hosts, host, strlen(host), name);
		json_array_foreach (value_at(record, "host.groups"), k, one) {
			const char *group = member_text_or_empty(one, "name");

			for (const char *end = group; (end = strchr(end, '/')); end++)
				add_to_set(groups, group, (size_t)(end - group), name);
			add_to_set(groups, group, strlen(group), name);
		}
	}
	return json_pack("{s:o, s:o}", "hosts", hosts, "groups", groups);
}

/* The names of the monitors that MAINTENANCE covers, as keys; a new reference. */
static json_t *monitors_in(const json_t *index, const json_t *maintenance)
{
	static const char *const lists[][2] = {{"hosts", "host"}, {"groups", "name"}};
	json_t *names = json_object(), *one;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(lists); k++)
		json_array_foreach (json_object_get(maintenance, lists[k][0]), i, one)
			json_object_update(
				names, json_object_get(json_object_get(index, lists[k][0]),
					       member_text_or_empty(one, lists[k][1])));
	return names;
}

/* The days of PERIOD as --every takes them, which the caller frees. NULL: they do not fit. */
static char *days_of_period(const json_t *period)
{
	static const char *const days[] = {
		"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"};
	static const char *const weeks[] = {"first-", "second-", "third-", "fourth-", "last-"};
	int64_t type = zabbix_integer(period, "timeperiod_type"),
		every = zabbix_integer(period, "every"), day = zabbix_integer(period, "day");
	char *out = NULL;

	if (type == MONTHLY ? zabbix_integer(period, "month") != ALL_MONTHS : every != 1)
		return NULL;
	if (type == DAILY)
		return mem_strdup("day");
	if (type == MONTHLY && day > 0)
		return day <= 31 ? mem_printf("%d", (int)day) : NULL;
	for (int i = 0; i < 7 && every >= 1 && every <= 5; i++)
		if (zabbix_integer(period, "dayofweek") >> i & 1)
			mem_append(&out, "%s%s%s", out ? "," : "",
				type == MONTHLY ? weeks[every - 1] : "", days[i]);
	return out;
}

/* Zabbix cuts a period to the time in which the maintenance is active. */
static void add_single_period(
	struct import *im, struct import_window w, const json_t *period, json_t *names)
{
	int64_t start_s = zabbix_integer(period, "start_date"), end_s = start_s + w.minutes * 60;

	w.start_s = start_s > w.start_s ? start_s : w.start_s;
	end_s = end_s < w.until_s ? end_s : w.until_s;
	w.minutes = (end_s - w.start_s) / 60;
	bool has_ended = w.minutes <= 0 || end_s * 1000 <= clock_wall_ms();

	if (!has_ended)
		import_window_of(im, w, names);
	import_report_field(
		im, IMPORT_MAPPED, "maintenance", NULL, has_ended ? "it is over" : "in a command");
}

/* In Zabbix, whole days in a row are a common way to write one long window. */
static bool is_continuous(const json_t *period)
{
	int64_t type = zabbix_integer(period, "timeperiod_type");

	return type != MONTHLY && zabbix_integer(period, "every") == 1 &&
	       (type == DAILY || zabbix_integer(period, "dayofweek") == ALL_DAYS) &&
	       zabbix_integer(period, "period") >= DAY_S;
}

/* A recurring window must leave a gap, so this one becomes single windows of up to a year each. */
static bool add_continuous_period(struct import *im, struct import_window w, json_t *names)
{
	int64_t end_s = w.until_s, today_s = clock_wall_ms() / 1000 / DAY_S * DAY_S;

	w.start_s = w.start_s > today_s ? w.start_s : today_s;
	if (end_s - w.start_s > (int64_t)WINDOWS_MAX * WINDOW_MAX_S)
		return false;
	for (; end_s - w.start_s >= 60; w.start_s += WINDOW_MAX_S) {
		w.minutes =
			(end_s - w.start_s < WINDOW_MAX_S ? end_s - w.start_s : WINDOW_MAX_S) / 60;
		import_window_of(im, w, names);
	}
	import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "in a command");
	return true;
}

/* Returns false if PERIOD does not fit. */
static bool add_period(struct import *im, const json_t *period, json_t *names)
{
	struct import_window w = {.reason = json_string_value(im->item),
		.start_s = zabbix_integer(im->source, "active_since"),
		.until_s = zabbix_integer(im->source, "active_till"),
		.minutes = zabbix_integer(period, "period") / 60};
	int start_minutes = (int)(zabbix_integer(period, "start_time") / 60 % (24 * 60));
	char at[32], *every;

	if (zabbix_integer(period, "timeperiod_type") == ONCE) {
		add_single_period(im, w, period, names);
		return true;
	}
	if (is_continuous(period))
		return add_continuous_period(im, w, names);
	if (w.minutes == 0 || !(every = days_of_period(period)))
		return false;
	snprintf(at, sizeof(at), "%02d:%02d", start_minutes / 60, start_minutes % 60);
	w.every = every;
	w.at = at;
	import_window_of(im, w, names);
	import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "in a command");
	if (!im->options.zone)
		import_remark(im,
			"Recurring maintenance is in UTC, because the API does not give the "
			"zone of Zabbix's server. If that is another one, import with --zone.");
	free(every);
	return true;
}

static bool is_over(const json_t *maintenance)
{
	return zabbix_integer(maintenance, "active_till") * 1000 <= clock_wall_ms();
}

/* Returns why the current maintenance is not converted whole, or NULL. */
static const char *convert_maintenance(struct import *im, json_t *names)
{
	const char *why = NULL;
	const json_t *period;
	size_t i;

	if (is_over(im->source)) {
		import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "it is over");
		return NULL;
	}
	if (json_object_size(names) == 0) {
		import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "it covers no monitor");
		return NULL;
	}
	if (!import_is_empty(json_object_get(im->source, "tags")))
		return "it covers only the problems with certain tags";
	json_array_foreach (json_object_get(im->source, "timeperiods"), i, period)
		if (!add_period(im, period, names))
			why = "a period does not fit; accepted: once, or in every day, week or month; without a gap, at most 20 years";
	return why;
}

void zabbix_maintenance(struct import *im, const json_t *export)
{
	json_t *index = index_monitors(zabbix_of(im)), *maintenance;
	size_t i;

	json_array_foreach (json_object_get(export, "maintenances"), i, maintenance) {
		json_t *names = is_over(maintenance) ? NULL : monitors_in(index, maintenance);

		import_begin(im, maintenance, value_text(maintenance, "name", "?"));
		const char *why = convert_maintenance(im, names);

		if (why) {
			import_report_field(im, IMPORT_IMPOSSIBLE, "maintenance", NULL, "%s", why);
			import_lose(im, "maintenance window", json_string_value(im->item));
		}
		import_end_other(im);
		json_decref(names);
	}
	json_decref(index);
}
