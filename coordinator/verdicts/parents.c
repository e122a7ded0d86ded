// SPDX-License-Identifier: MIT
/*
 * Applies the ancestors of the watched monitors (ancestry.h) to their evaluation. core/parents.c
 * decides what they mean for alerts.
 */
#include "coordinator/verdicts/ancestry.h"

#include "coordinator/core/parents.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"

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

	ancestry_refresh(wd->v);
	watch_block(wd->w, find_blocking_parent(wd, &blocker), now_ms);
}

const struct id *parents_find_down_ancestor(struct watched_monitor *wd)
{
	const struct watched_monitor *blocker;

	if (!wd->has_parents)
		return NULL;
	ancestry_refresh(wd->v);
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
	ancestry_refresh(wd->v);
	if (wd->n_ancestors > 0) {
		request_parent_checks(wd);
		list_in_parent_alert(wd);
	}
	if (held_children != watch_holds_children(wd->w) || was_looking != watch_is_looking(wd->w))
		ancestry_each_descendant(wd, verdicts_evaluate);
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

	ancestry_refresh(wd->v);
	block = find_blocking_parent(wd, &blocker);
	if (blocker)
		return describe_blocking_parent(wd, blocker, block == BLOCK_PARENT);
	if (watch_is_released(wd->w) && wd->w->down && !wd->maintained &&
		!wd->w->check_after_maintenance)
		return json_pack("{s:s}", "words",
			"its parent is up again: an alert opens if newer checks still fail");
	return json_null();
}
