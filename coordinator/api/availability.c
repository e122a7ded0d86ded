// SPDX-License-Identifier: MIT
/*
 * The availability in a period. The ledgers of the monitors are read one after the other, so that
 * neither the store nor the loop is held; then those of monitors that were removed, since the
 * period was theirs, too. Each second counts for the service and the labels that its monitor had
 * then (registry/reporting/former.h). core/availability/ledger.c counts.
 */
#include "coordinator/api/availability.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/api/ledger.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/organizations/last_settings.h"
#include "coordinator/reports/corrections.h"
#include "coordinator/reports/excluded.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>

const char *const availability_by_names[] = {"service", "label", "monitor", "objective", NULL};
enum by { BY_SERVICE, BY_LABEL, BY_MONITOR, BY_OBJECTIVE };

#define FORMER_AT_ONCE 200

/* Monitors that have one figure together. */
struct group {
	UT_hash_handle hh;
	char *organization, *name; /* name NULL: monitors without a service, or without labels */
	int64_t removed_wall_ms;   /* of a single monitor; 0: it is still there */
	enum by by;
	int64_t monitors;
	int64_t target;          /* of an objective, in thousandths of a percent */
	char *title;             /* of an objective; may be NULL */
	struct id first, latest; /* the oldest of its monitors, and the one that was added last */
	struct availability sum;
	struct availability corrected; /* in a sealed month: with the later exclusions, too */
	json_t *corrections;           /* see corrections_find() */
	char key[];                    /* "BY\nORGANIZATION\nNAME\nREMOVED" */
};

struct availability_report {
	struct listing listing;
	struct ledger_reading reading; /* of the monitor listing.last */
	struct report_period period;
	const char *month; /* borrowed from the request; NULL: the period was given otherwise */
	enum by by;
	/* gets monitors and objectives; NULL: the groups are the response */
	struct availability_reader *reader;
	char *organization; /* NULL: all that the caller sees */
	struct group *groups, *next;
	/* The registered monitors that were added, by id; one may be removed meanwhile. */
	json_t *counted;

	/* Monitors that were removed: those of the last answer of the store, the one that is looked
	 * at, and its id. */
	json_t *formers;
	size_t next_former;
	struct former_monitor former;
	struct id former_id;
};

static const struct sealed_month *seal_of(
	const struct availability_report *p, const char *organization)
{
	return p->month ? seal_find(p->listing.r->coordinator->registry, organization, p->month)
			: NULL;
}

static const char *zone_of(const struct availability_report *p, const char *organization)
{
	const struct sealed_month *seal = seal_of(p, organization);

	return seal ? seal->time_zone
		    : last_settings_time_zone(p->listing.r->coordinator->registry, organization);
}

/* The part of the period that is over. */
static void period(const struct availability_report *p, const char *organization, int64_t *from_s,
	int64_t *to_s)
{
	report_period_bounds(&p->period, zone_of(p, organization), from_s, to_s);
}

/* ---- groups */

/* What one tenure of a monitor adds to its groups. */
struct portion {
	const struct monitor *as;
	int64_t removed_wall_ms; /* 0: not within the period */
	struct availability time, corrected;
	json_t *corrections; /* NULL: the month is not sealed */
};

static struct group *add_to(
	struct availability_report *p, enum by by, const char *name, const struct portion *s)
{
	const struct monitor *m = s->as;
	int64_t removed_wall_ms = by == BY_MONITOR ? s->removed_wall_ms : 0;
	char *key = mem_printf("%d\n%s\n%s\n%lld", by, m->organization, name ? name : "\n",
		(long long)removed_wall_ms);
	struct group *g;

	HASH_FIND_STR(p->groups, key, g);
	if (!g) {
		g = mem_alloc(sizeof(*g) + strlen(key) + 1);
		memcpy(g->key, key, strlen(key) + 1);
		g->organization = mem_strdup(m->organization);
		g->name = mem_strdup(name);
		g->removed_wall_ms = removed_wall_ms;
		g->by = by;
		g->first = m->id;
		g->corrections = s->corrections ? json_object() : NULL;
		HASH_ADD_STR(p->groups, key, g);
	}
	free(key);
	if (id_compare(&m->id, &g->first) < 0)
		g->first = m->id;
	g->monitors += !id_equal(&g->latest, &m->id);
	g->latest = m->id;
	for (int state = 0; state < LEDGER_STATE_COUNT; state++) {
		g->sum.seconds[state] += s->time.seconds[state];
		g->corrected.seconds[state] += s->corrected.seconds[state];
	}
	if (s->corrections)
		corrections_add(g->corrections, s->corrections);
	return g;
}

/* VALUE, which a label of AS has or had, as the caller may see it. The caller frees it. */
static char *label_value(const struct api_request *r, const struct monitor *as, const char *value)
{
	if (!api_hides_keys(r))
		return mem_strdup(value);
	const struct registered *entry = registry_monitor(r->coordinator->registry, &as->id);
	char *hidden = entry && entry->m.labels.item == as->labels.item
			       ? shown_writing(r->coordinator->registry, &entry->m, value)
			       : shown_former_name(value);

	return hidden ? hidden : mem_strdup(value);
}

static void add_labels(struct availability_report *p, const struct portion *s)
{
	const struct pairs *labels = &s->as->labels;

	for (size_t i = 0; i < labels->n; i++) {
		char *value = label_value(p->listing.r, s->as, labels->item[i].value),
		     *name = mem_printf("%s=%s", labels->item[i].name, value);
		add_to(p, BY_LABEL, name, s);
		free(value);
		free(name);
	}
	if (labels->n == 0)
		add_to(p, BY_LABEL, NULL, s);
}

struct objective_portion {
	struct availability_report *report;
	const struct portion *portion;
};

static void add_objective(void *arg, const struct objective *o)
{
	const struct objective_portion *of = arg;

	if (!coverage_has(&o->about, of->portion->as))
		return;
	struct group *g = add_to(of->report, BY_OBJECTIVE, o->name, of->portion);

	g->target = objective_target(o);
	mem_set(&g->title, o->title);
}

static void add_objectives(
	struct availability_report *p, const struct portion *s, const struct sealed_month *seal)
{
	struct objective_portion of = {p, s};

	if (!seal || !seal->has_objectives) {
		last_settings_each_objective(p->listing.r->coordinator->registry,
			s->as->organization, add_objective, &of);
		return;
	}
	for (size_t i = 0; i < seal->objectives.n; i++) {
		struct objective o = ((const struct objective *)seal->objectives.item)[i];

		o.about.organization = seal->organization;
		add_objective(&of, &o);
	}
}

/* A monitor has one line, with the name that it had at the end of the period. The caller frees
 * it. */
static char *last_name(const struct api_request *r, struct tenure_walk w)
{
	const char *name = NULL;
	bool is_present = false;

	while (tenure_next(&w)) {
		name = w.as.name;
		is_present = name == w.of->name && !w.of->removed_wall_ms;
	}
	char *hidden = name && !is_present && api_hides_keys(r) ? shown_former_name(name) : NULL;

	return hidden ? hidden : mem_strdup(name);
}

/* The figures of the tenure that W is at, with the exclusions that have been applied. */
static struct availability count(struct availability_report *p, const struct tenure_walk *w)
{
	struct availability out = {};

	report_period_add(&p->period, zone_of(p, w->as.organization), &out, p->reading.span,
		p->reading.n, (struct window){w->begin_s * 1000, w->end_s * 1000});
	return out;
}

/* Applies the exclusions that SEAL lacks one by one, so that each has a figure of its own. */
static void correct(struct availability_report *p, const struct tenure_walk *w,
	const struct sealed_month *seal, struct portion *s)
{
	struct registry *registry = p->listing.r->coordinator->registry;

	s->corrections = corrections_find(registry, seal, w, caller_scope(p->listing.r));
	s->corrected = s->time;
	json_t *list = corrections_list(s->corrections), *correction;
	size_t i;

	json_array_foreach (list, i, correction) {
		const struct availability before = s->corrected;

		ledger_exclude_one(&p->reading,
			objects_find(registry, &exclusion_type, nullptr,
				member_text(correction, "exclusion")),
			w);
		s->corrected = count(p, w);
		correction_note_effect(correction, &before, &s->corrected);
	}
	json_decref(list);
}

/* When the monitor was created. Its ledger begins earlier if the clock was set back afterwards. */
static int64_t creation_s(const struct id *id, const struct ledger_reading *ledger)
{
	int64_t at_s = id_wall_ms(id) / 1000;

	return ledger->n > 0 && ledger->span[0].from_s < at_s ? ledger->span[0].from_s : at_s;
}

/* Nothing that has happened to M after the period may have an effect here. */
static void add_monitor(
	struct availability_report *p, const struct id *id, const struct former_monitor *m)
{
	const struct api_request *r = p->listing.r;
	const struct sealed_month *seal = seal_of(p, m->organization);
	struct tenure_walk w = {.of = m, .id = *id};

	period(p, m->organization, &w.from_s, &w.to_s);
	w.ongoing = w.to_s >= p->reading.now_s;
	bool later = !w.ongoing && id_wall_ms(id) / 1000 >= w.to_s;
	int64_t removed_wall_ms =
		w.ongoing || m->removed_wall_ms / 1000 < w.to_s ? m->removed_wall_ms : 0;
	int64_t created_s = creation_s(id, &p->reading);

	if (p->reading.n == 0 && (later || removed_wall_ms))
		return;
	char *name = last_name(r, w);

	if (created_s > w.from_s && (!seal || seal->since_creation))
		w.from_s = created_s;
	while (tenure_next(&w)) {
		struct portion s = {.as = &w.as, .removed_wall_ms = removed_wall_ms};

		if (p->reader)
			excluded_note(p->reader->exclusions, r->coordinator->registry, &p->reading,
				&w, seal, caller_scope(r));
		ledger_exclude_sealed(&p->reading, r->coordinator->registry, &w, seal);
		s.time = count(p, &w);
		if (seal)
			correct(p, &w, seal, &s);
		if (p->by == BY_LABEL)
			add_labels(p, &s);
		else if (p->by != BY_OBJECTIVE)
			add_to(p, p->by, p->by == BY_SERVICE ? w.as.service : name, &s);
		if (p->by == BY_OBJECTIVE || p->reader)
			add_objectives(p, &s, seal);
		json_decref(s.corrections);
	}
	free(name);
}

/* The order does not depend on which monitors have been removed since. */
static int by_age(const struct group *a, const struct group *b)
{
	int order = id_compare(&a->first, &b->first);

	return order ? order : strcmp(a->key, b->key);
}

/* ---- the list */

static json_t *seconds_json(const struct availability *a)
{
	json_t *out = json_object();

	for (int state = 0; state < LEDGER_STATE_COUNT; state++)
		json_object_set_new(
			out, ledger_state_names[state], json_integer(a->seconds[state]));
	json_object_set_new(out, ledger_state_names[LEDGER_DOWN],
		json_integer(a->seconds[LEDGER_DOWN] + a->seconds[LEDGER_DOWN_UNSEEN]));
	return out;
}

static json_t *seal_json(const struct sealed_month *seal, const struct group *g)
{
	json_t *corrected =
		json_object_size(g->corrections) == 0
			? NULL
			: json_pack("{s:o, s:o, s:o}", "available",
				  json_percent(availability_share(&g->corrected)), "observed",
				  json_percent(availability_observed(&g->corrected)), "seconds",
				  seconds_json(&g->corrected));

	return json_pack("{s:o, s:o?, s:o}", "at", json_time(seal->created_wall_ms), "corrected",
		corrected, "corrections", corrections_describe(g->corrections, g->sum));
}

static json_t *group_json(const struct availability_report *p, const struct group *g)
{
	const struct sealed_month *seal = seal_of(p, g->organization);
	char id[ID_TEXT_SIZE];
	int64_t from_s, to_s;

	period(p, g->organization, &from_s, &to_s);
	json_t *out = json_pack("{s:s, s:s?, s:o, s:I, s:s, s:s*, s:o, s:o, s:o, s:o, s:o}",
		"organization", g->organization, "name", g->name, "removed_at",
		g->removed_wall_ms ? json_time(g->removed_wall_ms) : json_null(), "monitors",
		(json_int_t)g->monitors, "time_zone", zone_of(p, g->organization), "hours",
		p->period.hours_text, "from", json_time(from_s * 1000), "to",
		json_time(to_s * 1000), "available", json_percent(availability_share(&g->sum)),
		"observed", json_percent(availability_observed(&g->sum)), "seconds",
		seconds_json(&g->sum));
	if (g->by == BY_MONITOR)
		json_set_text(out, "monitor_id", id_format(&g->first, id));
	if (g->by == BY_OBJECTIVE) {
		int64_t share = availability_share(&g->sum);

		if (g->title)
			json_set_text(out, "title", g->title);
		json_object_set_new(out, "target", json_percent(g->target));
		json_object_set_new(
			out, "met", share < 0 ? json_null() : json_boolean(share >= g->target));
	}
	if (seal)
		json_object_set_new(out, "seal", seal_json(seal, g));
	return out;
}

static bool next_group(struct listing *base)
{
	struct availability_report *p = (struct availability_report *)base;

	if (!p->next)
		return false;
	json_array_append_new(base->items, group_json(p, p->next));
	p->next = p->next->hh.next;
	return true;
}

static bool hand_over(void *arg)
{
	struct availability_report *p = arg;

	if (!p->next) {
		p->reader->done(p->reader);
		return false;
	}
	p->reader->take(p->reader, group_json(p, p->next));
	p->next = p->next->hh.next;
	return true;
}

static void clear(struct listing *base)
{
	struct availability_report *p = (struct availability_report *)base;
	struct group *g, *next;

	HASH_ITER (hh, p->groups, g, next) {
		HASH_DEL(p->groups, g);
		free(g->organization);
		free(g->name);
		free(g->title);
		json_decref(g->corrections);
		free(g);
	}
	if (p->reader)
		p->reader->free(p->reader);
	ledger_clear(&p->reading);
	report_period_clear(&p->period);
	free(p->organization);
	json_decref(p->counted);
	json_decref(p->formers);
	schema_clear(&former_monitor_schema, &p->former);
}

static bool wants(const struct availability_report *p, const char *organization)
{
	return registry_sees(caller_scope(p->listing.r), organization) &&
	       (!p->organization || strcmp(p->organization, organization) == 0);
}

/* ---- one former monitor after the other */

static void look_at_formers(struct availability_report *p);

static void take_formers(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct availability_report *p = arg;

	if (!require_rows(p->listing.r, list))
		return;
	json_decref(p->formers);
	p->formers = json_incref((json_t *)(uintptr_t)list);
	p->next_former = 0;
	look_at_formers(p);
}

/* Whether the report wants the monitor of ROW, and it was there in the period. */
static bool take_former(struct availability_report *p, const json_t *row)
{
	const json_t *document = json_object_get(row, "document");
	const char *id = json_string_value(json_object_get(row, "id"));
	int64_t from_s, to_s;

	if (id_parse(id, &p->former_id) == -1 || json_object_get(p->counted, id))
		return false;
	schema_clear(&former_monitor_schema, &p->former);
	if (former_decode(p->listing.r->coordinator->registry, document, &p->former) == -1 ||
		!wants(p, p->former.organization))
		return false;
	period(p, p->former.organization, &from_s, &to_s);
	if (p->former.removed_wall_ms / 1000 <= from_s)
		return false;
	ledger_read(&p->reading, &p->former_id, from_s, to_s);
	return true;
}

/* Begins to read the ledger of the next one that is wanted, and asks the store for more when all
 * were looked at. */
static void look_at_formers(struct availability_report *p)
{
	size_t n = json_array_size(p->formers);

	api_still_working(p->listing.r);
	while (p->next_former < n)
		if (take_former(p, json_array_get(p->formers, p->next_former++)))
			return;
	if (p->formers && n < FORMER_AT_ONCE) {
		HASH_SORT(p->groups, by_age);
		p->next = p->groups;
		if (p->reader)
			api_start_task(p->listing.r, &p->listing.task, hand_over, p);
		else
			listing_start(&p->listing, p->listing.r, next_group);
		return;
	}
	store_query_objects(p->listing.r->coordinator->store, STORE_FORMER, &p->former_id,
		FORMER_AT_ONCE, take_formers, p);
}

static void take_former_ledger(void *arg)
{
	struct availability_report *p = arg;

	add_monitor(p, &p->former_id, &p->former);
	look_at_formers(p);
}

/* ---- one monitor after the other */

/* Looks at the next monitor, and begins to read its ledger if it is wanted. */
static bool look(void *arg)
{
	struct availability_report *p = arg;
	struct listing *l = &p->listing;
	const struct registered *found = registry_next_monitor_in(l->r->coordinator->registry,
		p->organization ? p->organization : caller_scope(l->r), &l->last);
	int64_t from_s, to_s;

	if (!found) {
		p->reading.done = take_former_ledger;
		look_at_formers(p);
		return false;
	}
	l->last = found->m.id;
	if (!wants(p, found->m.organization))
		return true;
	period(p, found->m.organization, &from_s, &to_s);
	ledger_read(&p->reading, &found->m.id, from_s, to_s);
	return false;
}

/* The monitor may have been removed while its ledger was read. */
static void take_ledger(void *arg)
{
	struct availability_report *p = arg;
	struct coordinator *c = p->listing.r->coordinator;
	const struct registered *found = registry_monitor(c->registry, &p->listing.last);

	if (found) {
		struct former_monitor subject = former_of(found);
		char id[ID_TEXT_SIZE];

		json_object_set_new(p->counted, id_format(&found->m.id, id), json_true());
		add_monitor(p, &found->m.id, &subject);
	}
	api_start_task(p->listing.r, &p->listing.task, look, p);
}

static void start(struct api_request *r, const struct report_period *asked,
	const char *organization, enum by by, struct availability_reader *reader)
{
	struct availability_report *p = mem_alloc(sizeof(*p));

	p->listing.clear = clear;
	p->counted = json_object();
	p->period = *asked;
	p->month = api_query(r, "month");
	p->by = by;
	p->reader = reader;
	p->organization = mem_strdup(organization);
	p->reading = ledger_reading_for(&p->listing, r, asked->now_s, take_ledger);
	api_start_task(r, &p->listing.task, look, p);
}

void availability_read(struct api_request *r, const struct report_period *asked,
	const char *organization, struct availability_reader *reader)
{
	start(r, asked, organization, BY_MONITOR, reader);
}

static void handle_availability(struct api_request *r)
{
	const char *organization;
	struct report_period asked;
	int by;

	if (query_enum(r, "by", availability_by_names, &by) &&
		report_period_query(r, clock_wall_ms() / 1000, &asked) &&
		query_organization(r, &organization))
		start(r, &asked, organization, by < 0 ? BY_MONITOR : (enum by)by, NULL);
}

static const struct route routes[] = {
	{"GET", API_V1 "/reports/availability", "reportAvailability", ROLE_VIEWER,
		handle_availability, .by_organization = true,
		.query = REPORT_PERIOD_QUERY " organization by", .gives = "[availability]",
		.statuses = "503",
		.summary = "The availability in a period, in the time zone of each organization."},
	{0},
};
const struct api_resource availability_resource = {"monitors", routes};
