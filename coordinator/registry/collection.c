// SPDX-License-Identifier: MIT
/* The objects of all kinds in memory. Lookups see the staged objects of a transaction while it is
 * entered. */
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/registry/access/shared_graphs.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

const struct object_type *const object_types[] = {&organization_type, &region_type,
	&enrolment_key_type, &probe_type, &key_type, &secret_type, &monitor_type, &maintenance_type,
	&exclusion_type, &seal_type, &receivers_type, &objective_type, &status_page_type,
	&mute_type, &shared_graph_type, NULL};

/* ---- one object */

static const char *text_at(const void *object, size_t offset)
{
	return offset ? *(char **)OBJECT_MEMBER(object, offset) : NULL;
}

const char *object_owner(const struct object_type *type, const void *object)
{
	return text_at(object, type->owner);
}

const char *object_name(const struct object_type *type, const void *object)
{
	return text_at(object, type->name);
}

const char *object_title(const struct object_type *type, const void *object)
{
	return text_at(object, type->title ? type->title : type->name);
}

bool object_is_owned(const struct object_type *type, const void *object, const char *scope)
{
	if (scope && type->owned_by)
		return type->owned_by(object, scope);
	return registry_owns(scope, object_owner(type, object));
}

bool object_is_visible(const struct object_type *type, const void *object, const char *scope)
{
	return (type->shared && !object_owner(type, object)) ||
	       object_is_owned(type, object, scope);
}

struct entry *entry_of(const void *object)
{
	return (struct entry *)((uintptr_t)object - offsetof(struct entry, object));
}

char *entry_key(const struct object_type *type, const void *object)
{
	const char *name = object_name(type, object);
	char id[ID_TEXT_SIZE];

	if (type->name_per_owner)
		return mem_printf("%s/%s", object_owner(type, object), name);
	return mem_strdup(name ? name : id_format(object, id));
}

void *object_new(const struct object_type *type)
{
	struct entry *e = mem_alloc(sizeof(*e) + type->size_bytes);

	return e->object;
}

void *object_read(const struct object_type *type, const json_t *document, struct problems *p)
{
	void *object = object_new(type);

	if (schema_decode(type->schema, SCHEMA_WIRE, document, object, p) == -1) {
		object_free(type, object);
		return NULL;
	}
	if (type->derive)
		type->derive(object);
	return object;
}

void *object_copy(const struct object_type *type, const void *object)
{
	json_t *document = schema_encode(type->schema, SCHEMA_WIRE, object);
	struct problems none = {0};
	void *copy = object_read(type, document, &none);

	ensure(copy);
	json_decref(document);
	return copy;
}

void object_free(const struct object_type *type, void *object)
{
	if (type->clear)
		type->clear(object);
	schema_clear(type->schema, object);
	free(entry_of(object)->key);
	free(entry_of(object));
}

/* The store keeps a name beside each document for people who read its tables. */
void object_store(const struct object_type *type, const void *object, struct store_batch *b)
{
	json_t *document = schema_encode(type->schema, SCHEMA_WIRE, object);
	char *name = type->name_per_owner ? entry_key(type, object)
		     : type->name         ? mem_strdup(object_title(type, object))
					  : mem_strdup(text_at(object, type->personal[0].offset));

	store_put_new(b, type->kind, object, name, document);
	free(name);
}

/* ---- a collection */

struct entry *collection_named(const struct collection *c, const char *key)
{
	struct entry *e;

	HASH_FIND(hh, c->by_key, key, strlen(key), e);
	return e;
}

struct entry *collection_get(const struct collection *c, const struct id *id)
{
	struct entry *e;

	HASH_FIND(hh_id, c->by_id, id, sizeof(*id), e);
	return e;
}

static int key_order(const struct entry *a, const struct entry *b)
{
	return strcmp(a->key, b->key);
}

void collection_add(struct collection *c, const struct object_type *type, void *object, bool sorted)
{
	struct entry *e = entry_of(object);

	free(e->key);
	e->key = entry_key(type, object);
	if (sorted)
		HASH_ADD_KEYPTR_INORDER(hh, c->by_key, e->key, strlen(e->key), e, key_order);
	else
		HASH_ADD_KEYPTR(hh, c->by_key, e->key, strlen(e->key), e);
	HASH_ADD_KEYPTR(hh_id, c->by_id, object, sizeof(struct id), e);
}

void collection_unlink(struct collection *c, void *object)
{
	struct entry *e = entry_of(object);

	ensure(c->by_key && c->by_id);
	HASH_DELETE(hh, c->by_key, e);
	HASH_DELETE(hh_id, c->by_id, e);
}

void collection_clear(struct collection *c, const struct object_type *type)
{
	struct entry *e = c->by_key, *next;

	owned_clear(c);
	HASH_CLEAR(hh, c->by_key);
	HASH_CLEAR(hh_id, c->by_id);
	for (; e; e = next) {
		next = e->hh.next;
		object_free(type, e->object);
	}
	json_decref(c->counts);
	c->counts = NULL;
}

int64_t collection_count(const struct collection *c, const char *owner)
{
	return json_integer_value(json_object_get(c->counts, owner ? owner : ""));
}

void collection_count_add(struct collection *c, const char *owner, int n)
{
	int64_t sum = collection_count(c, owner) + n;

	if (!c->counts)
		c->counts = json_object();
	if (sum == 0)
		json_object_del(c->counts, owner ? owner : "");
	else
		json_object_set_new(c->counts, owner ? owner : "", json_integer(sum));
}

/* ---- the committed objects */

void *objects_insert(struct registry *r, const struct object_type *type, void *take)
{
	struct collection *c = &r->collection[type->kind];
	struct entry *e = collection_get(c, take);

	r->version++;
	listings_add(r, type, take);
	if (!e) {
		collection_add(c, type, take, type->sorted);
		collection_count_add(c, object_owner(type, take), 1);
		entry_of(take)->number = r->version;
		owned_add(c, type, take);
		return take;
	}
	owned_remove(c, type, e->object);
	collection_count_add(c, object_owner(type, e->object), -1);
	collection_count_add(c, object_owner(type, take), 1);
	if (type->clear)
		type->clear(e->object);
	schema_clear(type->schema, e->object);
	memcpy(e->object, take, type->size_bytes);
	free(entry_of(take)->key);
	free(entry_of(take));
	owned_add(c, type, e->object);
	return e->object;
}

void objects_unlink(struct registry *r, const struct object_type *type, void *object)
{
	struct collection *c = &r->collection[type->kind];

	r->version++;
	owned_remove(c, type, object);
	collection_unlink(c, object);
	collection_count_add(c, object_owner(type, object), -1);
}

void objects_expire(struct registry *r, const struct object_type *type, int64_t cutoff_wall_ms,
	bool (*has_ended)(struct registry *r, const void *object, int64_t wall_ms))
{
	struct store_batch *b = store_batch_new(r->store);

	for (void *object = objects_next(r, type, NULL), *next; object; object = next) {
		next = objects_next(r, type, object);
		if (!has_ended(r, object, cutoff_wall_ms) || staged_in_flight(r, type, object))
			continue;
		store_remove(b, type->kind, object);
		objects_unlink(r, type, object);
		object_free(type, object);
	}
	store_submit_later(r->store, b);
}

/* ---- lookups */

static const struct collection *staged_of(const struct registry *r, const struct object_type *type)
{
	static const struct collection none;

	return r->entered ? &r->entered->collection[type->kind] : &none;
}

static void *unless_removed(struct entry *e)
{
	return e && (!e->staged.type || e->staged.now) ? e->object : NULL;
}

void *objects_get(const struct registry *r, const struct object_type *type, const struct id *id)
{
	struct entry *e = collection_get(staged_of(r, type), id);

	return unless_removed(e ? e : collection_get(&r->collection[type->kind], id));
}

void *objects_named(const struct registry *r, const struct object_type *type, const char *key)
{
	struct entry *e = collection_named(staged_of(r, type), key);

	return unless_removed(e ? e : collection_named(&r->collection[type->kind], key));
}

/* The committed objects that are not staged come first, then the staged ones. */
void *objects_next(struct registry *r, const struct object_type *type, const void *after)
{
	const struct collection *staged = staged_of(r, type);
	struct entry *e;

	if (type->next)
		return type->next(r, after);
	e = after ? entry_of(after)->hh.next : r->collection[type->kind].by_key;
	if (!after || !entry_of(after)->staged.type) {
		while (e && collection_named(staged, e->key))
			e = e->hh.next;
		e = e ? e : staged->by_key;
	}
	while (e && !unless_removed(e))
		e = e->hh.next;
	return unless_removed(e);
}

static void *find_short_name(
	struct registry *r, const struct object_type *type, const char *scope, const char *name)
{
	void *found = NULL;
	int n = 0;

	OBJECTS_FOREACH (r, type, void, object)
		if (text_same(object_name(type, object), name) &&
			object_is_visible(type, object, scope)) {
			found = object;
			n++;
		}
	return n == 1 ? found : NULL;
}

void *objects_find(
	struct registry *r, const struct object_type *type, const char *scope, const char *text)
{
	/* A name that is not the title, such as the hash of a key, is only an index. */
	void *object = type->title ? NULL : objects_named(r, type, text);
	struct id id;

	if (!object && id_parse(text, &id) == 0)
		object = objects_get(r, type, &id);
	if (!object && type->name_per_owner)
		object = find_short_name(r, type, scope, text);
	return object && object_is_visible(type, object, scope) ? object : NULL;
}
