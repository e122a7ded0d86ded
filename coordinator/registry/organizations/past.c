// SPDX-License-Identifier: MIT
#include "coordinator/registry/organizations/past_internal.h"

#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/reporting/exclusions.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/reporting/seals.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define EVERYTHING INT64_MAX /* as the instant until which something was stored */

// clang-format off
#define OF(member) offsetof(struct former_organization, member)
static const struct field former_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED},
	{.name = "original", .type = FIELD_STRING, .offset = OF(original), .flags = FIELD_REQUIRED},
	{.name = "until", .type = FIELD_TIME, .offset = OF(until_wall_ms), .flags = FIELD_REQUIRED},
	{.name = "purging", .type = FIELD_BOOL, .offset = OF(purging), .fallback = "false"},
};
static const struct schema former_schema = {.name = "former_organization",
	.fields = former_fields, .n_fields = ARRAY_LEN(former_fields), .size_bytes = OF(hh)};
/* The audit log shows only the name of an organization that was not registered. */
static const struct schema name_schema = {.name = "organization_name",
	.fields = former_fields, .n_fields = 1, .size_bytes = OF(hh)};
// clang-format on

/* A name under which something is stored. */
struct used_name {
	bool removed; /* explicitly, so its remaining objects do not keep the organization alive */
	int64_t last_wall_ms; /* of its latest change; the clock may have been set back since */
	UT_hash_handle hh;
	char name[];
};

/* ---- names */

static struct used_name *find_name(const struct registry *r, const char *name)
{
	struct used_name *used;

	HASH_FIND_STR(r->past->names, name, used);
	return used;
}

static struct former_organization *find_former(const struct registry *r, const char *name)
{
	struct former_organization *former;

	HASH_FIND_STR(r->past->formers, name, former);
	return former;
}

/* The operator's own organization never ends. */
static bool can_end(const char *name)
{
	const char *why;

	return name && organization_check(&name, &why) == 0 &&
	       strcmp(name, ORGANIZATION_DEFAULT) != 0;
}

static struct used_name *remember(struct registry *r, const char *name)
{
	struct used_name *used = find_name(r, name);
	int64_t now_wall_ms = clock_wall_ms();

	if (!used) {
		used = mem_alloc(sizeof(*used) + strlen(name) + 1);
		memcpy(used->name, name, strlen(name) + 1);
		HASH_ADD_STR(r->past->names, name, used);
	}
	if (now_wall_ms > used->last_wall_ms)
		used->last_wall_ms = now_wall_ms;
	return used;
}

static void forget_name(struct registry *r, struct used_name *used)
{
	HASH_DEL(r->past->names, used);
	free(used);
}

/* Exclusions and seals do not count: they are part of the history. Nor do receivers without
 * channels. */
static bool owns_something(struct registry *r, const char *name)
{
	if (references_first(r, REFERENT_ORGANIZATION, name) ||
		registry_knows_organization(r, name))
		return true;
	for (const struct object_type *const *type = object_types; *type; type++)
		if (!leftovers_is_history(*type) && *type != &receivers_type &&
			collection_count(&r->collection[(*type)->kind], name) > 0)
			return true;
	return false;
}

static bool has_ended(struct registry *r, const struct used_name *used)
{
	return used && (used->removed || !owns_something(r, used->name));
}

const char *past_name_at(struct registry *r, const char *name, int64_t wall_ms)
{
	/* The table is in the order of the renamings. */
	for (const struct former_organization *f = r->past ? r->past->formers : NULL; f;
		f = f->hh.next)
		if (wall_ms <= f->until_wall_ms && strcmp(f->original, name) == 0)
			return f->name;
	return name;
}

bool past_has(struct registry *r, const char *name)
{
	return r->past && (find_former(r, name) || has_ended(r, find_name(r, name)));
}

void past_each(struct registry *r, past_fn fn, void *arg)
{
	if (!r->past)
		return;
	for (const struct used_name *used = r->past->names; used; used = used->hh.next)
		fn(arg, used->name, has_ended(r, used), NULL);
	for (const struct former_organization *f = r->past->formers; f; f = f->hh.next)
		fn(arg, f->name, true, f);
}

/* ---- renaming */

static void put_former(struct store_batch *b, const struct former_organization *former)
{
	store_put_new(b, STORE_FORMER_ORGANIZATION, &former->id, former->name,
		schema_encode(&former_schema, SCHEMA_WIRE, former));
}

static struct former_organization *former_new(
	struct registry *r, const char *original, int64_t until_wall_ms)
{
	struct former_organization *former = mem_alloc(sizeof(*former));
	int number = 0;

	do {
		free(former->name);
		former->name =
			mem_printf("%.*s~%d", ORGANIZATION_MAX_BYTES - 8, original, ++number);
	} while (find_former(r, former->name));
	former->id = id_new();
	former->original = mem_strdup(original);
	former->until_wall_ms = until_wall_ms;
	HASH_ADD_KEYPTR(hh, r->past->formers, former->name, strlen(former->name), former);
	return former;
}

void past_forget(struct registry *r, struct former_organization *former)
{
	HASH_DEL(r->past->formers, former);
	schema_clear(&former_schema, former);
	free(former);
}

static void rename_exclusions(struct registry *r, const struct former_organization *former,
	int64_t until_wall_ms, struct store_batch *b)
{
	OBJECTS_FOREACH (r, &exclusion_type, struct excluded_period, e) {
		if (!text_same(e->about.organization, former->original) ||
			e->created_wall_ms > until_wall_ms)
			continue;
		collection_count_add(&r->collection[STORE_EXCLUSION], former->original, -1);
		collection_count_add(&r->collection[STORE_EXCLUSION], former->name, 1);
		owned_remove(&r->collection[STORE_EXCLUSION], &exclusion_type, e);
		mem_set(&e->about.organization, former->name);
		owned_add(&r->collection[STORE_EXCLUSION], &exclusion_type, e);
		object_store(&exclusion_type, e, b);
	}
}

/* The organization is a part of a seal's key. Older versions had no seals, so all of them belong to
 * FORMER. */
static void rename_seals(
	struct registry *r, const struct former_organization *former, struct store_batch *b)
{
	for (struct sealed_month *seal = objects_next(r, &seal_type, NULL), *next; seal;
		seal = next) {
		next = objects_next(r, &seal_type, seal);
		if (strcmp(seal->organization, former->original) != 0)
			continue;
		struct sealed_month *renamed = object_copy(&seal_type, seal);

		objects_unlink(r, &seal_type, seal);
		object_free(&seal_type, seal);
		mem_set(&renamed->organization, former->name);
		object_store(&seal_type, objects_insert(r, &seal_type, renamed), b);
	}
}

/*
 * Gives what was stored under NAME until UNTIL_WALL_MS to a new former organization. This takes
 * effect in memory at once. The caller submits B as STORE_EVENTUALLY, so every change of the
 * namesake is committed after it.
 */
static struct former_organization *retire(
	struct registry *r, const char *name, int64_t until_wall_ms, struct store_batch *b)
{
	struct used_name *used = remember(r, name);
	bool all = until_wall_ms == EVERYTHING;
	struct former_organization *former =
		former_new(r, name, all ? used->last_wall_ms : until_wall_ms);

	if (all)
		forget_name(r, used);
	log_info("organization.history_renamed from=%s to=%s", former->original, former->name);
	registry_tell(r, RENAMED_ORGANIZATION, former);
	put_former(b, former);
	store_rename_organization(b, former->original, former->name, until_wall_ms);
	rename_exclusions(r, former, until_wall_ms, b);
	if (all)
		rename_seals(r, former, b);
	census_rename(r, former->original, former->name, former->until_wall_ms, b);
	secret_urls_remove_older(r->links, b, former->original, until_wall_ms);
	return former;
}

void past_use_name(struct registry *r, const char *name, bool adds)
{
	if (!r->past || !can_end(name))
		return;
	if (adds && !registry_organization(r, name))
		(void)leftovers_delete(r, name, NULL, NULL);
	if (adds && has_ended(r, find_name(r, name))) {
		struct store_batch *b = store_batch_new(r->store);

		(void)retire(r, name, EVERYTHING, b);
		store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
	} else if (owns_something(r, name)) {
		(void)remember(r, name);
	}
}

/* ---- removing */

static int64_t written_wall_ms(const struct object_type *type, const void *object)
{
	if (type == &secret_type)
		return ((const struct secret *)object)->changed_wall_ms;
	return type->created ? *(int64_t *)OBJECT_MEMBER(object, type->created)
			     : id_wall_ms(object);
}

/* Removes what does not prevent the removal of NAME, if it is from before UNTIL_WALL_MS. An object
 * that a later organization of that name uses cannot be removed, and stays. */
static void remove_leftovers(struct registry *r, const char *name, int64_t until_wall_ms)
{
	const struct receivers *rc = registry_receivers(r, name);

	for (const struct object_type *const *type = object_types; *type; type++)
		for (const void *object = NULL;
			leftovers_include(*type) && (object = objects_next(r, *type, object));)
			if (text_same(object_owner(*type, object), name) &&
				written_wall_ms(*type, object) <= until_wall_ms)
				(void)registry_remove(
					r, *type, object, &(struct problems){0}, NULL, NULL);
	if (rc && !receivers_can_send(rc) && rc->groups.n + rc->routes.n + rc->rotas.n > 0) {
		json_t *nothing = json_pack("{s:[], s:[]}", "channels", "rotas");
		struct problems none = {0};

		(void)registry_set_receivers(r, name, nothing, false, &none, NULL, NULL);
		json_decref(nothing);
	}
}

struct removal {
	struct registry *registry;
	char *name;
	bool purge;
	struct id purged; /* the former organization, once its purge has begun */
	json_t *author;
	registry_done_fn done;
	void *arg;
	struct removal *prev, *next;
};

static void removal_free(struct removal *removal)
{
	DL_DELETE(removal->registry->past->removals, removal);
	json_decref(removal->author);
	free(removal->name);
	free(removal);
}

static void removal_end(void *arg, enum store_error error)
{
	struct removal *removal = arg;

	purge_start(removal->registry);
	removal->done(removal->arg, error, &removal->purged);
	removal_free(removal);
}

/* The audit entry belongs to no organization, so that it outlasts the purge. */
static void begin_purge(struct removal *removal)
{
	struct registry *r = removal->registry;
	struct store_batch *b = store_batch_new(r->store);
	struct former_organization *former = find_former(r, removal->name);
	json_t *author = r->author;

	if (!former)
		former = retire(r, removal->name, EVERYTHING, b);
	former->purging = true;
	removal->purged = former->id;
	put_former(b, former);
	r->author = removal->author;
	registry_audit(r, b,
		&(struct audited){.what = "history",
			.name = former->name,
			.id = former->id,
			.schema = &name_schema,
			.old = former});
	r->author = author;
	store_submit(r->store, b, STORE_EVENTUALLY, removal_end, removal);
}

static void removed_cb(void *arg, enum store_error error)
{
	struct removal *removal = arg;

	if (error == STORE_OK)
		remember(removal->registry, removal->name)->removed = true;
	if (error == STORE_OK && removal->purge)
		begin_purge(removal);
	else
		removal_end(removal, error);
}

static void unregistered_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	removed_cb(arg, error);
}

/* An organization that is not registered has nothing to delete, but the next start learns of its
 * end from the audit log. */
static void remove_unregistered(struct removal *removal)
{
	struct registry *r = removal->registry;
	struct store_batch *b = store_batch_new(r->store);

	registry_audit(r, b,
		&(struct audited){.what = "organization",
			.name = removal->name,
			.organization = removal->name,
			.id = id_new(),
			.schema = &name_schema,
			.old = &(struct former_organization){.name = removal->name}});
	store_submit(r->store, b, STORE_OR_FAIL, removed_cb, removal);
}

static bool is_removed(const struct registry *r, const char *name)
{
	const struct used_name *used = find_name(r, name);

	return find_former(r, name) || (used && used->removed);
}

bool past_can_remove(struct registry *r, const char *name, bool purge)
{
	if (registry_organization(r, name) || (purge && strcmp(name, ORGANIZATION_DEFAULT) == 0))
		return true;
	if (!r->past)
		return false;
	json_t *leftovers = leftovers_find(r, name);
	bool has_leftovers = leftovers != NULL;

	json_decref(leftovers);
	if (has_leftovers || is_removed(r, name))
		return has_leftovers || purge;
	return can_end(name) && (find_name(r, name) || owns_something(r, name));
}

int past_remove(struct registry *r, const char *name, bool purge, struct problems *p,
	registry_done_fn done, void *arg)
{
	bool lasts = !r->past || strcmp(name, ORGANIZATION_DEFAULT) == 0;
	struct removal *removal;

	if (lasts && purge)
		problems_add(p, "purge", "the history of '%.64s' cannot be purged", name);
	if (lasts)
		return registry_remove_organization(r, name, p, done, arg);
	DL_FOREACH (r->past->removals, removal)
		if (strcmp(removal->name, name) == 0)
			problems_add(p, "name", "'%s' is being changed right now; try again", name);
	registry_refuse_organization_removal(r, name, p);
	if (p->total)
		return -1;
	removal = mem_alloc(sizeof(*removal));
	*removal = (struct removal){.registry = r,
		.name = mem_strdup(name),
		.purge = purge,
		.author = json_incref(r->author),
		.done = done,
		.arg = arg};
	DL_APPEND(r->past->removals, removal);
	if (!purge && leftovers_delete(r, name, removal_end, removal))
		return 0;
	if (!registry_organization(r, name) && is_removed(r, name)) {
		begin_purge(removal);
		return 0;
	}
	remove_leftovers(r, name, EVERYTHING);
	if (registry_organization(r, name))
		ensure(registry_remove_organization(r, name, p, unregistered_cb, removal) == 0);
	else
		remove_unregistered(removal);
	return 0;
}

/* ---- opening */

struct opening {
	struct registry *registry;
	bool done, failed;
};

static void load_former(void *arg, const struct id *id, const json_t *doc)
{
	struct opening *o = arg;
	struct former_organization *former = mem_alloc(sizeof(*former));
	struct problems problems = {0};

	if (schema_decode(&former_schema, SCHEMA_WIRE, doc, former, &problems) == -1) {
		schema_clear(&former_schema, former);
		free(former);
		o->failed = true;
		return;
	}
	former->id = *id;
	HASH_ADD_KEYPTR(hh, o->registry->past->formers, former->name, strlen(former->name), former);
}

static void load_name(void *registry, const char *name)
{
	if (can_end(name))
		(void)remember(registry, name);
}

static void opened_cb(void *arg, enum store_error error UNUSED)
{
	struct opening *o = arg;

	o->done = true;
	loop_stop(o->registry->loop);
}

/* This version renames the history before a name is used again, so only an older one leaves a
 * removal that other entries follow. */
static void load_removal(struct registry *r, const json_t *row, struct store_batch *b)
{
	const char *name = value_text(row, "organization", NULL);
	int64_t removed_wall_ms = value_int(row, "removed_wall_ms", 0);

	load_name(r, name);
	if (!can_end(name) || removed_wall_ms == 0)
		return;
	remove_leftovers(r, name, removed_wall_ms);
	if (value_int(row, "later", 0) > 0)
		(void)retire(r, name, removed_wall_ms, b);
	else
		remember(r, name)->removed = true;
}

static void names_cb(void *arg, enum store_error error, const json_t *list)
{
	struct opening *o = arg;
	struct registry *r = o->registry;
	struct store_batch *b = store_batch_new(r->store);
	const json_t *row;
	size_t i;

	o->failed = !list;
	json_array_foreach (list, i, row)
		load_removal(r, row, b);
	if (!store_batch_is_empty(b)) {
		store_submit(r->store, b, STORE_EVENTUALLY, opened_cb, o);
		return;
	}
	store_batch_free(b);
	opened_cb(o, error);
}

int past_open(struct registry *r)
{
	struct opening o = {.registry = r};

	r->past = mem_alloc(sizeof(*r->past));
	timer_init(&r->past->purge.start, r->loop, purge_start, r);
	census_each(r, load_name, r);
	if (store_each(r->store, STORE_FORMER_ORGANIZATION, load_former, &o) == -1)
		o.failed = true;
	if (!o.failed)
		store_query_organizations(r->store, names_cb, &o);
	while (!o.failed && !o.done)
		loop_run(r->loop);
	if (o.failed) {
		log_error("store.unreadable detail=\"the former organizations cannot be read\"");
		return -1;
	}
	timer_set(&r->past->purge.start, 0);
	return 0;
}

void past_close(struct registry *r)
{
	struct removal *removal, *next;

	if (!r->past)
		return;
	DL_FOREACH_SAFE (r->past->removals, removal, next)
		removal_free(removal);
	while (r->past->formers)
		past_forget(r, r->past->formers);
	while (r->past->names)
		forget_name(r, r->past->names);
	timer_clear(&r->past->purge.start);
	free(r->past);
}
