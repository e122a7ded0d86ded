// SPDX-License-Identifier: MIT
/* Writes objects as files have them, in an order that depends on their content only, so that two
 * exports can be compared. */
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/coverage.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/receivers.h"

#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* ---- one object */

/* The text that means ENTRY within ORGANIZATION (NULL: within all); NULL if only its id does. A new
 * reference. */
static json_t *monitor_reference(struct registry *r, const struct registered *entry,
	const char *organization, bool hides_keys)
{
	const struct monitor *m = hides_keys ? shown_monitor(&entry->m) : &entry->m;
	const char *texts[] = {m->name, m->external_id};

	for (size_t i = 0; i < ARRAY_LEN(texts) && texts[i]; i++) {
		json_t *text = organization
				       ? json_string(texts[i])
				       : json_sprintf("%s/%s", entry->m.organization, texts[i]);

		if (registry_monitor_find(r, organization, json_string_value(text)) == entry)
			return text;
		json_decref(text);
	}
	return NULL;
}

/* The id of a removed monitor stays: without it, the list might become empty, and so mean the whole
 * organization. */
static void name_monitors(
	struct registry *r, json_t *ids, const char *organization, bool hides_keys)
{
	json_t *text;
	size_t i;

	json_array_foreach (ids, i, text) {
		struct id id;
		const struct registered *entry = id_parse(json_string_value(text), &id) == 0
							 ? registry_monitor(r, &id)
							 : NULL;
		json_t *name = entry ? monitor_reference(r, entry, organization, hides_keys) : NULL;

		if (name)
			json_array_set_new(ids, i, name);
	}
}

/* Turns DOCUMENT, which SCHEMA describes, into the form that a file has. */
static void to_written(struct registry *r, const struct schema *schema, json_t *document,
	const char *organization, bool hides_keys)
{
	json_t *item;
	size_t i;

	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++) {
		json_t *value = json_object_get(document, f->name);

		if (f->flags & FIELD_READONLY)
			json_object_del(document, f->name);
		else if (f->type == FIELD_STRINGS && strcmp(f->name, "monitors") == 0)
			name_monitors(r, value, organization, hides_keys);
		else if (f->names == coverage_match_names)
			coverage_state_match(document);
		else if (f->type == FIELD_OBJECT)
			to_written(r, f->sub, value, organization, hides_keys);
		else if (f->type == FIELD_LIST)
			json_array_foreach (value, i, item)
				to_written(r, f->sub, item, organization, hides_keys);
	}
}

/* Adds the member who keeps the running turn of ROTA, so that the same person is on call after a
 * move. */
static void add_kept_turn(json_t *out, const struct rota *rota, const struct receivers *rc)
{
	char at[TIME_TEXT_SIZE];

	if (!rota->kept_member ||
		!rota_same_turn(rota, rota_zone(rota, rc), rota->kept_wall_ms, clock_wall_ms()))
		return;
	json_object_set_new(out, "kept_member", json_string(rota->kept_member));
	json_object_set_new(out, "kept_at", json_string(time_format(rota->kept_wall_ms, at)));
}

/* ---- the lists */

static void add_receivers(json_t *lists, const struct receivers *rc, const json_t *document)
{
	json_t *item;
	size_t i;

	for (const struct receivers_list *list = receivers_lists; list->name; list++)
		json_array_foreach (json_object_get(document, list->name), i, item) {
			json_t *out = json_pack("{s:O, s:s}", "name", json_object_get(item, "name"),
				"organization", rc->organization);
			const struct rota *rota = rota_find(rc, member_text(item, "name"));

			json_object_update_missing(out, item);
			if (rota && strcmp(list->name, "rotas") == 0)
				add_kept_turn(out, rota, rc);
			json_array_append_new(member_or_add(lists, list->name, json_array), out);
		}
}

/* At another coordinator, the organization would get the zone of `default`. */
static void state_missing_zone(struct registry *r, json_t *document)
{
	const struct organization *model = registry_organization(r, ORGANIZATION_DEFAULT);

	if (model && model->time_zone && !json_object_get(document, "time_zone"))
		json_object_set_new(document, "time_zone", json_string(""));
}

static void add_object(struct registry *r, json_t *lists, const struct object_type *type,
	const void *object, bool hides_keys)
{
	json_t *document = schema_encode(type->schema, SCHEMA_REDACT, object);

	to_written(r, type->schema, document, object_owner(type, object), hides_keys);
	if (type->coverage)
		coverage_state_owner(document);
	if (type == &organization_type)
		state_missing_zone(r, document);
	if (type == &receivers_type)
		add_receivers(lists, registry_receivers(r, object_owner(type, object)), document);
	else
		json_array_append_new(
			member_or_add(lists, type->list, json_array), json_incref(document));
	json_decref(document);
}

struct sortable {
	json_t *object;
	size_t position;
};

/* Objects that are equal in these members stay in the order of their creation, in which an apply
 * matches them. */
static int compare(const void *a, const void *b)
{
	static const char *const members[] = {"organization", "name", "from"};
	const struct sortable *x = a, *y = b;
	int order = 0;

	for (size_t i = 0; i < ARRAY_LEN(members) && order == 0; i++)
		order = strcmp(member_text_or_empty(x->object, members[i]),
			member_text_or_empty(y->object, members[i]));
	return order ? order : (x->position > y->position) - (x->position < y->position);
}

static void sort(json_t *list)
{
	size_t n = json_array_size(list);
	struct sortable *each = mem_array(n, sizeof(*each));

	for (size_t i = 0; i < n; i++)
		each[i] = (struct sortable){json_incref(json_array_get(list, i)), i};
	qsort(each, n, sizeof(*each), compare);
	for (size_t i = 0; i < n; i++)
		json_array_set_new(list, i, each[i].object);
	free(each);
}

/* ---- organizations that are not registered */

static bool add_owner(void *arg, const char *name)
{
	if (name)
		json_object_set_new(arg, name, json_true());
	return false;
}

/* Once an organization is registered, unknown names are rejected. So a file with one has to declare
 * the other OWNERS. */
static void declare_owners(struct registry *r, json_t *lists, json_t *owners, const char *scope)
{
	const char *name;
	json_t *value;

	if (!json_object_get(lists, organization_type.list))
		return;
	(void)owners_each(r, add_owner, owners);
	json_object_foreach (owners, name, value)
		if (registry_owns(scope, name) && strcmp(name, ORGANIZATION_DEFAULT) != 0 &&
			!registry_organization(r, name))
			json_array_append_new(
				member_or_add(lists, organization_type.list, json_array),
				json_pack("{s:s, s:b}", "name", name, "registered", false));
}

json_t *registry_export(struct registry *r, const char *scope, bool hides_keys)
{
	json_t *lists = json_object(), *owners = json_object(), *list;
	const char *name;

	for (const struct object_type *const *each = object_types; *each; each++) {
		const struct object_type *type = *each;

		if (!type->list && type != &receivers_type)
			continue;
		OBJECTS_FOREACH (r, type, const void, object) {
			if (!object_is_owned(type, object, scope) ||
				(type->is_over && type->is_over(object, NULL)))
				continue;
			add_object(r, lists, type, object, hides_keys);
			(void)add_owner(owners, object_owner(type, object));
		}
	}
	declare_owners(r, lists, owners, scope);
	json_object_foreach (lists, name, list)
		sort(list);
	json_decref(owners);
	return lists;
}
