// SPDX-License-Identifier: MIT
/* The registry's tables of probes and monitors, and its listeners. */
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"

#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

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
	shown_attach(r, &entry->m);
	check_rates_change(&r->loads, &entry->m, 1);
	uses_change(&r->uses, &entry->m, 1);
	references_add(r, entry);
	json_object_clear(r->reports);
	registry_index_monitor(r, entry);
}

static void unindex_monitor(struct registry *r, struct registered *entry, bool keeps_organization)
{
	check_rates_change(&r->loads, &entry->m, -1);
	uses_change(&r->uses, &entry->m, -1);
	references_remove(r, entry, keeps_organization);
	json_object_clear(r->reports);
	registry_unindex_monitor(r, entry);
	shown_detach(&entry->m);
}

static void record_edit(struct registered *entry, const struct monitor *next)
{
	json_t *options = monitor_edited_options(&entry->m, next);
	char *text = json_array_size(options) > 0 ? dump_json(options, JSON_COMPACT) : NULL;

	free(entry->edit);
	entry->edit = text ? mem_alloc(sizeof(*entry->edit) + strlen(text) + 1) : NULL;
	if (text) {
		entry->edit->at_ms = clock_now_ms();
		memcpy(entry->edit->options, text, strlen(text) + 1);
	}
	free(text);
	json_decref(options);
}

struct registered *registry_insert_monitor(struct registry *r, struct monitor *take)
{
	struct registered *entry = registry_monitor(r, &take->id);

	if (entry) {
		if (take->revision != entry->m.revision)
			record_edit(entry, take);
		unindex_monitor(r, entry, strcmp(entry->m.organization, take->organization) == 0);
		options_release(r, &entry->m);
		monitor_clear(&entry->m);
		entry->m = *take;
	} else {
		entry = mem_alloc(sizeof(*entry));
		entry->m = *take;
		HASH_ADD(hh, r->monitors, m.id, sizeof(entry->m.id), entry);
	}
	memset(take, 0, sizeof(*take));
	options_share(r, &entry->m);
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
	pauses_clear(r, entry);
	tenures_clear(r, entry);
	HASH_DELETE(hh, r->monitors, entry);
	unindex_monitor(r, entry, false);
	options_release(r, &entry->m);
	monitor_clear(&entry->m);
	free(entry->edit);
	free(entry);
}

/* ---- the end */

void registry_close(struct registry *r)
{
	struct probe *probe, *probe_next;
	struct registered *entry, *entry_next;
	struct change *change, *change_next;

	task_stop(&r->applying);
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
	check_rates_clear(&r->loads);
	uses_clear(&r->uses);
	quota_forget_trials(r, INT64_MAX);
	json_decref(r->author);
	json_decref(r->listed);
	json_decref(r->reports);
	free(r->setup_file);
	past_close(r);
	census_clear(r);
	free(r);
}

/* ---- listeners */

void registry_set_per_target(struct registry *r, int64_t per_target)
{
	r->per_target = per_target;
}

void registry_set_links(struct registry *r, struct secret_urls *links)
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
	r->n_told++;
	r->generation += what == CHANGED_MONITOR || what == REMOVED_MONITOR ||
			 what == CHANGED_REGION || what == REMOVED_REGION ||
			 what == CHANGED_SECRET || what == REMOVED_PROBE ||
			 what == RENAMED_ORGANIZATION || what == PURGED_ORGANIZATION;
	for (int i = 0; i < r->n_listeners; i++)
		r->listener[i].fn(r->listener[i].arg, what, object);
}

uint64_t registry_count_changes(const struct registry *r)
{
	return r->n_told;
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

struct registered *registry_next_monitor_in(
	struct registry *r, const char *scope, const struct id *after)
{
	if (scope_is_wide(scope))
		return registry_next_monitor(r, after);
	const struct registered *entry = after ? registry_monitor(r, after) : NULL;

	if (entry && strcmp(entry->m.organization, scope) == 0)
		return registry_follow_monitor_in(r, scope, entry);
	const struct reference *at = references_first(r, REFERENT_ORGANIZATION, scope);

	while (at && after && id_compare(&at->entry->m.id, after) <= 0)
		at = at->next;
	return at ? at->entry : NULL;
}

struct registered *registry_follow_monitor_in(
	struct registry *r, const char *scope, const struct registered *after)
{
	if (scope_is_wide(scope))
		return registry_follow_monitor(r, after);
	const struct reference *at = after ? references_to_organization(after)->next
					   : references_first(r, REFERENT_ORGANIZATION, scope);

	return at ? at->entry : NULL;
}

size_t registry_count_monitors(const struct registry *r)
{
	return HASH_COUNT(r->monitors);
}

/* ---- monitors as objects */

static void *next_monitor(struct registry *r, const void *after)
{
	return registry_follow_monitor(r, after);
}

static void load_monitor(struct registry *r, void *take)
{
	monitor_migrate(take);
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
