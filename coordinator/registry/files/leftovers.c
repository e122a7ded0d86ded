// SPDX-License-Identifier: MIT
#include "coordinator/registry/files/leftovers.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/reporting/seals.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>

#define LINK_KIND "aside" /* the kind of links that records are */
#define NAME_SIZE (sizeof(LINK_KIND " ") + ORGANIZATION_MAX_BYTES)

bool leftovers_is_history(const struct object_type *type)
{
	return type == &exclusion_type || type == &seal_type;
}

/* registry_refuse_organization_removal() has rules of its own for monitors, keys and receivers. */
bool leftovers_include(const struct object_type *type)
{
	return type != &organization_type && type != &monitor_type && type != &key_type &&
	       type != &receivers_type && !type->pins_owner && !leftovers_is_history(type);
}

/* ---- records */

json_t *leftovers_new(const char *organization, const char *source)
{
	struct id id = id_new();
	char text[ID_TEXT_SIZE];

	return json_pack("{s:s, s:s, s:s, s:[]}", "id", id_format(&id, text), "organization",
		organization, "source", source, "objects");
}

void leftovers_add(json_t *record, const struct object_type *type, const void *object)
{
	json_array_append_new(json_object_get(record, "objects"),
		json_pack("{s:i, s:o}", "kind", (int)type->kind, "document",
			schema_encode(type->schema, SCHEMA_WIRE, object)));
}

size_t leftovers_count(const json_t *record)
{
	return json_array_size(json_object_get(record, "objects"));
}

static json_t *item_at(const json_t *record, size_t i)
{
	return json_array_get(json_object_get(record, "objects"), i);
}

void *leftovers_read(const json_t *record, size_t i, const struct object_type *type)
{
	if (value_int(item_at(record, i), "kind", -1) != type->kind)
		return NULL;
	struct problems p = {0};
	void *object = object_read(type, json_object_get(item_at(record, i), "document"), &p);

	if (!object)
		log_error("store.unreadable object=%s path=%s why=%s",
			log_quote(type->schema->name), log_quote(p.item[0].path),
			log_quote(p.item[0].message));
	return object;
}

static const char *link_name(const char *organization, char out[NAME_SIZE])
{
	snprintf(out, NAME_SIZE, LINK_KIND " %s", organization);
	return out;
}

json_t *leftovers_find(struct registry *r, const char *organization)
{
	char name[NAME_SIZE];

	return r->links ? secret_urls_find(r->links, LINK_KIND, link_name(organization, name))
			: NULL;
}

/* ---- changes */

/* Anything but an object as RECORD deletes the present one. */
static void replace(
	struct registry *r, const char *organization, const json_t *record, struct store_batch *b)
{
	char name[NAME_SIZE];
	struct id id;

	secret_urls_remove_secret(r->links, b, link_name(organization, name));
	if (id_parse(member_text_or_empty(record, "id"), &id) == 0)
		secret_urls_put(r->links, b, &id,
			&(struct secret_url_use){LINK_KIND, record, UNSET, organization}, name);
}

void leftovers_stage(struct transaction *t, const char *organization, json_t *take)
{
	if (!t->leftovers)
		t->leftovers = json_object();
	json_object_set_new(t->leftovers, organization, take ? take : json_null());
}

/* The transaction keeps the records that it has replaced, so a second call reverts the first. */
void leftovers_write(struct transaction *t, struct store_batch *b)
{
	const char *organization;
	json_t *record;

	json_object_foreach (t->leftovers, organization, record) {
		json_t *before = leftovers_find(t->registry, organization);

		replace(t->registry, organization, record, b);
		leftovers_stage(t, organization, before);
	}
}

void leftovers_undo(struct transaction *t)
{
	struct store_batch *unused = store_batch_new(t->registry->store);

	leftovers_write(t, unused);
	store_batch_free(unused);
}

bool leftovers_delete(struct registry *r, const char *organization, store_done_fn done, void *arg)
{
	json_t *record = leftovers_find(r, organization);

	if (!record)
		return false;
	struct store_batch *b = store_batch_new(r->store);

	log_info("organization.leftovers_deleted name=%s objects=%zu", organization,
		leftovers_count(record));
	replace(r, organization, NULL, b);
	store_submit(r->store, b, STORE_EVENTUALLY, done, arg);
	json_decref(record);
	return true;
}

static bool is_secret(const json_t *record, size_t i, const char *name)
{
	struct secret *secret = leftovers_read(record, i, &secret_type);
	bool same = secret && text_same(secret->name, name);

	if (secret)
		object_free(&secret_type, secret);
	return same;
}

bool leftovers_delete_secret(struct registry *r, const char *name, store_done_fn done, void *arg)
{
	char organization[ORGANIZATION_MAX_BYTES + 1];
	size_t i = 0;

	snprintf(organization, sizeof(organization), "%.*s", (int)strcspn(name, "/"), name);
	json_t *record = leftovers_find(r, organization);

	while (i < leftovers_count(record) && !is_secret(record, i, name))
		i++;
	bool found = i < leftovers_count(record);

	if (found) {
		struct store_batch *b = store_batch_new(r->store);

		log_info("organization.leftover_deleted secret=%s", log_quote(name));
		json_array_remove(json_object_get(record, "objects"), i);
		replace(r, organization, record, b);
		store_submit(r->store, b, STORE_EVENTUALLY, done, arg);
	}
	json_decref(record);
	return found;
}

/* Returns whether FN has changed an object. */
static bool visit(json_t *record, const struct object_type *type, leftovers_fn fn, void *arg)
{
	bool changed = false;

	for (size_t i = 0; i < leftovers_count(record); i++) {
		void *object = leftovers_read(record, i, type);

		if (object && fn(arg, type, object)) {
			json_object_set_new(item_at(record, i), "document",
				schema_encode(type->schema, SCHEMA_WIRE, object));
			changed = true;
		}
		if (object)
			object_free(type, object);
	}
	return changed;
}

void leftovers_each(struct registry *r, leftovers_fn fn, void *arg, struct store_batch *b)
{
	json_t *records = r->links ? secret_urls_all(r->links, LINK_KIND) : NULL, *record;
	size_t i;

	json_array_foreach (records, i, record) {
		bool changed = false;

		for (const struct object_type *const *type = object_types; *type; type++)
			changed |= visit(record, *type, fn, arg);
		if (changed)
			replace(r, member_text_or_empty(record, "organization"), record, b);
	}
	json_decref(records);
}
