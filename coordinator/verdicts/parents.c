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

/* ---- finding ancestors */

static bool has_ancestor(const struct watched_monitor *wd, const struct watched_monitor *ancestor)
{
	for (int i = 0; i < wd->n_ancestors; i++)
		if (wd->ancestor[i] == ancestor)
			return true;
	return false;
}

static bool is_visited_or_full(
	const struct registered **seen, int n, const struct registered *entry)
{
	for (int i = 0; i < n; i++)
		if (seen[i] == entry)
			return true;
	return n == ANCESTORS_MAX;
}

static bool is_parent_or_child(const struct watched_monitor *wd)
{
	return wd->has_parents || wd->is_ancestor;
}

/* Adds WD to the list of all parents and children, unless it is already there. */
static void join_relatives(struct watched_monitor *wd)
{
	if (!is_parent_or_child(wd))
		DL_APPEND2(wd->v->relatives, wd, prev_relative, next_relative);
}

/*
 * Finds all ancestors of WD that can suppress its alerts. Two kinds are skipped, although their own
 * parents count: a paused monitor, and one whose alerts are silenced by a route while those of WD
 * are not.
 */
static void find_ancestors(struct watched_monitor *wd, const struct registered *entry)
{
	const struct registered *seen[ANCESTORS_MAX];
	struct registry *r = wd->v->c->registry;
	int n = 0;

	for (int done = -1; done < n; done++) {
		const struct monitor *m = done < 0 ? &entry->m : &seen[done]->m;
		for (size_t i = 0; i < m->parents.n; i++) {
			const struct registered *parent = registry_parent(r, m, m->parents.item[i]);
			if (!parent || parent == entry || is_visited_or_full(seen, n, parent))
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

/* Recomputes all ancestors after a change. Call before each use, since one may have been freed. */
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

void parents_update_monitor(struct watched_monitor *wd)
{
	parents_leave(wd);
	if (wd->entry->m.parents.n > 0)
		join_relatives(wd);
	wd->has_parents = wd->entry->m.parents.n > 0;
}

void parents_leave(struct watched_monitor *wd)
{
	if (is_parent_or_child(wd))
		DL_DELETE2(wd->v->relatives, wd, prev_relative, next_relative);
	wd->has_parents = wd->is_ancestor = false;
	wd->n_ancestors = 0;
	wd->v->parents_known = false;
}

/* ---- before and after an evaluation */

static enum watch_block find_blocking_parent(
	const struct watched_monitor *wd, const struct watched_monitor **blocker)
{
	const struct watch *parents[ANCESTORS_MAX];
	int i = 0;

	for (int k = 0; k < wd->n_ancestors; k++)
		parents[k] = wd->ancestor[k]->w;
	enum watch_block block = parents_find_block(wd->w, parents, wd->n_ancestors, &i);
	*blocker = block == BLOCK_NONE ? NULL : wd->ancestor[i];
	return block;
}

void parents_set_block(struct watched_monitor *wd, int64_t now_ms)
{
	const struct watched_monitor *blocker;

	find_families(wd->v);
	watch_block(wd->w, find_blocking_parent(wd, &blocker), now_ms);
}

const struct id *parents_find_down_ancestor(struct watched_monitor *wd)
{
	const struct watched_monitor *blocker;

	if (!wd->has_parents)
		return NULL;
	find_families(wd->v);
	return find_blocking_parent(wd, &blocker) == BLOCK_PARENT ? &blocker->id : NULL;
}

static void request_parent_checks(struct watched_monitor *wd)
{
	struct watch *parents[ANCESTORS_MAX];
	bool asked[ANCESTORS_MAX];

	for (int i = 0; i < wd->n_ancestors; i++)
		parents[i] = wd->ancestor[i]->w;
	parents_request_checks(wd->w, parents, wd->n_ancestors, asked);
	for (int i = 0; i < wd->n_ancestors; i++)
		if (asked[i])
			verdicts_evaluate(wd->ancestor[i]);
	/*
	 * If WD waits for a parent's check but no longer seems down, evaluate it again. It requests
	 * no such check, so no result would end the wait.
	 */
	if (wd->w->block == BLOCK_ASKED && watch_suspects_since(wd->w) == INT64_MAX)
		verdicts_evaluate(wd);
}

static void evaluate_children(struct watched_monitor *wd)
{
	struct watched_monitor *child;

	DL_FOREACH2 (wd->v->relatives, child, next_relative)
		if (has_ancestor(child, wd))
			verdicts_evaluate(child);
}

/* Adds the monitor's name to the alert of the parent that suppresses its own alert. */
static void list_in_parent_alert(struct watched_monitor *wd)
{
	bool is_suppressed =
		wd->w->block == BLOCK_PARENT && wd->w->down && !wd->w->slot[ALERT_DOWN].open;
	const struct registered *entry = registry_monitor(wd->v->c->registry, &wd->id);
	const struct watched_monitor *blocker;

	if (!is_suppressed)
		wd->listed = false;
	if (!is_suppressed || wd->listed || !entry ||
		find_blocking_parent(wd, &blocker) != BLOCK_PARENT)
		return;
	wd->listed = alerts_hold_back(wd->v->c->alerts, ALERT_DOWN, &blocker->id, entry->m.name);
}

void parents_propagate(struct watched_monitor *wd, bool held_children, bool was_looking)
{
	find_families(wd->v);
	if (wd->n_ancestors > 0) {
		request_parent_checks(wd);
		list_in_parent_alert(wd);
	}
	if (wd->is_ancestor && (held_children != watch_holds_children(wd->w) ||
				       was_looking != watch_is_looking(wd->w)))
		evaluate_children(wd);
}

/* ---- for `quorate explain` */

static json_t *describe_blocking_parent(
	const struct watched_monitor *wd, const struct watched_monitor *blocker, bool down)
{
	const struct registered *entry = registry_monitor(wd->v->c->registry, &blocker->id);
	const char *name = entry ? entry->m.name : "?";
	const char *case_id = alerts_case(wd->v->c->alerts, ALERT_DOWN, &blocker->id);
	char since[TIME_TEXT_SIZE] = "";

	if (!down)
		return json_pack("{s:s, s:o}", "by", name, "words",
			json_sprintf("parent %s is checked first", name));
	time_format(blocker->state_since_wall_ms, since);
	return json_pack("{s:s, s:s, s:s?, s:o}", "by", name, "since", since, "case", case_id,
		"words",
		json_sprintf(
			"parent %s is down since %s%s%s%s: this monitor's alerts are suppressed",
			name, since, case_id ? " (" : "", case_id ? case_id : "",
			case_id ? ")" : ""));
}

json_t *parents_explain(struct watched_monitor *wd)
{
	const struct watched_monitor *blocker;
	enum watch_block block;

	find_families(wd->v);
	block = find_blocking_parent(wd, &blocker);
	if (blocker)
		return describe_blocking_parent(wd, blocker, block == BLOCK_PARENT);
	if (watch_is_released(wd->w) && wd->w->down && !wd->maintained &&
		!wd->w->check_after_maintenance)
		return json_pack("{s:s}", "words",
			"its parent is up again: an alert opens if newer checks still fail");
	return json_null();
}
