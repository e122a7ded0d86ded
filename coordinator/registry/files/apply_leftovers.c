// SPDX-License-Identifier: MIT
/* Sets aside the remaining objects of a pruned organization, and restores or deletes them when a
 * request declares the name again. See leftovers.h. */
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/internal.h"

#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static json_t *add_result(struct applying *a, const struct object_type *type, enum plan_kind kind,
	const void *object, const char *fate)
{
	json_t *result = apply_add_object_result(a, type, kind, object, NULL);

	if (type == &secret_type) /* its name begins with the organization */
		json_object_set_new(
			result, "name", json_string(strchr(object_name(type, object), '/') + 1));
	json_object_set_new(result, "leftover", json_string(fate));
	return result;
}

/* ---- pruning */

/* An organization whose registration is pruned still exists if the request has one of its
 * objects. */
static bool is_still_in_use(const struct applying *a, const char *name)
{
	const json_t *result;
	size_t i;

	json_array_foreach (a->results, i, result)
		if (text_same(member_text(result, "organization"), name) &&
			!text_same(member_text(result, "kind"), plan_kind_names[PLAN_REMOVE]) &&
			!text_same(member_text(result, "type"), exclusion_type.noun))
			return true;
	return json_object_get(a->request.transaction->declared, name) != NULL;
}

static void set_type_aside(
	struct applying *a, const struct object_type *type, json_t *record, struct problems *p)
{
	OBJECTS_FOREACH (a->registry, type, const void, object)
		if (text_same(object_owner(type, object), member_text(record, "organization")) &&
			transaction_remove(a->request.transaction, type, object, p)) {
			leftovers_add(record, type, object);
			add_result(a, type, PLAN_REMOVE, object, "set_aside");
		}
}

/* RESULT is that of the removal of an organization. transaction_check() reports what prevents
 * it. */
static void set_aside(struct applying *a, json_t *result, struct problems *p)
{
	const char *name = member_text(result, "name"), *source = a->request.source->name;
	struct problems refusals = {0};
	char text[1024];

	registry_refuse_organization_removal(a->registry, name, &refusals);
	if (refusals.total || strcmp(name, ORGANIZATION_DEFAULT) == 0 || is_still_in_use(a, name))
		return;
	json_t *record = leftovers_new(name, source);

	for (const struct object_type *const *type = object_types; *type; type++)
		if (leftovers_include(*type))
			set_type_aside(a, *type, record, p);
	if (leftovers_count(record) == 0) {
		json_decref(record);
		return;
	}
	leftovers_stage(a->request.transaction, name, record);
	tr_format(text, sizeof(text),
		"its other objects are set aside; they return if source '%s' declares it again, and any other use of the name deletes them",
		source);
	json_add_warning(result, "prune", json_string(text));
}

void apply_set_aside(struct applying *a, struct problems *p)
{
	json_t *result;
	size_t i;

	transaction_enter(a->request.transaction);
	json_array_foreach (a->results, i, result)
		if (a->registry->links &&
			text_same(member_text(result, "type"), organization_type.noun) &&
			text_same(member_text(result, "kind"), plan_kind_names[PLAN_REMOVE]))
			set_aside(a, result, p);
	transaction_leave(a->request.transaction);
}

/* ---- declaring the name again */

void apply_claim_leftovers(struct applying *a, const char *name)
{
	json_t *record = leftovers_find(a->registry, name);

	if (!record)
		return;
	json_object_set_new(a->claimed, name, record);
	leftovers_stage(a->request.transaction, name, NULL);
}

/* Whether another object has the name of OBJECT by now, as can happen to a region. */
static bool is_taken(struct applying *a, const struct object_type *type, const void *object)
{
	char *key = entry_key(type, object);
	bool taken = collection_named(&a->registry->collection[type->kind], key) ||
		     collection_named(&a->request.transaction->collection[type->kind], key);

	free(key);
	return taken;
}

/* Takes ownership of OBJECT. */
static void restore(
	struct applying *a, const json_t *record, const struct object_type *type, void *object)
{
	bool same_source = text_same(member_text(record, "source"), a->request.source->name);

	if (same_source && !is_taken(a, type, object)) {
		transaction_restore(a->request.transaction, type, object);
		add_result(a, type, PLAN_CREATE, object, "restored");
		return;
	}
	json_t *result = add_result(a, type, PLAN_REMOVE, object, "deleted");

	if (same_source)
		json_add_warning(result, "name",
			json_string(tr("cannot return, because another object has this name now")));
	object_free(type, object);
}

void apply_restore_leftovers(struct applying *a, const struct object_type *type)
{
	const char *name;
	json_t *record;
	void *object;

	json_object_foreach (a->claimed, name, record)
		for (size_t i = 0; i < leftovers_count(record); i++)
			if ((object = leftovers_read(record, i, type)))
				restore(a, record, type, object);
}
