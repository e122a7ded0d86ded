// SPDX-License-Identifier: MIT
/*
 * Who a monitor's parents are. They are named as people name monitors, by id, external_id or name,
 * within the organization; one that is removed later is no parent any more, and holds nothing back.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"
#include "proto/base/nearest.h"
#include "coordinator/registry/names.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const struct registered *registry_parent(
	struct registry *r, const struct monitor *m, const char *text)
{
	return registry_monitor_find(r, m->organization, text);
}

/* ---- what a plan makes of them */

/* A walk up from the monitor FROM. */
struct climb {
	struct registry *r;
	struct mark *marks;
	const struct monitor *from;
	const struct monitor *seen[ANCESTORS_MAX];
	int n_seen;
	bool too_many;
	char circle[240]; /* "a needs b, which needs a"; "": none found */
};

/* As it will be after the plan. */
static const struct monitor *resolve(
	const struct climb *c, const struct monitor *m, const char *text)
{
	const struct plan_item *item = plan_marked(c->marks, 'i', NULL, text);
	const struct registered *entry;
	char id[ID_TEXT_SIZE];

	if (!item)
		item = plan_marked(c->marks, 'e', m->organization, text);
	if (!item)
		item = plan_marked(c->marks, 'n', m->organization, text);
	if (item)
		return strcmp(item->m.organization, m->organization) == 0 ? &item->m : NULL;
	entry = registry_parent(c->r, m, text);
	if (entry && plan_marked(c->marks, 'r', NULL, id_format(&entry->m.id, id)))
		return NULL;
	item = entry ? plan_marked(c->marks, 'i', NULL, id_format(&entry->m.id, id)) : NULL;
	if (!item)
		return entry ? &entry->m : NULL;
	return name_same(item->m.name, text) ? &item->m : NULL; /* else the plan renames it */
}

static bool was_seen(struct climb *c, const struct monitor *m)
{
	for (int i = 0; i < c->n_seen; i++)
		if (id_equal(&c->seen[i]->id, &m->id))
			return true;
	c->too_many = c->too_many || c->n_seen == ANCESTORS_MAX;
	if (!c->too_many)
		c->seen[c->n_seen++] = m;
	return c->too_many;
}

/* Depth is bounded: nobody is climbed twice. WAY: the sentence so far. */
static void climb(struct climb *c, const struct monitor *m, const char *way)
{
	for (size_t i = 0; i < m->parents.n && !c->circle[0]; i++) {
		const struct monitor *parent = resolve(c, m, m->parents.item[i]);
		char further[sizeof(c->circle)];
		if (!parent)
			continue;
		snprintf(further, sizeof(further), "%.150s%s '%.48s'", way,
			m == c->from ? " needs" : ", which needs", parent->name);
		if (id_equal(&parent->id, &c->from->id))
			memcpy(c->circle, further, sizeof(further));
		else if (!was_seen(c, parent))
			climb(c, parent, further);
	}
}

static void check_known(
	const struct climb *c, const struct monitor *m, const char *base, struct problems *p)
{
	char path[REGISTRY_PATH_BYTES], member[32], hint[HINT_SIZE];
	const char *near;

	for (size_t i = 0; i < m->parents.n; i++) {
		if (resolve(c, m, m->parents.item[i]))
			continue;
		snprintf(member, sizeof(member), "parents[%zu]", i);
		registry_path(path, base, member);
		near = p->n < PROBLEMS_MAX ? registry_nearest(c->r, STORE_MONITOR,
						     m->parents.item[i], m->organization)
					   : NULL;
		problems_add(p, path,
			"no monitor of organization '%s' is called '%.128s'%s; accepted: the "
			"name, external_id or id of one that is registered, or in the same request",
			m->organization, m->parents.item[i], nearest_hint(near, hint));
	}
}

void registry_check_parents(struct registry *r, const struct monitor *m, struct mark *marks,
	const char *base, struct problems *p)
{
	struct climb c = {.r = r, .marks = marks, .from = m};
	char path[REGISTRY_PATH_BYTES], way[64];

	if (m->parents.n == 0)
		return;
	registry_path(path, base, "parents");
	check_known(&c, m, base, p);
	snprintf(way, sizeof(way), "'%.48s'", m->name);
	climb(&c, m, way);
	if (c.circle[0])
		problems_add(p, path, "a circle: %s", c.circle);
	else if (c.too_many)
		problems_add(p, path,
			"more than %d parents, their parents included; accepted: at most %d",
			ANCESTORS_MAX, ANCESTORS_MAX);
}

/* ---- renames */

/* How many monitors name a parent by this text. In a plan's table N may be negative. */
struct dependents {
	char parent[ORGANIZATION_MAX_BYTES + 1 + NAME_MAX_BYTES + 1]; /* behind the organization */
	int n;
	UT_hash_handle hh;
};

static struct dependents *dependents_find(
	struct dependents *all, const struct monitor *m, const char *parent, char key[])
{
	struct dependents *found;

	snprintf(key, sizeof(found->parent), "%s\n%s", m->organization, parent);
	HASH_FIND_STR(all, key, found);
	return found;
}

void dependents_change(struct dependents **all, const struct monitor *m, int sign)
{
	char key[sizeof((*all)->parent)];

	for (size_t i = 0; i < m->parents.n; i++) {
		struct dependents *d = dependents_find(*all, m, m->parents.item[i], key);
		if (!d) {
			d = mem_alloc(sizeof(*d));
			memcpy(d->parent, key, sizeof(key));
			HASH_ADD_STR(*all, parent, d);
		}
		d->n += sign;
		if (d->n == 0) {
			HASH_DEL(*all, d);
			free(d);
		}
	}
}

void dependents_clear(struct dependents **all)
{
	struct dependents *d, *next;

	HASH_ITER (hh, *all, d, next) {
		HASH_DEL(*all, d);
		free(d);
	}
}

/* One that names PARENT, and that the plan does not change. */
static const char *name_of_dependent(
	struct registry *r, struct mark *marks, const struct monitor *m, const char *parent)
{
	char id[ID_TEXT_SIZE];

	for (const struct reference *at = references_first(r, REFERENT_PARENT, parent); at;
		at = at->next)
		if (strcmp(at->entry->m.organization, m->organization) == 0 &&
			!plan_marked(marks, 'i', NULL, id_format(&at->entry->m.id, id)))
			return at->entry->m.name;
	return "another monitor";
}

/* Whoever names a monitor that is renamed has to name it anew: it would silently lose a parent. */
void registry_check_rename(struct registry *r, const struct monitor *m, struct dependents *changes,
	struct mark *marks, const char *base, struct problems *p)
{
	const struct registered *old = registry_monitor(r, &m->id);
	char path[REGISTRY_PATH_BYTES], key[sizeof(changes->parent)];
	const struct dependents *now, *change;

	if (!old || name_same(old->m.name, m->name))
		return;
	now = dependents_find(r->dependents, m, old->m.name, key);
	change = dependents_find(changes, m, old->m.name, key);
	if (!now || now->n + (change ? change->n : 0) <= 0)
		return;
	registry_path(path, base, "name");
	problems_add(p, path,
		"'%.64s' names this monitor as a parent, by its old name '%.64s'; change both in "
		"one request, or name parents by external_id",
		p->n < PROBLEMS_MAX ? name_of_dependent(r, marks, m, old->m.name) : "",
		old->m.name);
}
