// SPDX-License-Identifier: MIT
/*
 * Reads the past of a status page: which monitors stand on it, and what their ledgers say of the
 * last days. The monitors are looked at one by one while the loop goes on, and their ledgers are
 * read one after the other. A monitor counts for the time in which it was part of a component, also
 * if it has been changed or removed since. Graphs have whole hours only, which the store has as
 * roll-ups.
 */
#include "coordinator/statuspages/view.h"

#include "coordinator/coordinator.h"
#include "coordinator/registry/failure_domains.h"
#include "coordinator/reports/ledger_reading.h"
#include "coordinator/calendar/recurrence.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/grow.h"
#include "quorate/check_kind.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define FORMERS_AT_ONCE 200

struct survey {
	struct statuspages *all;
	struct shown *page; /* NULL: nobody wants it any more */
	struct task task;
	struct id last; /* the monitor that was looked at last */
	bool asking;    /* the store has a question of this survey, and will answer */
	int64_t began_at_ms, now_s;
	struct page_past *past;        /* what is being made */
	size_t room;                   /* of past->member */
	struct ledger_reading reading; /* of the monitor `last` */
	struct ledger_reading part;    /* what of it belongs to one component */
	json_t *formers; /* the latest rows of removed monitors; NULL: none was read */
	size_t next_former;
	struct former_monitor former; /* `last`, if that is a removed one */
	struct times times[STATUS_COMPONENTS_MAX];
	/* A bit for each hour of a graph in which `last` counts. */
	uint32_t hours[STATUS_COMPONENTS_MAX];
	struct survey *prev, *next_survey;
};

void past_free(struct page_past *past)
{
	if (past)
		free(past->member);
	free(past);
}

void survey_free(struct survey *g)
{
	task_stop(&g->task);
	DL_DELETE2(g->all->surveys, g, prev, next_survey);
	past_free(g->past);
	ledger_clear(&g->reading);
	ledger_clear(&g->part);
	json_decref(g->formers);
	schema_clear(&former_monitor_schema, &g->former);
	for (size_t i = 0; i < STATUS_COMPONENTS_MAX; i++)
		times_clear(&g->times[i]);
	free(g);
}

void survey_leave(struct shown *page)
{
	struct survey *g = page->survey;

	if (!g)
		return;
	page->survey = NULL;
	g->page = NULL;
	task_stop(&g->task);
	if (!g->asking)
		survey_free(g);
}

/* ---- the end */

static void keep_component(struct survey *g, size_t i)
{
	struct past_component *c = &g->past->component[i];
	const struct intervals *all = &g->times[i].outages;

	times_join(&g->times[i]);
	for (size_t day = 0; day < STATUS_DAYS; day++) {
		int64_t end_s =
			day + 1 < STATUS_DAYS ? g->past->day_wall_ms[day + 1] / 1000 : g->now_s;
		c->day[day] = times_day(&g->times[i], g->past->day_wall_ms[day] / 1000, end_s);
	}
	c->n_outages = all->n < OUTAGES_SHOWN ? all->n : OUTAGES_SHOWN;
	if (c->n_outages > 0)
		memcpy(c->outage, all->item + all->n - c->n_outages,
			c->n_outages * sizeof(*c->outage));
}

static void finish(struct survey *g, bool known)
{
	struct shown *page = g->page;

	for (size_t i = 0; i < page->page->components.n; i++)
		keep_component(g, i);
	g->past->known = known;
	g->past->until_s = g->now_s;
	g->past->made_at_ms = clock_now_ms();
	g->past->took_ms = g->past->made_at_ms - g->began_at_ms;
	past_free(page->past);
	page->past = g->past;
	g->past = NULL;
	page->survey = NULL;
	survey_free(g);
	waits_call(page);
}

/* ---- the ledgers */

static bool look_at_next(void *arg);
static bool look_at_former(void *arg);

/* Whether somebody still wants the survey; otherwise it is gone now. */
static bool is_wanted(struct survey *g)
{
	g->asking = false;
	if (g->page)
		return true;
	survey_free(g);
	return false;
}

static uint32_t components_of(const struct survey *g, const struct monitor *m)
{
	const struct status_page *page = g->page->page;
	const struct status_component *component = page->components.item;
	uint32_t components = 0;

	for (size_t i = 0; i < page->components.n; i++)
		if (status_component_has(page, &component[i], m))
			components |= UINT32_C(1) << i;
	return components;
}

static struct tenure_walk tenures_of(const struct survey *g, const struct former_monitor *m)
{
	return (struct tenure_walk){
		.of = m, .id = g->last, .from_s = g->past->day_wall_ms[0] / 1000, .to_s = g->now_s};
}

/* The hours of a graph in which the tenure that W is at has a part. */
static uint32_t hours_of(const struct survey *g, const struct tenure_walk *w)
{
	uint32_t hours = 0;

	for (int hour = 0; hour < STATUS_HOURS; hour++) {
		int64_t from_s = g->past->hours_from_s + hour * HOUR_S;
		if (w->begin_s < from_s + HOUR_S && w->end_s > from_s)
			hours |= UINT32_C(1) << hour;
	}
	return hours;
}

static void add_times(struct survey *g, const struct former_monitor *m)
{
	const struct status_page *page = g->page->page;
	const struct status_component *component = page->components.item;

	for (struct tenure_walk w = tenures_of(g, m); tenure_next(&w);)
		ledger_exclude_public(&g->reading, g->all->coordinator->registry, &w);
	for (size_t i = 0; i < page->components.n; i++) {
		struct tenure_walk w = tenures_of(g, m);

		g->part.n = 0;
		while (tenure_next(&w)) {
			if (!status_component_has(page, &component[i], &w.as))
				continue;
			ledger_cut(&g->part, &g->reading, &w);
			if (component[i].show_response_time)
				g->hours[i] |= hours_of(g, &w);
		}
		times_add(&g->times[i], g->part.span, g->part.n, w.from_s);
	}
}

static void go_on(struct survey *g)
{
	memset(g->hours, 0, sizeof(g->hours));
	task_start(
		&g->task, g->all->coordinator->loop, g->formers ? look_at_former : look_at_next, g);
}

static void add_medians(struct survey *g, const json_t *medians)
{
	for (size_t i = 0; i < STATUS_COMPONENTS_MAX; i++)
		for (size_t hour = 0; hour < STATUS_HOURS; hour++) {
			int64_t us = json_integer_value(json_array_get(medians, hour)),
				*slowest_us = &g->past->component[i].response_us[hour];
			if ((g->hours[i] >> hour & 1) && us > *slowest_us)
				*slowest_us = us;
		}
}

static void take_history(void *arg, enum store_error error, const json_t *list)
{
	struct survey *g = arg;

	if (!is_wanted(g))
		return;
	g->past->hours_unread |= error == STORE_FAILED || !list;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *row = json_array_get(list, i);
		/* The rows of phases have no region: they are of all regions together. */
		if (!json_object_get(row, "region") &&
			json_integer_value(json_object_get(row, "phase")) == ROLLUP_RESPONSE)
			add_medians(g, json_object_get(row, "p50_us"));
	}
	go_on(g);
}

/* Begins to read the response times of `last` if a graph has them. Returns whether it has. */
static bool read_history(struct survey *g)
{
	const struct history_filter filter = {.monitor = g->last,
		.from_wall_s = g->past->hours_from_s,
		.to_wall_s = g->past->hours_from_s + STATUS_HOURS * HOUR_S,
		.step_s = HOUR_S,
		.times_only = true,
		.columns = true};

	for (size_t i = 0; i < STATUS_COMPONENTS_MAX; i++)
		g->asking |= g->hours[i] != 0;
	if (g->asking)
		store_query_history(g->all->coordinator->store, &filter, take_history, g);
	return g->asking;
}

/* The duration of a job, or of a query to a domain registry, is nothing that a visitor waits
 * for. */
static bool has_response_time(const struct monitor *m)
{
	return !check_traits(m->type)->witnessed && !check_traits(m->type)->counts_days;
}

/* A monitor that was removed meanwhile comes again with the former ones. Time that is added twice
 * counts once. */
static void take_ledger(void *arg)
{
	struct survey *g = arg;
	struct coordinator *c = g->all->coordinator;

	if (!is_wanted(g))
		return;
	const struct registered *found = registry_monitor(c->registry, &g->last);
	if (g->formers) {
		add_times(g, &g->former);
	} else if (found) {
		struct former_monitor m = former_of(found);
		add_times(g, &m);
	}
	/* The type of a removed monitor is not known. */
	if (!found || !has_response_time(&found->m) || !read_history(g))
		go_on(g);
}

static void miss_ledger(void *arg)
{
	struct survey *g = arg;

	if (is_wanted(g))
		finish(g, false);
}

/* Begins to read the ledger of M if it was on the page in these days. Returns whether it has. */
static bool read_ledger(struct survey *g, const struct former_monitor *m)
{
	for (struct tenure_walk w = tenures_of(g, m); !g->asking && tenure_next(&w);) {
		if (!components_of(g, &w.as))
			continue;
		g->asking = true;
		ledger_read(&g->reading, &g->last, w.from_s, w.to_s);
	}
	return g->asking;
}

/* ---- the monitors that were removed */

static void take_formers(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct survey *g = arg;

	if (!is_wanted(g))
		return;
	if (json_array_size(list) == 0) {
		finish(g, list != NULL);
		return;
	}
	json_decref(g->formers);
	g->formers = json_incref((json_t *)(uintptr_t)list);
	g->next_former = 0;
	task_start(&g->task, g->all->coordinator->loop, look_at_former, g);
}

static bool look_at_former(void *arg)
{
	struct survey *g = arg;
	struct coordinator *c = g->all->coordinator;
	const json_t *row = json_array_get(g->formers, g->next_former++);

	if (!row) {
		g->asking = true;
		store_query_objects(
			c->store, STORE_FORMER, &g->last, FORMERS_AT_ONCE, take_formers, g);
		return false;
	}
	ensure(id_parse(json_string_value(json_object_get(row, "id")), &g->last) == 0);
	schema_clear(&former_monitor_schema, &g->former);
	return former_decode(c->registry, json_object_get(row, "document"), &g->former) == -1 ||
	       !read_ledger(g, &g->former);
}

/* ---- the registered monitors */

static void add_member(struct survey *g, const struct monitor *m)
{
	struct page_member member = {.id = m->id, .components = components_of(g, m)};
	int places;

	if (!member.components)
		return;
	places = registry_count_joined_seats(g->all->coordinator->registry, m);
	if (g->past->n_members == 0 || places < g->past->places)
		g->past->places = places;
	g->past->member =
		mem_grow(g->past->member, g->past->n_members, &g->room, 16, sizeof(member));
	g->past->member[g->past->n_members++] = member;
}

static bool look_at_next(void *arg)
{
	struct survey *g = arg;
	const struct registered *found = registry_next_monitor_in(
		g->all->coordinator->registry, g->page->page->organization, &g->last);

	if (!found) {
		g->last = (struct id){{0}};
		return look_at_former(g);
	}
	struct former_monitor m = former_of(found);
	g->last = found->m.id;
	add_member(g, &found->m);
	return !read_ledger(g, &m);
}

void survey_start(struct shown *page)
{
	struct coordinator *c = page->all->coordinator;
	struct survey *g = mem_alloc(sizeof(*g));

	ensure(!page->survey);
	page->survey = g;
	g->all = page->all;
	g->page = page;
	DL_APPEND2(g->all->surveys, g, prev, next_survey);
	g->began_at_ms = clock_now_ms();
	g->now_s = clock_wall_ms() / 1000;
	g->reading = (struct ledger_reading){.store = c->store,
		.now_s = g->now_s,
		.done = take_ledger,
		.failed = miss_ledger,
		.arg = g};
	g->past = mem_alloc(sizeof(*g->past));
	g->past->hours_from_s = (g->now_s / HOUR_S - STATUS_HOURS) * HOUR_S;
	wall_days(view_zone(page->all, page->page), g->now_s * 1000, g->past->day_wall_ms,
		STATUS_DAYS);
	task_start(&g->task, c->loop, look_at_next, g);
}
