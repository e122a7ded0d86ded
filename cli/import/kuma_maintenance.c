// SPDX-License-Identifier: MIT
/* The maintenance of Uptime Kuma. It stores every recurrence as a cron expression and a duration,
 * and its dates as local times. The maintenance of a group covers the monitors in it. */
#include "cli/import/kuma_internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define MANUAL_DAYS 7
#define CRON_FIELDS 5

static const char *const weekdays[] = {
	"sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"};

/* ---- recurrence */

/* Reads a number up to MAX from *AT. -1: there is none. */
static int read_cron_number(const char **at, int max)
{
	char *end;
	long n = isdigit((unsigned char)**at) ? strtol(*at, &end, 10) : -1;

	if (n == -1 || n > max)
		return -1;
	*at = end;
	return (int)n;
}

static int read_cron_weekday(const char **at)
{
	for (int day = 0; day < 7; day++)
		if (strncasecmp(*at, weekdays[day], 3) == 0) {
			*at += 3;
			return day;
		}
	return read_cron_number(at, 7);
}

/* Adds the days of FIELD to the keys of DAYS. Returns false if it has more than lists and
 * ranges. */
static bool add_cron_days(json_t *days, const char *field, bool is_weekday)
{
	char number[16];

	for (const char *at = field; !text_same(field, "*"); at++) {
		int first = is_weekday ? read_cron_weekday(&at) : read_cron_number(&at, 31),
		    last = first;

		if (first == -1 && !is_weekday && *at == 'L') {
			json_object_set_new(days, "last", json_null());
			at++;
		} else if (first >= !is_weekday && *at == '-') {
			at++;
			last = is_weekday ? read_cron_weekday(&at) : read_cron_number(&at, 31);
			if (last < first)
				return false;
		} else if (first < !is_weekday) {
			return false;
		}
		for (int day = first; first != -1 && day <= last; day++) {
			snprintf(number, sizeof(number), "%d", day);
			json_object_set_new(days, is_weekday ? weekdays[day] : number, json_null());
		}
		if (*at != ',')
			return *at == '\0';
	}
	return true;
}

/* Returns the days of CRON as --every takes them, which the caller frees, and writes its time of
 * day to AT. NULL: it does not begin once a day at most, in every month. */
static char *days_of_cron(const char *cron, char at[32])
{
	char field[CRON_FIELDS + 1][128], *every = NULL;
	const char *minutes = field[0], *hours = field[1], *day;
	json_t *days = json_object(), *unused;

	if (sscanf(cron, "%127s %127s %127s %127s %127s %127s", field[0], field[1], field[2],
		    field[3], field[4], field[5]) == CRON_FIELDS &&
		text_same(field[3], "*") && add_cron_days(days, field[2], false) &&
		add_cron_days(days, field[4], true)) {
		int minute = read_cron_number(&minutes, 59), hour = read_cron_number(&hours, 23);

		snprintf(at, 32, "%02d:%02d", hour, minute);
		if (minute != -1 && hour != -1 && !*minutes && !*hours)
			every = mem_strdup(json_object_size(days) > 0 ? "" : "day");
	}
	json_object_foreach (days, day, unused)
		if (every)
			mem_append(&every, "%s%s", *every ? "," : "", day);
	json_decref(days);
	return every;
}

/* ---- a window */

/* The zone of the current window; NULL: it is not one of this system. */
static const char *zone_of_window(struct import *im)
{
	const char *zone = value_text(im->source, "timezone", "");

	if (!*zone || text_same(zone, "SAME_AS_SERVER"))
		zone = im->options.zone ? im->options.zone
					: value_text(im->notes, "serverTimezone", NULL);
	if (zone)
		return import_is_zone(zone) ? zone : NULL;
	import_report_field(im, IMPORT_APPROXIMATED, "maintenance: timezone", NULL,
		"the database does not have the server's time zone, so UTC is assumed; --zone gives another");
	return "UTC";
}

/* The Unix time in the member NAME of the current window; 0: none; -1: it is invalid. */
static int64_t date_of_window(const struct import *im, const char *name, const char *zone)
{
	const char *text = value_text(im->source, name, "");

	return *text ? import_time_in_zone(text, zone) : 0;
}

/* The names of the imported monitors that the current window covers, as keys; a new reference. */
static json_t *covered_monitors(const struct import *im)
{
	const json_t *rows = kuma_rows(im, "monitor_maintenance",
		value_at(im->notes, "tables.monitor_maintenance"), "maintenance_id",
		json_object_get(im->source, "id"));
	json_t *names = json_object(), *row;
	size_t i;

	json_array_foreach (rows, i, row)
		json_object_update(names, json_object_get(json_object_get(im->notes, "shown"),
						  value_text(row, "monitor_id", "")));
	return names;
}

/* These return why the current window does not fit, or NULL after adding its commands. */

static const char *add_recurring(struct import *im, struct import_window w, json_t *names)
{
	const char *cron = value_text(im->source, "cron", ""),
		   *start = value_text(im->source, "start_time", "");
	bool is_interval = text_same(member_text(im->source, "strategy"), "recurring-interval");
	char at[32], daily[32], *every;

	if (is_interval && value_int(im->source, "interval_day", 1) != 1)
		return "a window cannot recur every few days; accepted: days of the week or of the month";
	w.minutes = value_int(im->source, "duration", 0) / 60;
	if (w.minutes <= 0)
		return "it has no duration";
	/* The stored expression differs between the versions of Uptime Kuma. */
	if (is_interval && strlen(start) >= strlen("HH:MM")) {
		snprintf(daily, sizeof(daily), "%.2s %.2s * * *", start + strlen("HH:"), start);
		cron = daily;
	}
	if (!(every = days_of_cron(cron, at)))
		return "its schedule does not fit; accepted: one time of day, on days of the week or of the month";
	w.every = every;
	w.at = at;
	import_window_of(im, w, names);
	free(every);
	return NULL;
}

static const char *add_scheduled(struct import *im, struct import_window w, json_t *names)
{
	if (!(w.zone = zone_of_window(im)))
		return "its time zone is not one of this system";
	w.start_s = date_of_window(im, "start_date", w.zone);
	w.until_s = date_of_window(im, "end_date", w.zone);
	if (w.start_s == -1 || w.until_s == -1)
		return "one of its dates is invalid";
	if (w.until_s > 0 && w.until_s * 1000 <= clock_wall_ms()) {
		import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "it is over");
		return NULL;
	}
	const char *why = NULL;

	if (!text_same(member_text(im->source, "strategy"), "single")) {
		why = add_recurring(im, w, names);
	} else if (w.start_s > 0 && w.until_s > w.start_s) {
		w.minutes = (w.until_s - w.start_s) / 60;
		import_window_of(im, w, names);
	} else {
		why = "it needs a start and an end";
	}
	if (!why)
		import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "in a command");
	return why;
}

static void convert_window(struct import *im)
{
	struct import_window w = {.reason = json_string_value(im->item)};
	json_t *names = covered_monitors(im);
	const char *why = NULL;

	if (import_flag(json_object_get(im->source, "active")) == 0) {
		import_report_field(im, IMPORT_MAPPED, "maintenance", NULL, "it is paused");
	} else if (json_object_size(names) == 0) {
		why = "it covers no monitor that is imported";
	} else if (text_same(member_text(im->source, "strategy"), "manual")) {
		w.start_s = clock_wall_ms() / 60000 * 60;
		w.minutes = MANUAL_DAYS * 24 * 60;
		import_window_of(im, w, names);
		import_report_field(im, IMPORT_APPROXIMATED, "maintenance", NULL,
			"a manual window has no end; its command ends it %d days after the import",
			MANUAL_DAYS);
	} else {
		why = add_scheduled(im, w, names);
	}
	if (why) {
		import_report_field(im, IMPORT_IMPOSSIBLE, "maintenance", NULL, "%s", why);
		import_lose(im, "maintenance window", json_string_value(im->item));
	}
	json_decref(names);
}

void kuma_convert_maintenance(struct import *im)
{
	const json_t *window;
	size_t i;

	json_array_foreach (json_object_get(im->notes, "maintenance"), i, window) {
		char *title = import_without_keys(value_text(window, "title", "?"));

		import_begin(im, window, title);
		convert_window(im);
		import_end_other(im);
		free(title);
	}
}
