// SPDX-License-Identifier: MIT
/*
 * The parents and children of the watched monitors. They are determined again at the first use
 * after a change of the registry. core/parents.c decides what they mean for alerts.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/core/parents.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/silent_routes.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <string.h>
#include <utlist.h>

/* ---- who is whose parent */

static bool has(const struct watched_monitor *wd, const struct watched_monitor *ancestor)
{
	for (int i = 0; i < wd->n_ancestors; i++)
		if (wd->ancestor[i] == ancestor)
			return true;
	return false;
}

static bool was_seen(const struct registered **seen, int n, const struct registered *entry)
{
	for (int i = 0; i < n; i++)
		if (seen[i] == entry)
			return true;
	return n == ANCESTORS_MAX;
}

static bool is_relative(const struct watched_monitor *wd)
{
	return wd->has_parents || wd->is_ancestor;
}

static void join_relatives(struct watched_monitor *wd)
{
	if (!is_relative(wd))
		DL_APPEND2(wd->v->relatives, wd, prev_relative, next_relative);
}

/* Finds all ancestors of WD, also through parents that are paused. A paused parent itself holds no
 * alert back, and a silent one none that notifies. */
static void find_ancestors(struct watched_monitor *wd, const struct registered *entry)
{
	const struct registered *seen[ANCESTORS_MAX];
	struct registry *r = wd->v->c->registry;
	int n = 0;

	for (int done = -1; done < n; done++) {
		const struct monitor *m = done < 0 ? &entry->m : &seen[done]->m;
		for (size_t i = 0; i < m->parents.n; i++) {
			const struct registered *parent = registry_parent(r, m, m->parents.item[i]);
			if (!parent || parent == entry || was_seen(seen, n, parent))
				continue;
			seen[n++] = parent;
			struct watched_monitor *found = verdicts_find(wd->v, &parent->m.id);
			if (!found || !found->w || silence_hides_parent(r, &parent->m, &entry->m))
				continue;
			join_relatives(found);
			found->is_ancestor = true;
			wd->ancestor = mem_resize(
				wd->ancestor, (size_t)wd->n_ancestors + 1, sizeof(void *));
			wd->ancestor[wd->n_ancestors++] = found;
		}
	}
}

/* Must precede each use of the ancestors, since a change may have freed one. */
static void find_families(struct verdicts *v)
{
	struct watched_monitor *wd, *next;

	if (v->parents_known)
		return;
	v->parents_known = true;
	DL_FOREACH_SAFE2 (v->relatives, wd, next, next_relative) {
		wd->n_ancestors = 0;
		wd->is_ancestor = false;
		if (!wd->has_parents)
			DL_DELETE2(v->relatives, wd, prev_relative, next_relative);
	}
	DL_FOREACH2 (v->relatives, wd, next_relative)
		if (wd->has_parents)
			find_ancestors(wd, wd->entry);
}

void parents_changed(struct watched_monitor *wd)
{
	parents_leave(wd);
	if (wd->entry->m.parents.n > 0)
		join_relatives(wd);
	wd->has_parents = wd->entry->m.parents.n > 0;
}

void parents_leave(struct watched_monitor *wd)
{
	if (is_relative(wd))
		DL_DELETE2(wd->v->relatives, wd, prev_relative, next_relative);
	wd->has_parents = wd->is_ancestor = false;
	wd->n_ancestors = 0;
	wd->v->parents_known = false;
}

/* ---- around an evaluation */

static enum watch_block judge(
	const struct watched_monitor *wd, const struct watched_monitor **which)
{
	const struct watch *parents[ANCESTORS_MAX];
	int i = 0;

	for (int k = 0; k < wd->n_ancestors; k++)
		parents[k] = wd->ancestor[k]->w;
	enum watch_block block = parents_judge(wd->w, parents, wd->n_ancestors, &i);
	*which = block == BLOCK_NONE ? NULL : wd->ancestor[i];
	return block;
}

void parents_hold(struct watched_monitor *wd, int64_t now_ms)
{
	const struct watched_monitor *which;

	find_families(wd->v);
	watch_block(wd->w, judge(wd, &which), now_ms);
}

const struct id *parents_down(struct watched_monitor *wd)
{
	const struct watched_monitor *which;

	if (!wd->has_parents)
		return NULL;
	find_families(wd->v);
	return judge(wd, &which) == BLOCK_PARENT ? &which->id : NULL;
}

static void ask_parents(struct watched_monitor *wd)
{
	struct watch *parents[ANCESTORS_MAX];
	bool asked[ANCESTORS_MAX];

	for (int i = 0; i < wd->n_ancestors; i++)
		parents[i] = wd->ancestor[i]->w;
	parents_ask(wd->w, parents, wd->n_ancestors, asked);
	for (int i = 0; i < wd->n_ancestors; i++)
		if (asked[i])
			verdicts_evaluate(wd->ancestor[i]);
	/* A child that turned out to work asks no parent, so no parent's answer would release it. */
	if (wd->w->block == BLOCK_ASKED && watch_suspects_since(wd->w) == INT64_MAX)
		verdicts_evaluate(wd);
}

static void tell_children(struct watched_monitor *wd)
{
	struct watched_monitor *child;

	DL_FOREACH2 (wd->v->relatives, child, next_relative)
		if (has(child, wd))
			verdicts_evaluate(child);
}

/* Adds the monitor to the alert of the parent that holds it back. */
static void list_held(struct watched_monitor *wd)
{
	bool held = wd->w->block == BLOCK_PARENT && wd->w->down && !wd->w->slot[ALERT_DOWN].open;
	const struct registered *entry = registry_monitor(wd->v->c->registry, &wd->id);
	const struct watched_monitor *which;

	if (!held)
		wd->listed = false;
	if (!held || wd->listed || !entry || judge(wd, &which) != BLOCK_PARENT)
		return;
	wd->listed = alerts_hold_back(wd->v->c->alerts, ALERT_DOWN, &which->id, entry->m.name);
}

void parents_follow(struct watched_monitor *wd, bool held_children, bool was_looking)
{
	find_families(wd->v);
	if (wd->n_ancestors > 0) {
		ask_parents(wd);
		list_held(wd);
	}
	if (wd->is_ancestor && (held_children != watch_holds_children(wd->w) ||
				       was_looking != watch_is_looking(wd->w)))
		tell_children(wd);
}

/* ---- for people */

static json_t *held_by(
	const struct watched_monitor *wd, const struct watched_monitor *which, bool down)
{
	const struct registered *entry = registry_monitor(wd->v->c->registry, &which->id);
	const char *name = entry ? entry->m.name : "?";
	const char *case_id = alerts_case(wd->v->c->alerts, ALERT_DOWN, &which->id);
	char since[TIME_TEXT_SIZE] = "";

	if (!down)
		return json_pack("{s:s, s:o}", "by", name, "words",
			json_sprintf("parent %s is checked first", name));
	time_format(which->state_since_wall_ms, since);
	return json_pack("{s:s, s:s, s:s?, s:o}", "by", name, "since", since, "case", case_id,
		"words",
		json_sprintf(
			"parent %s is down since %s%s%s%s: this monitor's alerts are suppressed",
			name, since, case_id ? " (" : "", case_id ? case_id : "",
			case_id ? ")" : ""));
}

json_t *parents_explain(struct watched_monitor *wd)
{
	const struct watched_monitor *which;
	enum watch_block block;

	find_families(wd->v);
	block = judge(wd, &which);
	if (which)
		return held_by(wd, which, block == BLOCK_PARENT);
	if (watch_is_released(wd->w) && wd->w->down && !wd->maintained &&
		!wd->w->check_after_maintenance)
		return json_pack("{s:s}", "words",
			"its parent is up again: an alert opens if newer checks still fail");
	return json_null();
}
