// SPDX-License-Identifier: MIT
/*
 * Applies the ancestors of the watched monitors (ancestry.h) to their evaluation. core/parents.c
 * decides what they mean for alerts.
 */
#include "coordinator/verdicts/ancestry.h"

#include "coordinator/core/parents.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"

/* ---- before and after an evaluation */

/*
 * Lists the ancestors that can hold WD back now, and returns their number. A new parent is muted
 * because its check may be wrong, so it must not hide the outage of a child that is not muted.
 */
static int list_effective_ancestors(
	const struct watched_monitor *wd, struct watched_monitor *out[ANCESTORS_MAX])
{
	int n = 0;

	for (int i = 0; i < wd->n_ancestors; i++) {
		struct registry *r = wd->v->c->registry;

		if (!registry_is_muted_as_new(r, &wd->ancestor[i]->entry->m, clock_wall_ms()) ||
			registry_is_fully_muted(r, &wd->entry->m, clock_wall_ms()))
			out[n++] = wd->ancestor[i];
	}
	return n;
}

static enum watch_block find_blocking_parent(
	const struct watched_monitor *wd, const struct watched_monitor **blocker)
{
	struct watched_monitor *ancestors[ANCESTORS_MAX];
	const struct watch *parents[ANCESTORS_MAX];
	int n = list_effective_ancestors(wd, ancestors), i = 0;

	for (int k = 0; k < n; k++)
		parents[k] = ancestors[k]->w;
	enum watch_block block = parents_find_block(wd->w, parents, n, &i);
	*blocker = block == BLOCK_NONE ? NULL : ancestors[i];
	return block;
}

void parents_review_block(struct watched_monitor *wd)
{
	if (wd->w->block == BLOCK_PARENT && !parents_find_down_ancestor(wd))
		verdicts_evaluate(wd);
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
	struct watched_monitor *ancestors[ANCESTORS_MAX];
	struct watch *parents[ANCESTORS_MAX];
	bool asked[ANCESTORS_MAX];
	int n = list_effective_ancestors(wd, ancestors);

	for (int i = 0; i < n; i++)
		parents[i] = ancestors[i]->w;
	parents_request_checks(wd->w, parents, n, asked);
	for (int i = 0; i < n; i++)
		if (asked[i])
			verdicts_evaluate(ancestors[i]);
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
	wd->listed = alerts_hold_back(
		wd->v->c->alerts, ALERT_DOWN, &blocker->id, shown_monitor(&entry->m)->name);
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
	const char *name = entry ? shown_monitor(&entry->m)->name : "?";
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
