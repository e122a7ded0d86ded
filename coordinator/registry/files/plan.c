// SPDX-License-Identifier: MIT
/*
 * Registering monitors: one path for POST, PUT and apply. A plan says for each input what would
 * happen (create, update, unchanged) and is rejected as a whole if one input is invalid; committing
 * it is one transaction.
 */
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/zones.h"

#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <utlist.h>

const char *const plan_kind_names[] = {"create", "update", "unchanged", "remove", NULL};

/*
 * A plan that is being built. It makes three passes over the inputs, since a rule may refer to
 * later ones. It starts over if the registry has changed between two steps.
 */
enum pass { PASS_READ, PASS_NOTE, PASS_PRUNE, PASS_CHECK, PASS_LEAVE, PASS_END };

struct planning {
	struct registry *r;
	const json_t *inputs;
	const struct id *id;
	const char *base_path;
	struct plan_source source;
	struct pruning pruning;
	enum pass pass;
	size_t at; /* the index of the next input in this pass */
	uint64_t generation;
	struct plan *plan;
	struct mark *marks;
	struct check_rates *loads;
	struct use *uses;
	struct use *seated; /* what organizations use before the plan; quota_check() fills it */
};

/* ---- rules over the whole plan */

static void base_path_of(char out[REGISTRY_PATH_BYTES], const char *base_path, size_t index)
{
	if (base_path[0])
		snprintf(out, REGISTRY_PATH_BYTES, "%s[%zu]", base_path, index);
	else
		out[0] = '\0';
}

static void check_unique(
	struct mark **marks, const struct plan_item *item, const char *base, struct problems *p)
{
	const struct monitor *m = &item->m;
	char path[REGISTRY_PATH_BYTES], id[ID_TEXT_SIZE];
	const struct plan_item *other;

	registry_path(path, base, "name");
	if (plan_mark(marks, 'n', m->name, item))
		problems_add(
			p, path, "'%s' is used by an earlier monitor of this request", m->name);
	else if ((other = plan_mark(marks, 'i', id_format(&m->id, id), item)) ||
		 (m->external_id && (other = plan_mark(marks, 'e', m->external_id, item))))
		problems_add(p, path, "'%s' refers to the same monitor as '%s' of this request",
			m->name, other->m.name);
}

/* A name or external_id that belongs to another monitor, unless that one is changed by the same
 * plan. */
static void check_taken(struct mark *marks, const struct plan_item *item,
	const struct registered *entry, const char *member, const char *base, struct problems *p)
{
	char path[REGISTRY_PATH_BYTES], id[ID_TEXT_SIZE];

	if (!entry || id_equal(&entry->m.id, &item->m.id) ||
		plan_marked(marks, 'i', NULL, id_format(&entry->m.id, id)) ||
		plan_marked(marks, 'r', NULL, id))
		return;
	registry_path(path, base, member);
	problems_add(p, path, "'%s' belongs to another monitor already: '%s' (%s)",
		member[0] == 'n' ? item->m.name : item->m.external_id, entry->m.name, id);
}

/* What the plan changes in the registry's tables: the checks of each host, and what organizations
 * use. */
static void count_monitor(struct planning *g, const struct monitor *m, int sign)
{
	check_rates_change(&g->loads, m, sign);
	uses_change_seated(g->r, &g->uses, m, sign);
}

static void note_changes(struct planning *g, const struct monitor *m)
{
	const struct registered *old = registry_monitor(g->r, &m->id);

	if (old)
		count_monitor(g, &old->m, -1);
	count_monitor(g, m, 1);
}

static void check_rename(
	struct planning *g, const struct monitor *m, const char *base, struct problems *p)
{
	const struct registered *old = registry_monitor(g->r, &m->id);
	char path[REGISTRY_PATH_BYTES];

	if (!old)
		return;
	bool same_name = name_same(old->m.name, m->name);

	registry_path(path, base, same_name ? "external_id" : "name");
	if (!same_name || !text_same(old->m.external_id, m->external_id))
		referrers_check_monitors(g->r, &old->m, FATE_RENAMED, g->marks, path, p);
}

static void check_item(
	struct planning *g, const struct plan_item *item, const char *base, struct problems *p)
{
	struct registry *r = g->r;
	const struct monitor *m = &item->m;

	check_taken(g->marks, item, registry_monitor_by_name(r, m->organization, m->name), "name",
		base, p);
	if (m->external_id)
		check_taken(g->marks, item,
			registry_monitor_by_external_id(r, m->organization, m->external_id),
			"external_id", base, p);
	if (item->kind != PLAN_UNCHANGED)
		check_rates_check(r, g->loads, m, base, p);
	if (item->kind != PLAN_UNCHANGED)
		quota_check(r, g->uses, &g->seated, m, base, p);
	registry_check_parents(r, m, g->marks, base, p);
	check_rename(g, m, base, p);
}

/* ---- one input */

/* A program that discovers monitors must not take over what people have registered. */
static void check_owner(
	struct planning *g, const struct registered *old, const char *base, struct problems *p)
{
	char path[REGISTRY_PATH_BYTES];

	if (!g->source.own_only || !old || prune_concerns(&g->source, &old->m))
		return;
	registry_path(path, base, "name");
	if (old->m.source)
		problems_add(p, path, "'%s' is registered already, by source %s", old->m.name,
			old->m.source);
	else
		problems_add(p, path, "'%s' is registered already, without a source", old->m.name);
}

static struct registered *match_existing(
	struct registry *r, const struct monitor *m, const struct id *id)
{
	struct registered *entry;

	if (id)
		return registry_monitor(r, id);
	if (m->external_id &&
		(entry = registry_monitor_by_external_id(r, m->organization, m->external_id)))
		return entry;
	entry = registry_monitor_by_name(r, m->organization, m->name);
	/* Another external_id under the same name is another monitor, and so a duplicate name. */
	if (entry && m->external_id && entry->m.external_id)
		return NULL;
	return entry;
}

static bool same_document(const struct monitor *a, const struct monitor *b)
{
	if (schema_identical(&monitor_schema, a, b))
		return true;
	json_t *x = monitor_encode(a, SCHEMA_WIRE | SCHEMA_FULL),
	       *y = monitor_encode(b, SCHEMA_WIRE | SCHEMA_FULL);
	bool same = json_equal(x, y);

	json_decref(x);
	json_decref(y);
	return same;
}

static bool same_electorate(const struct monitor *a, const struct monitor *b)
{
	if (a->quorum.seats != b->quorum.seats || a->quorum.domain != b->quorum.domain ||
		a->regions.n != b->regions.n || strcmp(a->organization, b->organization) != 0)
		return false;
	for (size_t i = 0; i < a->regions.n; i++) {
		if (strcmp(a->regions.item[i], b->regions.item[i]) != 0)
			return false;
	}
	return true;
}

/* A policy that was accepted once is not validated again, even if probes have left since. */
static bool same_policy(const struct monitor *a, const struct monitor *b)
{
	return same_electorate(a, b) && a->quorum.down.kind == b->quorum.down.kind &&
	       a->quorum.down.value == b->quorum.down.value &&
	       a->quorum.up.kind == b->quorum.up.kind && a->quorum.up.value == b->quorum.up.value;
}

/* Whether the monitor IN states its number of seats. One that was read with all its defaults, and
 * is sent back, does not. */
static bool states_seats(const json_t *in)
{
	const json_t *quorum = json_object_get(in, "quorum");

	return json_is_integer(json_object_get(quorum, "seats")) &&
	       !(json_object_get(in, "revision") && json_object_get(quorum, "domain"));
}

static void plan_domain(
	struct registry *r, const json_t *in, struct monitor *m, const struct registered *old)
{
	m->domain = old && same_electorate(m, &old->m) ? old->m.domain
						       : (int)registry_choose_domain(r, m);
	if (states_seats(in))
		registry_keep_stated_seats(m);
}

static bool has_same_destination(const struct monitor *a, const struct monitor *b)
{
	json_t *x = schema_marked_values(&monitor_schema, a, FIELD_DESTINATION),
	       *y = schema_marked_values(&monitor_schema, b, FIELD_DESTINATION);
	bool same = json_equal(x, y);

	json_decref(x);
	json_decref(y);
	return same;
}

/* Gives the parsed monitor its identity and revision. */
static void plan_identify(struct plan_item *item, const struct registered *old)
{
	struct monitor *m = &item->m;

	if (!old) {
		item->kind = PLAN_CREATE;
		m->id = id_new();
		m->revision = 1;
		return;
	}
	m->id = old->m.id;
	m->revision = old->m.revision;
	m->retargeted_wall_ms =
		has_same_destination(m, &old->m) ? old->m.retargeted_wall_ms : clock_wall_ms();
	item->kind = same_document(m, &old->m) ? PLAN_UNCHANGED : PLAN_UPDATE;
	if (item->kind == PLAN_UPDATE && !monitor_same_check(m, &old->m))
		m->revision++;
}

/* A stored name stays as it is, whatever its form; any other is normalized. */
static void normalize_name(
	struct registry *r, struct monitor *m, const char *base, struct problems *p)
{
	char **name = &m->name;
	char path[REGISTRY_PATH_BYTES], why[NAME_WHY_SIZE];
	char *form = registry_monitor_exactly(r, m->organization, *name) ? NULL : name_form(*name);

	registry_path(path, base, "name");
	if (form) {
		free(*name);
		*name = form;
	}
	if (!**name)
		problems_add(p, path, "is blank; accepted: visible text");
	/* The normalized name may be longer than the input. */
	else if (strlen(*name) > NAME_MAX_BYTES)
		problems_add(p, path, "'%s' is %zu bytes long; accepted: at most %d", *name,
			strlen(*name), NAME_MAX_BYTES);
	else if (!registry_monitor_exactly(r, m->organization, *name) &&
		 name_has_invisible(*name, why))
		problems_add(p, path, "'%s': %s", *name, why);
}

/* Adds the removal of the registered monitor M to the plan. */
static void plan_removal(struct planning *g, const struct monitor *m)
{
	static const struct plan_item removed;
	char id[ID_TEXT_SIZE];

	prune_add(&g->pruning, m);
	(void)plan_mark_text(&g->marks, 'r', "", id_format(&m->id, id), &removed);
	count_monitor(g, m, -1);
}

static void plan_input(struct planning *g, const json_t *in, const char *base,
	struct plan_item *item, struct problems *p)
{
	struct registry *r = g->r;
	const struct registered *old;
	const json_t *seats = json_object_get(json_object_get(in, "quorum"), "seats");
	char path[REGISTRY_PATH_BYTES];

	if (monitor_decode(in, SCHEMA_STRICT, base, &item->m, p) == -1)
		return;
	normalize_name(r, &item->m, base, p);
	registry_path(path, base, "organization");
	registry_check_organization(r, path, item->m.organization, p);
	registry_check_regions(r, &item->m, base, p);
	registry_check_secrets(r, &item->m, base, p);
	old = match_existing(r, &item->m, g->id);
	check_owner(g, old, base, p);
	/* A schedule that is stored already gets a warning instead, so that the monitor can still
	 * be changed and applied. */
	if (!old || strcmp(old->m.target, item->m.target) != 0 ||
		!text_same(old->m.expect->time_zone, item->m.expect->time_zone))
		zones_check_monitor(&item->m, base, p);
	mem_set(&item->m.source, g->source.name ? g->source.name : old ? old->m.source : NULL);
	/* Results, alerts and the ledger are stored by the id, so with a new id the past stays with
	 * the former organization. */
	if (old && strcmp(old->m.organization, item->m.organization) != 0) {
		plan_removal(g, &old->m);
		item->moved_from = old->m.id;
		old = NULL;
	}
	plan_domain(r, in, &item->m, old);
	plan_identify(item, old);
	if (!old || !same_policy(&item->m, &old->m))
		registry_check_policy(r, &item->m, seats && !json_is_null(seats), base, p);
	if (item->m.enabled && (!old || item->m.revision != old->m.revision))
		registry_judge(r, &item->m, base, p);
}

/* ---- the plan, step by step */

static void clear_planning(struct planning *g)
{
	plan_marks_clear(&g->marks);
	check_rates_clear(&g->loads);
	uses_clear(&g->uses);
	uses_clear(&g->seated);
	prune_clear(&g->pruning);
	if (g->plan)
		registry_plan_free(g->plan);
	g->plan = NULL;
}

static void restart_planning(struct planning *g)
{
	clear_planning(g);
	g->plan = mem_alloc(sizeof(*g->plan));
	g->plan->item = mem_array(json_array_size(g->inputs) + 1, sizeof(*g->plan->item));
	g->pass = PASS_READ;
	g->at = 0;
	g->generation = g->r->generation;
}

struct planning *registry_plan_begin(
	struct registry *r, const json_t *inputs, const struct id *id, const char *base_path)
{
	struct planning *g = mem_alloc(sizeof(*g));

	*g = (struct planning){.r = r, .inputs = inputs, .id = id, .base_path = base_path};
	restart_planning(g);
	return g;
}

void registry_plan_from(struct planning *g, const struct plan_source *source)
{
	g->source = *source;
}

/* Examines one registered monitor. Returns false after the last one. */
static bool prune_one(struct planning *g, struct problems *p)
{
	const struct registered *entry =
		registry_next_monitor_in(g->r, g->source.scope, &g->pruning.after);
	char id[ID_TEXT_SIZE];

	if (!entry) {
		prune_check(&g->pruning, &g->source, p);
		return false;
	}
	g->pruning.after = entry->m.id;
	if (!prune_concerns(&g->source, &entry->m))
		return true;
	g->pruning.seen++;
	if (!plan_marked(g->marks, 'i', NULL, id_format(&entry->m.id, id)))
		plan_removal(g, &entry->m);
	return true;
}

/* Checks the references to one monitor that is pruned or moved. Returns false after the last
 * one. */
static bool check_next_removal(struct planning *g, struct problems *p)
{
	enum referent_fate fate = g->id ? FATE_MOVED : FATE_REMOVED;
	const char *path = g->id ? "organization" : "prune";

	if (g->at < g->pruning.n) {
		const struct registered *old =
			registry_monitor(g->r, &g->pruning.item[g->at++].m.id);

		if (old)
			referrers_check_monitors(g->r, &old->m, fate, g->marks, path, p);
		return true;
	}
	/* A transaction may still change the other objects, so transaction_check() checks them. */
	if (!g->r->entered)
		referrers_check_objects(g->r, g->pruning.item, g->pruning.n, fate, path, p);
	g->pass = PASS_END;
	return false;
}

static void process_item(struct planning *g, struct problems *p)
{
	struct plan_item *item = &g->plan->item[g->at];
	char base[REGISTRY_PATH_BYTES];

	base_path_of(base, g->base_path, g->at);
	if (g->pass == PASS_READ) {
		plan_input(g, json_array_get(g->inputs, g->at), base, item, p);
		g->plan->n++;
	} else if (g->pass == PASS_NOTE) {
		check_unique(&g->marks, item, base, p);
		note_changes(g, &item->m);
	} else {
		check_item(g, item, base, p);
	}
}

bool registry_plan_step(struct planning *g, struct problems *p)
{
	if (g->generation != g->r->generation) {
		*p = (struct problems){0};
		restart_planning(g);
	}
	if (g->pass == PASS_LEAVE)
		return check_next_removal(g, p);
	if (g->pass == PASS_PRUNE) {
		if (!g->source.prune || !prune_one(g, p))
			g->pass++;
		return true;
	}
	if (g->at < json_array_size(g->inputs)) {
		process_item(g, p);
		g->at++;
		return true;
	}
	g->at = 0;
	g->pass++;
	if (g->pass == PASS_NOTE && p->total) /* the later passes need valid monitors */
		g->pass = PASS_END;
	return g->pass != PASS_END;
}

struct plan *registry_plan_end(struct planning *g)
{
	struct plan *plan = g->plan;

	g->plan = NULL;
	prune_append(&g->pruning, plan);
	plan->generation = g->generation;
	registry_planning_free(g);
	return plan;
}

void registry_planning_free(struct planning *g)
{
	clear_planning(g);
	free(g);
}

int registry_plan(struct registry *r, const json_t *inputs, const struct id *id,
	const char *base_path, struct plan **out, struct problems *p)
{
	struct planning *g = registry_plan_begin(r, inputs, id, base_path);

	while (registry_plan_step(g, p))
		;
	if (p->total) {
		registry_planning_free(g);
		return -1;
	}
	*out = registry_plan_end(g);
	return 0;
}

bool registry_plan_is_current(const struct registry *r, const struct plan *plan)
{
	return plan->generation == r->generation;
}

void registry_plan_empty(struct plan_item *item)
{
	if (!item->empty)
		monitor_clear(&item->m);
	item->empty = true;
	tenure_free(item->ended);
	item->ended = NULL;
	if (item->mute)
		object_free(&mute_type, item->mute);
	item->mute = NULL;
}

void registry_plan_free(struct plan *plan)
{
	for (size_t i = 0; i < plan->n; i++)
		registry_plan_empty(&plan->item[i]);
	free(plan->item);
	free(plan);
}
