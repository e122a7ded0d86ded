// SPDX-License-Identifier: MIT
/*
 * What the registry knows of a person: the owner of keys, a contact of organizations, and the author of maintenances and pauses.
 * A key's own name is not the person's: it has to be removed first.
 */
#include "coordinator/registry/exclusions.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/maintenance.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static void add(json_t *list, const char *what, const char *name)
{
	json_array_append_new(list, json_pack("{s:s, s:s}", "what", what, "name", name));
}

json_t *registry_person(struct registry *r, const char *person)
{
	json_t *out = json_array();

	for (const struct api_key *key = r->keys; key; key = key->hh.next) {
		if (text_same(key->owner, person))
			add(out, "owner of the key", key->name);
		if (text_same(key->user, person))
			add(out, "has by single sign-on the key", key->name);
		if (text_same(key->name, person))
			add(out, "name of the key", key->name);
	}
	for (const struct organization *o = r->organizations; o; o = o->hh.next)
		if (strings_have(&o->contacts, person))
			add(out, "contact of the organization", o->name);
	for (struct maintenance *mt = NULL; (mt = registry_next_maintenance(r, mt));)
		if (text_same(mt->by, person))
			add(out, "planned the maintenance", mt->reason ? mt->reason : "");
	for (struct excluded_period *e = NULL; (e = registry_next_exclusion(r, e));)
		if (text_same(e->by, person))
			add(out, "took out of the reports", e->reason);
	for (const struct registered *e = r->monitors; e; e = e->hh.next)
		if (text_same(e->pause.by, person))
			add(out, "paused the monitor", e->m.name);
	return out;
}

/* Puts OBJECT as it is now into B. */
static void put(struct store_batch *b, enum store_kind kind, const struct schema *schema,
	const struct id *id, const char *name, const void *object)
{
	json_t *doc = schema_encode(schema, SCHEMA_WIRE, object);

	store_put(b, kind, id, name, doc);
	json_decref(doc);
}

static bool drop_contact(struct organization *o, const char *person)
{
	size_t kept = 0;

	for (size_t i = 0; i < o->contacts.n; i++)
		if (strcmp(o->contacts.item[i], person) == 0)
			free(o->contacts.item[i]);
		else
			o->contacts.item[kept++] = o->contacts.item[i];
	if (kept == o->contacts.n)
		return false;
	o->contacts.n = kept;
	return true;
}

/* TEXT becomes NULL if it is the name of PERSON. */
static void drop_person(char **text, const char *person)
{
	if (text_same(*text, person))
		mem_set(text, NULL);
}

void registry_forget_person(
	struct registry *r, const char *person, const char *somebody, struct store_batch *b)
{
	for (struct api_key *key = r->keys; key; key = key->hh.next)
		if ((text_same(key->owner, person) || text_same(key->user, person)) &&
			!registry_is_leaving(r, STORE_KEY, &key->id)) {
			drop_person(&key->owner, person);
			drop_person(&key->user, person);
			put(b, STORE_KEY, &api_key_schema, &key->id, key->name, key);
		}
	for (struct organization *o = r->organizations; o; o = o->hh.next)
		if (drop_contact(o, person))
			put(b, STORE_ORGANIZATION, &organization_schema, &o->id, o->name, o);
	for (struct maintenance *mt = NULL; (mt = registry_next_maintenance(r, mt));)
		if (text_same(mt->by, person)) {
			mem_set(&mt->by, somebody);
			put(b, STORE_MAINTENANCE, &maintenance_schema, &mt->id, mt->by, mt);
		}
	for (struct excluded_period *e = NULL; (e = registry_next_exclusion(r, e));)
		if (text_same(e->by, person)) {
			mem_set(&e->by, somebody);
			put(b, STORE_EXCLUSION, &exclusion_schema, &e->id, e->by, e);
		}
	for (struct registered *e = r->monitors; e; e = e->hh.next)
		if (text_same(e->pause.by, person)) {
			mem_set(&e->pause.by, somebody);
			put(b, STORE_PAUSE, &pause_schema, &e->m.id, e->m.name, &e->pause);
		}
}
