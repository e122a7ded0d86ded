// SPDX-License-Identifier: MIT
/* Commits a plan: as one transaction, unless another change in flight touches the same monitors. */
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/mutes.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

static void apply_item(struct registry *r, struct plan_item *item)
{
	struct registered *entry = registry_insert_monitor(r, &item->m);
	/* The removal of a moved monitor's former self follows it in the plan. */
	const struct registered *from = registry_monitor(r, &item->moved_from);

	if (item->ended)
		tenure_keep(r, item->ended);
	item->ended = NULL;
	if (item->mute)
		(void)objects_insert(r, &mute_type, item->mute);
	item->mute = NULL;
	if (from)
		pauses_copy(r, from, entry);
	registry_tell(r, CHANGED_MONITOR, entry);
}

/* Applies one item, and clears it in the plan. */
static void apply_plan(struct change *change)
{
	struct plan *plan = change->object;
	struct plan_item *item = &plan->item[plan->n - change->left];

	if (change->transaction && change->left == plan->n)
		transaction_apply_early(change->transaction);
	if (change->left > 0 && item->kind == PLAN_REMOVE)
		registry_drop_monitor(change->registry, &item->m.id);
	else if (change->left > 0 && item->kind != PLAN_UNCHANGED)
		apply_item(change->registry, item);
	if (change->left > 0) {
		registry_plan_empty(item);
		change->left--;
	}
	if (change->left > 0)
		return;
	registry_plan_free(plan);
	if (change->transaction)
		transaction_apply(change->transaction);
}

static void drop_plan(struct change *change)
{
	change->left = 0;
	registry_plan_free(change->object);
	if (change->transaction)
		transaction_free(change->transaction);
}

const struct plan *change_plan(const struct change *change)
{
	return change->apply == apply_plan ? change->object : NULL;
}

/* The items that a change in flight has already brought into the registry collide with nothing. */
static bool is_waiting(const struct change *change, size_t i)
{
	const struct plan *plan = change->object;

	return change->batch || i >= plan->n - change->left;
}

void plan_mark_all(struct mark **marks, const struct plan *plan)
{
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; i < plan->n; i++) {
		(void)plan_mark(marks, 'i', id_format(&plan->item[i].m.id, id), &plan->item[i]);
		(void)plan_mark(marks, 'n', plan->item[i].m.name, &plan->item[i]);
		if (plan->item[i].m.external_id)
			(void)plan_mark(marks, 'e', plan->item[i].m.external_id, &plan->item[i]);
	}
}

static bool item_collides(const struct monitor *m, struct mark *marks)
{
	char id[ID_TEXT_SIZE];

	return plan_marked(marks, 'i', NULL, id_format(&m->id, id)) ||
	       plan_marked(marks, 'n', m->organization, m->name) ||
	       (m->external_id && plan_marked(marks, 'e', m->organization, m->external_id));
}

static bool change_collides(const struct change *change, struct mark *marks)
{
	const struct plan *other = change_plan(change);
	char id[ID_TEXT_SIZE];

	if (plan_marked(marks, 'i', NULL, id_format(&change->id, id)))
		return true;
	for (size_t i = 0; other && i < other->n; i++)
		if (is_waiting(change, i) && item_collides(&other->item[i].m, marks))
			return true;
	return false;
}

/* Whether CHANGE removes an object of KIND, which still existed when a plan was validated. */
static bool removes_any(const struct change *change, enum store_kind kind)
{
	const struct entry *e =
		change->transaction ? change->transaction->collection[kind].by_key : NULL;

	while (e && e->staged.kind != PLAN_REMOVE)
		e = e->hh.next;
	return e != NULL;
}

bool plan_collides(const struct registry *r, const struct plan *plan)
{
	const struct change *change;
	struct mark *marks = NULL;
	bool collides = false;

	DL_FOREACH (r->changes, change) {
		collides = collides || removes_any(change, STORE_REGION);
		if (change->kind != STORE_MONITOR || collides)
			continue;
		if (!marks)
			plan_mark_all(&marks, plan);
		collides = change_collides(change, marks);
	}
	plan_marks_clear(&marks);
	return collides;
}

bool change_gathers(const struct registry *r, const struct id *id)
{
	const struct change *change;

	DL_FOREACH (r->changes, change) {
		const struct plan *plan = change->batch ? change->object : NULL;
		for (size_t i = 0; plan && i < plan->n; i++)
			if (id_equal(&plan->item[i].m.id, id))
				return true;
	}
	return false;
}

/* ---- writing to the store */

static void put_item(struct change *change, struct plan_item *item)
{
	const struct registered *entry = registry_monitor(change->registry, &item->m.id);
	const struct registered *from = registry_monitor(change->registry, &item->moved_from);
	struct store_batch *b = change->batch;
	json_t *doc;

	if (item->kind == PLAN_UNCHANGED)
		return;
	audit_monitor(change, b, item->kind == PLAN_REMOVE ? NULL : &item->m, &item->m.id);
	if (item->kind == PLAN_REMOVE) {
		if (entry)
			former_store(b, entry);
		return;
	}
	if (entry)
		item->ended = tenure_end(b, entry, &item->m);
	else if (from)
		item->ended = tenure_of_move(b, from, &item->m);
	if (from && (item->mute = mute_after_move(change->registry, &from->m, &item->m)))
		object_store(&mute_type, item->mute, b);
	if (from)
		pauses_store_moved(change->registry, from, &item->m, b);
	doc = monitor_encode(&item->m, SCHEMA_WIRE);
	store_put(b, STORE_MONITOR, &item->m.id, item->m.name, doc);
	json_decref(doc);
}

static bool put_step(void *arg)
{
	struct change *change = arg;
	const struct plan *plan = change->object;
	struct store_batch *b = change->batch;

	if (change->left > 0) {
		put_item(change, &plan->item[plan->n - change->left]);
		change->left--;
		return true;
	}
	change->left = plan->n;
	change->batch = NULL;
	change_submit(change, b);
	return false;
}

void plan_submit(struct change *change, struct plan *plan, struct store_batch *b)
{
	if (plan->n)
		change->id = plan->item[0].m.id;
	change->kind = STORE_MONITOR;
	change->object = plan;
	change->apply = apply_plan;
	change->drop = drop_plan;
	change->left = plan->n;
	change->batch = b;
	change_reserve(change);
	registry_work(change->registry, &change->task, plan->n, put_step, change);
}

int registry_commit(struct registry *r, struct plan *plan, registry_done_fn done, void *arg)
{
	static const struct id none;

	if (plan_collides(r, plan)) {
		registry_plan_free(plan);
		return -1;
	}
	plan_submit(
		change_new(r, STORE_MONITOR, &none, done, arg), plan, store_batch_new(r->store));
	return 0;
}
