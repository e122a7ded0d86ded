// SPDX-License-Identifier: MIT
#include "coordinator/registry/references.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/names.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* A name that at least one monitor refers to. */
struct referred {
	char *key;
	struct reference *references;
	size_t n;
	UT_hash_handle hh;
};

static char *make_key(enum referent kind, const char *name)
{
	bool is_name =
		kind == REFERENT_SERVICE || kind == REFERENT_LABEL || kind == REFERENT_PARENT;
	char *form = is_name ? name_form(name) : NULL, *key, text[ID_TEXT_SIZE];
	struct id id;

	if (kind == REFERENT_PARENT && id_parse(name, &id) == 0)
		name = id_format(&id, text);
	key = mem_printf("%c%s", 'a' + (int)kind, form ? form : name);
	free(form);
	return key;
}

static struct referred *find(struct registry *r, enum referent kind, const char *name)
{
	char *key = make_key(kind, name);
	struct referred *to;

	HASH_FIND_STR(r->referred, key, to);
	free(key);
	return to;
}

const struct reference *references_first(struct registry *r, enum referent kind, const char *name)
{
	const struct referred *to = find(r, kind, name);

	return to ? to->references : NULL;
}

size_t references_count(struct registry *r, enum referent kind, const char *name)
{
	const struct referred *to = find(r, kind, name);

	return to ? to->n : 0;
}

struct indexing {
	struct registry *registry;
	struct registered *entry;
};

static void add(const struct indexing *from, enum referent kind, const char *name)
{
	struct referred *to = find(from->registry, kind, name);
	struct reference *reference;

	if (!to) {
		to = mem_alloc(sizeof(*to));
		to->key = make_key(kind, name);
		HASH_ADD_KEYPTR(hh, from->registry->referred, to->key, strlen(to->key), to);
	} else if (to->references->prev->entry == from->entry) {
		return; /* the monitor has the name twice; `prev` of the first is the last */
	}
	reference = mem_alloc(sizeof(*reference));
	*reference = (struct reference){
		.entry = from->entry, .sibling = from->entry->references, .to = to};
	from->entry->references = reference;
	DL_APPEND(to->references, reference);
	to->n++;
}

static void add_secret(void *arg, const struct credential_place *at)
{
	if (at->secret)
		add(arg, REFERENT_SECRET, secret_name_short(at->secret));
}

void references_add(struct registry *r, struct registered *entry)
{
	struct indexing from = {r, entry};
	const struct monitor *m = &entry->m;

	if (!entry->references)
		add(&from, REFERENT_ORGANIZATION, m->organization);
	for (size_t i = 0; i < m->regions.n; i++)
		add(&from, REFERENT_REGION, m->regions.item[i]);
	for (size_t i = 0; i < m->parents.n; i++)
		add(&from, REFERENT_PARENT, m->parents.item[i]);
	for (size_t i = 0; i < m->labels.n; i++)
		add(&from, REFERENT_LABEL, m->labels.item[i].value);
	if (m->service)
		add(&from, REFERENT_SERVICE, m->service);
	if (check_traits(m->type)->witnessed)
		add(&from, REFERENT_HEARTBEATS, "");
	monitor_each_credential(m, "", add_secret, &from);
}

/* The reference to the organization is added first, so it is the last of the siblings. */
const struct reference *references_to_organization(const struct registered *entry)
{
	const struct reference *reference = entry->references;

	while (reference->sibling)
		reference = reference->sibling;
	return reference;
}

void references_remove(struct registry *r, struct registered *entry, bool keeps_organization)
{
	struct reference *reference;

	while ((reference = entry->references) && (reference->sibling || !keeps_organization)) {
		struct referred *to = reference->to;

		entry->references = reference->sibling;
		DL_DELETE(to->references, reference);
		free(reference);
		if (--to->n > 0)
			continue;
		HASH_DEL(r->referred, to);
		free(to->key);
		free(to);
	}
}
