// SPDX-License-Identifier: MIT
#include "coordinator/api/overview/usual.h"

#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"

#include <stdlib.h>

#define KEPT_MS   600000
#define RETRY_MS  10000         /* while a region that responds has no usual time */
#define DAY_AGO_S (22 * HOUR_S) /* an hour that is at least so old belongs to the day before */
/* The very first check is often slow, since no cache is warm. A median needs a few more. */
#define EARLIEST_MIN 3
#define EARLIEST_MAX 5

/* ---- the cache: {MONITOR: {"at_ms", "times": {REGION: {"us", "day_before"}}}} */

static const json_t *find_entry(const struct coordinator *c, const struct id *monitor)
{
	char id[ID_TEXT_SIZE];

	return json_object_get(c->usual_times, id_format(monitor, id));
}

static int64_t age_ms(const json_t *entry)
{
	return clock_now_ms() - member_int(entry, "at_ms");
}

struct usual_response usual_get(
	const struct coordinator *c, const struct id *monitor, const char *region)
{
	const json_t *time =
		json_object_get(json_object_get(find_entry(c, monitor), "times"), region);

	return (struct usual_response){
		time ? member_int(time, "us") : UNSET, member_is_true(time, "day_before")};
}

bool usual_is_cached(
	const struct coordinator *c, const struct id *monitor, const struct region_results *now)
{
	const json_t *entry = find_entry(c, monitor);

	for (size_t i = 0; entry && i < now->n && age_ms(entry) >= RETRY_MS; i++)
		if (now->item[i].response_us != UNSET &&
			usual_get(c, monitor, now->item[i].region).us == UNSET)
			return false;
	return entry != NULL;
}

void usual_expire(struct coordinator *c)
{
	const char *id;
	json_t *entry;
	void *next;

	json_object_foreach_safe (c->usual_times, next, id, entry)
		if (age_ms(entry) >= KEPT_MS)
			json_object_del(c->usual_times, id);
}

/* ---- reading */

void usual_reading_clear(struct usual_reading *g)
{
	json_decref(g->times);
	json_decref(g->first_hours);
	g->times = g->first_hours = NULL;
}

static void finish(struct usual_reading *g, bool ok)
{
	char id[ID_TEXT_SIZE];

	if (!g->c->usual_times)
		g->c->usual_times = json_object();
	if (ok)
		json_object_set_new(g->c->usual_times, id_format(&g->monitor, id),
			json_pack("{s:I, s:O}", "at_ms", (json_int_t)clock_now_ms(), "times",
				g->times));
	usual_reading_clear(g);
	g->done(g->arg, ok);
}

static void set_time(struct usual_reading *g, const char *region, int64_t us, bool day_before)
{
	json_object_set_new(g->times, region,
		json_pack("{s:I, s:b}", "us", (json_int_t)us, "day_before", day_before));
}

static bool has_time(const json_t *step)
{
	return json_is_integer(json_object_get(step, "p50_us"));
}

static int compare_us(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

static void set_earliest_time(struct usual_reading *g, const char *region, const json_t *minutes)
{
	int64_t us[EARLIEST_MAX], results = 0;
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(minutes) && n < EARLIEST_MAX; i++) {
		const json_t *step = json_array_get(minutes, i);

		if (results >= EARLIEST_MAX || !has_time(step) ||
			strcmp(member_text_or_empty(step, "region"), region) != 0)
			continue;
		us[n++] = member_int(step, "p50_us");
		results += member_int(step, "succeeded");
	}
	if (results < EARLIEST_MIN)
		return;
	qsort(us, n, sizeof(*us), compare_us);
	set_time(g, region, us[(n - 1) / 2], false);
}

/* The hour that is read next. Most regions of a monitor share their first hour. */
static int64_t next_hour_s(const struct usual_reading *g)
{
	return json_integer_value(json_object_iter_value(json_object_iter(g->first_hours)));
}

static void minutes_cb(void *arg, enum store_error error, const json_t *list);

static void read_next_hour(struct usual_reading *g)
{
	if (json_object_size(g->first_hours) == 0) {
		finish(g, true);
		return;
	}
	/* The results may begin at the end of their first hour. */
	store_query_history(g->c->store,
		&(struct history_filter){.monitor = g->monitor,
			.from_wall_s = next_hour_s(g),
			.to_wall_s = next_hour_s(g) + 2 * HOUR_S,
			.step_s = MINUTE_S,
			.times_only = true},
		minutes_cb, g);
}

static void minutes_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct usual_reading *g = arg;
	int64_t hour_s = next_hour_s(g);
	const char *region;
	json_t *first;
	void *next;

	if (!list) {
		finish(g, false);
		return;
	}
	json_object_foreach_safe (g->first_hours, next, region, first) {
		if (json_integer_value(first) != hour_s)
			continue;
		set_earliest_time(g, region, list);
		json_object_del(g->first_hours, region);
	}
	read_next_hour(g);
}

static void hours_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct usual_reading *g = arg;
	json_t *step;
	size_t i;

	if (!list) {
		finish(g, false);
		return;
	}
	json_array_foreach (list, i, step) {
		const char *region = member_text_or_empty(step, "region");

		if (!has_time(step) || json_object_get(g->times, region) ||
			json_object_get(g->first_hours, region))
			continue;
		if (member_int(step, "from") <= clock_wall_ms() / 1000 - DAY_AGO_S &&
			member_int(step, "succeeded") >= EARLIEST_MIN)
			set_time(g, region, member_int(step, "p50_us"), true);
		else
			json_object_set(g->first_hours, region, json_object_get(step, "from"));
	}
	read_next_hour(g);
}

void usual_read(struct usual_reading *g, const struct id *monitor)
{
	int64_t now_s = clock_wall_ms() / 1000;

	g->monitor = *monitor;
	g->times = json_object();
	g->first_hours = json_object();
	store_query_history(g->c->store,
		&(struct history_filter){.monitor = *monitor,
			.from_wall_s = (now_s - DAY_S) / HOUR_S * HOUR_S,
			.to_wall_s = now_s + 1,
			.step_s = HOUR_S,
			.ongoing = true,
			.times_only = true},
		hours_cb, g);
}
