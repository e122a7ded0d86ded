// SPDX-License-Identifier: MIT
#include "coordinator/calendar/zone.h"

#include "quorate/duration.h"

#include <ctype.h>
#include <glib.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ZONES     "/usr/share/zoneinfo"
#define ZONE_MAX  64
#define EPOCH_DAY 719163 /* 1970-01-01 as GDate counts */

struct day day_of(int64_t number)
{
	GDate date;

	g_date_clear(&date, 1);
	g_date_set_julian(&date, (guint32)(number + EPOCH_DAY));
	return (struct day){.year = g_date_get_year(&date),
		.month = (int)g_date_get_month(&date),
		.month_day = g_date_get_day(&date),
		.month_days =
			g_date_get_days_in_month(g_date_get_month(&date), g_date_get_year(&date)),
		.weekday = (int)g_date_get_weekday(&date) - 1};
}

/* Names only: the rules that a TZ variable may hold as well mean the opposite of what people think
 * ("UTC+9" is west of Greenwich), and a path would be read. */
static bool is_zone_name(const char *name)
{
	size_t n = strlen(name);

	return n > 0 && n <= ZONE_MAX && isalpha((unsigned char)name[0]) &&
	       strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_+-/") ==
		       n &&
	       name[n - 1] != '/';
}

static void release(void *zone)
{
	g_time_zone_unref(zone);
}

/*
 * GLib shares a zone while it has a reference. Otherwise it reads the file and computes centuries
 * of transitions, and callers open a zone for each date. So the zones are kept, but only for a
 * minute, after which an update of the files takes effect.
 */
static struct zone *open_shared(const char *name)
{
	static GMutex lock;
	static GPtrArray *kept;
	static gint64 until_us;

	g_mutex_lock(&lock);
	if (!kept)
		kept = g_ptr_array_new_with_free_func(release);
	if (g_get_monotonic_time() >= until_us) {
		g_ptr_array_set_size(kept, 0);
		until_us = g_get_monotonic_time() + MINUTE_S * G_USEC_PER_SEC;
	}
	GTimeZone *zone = g_time_zone_new_identifier(name);
	if (zone && !g_ptr_array_find(kept, zone, NULL))
		g_ptr_array_add(kept, g_time_zone_ref(zone));
	g_mutex_unlock(&lock);
	return (struct zone *)zone;
}

struct zone *zone_open(const char *name)
{
	char path[sizeof(ZONES) + ZONE_MAX + 1];

	if (strcmp(name, "UTC") == 0)
		return (struct zone *)g_time_zone_new_utc();
	if (!is_zone_name(name))
		return NULL;
	snprintf(path, sizeof(path), "%s/%s", ZONES, name);
	return access(path, R_OK) == 0 ? open_shared(name) : NULL;
}

struct zone *zone_or_utc(const char *name)
{
	struct zone *zone = name ? zone_open(name) : NULL;

	return zone ? zone : zone_open("UTC");
}

const char *zone_name(struct zone *zone)
{
	return g_time_zone_get_identifier((GTimeZone *)zone);
}

void zone_close(struct zone *zone)
{
	if (zone)
		g_time_zone_unref((GTimeZone *)zone);
}

/* Lower-case entries are tables, and the copies in posix/ and right/. */
void zone_each_name(void (*fn)(void *arg, const char *name), void *arg)
{
	static const char *const patterns[] = {
		ZONES "/[A-Z]*", ZONES "/[A-Z]*/*", ZONES "/[A-Z]*/*/*"};

	fn(arg, "UTC");
	for (size_t i = 0; i < G_N_ELEMENTS(patterns); i++) {
		glob_t found = {0};

		if (glob(patterns[i], GLOB_MARK | GLOB_NOSORT, NULL, &found) == 0)
			for (size_t k = 0; k < found.gl_pathc; k++)
				if (is_zone_name(found.gl_pathv[k] + sizeof(ZONES)))
					fn(arg, found.gl_pathv[k] + sizeof(ZONES));
		globfree(&found);
	}
}

static int64_t floor_div(int64_t a, int64_t b)
{
	return a / b - (a % b < 0);
}

int64_t zone_local_s(struct zone *zone, int64_t wall_ms)
{
	GTimeZone *tz = (GTimeZone *)zone;
	int64_t s = floor_div(wall_ms, 1000);
	int interval = g_time_zone_find_interval(tz, G_TIME_TYPE_UNIVERSAL, s);

	return s + g_time_zone_get_offset(tz, interval);
}

int64_t zone_day(struct zone *zone, int64_t wall_ms)
{
	return floor_div(zone_local_s(zone, wall_ms), DAY_S);
}

const char *zone_abbreviation(struct zone *zone, int64_t wall_ms)
{
	GTimeZone *tz = (GTimeZone *)zone;

	return g_time_zone_get_abbreviation(
		tz, g_time_zone_find_interval(tz, G_TIME_TYPE_UNIVERSAL, floor_div(wall_ms, 1000)));
}

static int64_t instant(GTimeZone *zone, int64_t local_s, GTimeType type)
{
	gint64 adjusted = local_s;
	int interval = g_time_zone_adjust_time(zone, type, &adjusted);

	return adjusted - g_time_zone_get_offset(zone, interval);
}

int64_t zone_instant_ms(struct zone *zone, int64_t local_s)
{
	int64_t a = instant((GTimeZone *)zone, local_s, G_TIME_TYPE_DAYLIGHT),
		b = instant((GTimeZone *)zone, local_s, G_TIME_TYPE_STANDARD);

	return (a < b ? a : b) * 1000;
}
