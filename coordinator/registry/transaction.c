// SPDX-License-Identifier: MIT
/* Stages, validates and commits changes of objects. The rules here hold for every kind. */
#include "coordinator/registry/by_provider.h"
#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/names/referrers.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <utlist.h>

struct transaction *transaction_new(struct registry *r, const struct actor *actor)
{
	struct transaction *t = mem_alloc(sizeof(*t));

	t->registry = r;
	if (actor)
		t->actor = *actor;
	t->actor.scope = t->scope = mem_strdup(t->actor.scope);
	t->actor.name = t->name = mem_strdup(t->actor.name);
	t->author = json_incref(r->author);
	t->version = r->version;
	t->generation = r->generation;
	return t;
}

void transaction_free(struct transaction *t)
{
	ensure(t->depth == 0);
	for (const struct object_type *const *type = object_types; *type; type++)
		collection_clear(&t->collection[(*type)->kind], *type);
	plan_marks_clear(&t->marks);
	for (size_t i = 0; i < PLAN_KEYS; i++)
		json_decref(t->positions[i]);
	if (t->plan)
		registry_plan_free(t->plan);
	json_decref(t->author);
	json_decref(t->declared);
	json_decref(t->leftovers);
	free(t->scope);
	free(t->name);
	free(t);
}

bool transaction_is_current(const struct transaction *t)
{
	return t->version == t->registry->version && t->generation == t->registry->generation;
}

void transaction_declare(struct transaction *t, const char *name)
{
	if (!t->declared)
		t->declared = json_object();
	json_object_set_new(t->declared, name, json_true());
}

void transaction_enter(struct transaction *t)
{
	ensure(!t->registry->entered || t->registry->entered == t);
	t->registry->entered = t;
	t->depth++;
}

void transaction_leave(struct transaction *t)
{
	if (--t->depth == 0)
		t->registry->entered = NULL;
}

const struct staged *transaction_next(const struct transaction *t, const struct staged *after)
{
	const struct entry *e = t->entries;

	if (after)
		e = ((struct entry *)((uintptr_t)after - offsetof(struct entry, staged)))->next;
	return e ? &e->staged : NULL;
}

json_t *staged_changes(const struct staged *staged)
{
	return object_changes(staged->type->schema, staged->old, staged->now);
}

/* ---- staging */

const struct staged *staged_in_flight(
	const struct registry *r, const struct object_type *type, const struct id *id)
{
	const struct staged *last = NULL;
	const struct change *change;
	const struct entry *e;

	DL_FOREACH (r->changes, change)
		if (change->transaction &&
			(e = collection_get(&change->transaction->collection[type->kind], id)) &&
			e->staged.kind != PLAN_UNCHANGED)
			last = &e->staged;
	return last;
}

static const char *label(const struct object_type *type, const void *object)
{
	return object_title(type, object) ? object_title(type, object) : type->noun;
}

static void reject_busy(const struct object_type *type, const void *object, struct problems *p)
{
	problems_add(p, "name", "'%s' is being changed right now; try again", label(type, object));
}

/* Two changes of one object must not be staged together or be in flight together: the second would
 * not know of the first. */
static void check_no_concurrent_change(struct transaction *t, const struct object_type *type,
	const void *object, struct problems *p)
{
	char *key = entry_key(type, object);

	if (collection_named(&t->collection[type->kind], key))
		problems_add(p, "name", "%s '%s' occurs twice in this request", tr(type->noun),
			label(type, object));
	else if (change_reserves(t->registry, type->kind, key))
		reject_busy(type, object, p);
	free(key);
}

/* Takes ownership of OBJECT. */
static const struct staged *stage(struct transaction *t, const struct object_type *type,
	enum plan_kind kind, const void *old, void *object)
{
	struct collection *c = &t->collection[type->kind];
	struct entry *e = entry_of(object);

	e->staged = (struct staged){
		.type = type, .kind = kind, .old = old, .now = kind == PLAN_REMOVE ? NULL : object};
	collection_add(c, type, object, false);
	collection_count_add(
		c, object_owner(type, object), (kind == PLAN_CREATE) - (kind == PLAN_REMOVE));
	DL_APPEND(t->entries, e);
	return &e->staged;
}

static const void *find_old(struct registry *r, const struct put *put, const void *object)
{
	const struct collection *c = &r->collection[put->type->kind];
	const struct entry *e = NULL;

	if (object_name(put->type, object)) {
		char *key = entry_key(put->type, object);
		e = collection_named(c, key);
		free(key);
	} else if (put->replaces) {
		e = collection_get(c, put->replaces);
	}
	return e ? e->object : NULL;
}

/* Sets the members that an object keeps for life. */
static void stamp(
	const struct transaction *t, const struct object_type *type, const struct draft *d)
{
	size_t author = type->personal[0].kind == PERSONAL_AUTHOR ? type->personal[0].offset : 0;

	*(struct id *)d->object = d->old ? *(const struct id *)d->old : id_new();
	if (type->created)
		*(int64_t *)OBJECT_MEMBER(d->object, type->created) =
			d->old ? *(int64_t *)OBJECT_MEMBER(d->old, type->created) : clock_wall_ms();
	if (type->source && d->old)
		mem_set(OBJECT_MEMBER(d->object, type->source),
			*(char **)OBJECT_MEMBER(d->old, type->source));
	if (author)
		mem_set(OBJECT_MEMBER(d->object, author),
			d->old ? *(char **)OBJECT_MEMBER(d->old, author) : t->name);
}

/* A selector that only names monitors needs no owner, and gets one with its first service or
 * label. */
static bool gets_first_owner(const struct object_type *type, const struct draft *d)
{
	return type->coverage && !object_owner(type, d->old) &&
	       !coverage_is_generic(OBJECT_MEMBER(d->old, type->coverage)) &&
	       coverage_is_generic(OBJECT_MEMBER(d->object, type->coverage));
}

static void check_owner(const struct object_type *type, const struct draft *d, struct problems *p)
{
	if (!object_is_owned(type, d->object, d->scope))
		scope_refuse(d->scope, false, "", "organization", p);
	else if (d->old && !text_same(object_owner(type, d->old), object_owner(type, d->object)) &&
		 !gets_first_owner(type, d))
		problems_add(p, "organization",
			"%s '%s' cannot move to another organization; remove it first",
			tr(type->noun), label(type, d->old));
}

static void validate(
	struct transaction *t, const struct put *put, struct draft *d, struct problems *p)
{
	const struct object_type *type = put->type;

	if (type->decode)
		type->decode(d, p);
	else
		(void)schema_decode(type->schema, SCHEMA_STRICT, d->in, d->object, p);
	if (p->total)
		return;
	if (type->name_per_owner || put->name) /* a name of another organization reveals nothing */
		check_owner(type, d, p);
	if (p->total)
		return;
	d->old = find_old(t->registry, put, d->object);
	if (d->old && (put->fresh || !object_is_owned(type, d->old, d->scope))) {
		problems_add(p, "name", "'%s' is a registered %s already", label(type, d->object),
			tr(type->noun));
		return;
	}
	stamp(t, type, d);
	check_no_concurrent_change(t, type, d->object, p);
	if (type->check)
		type->check(d, p);
	if (p->total)
		return;
	if (type->derive)
		type->derive(d->object);
	check_owner(type, d, p);
	by_provider_stamp(type, d); /* the type's check may have filled in the owner */
	by_provider_check(d->registry, type, d->scope, d->old, d->object, p);
	if (!p->total && t->actor.check)
		t->actor.check(t->actor.arg, type, d, p);
}

static enum plan_kind kind_of(const struct put *put, const struct draft *d)
{
	json_t *changes;
	bool same;

	if (!d->old || put->force)
		return d->old ? PLAN_UPDATE : PLAN_CREATE;
	changes = object_changes(put->type->schema, d->old, d->object);
	same = json_array_size(changes) == 0;
	json_decref(changes);
	return same ? PLAN_UNCHANGED : PLAN_UPDATE;
}

const struct staged *transaction_put(
	struct transaction *t, const struct put *put, struct problems *p)
{
	struct draft d = {.registry = t->registry,
		.scope = t->scope,
		.in = put->in,
		.name = put->name,
		.prepared = put->prepared,
		.object = object_new(put->type)};
	struct problems own = {0};

	ensure(!put->type->next);
	transaction_enter(t);
	validate(t, put, &d, &own);
	transaction_leave(t);
	if (own.total == 0) {
		enum plan_kind kind = kind_of(put, &d);

		if (put->finish)
			kind = put->finish(put->finish_arg, &d, kind);
		return stage(t, put->type, kind, d.old, d.object);
	}
	for (size_t i = 0; i < own.n; i++)
		problems_add_at(
			p, put->path ? put->path : "", own.item[i].path, "%s", own.item[i].message);
	p->total += own.total - own.n;
	object_free(put->type, d.object);
	return NULL;
}

const struct staged *transaction_remove(struct transaction *t, const struct object_type *type,
	const struct id *id, struct problems *p)
{
	const struct entry *e = collection_get(&t->registry->collection[type->kind], id);
	size_t before = p->total;
	char text[ID_TEXT_SIZE];

	if (!e || !object_is_owned(type, e->object, t->scope)) {
		problems_add(p, "name", "there is no %s '%s'", tr(type->noun), id_format(id, text));
		return NULL;
	}
	check_no_concurrent_change(t, type, e->object, p);
	by_provider_check(t->registry, type, t->scope, e->object, nullptr, p);
	if (p->total > before)
		return NULL;
	return stage(t, type, PLAN_REMOVE, e->object, object_copy(type, e->object));
}

void transaction_restore(struct transaction *t, const struct object_type *type, void *take)
{
	stage(t, type, PLAN_CREATE, NULL, take);
}

/* ---- rules over the whole transaction */

/* Objects that are being created count, so that parallel requests cannot exceed a quota
 * together. */
static void check_quota(struct transaction *t, const struct object_type *type, const char *owner,
	struct problems *p)
{
	struct registry *r = t->registry;
	int64_t now = collection_count(&r->collection[type->kind], owner),
		more = collection_count(&t->collection[type->kind], owner);
	const struct change *change;

	DL_FOREACH (r->changes, change)
		if (change->transaction &&
			collection_count(&change->transaction->collection[type->kind], owner) > 0)
			now += collection_count(
				&change->transaction->collection[type->kind], owner);
	/* Keys for several organizations have no owner either, and must not lock the operator
	 * out. */
	if (owner[0] || t->scope || !type->owned_by)
		quota_check_objects(r, type, owner[0] ? owner : NULL, now, more, p);
}

/* A file does not name the objects that are pruned, so the error message has to. */
static void check_removal(
	struct transaction *t, const struct object_type *type, const void *old, struct problems *p)
{
	struct problems own = {0};

	if (type->refuse_removal)
		type->refuse_removal(t->registry, old, t->actor.from_file ? &own : p);
	if (t->actor.check_removal)
		t->actor.check_removal(t->actor.arg, type, old, t->actor.from_file ? &own : p);
	for (size_t i = 0; i < own.n; i++)
		problems_add(p, "prune", "%s '%s' cannot be removed: %s", tr(type->noun),
			label(type, old), own.item[i].message);
	p->total += own.total - own.n;
}

int transaction_check(struct transaction *t, struct problems *p)
{
	const struct entry *e;
	const char *owner;
	json_t *count;

	transaction_enter(t);
	for (const struct object_type *const *type = object_types; *type; type++)
		json_object_foreach (t->collection[(*type)->kind].counts, owner, count)
			check_quota(t, *type, owner, p);
	DL_FOREACH (t->entries, e)
		if (e->staged.kind == PLAN_REMOVE)
			check_removal(t, e->staged.type, e->staged.old, p);
	DL_FOREACH (t->entries, e)
		if (e->staged.type == &receivers_type && e->staged.old)
			referrers_check_channels(t->registry, e->staged.old, e->staged.now, p);
	if (t->plan)
		referrers_check_objects(
			t->registry, t->plan->item, t->plan->n, FATE_REMOVED, "prune", p);
	transaction_leave(t);
	return p->total ? -1 : 0;
}

/* ---- the commit */

static bool ends_organization(const struct staged *s)
{
	return s->type == &organization_type && s->kind == PLAN_REMOVE;
}

/* These entries come last, because the next start would attribute a later entry to a new
 * organization of the same name. */
void transaction_audit_last(const struct transaction *t, struct store_batch *b)
{
	for (const struct staged *s = NULL; (s = transaction_next(t, s));)
		if (ends_organization(s))
			audit_object(t->registry, t->author, b, s);
}

/* Adds the staged objects and their audit entries to B. */
static void transaction_write(struct transaction *t, struct store_batch *b)
{
	const struct entry *e;

	leftovers_write(t, b); /* first, because an audit entry would delete what is to return */
	DL_FOREACH (t->entries, e) {
		const struct staged *s = &e->staged;

		if (s->kind == PLAN_UNCHANGED)
			continue;
		if (!ends_organization(s))
			audit_object(t->registry, t->author, b, s);
		if (s->now)
			object_store(s->type, s->now, b);
		else
			store_remove(b, s->type->kind, s->old);
		if (s->old && s->type->cascade)
			s->type->cascade(t->registry, s->old, s->now, b);
	}
}

/* The old version is looked up again, since a maintenance may have expired meanwhile. */
static void apply_entry(struct transaction *t, struct entry *e)
{
	const struct object_type *type = e->staged.type;
	struct registry *r = t->registry;
	enum plan_kind kind = e->staged.kind;
	void *object = e->object;

	DL_DELETE(t->entries, e);
	collection_unlink(&t->collection[type->kind], object);
	e->staged = (struct staged){0};
	if (kind == PLAN_CREATE || kind == PLAN_UPDATE) {
		object = objects_insert(r, type, object);
		if (type->applied)
			type->applied(r, object, false);
		return;
	}
	object = kind == PLAN_REMOVE ? objects_get(r, type, object) : NULL;
	object_free(type, e->object);
	if (!object)
		return;
	objects_unlink(r, type, object);
	if (type->applied)
		type->applied(r, object, true);
	object_free(type, object);
}

static void apply_type(struct transaction *t, const struct object_type *type, bool removals)
{
	struct entry *e, *next;

	HASH_ITER (hh, t->collection[type->kind].by_key, e, next)
		if ((e->staged.kind == PLAN_REMOVE) == removals)
			apply_entry(t, e);
}

void transaction_apply_early(struct transaction *t)
{
	for (size_t i = 0; object_types[i] != &monitor_type; i++)
		apply_type(t, object_types[i], false);
	/* A large plan takes several turns of the loop, in which its first monitors already run. */
	apply_type(t, &mute_type, false);
}

/* In this order, listeners never see a reference to an object that is missing. */
void transaction_apply(struct transaction *t)
{
	size_t i = 0;

	while (object_types[i])
		apply_type(t, object_types[i++], false);
	while (i-- > 0)
		apply_type(t, object_types[i], true);
	transaction_free(t);
}

static void apply_change(struct change *change)
{
	transaction_apply(change->transaction);
}

static void drop_change(struct change *change)
{
	transaction_free(change->transaction);
}

static bool collides(const struct transaction *t)
{
	const struct entry *e;

	DL_FOREACH (t->entries, e)
		if (change_reserves(t->registry, e->staged.type->kind, e->key))
			return true;
	return false;
}

int transaction_commit(struct transaction *t, registry_done_fn done, void *arg)
{
	static const struct id none;
	struct registry *r = t->registry;
	struct plan *plan = t->plan;
	struct store_batch *b;
	struct change *change;

	if (!transaction_is_current(t) || collides(t) || (plan && plan_collides(r, plan))) {
		transaction_free(t);
		return -1;
	}
	b = store_batch_new(r->store);
	transaction_write(t, b);
	change = change_new(r, STORE_KIND_COUNT,
		t->entries ? (const void *)t->entries->object : &none, done, arg);
	json_decref(change->author);
	change->author = json_incref(t->author);
	change->transaction = t;
	t->plan = NULL;
	if (plan) {
		plan_submit(change, plan, b);
		return 0;
	}
	change->apply = apply_change;
	change->drop = drop_change;
	change_submit(change, b);
	return 0;
}

/* ---- transactions of one object */

static int finish(struct transaction *t, struct problems *p, registry_done_fn done, void *arg)
{
	int result = transaction_check(t, p);

	if (result == 0)
		ensure(transaction_commit(t, done, arg) == 0);
	else
		transaction_free(t);
	return result;
}

int registry_put(struct registry *r, const struct actor *actor, const struct put *put,
	struct problems *p, registry_done_fn done, void *arg)
{
	struct transaction *t = transaction_new(r, actor);
	struct put forced = *put;

	forced.force = true;
	transaction_put(t, &forced, p);
	if (!put->dry_run)
		return finish(t, p, done, arg);
	(void)transaction_check(t, p);
	transaction_free(t);
	return p->total ? -1 : 0;
}

int registry_replace(struct registry *r, const struct object_type *type, void *take,
	struct problems *p, registry_done_fn done, void *arg)
{
	struct transaction *t = transaction_new(r, NULL);
	const void *old = objects_get(r, type, take);

	if (type->derive)
		type->derive(take);
	check_no_concurrent_change(t, type, take, p);
	stage(t, type, old ? PLAN_UPDATE : PLAN_CREATE, old, take);
	return finish(t, p, done, arg);
}

int registry_remove(struct registry *r, const struct object_type *type, const struct id *id,
	struct problems *p, registry_done_fn done, void *arg)
{
	struct transaction *t = transaction_new(r, NULL);

	transaction_remove(t, type, id, p);
	return finish(t, p, done, arg);
}
