// SPDX-License-Identifier: MIT
/* Where the registry names a person: in the `personal` members of objects, and as the author of
 * pauses. */
#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static bool names(const struct personal *member, const void *object, const char *person)
{
	void *value = OBJECT_MEMBER(object, member->offset);

	if (!member->offset)
		return false;
	return member->kind == PERSONAL_LIST ? strings_have(value, person)
					     : text_same(*(char **)value, person);
}

static void add(json_t *list, const char *what, const char *name)
{
	json_array_append_new(
		list, json_pack("{s:s, s:s}", "what", what, "name", name ? name : ""));
}

struct search {
	const char *person, *somebody;
	json_t *mentions;
};

static bool mention(void *arg, const struct object_type *type, const void *object)
{
	const struct search *s = arg;

	for (size_t k = 0; k < ARRAY_LEN(type->personal); k++)
		if (names(&type->personal[k], object, s->person))
			add(s->mentions, type->personal[k].role, object_title(type, object));
	return false;
}

json_t *registry_person(struct registry *r, const char *person)
{
	json_t *out = json_array();
	struct search search = {.person = person, .mentions = out};
	const struct object_type *type;

	for (size_t i = 0; (type = object_types[i]); i++)
		OBJECTS_FOREACH (r, type, const void, object)
			(void)mention(&search, type, object);
	leftovers_each(r, mention, &search, NULL);
	for (const struct registered *e = r->monitors; e; e = e->hh.next)
		if (pauses_have_author(e, person))
			add(out, "paused the monitor", shown_monitor(&e->m)->name);
	return out;
}

static void remove_item(struct strings *list, const char *person)
{
	size_t kept = 0;

	for (size_t i = 0; i < list->n; i++)
		if (strcmp(list->item[i], person) == 0)
			free(list->item[i]);
		else
			list->item[kept++] = list->item[i];
	list->n = kept;
}

/* Returns whether OBJECT has changed. */
static bool anonymize(const struct object_type *type, const void *object, const char *person,
	const char *somebody)
{
	bool changed = false;

	for (size_t k = 0; k < ARRAY_LEN(type->personal); k++) {
		const struct personal *member = &type->personal[k];
		void *value = OBJECT_MEMBER(object, member->offset);

		if (member->kind == PERSONAL_KEPT || !names(member, object, person))
			continue;
		if (member->kind == PERSONAL_LIST)
			remove_item(value, person);
		else
			mem_set(value, member->kind == PERSONAL_AUTHOR ? somebody : NULL);
		changed = true;
	}
	return changed;
}

static bool anonymize_cb(void *arg, const struct object_type *type, const void *object)
{
	const struct search *s = arg;

	return anonymize(type, object, s->person, s->somebody);
}

/* B is committed after the changes in flight, so it must have their version of an object. */
static void forget_in(struct registry *r, const struct object_type *type, const char *person,
	const char *somebody, struct store_batch *b)
{
	OBJECTS_FOREACH (r, type, const void, object)
		if (anonymize(type, object, person, somebody) && !staged_in_flight(r, type, object))
			object_store(type, object, b);
	for (const struct change *change = r->changes; change; change = change->next)
		for (const struct staged *s = NULL;
			change->transaction && (s = transaction_next(change->transaction, s));)
			if (s->type == type && s->now && anonymize(type, s->now, person, somebody))
				object_store(type, s->now, b);
}

struct scrub {
	struct store_batch *batch;
	const char *person, *somebody;
	char *marker;
};

static void replace_between(const struct scrub *s, const char *before, const char *after)
{
	char *from = json_quote(before, s->person, after),
	     *to = json_quote(before, s->somebody, after);

	store_replace_in_audit(s->batch, s->marker, from, to);
	free(from);
	free(to);
}

/* The text around a name distinguishes a member from an equal word elsewhere in an entry, such as a
 * role or an organization. */
static void scrub_member(
	const struct scrub *s, const struct object_type *type, const struct personal *member)
{
	const struct field *field = type->schema->fields;
	char *before;

	if (member->kind == PERSONAL_LIST) {
		replace_between(s, "[", "]");
		replace_between(s, "[", ",");
		replace_between(s, ",", ",");
		replace_between(s, ",", "]");
		return;
	}
	while (field->offset != member->offset)
		field++;
	before = json_quote("", field->name, ":");
	replace_between(s, before, "");
	if (type->list) { /* it can be changed */
		replace_between(s, "\"from\":", ",");
		replace_between(s, "\"to\":", "}");
	}
	free(before);
}

/* Audit entries have copies of objects, also of removed ones. store_rename_person() covers their
 * authors. */
static void forget_in_audit(const struct object_type *type, const char *person,
	const char *somebody, struct store_batch *b)
{
	struct scrub s = {b, person, somebody, json_quote("\"what\":", type->noun, "")};

	for (size_t k = 0; k < ARRAY_LEN(type->personal); k++)
		if (type->personal[k].offset && type->personal[k].kind != PERSONAL_AUTHOR)
			scrub_member(&s, type, &type->personal[k]);
	free(s.marker);
}

void registry_forget_person(
	struct registry *r, const char *person, const char *somebody, struct store_batch *b)
{
	r->version++;
	for (size_t i = 0; object_types[i]; i++) {
		forget_in(r, object_types[i], person, somebody, b);
		forget_in_audit(object_types[i], person, somebody, b);
	}
	leftovers_each(
		r, anonymize_cb, &(struct search){.person = person, .somebody = somebody}, b);
	pauses_forget_author(r, person, somebody, b);
}
