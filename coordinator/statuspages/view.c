// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/view.h"

#include "coordinator/coordinator.h"
#include "coordinator/registry/reporting/exclusions.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

#define ANNOUNCED_MS (INT64_C(14) * 86400000)

const char *const condition_names[] = {
	"works", "slow", "not_watched", "maintenance", "unknown", "down", NULL};

/* ---- conditions */

static bool is_excluded(struct registry *r, const struct monitor *m, int64_t wall_ms)
{
	OBJECTS_FOREACH_OF (r, &exclusion_type, m->organization, const struct excluded_period, e)
		if (e->from_wall_ms <= wall_ms && wall_ms < e->to_wall_ms &&
			coverage_has(&e->about, m))
			return true;
	return false;
}

static enum condition condition_of(
	struct coordinator *c, const struct id *id, int64_t *since_wall_ms)
{
	static const enum condition conditions[] = {
		[STATE_PENDING] = UNKNOWN,
		[STATE_UP] = WORKS,
		[STATE_DEGRADED] = SLOW,
		[STATE_DOWN] = BROKEN,
		[STATE_UNDETERMINED] = UNKNOWN,
		[STATE_PAUSED] = NOT_WATCHED,
		[STATE_MAINTENANCE] = MAINTAINED,
	};
	enum monitor_state state = verdicts_public_state(c->verdicts, id, since_wall_ms);
	int64_t window_wall_ms;

	/* Only an exclusion, which has an author and a reason, lets a maintenance replace an
	 * outage. */
	if (state == STATE_DOWN &&
		verdicts_state(c->verdicts, id, &window_wall_ms) == STATE_MAINTENANCE &&
		is_excluded(c->registry, &registry_monitor(c->registry, id)->m, clock_wall_ms())) {
		*since_wall_ms = window_wall_ms;
		return MAINTAINED;
	}
	return conditions[state];
}

static bool is_worse(enum condition a, enum condition b)
{
	if (a == NOT_WATCHED || b == NOT_WATCHED)
		return a != b && (a == NOT_WATCHED ? b == WORKS : a != WORKS);
	return a > b;
}

/*
 * When the component I became available, if the last of its monitors changed at CHANGED_WALL_MS. An
 * outage also ends when its monitor is removed, which only the ledgers show.
 */
static int64_t available_since(const struct page_past *past, size_t i, int64_t changed_wall_ms)
{
	const struct past_component *c = &past->component[i];
	int64_t ended_s = c->n_outages > 0 ? c->outage[c->n_outages - 1].to_s : 0;

	return ended_s < past->until_s && ended_s * 1000 > changed_wall_ms ? ended_s * 1000
									   : changed_wall_ms;
}

/*
 * A component without monitors is not watched. A problem begins with the first monitor that has it,
 * but a recovery is complete only with the last one.
 */
static void judge(struct coordinator *c, const struct page_past *past, size_t i, bool blind,
	struct view_component *out)
{
	size_t count[CONDITION_COUNT] = {0}, total = 0;
	int64_t changed_wall_ms = UNSET;
	bool has_removed = false; /* since the ledgers were read, at a time that is not known */

	out->condition = WORKS;
	out->fails_requests = false;
	out->since_wall_ms = UNSET;
	for (size_t k = 0; k < past->n_members; k++) {
		int64_t since_wall_ms = UNSET;
		if (!(past->member[k].components >> i & 1))
			continue;
		if (!registry_monitor(c->registry, &past->member[k].id)) {
			has_removed = true;
			continue;
		}
		enum condition one = condition_of(c, &past->member[k].id, &since_wall_ms);
		changed_wall_ms = max_i64(changed_wall_ms, since_wall_ms);
		if (blind && one <= SLOW)
			one = UNKNOWN;
		out->fails_requests |=
			one == SLOW && verdicts_is_partial(c->verdicts, &past->member[k].id);
		count[one]++;
		total++;
		unsigned hash;
		HASH_VALUE(&past->member[k].id, sizeof(struct id), hash);
		out->monitors_hash ^= hash;
		if (is_worse(one, out->condition) ||
			(one == out->condition && since_wall_ms != UNSET &&
				(out->since_wall_ms == UNSET ||
					since_wall_ms < out->since_wall_ms)))
			out->since_wall_ms = since_wall_ms;
		if (is_worse(one, out->condition))
			out->condition = one;
	}
	if (total == 0)
		out->condition = NOT_WATCHED;
	if (out->condition <= SLOW)
		out->since_wall_ms =
			has_removed ? UNSET : available_since(past, i, changed_wall_ms);
	if (out->condition != NOT_WATCHED) /* a paused monitor is no part that works */
		total -= count[NOT_WATCHED];
	out->partly = count[out->condition] < total;
}

bool view_is_in(const struct view *v, size_t i, const char *group)
{
	return v->component[i].group && strcmp(v->component[i].group, group) == 0;
}

/* GROUP may be NULL, for all components. */
static enum condition worst_in(const struct view *v, const char *group)
{
	enum condition worst = WORKS;
	bool watched = false;

	for (size_t i = 0; i < v->n; i++) {
		const struct view_component *c = &v->component[i];
		if (group && !view_is_in(v, i, group))
			continue;
		watched |= c->condition != NOT_WATCHED || c->partly;
		if (c->condition != NOT_WATCHED && c->condition > worst)
			worst = c->condition;
	}
	return watched ? worst : NOT_WATCHED;
}

enum condition view_worst(const struct view *v)
{
	return worst_in(v, NULL);
}

enum condition view_group(const struct view *v, const char *group, bool *partly)
{
	enum condition worst = worst_in(v, group);

	*partly = false;
	for (size_t i = 0; i < v->n; i++) {
		const struct view_component *c = &v->component[i];
		/* A component that is not monitored is no part that works. */
		if (view_is_in(v, i, group))
			*partly |=
				c->partly || (c->condition != worst && c->condition != NOT_WATCHED);
	}
	return worst;
}

static bool is_quiet(enum condition condition)
{
	return condition == WORKS || condition == NOT_WATCHED;
}

bool view_has_incident(const struct view *v, size_t i, int64_t until_wall_ms)
{
	const struct status_notice *notice = v->page->notices.item;

	for (size_t k = 0; k < v->page->notices.n; k++) {
		const struct status_text *first = notice[k].texts.item;
		if (notice[k].ended_wall_ms == UNSET && first->at_wall_ms <= until_wall_ms &&
			strings_have(&notice[k].components, v->component[i].name))
			return true;
	}
	return false;
}

bool view_is_reported(const struct view *v, size_t i)
{
	return is_quiet(v->component[i].condition) && view_has_incident(v, i, INT64_MAX);
}

bool view_has_reported(const struct view *v, const char *group)
{
	for (size_t i = 0; i < v->n; i++)
		if ((!group || view_is_in(v, i, group)) && view_is_reported(v, i))
			return is_quiet(worst_in(v, group));
	return false;
}

struct interval view_outage(const struct view *v, size_t component, size_t k)
{
	const struct view_component *c = &v->component[component];
	struct interval outage = v->past->component[component].outage[k];

	if (outage.recovered || outage.to_s < v->past->until_s || c->condition > SLOW)
		return outage;
	outage.recovered = true;
	if (c->since_wall_ms / 1000 > outage.from_s)
		outage.to_s = c->since_wall_ms / 1000;
	return outage;
}

/* The ledgers were read up to a minute ago. What is wrong since then belongs to today, too. */
static void bring_up_to_date(const struct view *v, size_t i, struct view_component *c)
{
	int64_t day_s = v->past->day_wall_ms[STATUS_DAYS - 1] / 1000, now_s = v->now_wall_ms / 1000,
		since_s = c->since_wall_ms == UNSET ? now_s : c->since_wall_ms / 1000;
	/* Earlier parts of the outage may have been maintenance, or not watched. */
	int64_t unread_s = v->past->until_s > day_s ? v->past->until_s : day_s;
	size_t n_outages = v->past->component[i].n_outages;

	c->today = v->past->component[i].day[STATUS_DAYS - 1];
	if (n_outages > 0) {
		int64_t ended_s = view_outage(v, i, n_outages - 1).to_s;
		c->today.down_s += (int32_t)max_i64(ended_s - unread_s, 0);
	}
	if (c->condition == BROKEN)
		c->today.down_s += (int32_t)(now_s - (since_s > unread_s ? since_s : unread_s)) + 1;
	if (c->condition == UNKNOWN || c->condition == NOT_WATCHED)
		c->today.unknown_s += (int32_t)(now_s - v->past->until_s);
}

struct status_day view_day(const struct view *v, size_t component, size_t day)
{
	return day == STATUS_DAYS - 1 ? v->component[component].today
				      : v->past->component[component].day[day];
}

int64_t view_day_length_s(const struct view *v, size_t day)
{
	int64_t end_ms = day + 1 < STATUS_DAYS ? v->past->day_wall_ms[day + 1] : v->now_wall_ms;

	return (end_ms - v->past->day_wall_ms[day]) / 1000;
}

int view_availability(const struct view *v, size_t component, size_t days)
{
	int64_t counted_s = 0, down_s = 0;

	for (size_t day = STATUS_DAYS - days; day < STATUS_DAYS; day++) {
		struct status_day d = view_day(v, component, day);
		int64_t seen_s = view_day_length_s(v, day) - d.unknown_s - d.maintenance_s;
		/* One monitor may be down during the maintenance of another. */
		counted_s += seen_s > d.down_s ? seen_s : d.down_s;
		down_s += d.down_s;
	}
	return counted_s > 0 ? (int)((counted_s - down_s) * 10000 / counted_s) : -1;
}

/* ---- maintenance */

/* Returns a bit for each component that MT affects. */
static uint32_t affected(
	struct registry *r, const struct page_past *past, const struct maintenance *mt)
{
	uint32_t components = 0;

	for (size_t i = 0; i < past->n_members; i++) {
		const struct registered *found = registry_monitor(r, &past->member[i].id);
		if (found && coverage_has(&mt->about, &found->m) &&
			(!mt->announced_to || strcmp(mt->announced_to, found->m.organization) == 0))
			components |= past->member[i].components;
	}
	return components;
}

/* Keeps the first PLANNED_MAX in the order of time, or in its reverse if ORDER is -1. */
static void add_planned(struct planned *list, size_t *n, const struct planned *one, int order)
{
	size_t i = *n;

	while (i > 0 && order * (list[i - 1].from_wall_ms - one->from_wall_ms) > 0)
		i--;
	if (i == PLANNED_MAX)
		return;
	if (*n < PLANNED_MAX)
		++*n;
	memmove(&list[i + 1], &list[i], (*n - 1 - i) * sizeof(list[0]));
	list[i] = *one;
}

static void take_maintenances(struct registry *r, struct view *v)
{
	OBJECTS_FOREACH (r, &maintenance_type, struct maintenance, mt) {
		struct planned one = {mt->window.from_wall_ms, mt->window.to_wall_ms, mt->announce,
			mt->id, mt->window.from_wall_ms - ANNOUNCED_MS, 0};
		if (one.announced_wall_ms < mt->created_wall_ms)
			one.announced_wall_ms = mt->created_wall_ms;
		if (mt->announce && (mt->more || mt->every.n == 0) &&
			one.from_wall_ms < v->now_wall_ms + ANNOUNCED_MS)
			one.components = affected(r, v->past, mt);
		if (mt->announce && mt->more && mt->every.n > 0 &&
			(one.components || affected(r, v->past, mt))) {
			v->series = mem_resize(
				v->series, v->n_series + 1, sizeof(const struct maintenance *));
			v->series[v->n_series++] = mt;
		}
		if (one.components && mt->more)
			add_planned(v->planned, &v->n_planned, &one, 1);
		else if (one.components)
			add_planned(v->ended, &v->n_ended, &one, -1);
	}
}

/* ---- all */

const char *view_zone(struct statuspages *s, const struct status_page *page)
{
	return page->time_zone ? page->time_zone
			       : registry_time_zone(s->coordinator->registry, page->organization);
}

void view_begin(struct statuspages *s, const struct status_page *page, struct view *out)
{
	const struct organization *o =
		registry_organization(s->coordinator->registry, page->organization);

	*out = (struct view){.page = page,
		.title = page->title     ? page->title
			 : o && o->title ? o->title
					 : page->name,
		.zone = view_zone(s, page),
		.url = statuspages_url(s, page),
		.japanese = (page->language >= 0 ? page->language
				    : o          ? o->language
						 : 0) == 1,
		.standalone = statuspages_preview(s, &page->id) != NULL,
		.now_wall_ms = clock_wall_ms()};
}

void view_take(const struct shown *page, struct view *out)
{
	struct coordinator *c = page->all->coordinator;
	const struct status_component *component = page->page->components.item;
	bool blind = verdicts_is_blind(c->verdicts);

	view_begin(page->all, page->page, out);
	out->past = page->past;
	out->n = page->page->components.n;
	for (size_t i = 0; i < out->n; i++) {
		struct view_component *one = &out->component[i];
		one->name = component[i].name;
		one->group = component[i].group;
		one->has_graph = component[i].show_response_time;
		judge(c, page->past, i, blind, one);
		bring_up_to_date(out, i, one);
	}
	out->worst = view_worst(out);
	take_maintenances(c->registry, out);
}

void view_clear(struct view *v)
{
	free(v->url);
	free(v->series);
}
