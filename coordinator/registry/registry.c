// SPDX-License-Identifier: MIT
/*
 * The registry's tables: finding, walking, and the way of a change. A change is
 * validated, given to the store, applied in memory once it is committed, and passed on to the
 * listeners. Commits and changes have the same order (there is one worker), so a later change
 * never reads an older state than an earlier one has written.
 */
#include "coordinator/registry/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/names.h"
#include "coordinator/registry/references.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define AT_ONCE_MAX 50 /* items of a plan that hold nobody up */

/* ---- tables */

static int probe_order(const struct probe *a, const struct probe *b)
{
	return strcmp(a->name, b->name);
}

struct probe *registry_insert_probe(struct registry *r, struct probe *take)
{
	struct probe *probe = registry_probe(r, take->name);

	if (probe)
		registry_forget_probe(r, probe);
	probe = mem_alloc(sizeof(*probe));
	*probe = *take;
	memset(take, 0, sizeof(*take));
	if (probe->key == 0)
		probe->key = ++r->last_key;
	registry_set_policy(probe);
	HASH_ADD_KEYPTR(hh, r->probes, probe->name, strlen(probe->name), probe);
	HASH_ADD(hh_key, r->probe_keys, key, sizeof(probe->key), probe);
	HASH_SORT(r->probes, probe_order);
	return probe;
}

static void index_monitor(struct registry *r, struct registered *entry)
{
	load_change(&r->loads, &entry->m, 1);
	uses_change(&r->uses, &entry->m, 1);
	references_add(r, entry);
	registry_index_monitor(r, entry);
}

static void unindex_monitor(struct registry *r, struct registered *entry)
{
	load_change(&r->loads, &entry->m, -1);
	uses_change(&r->uses, &entry->m, -1);
	references_remove(r, entry);
	registry_unindex_monitor(r, entry);
}

struct registered *registry_insert_monitor(struct registry *r, struct monitor *take)
{
	struct registered *entry = registry_monitor(r, &take->id);

	if (entry) {
		unindex_monitor(r, entry);
		monitor_clear(&entry->m);
		entry->m = *take;
	} else {
		entry = mem_alloc(sizeof(*entry));
		entry->m = *take;
		entry->pause = pause_none;
		HASH_ADD(hh, r->monitors, m.id, sizeof(entry->m.id), entry);
	}
	memset(take, 0, sizeof(*take));
	index_monitor(r, entry);
	return entry;
}

void registry_forget_probe(struct registry *r, struct probe *probe)
{
	HASH_DELETE(hh, r->probes, probe);
	HASH_DELETE(hh_key, r->probe_keys, probe);
	policy_clear(&probe->policy);
	schema_clear(&probe_schema, probe);
	free(probe);
}

void registry_forget_monitor(struct registry *r, struct registered *entry)
{
	struct pause none = pause_none;

	registry_set_pause(r, entry, &none);
	tenures_clear(r, entry);
	HASH_DELETE(hh, r->monitors, entry);
	unindex_monitor(r, entry);
	monitor_clear(&entry->m);
	free(entry);
}

/* ---- the end */

static void change_free(struct change *change)
{
	chore_stop(&change->chore);
	if (change->batch)
		store_batch_free(change->batch);
	json_decref(change->author);
	free(change->name);
	free(change);
}

void registry_close(struct registry *r)
{
	struct probe *probe, *probe_next;
	struct registered *entry, *entry_next;
	struct change *change, *change_next;

	chore_stop(&r->applying);
	DL_FOREACH_SAFE (r->changes, change, change_next) {
		change->drop(change);
		change_free(change);
	}
	HASH_ITER (hh, r->probes, probe, probe_next)
		registry_forget_probe(r, probe);
	HASH_ITER (hh, r->monitors, entry, entry_next)
		registry_forget_monitor(r, entry);
	for (const struct object_type *const *type = object_types; *type; type++)
		collection_clear(&r->collection[(*type)->kind], *type);
	load_clear(&r->loads);
	uses_clear(&r->uses);
	json_decref(r->author);
	past_close(r);
	census_clear(r);
	free(r);
}

/* ---- listeners */

void registry_set_per_target(struct registry *r, int64_t per_target)
{
	r->per_target = per_target;
}

void registry_set_links(struct registry *r, struct links *links)
{
	r->links = links;
}

void registry_listen(struct registry *r, registry_listener_fn fn, void *arg)
{
	ensure(r->n_listeners < REGISTRY_LISTENERS_MAX);
	r->listener[r->n_listeners++] = (struct listener){fn, arg};
}

void registry_tell(struct registry *r, enum registry_change what, void *object)
{
	r->generation += what == CHANGED_MONITOR || what == REMOVED_MONITOR ||
			 what == CHANGED_REGION || what == REMOVED_REGION ||
			 what == CHANGED_SECRET || what == REMOVED_PROBE ||
			 what == RENAMED_ORGANIZATION || what == PURGED_ORGANIZATION;
	for (int i = 0; i < r->n_listeners; i++)
		r->listener[i].fn(r->listener[i].arg, what, object);
}

/* ---- finding and walking */

struct probe *registry_probe(struct registry *r, const char *name)
{
	struct probe *probe;

	HASH_FIND(hh, r->probes, name, strlen(name), probe);
	return probe;
}

struct probe *registry_probe_by_key(struct registry *r, uint32_t key)
{
	struct probe *probe;

	HASH_FIND(hh_key, r->probe_keys, &key, sizeof(key), probe);
	return probe;
}

struct registered *registry_monitor(struct registry *r, const struct id *id)
{
	struct registered *entry;

	HASH_FIND(hh, r->monitors, id, sizeof(*id), entry);
	return entry;
}

struct probe *registry_next_probe(struct registry *r, const struct probe *after)
{
	return after ? after->hh.next : r->probes;
}

struct registered *registry_next_monitor(struct registry *r, const struct id *after)
{
	struct registered *entry;

	if (!after || id_is_zero(after))
		return r->monitors;
	entry = registry_monitor(r, after);
	if (entry)
		return entry->hh.next;
	for (entry = r->monitors; entry && id_compare(&entry->m.id, after) <= 0;
		entry = entry->hh.next)
		;
	return entry;
}

struct registered *registry_follow_monitor(struct registry *r, const struct registered *after)
{
	return after ? after->hh.next : r->monitors;
}

size_t registry_count_monitors(const struct registry *r)
{
	return HASH_COUNT(r->monitors);
}

/* ---- changes on their way to the disk */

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

/* Brings the oldest committed change, or a part of it, into memory. Returns whether more is to be done. */
static bool apply_step(void *arg)
{
	struct registry *r = arg;
	struct change *change = r->committed;

	if (change->left <= 1 ||
		change->error !=
			STORE_OK) /* the last step: nothing collides with the change any more */
		DL_DELETE(r->changes, change);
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
	struct registry *r, struct chore *chore, size_t size, bool (*step)(void *arg), void *arg)
{
	if (r->loop && size > AT_ONCE_MAX) {
		chore_start(chore, r->loop, step, arg);
		return;
	}
	while (step(arg))
		;
}

/* Changes become true in the order of their commits. */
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

/* ---- removal of probes and monitors: they are looked up again after the commit, since they may have been replaced */

void registry_drop_monitor(struct registry *r, const struct id *id)
{
	struct registered *entry = registry_monitor(r, id);

	if (!entry)
		return;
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

static void *next_monitor(struct registry *r, const void *after)
{
	return registry_follow_monitor(r, after);
}

static void load_monitor(struct registry *r, void *take)
{
	monitor_settle(take);
	registry_insert_monitor(r, take);
}

/* A struct registered begins with its struct monitor. */
const struct object_type monitor_type = {
	.kind = STORE_MONITOR,
	.noun = "monitor",
	.plural = "monitors",
	.schema = &monitor_schema,
	.size_bytes = sizeof(struct monitor),
	.owner = offsetof(struct monitor, organization),
	.name = offsetof(struct monitor, name),
	.name_per_owner = true,
	.next = next_monitor,
	.load = load_monitor,
};
