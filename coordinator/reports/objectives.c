// SPDX-License-Identifier: MIT
/*
 * A count gathers the monitors that objectives cover, and adds each to its objectives, a few in one
 * step. Between two counts there is a pause of LOOK_MS, or longer where counting takes long: it
 * gets a hundredth of a processor at most.
 */
#include "coordinator/reports/objectives_internal.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/calendar/month.h"
#include "coordinator/coordinator.h"
#include "coordinator/verdicts/verdicts.h"
#include "coordinator/registry/organizations/past.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/grow.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"

#include <stdlib.h>

#define LOOK_MS    10000
#define PAUSE_PART 100 /* the pause is so many times as long as the count */
#define AT_ONCE    20  /* monitors in one step */

/* ---- standings */

static struct standing *standing_of(const struct objectives *os, const struct id *objective)
{
	struct standing *s;

	HASH_FIND(hh, os->standings, objective, sizeof(*objective), s);
	return s;
}

static struct standing *make_standing(struct objectives *os, const struct id *objective)
{
	struct standing *s = standing_of(os, objective);

	if (s)
		return s;
	s = mem_alloc(sizeof(*s));
	s->objective = *objective;
	HASH_ADD(hh, os->standings, objective, sizeof(s->objective), s);
	return s;
}

static void drop_standing(struct objectives *os, struct standing *s)
{
	if (os->gathering == s)
		os->gathering = s->hh.next;
	HASH_DEL(os->standings, s);
	free(s);
}

/* Nothing is known, and nothing is followed, while there are no objectives. */
static void forget_all(struct objectives *os)
{
	struct standing *s, *s_next;
	struct timeline *t, *t_next;

	HASH_ITER (hh, os->standings, s, s_next)
		drop_standing(os, s);
	HASH_ITER (hh, os->timelines, t, t_next)
		objectives_drop_timeline(&os->timelines, t);
	HASH_ITER (hh, os->formers, t, t_next)
		objectives_drop_timeline(&os->formers, t);
	os->formers_state = FORMERS_UNKNOWN;
	os->last_former = (struct id){0};
}

/* ---- one count */

static struct objective_period period_of(struct objectives *os, const struct objective *o)
{
	struct registry *r = os->c->registry;
	const char *zone = registry_time_zone(r, o->about.organization);
	struct window month = {0};

	if (o->period != RANGE_MONTH)
		return (struct objective_period){
			.from_s = os->now_s - (o->period == RANGE_28_DAYS ? 28 : 30) * DAY_S,
			.now_s = os->now_s};
	if (!month_around(zone, os->now_s * 1000, &month))
		ensure(month_around("UTC", os->now_s * 1000, &month));
	return (struct objective_period){.from_s = month.from_wall_ms / 1000,
		.now_s = os->now_s,
		.to_s = month.to_wall_ms / 1000};
}

static bool has_covered(const struct objective *o, struct tenure_walk w)
{
	while (tenure_next(&w))
		if (coverage_has(&o->about, &w.as))
			return true;
	return false;
}

/* Adds the tenures of W that O covers; os->spans has the ledger. */
static void add_covered(struct objectives *os, const struct objective *o, struct standing *s,
	struct tenure_walk w, bool checked)
{
	bool covered_now = false;

	os->covered_spans.n = 0;
	while (tenure_next(&w)) {
		if (!coverage_has(&o->about, &w.as))
			continue;
		ledger_cut(&os->covered_spans, &os->spans, &w);
		covered_now = w.lasts;
	}
	enum objective_member present = checked ? MEMBER_CHECKED : MEMBER_PAUSED;
	objective_add(&s->next.sums, os->covered_spans.span, os->covered_spans.n, &s->next.period,
		covered_now ? present : MEMBER_RETIRED);
	s->next.monitors += covered_now;
}

/* Adds M, whose timeline is T, to the objectives that cover it or have covered it. */
static void look(
	struct objectives *os, const struct former_monitor *m, struct timeline *t, bool checked)
{
	struct registry *r = os->c->registry;
	const struct tenure_walk tenures = {.of = m,
		.id = t->monitor,
		.from_s = os->now_s - HORIZON_S,
		.to_s = os->now_s,
		.ongoing = true};
	bool ready = false;

	OBJECTS_FOREACH_OF (r, &objective_type, m->organization, struct objective, o) {
		struct standing *s = standing_of(os, &o->id);
		if (!s || !has_covered(o, tenures))
			continue;
		if (!t->known) {
			if (t->count != os->count)
				objectives_miss(os, &t->monitor);
			t->count = os->count;
			s->next.unknown++;
			continue;
		}
		if (!ready) {
			timeline_trim(t, os->now_s - HORIZON_S);
			timeline_spans(t, os->now_s, &os->spans);
			for (struct tenure_walk w = tenures; tenure_next(&w);)
				ledger_exclude(&os->spans, r, &w);
			t->count = os->count;
			ready = true;
		}
		add_covered(os, o, s, tenures, checked);
	}
}

static void look_at_former(struct objectives *os, struct timeline *t)
{
	struct former_monitor *f = t->former;
	const char *name = past_name_at(os->c->registry, f->organization, f->removed_wall_ms);

	if (name != f->organization) /* its organization was renamed since it was read */
		mem_set(&f->organization, name);
	if (f->removed_wall_ms / 1000 < os->now_s - HORIZON_S)
		objectives_drop_timeline(&os->formers, t);
	else if (t->count != os->count) /* else it was removed during this count */
		look(os, f, t, false);
}

/* While the ledgers of some monitors are not known, an objective that was counted before goes on
 * without them: they are new to it. The first count of an objective has to be whole. */
static void finish(struct objectives *os)
{
	struct registry *r = os->c->registry;

	OBJECTS_FOREACH (r, &objective_type, struct objective, o) {
		struct standing *s = standing_of(os, &o->id);
		if (!s || (s->next.unknown > 0 && !s->counted))
			continue;
		const struct standing before = *s;
		s->counted = true;
		s->revised = false;
		s->at_wall_s = os->now_s;
		s->monitors = s->next.monitors;
		s->period = s->next.period;
		s->sums = s->next.sums;
		objective_judge(os, o, s, &before);
	}
	os->counts = false;
	if (os->n_missing > 0) {
		objectives_read(os);
		return;
	}
	int64_t pause_ms = os->work.total_us * PAUSE_PART / 1000;
	tick_set(&os->timer, os->again ? 0 : pause_ms > LOOK_MS ? pause_ms : LOOK_MS);
}

/* Several objectives may cover a monitor; it is gathered once. */
static void gather(void *arg, const struct registered *entry)
{
	struct objectives *os = arg;
	struct timeline *t = objectives_timeline(&os->timelines, &entry->m.id);

	if (t->gathered == os->count)
		return;
	t->gathered = os->count;
	os->covered = mem_grow(
		os->covered, os->n_covered, &os->room_covered, AT_ONCE, sizeof(*os->covered));
	os->covered[os->n_covered++] = entry->m.id;
}

/* No index leads to the monitors that an objective has covered before they were changed. */
static void gather_changed(struct objectives *os)
{
	for (const struct registered *e = NULL; (e = tenures_next_monitor(os->c->registry, e));) {
		const struct tenure *tenure = e->tenures.item;
		if (tenure[e->tenures.n - 1].until_wall_ms / 1000 > os->now_s - HORIZON_S)
			gather(os, e);
	}
}

static bool step(void *arg)
{
	struct objectives *os = arg;
	struct registry *r = os->c->registry;

	for (int i = 0; i < AT_ONCE && os->n_covered > 0; i++) {
		const struct registered *entry = registry_monitor(r, &os->covered[--os->n_covered]);
		if (!entry)
			continue;
		struct former_monitor m = former_of(entry);
		look(os, &m, objectives_timeline(&os->timelines, &entry->m.id),
			registry_is_checked(entry));
	}
	if (os->n_covered > 0)
		return true;
	if (os->gathering) {
		const struct objective *o =
			objects_get(r, &objective_type, &os->gathering->objective);
		os->gathering = os->gathering->hh.next;
		if (o)
			coverage_each(r, &o->about, gather, os);
		return true;
	}
	for (int i = 0; i < AT_ONCE && os->former; i++) {
		struct timeline *t = os->former;
		os->former = t->hh.next;
		look_at_former(os, t);
	}
	if (os->former)
		return true;
	finish(os);
	return false;
}

static void begin(void *arg)
{
	struct objectives *os = arg;
	struct registry *r = os->c->registry;

	os->again = false;
	if (!objects_next(r, &objective_type, NULL)) {
		forget_all(os);
		return;
	}
	if (os->formers_state != FORMERS_KNOWN) {
		objectives_read(os);
		return;
	}
	os->now_s = clock_wall_ms() / 1000;
	os->former = os->formers;
	os->count++;
	os->counts = true;
	os->work = (struct stopwatch){0};
	OBJECTS_FOREACH (r, &objective_type, struct objective, o) {
		struct standing *s = make_standing(os, &o->id);
		memset(&s->next, 0, sizeof(s->next));
		s->next.period = period_of(os, o);
	}
	os->gathering = os->standings;
	gather_changed(os);
	task_start(&os->task, os->c->loop, step, os);
	os->task.watch = &os->work;
}

void objectives_count(struct objectives *os)
{
	os->again = true;
	if (!os->counts && !os->reads)
		timer_set(&os->timer, 0);
}

/* ---- what the others tell */

static void on_objective(struct objectives *os, const struct objective *o)
{
	struct standing *s = standing_of(os, &o->id);

	if (s) {
		s->counted = false;
		s->revised = true;
		s->next.unknown++; /* what the running count has so far is of no use */
	}
	objectives_count(os);
}

static void on_registry(void *arg, enum registry_change change, void *object)
{
	struct objectives *os = arg;

	if (change == CHANGED_OBJECTIVE) {
		on_objective(os, object);
	} else if (change == REMOVED_OBJECTIVE) {
		const struct objective *o = object;
		struct standing *s = standing_of(os, &o->id);
		alerts_withdraw(os->c->alerts, ALERT_OBJECTIVE, &o->id, CLOSED_OBJECTIVE_REMOVED);
		if (s)
			drop_standing(os, s);
		objectives_count(os);
	} else if (change == REMOVED_MONITOR) {
		objectives_lose(os, object);
	}
}

static void on_ledger(void *arg, const struct id *monitor, int64_t from_s, enum ledger_state state)
{
	struct objectives *os = arg;
	struct timeline *t = NULL;

	if (monitor) {
		HASH_FIND(hh, os->timelines, monitor, sizeof(*monitor), t);
		if (t)
			timeline_add(t, from_s, state);
		return;
	}
	for (t = os->timelines; t; t = t->hh.next)
		timeline_add(t, from_s, state);
}

/* ---- start and end */

static void restore(void *arg, const struct alert *alert)
{
	struct objectives *os = arg;
	const struct id id = alert->objective.id;

	if (!objects_get(os->c->registry, &objective_type, &id)) {
		alerts_withdraw(os->c->alerts, alert->kind, &id, CLOSED_OBJECTIVE_REMOVED);
		return;
	}
	struct standing *s = make_standing(os, &id);
	s->slot = (struct alert_slot){.open = true, .severity = alert->severity};
	s->exhausted = alert->objective.exhausted;
	s->at_wall_s = alert->opened_wall_ms / 1000;
}

struct objectives *objectives_new(struct coordinator *c)
{
	struct objectives *os = mem_alloc(sizeof(*os));

	os->c = c;
	timer_init(&os->timer, c->loop, begin, os);
	/* The earlier run has judged the downtime until now. */
	OBJECTS_FOREACH (c->registry, &objective_type, const struct objective, o)
		make_standing(os, &o->id)->at_wall_s = clock_wall_ms() / 1000;
	alerts_each_lasting(c->alerts, SUBJECT_OBJECTIVE, restore, os);
	registry_listen(c->registry, on_registry, os);
	verdicts_set_ledger_listener(c->verdicts, on_ledger, os);
	objectives_count(os);
	return os;
}

void objectives_free(struct objectives *os)
{
	if (!os)
		return;
	verdicts_set_ledger_listener(os->c->verdicts, NULL, NULL);
	task_stop(&os->task);
	timer_clear(&os->timer);
	forget_all(os);
	ledger_clear(&os->spans);
	ledger_clear(&os->covered_spans);
	ledger_clear(&os->reading);
	free(os->covered);
	free(os->missing);
	free(os);
}
