// SPDX-License-Identifier: MIT
/*
 * The search for a monitor's ancestors records what it has depended on: each name that it has
 * resolved, and the id of each monitor that it has passed, even a paused or silent one. A change of
 * a monitor outdates those that depend on its id or on one of its new names.
 */
#include "coordinator/verdicts/ancestry.h"

#include "coordinator/registry/names/names.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The monitors that depend on one id or name. The key is a hash; a collision costs a search. */
struct dependents {
	uint64_t key;
	struct dependency *list;
	UT_hash_handle hh;
};

struct dependency {
	struct watched_monitor *child;
	struct dependents *on;
	struct dependency *prev, *next; /* on the same key */
	struct dependency *sibling;     /* of the same child */
};

/* ---- dependencies */

static uint64_t key_of_id(const struct id *id)
{
	return hash_bytes(id, sizeof(*id));
}

/* All texts by which registry_parent() can find one name have the same key. */
static uint64_t key_of_name(const char *organization, const char *text)
{
	size_t n = strlen(organization);

	while (strncmp(text, organization, n) == 0 && text[n] == '/')
		text += n + 1;
	char *form = name_form(text);
	uint64_t key = hash_text(organization) * 31 + hash_text(form ? form : text);

	free(form);
	return key;
}

static struct dependents *find_dependents(const struct verdicts *v, uint64_t key)
{
	struct dependents *on;

	HASH_FIND(hh, v->dependents, &key, sizeof(key), on);
	return on;
}

static void add_dependency(struct watched_monitor *wd, uint64_t key)
{
	struct dependents *on = find_dependents(wd->v, key);
	struct dependency *d = mem_alloc(sizeof(*d));

	if (!on) {
		on = mem_alloc(sizeof(*on));
		on->key = key;
		HASH_ADD(hh, wd->v->dependents, key, sizeof(on->key), on);
	}
	*d = (struct dependency){.child = wd, .on = on, .sibling = wd->dependencies};
	wd->dependencies = d;
	DL_APPEND(on->list, d);
}

static void forget_ancestors(struct watched_monitor *wd)
{
	for (struct dependency *d; (d = wd->dependencies); free(d)) {
		wd->dependencies = d->sibling;
		DL_DELETE(d->on->list, d);
		if (d->on->list)
			continue;
		HASH_DEL(wd->v->dependents, d->on);
		free(d->on);
	}
	wd->n_ancestors = 0;
}

/* ---- changes */

static void leave_outdated(struct watched_monitor *wd)
{
	if (wd->prev_outdated)
		DL_DELETE2(wd->v->outdated, wd, prev_outdated, next_outdated);
	wd->prev_outdated = NULL;
}

static void outdate(struct watched_monitor *wd)
{
	forget_ancestors(wd);
	if (wd->has_parents && !wd->prev_outdated)
		DL_APPEND2(wd->v->outdated, wd, prev_outdated, next_outdated);
}

static void outdate_dependents(struct verdicts *v, uint64_t key)
{
	for (const struct dependents *on; (on = find_dependents(v, key));)
		outdate(on->list->child);
}

void ancestry_update_monitor(struct watched_monitor *wd)
{
	const struct monitor *m = &wd->entry->m;

	wd->has_parents = m->parents.n > 0;
	outdate(wd);
	if (!wd->v->dependents)
		return;
	outdate_dependents(wd->v, key_of_id(&m->id));
	outdate_dependents(wd->v, key_of_name(m->organization, m->name));
	if (m->external_id)
		outdate_dependents(wd->v, key_of_name(m->organization, m->external_id));
}

void ancestry_leave(struct watched_monitor *wd)
{
	outdate_dependents(wd->v, key_of_id(&wd->id));
	forget_ancestors(wd);
	leave_outdated(wd);
	wd->has_parents = false;
}

void ancestry_remove_paused(struct verdicts *v, const struct id *monitor)
{
	outdate_dependents(v, key_of_id(monitor));
}

void ancestry_update_routes(struct verdicts *v, const char *organization)
{
	/* The routes of the provider can select the monitors of all organizations. */
	const char *scope = strcmp(organization, ORGANIZATION_DEFAULT) == 0 ? NULL : organization;

	for (const struct registered *e = NULL;
		(e = registry_follow_monitor_in(v->c->registry, scope, e));) {
		struct watched_monitor *wd = e->m.parents.n > 0 ? verdicts_find(v, &e->m.id) : NULL;

		if (wd)
			outdate(wd);
	}
}

/* ---- the search */

static bool is_visited_or_full(
	const struct registered **seen, int n, const struct registered *entry)
{
	for (int i = 0; i < n; i++)
		if (seen[i] == entry)
			return true;
	return n == ANCESTORS_MAX;
}

/*
 * Finds all ancestors of WD that can suppress its alerts. Two kinds are skipped, although their own
 * parents count: a paused monitor, and one whose alerts are silenced by a route while those of WD
 * are not.
 */
static void find_ancestors(struct watched_monitor *wd)
{
	const struct registered *seen[ANCESTORS_MAX], *entry = wd->entry;
	struct registry *r = wd->v->c->registry;
	int n = 0;

	for (int done = -1; done < n; done++) {
		const struct monitor *m = done < 0 ? &entry->m : &seen[done]->m;
		for (size_t i = 0; i < m->parents.n; i++) {
			const struct registered *parent = registry_parent(r, m, m->parents.item[i]);
			add_dependency(wd, key_of_name(m->organization, m->parents.item[i]));
			if (!parent || parent == entry || is_visited_or_full(seen, n, parent))
				continue;
			seen[n++] = parent;
			add_dependency(wd, key_of_id(&parent->m.id));
			struct watched_monitor *found = verdicts_find(wd->v, &parent->m.id);
			if (!found || !found->w || silence_hides_parent(r, &parent->m, &entry->m))
				continue;
			wd->ancestor = mem_resize(
				wd->ancestor, (size_t)wd->n_ancestors + 1, sizeof(void *));
			wd->ancestor[wd->n_ancestors++] = found;
		}
	}
}

void ancestry_refresh(struct verdicts *v)
{
	for (struct watched_monitor *wd; (wd = v->outdated);) {
		leave_outdated(wd);
		find_ancestors(wd);
	}
}

void ancestry_each_descendant(struct watched_monitor *wd, void (*visit)(struct watched_monitor *wd))
{
	const struct dependents *on = find_dependents(wd->v, key_of_id(&wd->id));

	for (const struct dependency *d = on ? on->list : NULL; d; d = d->next)
		for (int i = 0; i < d->child->n_ancestors; i++)
			if (d->child->ancestor[i] == wd)
				visit(d->child);
}
