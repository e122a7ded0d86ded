// SPDX-License-Identifier: MIT
/*
 * A change is validated, given to the store, applied in memory once it is committed, and passed on
 * to the listeners. Commits and changes have the same order (there is one worker), so a later
 * change never reads an older state than an earlier one has written.
 */
#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/reporting/listings.h"

#include "coordinator/registry/reporting/former.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* A plan with at most so many items is processed without yielding to the loop. */
#define AT_ONCE_MAX 50

void change_free(struct change *change)
{
	task_stop(&change->task);
	if (change->batch)
		store_batch_free(change->batch);
	json_decref(change->author);
	free(change->name);
	free(change);
}

struct change *change_new(struct registry *r, enum store_kind kind, const struct id *id,
	registry_done_fn done, void *arg)
{
	struct change *change = mem_alloc(sizeof(*change));

	change->registry = r;
	change->author = json_incref(r->author);
	change->kind = kind;
	change->id = *id;
	change->done = done;
	change->arg = arg;
	return change;
}

void change_reserve(struct change *change)
{
	if (!change->reserved)
		DL_APPEND(change->registry->changes, change);
	change->reserved = true;
}

/* Applies the oldest committed change, or a part of it, in memory. Returns whether more remains. */
static bool apply_step(void *arg)
{
	struct registry *r = arg;
	struct change *change = r->committed;

	/* The last step: nothing collides with the change any more. */
	if (change->left <= 1 || change->error != STORE_OK)
		DL_DELETE(r->changes, change);
	if (change->error != STORE_OK && change->transaction)
		leftovers_undo(change->transaction);
	if (change->error == STORE_OK)
		change->apply(change);
	else
		change->drop(change);
	if (change->left > 0)
		return true;
	r->committed = change->next_committed;
	if (change->done)
		change->done(change->arg, change->error, &change->id);
	change_free(change);
	return r->committed != NULL;
}

void registry_work(
	struct registry *r, struct task *task, size_t size, bool (*step)(void *arg), void *arg)
{
	if (r->loop && size > AT_ONCE_MAX) {
		task_start(task, r->loop, step, arg);
		return;
	}
	while (step(arg))
		;
}

/* Changes are applied in the order of their commits. */
static void change_done(void *arg, enum store_error error)
{
	struct change *change = arg, **last = &change->registry->committed;
	bool first = *last == NULL;

	change->error = error;
	while (*last)
		last = &(*last)->next_committed;
	*last = change;
	if (first)
		registry_work(change->registry, &change->registry->applying, change->left,
			apply_step, change->registry);
}

void change_submit(struct change *change, struct store_batch *b)
{
	change_reserve(change);
	audit_change(change, b);
	if (change->transaction)
		transaction_audit_last(change->transaction, b);
	store_submit(change->registry->store, b, STORE_OR_FAIL, change_done, change);
}

bool registry_is_changing(const struct registry *r)
{
	return r->committed != NULL;
}

void registry_set_loop(struct registry *r, struct loop *loop)
{
	r->loop = loop;
}

bool change_reserves(const struct registry *r, enum store_kind kind, const char *name)
{
	const struct change *change;

	DL_FOREACH (r->changes, change) {
		const struct entry *e =
			change->transaction
				? collection_named(&change->transaction->collection[kind], name)
				: NULL;

		if (e && e->staged.kind != PLAN_UNCHANGED)
			return true;
		if (change->kind == kind && change->name && strcmp(change->name, name) == 0)
			return true;
	}
	return false;
}

/* ---- removal of probes and monitors: they are looked up again after the commit, since they may
 * have been replaced */

void registry_drop_monitor(struct registry *r, const struct id *id)
{
	struct registered *entry = registry_monitor(r, id);

	if (!entry)
		return;
	listings_note_removal(r, &entry->m);
	registry_tell(r, REMOVED_MONITOR, entry);
	registry_forget_monitor(r, entry);
}

static void apply_removal(struct change *change)
{
	struct registry *r = change->registry;
	struct probe *probe;

	if (change->kind == STORE_MONITOR) {
		registry_drop_monitor(r, &change->id);
	} else if ((probe = registry_probe(r, change->name))) {
		registry_tell(r, REMOVED_PROBE, probe);
		registry_forget_probe(r, probe);
	}
}

static void drop_nothing(struct change *change UNUSED)
{
}

bool registry_is_leaving(const struct registry *r, enum store_kind kind, const struct id *id)
{
	const struct change *change;

	DL_FOREACH (r->changes, change) {
		const struct entry *e =
			change->transaction
				? collection_get(&change->transaction->collection[kind], id)
				: NULL;

		if (e && e->staged.kind == PLAN_REMOVE)
			return true;
		if (change->kind == kind && change->apply == apply_removal &&
			id_equal(&change->id, id))
			return true;
	}
	return false;
}

void registry_submit_removal(struct registry *r, enum store_kind kind, const struct id *id,
	const char *name, registry_done_fn done, void *arg)
{
	struct change *change = change_new(r, kind, id, done, arg);
	struct store_batch *b = store_batch_new(r->store);

	change->name = mem_strdup(name);
	change->apply = apply_removal;
	change->drop = drop_nothing;
	if (kind == STORE_MONITOR)
		former_store(b, registry_monitor(r, id));
	else
		store_remove(b, kind, id);
	change_submit(change, b);
}

int registry_remove_monitor(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg)
{
	if (!registry_monitor(r, id) || change_gathers(r, id))
		return -1;
	registry_submit_removal(r, STORE_MONITOR, id, NULL, done, arg);
	return 0;
}
