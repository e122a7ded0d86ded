// SPDX-License-Identifier: MIT
/*
 * Finds monitors by name and external_id. Both belong to an organization: two customers may call a
 * monitor "website". The tables have them as "ORGANIZATION/NAME". An organization's name has no
 * slash, so that this is what people can type, too.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/names.h"

#include "coordinator/registry/shown.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An organization that has monitors, and how many. */
struct owner {
	int monitors;
	UT_hash_handle hh;
	char name[];
};

static void count_owner(struct registry *r, const char *name, int sign)
{
	struct owner *o;
	size_t n = strlen(name);

	HASH_FIND_STR(r->owners, name, o);
	if (!o) {
		o = mem_alloc(sizeof(*o) + n + 1);
		memcpy(o->name, name, n);
		HASH_ADD_STR(r->owners, name, o);
	}
	o->monitors += sign;
	if (o->monitors > 0)
		return;
	HASH_DEL(r->owners, o);
	free(o);
}

bool owners_each(struct registry *r, bool (*fn)(void *arg, const char *name), void *arg)
{
	for (const struct owner *o = r->owners; o; o = o->hh.next)
		if (fn(arg, o->name))
			return true;
	return false;
}

bool owners_count(
	struct registry *r, bool (*fn)(void *arg, const char *name, int monitors), void *arg)
{
	for (const struct owner *o = r->owners; o; o = o->hh.next)
		if (fn(arg, o->name, o->monitors))
			return true;
	return false;
}

/* An entry of one of the tables. It is not part of the monitor, because most monitors are only in
 * one of them. */
struct monitor_key {
	struct registered *entry;
	UT_hash_handle hh;
	char text[];
};

/* TEXT may be NULL. */
static struct monitor_key *add_key(
	struct monitor_key **table, struct registered *entry, const char *text)
{
	if (!text)
		return NULL;
	size_t size_bytes = strlen(entry->m.organization) + strlen(text) + 2;
	struct monitor_key *key = mem_alloc(sizeof(*key) + size_bytes);

	key->entry = entry;
	snprintf(key->text, size_bytes, "%s/%s", entry->m.organization, text);
	HASH_ADD_STR(*table, text, key);
	return key;
}

static void remove_key(struct monitor_key **table, struct monitor_key **place)
{
	struct monitor_key *key = *place;

	if (key)
		HASH_DEL(*table, key);
	free(key);
	*place = NULL;
}

/* NULL: the name of M has no key. */
static const char *hidden_name(const struct monitor *m)
{
	return m->shown && strcmp(m->shown->name, m->name) != 0 ? m->shown->name : NULL;
}

void registry_index_monitor(struct registry *r, struct registered *entry)
{
	char *form = name_form(entry->m.name);

	entry->key_name = add_key(&r->monitor_names, entry, entry->m.name);
	entry->key_external = add_key(&r->monitor_externals, entry, entry->m.external_id);
	entry->key_form = add_key(&r->monitor_forms, entry, form);
	entry->key_shown = add_key(&r->monitor_shown_names, entry, hidden_name(&entry->m));
	free(form);
	count_owner(r, entry->m.organization, 1);
}

void registry_unindex_monitor(struct registry *r, struct registered *entry)
{
	remove_key(&r->monitor_names, &entry->key_name);
	remove_key(&r->monitor_externals, &entry->key_external);
	remove_key(&r->monitor_forms, &entry->key_form);
	remove_key(&r->monitor_shown_names, &entry->key_shown);
	count_owner(r, entry->m.organization, -1);
}

/* ---- within one organization */

static struct registered *find_in(
	struct monitor_key *table, const char *organization, const char *text)
{
	char *wanted = mem_printf("%s/%s", organization, text);
	struct monitor_key *key;

	HASH_FIND_STR(table, wanted, key);
	free(wanted);
	return key ? key->entry : NULL;
}

static struct registered *exactly(struct registry *r, const char *organization, const char *name)
{
	return find_in(r->monitor_names, organization, name);
}

static struct registered *by_form(struct registry *r, const char *organization, const char *form)
{
	struct registered *entry = exactly(r, organization, form);

	return entry ? entry : find_in(r->monitor_forms, organization, form);
}

static struct registered *by_name(struct registry *r, const char *organization, const char *name)
{
	struct registered *entry = exactly(r, organization, name);
	char *form = entry ? NULL : name_form(name);

	if (!entry)
		entry = by_form(r, organization, form ? form : name);
	free(form);
	return entry;
}

static struct registered *by_external_id(
	struct registry *r, const char *organization, const char *external_id)
{
	return find_in(r->monitor_externals, organization, external_id);
}

static struct registered *by_either(struct registry *r, const char *organization, const char *text)
{
	struct registered *entry = by_external_id(r, organization, text);

	if (!entry)
		entry = by_name(r, organization, text);
	return entry ? entry : find_in(r->monitor_shown_names, organization, text);
}

/* ---- within all of them */

typedef struct registered *(*find_fn)(
	struct registry *r, const char *organization, const char *text);

/* In a wide SCOPE: in any of its organizations, if there is only one such monitor. */
static struct registered *find(struct registry *r, const char *scope, const char *text, find_fn fn)
{
	struct registered *only = NULL, *entry;

	if (!scope_is_wide(scope))
		return fn(r, scope, text);
	for (const struct owner *o = r->owners; o; o = o->hh.next) {
		if (!registry_sees(scope, o->name))
			continue;
		entry = fn(r, o->name, text);
		if (entry && only)
			return NULL;
		only = entry ? entry : only;
	}
	return only;
}

struct registered *registry_monitor_exactly(struct registry *r, const char *scope, const char *name)
{
	return find(r, scope, name, exactly);
}

struct registered *registry_monitor_by_name(struct registry *r, const char *scope, const char *name)
{
	return find(r, scope, name, by_name);
}

struct registered *registry_monitor_by_external_id(
	struct registry *r, const char *scope, const char *external_id)
{
	return find(r, scope, external_id, by_external_id);
}

/* TEXT as "ORGANIZATION/NAME". */
static struct registered *find_owned(struct registry *r, const char *scope, const char *text)
{
	const char *slash = strchr(text, '/');
	char *owner = slash ? mem_strndup(text, (size_t)(slash - text)) : NULL;
	struct registered *entry = NULL;

	if (owner && registry_sees(scope, owner))
		entry = by_either(r, owner, slash + 1);
	free(owner);
	return entry;
}

struct registered *registry_monitor_find(struct registry *r, const char *scope, const char *text)
{
	struct registered *entry;
	struct id id;

	if (id_parse(text, &id) == 0) {
		entry = registry_monitor(r, &id);
		return entry && registry_sees(scope, entry->m.organization) ? entry : NULL;
	}
	entry = find(r, scope, text, by_either);
	return entry ? entry : find_owned(r, scope, text);
}

bool registry_text_has_key(struct registry *r, const struct registered *entry, const char *text)
{
	if (!entry->m.shown)
		return false;
	char *form = name_form(text), *hidden = shown_finding(r, &entry->m, form ? form : text);
	struct id id;

	free(form);
	free(hidden);
	return hidden != NULL && id_parse(text, &id) == -1;
}

int registry_namesakes(
	struct registry *r, const char *scope, const char *text, char *out, size_t room)
{
	size_t length = 0;
	int n = 0;

	out[0] = '\0';
	for (const struct owner *o = r->owners; o; o = o->hh.next) {
		const struct registered *entry =
			registry_sees(scope, o->name) ? by_either(r, o->name, text) : NULL;

		if (!entry || registry_text_has_key(r, entry, text))
			continue;
		if (length < room)
			length += (size_t)snprintf(out + length, room - length, "%s%s/%s",
				n > 0 ? ", " : "", o->name, text);
		n++;
	}
	return n;
}

void registry_tell_ambiguities(struct registry *r)
{
	for (const struct registered *e = r->monitors; e; e = e->hh.next) {
		const char *text = e->m.external_id;
		const struct registered *other = text ? by_name(r, e->m.organization, text) : NULL;
		if (other && other != e)
			log_warning(
				"registry.ambiguous organization=%s text=%s detail=\"this is the "
				"external_id of one monitor and the name of another; it means "
				"the first\"",
				log_quote(e->m.organization), log_quote(text));
	}
}
