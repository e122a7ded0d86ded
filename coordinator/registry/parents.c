// SPDX-License-Identifier: MIT
/*
 * Resolves the parents of a monitor. They are named by id, external_id or name, within the
 * organization. Older versions let a parent be removed; its name then suppresses no alerts.
 */
#include "coordinator/registry/internal.h"
#include "proto/base/nearest.h"
#include "coordinator/registry/names/names.h"

#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>

const struct registered *registry_parent(
	struct registry *r, const struct monitor *m, const char *text)
{
	const struct registered *entry = registry_monitor_find(r, m->organization, text);

	/* A reference is stored as it was typed, and the shown name changes with the keys. */
	return entry && entry->key_shown && strstr(text, entry->m.shown->name) ? NULL : entry;
}

/* ---- parents as they would be after a plan */

/* A traversal of the ancestors of the monitor FROM. */
struct climb {
	struct registry *r;
	struct mark *marks;
	const struct monitor *from;
	const struct monitor *seen[ANCESTORS_MAX];
	int n_seen;
	bool too_many;
	char cycle[240]; /* "a needs b, which needs a"; "": none found */
};

/* The monitor of the plan that has TEXT as its external_id or name. */
static const struct plan_item *find_planned(
	struct mark *marks, const char *organization, const char *text)
{
	const struct plan_item *item = plan_marked(marks, 'e', organization, text);

	return item ? item : plan_marked(marks, 'n', organization, text);
}

/* TEXT without the prefix "ORGANIZATION/", if it has that of M. */
static const char *unqualified(const struct monitor *m, const char *text)
{
	size_t n = strlen(m->organization);

	return strncmp(text, m->organization, n) == 0 && text[n] == '/' ? text + n + 1 : text;
}

const struct monitor *registry_parent_after(
	struct registry *r, struct mark *marks, const struct monitor *m, const char *text)
{
	const struct plan_item *item = plan_marked(marks, 'i', NULL, text);
	const struct registered *entry = registry_parent(r, m, text);
	char id[ID_TEXT_SIZE];
	struct id named;

	if (!item)
		item = find_planned(marks, m->organization, text);
	if (item)
		return strcmp(item->m.organization, m->organization) == 0 ? &item->m : NULL;
	if (!entry || plan_marked(marks, 'r', NULL, id_format(&entry->m.id, id))) {
		item = find_planned(marks, m->organization, unqualified(m, text));
		return item ? &item->m : NULL;
	}
	item = plan_marked(marks, 'i', NULL, id);
	if (!item)
		return &entry->m;
	if (id_parse(text, &named) == 0 || name_same(item->m.name, text) ||
		name_same(item->m.name, unqualified(m, text)) ||
		text_same(item->m.external_id, unqualified(m, text)))
		return &item->m;
	return NULL; /* the plan renames it */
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

/* The depth is bounded, because no monitor is visited twice. WAY: the description of the path so
 * far. */
static void climb(struct climb *c, const struct monitor *m, const char *way)
{
	for (size_t i = 0; i < m->parents.n && !c->cycle[0]; i++) {
		const struct monitor *parent =
			registry_parent_after(c->r, c->marks, m, m->parents.item[i]);
		char further[sizeof(c->cycle)];
		if (!parent)
			continue;
		snprintf(further, sizeof(further), "%.150s%s '%.48s'", way,
			m == c->from ? " needs" : ", which needs", parent->name);
		if (id_equal(&parent->id, &c->from->id))
			memcpy(c->cycle, further, sizeof(further));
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
		if (registry_parent_after(c->r, c->marks, m, m->parents.item[i]))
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
	if (c.cycle[0])
		problems_add(p, path, "a circle: %s", c.cycle);
	else if (c.too_many)
		problems_add(p, path,
			"more than %d parents, their parents included; accepted: at most %d",
			ANCESTORS_MAX, ANCESTORS_MAX);
}
